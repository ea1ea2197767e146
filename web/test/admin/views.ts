// Materialised views, in Admin and in Search.
import assert from "node:assert/strict";
import { define, section } from "../support/admin";
import { becomes } from "../support/eventually";
import { at } from "../support/shop";
import type { Suite } from "../support/suite";

export function viewTests(self: Suite) {
  const names = async () =>
    (await self.server.call("views")).views.map(({ name }: { name: string }) => name);
  const store = (index: string) =>
    self.server.ingest(
      ["oslo", "oslo", "kiel"].map((port, n) => ({ time: at(60 + n), port })),
      { "X-Index": index },
    );

  section(
    self,
    "views",
    "a view is created, paused, edited and backfilled, and a drop takes only what it showed",
    () => store("trips"),
    async (admin, me) => {
      const stored = async () => (await self.server.call("definitions/view/mv_trips")).text;
      const act = async (verb: string) => {
        await me.click(`${verb} mv_trips`);
        await admin.answer(verb);
      };
      const query = "FROM trips | timechart span=1h count by port";
      await admin.link("New view").click();
      await admin.fill({ YAML: "view: mv_trips # agreed\n", Query: query });
      await me.click("Review and save");
      await admin.isTold(/turns 3 of the \d+ newest events into 2 rows/);
      await admin.answer("Save");
      await act("Pause");
      await admin.lists("Materialised views", /mv_trips .* paused .* forever/);
      await me.checkAccessibility("views", ".admin-body");
      await act("Resume");
      await me.click("Edit mv_trips");
      await admin.fill({ Retention: "90d" });
      await me.press("Enter");
      await admin.isTold(/hides buckets older than 90d/);
      await admin.answer("Save");
      assert.equal(await stored(), `view: mv_trips # agreed\nquery: ${query}\nretention: 90d\n`);
      await act("Backfill");
      assert.equal((await self.server.call("views/mv_trips")).version, 2);

      await admin.link("Deletes").click();
      await admin.fill({ Index: "trips", Filter: "port=kiel" });
      await me.press("Enter");
      await admin.isTold(/mv_trips .* dropped if their keys match/);
      await admin.answer("Cancel");

      await admin.link("Views").click();
      await me.click("Drop mv_trips");
      await admin.isTold(/cannot be undone/);
      await define(
        self.server,
        "view: mv_days\nquery: FROM mv_trips | timechart span=1d sum(count)\n",
      );
      await me.click("Drop");
      await admin.reads(/changed/, admin.dialog.getByRole("alert"));
      assert.deepEqual(await names(), ["mv_days", "mv_trips"]);
      await admin.answer("Cancel");
      await me.click("Drop mv_trips");
      await admin.isTold(/built on it: mv_days/);
      await me.checkAccessibility("drop of a view", "dialog");
      await admin.answer("Drop");
      assert.deepEqual(await names(), []);
    },
  );

  section(
    self,
    "views",
    "Search shows a view's rows, and asks before it changes a view",
    async () => {
      await store("calls");
      // Without mv_, only the server knows that it is a view.
      await define(self.server, "view: ports\nquery: FROM calls | stats count by port\n");
    },
    async (admin, me) => {
      await admin.link("ports").click();
      await admin.reads(/2 rows from a view.*oslo 2/);
      assert.equal(await me.button("Patterns").count(), 0);
      await me.checkAccessibility("rows of a view", "main");
      for (const [query, effect, before, after] of [
        ["| dropview ports", /deletes the view 'ports'/, ["ports"], []],
        ["| stats count | materialize mv_all", /replaces the view 'mv_all'/, [], ["mv_all"]],
      ] as const) {
        await me.run(query);
        await admin.reads(effect);
        assert.deepEqual(await names(), before);
        await me.click("Run and write");
        await admin.reads(/Done/);
        await becomes(names, after);
      }
    },
  );
}
