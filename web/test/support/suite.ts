// Suites share one browser and run side by side. The tests of a suite run in turn, on its server.
import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import type { Browser } from "playwright-core";
import { launchBrowser, type Screen, Visitor } from "./browser";
import { end, type Server } from "./server";

interface Visit {
  /** Behind /ui/. */
  address?: string;
  /** Already answered when the test begins. */
  query?: string;
  options?: Screen;
}

export interface Suite {
  server: Server;
  browser: Browser;
  /** A test on a newly loaded page with nothing stored. It fails when the page throws. */
  visit(name: string, test: (visitor: Visitor) => Promise<void>, visit?: Visit): void;
}

/** They wait about half of the time. */
const SUITES_AT_ONCE = 5;

const suites: (() => void)[] = [];
let browser: Promise<Browser> | undefined;
/** A new profile costs more than most tests, so a test that passes hands its tab on. */
const spareTabs: Visitor[] = [];

export function suite(
  name: string,
  start: () => Promise<Server>,
  define: (suite: Suite) => void,
  address = "",
) {
  const register = () => {
    let tab: Visitor | undefined;
    const self = {
      visit: (title, test, visit = {}) =>
        void it(title, async () => {
          const asked = visit.query ? `&${new URLSearchParams({ q: visit.query })}` : "";
          const url = `${self.server.url}/ui/${visit.address ?? address}${asked}`;
          const used = tab ?? spareTabs.pop();
          tab = undefined;
          const visitor = used ?? (await Visitor.arrive(self.browser, url, visit.options));
          try {
            await used?.startOver(url, visit.options);
            if (visit.query) await visitor.settle();
            await test(visitor);
            assert.deepEqual(visitor.faults, []);
            tab = visitor;
          } finally {
            if (!tab) await visitor.leave();
          }
        }),
    } as Suite;
    before(async () => {
      browser ??= launchBrowser();
      [self.server, self.browser] = await Promise.all([start(), browser]);
    });
    after(async () => {
      if (tab) spareTabs.push(tab);
      await end(self.server?.process);
    });
    define(self);
  };
  suites.push(() => describe(name, { concurrency: 1 }, register));
}

/** Called by run.mjs, after it has imported the files with the suites. */
export function runSuites() {
  describe("the page", { concurrency: SUITES_AT_ONCE }, () => {
    after(async () => (await browser)?.close());
    for (const register of suites) register();
  });
}
