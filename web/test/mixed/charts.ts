// Charts that don't mislead, and that lead back to their events.
import assert from "node:assert/strict";
import type { Visitor } from "../support/browser";
import { becomes, comesToMatch, eventually } from "../support/eventually";
import { readingsOf } from "../support/readings";
import { at, requests, THE_SHOP } from "../support/shop";
import type { Suite } from "../support/suite";

const chartOf = (me: Visitor) => me.page.getByRole("slider", { name: "Result over time" });

async function readings(me: Visitor, key: string) {
  await chartOf(me).press(key);
  return readingsOf(chartOf(me));
}

/** Whether anything colourful is drawn at a place, given in shares of the plot. */
const isPainted = (me: Visitor, x: number, y: number) =>
  chartOf(me).evaluate(
    (chart, place) => {
      const canvas = chart.querySelector("canvas");
      const plot = chart.querySelector<HTMLElement>(".u-over");
      if (!canvas || !plot) return null;
      const [left, top] = [
        plot.offsetLeft + place.x * plot.clientWidth,
        plot.offsetTop + place.y * plot.clientHeight,
      ];
      const [r = 0, g = 0, b = 0] =
        canvas.getContext("2d")?.getImageData(left, top, 1, 1).data ?? [];
      return Math.max(r, g, b) - Math.min(r, g, b) > 40;
    },
    { x, y },
  );

export function chartTests({ visit }: Suite) {
  visit(
    "a partial bucket is marked and not joined to the rest, NULL starts hidden, and a point leads to its events",
    async (me) => {
      const tenants = (from: number, to: number) =>
        ["acorn", "birch", "cedar"].map(
          (name) =>
            `${name} ${requests(({ tenant, seconds }) => tenant === name && seconds >= from && seconds < to)}`,
        );
      await becomes(() => readings(me, "End"), ["Partial: 20 s of 5 min", ...tenants(1500, 1520)]);
      await becomes(() => readings(me, "Home"), tenants(0, 300));
      assert.equal(await me.button("NULL").getAttribute("aria-pressed"), "false");
      await me.click("Areas");
      await becomes(() => isPainted(me, 0.7, 0.9), true);
      assert.equal(await isPainted(me, 0.9, 0.9), false);
      await me.checkAccessibility("partial bucket", ".results");
      const box = await chartOf(me).locator(".u-over").boundingBox();
      assert.ok(box);
      await me.page.mouse.click(box.x + 0.4 * box.width, box.y + 0.5 * box.height);
      await me.finds(
        requests(({ tenant, seconds }) => tenant === "birch" && seconds >= 600 && seconds < 900),
      );
      assert.equal(await me.query(), "FROM shop | search tenant=birch");
    },
    {
      address: `#from=${at(0)}&to=${at(1520)}`,
      query: "FROM shop | timechart span=5m count by tenant",
    },
  );

  visit(
    "measures that don't add up are not stacked, and a bucket without a value is a gap",
    async (me) => {
      // Stacked, the maximum of 89 would begin at the minimum of 20, and the axis would end above 109.
      await me.click("Bars");
      await becomes(() => isPainted(me, 0.02, 0.9), true);
      assert.deepEqual(
        [await isPainted(me, 0.02, 0.5), await isPainted(me, 0.11, 0.5)],
        [false, true],
      );
      await me.click("Areas");
      await becomes(() => isPainted(me, 0.1, 0.5), true);
      assert.equal(await isPainted(me, 0.3, 0.9), false);
    },
    {
      address: THE_SHOP,
      query: `FROM shop | search _time<"${at(600)}" OR _time>="${at(900)}" | timechart span=5m min(ms), max(ms)`,
    },
  );

  visit(
    "two keys and two measures are bars, and a cell leads to its events",
    async (me) => {
      const bars = me.page.getByRole("region", { name: "Bars" }).getByRole("button");
      await becomes(() => bars.count(), 6);
      const failed = requests(({ tenant, fails }) => tenant === "acorn" && fails);
      await comesToMatch(
        () => bars.nth(1).innerText(),
        new RegExp(`^acorn\\s+504\\s+${failed}\\s+\\d+$`),
      );
      await me.checkAccessibility("two keys", ".results");
      await me.click("Table");
      await me.checkAccessibility("table", ".results");
      await me.page.getByRole("row").nth(2).getByRole("button").first().focus();
      for (const key of ["ArrowRight", "ArrowRight", "ArrowRight", "Enter"]) await me.press(key);
      await me.finds(requests(({ tenant, fails, ms }) => tenant === "acorn" && fails && ms > 50));
    },
    {
      address: THE_SHOP,
      query:
        "FROM shop | search tenant=* | stats count, count(eval(ms>50)) AS slow by tenant, http.status",
    },
  );

  visit(
    "many series are cut to the largest, and the nearest line is highlighted",
    async (me) => {
      await me.page.getByText("Showing the 30 largest of 70 series.").waitFor();
      await me.histogram.locator(".strip").waitFor();
      const tooltip = chartOf(me).locator(".readings");
      // A late notice about a slow query moves the chart from under the pointer.
      await eventually(async () => {
        await chartOf(me)
          .locator(".u-over")
          .hover({ position: { x: 200, y: 1 } });
        assert.match((await tooltip.locator(".near").allInnerTexts()).join(), /^89\s+89$/);
        assert.match((await tooltip.allInnerTexts()).join(), /89\s+89\s+88\s+88.*14 more$/s);
        assert.ok(await chartOf(me).locator(".highlight").isVisible());
      });
    },
    {
      address: THE_SHOP,
      query: "FROM shop | search ms=* | timechart span=5m limit=0 max(ms) by ms",
    },
  );

  visit(
    "all time is fitted to the matches",
    async (me) => {
      await me.finds(requests(({ fails }) => fails));
      const histogram = me.histogram.getByRole("slider");
      await histogram.press("Home");
      await comesToMatch(
        async () => (await histogram.getAttribute("aria-valuetext")) ?? "",
        new RegExp(`${at(900).slice(11, 19)} – .*, error 1$`),
      );
    },
    { address: "#from=all", query: "FROM shop | search http.status=504" },
  );
}
