// Every error has a way on, and nothing is offered that cannot be done.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { define, section } from "./support/admin";
import { Visitor } from "./support/browser";
import { OPEN, putDashboard, statOf } from "./support/dashboards";
import { becomes, comesToMatch, eventually } from "./support/eventually";
import { behindNginx } from "./support/nginx";
import { freePort, type Server, scratch, startCluster, startServer } from "./support/server";
import { suite } from "./support/suite";

const TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
const HOSTS = ["a", "a", "a", "b", "b", "c"];
const OWNERS: Record<string, string> = { a: "core", b: "edge", c: "core" };

const dialogText = (me: Visitor) => () => me.page.getByRole("dialog").innerText();

suite(
  "ways on",
  async () => {
    const server = await startServer({ data_dir: "" });
    await server.ingest(
      HOSTS.map((host, i) => ({ host, trace_id: TRACE, message: `sent resp=500 bytes=993${i}` })),
    );
    return server;
  },
  (self) => {
    const put = (name: string, rest: string) =>
      putDashboard(self.server, name, `dashboard: ${name}\n${rest}`);

    self.visit("the header leads to the manual, whose links all work", async (me) => {
      const address = await me.page
        .getByRole("banner")
        .getByRole("link", { name: "Manual" })
        .evaluate((link: HTMLAnchorElement) => link.href);
      await me.page.goto(address);
      await me.page.getByRole("link", { name: "Troubleshooting" }).first().click();
      await comesToMatch(() => me.page.locator("h1").innerText(), /Troubleshoot/);
      await me.checkAccessibility("manual", "nav");
      const pages = new Map<string, string>();
      const links = new Set(["manual.html"]);
      for (const link of links) {
        const [name = "", anchor] = link.split("#");
        if (!pages.has(name)) {
          const response = await fetch(new URL(name, address));
          assert.equal(response.status, 200, name);
          pages.set(name, await response.text());
          for (const [, to = ""] of pages
            .get(name)
            ?.matchAll(/(?:href|src)="((?:manual|#)[^"]*)"/g) ?? [])
            links.add(to.startsWith("#") ? name + to : to);
        }
        assert.ok(!anchor || pages.get(name)?.includes(`id="${anchor}"`), link);
      }
      assert.ok(pages.has("manual-shippers-vector.html"));
    });

    self.visit("a request that failed to load can be tried again", async (me) => {
      await me.settle();
      await me.page.route("**/api/v1/query", (route) => route.abort());
      await me.page.goto(`${self.server.url}/ui/#request=${TRACE}`);
      const again = me.page.getByRole("dialog").getByRole("button", { name: "Try again" });
      await again.waitFor();
      await me.page.unroute("**/api/v1/query");
      await again.click();
      await comesToMatch(dialogText(me), new RegExp(`${HOSTS.length} events`));
    });

    self.visit(
      "a key that is named like a unit stays in its pattern",
      (me) => comesToMatch(() => me.page.getByRole("main").innerText(), /sent resp=\S+ bytes=<\*>/),
      { address: "#tab=patterns" },
    );

    self.visit("a dashboard is filtered by a field that a lookup adds", async (me) => {
      const body = ["host,team", ...Object.entries(OWNERS).map((row) => row.join())].join("\n");
      assert.ok(
        (await fetch(`${self.server.url}/api/v1/lookups/owners`, { method: "PUT", body })).ok,
      );
      await put(
        "teams",
        `filters: [team, nothing]
panels:
  - {title: Named, query: '| lookup owners host OUTPUT team | stats count'}
  - {title: Any, query: '| lookup owners host | stats count'}
  - {title: Late, query: '| stats count by host | lookup owners host OUTPUT team | stats sum(count)'}`,
      );
      await me.page.goto(`${self.server.url}/ui/${OPEN}teams`);
      const count = HOSTS.filter((host) => OWNERS[host] === "core").length;
      await me.page.getByTitle("Filter by team").click();
      await me.page.getByRole("checkbox", { name: `core ${count}` }).check();
      for (const panel of ["Named", "Any", "Late"]) await becomes(() => statOf(me, panel), count);
      await me.press("Escape");
      await me.page.getByTitle("Filter by nothing").click();
      await comesToMatch(dialogText(me), /No event in this range has nothing.*use a variable/s);
    });

    self.visit("another name in a dashboard's YAML is refused in the page's words", async (me) => {
      await put("first", "panels: [{title: Note, text: hello}]");
      await me.page.goto(`${self.server.url}/ui/${OPEN}first`);
      await me.click("Edit");
      await me.click("YAML");
      await me.page.getByRole("dialog").getByRole("textbox").fill("dashboard: second\npanels: []");
      await me.click("Apply");
      await comesToMatch(dialogText(me), /would be saved as dashboard 'first'.*create a new one/s);
      await me.page.getByRole("dialog").getByRole("button", { name: "Cancel" }).click();
    });

    self.visit("live goes on after a server has lost its events", async (me) => {
      await me.finds(HOSTS.length);
      await me.click("Live");
      await self.server.ingest([{ message: "before the restart" }]);
      await comesToMatch(me.firstEvent, /before the restart/);
      await self.server.kill();
      await self.server.start();
      await self.server.ingest([{ message: "after the restart" }]);
      await comesToMatch(async () => (await me.events.allInnerTexts()).join(), /after the restart/);
      await me.page.getByText("The server has lost events").waitFor();
    });
  },
);

