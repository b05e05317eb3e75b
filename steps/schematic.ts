import { send, sendWithRetry } from "../runtime/http";
import { log } from "../runtime/log";
import { Failure, getMessage } from "../runtime/result";

export interface SchematicInput {
  readonly factory: string;
  /** The schematic in YAML, and its expected ID. */
  readonly schematic: string;
  readonly id: string;
}

/** Registers a schematic with Image Factory; repeating this changes nothing. */
export async function registerSchematic({ factory, schematic, id }: SchematicInput): Promise<void> {
  const address = `${factory}/schematics`;
  const { status, text } = await sendWithRetry(() => send("POST", address, {}, schematic)).catch((error: unknown) => {
    throw new Failure(`${getMessage(error)}; check image.factoryUrl, and the proxy and firewall of this machine`);
  });
  const reason = text
    .replace(/[\p{Cc}\s]+/gu, " ")
    .slice(0, 200)
    .trim();
  if ((status === 200 || status === 201) && text.includes(`"${id}"`)) {
    log.info(`Image Factory knows schematic ${id}`);
    return;
  }
  throw new Failure(formatRefusal(address, status, reason, id));
}

function formatRefusal(address: string, status: number, reason: string, id: string): string {
  switch (status) {
    case 200:
    case 201:
      return reason.includes('"id"')
        ? `Image Factory returned another ID for the schematic than ${id}: ${reason}; kernel arguments with unusual characters can cause this`
        : `${address} is not an Image Factory, it answered "${reason}"; correct image.factoryUrl, or set image.registerSchematic: false for a plain file mirror`;
    case 400:
    case 422:
      return `${address} refuses the schematic: ${reason}; correct image.schematic, and apply again`;
    case 401:
    case 403:
      return `${address} requires a login to register a schematic (HTTP ${status}); register schematic ${id} with an account that may, and set image.registerSchematic: false`;
    case 404:
    case 405:
    case 501:
      return `${address} is not there (HTTP ${status}); set image.registerSchematic: false for a plain file mirror that has the image of schematic ${id}, otherwise correct image.factoryUrl`;
    default:
      return status >= 500
        ? `${address} failed with HTTP ${status}: ${reason}; see the log of the factory, or apply again later`
        : `${address} answered with HTTP ${status} instead of 201; correct image.factoryUrl, or set image.registerSchematic: false for a plain file mirror`;
  }
}
