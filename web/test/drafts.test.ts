// Typed work outlasts navigation, reloads and other people's changes, and overwrites nothing unseen.
import assert from "node:assert/strict";
import type { Visitor } from "./support/browser";
import { OPEN, putDashboard } from "./support/dashboards";
import { becomes, comesToMatch } from "./support/eventually";
import { startServer } from "./support/server";
import { suite } from "./support/suite";

const field = (me: Visitor, label: string) => me.page.getByLabel(label, { exact: true });
const holds = (me: Visitor, label: string, value: string) =>
  becomes(() => field(me, label).inputValue(), value);
const follow = (me: Visitor, name: string) =>
  me.page.getByRole("main").getByRole("link", { name }).first().click();
const conflict = (me: Visitor, wanted: RegExp) =>
  comesToMatch(() => me.page.getByRole("region", { name: "Conflict" }).innerText(), wanted);

async function clickBeside(me: Visitor) {
  await me.page.mouse.click(2, 2);
  await me.page.getByRole("dialog").waitFor({ state: "detached" });
}

const groupOf = (group: string, rule: string) =>
  `alerts: ${group}\nrules:\n  - alert: ${rule}\n    expr: refund | stats count | where count > 100\n`;
const boardOf = (name: string, text: string) =>
  `dashboard: ${name}\nrefresh: "off"\npanels:\n  - {title: A, text: ${text}}\n`;

async function start() {
  const server = await startServer();
  await server.ingest([{ message: "refund" }]);
  return server;
}