async function startNodeWithKeys() {
  const folder = mkdtempSync(join(scratch, "node-"));
  const listen = `127.0.0.1:${await freePort()}`;
  const server = await startServer({
    auth: { enabled: true, root_key_file: join(folder, "root.key") },
    cluster: {
      node_id: "only",
      roles: ["meta", "ingest", "query"],
      listen,
      seeds: [listen],
      partition_count: 1,
      replication_factor: 1,
    },
    storage: { object_store: `file://${folder}/objects` },
  });
  await eventually(async () => {
    server.key = readFileSync(join(folder, "root.key"), "utf8").trim();
    await server.ingest([{ message: "hello" }], { "X-Index": "web" });
  });
  return server;
}

suite("ways on with keys", startNodeWithKeys, (self) => {
  const nothing = async () => {};

  self.visit(
    "a query key is offered neither changes of the cluster nor a new rule",
    async (me) => {
      const signIn = async (key: string) => {
        await me.page.getByLabel("API key").fill(key);
        await me.press("Enter");
      };
      // The first request for the key's permissions fails, so the page has to retry.
      await me.page.route("**/auth/status", (route) => route.fulfill({ body: "{" }), { times: 1 });
      await signIn((await self.server.call("auth/keys", { name: "ana", scope: "query" })).token);
      const nodes = me.page.getByRole("region", { name: "Nodes" });
      const open = (name: string) => me.page.getByRole("link", { name, exact: true }).click();
      await nodes.waitFor();
      await open("Search");
      // It appears once the key's rights are known. Until then, no key is offered anything.
      await me.button("Add to dashboard").waitFor();
      assert.equal(await me.button("Alert on this").count(), 0);
      await open("Cluster");
      await nodes.getByText("only", { exact: true }).first().waitFor();
      assert.equal(await me.button(/Drain|Rebalance/).count(), 0);
      await open("Search");
      await me.click("Sign out");
      await signIn(self.server.key);
      await me.button("Alert on this").waitFor();
      await open("Cluster");
      await me.button("Drain only").waitFor();
    },
    { address: "#page=cluster" },
  );

  section(
    self,
    "roles",
    "the review of a role says what its holders gain",
    () => define(self.server, "role: shop\ncan: [read]\nwhere: service=shop\n"),
    async (admin, me) => {
      await me.page.goto(`${me.page.url()}&name=role/shop`);
      await admin.fill({ "Visible events": "" });
      await me.click("Review and save");
      await admin.isTold(/Every key and person with this role will see all events/);
      await admin.answer("Save");
    },
  );

  section(
    self,
    "indexes",
    "a policy that matches no index is pointed out",
    nothing,
    async (admin, me) => {
      await me.page.goto(`${me.page.url()}&name=index/Web`);
      await admin.fill({ Retention: "30d" });
      await me.click("Review and save");
      await admin.isTold(/No index matches Web.*Did you mean web\?/);
      await admin.answer("Save");
    },
  );

  section(
    self,
    "audit",
    "the audit log calls a delete a delete",
    async () => {
      await self.server.call("deletes", { index: "web", filter: "user=42" });
      const q = 'FROM _audit | search route="POST /api/v1/deletes"';
      await eventually(async () =>
        assert.ok((await self.server.call("query", { q })).events.length),
      );
    },
    async (admin) => {
      await admin.lists("Records", /delete events/);
      await admin.field("Show").selectOption("Deletes");
      await becomes(() => admin.table("Records").getByText("definition").count(), 0);
      await admin.lists("Records", /delete events/);
    },
  );

  const longName = "k".repeat(64);
  section(
    self,
    "keys",
    "a long key name leaves Revoke in sight",
    () => self.server.call("auth/keys", { name: longName, scope: "query" }),
    async (admin, me) => {
      const button = await me.button(`Revoke ${longName}`).boundingBox();
      const table = await admin.table("API keys").boundingBox();
      assert.ok(button && table && button.x + button.width <= table.x + table.width);
    },
  );
});

