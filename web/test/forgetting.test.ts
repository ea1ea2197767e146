// Nothing of one person stays for the next, in any tab.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { startWithKeys } from "./support/admin";
import { Visitor } from "./support/browser";
import { becomes, eventually } from "./support/eventually";
import { end, startServer } from "./support/server";
import { suite } from "./support/suite";

const SECRET = "hunter2";
const EVENT = { message: `the password is ${SECRET}` };

async function start() {
  const server = await startWithKeys();
  await server.ingest([EVENT]);
  await server.ingest([{ message: "open to all" }], { "X-Index": "other" });
  return server;
}

const keyField = (me: Visitor) => me.page.getByLabel("API key");

async function signIn(me: Visitor, key: string, stays = false) {
  await keyField(me).fill(key);
  await me.page.getByLabel("Stay signed in").setChecked(stays);
  await me.click("Sign in");
  await me.button("Sign out").waitFor();
}

async function anotherTab(me: Visitor, url: string) {
  const tab = new Visitor(await me.page.context().newPage());
  await tab.page.goto(url);
  return tab;
}

/** All that the browser has stored for this tab. */
const storedIn = (me: Visitor) =>
  eventually(() =>
    me.page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }])),
  );

async function isForgotten(me: Visitor, key: string) {
  await keyField(me).waitFor();
  const all = await storedIn(me);
  assert.ok(!all.includes(key) && !all.includes(SECRET), all);
}

async function seesOnlyRefusal(me: Visitor) {
  await me.page.locator(".notice").getByText(/main/).first().waitFor();
  assert.equal(await me.events.count(), 0);
  assert.ok(!(await me.page.locator("body").innerText()).includes(SECRET));
}

async function hasNoHistory(me: Visitor) {
  await me.click("History");
  await me.page.getByText("Your recent queries appear here").waitFor();
}

suite("forgetting", start, (self) => {
  const RESTRICTED = { scope: "query", indexes: ["other"] };
  const newKey = (name: string, rights: object) =>
    self.server.call("auth/keys", { name, ...rights });
  const at = (address = "") => `${self.server.url}/ui/${address}`;

  it("what was read with keys off is gone once they are on", async () => {
    const server = await startServer();
    await server.ingest([EVENT]);
    const me = await Visitor.arrive(self.browser, `${server.url}/ui/#in=main`);
    await me.run("password");
    await me.finds(1);
    await end(server.process, "SIGTERM");
    const [config, file] = [join(server.folder, "config.yaml"), join(server.folder, "root.key")];
    const auth = { enabled: true, root_key_file: file };
    writeFileSync(config, JSON.stringify({ ...JSON.parse(readFileSync(config, "utf8")), auth }));
    await server.start();
    await eventually(async () => {
      server.key = readFileSync(file, "utf8").trim();
      await server.ingest([{ message: "open to all" }], { "X-Index": "other" });
    });
    await signIn(me, (await server.call("auth/keys", { name: "next", ...RESTRICTED })).token);
    await seesOnlyRefusal(me);
    await hasNoHistory(me);
    await Promise.all([me.leave(), server.kill()]);
  });

  it("a revoked key takes its answers, history and drafts along", async () => {
    const { id, token } = await newKey("revoked", { scope: "admin" });
    const me = await Visitor.arrive(self.browser, at("#page=alerts&view=new"));
    await signIn(me, token);
    await me.page.getByLabel("Summary").fill(SECRET);
    await me.page.goto(at("#in=main"));
    await me.run("password");
    await me.finds(1);
    await fetch(`${self.server.url}/api/v1/auth/keys/${id}`, {
      method: "DELETE",
      headers: { Authorization: `Bearer ${self.server.key}`, Connection: "close" },
    });
    await isForgotten(me, token);
    await signIn(me, (await newKey("heir", RESTRICTED)).token);
    await seesOnlyRefusal(me);
    await hasNoHistory(me);
    await me.leave();
  });

  it("signing out signs out every tab, also one that is away", async () => {
    const away = await Visitor.arrive(self.browser, at("#page=alerts&view=new"));
    await signIn(away, self.server.key);
    await away.page.getByLabel("Summary").fill(SECRET);
    await away.page.goto(`${self.server.url}/health`);
    const me = await anotherTab(away, at());
    await signIn(me, self.server.key, true);
    const second = await anotherTab(me, at(`#q=${SECRET}`));
    await second.finds(1);
    await me.click("Sign out");
    await isForgotten(second, self.server.key);
    assert.ok(!second.page.url().includes(SECRET));
    await away.page.goto(at());
    await isForgotten(away, self.server.key);
    await me.leave();
  });

  it("the next person sees no history, after a sign-out or a closed tab", async () => {
    const { token } = await newKey("next", RESTRICTED);
    const me = await Visitor.arrive(self.browser, at("#in=main"));
    await signIn(me, self.server.key, true);
    await me.run(SECRET);
    await me.click("Sign out");
    await signIn(me, token);
    await hasNoHistory(me);
    await becomes(() => me.page.url().includes(SECRET), false);
    await me.press("Escape");
    await me.run(SECRET);
    const next = await anotherTab(me, at());
    await me.page.close();
    await isForgotten(next, token);
    await next.leave();
  });
});
