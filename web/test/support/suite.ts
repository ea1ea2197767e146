import { after, before, describe, it } from "node:test";
import type { Browser, BrowserContextOptions } from "playwright-core";
import { launchBrowser, Visitor } from "./browser";
import { end, type Server } from "./server";

interface Visit {
  /** Behind /ui/. */
  address?: string;
  options?: BrowserContextOptions;
}

export interface Suite {
  server: Server;
  browser: Browser;
  /** A test in a browser profile of its own. It fails when the page throws. */
  visit(name: string, test: (visitor: Visitor) => Promise<void>, visit?: Visit): void;
}

export function suite(
  name: string,
  start: () => Promise<Server>,
  define: (suite: Suite) => void,
  address = "",
) {
  describe(name, () => {
    const self = {
      visit: (title, test, visit = {}) =>
        void it(title, async () => {
          const visitor = await Visitor.arrive(
            self.browser,
            `${self.server.url}/ui/${visit.address ?? address}`,
            visit.options,
          );
          try {
            await test(visitor);
          } finally {
            await visitor.leave();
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
