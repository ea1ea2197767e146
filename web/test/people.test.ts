// People sign in with a real provider, on three nodes that nginx takes in turn below a prefix; or
// nginx itself says who they are.
import assert from "node:assert/strict";
import { type ChildProcess, execFile } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, it } from "node:test";
import { promisify } from "node:util";
import { Admin } from "./support/admin";
import { Visitor } from "./support/browser";
import { becomes, comesToMatch, eventually } from "./support/eventually";
import { startProvider } from "./support/provider";
import { BINARY, end, freePort, launch, Server, scratch } from "./support/server";
import { suite } from "./support/suite";

const PROXY = "127.0.0.2";
const folder = mkdtempSync(join(scratch, "people-"));
const rootKeyFile = join(folder, "root.key");
const nodes: Server[] = [];
let nginx: ChildProcess;
let front = "";

async function startNodes(oidc: object) {
  const seeds = [await freePort(), await freePort(), await freePort()].map((p) => `127.0.0.1:${p}`);
  const auth = {
    enabled: true,
    root_key_file: rootKeyFile,
    oidc,
    proxy: { user_header: "Remote-User", groups_header: "Remote-Groups", networks: [PROXY] },
    groups: ["crew=query:main", "ops=admin"],
  };
  for (const [i, listen] of seeds.entries()) {
    const roles = ["meta", "ingest", "query"];
    const cluster = { node_id: `node-${i + 1}`, roles, listen, seeds, partition_count: 1 };
    const storage = { object_store: `file://${folder}/objects` };
    nodes.push(new Server(await freePort(), { auth, cluster, storage }));
  }
  await Promise.all(nodes.map((node) => node.start()));
  for (const node of nodes)
    await eventually(async () => {
      node.key = readFileSync(rootKeyFile, "utf8").trim();
      await node.call("indexes");
    });
  await nodes[0]?.ingest(
    ["the ferry is late", "the ferry has left", "all is calm"].map((message) => ({ message })),
  );
}

function startNginx(listen: string) {
  const kinds = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
  writeFileSync(
    join(folder, "nginx.conf"),
    `daemon off; master_process off; pid ${folder}/pid; events {}
    http {
      access_log off; ${kinds.map((kind) => `${kind}_temp_path ${folder}/${kind};`).join(" ")}
      upstream nodes { ${nodes.map(({ port }) => `server 127.0.0.1:${port};`).join(" ")} }
      server {
        listen ${listen};
        location /logs/ { proxy_pass http://nodes/; }
        location /known/ {
          proxy_pass http://nodes/;
          proxy_bind ${PROXY};
          proxy_set_header Remote-User cy;
          proxy_set_header Remote-Groups guests,crew;
        }
      }
    }`,
  );
  return launch("nginx", ["-c", join(folder, "nginx.conf"), "-e", join(folder, "log")]);
}

async function logIn(me: Visitor, account: string) {
  await me.click("Sign in with Harbour ID");
  await me.page.getByRole("link", { name: account }).click();
}

const alertOf = (me: Visitor) => () => me.page.getByRole("alert").innerText();
const personOf = (me: Visitor) => () => me.page.locator("header .person").innerText();
const call = (path: string, body?: object) => (nodes[0] as Server).call(path, body);

const statusWith = async (token: string) =>
  (await fetch(`${front}/logs/api/v1/indexes`, { headers: { "X-LynxDB-Token": token } })).status;

/** The command line behind the load balancer, with a home of its own. */
function terminal() {
  const env = { HOME: mkdtempSync(join(folder, "home-")), LYNXDB_SERVER: `${front}/logs` };
  return (...words: string[]) => promisify(execFile)(BINARY, words, { env, timeout: 120_000 });
}

const codeOf = (me: Visitor) => me.page.getByLabel("Paste this code").inputValue();

async function start() {
  const listen = `127.0.0.1:${await freePort()}`;
  front = `http://${listen}`;
  const client = { client_id: "logs", client_secret: "s3cret: +/%" };
  const redirect_url = `${front}/logs/ui/`;
  const issuer = await startProvider([{ ...client, redirect_uris: [redirect_url] }]);
  const oidc = { ...client, issuer, redirect_url, name: "Harbour ID", scopes: "email,groups" };
  await startNodes(oidc);
  nginx = startNginx(listen);
  await eventually(() => fetch(`${front}/logs/health`));
  return nodes[0] as Server;
}

