import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { Browser } from "playwright-core";
import { launchBrowser, type Screen, Visitor } from "./browser";
import { end, type Server } from "./server";

interface Visit {
  /** Behind /ui/. */
  address?: string;
  options?: Screen;
}

export interface Suite {
  server: Server;
  browser: Browser;
  /** A test on a newly loaded page with nothing stored. It fails when the page throws. */
  visit(name: string, test: (visitor: Visitor) => Promise<void>, visit?: Visit): void;
}

export function suite(
  name: string,
  start: () => Promise<Server>,
  define: (suite: Suite) => void,
  address = "",
) {
  describe(name, () => {
    // A new profile costs more than most tests, so a test that passes hands its tab on.
    let spare: Visitor | undefined;
    const self = {
      visit: (title, test, visit = {}) =>
        void it(title, async () => {
          const url = `${self.server.url}/ui/${visit.address ?? address}`;
          const used = spare;
          spare = undefined;
          const visitor = used ?? (await Visitor.arrive(self.browser, url, visit.options));
          try {
            await used?.startOver(url, visit.options);
            await test(visitor);
            assert.deepEqual(visitor.faults, []);
            spare = visitor;
          } finally {
            if (!spare) await visitor.leave();
          }
        }),
    } as Suite;
    before(async () => {
      [self.server, self.browser] = await Promise.all([start(), launchBrowser()]);
    });
    after(() => Promise.all([self.browser?.close(), end(self.server?.process)]));
    define(self);
  });
}