let nodes: Server[] = [];

suite(
  "ways on when a node dies",
  async () => {
    nodes = await startCluster(3, { partition_count: 3 });
    return nodes[0] as Server;
  },
  (self) => {
    let dead = "";
    const survivor = () => nodes.find((_, i) => `node-${i + 1}` !== dead) as Server;

    it("live through nginx shows each event once while its node is killed", () =>
      behindNginx(nodes, async (url) => {
        const sent: string[] = [];
        const send = async (count: number) => {
          for (let i = 0; i < count; i += 1) {
            const message = `number ${sent.length}.`;
            // With an id, a retry during the election stores nothing twice.
            const event = JSON.stringify({ host: `h${i}`, message });
            const headers = {
              "Content-Type": "application/x-ndjson",
              "Idempotency-Key": `batch-${sent.length}`,
            };
            await eventually(() => survivor().call("ingest", event, headers));
            sent.push(message);
          }
        };
        await send(1);
        const me = await Visitor.arrive(self.browser, `${url}/ui/`);
        const shown = async () =>
          (await me.events.allInnerTexts())
            .flatMap((text) => /number \d+\./.exec(text) ?? [])
            .sort();
        await me.finds(1);
        await me.click("Live");
        await send(2);
        await becomes(shown, [...sent].sort());
        dead = await eventually(async () => {
          const { queries } = await self.server.call("query/running");
          return queries.find(({ type }: { type: string }) => type === "tail").node;
        });
        await nodes[Number(dead.slice(-1)) - 1]?.kill();
        await send(5);
        await becomes(shown, [...sent].sort());
        await me.page.getByRole("button", { name: "Live" }).locator(".good").waitFor();
        await me.leave();
      }));

    it("a dead node's state is explained, and its removal is previewed in the page's words", async () => {
      const me = await Visitor.arrive(self.browser, `${survivor().url}/ui/#page=cluster`);
      await me.page.getByText(`${dead} is fenced. The cluster lost contact`).waitFor();
      await me.click(`Remove ${dead}`);
      await me.page.getByLabel("Force removal").waitFor();
      assert.doesNotMatch(await dialogText(me)(), /--force/);
      await me.page.getByLabel("Force removal").check();
      await eventually(async () => {
        const plan = me.page.getByRole("dialog").getByText("would be removed");
        // The last refusal stays until the next answer, so its button can go at any moment.
        await plan.waitFor({ timeout: 5000 }).catch(async (late) => {
          await me.button("Try again").evaluateAll((all: HTMLElement[]) => all[0]?.click());
          throw late;
        });
      });
      await comesToMatch(dialogText(me), /Nothing has changed yet.*would be removed/s);
      await me.leave();
      await Promise.all(nodes.map((node) => node.kill()));
    });
  },
);
