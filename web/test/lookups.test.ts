// Uploading lookup tables, and queries that write.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { becomes, comesToMatch } from "./support/eventually";
import { startServer } from "./support/server";
import { suite } from "./support/suite";

const csv = (name: string, text: string) => ({
  name,
  mimeType: "text/csv",
  buffer: Buffer.from(text, "utf16le"),
});

async function startWithEvents() {
  const server = await startServer();
  await server.ingest(["amy", "bob", "amy"].map((user) => ({ user })));
  return server;
}

suite("lookups", startWithEvents, (self) => {
  const rowsOf = async (q: string) => (await self.server.call("query", { q })).rows;

  self.visit(
    "a table is previewed, uploaded, queried, downloaded and deleted",
    async (me) => {
      const dialog = me.page.getByRole("dialog");
      const choose = async (text: string) => {
        await me.click("Upload CSV");
        await me.page.getByLabel("CSV file").setInputFiles(csv("My users.csv", text));
      };
      await choose("\ufeffuser;team\r\namy;red;extra\r\n");
      await comesToMatch(() => dialog.innerText(), /line 2 has 3 cells/);
      await me.click("Cancel");
      await choose("\ufeffuser;<b>team</b>\r\namy;röd\r\nbob;blå\r\n");
      await comesToMatch(() => dialog.innerText(), /2 rows with the columns user, <b>team<\/b>/);
      assert.deepEqual((await self.server.call("lookups")).lookups, []);
      await me.checkAccessibility("upload", "dialog");
      await me.click("Upload");
      await me.page.getByRole("link", { name: "My_users" }).waitFor();
      await me.checkAccessibility("lookups", "main");

      await choose("\ufeffuser;team\r\namy;grön\r\n");
      await comesToMatch(() => dialog.innerText(), /replaces the current 2 rows/);
      await me.click("Replace");
      await dialog.waitFor({ state: "detached" });
      const [file] = await Promise.all([
        me.page.waitForEvent("download"),
        me.click("Download My_users"),
      ]);
      assert.equal(readFileSync(await file.path(), "utf8"), "user,team\namy,grön\n");
      await me.page.getByRole("link", { name: "My_users" }).click();
      await comesToMatch(() => me.page.locator(".results").innerText(), /grön/);

      await me.page.getByRole("link", { name: "Lookups" }).click();
      await me.click("Delete My_users");
      await me.click("Delete");
      await me.page.getByText("No lookup tables yet").waitFor();
    },
    { address: "#page=lookups" },
  );

  self.visit(
    "a link writes nothing until the button is clicked, and then once",
    async (me) => {
      const collected = () => rowsOf("FROM copies | stats count");
      await me.page.getByText("collect adds events to the index 'copies'").waitFor();
      await me.checkAccessibility("confirmation", ".results");
      assert.deepEqual(await collected(), [[0]]);
      await me.click("Run and write");
      await me.page.getByText("Done: the data is written").waitFor();
      await me.page.reload();
      await me.button("Run and write").waitFor();
      await me.settle();
      assert.deepEqual(await collected(), [[3]]);

      await me.run("| stats count by user | outputlookup counts");
      await me.page.getByText("outputlookup replaces the table 'counts'").waitFor();
      assert.deepEqual((await self.server.call("lookups")).lookups, []);
      await me.click("Run and write");
      await becomes(() => me.page.locator(".results tbody tr").count(), 2);
      assert.equal((await rowsOf("| inputlookup counts")).length, 2);
    },
    { address: "#", query: "user=* | collect index=copies" },
  );

  self.visit(
    "a saved search is named to the server until its text is changed",
    async (me) => {
      const q = "user=amy | collect index=kept";
      const { id } = await self.server.call("queries", { name: "Keep amy", q });
      const nameInWrite = async () => {
        const [sent] = await Promise.all([
          me.page.waitForRequest((each) => "x-allow-writes" in each.headers()),
          me.click("Run and write"),
        ]);
        await me.page.getByText("Done: the data is written").waitFor();
        return sent.headers()["x-saved-search"];
      };
      await me.click("Saved");
      await me.click(/^Keep amy/);
      assert.equal(await nameInWrite(), id);
      await me.run("user=bob | collect index=kept");
      assert.equal(await nameInWrite(), undefined);
    },
    { address: "#" },
  );
});
