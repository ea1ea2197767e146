// First contact, the live tail, and queries that take long.
import assert from "node:assert/strict";
import { becomes, comesToMatch, eventually } from "./support/eventually";
import { LOGS, THE_HOUR } from "./support/ferries";
import { startServer } from "./support/server";
import { suite } from "./support/suite";

const numbered = (from: number, count: number, kind: string) =>
  Array.from({ length: count }, (_, i) => ({
    kind,
    level: (from + i) % 2 ? "warn" : "info",
    message: `number ${from + i}.`,
  }));

suite("live", startServer, (self) => {
  const { visit } = self;

  visit(
    "an empty server shows three ways in, and the search once an event has come",
    async (me) => {
      const requests: string[] = [];
      me.page.on("request", (request) => requests.push(request.url()));
      await me.page.goto(self.server.url);
      await becomes(() => me.page.locator("pre").count(), 3);
      await me.checkAccessibility("welcome");
      const [, url = "", body] =
        /^curl (\S+) -d '(.*)'$/.exec(await me.page.locator("pre").first().innerText()) ?? [];
      assert.equal((await fetch(url, { method: "POST", body })).status, 200);
      await comesToMatch(me.firstEvent, /hello/);
      // The rest of a first file is shown, too.
      await self.server.ingest(numbered(0, 4, "first"));
      await me.finds(5);
      assert.deepEqual(
        requests.filter((each) => !each.startsWith(self.server.url)),
        [],
      );
      const loaded = await me.page.evaluate(() => [
        location.href,
        document.scripts[0]?.src ?? "",
        ...[...document.querySelectorAll("link")].map((link) => link.href),
      ]);
      let bytes = 0;
      for (const file of loaded)
        bytes += Number(
          (await fetch(file, { headers: { "Accept-Encoding": "gzip" } })).headers.get(
            "Content-Length",
          ),
        );
      assert.ok(bytes > 50_000 && bytes < 200_000, `the page loads ${bytes} bytes`);
    },
  );

  visit("new events arrive marked, and wait while the list is scrolled or paused", async (me) => {
    await self.server.ingest(numbered(0, 100, "a"));
    await me.run("kind=a");
    await me.press("Escape");
    await me.press("t");
    await me.button("Pause").waitFor();
    await eventually(async () =>
      assert.equal((await self.server.call("status")).tail.active_sessions, 1),
    );
    await self.server.ingest(numbered(100, 1, "a"));
    await comesToMatch(me.firstEvent, /number 100\./);
    await self.server.ingest(numbered(101, 1, "a"));
    await comesToMatch(() => me.page.locator(".fresh").first().innerText(), /number 101\./);
    // A note about a slow histogram may come and go, which changes how many rows fit.
    await me.page.locator(".notice").evaluate((notice: HTMLElement) => {
      notice.style.display = "none";
    });
    await me.events.nth(5).hover();
    await me.page.mouse.wheel(0, 600);
    await me.button("Resume").waitFor();
    await me.settle();
    const inSight = await me.events.allInnerTexts();
    await self.server.ingest(numbered(102, 7, "a"));
    await me.button("7 new events").waitFor();
    assert.deepEqual(await me.events.allInnerTexts(), inSight);
    await me.click("7 new events");
    await comesToMatch(me.firstEvent, /number 108\./);
    await me.click("Pause");
    await self.server.ingest(numbered(109, 2, "a"));
    await me.button("2 new events").waitFor();
    await me.click("Resume");
    await comesToMatch(me.firstEvent, /number 110\./);
  });

  visit(
    "the tail keeps its place through another filter and the death of its server",
    async (me) => {
      const numbers = async () =>
        (await me.events.allInnerTexts()).map((line) => /number (\d+)|Filter/.exec(line)?.[0]);
      await self.server.ingest(numbered(0, 2, "b"));
      await becomes(numbers, ["number 1", "number 0"]);
      await me.run("kind=b level=warn");
      await self.server.ingest(numbered(2, 2, "b"));
      await becomes(numbers, ["number 3", "Filter", "number 1", "number 0"]);
      await self.server.kill();
      await comesToMatch(me.notice, /Connection lost|reach the server/);
      await me.page.context().setOffline(true);
      await self.server.start();
      await self.server.ingest(numbered(4, 4, "b"));
      await me.page.context().setOffline(false);
      await becomes(numbers, [
        "number 7",
        "number 5",
        "number 3",
        "Filter",
        "number 1",
        "number 0",
      ]);
    },
    { address: "#q=kind%3Db&live=1" },
  );

  visit(
    "a pause that is too long says how many events were left out",
    async (me) => {
      await self.server.ingest(numbered(0, 1, "c"));
      await comesToMatch(me.firstEvent, /number 0\./);
      await me.click("Pause");
      for (let sent = 0; sent < 10_250; sent += 2050) {
        await self.server.ingest(numbered(1 + sent, 2050, "c"));
        await me.button(`${(sent + 2050).toLocaleString("en")} new events`).waitFor();
      }
      await me.click("Resume");
      await comesToMatch(me.notice, /skipped 250 events/);
    },
    { address: "#q=kind%3Dc&live=1" },
  );

  visit(
    "the page refreshes by itself when it is told to",
    async (me) => {
      await me.page.getByTitle("Time range").click();
      await me.page.getByLabel("Refresh every").selectOption("5s");
      await self.server.ingest(numbered(0, 3, "d"));
      await me.finds(3);
    },
    { address: "#q=kind%3Dd" },
  );
});

