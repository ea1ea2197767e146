// Indexes, deletes and backups.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { section } from "../support/admin";
import { BINARY, freePort, Server } from "../support/server";
import type { Suite } from "../support/suite";

const daysAgo = (days: number) => new Date(Date.now() - days * 86_400_000).toISOString();

export function dataTests(self: Suite) {
  const countIn = async (index: string) =>
    (await self.server.call("query", { q: `FROM ${index} | stats count` })).rows[0][0];
  const store = async (index: string, events: object[]) => {
    await self.server.ingest(events, { "X-Index": index });
    await self.server.call("cluster/flush", "");
  };

  section(
    self,
    "indexes",
    "an index is dropped, restored and limited, each after a preview",
    () => store("old", Array(3).fill({ timestamp: daysAgo(3) })),
    async (admin, me) => {
      await admin.lists("Stored indexes", /old 3 [\d.]+ K?B 7d/);
      await me.click("Drop old");
      await admin.isTold(/Will be deleted.*drop 3 /);
      assert.equal(await countIn("old"), 3);
      await admin.answer("Drop");
      assert.equal(await countIn("old"), 0);
      await me.click("Undo drop of old");
      await admin.answer("Undo drop");
      assert.equal(await countIn("old"), 3);

      await me.click("Set limits of old");
      await admin.fill({ Retention: "soon" });
      await me.press("Enter");
      await admin.isTold(/soon/);
      assert.equal(await me.button("Save").count(), 0);
      await admin.answer("Close");
      await admin.fill({ Retention: "1d" });
      await me.press("Enter");
      await admin.isTold(/\+ retention: 1d.*3 events of the index old will then be deleted/);
      await me.checkAccessibility("plan", "dialog");
      await admin.answer("Save");
      await admin.lists("Waiting to be deleted", /old.*retention 3 /);
      await me.checkAccessibility("indexes", "main");
      await me.click("Delete now from old");
      await admin.answer("Delete now");
      assert.equal(await countIn("old"), 0);
    },
  );

  section(
    self,
    "indexes",
    "the preview of a limit counts events that have just arrived",
    () => self.server.ingest(Array(4).fill({ timestamp: daysAgo(3) }), { "X-Index": "fresh" }),
    async (admin, me) => {
      await admin.lists("Stored indexes", /fresh 4 (not flushed yet|[1-9][\d.]* K?B) /);
      await me.click("Set limits of fresh");
      await admin.fill({ Retention: "1d" });
      await me.press("Enter");
      await admin.isTold(/4 events of the index fresh will then be deleted/);
    },
  );

  section(
    self,
    "indexes",
    "an index is made immutable after a warning, and stays so",
    () => self.server.ingest([{ n: 1 }], { "X-Index": "vault" }),
    async (admin, me) => {
      await me.click("Set limits of vault");
      await admin.fill({ Retention: "400d" });
      await admin.field("Protection").selectOption("true");
      await me.press("Enter");
      await admin.isTold(/nobody can delete the events of 'vault'/i);
      await admin.answer("Save");
      await admin.lists("Stored indexes", /vault .*400d immutable/);
      assert.equal(await me.button("Drop vault").count(), 0);
    },
  );

  section(
    self,
    "deletes",
    "a delete is previewed, undone, repeated and erased",
    async () => {
      await store("leak", [
        { pin: "<b>hunter2" },
        { pin: "hunter2", timestamp: daysAgo(3) },
        { pin: "none" },
      ]);
      await store("copy", [{ pin: "hunter2" }]);
    },
    async (admin, me) => {
      await admin.fill({ Index: "leak", Filter: "hunter2", "From (optional)": "-1d" });
      await me.press("Enter");
      await admin.isTold(/Matches 1 event .*<b>hunter2.*1 in copy/);
      assert.equal(await countIn("leak"), 3);
      await me.checkAccessibility("delete", "dialog");
      await admin.answer("Delete events");
      assert.equal(await countIn("leak"), 2);
      await me.click(/^Undo del_/);
      await admin.answer("Undo delete");
      await me.button(/^Undo del_/).waitFor({ state: "detached" });
      assert.equal(await countIn("leak"), 3);

      await admin.fill({ Index: "leak", Filter: "hunter2" });
      await me.press("Enter");
      await admin.answer("Delete events");
      await me.click(/^Erase now del_/);
      await admin.answer("Erase now");
      await me.checkAccessibility("deletes", ".admin-body");
      await me.click(/^Receipt/);
      await admin.isTold(/Erased 2 events.*may remain in.*backups/i);
      assert.equal(await countIn("leak"), 1);
    },
  );

  section(
    self,
    "backups",
    "the backup commands work, and a restored server is checked and resumed without keys",
    () => store("kept", [{ n: 1 }]),
    async (admin, me) => {
      const { folder, key } = self.server;
      const copy = new Server(await freePort(), { auth: { initial_root_key: key } });
      const run = async (hasText: RegExp) => {
        const shown = await me.page.locator("pre", { hasText }).innerText();
        const script = `lynxdb() { "$BINARY" "$@"; }; ${shown.replace("/etc/lynxdb", copy.folder)}`;
        await promisify(execFile)("/bin/sh", ["-ec", script], {
          env: { BINARY, HOME: folder, LYNXDB_TOKEN: key },
        });
      };
      await admin.reads(/No backup yet/);
      await admin.fill({ Location: join(folder, "Bo's backups") });
      for (const command of [/create .*Bo/, /list .*Bo/, /repair .*Bo/, /restore .*Bo/])
        await run(command);
      await me.click("Refresh");
      await admin.reads(/Last backup/);
      await me.click("Full check");
      await admin.reads(/No problems in [1-9]/);
      try {
        await copy.start();
        const turnedOff = await fetch(`${copy.url}/api/v1/auth/mode`, {
          method: "PUT",
          body: JSON.stringify({ mode: "off" }),
          headers: { Authorization: `Bearer ${key}` },
        });
        assert.equal(turnedOff.status, 200);
        await me.page.goto(`${copy.url}/ui/#page=admin&view=backups`);
        await me.click("Finish restore");
        await admin.answer("Resume expiry");
        assert.equal((await copy.call("status")).restore, undefined);
        rmSync(join(copy.folder, "data/objects/segments"), { recursive: true });
        await me.click("Quick check");
        await admin.lists("Segments to repair", /kept missing/);
        await me.checkAccessibility("backups", ".admin-body");
        await admin.link("Audit log").click();
        await admin.reads(/does not use API keys/);
        // The next test clears the storage of the origin that the tab is on.
        await me.page.goto(`${self.server.url}/health`);
      } finally {
        await copy.kill();
      }
    },
  );
}
