// The overview by service, charts by mouse, signals on panels, and links to tracing tools.
import assert from "node:assert/strict";
import { TEMPLATES } from "../src/alerts/templates";
import type { Visitor } from "./support/browser";
import { OPEN, panelOf, putDashboard } from "./support/dashboards";
import { becomes, comesToMatch } from "./support/eventually";
import { startServer } from "./support/server";
import { at } from "./support/shop";
import { suite } from "./support/suite";

const TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
const TIMES = `from=${at(0)}&to=${at(600)}`;
const DARK_AND_NARROW = { colorScheme: "dark", viewport: { width: 390, height: 700 } } as const;

const series = (count: number, start: number, fields: (n: number) => object) =>
  Array.from({ length: count }, (_, n) => ({ time: at(start + 10 * n), ...fields(n) }));

async function start() {
  const server = await startServer();
  await server.ingest([
    ...series(40, -600, () => ({ service: "cart", message: "added an item", ms: 10 })),
    // The container has the name of another service, and must not count for it.
    ...series(45, 0, (n) => ({
      service: "cart",
      container: "etcd",
      message: "added an item",
      ms: n,
    })),
    ...series(5, 500, () => ({
      service: "cart",
      level: "error",
      message: "disk is full",
      trace_id: TRACE,
    })),
  ]);
  await server.ingest(
    series(120, -600, (n) => ({
      container: "etcd",
      message: "compacted",
      status: n % 4 ? 200 : 503,
    })),
    { "X-Index": "pods" },
  );
  const minutes = (first: number, last: number, fields: object) =>
    Array.from({ length: last - first + 1 }, (_, n) => ({
      time: at(60 * (first + n)),
      env: "production",
      ...fields,
    }));
  await server.ingest(
    [
      ...minutes(60, 179, { service: "orders", message: "order placed" }),
      ...minutes(150, 156, { service: "orders", level: "error", message: "pool timed out" }),
      ...minutes(170, 170, { service: "orders", message: "cache warmed" }),
      ...minutes(175, 177, { service: "orders", env: "staging", message: "order placed" }),
      ...minutes(60, 114, { service: "mailer", message: "mail sent" }),
      ...minutes(70, 70, { service: "backup", message: "backup done" }),
    ],
    { "X-Index": "shop" },
  );
  await server.ingest(minutes(178, 179, { service: "orders", message: "order placed" }));
  return server;
}

const choose = (me: Visitor, name: string, label: string) =>
  me.page.getByRole("combobox", { name, exact: true }).selectOption({ label });

