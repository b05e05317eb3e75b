import dns from "node:dns";
import { createServer, type Server, type Socket } from "node:net";
import { probeApi } from "../../../bin/lib/status/api";

let server: Server | undefined;
afterEach(() => server?.close());

/** Starts a server with this connection handler, and returns its port. */
const startServer = (serve: (socket: Socket) => void) =>
  new Promise<number>((resolve) => {
    const listening = createServer(serve).listen(0, "127.0.0.1", () => {
      const address = listening.address();
      resolve(typeof address === "object" ? (address?.port ?? 0) : 0);
    });
    server = listening;
  });

// What HAProxy does without a backend.
test("the API probe reports a closed connection as a failure", async () => {
  const port = await startServer((socket) => socket.destroy());
  expect(await probeApi("127.0.0.1", undefined, port)).toEqual({
    reason: expect.stringMatching(/ECONNRESET|disconnected/) as string,
  });
});

test("the API probe reports a response without TLS as a failure", async () => {
  const port = await startServer((socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n"));
  expect(await probeApi("127.0.0.1", undefined, port)).toEqual({
    reason: expect.stringMatching(/wrong version|SSL|packet/i) as string,
  });
});

test("the API probe reports the errors of both addresses for a name with A and AAAA records", async () => {
  const port = await startServer(() => undefined);
  await new Promise((closed) => server?.close(closed));
  const both = [
    { address: "::1", family: 6 },
    { address: "127.0.0.1", family: 4 },
  ];
  const lookup = jest.spyOn(dns, "lookup").mockImplementation((...args: readonly unknown[]) => {
    setImmediate(args.at(-1) as (error: null, found: typeof both) => void, null, both);
  });
  const result = await probeApi("demo.example.org", undefined, port);
  lookup.mockRestore();
  expect(result).toEqual({ reason: expect.stringMatching(/::1.*, connect ECONNREFUSED 127\.0\.0\.1/) as string });
});
