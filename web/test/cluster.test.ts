// Three real nodes behind nginx and a prefix, and a server with keys.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { Visitor } from "./support/browser";
import { becomes, comesToMatch, eventually } from "./support/eventually";
import { countOf, LOGS, THE_HOUR } from "./support/ferries";
import { behindNginx } from "./support/nginx";
import { type Server, scratch, startCluster, startServer } from "./support/server";
import { suite } from "./support/suite";

let nodes: Server[] = [];

suite(
  "a cluster",
  async () => {
    nodes = await startCluster(4, { shard_query_timeout: "4s" });
    const [first] = nodes as [Server];
    await first.ingest(LOGS);
    return first;
  },
  (self) => {
    it("is searched and followed through nginx, below a prefix", () =>
      behindNginx(nodes, async (url) => {
        const me = await Visitor.arrive(self.browser, url + THE_HOUR);
        await me.finds(LOGS.length);
        assert.ok(me.page.url().startsWith(`${url}/ui/#`));
        await me.click("Live");
        await nodes[2]?.ingest([{ host: "web-1", message: "through another node" }]);
        await comesToMatch(me.firstEvent, /through another node/);
        await me.leave();
      }));

    self.visit("says why it needs another node", async (me) => {
      const sign = { cause: "cpu", message: "the nodes are <b>busy</b>", advice: "add a node" };
      const status = await self.server.call("status");
      assert.deepEqual(status.capacity, { signs: [], needs_node: false });
      await me.page.route("**/v1/status", (route) =>
        route.fulfill({
          json: { data: { ...status, capacity: { needs_node: true, signs: [sign] } } },
        }),
      );
      await me.page.reload();
      await me.page.getByRole("link", { name: "4 nodes healthy" }).click();
      await comesToMatch(
        () => me.page.getByRole("region", { name: "Capacity" }).innerText(),
        /needs another node\.\s+The nodes are <b>busy<\/b>\. Add a node\./,
      );
    });

    self.visit(
      "shows that all is well, and what a drain would move before it begins",
      async (me) => {
        const stateOf = async (name: string) =>
          (await self.server.call("cluster/status")).nodes.find(
            (node: { node_id: string }) => node.node_id === name,
          ).state;
        await me.page.getByRole("link", { name: "4 nodes healthy" }).click();
        await comesToMatch(
          () => me.page.locator(".tiles").innerText(),
          /All 4 nodes are up[\s\S]*Accepting events[\s\S]*No backlog/,
        );
        await me.page.getByRole("slider", { name: /^Events per second/ }).waitFor();
        await me.click("Show all 12");
        await becomes(
          () => me.page.getByRole("region", { name: "Partitions" }).getByRole("row").count(),
          13,
        );
        await me.checkAccessibility("cluster");
        await me.click("Drain node-4");
        const dialog = me.page.getByRole("dialog");
        await comesToMatch(() => dialog.innerText(), /Nothing has changed yet/);
        await me.checkAccessibility("preview");
        assert.equal(await stateOf("node-4"), "alive");
        await dialog.getByRole("button", { name: "Drain node-4" }).click();
        await becomes(() => stateOf("node-4"), "draining");
        await me.click("Stop draining node-4");
        await dialog.getByRole("button", { name: "Stop draining node-4" }).click();
        await becomes(() => stateOf("node-4"), "alive");
        await me.click("Rebalance…");
        await comesToMatch(() => dialog.innerText(), /would move/);
      },
    );

    self.visit(
      "names a node that died, and says when an answer lacks events",
      async (me) => {
        await nodes[3]?.kill();
        await comesToMatch(
          () => me.page.locator(".tiles").innerText(),
          /3 of 4 nodes are up\s+Down: node-4/,
        );
        await me.click("Remove node-4");
        await eventually(async () => {
          const force = me.page.getByLabel("Force removal");
          if (await force.isVisible()) await force.check();
          assert.match(await me.page.getByRole("dialog").innerText(), /would move/);
        });
        await me.click("Cancel");
        await me.page.getByText(/These rates exclude node-4/).waitFor();
        await Promise.all(nodes.slice(1).map((node) => node.kill()));
        await comesToMatch(() => me.page.locator(".tiles").innerText(), /1 of 4 nodes are up/);
        await me.click("Show all 12");
        const partitions = me.page.getByRole("region", { name: "Partitions" });
        const column = (at: number) => partitions.locator(`td:nth-child(${at})`).allInnerTexts();
        const inSync = (await column(3)).filter(Boolean);
        assert.deepEqual([...new Set(inSync)], ["node-1"]);
        const [unknown, lags] = [await column(5), await column(6)];
        assert.ok(unknown.some(Boolean));
        assert.ok(unknown.every((names, i) => !names || lags[i] === "unknown"));
        await me.page.goto(`${self.server.url}/ui/${THE_HOUR}`);
        await comesToMatch(me.notice, /partitions? are missing/);
        // A toast may be gone before the download has arrived.
        const toasts = await me.page.locator(".toast").evaluateHandle((toast: HTMLElement) => {
          const texts: string[] = [];
          const changes = { childList: true, characterData: true, subtree: true };
          new MutationObserver(() => texts.push(toast.textContent ?? "")).observe(toast, changes);
          return texts;
        });
        await me.click("Download");
        await Promise.all([
          me.page.waitForEvent("download"),
          me.click("Events as NDJSON (partial)"),
        ]);
        await comesToMatch(
          async () => (await toasts.jsonValue()).join("\n"),
          /^Downloaded .*Events may be missing\.$/m,
        );
      },
      { address: "#page=cluster" },
    );
  },
);