suite(
  "overview",
  start,
  (self) => {
    self.visit(
      "each service has its volume, errors and new pattern, which lead to exactly those events",
      async (me) => {
        const cards = me.page.locator(".service");
        const texts = async () => (await cards.allInnerTexts()).join("|").replace(/\s+/g, " ");
        await comesToMatch(
          texts,
          /^etcd .*60 events 25% errors No new pattern\|cart .*50 events 10% errors .*5 times disk is full$/,
        );
        await me.checkAccessibility("services");
        for (const [name, count] of [
          ["etcd", 60],
          ["disk is full", 5],
          ["25% errors", 15],
        ] as const) {
          await cards.getByRole("link", { name }).click();
          await me.finds(count);
          await me.page.goBack();
        }
        await choose(me, "Group by", "container");
        await comesToMatch(texts, /^etcd .*105 events/);
        await cards.getByRole("link", { name: "(none)" }).click();
        await me.finds(5);
      },
      { address: `#page=services&${TIMES}`, options: DARK_AND_NARROW },
    );

    self.visit(
      "Services keeps the index, filters, shows silent services and prefers a new error",
      async (me) => {
        const cards = me.page.locator(".service");
        const texts = async () => (await cards.allInnerTexts()).join("|").replace(/\s+/g, " ");
        await me.finds(71);
        await me.page.getByRole("link", { name: "Services" }).click();
        await comesToMatch(
          texts,
          /^mailer .*Silent since [^|]*\|orders .* 71 events .*New error since .*7 times pool timed out\|backup .*Silent since/,
        );
        await me.page.getByLabel("Filter events").fill("env=production");
        await me.press("Enter");
        await comesToMatch(texts, /orders .* 68 events/);
        await me.checkAccessibility("silent services", ".services");
        for (const [name, count] of [
          ["orders", 68],
          ["pool timed out", 7],
          ["mailer", 55],
        ] as const) {
          await cards.getByRole("link", { name }).click();
          await me.finds(count);
          await me.page.goBack();
        }
        await choose(me, "Index", "All indexes");
        await comesToMatch(texts, /orders .* 70 events/);
        await me.page.getByLabel("Filter events").fill("(env=staging");
        await me.press("Enter");
        await comesToMatch(() => me.page.getByRole("alert").innerText(), /\S/);
        assert.equal(await cards.count(), 0);
      },
      { address: `#in=shop&from=${at(7200)}&to=${at(10_800)}` },
    );

    self.visit(
      "all time is fitted to the events in Services and in a compared chart",
      async (me) => {
        await me.page.getByLabel("Filter events").fill("service=cart");
        await me.press("Enter");
        const list = () => me.page.locator(".services > ul").innerText();
        await comesToMatch(list, /^\s*cart.*New error since .*disk is full\s*$/s);
        await me.page.goto(
          `${self.server.url}/ui/#from=all&q=${encodeURIComponent("service=cart | timechart count | compare 1d")}`,
        );
        await me.page.getByText(/^\d{2,3} rows from/).waitFor();
      },
      { address: "#page=services&in=*&from=all" },
    );

    self.visit("the error spike template ignores what chance explains", async () => {
      const errors = (count: number, time: number) =>
        Array.from({ length: count }, () => ({ time: at(time), level: "error" }));
      for (const [start, before, count, rows] of [
        [-20_000, 3, 14, 0],
        [-30_000, 12, 41, 0],
        [-40_000, 12, 90, 1],
      ] as const) {
        const events = [...errors(before, start - 3600), ...errors(count, start)];
        await self.server.ingest(events, { "X-Index": "spikes" });
        const query = { q: TEMPLATES[0]?.rule.query, from: at(start), to: at(start + 300) };
        assert.equal((await self.server.call("query", query)).rows.length, rows);
      }
    });

    self.visit(
      "the field list makes room for an open event, and a phone shows mostly events",
      async (me) => {
        const fields = me.page.getByRole("complementary", { name: "Fields" });
        await me.events.first().click();
        await fields.waitFor({ state: "hidden" });
        const isCut = (cell: Element) => cell.scrollWidth > cell.clientWidth;
        assert.equal(await me.events.locator(".column").first().evaluate(isCut), false);
        await me.click("Fields");
        await fields.waitFor();
        await me.click("Fields");
        await me.click("Close the event");
        await fields.waitFor();

        await me.page.setViewportSize({ width: 390, height: 844 });
        await me.button("Share").waitFor({ state: "hidden" });
        const box = await me.page.getByRole("region", { name: "Results" }).boundingBox();
        assert.ok(box && box.y < 0.37 * 844, `the results begin at ${box?.y}`);
        await me.page.getByTitle("Time range").click();
        await me.button("Apply").waitFor();
        await me.press("Escape");
        await me.click("More controls");
        for (const name of ["Share", "Zoom out", "Saved"]) await me.button(name).waitFor();
        await me.checkAccessibility("a phone", "header, .query-bar, .facts");
      },
      { query: "item", options: { viewport: { width: 1360, height: 560 } } },
    );

    self.visit(
      "a chart is built by mouse, and the query follows",
      async (me) => {
        await me.click("Visualize");
        await choose(me, "Measure", "Maximum");
        await choose(me, "Split by", "_service");
        await becomes(me.query, "item | timechart max(ms) by _service");
        await choose(me, "Split by", "container");
        await choose(me, "Interval", "1m");
        await becomes(me.query, "item | timechart span=1m max(ms) by container");
        await me.checkAccessibility("builder", ".results");
        await me.click("Totals");
        await comesToMatch(
          () => me.page.getByRole("region", { name: "Bars" }).innerText(),
          /^etcd\s+44$/,
        );
        await me.click(/^service/);
        await me.page.locator(".fields").getByRole("button", { name: "Chart" }).click();
        await becomes(me.query, "item | timechart max(ms) by service");
      },
      { query: "item" },
    );

    self.visit(
      "a bar with many parts keeps its total, and says what it joins",
      async (me) => {
        await me.page.getByText("Showing the 30 largest of 45 parts.").waitFor();
        await comesToMatch(
          () => me.page.getByRole("region", { name: "Bars" }).innerText(),
          /^cart\s+45$/,
        );
      },
      { query: "item | chart limit=0 count over service by ms" },
    );

    self.visit(
      "panels show thresholds, a sparkline and the change, and the form stores them",
      async (me) => {
        const thresholds = { warn: 44, critical: 100 };
        const panels = [
          { title: "Events", query: "| stats count", sparkline: true, compare: true, thresholds },
          { title: "Slowest", query: "| timechart max(ms)", unit: "ms", thresholds },
          { title: "Each", query: "| stats count by service", thresholds },
        ].map((panel) => ({ ...panel, width: 4 }));
        await putDashboard(self.server, "cart", JSON.stringify({ dashboard: "cart", panels }));
        await me.page.goto(`${self.server.url}/ui/${OPEN}cart&since=${at(0)}&until=${at(600)}`);
        const stat = panelOf(me, "Events");
        await comesToMatch(() => stat.innerText(), /50\s+Warning\s+Up 25% from 40/);
        await stat.locator(".sparkline path[d*=L]").first().waitFor();
        await panelOf(me, "Slowest").getByText("critical 100 ms").waitFor();
        await panelOf(me, "Each").getByRole("button", { name: "warning: 50" }).waitFor();
        await me.checkAccessibility("signals", ".panels");
        await me.click("Edit");
        await stat.getByRole("button", { name: /^Edit/ }).click();
        await me.page.getByLabel("Critical at").fill("");
        await me.page.getByLabel("Critical at").pressSequentially("49.05");
        await me.page.getByLabel("Sparkline").uncheck();
        await me.checkAccessibility("signal form", "dialog");
        await me.click("Apply");
        await me.click("Save");
        await comesToMatch(
          async () => (await self.server.call("dashboards/cart")).text,
          /{warn: 44, critical: 49.05}\n +compare: true/,
        );
        await comesToMatch(() => stat.innerText(), /Critical/);
      },
    );

    self.visit(
      "a trace opens in the tracing tool, and Help has the reference",
      async (me) => {
        const body = "tracing: Jaeger\nurl: https://jaeger.example.com/trace/{trace_id}";
        const { status } = await fetch(`${self.server.url}/api/v1/definitions/tracing/Jaeger`, {
          method: "PUT",
          body,
          headers: { Connection: "close" },
        });
        assert.equal(status, 200);
        const target = (name: string) =>
          me.page.getByRole("link", { name }).evaluate((link: HTMLAnchorElement) => link.href);
        await me.events.first().click();
        assert.equal(await target("Open in Jaeger"), `https://jaeger.example.com/trace/${TRACE}`);
        await me.checkAccessibility("trace link", ".event .actions");
        await me.click("Follow trace");
        await me.page.getByRole("dialog").getByRole("link", { name: "Open in Jaeger" }).waitFor();
        await me.press("Escape");
        await me.click("Shortcuts and help");
        assert.equal(await target("HTTP API"), `${self.server.url}/api/v1/openapi.yaml`);
        await me.page.getByText("All commands").click();
        await me.page.getByText("spotlight", { exact: true }).waitFor();
      },
      { query: "disk" },
    );
  },
  `#in=*&${TIMES}`,
);