suite("drafts", start, (self) => {
  const open = (me: Visitor, address: string) => me.page.goto(`${self.server.url}/ui/${address}`);
  /** As somebody else. Without a body, it deletes. */
  async function write(path: string, body?: string) {
    const method = body === undefined ? "DELETE" : "PUT";
    const headers = { Connection: "close" };
    const response = await fetch(`${self.server.url}/api/v1/${path}`, { method, body, headers });
    assert.ok(response.ok, await response.text());
  }
  const textAt = async (path: string) => (await self.server.call(path)).text;

  self.visit("a rule's form stays when somebody else renames or deletes the rule", async (me) => {
    await write("definitions/alerts/shop", groupOf("shop", "Refunds"));
    await open(me, "#page=alerts&name=shop/Refunds&view=edit");
    await field(me, "Threshold").fill("7");
    await write("definitions/alerts/shop", groupOf("shop", "Returns"));
    await conflict(me, /was changed.*alert: Refunds.*alert: Returns/s);
    await holds(me, "Threshold", "7");
    await me.checkAccessibility("conflict", ".conflict");
    await me.click("Keep my version");
    await me.click("Save rule");
    await me.button("Edit").waitFor();
    assert.equal(
      await textAt("alerts/groups/shop"),
      groupOf("shop", "Returns").replace("100", "7"),
    );

    await me.click("Edit");
    await field(me, "Threshold").fill("8");
    await write("definitions/alerts/shop");
    await me.page.reload();
    await conflict(me, /was deleted/);
    await me.click("Keep my version");
    await me.click("Save rule");
    await me.button("Edit").waitFor();
    assert.match(await textAt("alerts/groups/Returns"), /count > 8/);
  });

  self.visit("a rule's draft outlasts the list, a reload and another rule's editor", async (me) => {
    for (const name of ["One", "Two"])
      await write(`definitions/alerts/${name}`, groupOf(name, name));
    await open(me, "#page=alerts&name=One&view=edit");
    await field(me, "Summary").fill("Call the shop");
    await follow(me, "Alerts");
    await me.page.reload();
    await follow(me, "Two");
    await me.click("Edit");
    await field(me, "Summary").fill("Never mind");
    await me.click("Cancel");
    await me.click("Edit");
    await holds(me, "Summary", "");
    await me.checkAccessibility("drafts", ".unsaved");
    await follow(me, "the rule One");
    await holds(me, "Summary", "Call the shop");
  });

  self.visit("a definition's draft outlasts Back, a reload and a change to it", async (me) => {
    const mine = "index: web\nretention: 30d\n";
    await open(me, "#page=admin&view=pipelines");
    await follow(me, "New pipeline");
    await field(me, "YAML").fill("pipeline: half\nsteps: [");
    await follow(me, "Indexes");
    await me.page.goBack();
    await holds(me, "YAML", "pipeline: half\nsteps: [");
    await me.click("Cancel");

    await write("definitions/index/web", "index: web\nretention: 10d\n");
    await open(me, "#page=admin&view=indexes&name=index/web");
    await field(me, "YAML").fill(mine);
    await write("definitions/index/web", "index: web\nretention: 20d\n");
    await me.page.reload();
    await conflict(me, /retention: 10d.*retention: 20d/s);
    await me.click("Review and save");
    await me.page
      .getByRole("dialog")
      .getByText(/Somebody else/)
      .waitFor();
    await me.press("Escape");
    await me.click("Keep my version");
    await me.click("Review and save");
    await me.click("Save");
    await becomes(() => textAt("definitions/index/web"), mine);
  });

  self.visit("a dashboard's dialogs keep their text, and it outlasts its deletion", async (me) => {
    const typed = `# Mine\n${boardOf("kept", "a")}`;
    await putDashboard(self.server, "kept", boardOf("kept", "a"));
    await open(me, `${OPEN}kept`);
    await me.click("Edit");
    await me.click("YAML");
    await field(me, "YAML").fill(typed);
    await clickBeside(me);
    await me.click("Edit A");
    await field(me, "Text").fill("typed");
    await clickBeside(me);
    await me.click("YAML");
    await holds(me, "YAML", typed);
    await me.page.getByRole("dialog").getByRole("button", { name: "Cancel" }).click();
    await write("dashboards/kept");
    await me.page.reload();
    await conflict(me, /was deleted/);
    await me.click("Edit A");
    await holds(me, "Text", "typed");
    await me.click("Apply");
    await me.page.getByRole("dialog").waitFor({ state: "detached" });
    await me.click("Keep my version");
    await me.click("Save");
    await me.button("Edit").waitFor();
    assert.equal((await self.server.call("dashboards/kept")).spec.panels[0].text, "typed");
  });

  self.visit("after a conflict, editing starts from the current dashboard", async (me) => {
    await putDashboard(self.server, "still", boardOf("still", "first"));
    await open(me, `${OPEN}still`);
    await me.click("Edit");
    await me.click("Duplicate A");
    await putDashboard(self.server, "still", boardOf("still", "second"));
    await me.click("Save");
    await me.page.getByText(/Somebody else changed/).waitFor();
    await clickBeside(me);
    await me.click("Cancel");
    await me.click("Discard");
    await me.button("Edit").waitFor();
    await putDashboard(self.server, "still", boardOf("still", "third"));
    await me.click("Edit");
    await me.click("Duplicate A");
    await me.click("Save");
    await me.button("Edit").waitFor();
    const { panels } = (await self.server.call("dashboards/still")).spec;
    assert.deepEqual(
      panels.map(({ text }: { text: string }) => text),
      ["third", "third"],
    );
  });

  const choose = (me: Visitor, name: string) =>
    field(me, "CSV file").setInputFiles({
      name,
      mimeType: "text/csv",
      buffer: Buffer.from("who\nme\n"),
    });

  self.visit(
    "an upload replaces only the table that its preview named",
    async (me) => {
      const rows = async () => (await self.server.call("query", { q: "| inputlookup staff" })).rows;
      await me.click("Upload CSV");
      await choose(me, "staff.csv");
      await me.button("Upload").waitFor();
      await write("lookups/staff", "who\nana\nbo\n");
      await me.click("Upload");
      await me.page.getByText("This replaces the current 2 rows").waitFor();
      await write("lookups/staff", "who\nana\nbo\ncy\n");
      await me.click("Replace");
      await me.page.getByText("This replaces the current 3 rows").waitFor();
      assert.deepEqual(await rows(), [["ana"], ["bo"], ["cy"]]);
      await me.click("Replace");
      await becomes(rows, [["me"]]);
    },
    { address: "#page=lookups" },
  );

  self.visit(
    "a file whose name a table cannot have is given none",
    async (me) => {
      await me.click("Upload CSV");
      await choose(me, "known.csv");
      await me.button("Upload").waitFor();
      await choose(me, "Клиенты.csv");
      await holds(me, "Table name", "");
      await field(me, "Table name").fill("clients");
      await me.click("Check");
      await me.click("Upload");
      await me.page.getByRole("link", { name: "clients" }).waitFor();
    },
    { address: "#page=lookups" },
  );

  self.visit(
    "a query that was not run outlasts a reload, and Replace spares an unseen saved search",
    async (me) => {
      const { id } = await self.server.call("queries", { name: "Ours", q: "first" });
      await me.editor.fill("half a thought");
      await me.page.reload();
      await becomes(me.query, "half a thought");
      await me.click("Saved");
      await field(me, "Search name").fill("Ours");
      await me.button("Replace").waitFor();
      await write(`queries/${id}`, JSON.stringify({ q: "second" }));
      await me.click("Replace");
      await me.button(/^Ours.*second/).waitFor();
      assert.equal((await self.server.call(`queries/${id}`)).q, "second");
    },
    { address: "#q=refund" },
  );
});