suite(
  "keys",
  async () => {
    const file = join(scratch, "root.key");
    const server = await startServer({ auth: { enabled: true, root_key_file: file } });
    server.key = await eventually(() => readFileSync(file, "utf8").trim());
    await server.ingest(LOGS, { "X-Index": "ferries" });
    await server.ingest([{ message: "a secret" }]);
    return server;
  },
  (self) => {
    it("are asked for, bind what is seen, and end a visit when they are revoked", () =>
      behindNginx([self.server], async (url) => {
        const { token, id } = await self.server.call("auth/keys", {
          name: "ana",
          scope: "query",
          indexes: ["ferries"],
        });
        const me = await Visitor.arrive(self.browser, url);
        const signIn = async (key: string) => {
          await me.page.getByLabel("API key").fill(key);
          await me.press("Enter");
        };
        await signIn("lxk_wrong");
        await comesToMatch(() => me.page.getByRole("alert").innerText(), /unknown/);
        await me.checkAccessibility("sign-in");
        await signIn(token);
        await me.finds(LOGS.length);
        await me.editor.click();
        await me.page.keyboard.type(" level=error");
        await me.press("Enter");
        await me.finds(countOf(({ level }) => level === "error"));
        await me.page.goBack();
        await me.finds(LOGS.length);
        assert.ok(!me.page.url().includes(token));
        await me.page.reload();
        await me.finds(LOGS.length);
        await fetch(`${self.server.url}/api/v1/auth/keys/${id}`, {
          method: "DELETE",
          headers: { Authorization: `Bearer ${self.server.key}` },
        });
        await me.page.reload();
        await comesToMatch(() => me.page.getByRole("alert").innerText(), /revoked/);
        await signIn(self.server.key);
        await me.click("Sign out");
        await me.page.getByLabel("API key").waitFor();
        await me.leave();
      }));
  },
);

suite(
  "a server without keys",
  () => startServer(),
  (self) => {
    it("names the remedy instead of asking for a key under a name that it does not know", async () => {
      // The browser itself resolves these names to loopback.
      const me = await Visitor.arrive(
        self.browser,
        `http://logs.localhost:${self.server.port}/ui/`,
      );
      await comesToMatch(() => me.page.getByRole("alert").innerText(), /http\.allowed_hosts/);
      assert.equal(await me.page.getByLabel("API key").count(), 0);
      await me.leave();
    });
  },
);
