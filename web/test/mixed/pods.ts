// Events as Kubernetes services write them: long pod names, one message with many errors, and URLs.
import assert from "node:assert/strict";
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

export function podTests({ visit }: Suite) {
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
    { address: `${address}&column=pod` },
  );
}
