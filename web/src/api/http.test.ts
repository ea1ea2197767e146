import assert from "node:assert/strict";
import { test } from "node:test";
import { now, send } from "./http";

test("the server's clock is taken from prompt responses only", async (context) => {
  let clockMs = Date.UTC(2026, 0, 15);
  context.mock.method(Date, "now", () => clockMs);
  Object.assign(globalThis, { location: { href: "http://localhost/ui/" } });
  const aheadAfter = async (serverAheadMs: number, delayMs: number) => {
    const fetched = context.mock.method(globalThis, "fetch", async () => {
      const headers = { Date: new Date(clockMs + serverAheadMs).toUTCString() };
      clockMs += delayMs;
      return new Response("{}", { headers });
    });
    await send("status");
    fetched.mock.restore();
    return now() - clockMs;
  };
  assert.equal(await aheadAfter(0, 10_000), 0);
  // The header has whole seconds, and is rounded up.
  assert.equal(await aheadAfter(60_000, 0), 61_000);
  assert.equal(await aheadAfter(60_000, 10_000), 61_000);
  assert.equal(await aheadAfter(0, 0), 0);
});
