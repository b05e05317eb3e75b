import dns from "node:dns";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { fetchText, send, sendWithRetry } from "../../runtime/http";
import { Failure } from "../../runtime/result";
import { clock } from "../../runtime/wait";
import { PKI } from "../support/logins/cloud";
import { LoopbackServer } from "../support/loopback";
import { Operator } from "../support/operator";

/** A server that responds by path and records its requests. */
class Site extends LoopbackServer {
  public readonly requests: string[] = [];
  public answers: Record<string, (response: ServerResponse) => void> = {};

  protected override answer({ url = "" }: IncomingMessage, _body: string, response: ServerResponse): void {
    this.requests.push(url);
    const result = this.answers[url];
    if (result === undefined) response.end(`content of ${url}`);
    else result(response);
  }
}

/** An HTTP proxy for which every host is this machine. */
function createProxy(requests: string[]): Server {
  const parsePort = (url: string) => Number(/:(\d+)/.exec(url.replace(/^http:/, ""))?.[1]);
  const server = createServer((request, response) => {
    requests.push(`${request.method} ${request.url}`);
    response.end("by the proxy");
  });
  return server.on("connect", (request: IncomingMessage, client: Socket) => {
    requests.push(`CONNECT ${request.url}`);
    const target = connect(parsePort(request.url ?? ""), "127.0.0.1", () => {
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      target.pipe(client).pipe(target);
    });
    for (const socket of [client, target]) socket.on("error", () => undefined);
  });
}

let operator: Operator;
let site: Site;
beforeEach(async () => {
  operator = new Operator();
  site = await new Site().start();
  // Every hostname resolves to this machine.
  jest.spyOn(dns, "lookup").mockImplementation((...args: readonly unknown[]) => {
    const [options, done] = args.slice(-2) as [dns.LookupOptions, (error: null, ...result: unknown[]) => void];
    if (options.all === true) done(null, [{ address: "127.0.0.1", family: 4 }]);
    else done(null, "127.0.0.1", 4);
  });
});
afterEach(() => {
  site.close();
  operator.leave();
});

describe("a proxy set in the environment", () => {
  const requests: string[] = [];
  let proxy: Server;
  beforeEach(async () => {
    requests.length = 0;
    proxy = createProxy(requests);
    await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
    const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    operator.export({ HTTP_PROXY: url, HTTPS_PROXY: url, http_proxy: "", https_proxy: "", NO_PROXY: "", no_proxy: "" });
  });
  afterEach(() => {
    proxy.closeAllConnections();
    proxy.close();
  });
  /** The same server by a name. */
  const withHostname = (url: string, name = "site.example.org") => url.replace("127.0.0.1", name);

  test("an http request goes through HTTP_PROXY", async () => {
    expect((await send("GET", `${withHostname(site.url)}/a`)).text).toBe("by the proxy");
    expect(requests).toEqual([`GET ${withHostname(site.url)}/a`]);
  });

  test("an https request is tunnelled through the proxy, which sees only the host and port", async () => {
    const secure = await new (class extends Site {
      public constructor() {
        super({ cert: PKI.certificate.text, key: PKI.key.text });
      }
    })().start();
    const { text } = await send("GET", `${withHostname(secure.url)}/a`, {}, undefined, { verify: false });
    expect([text, requests]).toEqual([
      "content of /a",
      [`CONNECT ${withHostname(secure.url).replace("https://", "")}`],
    ]);
    secure.close();
  });

  test.each(["site.example.org", ".example.org", "elsewhere.example.net,site.example.org"])(
    "the proxy is bypassed for a host that matches NO_PROXY: %s",
    async (excepted) => {
      operator.export({ NO_PROXY: excepted });
      expect((await send("GET", `${withHostname(site.url)}/a`)).text).toBe("content of /a");
      expect(requests).toEqual([]);
    },
  );

  test.each(["127.0.0.1", "localhost"])("the proxy is bypassed for loopback hosts: %s", async (name) => {
    expect((await send("GET", `${withHostname(site.url, name)}/a`)).text).toBe("content of /a");
    expect(requests).toEqual([]);
  });
});

