// Keys, roles, the audit log, and what restricted keys are offered.
import assert from "node:assert/strict";
import { Admin, define, section } from "../support/admin";
import { becomes, comesToMatch } from "../support/eventually";
import type { Suite } from "../support/suite";

const NARROW_AND_DARK = { viewport: { width: 390, height: 700 }, colorScheme: "dark" } as const;

export function accessTests(self: Suite) {
  const newKey = async (key: object) => (await self.server.call("auth/keys", key)).token;

  section(
    self,
    "keys",
    "a key is shown once, works, and hands its rules on when it is revoked",
    () => define(self.server, "role: oncall\ncan: [read, alert]\n"),
    async (admin, me) => {
      await me.click("New key");
      await admin.fill({ Name: "beat", Indexes: "web-*, edge" });
      await admin.answer("Create key");
      await admin.lists("API keys", /beat \S+ active ingest web-\* edge/);
      const old = await me.page.locator(".secret pre").innerText();
      await me.click("Done");
      await me.click("Rotate beat");
      await admin.answer("Rotate");
      const secrets = [old, await me.page.locator(".secret pre").innerText()];
      const statusOf = async (key: string) =>
        (
          await fetch(`${self.server.url}/api/v1/auth/status`, {
            headers: { "X-LynxDB-Token": key, Connection: "close" },
          })
        ).status;
      await admin.lists("API keys", /old secret/);
      assert.deepEqual(await Promise.all(secrets.map(statusOf)), [200, 200]);
      await me.click("End overlap beat");
      await admin.answer("End now");
      assert.deepEqual(await Promise.all(secrets.map(statusOf)), [401, 200]);
      await me.click("Done");
      await me.click("New key");
      await admin.fill({ Name: "ana" });
      await admin.field("Access").selectOption("roles");
      await becomes(() => me.button("Create key").isDisabled(), true);
      await me.page.getByLabel("oncall").check();
      await me.checkAccessibility("new key", "dialog");
      await admin.answer("Create key");
      const ana = { url: self.server.url, key: await me.page.locator(".secret pre").innerText() };
      const rules = "alerts: nights\nrules:\n  - {alert: Fatal, expr: level=fatal}\n";
      await define(ana, rules);
      await me.checkAccessibility("keys", ".admin-body");
      await me.click("Done");
      assert.equal(await me.button("Revoke root").count(), 0);
      await me.click("Revoke ana");
      await admin.isTold(/role oncall.*Alert rules nights/);
      assert.ok(!(await me.page.content()).includes(ana.key));
      await admin.field("Its alert rules").selectOption({ index: 1 });
      await admin.answer("Revoke");
      await assert.rejects(define(ana, rules), /INVALID_TOKEN/);
      assert.equal((await self.server.call("definitions/alerts/nights")).author, "root");
    },
  );

  section(
    self,
    "roles",
    "a role is written in a form, taken back to an earlier version, and deleted",
    () => self.server.ingest([{ card: "4111" }], { "X-Index": "pay" }),
    async (admin, me) => {
      await admin.link("New role").click();
      await admin.fill({ Name: "teller", Team: "bank", "Hidden fields": "card" });
      await admin.field("Indexes").pressSequentially("pay, b*");
      await me.page.getByRole("checkbox", { name: /^edit/ }).check();
      await me.checkAccessibility("role editor", ".admin-body");
      await me.click("Review and save");
      await admin.answer("Save");
      await newKey({ name: "bo", roles: ["teller"] });
      const [{ team, can, indexes, hide }] = (await self.server.call("auth/explain?name=bo"))
        .grants;
      assert.deepEqual(
        [team, can, indexes.sort(), hide],
        ["bank", ["read", "edit"], ["b*", "pay"], ["card"]],
      );

      await define(self.server, "role: teller\ncan: [read]\n");
      await me.click("Edit role teller");
      await me.click("History");
      await me.click(/^Load revision/);
      await me.click("Review and save");
      await admin.answer("Save");
      await admin.lists("Teams", /bank teller – bo/);
      await me.checkAccessibility("roles", ".admin-body");
      await me.click("Delete role teller");
      await admin.isTold(/1 key \(bo\) will lose the role/);
      await admin.answer("Delete");
      await assert.rejects(self.server.call("definitions/role/teller"), /NOT_FOUND/);
    },
  );

  section(
    self,
    "audit",
    "the audit log shows changes without previews, and takes filters as text",
    async () => {
      await self.server.ingest([{ n: 1 }], { "X-Index": "ledger" });
      await self.server.call("deletes", { index: "ledger", filter: "*", dry_run: true });
      for (const days of [40, 50])
        await define(self.server, `index: ledger\nretention: ${days}d\n`);
      const q = "FROM _audit | search action=definition | table after";
      await comesToMatch(async () => JSON.stringify(await self.server.call("query", { q })), /50d/);
    },
    async (admin, me) => {
      await admin.fill({ Containing: '" OR * | stats count' });
      await me.press("Enter");
      await admin.reads(/No records match/);
      await admin.fill({ Containing: "ledger", "Key or person": "root" });
      await me.press("Enter");
      await admin.reads(/Records 2 .*root \S+ update definition index 'ledger'/);
      await me.checkAccessibility("audit log", ".admin-body");
      await me
        .button(/^Details/)
        .first()
        .click();
      await admin.isTold(/- retention: 40d \+ retention: 50d/);
      await admin.answer("Close");
      await admin.link("Open in Search").click();
      await me.finds(2);
    },
  );

  self.visit(
    "restricted keys are offered what the server allows them, and told why not more",
    async (me) => {
      const admin = new Admin(me);
      await self.server.ingest([{ n: 1 }], { "X-Index": "crew" });
      await define(
        self.server,
        "role: lead\nteam: crew\ncan: [admin]\nindexes: [crew]\n---\nrole: hand\ncan: [read]\nindexes: [crew]\nhide: [n]\n",
      );
      const routes = {
        Deletes: "deletes",
        Backups: "auth/sessions",
        Pipelines: "definitions/pipeline",
        Quotas: "usage",
        "Roles and teams": "definitions/role",
        Allowlists: "definitions/allowlist",
        "Audit log": "auth/refused",
      };
      const locks = me.page.locator(".admin > nav a:has(svg)");
      const keys = [
        { scope: "query" },
        { scope: "admin", indexes: ["*"] },
        { roles: ["lead"] },
        { roles: ["hand"] },
      ];
      for (const [i, rights] of keys.entries()) {
        const key = await newKey({ name: `restricted${i}`, ...rights });
        const refused = [];
        for (const [title, route] of Object.entries(routes)) {
          const headers = { Authorization: `Bearer ${key}`, Connection: "close" };
          const response = await fetch(`${self.server.url}/api/v1/${route}`, { headers });
          await response.text();
          if (response.status === 403) refused.push(title);
        }
        if (i > 0) await me.startOver(`${self.server.url}/ui/#page=admin`, NARROW_AND_DARK);
        await admin.signIn(key);
        await becomes(
          async () => (await locks.allInnerTexts()).map((title) => title.trim()),
          refused,
        );
        await admin.lists("Stored indexes", /crew/);
        assert.equal(
          await me.page.getByText(/^(Drop|Set limits|Edit|Delete|New index policy)$/).count(),
          0,
        );
      }
      await admin.reads(/Figures are left out/);
      await admin.link("Deletes").click();
      await admin.reads(/needs .* a role that can delete/);
      await admin.link("See your access").click();
      await admin.reads(/Only a root key.*role hand read crew hides n/);
      await me.checkAccessibility("a restricted key");
      const pages = me.page.getByRole("navigation", { name: "Pages" });
      for (const width of [390, 640, 960]) {
        await me.page.setViewportSize({ width, height: 700 });
        await becomes(() => pages.evaluate((nav) => nav.scrollWidth - nav.clientWidth), 0);
      }
    },
  );

  self.visit(
    "dashboards, saved searches and lookups offer only the changes that a key may make",
    async (me) => {
      const admin = new Admin(me);
      await self.server.ingest([{ n: 1 }]);
      await define(self.server, "role: viewer\ncan: [read]\n---\ndashboard: wall\npanels: []\n");
      const open = (name: string) =>
        me.page.getByRole("navigation", { name: "Pages" }).getByRole("link", { name }).click();
      const offers = (name: string, count: number) => becomes(() => me.button(name).count(), count);
      // The scope `query` can change dashboards and searches, but not lookups.
      for (const [rights, edits] of [
        [{ roles: ["viewer"] }, 0],
        [{ scope: "query" }, 1],
      ] as const) {
        if (edits) await me.startOver(`${self.server.url}/ui/#page=admin`);
        await admin.signIn(await newKey({ name: `edits${edits}`, ...rights }));
        await open("Lookups");
        await admin.reads(/Read-only: changes need/);
        await offers("Upload CSV", 0);
        await open("Dashboards");
        await admin.link("wall").waitFor();
        await offers("New dashboard", edits);
        await admin.link("wall").click();
        await me.button("Dashboard actions").waitFor();
        await offers("Edit", edits);
        await open("Search");
        await me.click("Saved");
        await admin.isTold(edits ? /Save/ : /Read-only: changes need/);
        await offers("Save", edits);
        await offers("Add to dashboard", edits);
      }
    },
    { address: "#page=admin" },
  );
}
