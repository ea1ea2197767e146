// A server with the history that `lynxdb demo` loads.
import assert from "node:assert/strict";
import { eventually } from "./eventually";
import { BINARY, end, launch, type Server, startServer } from "./server";

const ROLLED_BACK_MS_AGO = 180_000;

export async function endOfHistory(server: Server): Promise<number> {
  const { events } = await server.call("query", { q: '"rolled back"', from: "-1h" });
  return Date.parse(events[0]._time) + ROLLED_BACK_MS_AGO;
}

export async function startDemoServer() {
  const server = await startServer();
  const demo = launch(BINARY, ["demo", "--server", server.url]);
  // Live events follow the last batch of the history.
  await eventually(async () => {
    const from = new Date(await endOfHistory(server)).toISOString();
    assert.ok((await server.call("query", { q: "*", from })).events.length > 0);
  });
  await end(demo);
  return server;
}