suite(
  "long queries",
  async () => {
    const server = await startServer({
      storage: { flush_idle_timeout: "1s" },
      query: { slow_query_threshold_ms: 1 },
    });
    // A job's first round takes some 65,000 events. Only the older ones will be hard work.
    // There must be minutes of it: a search that ends is cached, and leaves nothing to stop.
    const copies = Array.from({ length: 10 }, () => LOGS).flat();
    await server.ingest(
      copies.map((event, i) => ({ ...event, message: `${event.message} ${i}`, hard: 1 })),
    );
    await eventually(async () => assert.equal((await server.call("stats")).memtable_events, 0));
    const time = new Date(Date.now() - 60_000).toISOString();
    for (let part = 0; part < 2; part += 1) {
      await server.ingest(Array(35_000).fill(`{"time":"${time}","level":"info"}`));
      await eventually(async () => assert.equal((await server.call("stats")).memtable_events, 0));
    }
    return server;
  },
  (self) => {
    // Each old event is made long and rewritten sixty times. Its digits stay, because equal texts
    // are rewritten only once.
    let rewritten = `replace(message, "[^0-9]", "${"ab".repeat(20)}")`;
    for (let round = 0; round < 60; round += 1)
      rewritten = `replace(${rewritten}, "(a)(b)", "$1$2")`;
    const slow = `| where if(isnull(hard), true, len(${rewritten}) > 0)`;
    const running = async () => (await self.server.call("query/running")).queries.length;

    self.visit(
      "the histogram fills meanwhile, the page says so, and a newer query ends it",
      async (me) => {
        await me.run("level=error");
        const errors = (await me.facts()).replace(/, .*/, "");
        await me.editor.fill(slow);
        await me.press("Enter");
        await comesToMatch(me.facts, /\d events so far/);
        assert.notEqual(await me.facts(), `${errors} so far`);
        await comesToMatch(me.notice, /Still searching.*may read about \d.*How to narrow it/s);
        assert.ok((await running()) > 0);
        await me.run("level=warn");
        await becomes(running, 0);
        await me.editor.fill(slow);
        await me.press("Enter");
        await comesToMatch(me.facts, /\d events so far/);
        await me.click("Stop");
        await comesToMatch(me.notice, /Stopped after \d+% of the events/);
        await becomes(running, 0);
      },
      { address: THE_HOUR.replace(/&to=.*/, "") },
    );

    self.visit(
      "the cluster page lists a query that runs, ends it, and lists slow ones",
      async (me) => {
        const { job_id } = await self.server.call("query", { q: `${slow} | stats count`, wait: 0 });
        await me.page
          .getByRole("row", { name: /isnull\(hard\)/ })
          .getByRole("button", { name: "Cancel query" })
          .click();
        await becomes(
          async () => (await self.server.call(`query/jobs/${job_id}`)).status,
          "cancelled",
        );
        await me.page
          .getByRole("region", { name: "Slow queries" })
          .getByRole("row", { name: /isnull\(hard\)/ })
          .first()
          .waitFor();
      },
      { address: "#page=cluster" },
    );
  },
);
