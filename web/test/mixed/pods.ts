// Events as Kubernetes services write them: long pod names, one message with many errors, and URLs.

import assert from "node:assert/strict";
import { OPEN, putDashboard } from "../support/dashboards";
import { becomes, eventually } from "../support/eventually";
import type { Server } from "../support/server";
import { at } from "../support/shop";
import type { Suite } from "../support/suite";

const POD = "payments-gateway-eu-west-1-canary-7d9f8b6c5d-x2k4q";
const RUNBOOK = "https://wiki.example.com/runbook?id=1";
const ERRORS = [
  "connection refused",
  "connection refused",
  "certificate has expired",
  "",
  false,
  null,
];
const address = `#in=pods&from=${at(-600)}&to=${at(0)}`;

export const sendPodLogs = (server: Server) =>
  server.ingest(
    ERRORS.map((error, i) => ({
      time: at(i - 300),
      pod: POD,
      msg: "request failed",
      error,
      help: `see ${RUNBOOK}, not javascript:alert(1)`,
    })),
    { "X-Index": "pods" },
  );

export function podTests(self: Suite) {
  const { visit } = self;
  visit(
    "web addresses in an event and in a text panel are links, and nothing else is",
    async (me) => {
      const linksIn = (part: string) => () =>
        me.page
          .locator(`${part} a`)
          .evaluateAll((links: HTMLAnchorElement[]) => [
            ...new Set(links.map(({ href, rel }) => `${href} ${rel}`)),
          ]);
      const wanted = [`${RUNBOOK} noopener noreferrer`];
      await me.events.first().click();
      await becomes(linksIn(".tree"), wanted);
      await me.checkAccessibility("links", ".tree");
      const panels = [{ title: "Help", text: `Read ${RUNBOOK}.` }];
      await putDashboard(self.server, "help", JSON.stringify({ dashboard: "help", panels }));
      await me.page.goto(`${self.server.url}/ui/${OPEN}help`);
      await becomes(linksIn(".panel-text"), wanted);
    },
    { address, options: { viewport: { width: 1200, height: 800 } } },
  );

  for (const dialect of ["", "splunk"])
    visit(
      `patterns tell errors apart, or are made of a chosen field: ${dialect || "SPL2"}`,
      async (me) => {
        const templates = async () =>
          (await me.page.locator(".template").allInnerTexts()).map((text) => text.trim());
        await becomes(templates, [
          "request failed",
          "request failed: connection refused",
          "request failed: certificate has expired",
        ]);
        for (const [name, count] of [
          [/\srequest failed$/, 3],
          [/: connection refused$/, 2],
        ] as const) {
          await me.page.locator("button.pattern", { hasText: name }).click();
          await me.finds(count);
          await me.page.goBack();
          await me.finds(ERRORS.length);
        }
        await me.page.getByLabel("Pattern field").selectOption("msg");
        await becomes(templates, ["request failed"]);
      },
      { address: `${address}&tab=patterns&dialect=${dialect}` },
    );

  visit(
    "a long name is clipped in the middle, until its column is widened",
    async (me) => {
      const cell = me.events.first().locator(".column");
      const isClipped = () =>
        cell.locator(".start").evaluate((start) => start.scrollWidth > start.clientWidth);
      await becomes(() => cell.innerText(), POD);
      await becomes(isClipped, true);
      const edge = me.page.getByRole("separator", { name: "Width of pod" });
      await eventually(async () => {
        await edge.press("ArrowRight");
        assert.equal(await isClipped(), false);
      });
      await me.page.reload();
      await becomes(isClipped, false);
    },
    // Wide enough for the name also when the time has a date before it.
    { address: `${address}&column=pod`, options: { viewport: { width: 1400, height: 560 } } },
  );
}