describe("fetchText", () => {
  const redirectTo = (location: string) => (response: ServerResponse) => response.writeHead(302, { location }).end();

  test("fetchText follows relative and absolute redirects", async () => {
    site.answers = { "/a": redirectTo("b/c"), "/b/c": redirectTo(`${site.url}/d`) };
    expect(await fetchText(`${site.url}/a`, 100)).toBe("content of /d");
  });

  test("fetchText gives up on a redirect loop after six requests", async () => {
    site.answers = { "/a": redirectTo("/a") };
    await expect(fetchText(`${site.url}/a`, 100)).rejects.toThrow("HTTP 302");
    expect(site.requests).toHaveLength(6);
  });

  test("fetchText rejects a body that exceeds its byte limit", async () => {
    site.answers = { "/a": (response) => response.end("äöü") };
    expect(await fetchText(`${site.url}/a`, 6)).toBe("äöü");
    await expect(fetchText(`${site.url}/a`, 5)).rejects.toThrow("it has more than 5 bytes");
  });

  test("fetchText fails on HTTP 404 without a retry", async () => {
    site.answers = { "/a": (response) => response.writeHead(404).end("no") };
    await expect(fetchText(`${site.url}/a`, 100)).rejects.toThrow("HTTP 404");
    expect(site.requests).toHaveLength(1);
  });
});

describe("a server that fails", () => {
  const fail = (response: ServerResponse) => response.writeHead(503).end("busy");

  test.each([
    ["HTTP 503", fail],
    ["a dropped connection", (response: ServerResponse) => response.destroy()],
  ])("a request that fails temporarily with %s is retried with increasing delays", async (_name, failure) => {
    site.answers = {
      "/a": (response) => (site.requests.length < 4 ? failure(response) : response.end("at last")),
    };
    expect(await sendWithRetry(() => send("GET", `${site.url}/a`))).toMatchObject({ status: 200, text: "at last" });
    expect(operator.seconds).toBe(1 + 2 + 3);
  });

  test("a request that keeps failing returns the last response after four attempts", async () => {
    site.answers = { "/a": fail };
    expect(await sendWithRetry(() => send("GET", `${site.url}/a`))).toMatchObject({ status: 503, text: "busy" });
    expect(site.requests).toHaveLength(4);
  });
});

test("an HTTP error names the URL, but neither the query nor the body", async () => {
  site.answers = { "/a?token=secret": (response) => response.destroy() };
  await expect(send("POST", `${site.url}/a?token=secret`, { authorization: "secret" }, "secret")).rejects.toThrow(
    new Error(`POST ${site.url}/a: socket hang up`),
  );
});

test("a server that drops every connection is tried four times, and is reported as a Failure", async () => {
  site.answers = { "/a": (response) => response.destroy() };
  const sleep = jest.spyOn(clock, "sleep").mockResolvedValue();
  await expect(sendWithRetry(() => send("GET", `${site.url}/a`))).rejects.toBeInstanceOf(Failure);
  sleep.mockRestore();
  expect(site.requests).toHaveLength(4);
});

test("a response that does not finish in time fails with a timeout", async () => {
  site.answers = { "/a": (response) => response.write("begin") };
  await expect(send("GET", `${site.url}/a`, {}, undefined, {}, 0.2)).rejects.toThrow("no answer in 0.2 seconds");
});

test("an endless response is aborted at 64 MiB and not retried", async () => {
  const part = Buffer.alloc(2 ** 20);
  const writeForever = (response: ServerResponse) => {
    if (response.destroyed) return;
    response.write(part, () => {
      writeForever(response);
    });
  };
  site.answers = { "/a": writeForever };
  await expect(sendWithRetry(() => send("GET", `${site.url}/a`))).rejects.toThrow("the answer has more than 64 MiB");
  expect(site.requests).toHaveLength(1);
});
