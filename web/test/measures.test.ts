// Charts of values with units, and of two periods.
import assert from "node:assert/strict";
import type { Visitor } from "./support/browser";
import { OPEN, panelOf, putDashboard } from "./support/dashboards";
import { becomes, comesToMatch } from "./support/eventually";
import { readingsOf } from "./support/readings";
import { startServer } from "./support/server";
import { at } from "./support/shop";
import { suite } from "./support/suite";

const TIMES = `#from=${at(0)}&to=${at(600)}`;

/** Each minute has three calls, and had two in the ten minutes before. Only jobs have a `queue`. */
async function start() {
  const server = await startServer();
  const minutes = Array.from({ length: 20 }, (_, n) => 60 * n - 600);
  const events = minutes.flatMap((from) =>
    (from < 0 ? ["900µs", "100ms"] : ["900µs", "100ms", "2.5s"]).map((wait, n) => ({
      time: at(from + n),
      wait,
      size: ["512B", "2 MiB", "900kB"][n],
      attempts: from + 600 + n,
    })),
  );
  await server.ingest([...events, { time: at(599), queue: "mail" }], { "X-Index": "timed" });
  return server;
}

const choose = (me: Visitor, name: string, label: string) =>
  me.page.getByRole("combobox", { name, exact: true }).selectOption({ label });

const chartOf = (me: Visitor) => me.page.getByRole("slider", { name: "Result over time" });

async function firstReadings(chart: ReturnType<typeof chartOf>) {
  await chart.press("Home");
  return readingsOf(chart);
}

suite("measures", start, (self) => {
  self.visit(
    "a percentile is of a duration, with its unit, and an empty split is explained",
    async (me) => {
      await choose(me, "Measure", "Median");
      await becomes(me.query, "FROM timed | timechart span=1m median(toseconds(wait))");
      await becomes(() => firstReadings(chartOf(me)), ["median(toseconds(wait)) 100 ms"]);
      await choose(me, "Split by", "queue");
      await me.page.getByText("No event has both wait and queue").waitFor();
      await me.click("Remove the split");
      await choose(me, "of", "size");
      await choose(me, "Measure", "Maximum");
      await me.click("Totals");
      await comesToMatch(() => me.page.locator(".numbers").innerText(), /\b2 MB$/);
    },
    { address: TIMES, query: "FROM timed | timechart span=1m count" },
  );

  self.visit(
    "the previous period is drawn beside this one, stays in the address, and leads to its events",
    async (me) => {
      const both = ["count 3", "10m earlier: count 2"];
      await choose(me, "Compare with", "Previous period");
      await becomes(me.query, "FROM timed | timechart span=1m count | compare 10m");
      await me.page.reload();
      await becomes(() => firstReadings(chartOf(me)), both);
      await me.checkAccessibility("two periods", ".results");
      const box = await chartOf(me).locator(".u-over").boundingBox();
      assert.ok(box);
      // The axis ends just above 4.
      await me.page.mouse.click(box.x + box.width / 3, box.y + 0.52 * box.height);
      await me.finds(2);

      const panels = [
        { title: "Calls", query: "FROM timed | timechart span=1m count | compare 10m" },
      ];
      await putDashboard(self.server, "timed", JSON.stringify({ dashboard: "timed", panels }));
      await me.page.goto(`${self.server.url}/ui/${OPEN}timed&since=${at(0)}&until=${at(600)}`);
      await becomes(() => firstReadings(panelOf(me, "Calls").getByRole("slider")), both);
    },
    { address: TIMES, query: "FROM timed | timechart span=1m count" },
  );
});
