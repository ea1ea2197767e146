// The overview by service, charts by mouse, signals on panels, and links to tracing tools.
import assert from "node:assert/strict";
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
      "a chart is built by mouse, and the query follows",
      async (me) => {
        await me.click("Visualize");
        await choose(me, "Measure", "Maximum");
        await choose(me, "Split by", "container");
        await choose(me, "Interval", "1m");
        await becomes(me.query, "item | timechart span=1m usenull=false max(ms) by container");
        await me.checkAccessibility("builder", ".results");
        await me.click("Totals");
        await comesToMatch(
          () => me.page.getByRole("region", { name: "Bars" }).innerText(),
          /^etcd\s+44$/,
        );
        await me.click(/^service/);
        await me.page.locator(".fields").getByRole("button", { name: "Chart" }).click();
        await becomes(me.query, "item | timechart usenull=false max(ms) by service");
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
