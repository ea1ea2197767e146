// Refreshing a dashboard: one snapshot, pauses, failures and memory.
import assert from "node:assert/strict";
import { it } from "node:test";
import type { Route } from "playwright-core";
import { Visitor } from "./support/browser";
import {
  OPEN,
  putDashboard,
  refreshRepeatedly,
  retainedBy,
  startWithDashboard,
  statOf,
} from "./support/dashboards";
import { becomes, comesToMatch, eventually } from "./support/eventually";
import { LOGS } from "./support/ferries";
import { suite } from "./support/suite";

/** The stat and the sum of the chart's readings. No refresh can come between: it only awaits microtasks. */
const totalAndSum = (me: Visitor) =>
  me.page.evaluate(async () => {
    const numberIn = (text = "") => Number(text.replace(/\D/g, ""));
    const chart = document.querySelector("[role=slider]") as HTMLElement;
    let sum = 0;
    for (let at = 0; at <= Number(chart.ariaValueMax); at += 1) {
      chart.dispatchEvent(new KeyboardEvent("keydown", { key: at ? "ArrowRight" : "Home" }));
      for (let turn = 0; turn < 5; turn += 1) await Promise.resolve();
      for (const reading of chart.querySelectorAll(".readings .number"))
        sum += numberIn(reading.textContent ?? "");
    }
    const total = numberIn(document.querySelector(".stats dd")?.textContent ?? "");
    return { total, sum, isLabelled: document.querySelector(".panel-note") !== null };
  });

suite("refreshes", startWithDashboard, (self) => {
  self.visit(
    "during ingest a total equals the sum of its chart, and an outage shows its age",
    async (me) => {
      const ingest = () =>
        self.server.ingest(LOGS.slice(0, 7).map(({ host }) => ({ host, kind: "fresh" })));
      await ingest();
      await putDashboard(
        self.server,
        "live",
        `dashboard: live\nsince: 5m\npanels:
  - {title: Total, query: 'kind=fresh | stats count'}
  - {title: Chart, query: 'kind=fresh | timechart span=30s count by host'}\n`,
      );
      let isIngesting = true;
      const ingesting = (async () => {
        while (isIngesting)
          await Promise.all([ingest(), new Promise((done) => setTimeout(done, 10))]);
      })();
      try {
        await me.page.goto(`${self.server.url}/ui/${OPEN}live&refresh=1s`);
        await me.page.locator(".u-over").waitFor();
        await statOf(me, "Total");
        const totals = new Set<number>();
        const unequal: object[] = [];
        await eventually(async () => {
          // A slow refresh shows its results one by one, and labels the older ones.
          const seen = await totalAndSum(me);
          if (seen.total === seen.sum) totals.add(seen.total);
          else if (!seen.isLabelled) unequal.push(seen);
          assert.ok(totals.size >= 4);
        });
        assert.deepEqual(unequal, []);
      } finally {
        isIngesting = false;
        await ingesting;
      }

      await me.page.route("**/query/batch", (route) => route.abort());
      await comesToMatch(
        () => me.page.getByRole("alert").innerText(),
        /last results are from \d\d:/,
      );
      assert.ok((await statOf(me, "Total")) > 0);
      await me.page.unroute("**/query/batch");
      await becomes(() => me.page.getByRole("alert").count(), 0);
    },
  );

  it("a refresh waits for the end of a slow load, and for a hidden tab to be shown", async () => {
    // In a profile of its own, because the clock cannot be put back.
    const me = await Visitor.arrive(self.browser, "about:blank");
    await me.page.clock.install();
    await me.page.addInitScript(() => {
      const plain = fetch;
      window.fetch = (url, options) => {
        if (String(url).endsWith("query/batch"))
          document.body.dataset.batches = `${document.body.dataset.batches ?? ""}x`;
        return plain(url, options);
      };
    });
    const batches = () => me.page.evaluate(() => document.body.dataset.batches?.length);
    const setHidden = (value: boolean) =>
      me.page.evaluate((hidden) => {
        Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
        document.dispatchEvent(new Event("visibilitychange"));
      }, value);
    const held: Route[] = [];
    await me.page.route("**/query/batch", (route) => void held.push(route));
    await me.page.goto(`${self.server.url}/ui/${OPEN}ferries&refresh=5m`);
    await becomes(() => held.length, 1);
    await me.page.clock.fastForward("10:00");
    assert.equal(await batches(), 1);
    await held[0]?.continue();
    await comesToMatch(
      () => me.page.locator(".freshness").innerText(),
      /next refresh is in 4\d min/,
    );
    await me.page.clock.fastForward("30:00");
    assert.equal(await batches(), 1);
    await setHidden(true);
    await me.page.clock.fastForward("30:00");
    assert.equal(await batches(), 1);
    await setHidden(false);
    await becomes(batches, 2);
    await me.leave();
  });

  it("a frozen server is reported, also in a kiosk, and does not slow later refreshes", async () => {
    const me = await Visitor.arrive(self.browser, "about:blank");
    await me.page.clock.install();
    await me.page.goto(`${self.server.url}/ui/${OPEN}ferries&refresh=30m&kiosk=1`);
    await me.page.locator(".panel-events a").first().waitFor();
    await me.settle();
    const held: Route[] = [];
    await me.page.route("**/v1/status", () => {});
    await me.page.route("**/query/batch", (route) => void held.push(route));
    await eventually(async () => {
      await me.page.clock.fastForward("30:00");
      assert.equal(held.length, 1);
      assert.match(
        (await me.page.locator(".staleness").allInnerTexts()).join(),
        /not responding.*last results are from/,
      );
    });
    await me.page.clock.fastForward("30:00");
    await held[0]?.continue();
    await me.settle();
    await comesToMatch(() => me.page.locator(".freshness").innerText(), /^Updated [^.]*$/);
    await me.click("Leave kiosk mode");
    await me.page.getByRole("link", { name: "Not responding" }).waitFor();
    await me.leave();
  });

  self.visit(
    "refreshing keeps no elements, listeners or results",
    async (me) => {
      await me.page.locator(".panel-events a").first().waitFor();
      await refreshRepeatedly(me, 5);
      const before = await retainedBy(me);
      await refreshRepeatedly(me, 20);
      const after = await retainedBy(me);
      // A leak of one element, listener or result for each refresh exceeds these.
      assert.ok(after.nodes - before.nodes < 20, `${before.nodes} to ${after.nodes} nodes`);
      assert.ok(
        after.listeners - before.listeners < 20,
        `${before.listeners} to ${after.listeners}`,
      );
      assert.ok(after.bytes - before.bytes < 1e6, `${before.bytes} to ${after.bytes} bytes`);
    },
    { address: `${OPEN}ferries` },
  );
});
