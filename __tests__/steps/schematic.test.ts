import type { IncomingMessage, ServerResponse } from "node:http";
import { registerSchematic } from "../../steps/schematic";
import { LoopbackServer } from "../support/loopback";
import { Operator } from "../support/operator";

const SCHEMATIC = "customization: {}\n";

/** A fake Image Factory with a configurable response. */
class Factory extends LoopbackServer {
  public status = 201;
  public body = "";
  /** How often it fails before it answers. */
  public failures = 0;
  public readonly posted: string[] = [];

  protected override answer({ method, url }: IncomingMessage, body: string, response: ServerResponse): void {
    this.posted.push(`${method} ${url} ${body}`);
    if (this.posted.length <= this.failures) response.destroy();
    else response.writeHead(this.status).end(this.body);
  }
}

let operator: Operator;
let factory: Factory;
beforeEach(async () => {
  operator = new Operator();
  factory = await new Factory().start();
});
afterEach(() => {
  factory.close();
  operator.leave();
});

const register = () =>
  operator.run(() => registerSchematic({ factory: factory.url, schematic: SCHEMATIC, id: "3765" }));

test("the schematic is posted to the Image Factory unchanged", async () => {
  factory.body = '{"id":"3765","schematic":"customization: {}\\n"}\n';
  expect(await register()).toEqual({ failure: undefined, output: "Image Factory knows schematic 3765\n" });
  expect(factory.posted).toEqual([`POST /schematics ${SCHEMATIC}`]);
});

// One sentence each: what is wrong, and what to do.
test.each([
  [
    "returns another ID",
    201,
    '{"id":"0000"}',
    'Image Factory returned another ID for the schematic than 3765: {"id":"0000"}; kernel arguments with unusual characters can cause this',
  ],
  [
    "rejects it",
    400,
    "yaml: unmarshal errors:\n  line 2: field extra not found in type schematic.Customization\n",
    "FACTORY/schematics refuses the schematic: yaml: unmarshal errors: line 2: field extra not found in type schematic.Customization; correct image.schematic, and apply again",
  ],
  [
    "requires a login",
    401,
    "authentication required\n",
    "FACTORY/schematics requires a login to register a schematic (HTTP 401); register schematic 3765 with an account that may, and set image.registerSchematic: false",
  ],
  [
    "is a mirror without schematics",
    404,
    "<html><body>404 Not Found</body></html>",
    "FACTORY/schematics is not there (HTTP 404); set image.registerSchematic: false for a plain file mirror that has the image of schematic 3765, otherwise correct image.factoryUrl",
  ],
  [
    "is a read-only mirror",
    405,
    "",
    "FACTORY/schematics is not there (HTTP 405); set image.registerSchematic: false for a plain file mirror that has the image of schematic 3765, otherwise correct image.factoryUrl",
  ],
  [
    "returns HTTP 500",
    500,
    "internal server error\n",
    "FACTORY/schematics failed with HTTP 500: internal server error; see the log of the factory, or apply again later",
  ],
  [
    "returns an HTML page",
    200,
    "<!DOCTYPE html>\n<title>Sign in</title>",
    'FACTORY/schematics is not an Image Factory, it answered "<!DOCTYPE html> <title>Sign in</title>"; correct image.factoryUrl, or set image.registerSchematic: false for a plain file mirror',
  ],
  [
    "redirects",
    301,
    "",
    "FACTORY/schematics answered with HTTP 301 instead of 201; correct image.factoryUrl, or set image.registerSchematic: false for a plain file mirror",
  ],
])("registering a schematic fails if the Image Factory %s", async (_name, status, body, message) => {
  Object.assign(factory, { status, body });
  expect((await register()).failure).toBe(message.replace("FACTORY", factory.url));
});

test("registering a schematic is retried after a temporary Image Factory failure", async () => {
  Object.assign(factory, { failures: 2, body: '{"id":"3765"}' });
  expect(await register()).toMatchObject({ failure: undefined });
});

test("registering a schematic fails if the Image Factory keeps dropping the connection", async () => {
  factory.failures = Infinity;
  expect((await register()).failure).toBe(
    `POST ${factory.url}/schematics: socket hang up; check image.factoryUrl, and the proxy and firewall of this machine`,
  );
});
