import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

export const PATIENCE_MS = Number(process.env.PAGE_TEST_PATIENCE_MS ?? 60_000);

/** Tries until nothing is thrown. */
export async function eventually<T>(attempt: () => Promise<T> | T): Promise<T> {
  const end = Date.now() + PATIENCE_MS;
  for (let pauseMs = 50; ; pauseMs = Math.min(250, pauseMs * 1.5)) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
    await sleep(pauseMs);
  }
}

export const becomes = <T>(get: () => Promise<T> | T, wanted: T) =>
  eventually(async () => assert.deepEqual(await get(), wanted));

export const comesToMatch = (get: () => Promise<string> | string, wanted: RegExp) =>
  eventually(async () => assert.match(await get(), wanted));
