import dns from "node:dns";
import { createServer, type Server, type Socket } from "node:net";
import { askApi } from "../../../bin/lib/status/api";

let server: Server | undefined;
afterEach(() => server?.close());

/** Port of somebody who does this with everyone that comes. */
const portOf = (serve: (socket: Socket) => void) =>
  new Promise<number>((resolve) => {
    const listening = createServer(serve).listen(0, "127.0.0.1", () => {
      const address = listening.address();
      resolve(typeof address === "object" ? (address?.port ?? 0) : 0);
    });
    server = listening;
  });

// What HAProxy does without a backend.
test("a closed connection is no answer", async () => {
  const port = await portOf((socket) => socket.destroy());
  expect(await askApi("127.0.0.1", undefined, port)).toEqual({
    reason: expect.stringMatching(/ECONNRESET|disconnected/) as string,
  });
});

test("another protocol is no answer", async () => {
  const port = await portOf((socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n"));
  expect(await askApi("127.0.0.1", undefined, port)).toEqual({
    reason: expect.stringMatching(/wrong version|SSL|packet/i) as string,
  });
});

test("a name with an A and an AAAA record has the reason of each", async () => {
  const port = await portOf(() => undefined);
  await new Promise((closed) => server?.close(closed));
  const both = [
    { address: "::1", family: 6 },
    { address: "127.0.0.1", family: 4 },
  ];
  const lookup = jest.spyOn(dns, "lookup").mockImplementation((...args: readonly unknown[]) => {
    setImmediate(args.at(-1) as (error: null, found: typeof both) => void, null, both);
  });
  const answer = await askApi("demo.example.org", undefined, port);
  lookup.mockRestore();
  expect(answer).toEqual({ reason: expect.stringMatching(/::1.*, connect ECONNREFUSED 127\.0\.0\.1/) as string });
});