suite("people", start, (self) => {
  after(() => Promise.all([end(nginx), ...nodes.map((node) => node.kill())]));

  it("sign in, get where they wanted to, are named in the audit log, and sign out", async () => {
    const me = await Visitor.arrive(self.browser, `${front}/logs/ui/#q=ferry`);
    await logIn(me, "ana");
    await me.finds(2);
    assert.ok(me.page.url().startsWith(`${front}/logs/ui/#q=ferry`), me.page.url());
    await becomes(personOf(me), "ana@example.com");
    await me.page.reload();
    await me.finds(2);
    const [{ name, scope, indexes }] = (await call("auth/sessions")).sessions;
    assert.deepEqual([name, scope, indexes], ["ana@example.com", "query", ["main"]]);
    const { url, key } = nodes[0] as Server;
    const words = ["keys", "sign-out", name, "--server", url];
    await promisify(execFile)(BINARY, words, { env: { HOME: folder, LYNXDB_TOKEN: key } });
    await me.page.reload();
    await comesToMatch(alertOf(me), /session has ended/);
    // The provider still knows her.
    await me.click("Sign in with Harbour ID");
    await me.click("Sign out");
    await me.button("Sign in with Harbour ID").waitFor();
    await becomes(async () => (await call("auth/sessions")).sessions.length, 0);
    const q = 'FROM _audit | where person="ana@example.com" | stats count by action | sort action';
    await comesToMatch(
      async () => JSON.stringify(await call("query", { q })),
      /"query".*"sign-in".*"sign-out"/,
    );
    await me.leave();
  });

  it("are listed under Admin, where their session can be ended", async () => {
    const ana = await Visitor.arrive(self.browser, `${front}/logs/ui/#page=lookups`);
    await logIn(ana, "ana");
    await becomes(personOf(ana), "ana@example.com");
    await ana.leave();
    await becomes(async () => (await call("auth/sessions")).sessions.length, 1);
    const me = await Visitor.arrive(self.browser, `${self.server.url}/ui/#page=admin&view=keys`);
    await me.page.getByLabel("API key").fill(self.server.key);
    await me.press("Enter");
    await me.click("Sign out ana@example.com");
    await comesToMatch(() => me.page.getByRole("dialog").innerText(), /scope query.*main/s);
    await me.click("End session");
    await becomes(async () => (await call("auth/sessions")).sessions.length, 0);
    await me.leave();
  });

  it("sign in from a terminal, and make tokens that end when an administrator signs them out", async () => {
    const lynxdb = terminal();
    const login = lynxdb("login", "--sso");
    let said = "";
    login.child.stderr?.on("data", (text) => {
      said += text;
    });
    await comesToMatch(async () => said, /#page=login\n/);
    const me = await Visitor.arrive(self.browser, said.match(/http\S+#page=login/)?.[0] ?? "");
    await logIn(me, "ana");
    const code = await codeOf(me);
    await me.checkAccessibility("terminal login");
    assert.ok(!(await me.page.evaluate(() => JSON.stringify(localStorage))).includes(code));
    login.child.stdin?.end(`${code}\n`);
    assert.match((await login).stderr, /as ana@example.com until/);
    assert.equal(JSON.parse((await lynxdb("keys", "status")).stdout).person, "ana@example.com");
    const forScript = (await lynxdb("keys", "create-token", "script")).stdout.trim();
    await lynxdb("logout");
    assert.deepEqual([await statusWith(code), await statusWith(forScript)], [401, 200]);

    const admin = new Admin(me);
    await me.page.goto(`${front}/logs/ui/#page=admin&view=keys`);
    await me.click("Sign in with Harbour ID");
    await me.click("New token");
    await admin.fill({ Description: "logcli" });
    await admin.answer("Create token");
    const forLogcli = await me.page.locator(".secret pre").innerText();
    await admin.lists("Your tokens", /script \S+ query.*logcli \S+ query/);
    await me.checkAccessibility("tokens", ".admin-body");
    await me.click("Revoke script");
    await admin.answer("Revoke");
    assert.deepEqual([await statusWith(forScript), await statusWith(forLogcli)], [401, 200]);
    await me.leave();
    await lynxdb("keys", "sign-out", "ana@example.com", "--token", self.server.key);
    assert.equal(await statusWith(forLogcli), 401);
  });

  it("are told when no group lets them in, or the sign-in is not theirs", async () => {
    // At a node's own address, which is not the one that the provider knows.
    const me = await Visitor.arrive(self.browser, `${nodes[1]?.url}/ui/`);
    await logIn(me, "eve");
    await comesToMatch(alertOf(me), /'eve@example.com' is in no group .*its groups: guests/);
    await me.checkAccessibility("sign-in");
    await me.page.goto(`${front}/logs/ui/?code=of-another&state=of-another`);
    await comesToMatch(alertOf(me), /not begun in this tab/);
    await me.leave();
  });

  it("need no sign-in behind a trusted proxy, whose header nobody else can send", async () => {
    const me = await Visitor.arrive(self.browser, `${front}/known/ui/`);
    await me.finds(3);
    await becomes(personOf(me), "cy");
    await me.page.goto(`${front}/known/ui/#page=login`);
    await me.click("Show a code for my terminal");
    assert.equal(await statusWith(await codeOf(me)), 200);
    await me.leave();
    const headers = { "Remote-User": "bo", "Remote-Groups": "ops", "X-Forwarded-For": PROXY };
    const statusAt = async (url = "") => (await fetch(`${url}/api/v1/status`, { headers })).status;
    assert.equal(await statusAt(nodes[0]?.url), 401);
    assert.equal(await statusAt(`${front}/logs`), 401);
    assert.equal(await statusAt(`${front}/known`), 403);
  });
});
