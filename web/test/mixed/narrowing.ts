// Narrowing a search with the habits of other tools, and events that never arrived.
import assert from "node:assert/strict";
import { becomes, comesToMatch } from "../support/eventually";
import { at, REQUESTS, requests, START_MS, THE_SHOP } from "../support/shop";
import type { Suite } from "../support/suite";

export function narrowingTests(self: Suite) {
  self.visit(
    "a Datadog search is rewritten, values are ticked, and filters are inverted and removed",
    async (me) => {
      await me.click("Use http.status=504");
      await me.finds(requests(({ fails }) => fails));
      await me.click(/^tenant/);
      for (const name of ["acorn", "cedar"]) await me.page.getByRole("checkbox", { name }).click();
      await me.finds(requests(({ fails, tenant }) => fails && tenant !== "birch"));
      await me.checkAccessibility("filters", ".chips, .fields");
      await me.click("Invert filter tenant IN (acorn, cedar)");
      await me.finds(requests(({ fails, tenant }) => fails && tenant === "birch"));
      await me.click("Remove filter http.status=504");
      await becomes(me.query, "FROM shop | search NOT tenant IN (acorn, cedar)");
    },
    { address: THE_SHOP, query: "FROM shop | search @http.status:504" },
  );

  self.visit(
    "a range is pasted, moved by arrows, and picked from the calendar",
    async (me) => {
      const picker = me.page.getByTitle("Time range");
      await picker.click();
      await me.page.getByLabel("From").fill(`${at(600).slice(0, 19).replace("T", " ")} UTC`);
      await me.page.getByLabel("To", { exact: true }).fill(String(START_MS / 1000 + 1000));
      await me.click("Apply");
      const failed = (from: number) =>
        requests(({ fails, seconds }) => fails && seconds >= from && seconds < from + 400);
      await me.finds(failed(600));
      await me.click("Later");
      await me.finds(failed(1000));
      await me.click("Earlier");
      await me.finds(failed(600));
      await picker.click();
      await me.click(
        new Date(START_MS).toLocaleDateString("en", { dateStyle: "long", timeZone: "UTC" }),
      );
      assert.equal(await me.page.getByLabel("From").inputValue(), `${at(0).slice(0, 10)} 00:00:00`);
      await me.checkAccessibility("calendar", "[role=dialog]");
      await me.click("Apply");
      await me.finds(REQUESTS.filter(({ fails }) => fails).length);
    },
    { address: THE_SHOP, query: "FROM shop | search http.status=504" },
  );

  self.visit(
    "rejected events are shown with their remedy, until they are dismissed",
    async (me) => {
      const old = JSON.stringify({ time: "2005-06-01T00:00:00Z", message: "too old" });
      await fetch(`${self.server.url}/api/v1/ingest`, {
        method: "POST",
        headers: { "Content-Type": "application/x-ndjson" },
        body: `${old}\n${old}`,
      });
      await me.page.reload();
      await me.click("2 events rejected");
      await comesToMatch(
        () => me.page.getByRole("dialog").innerText(),
        /retention[\s\S]*2 events from .* at 127\.0\.0\.1/,
      );
      await me.checkAccessibility("rejections", "dialog");
      await me.click("Hide until the next rejection");
      await becomes(() => me.button("2 events rejected").count(), 0);
    },
  );
}
