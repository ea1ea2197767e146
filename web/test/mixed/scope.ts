// The index scope, and everything that is derived from a search in it.
import assert from "node:assert/strict";
import { it } from "node:test";
import { scopedQuery } from "../../src/spl/index_scope";
import type { Visitor } from "../support/browser";
import { becomes, comesToMatch } from "../support/eventually";
import { REQUESTS, THE_SHOP } from "../support/shop";
import type { Suite } from "../support/suite";

/** It is in three events of `shop` and one of `edge`. */
const TRACE = REQUESTS[1]?.trace ?? "";
const showsScope = (me: Visitor, name: string) => me.button(`Search in ${name}`).waitFor();

export function scopeTests(self: Suite) {
  it("the server reads the scope in each form of query", async () => {
    for (const dialect of ["", "splunk"])
      for (const [typed, count] of Object.entries({
        [`${TRACE} OR absent | stats count`]: 3,
        [`${TRACE} index=edge | stats count`]: 1,
        [`${TRACE} | append [search ${TRACE}] | stats count`]: 6,
        [`$a = ${TRACE}; FROM $a | stats count`]: 3,
        [`| multisearch [search ${TRACE}] [search index=edge ${TRACE}] | stats count`]: 4,
        [`| tstats count where ${TRACE} OR absent`]: 3,
        "| eventcount": 3 * REQUESTS.length,
      })) {
        const q = scopedQuery({ q: typed, dialect, in: "shop" });
        const { rows } = await self.server.call("query", { q, ...(dialect && { dialect }) });
        assert.deepEqual(rows, [[count]], `${dialect} ${q}`);
      }
  });

  self.visit(
    "the index scope survives typing and a reload, and yields to a typed index",
    async (me) => {
      await showsScope(me, "main");
      await me.click("Search all indexes");
      await me.finds(4);
      await me.click("Search in All indexes");
      await me.checkAccessibility("indexes", ".query-bar");
      await me.click(/^shop/);
      await me.finds(3);
      await me.run(`index=edge ${TRACE}`);
      await showsScope(me, "edge");
      await me.finds(1);
      await me.editor.fill(`é OR ${TRACE} | heaad 9`);
      await me.press("Enter");
      await becomes(() => me.editor.locator(".fault").innerText(), "heaad");
      await me.click("Use head");
      await me.finds(3);
      await me.page.reload();
      await showsScope(me, "shop");
      await me.finds(3);
    },
    { address: THE_SHOP, query: TRACE },
  );

  self.visit(
    "downloads, patterns, saved searches, panels and rules keep the index scope",
    async (me) => {
      const meant = `FROM shop | search ${TRACE}`;
      await me.finds(3);
      await me.button(/^tenant/).waitFor();
      assert.equal((await me.download("Events as NDJSON")).trimEnd().split("\n").length, 3);
      await me.click("Patterns");
      await me.page.getByText("3 patterns").waitFor();

      await self.server.call("queries", { name: "Unscoped", q: "cabins" });
      await me.click("Saved");
      await me.page.getByLabel("Search name").fill("Scoped");
      await me.click("Save");
      await me.page.getByRole("dialog").waitFor({ state: "detached" });
      await me.click("Saved");
      await me.click(/^Unscoped/);
      await showsScope(me, "main");
      await me.click("Saved");
      await me.click(`Scoped ${meant}`);
      await showsScope(me, "shop");
      await becomes(me.query, TRACE);

      await me.click("Add to dashboard");
      await becomes(() => me.page.locator(".panel-events a").count(), 3);
      await me.click("Cancel");
      await me.click("Alert on this");
      const query = me.page.getByRole("form").getByLabel("Query", { exact: true });
      await becomes(() => query.inputValue(), meant);
      await query.fill("FROM shpo");
      await me.page.getByText("This rule reads shpo, which has no events").waitFor();
      await query.fill("absent");
      await me.click("Read all indexes");
      await becomes(() => query.inputValue(), "FROM * | search absent");
      await me.click("Cancel");
      await me.page.getByRole("heading", { name: "Alerts", exact: true }).waitFor();
    },
    { address: `${THE_SHOP}&in=shop`, query: TRACE },
  );

  self.visit(
    "the page opens on all indexes, also for live tail",
    async (me) => {
      await me.events.first().waitFor();
      await showsScope(me, "All indexes");
      await me.run("lighthouse stats count");
      await comesToMatch(me.notice, /\| stats/);
      await me.run("lighthouse");
      await me.click("Live");
      await self.server.ingest([{ message: "lighthouse lit" }], { "X-Index": "coast" });
      await comesToMatch(me.firstEvent, /lighthouse lit/);
    },
    { address: "" },
  );
}
