import { createServer, type Server } from "node:net";
import { awaitLoadBalancer, type LoadBalancerInput, routes } from "../../steps/load-balancer";
import { PKI } from "../support/logins/cloud";
import { Operator } from "../support/operator";
import tls from "node:tls";

let operator: Operator;
/** The server behind each address, and the addresses that were probed. */
let servers: Record<string, Server>;
let probed: string[];
/** The timeout for a server that does not respond, in milliseconds. */
let timeoutMs: number;

/** Talos' API, which rejects a client without a certificate after the TLS handshake. */
const createTalosServer = () =>
  tls.createServer({ cert: PKI.certificate.text, key: PKI.key.text, ca: PKI.authority.text, requestCert: true });

beforeEach(async () => {
  operator = new Operator();
  probed = [];
  timeoutMs = 5000;
  servers = {
    "192.0.2.20": await startServer(createTalosServer()),
    "192.0.2.21": await startServer(createTalosServer()),
  };
  const { connect } = tls;
  jest.spyOn(tls, "connect").mockImplementation((...[options]: readonly unknown[]) => {
    const { host = "", port, ...others } = options as tls.ConnectionOptions;
    probed.push(`${host}:${port}`);
    const address = servers[host]?.address() as { readonly port: number };
    return connect({ ...others, host: "127.0.0.1", port: address.port, timeout: timeoutMs });
  });
});
afterEach(() => {
  for (const server of Object.values(servers)) server.close();
  operator.leave();
});

const startServer = (server: Server): Promise<Server> =>
  new Promise((resolve) => {
    server.on("tlsClientError", () => undefined);
    server.listen(0, "127.0.0.1", () => {
      resolve(server);
    });
  });

const run = (changes: Partial<LoadBalancerInput> = {}) =>
  operator.run(() =>
    awaitLoadBalancer({
      addresses: ["192.0.2.20", "192.0.2.21"],
      backends: [6443, 50000].map((port) => ({ port, to: [`10.0.0.11:${port}`, `10.0.0.12:${port}`] })),
      hint: "its backends",
      timeoutSeconds: 4,
      ...changes,
    }),
  );

test("for an external load balancer, the step prints the ports and backends to forward", async () => {
  const { output, failure } = await run();
  expect(failure).toBeUndefined();
  expect(output).toContain("the load balancer at 192.0.2.20 192.0.2.21 is not managed by this cluster");
  expect(output).toContain("port 6443 to 10.0.0.11:6443, 10.0.0.12:6443\n");
  expect(output).toContain("port 50000 to 10.0.0.11:50000, 10.0.0.12:50000\n");
  expect(output).toContain("GET /readyz");
});

test("for a load balancer that the cluster manages, the step prints no backends", async () => {
  expect(await run({ backends: [] })).toEqual({ failure: undefined, output: "" });
});

test("the load balancer check probes every address on port 50000", async () => {
  await run();
  expect(probed).toEqual(["192.0.2.20:50000", "192.0.2.21:50000"]);
});

test.each([
  ["accepts and closes the connection", () => createServer((socket) => socket.destroy())],
  ["never responds", () => createServer((socket) => socket.on("error", () => undefined).resume())],
  ["does not speak TLS", () => createServer((socket) => socket.on("error", () => undefined).end("hello\n"))],
])("the load balancer check times out with a one-line error if an address %s", async (_name, server) => {
  servers["192.0.2.20"]?.close();
  servers["192.0.2.20"] = await startServer(server());
  timeoutMs = 100;
  expect((await run()).failure).toBe(
    "the load balancer 192.0.2.20 does not forward port 50000 after 4s: no TLS on 192.0.2.20:50000. Check its backends, then apply again; timeouts.loadBalancer sets the timeout",
  );
});

describe("an IPv6 address", () => {
  const addresses = ["192.0.2.20", "2001:db8::20"];
  beforeEach(async () => {
    servers["2001:db8::20"] = await startServer(createServer((socket) => socket.destroy()));
  });

  test("the load balancer check fails if the IPv6 address does not respond", async () => {
    jest.spyOn(routes, "isMissing").mockResolvedValue(false);
    expect((await run({ addresses })).failure).toContain("no TLS on [2001:db8::20]:50000");
  });

  test("without an IPv6 route, the load balancer's IPv6 address only causes a warning if it has another", async () => {
    jest.spyOn(routes, "isMissing").mockResolvedValue(true);
    expect(await run({ addresses })).toEqual({
      failure: undefined,
      output: expect.stringContaining("warning: this machine has no route to 2001:db8::20") as string,
    });
    expect((await run({ addresses: ["2001:db8::20"] })).failure).toContain("does not forward");
  });
});
