// Each feature answers the question that was asked, or says how it departs from it.
import assert from "node:assert/strict";
import type { Visitor } from "./support/browser";
import { OPEN, panelOf, putDashboard } from "./support/dashboards";
import { becomes, comesToMatch } from "./support/eventually";
import { startServer } from "./support/server";
import { suite } from "./support/suite";

/** Gives whole numbers below its argument. */
function seeded(seed: number) {
  let state = seed;
  return (below: number) => {
    state = (state * 48271) % 2147483647;
    return state % below;
  };
}

const START_MS = Math.floor(Date.now() / 60_000) * 60_000 - 130 * 60_000;
const at = (seconds: number) => new Date(START_MS + 1000 * seconds).toISOString();
const ID = "aaaabbbbccccdddd";

const random = seeded(7);
const SHOP = Array.from({ length: 36 }, (_, i) => ({
  time: at(10 * i),
  message: `order ${i}. sent ${i % 4 === 1 ? "79,412" : 893} bytes`,
  service: ["cart", "pay", "mail"][random(3)],
  user: ["Bob", "bob", "bob", "amy"][i % 4],
  ms: 100 * random(10) + i,
  status: i % 2 ? undefined : [200, 503][random(2)],
}));
type Order = (typeof SHOP)[number];

/** Orders fails from minute 40 on, with a message that billing has logged all along. */
const INCIDENT = Array.from({ length: 3600 }, (_, second) =>
  [
    {
      time: at(second),
      level: "info",
      service: second % 2 ? "orders" : "billing",
      message: "done",
    },
    ...(second % 12 === 0 ? [{ service: "billing", level: "warn" }] : []),
    ...(second >= 2400 && second % 9 === 0 ? [{ service: "orders", level: "error" }] : []),
  ].map((event) => ({ time: at(second + 0.7), message: "pool is exhausted", ...event })),
).flat();

async function start() {
  const server = await startServer();
  await server.ingest([{ time: at(-3 * 86_400), message: "long ago" }]);
  await server.ingest(SHOP, { "X-Index": "shop" });
  await server.ingest(INCIDENT, { "X-Index": "incident" });
  const traced = [ID, `${ID}eeeeffff00001111`, `ffff${ID}`, `\x1b[0m${ID}`, `id%3D${ID}`].map(
    (id, i) => ({
      time: at(i),
      message: `request ${i}. of ${id}`,
    }),
  );
  await server.ingest(traced, { "X-Index": "traced" });
  await server.call("queries", { name: "n5", q: "FROM shop | search ms>500 | stats count" });
  const table = "service,team\ncart,red\npay,blue\nmail,red\n";
  const stored = await fetch(`${server.url}/api/v1/lookups/teams`, { method: "PUT", body: table });
  assert.ok(stored.ok, await stored.text());
  return server;
}

const ADDRESS = "#in=shop&from=-6h";
const TALL = { viewport: { width: 1200, height: 1400 } };

const countOf = (test: (order: Order) => boolean) => SHOP.filter(test).length;
const numberIn = (text: string) => Number(/order (\d+)\./.exec(text)?.[1]);
const listed = async (me: Visitor) => (await me.events.allInnerTexts()).map(numberIn);
const field = (me: Visitor, name: string) =>
  me.page.getByRole("form").getByLabel(name, { exact: true });
const downloaded = async (me: Visitor, name: string) =>
  (await me.download(`${name} as NDJSON`))
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line));
const noteOf = async (me: Visitor) => (await me.page.getByRole("note").allInnerTexts()).join();

const STARTS = ["*", "status>=500", "NOT user=amy", "service=pay OR ms>600", "order ms<700"];
const FILTERS = [
  "where ms>300",
  "search NOT service=mail",
  "lookup teams service | search team=red",
];
const OTHERS = ["sort -ms", "dedup service", "head 9", "dedup user, service", "reverse"];

/** The commands of random searches. Each of `OTHERS` occurs, and so does none. */
function* searches(seed: number) {
  const next = seeded(seed);
  const pick = (all: string[]) => all[next(all.length)] ?? "";
  for (const other of [...OTHERS, pick(FILTERS)])
    yield [pick(STARTS), other, pick(FILTERS), ...(next(3) ? [] : [pick([...OTHERS, ...FILTERS])])];
}

suite(
  "the question",
  start,
  (self) => {
    const { visit } = self;
    const ask = (q: string) => self.server.call("query", { q, from: "-6h" });
    const found = async (q: string): Promise<number[]> =>
      (await ask(q)).events.map(({ message }: Order) => numberIn(message));
    const ascending = (numbers: number[]) => [...numbers].sort((a, b) => a - b);

    for (const commands of searches(Number(process.env.PAGE_TEST_SEED ?? 104)))
      visit(
        `list, download, panel, alert, chart and live view agree with the API: ${commands.join(" | ")}`,
        async (me) => {
          const inShop = (some: string[]) => `FROM shop | search ${some.join(" | ")}`;
          const expected = await found(inShop(commands));
          await becomes(() => listed(me), expected);
          const file = await downloaded(me, "Events");
          assert.deepEqual(
            file.map(({ message }) => numberIn(message)),
            expected,
          );

          await me.click("Add to dashboard");
          const lines = me.page.locator(".panel-events a");
          // The preview draws only the rows that fit.
          await becomes(async () => (await lines.count()) > 0, expected.length > 0);
          const inPanel = (await lines.allInnerTexts()).map(numberIn);
          assert.deepEqual(inPanel, expected.slice(0, inPanel.length));
          const panel = me.page.getByRole("dialog").getByRole("note").locator("code");
          assert.deepEqual(await found(await panel.innerText()), expected);
          await me.click("Cancel");

          await me.click("Alert on this");
          const rule = await field(me, "Query").inputValue();
          const note = await noteOf(me);
          const lastKept = commands.findLastIndex((each) => !/^(sort|head|reverse)/.test(each));
          const watched = await found(inShop(commands.slice(0, lastKept + 1)));
          assert.deepEqual(ascending(await found(rule)), ascending(watched));
          for (const command of commands) assert.ok(`${rule} ${note}`.includes(command), command);
          await me.page.goBack();

          await me.click("Visualize");
          await comesToMatch(me.facts, /rows? from/);
          await me.settle();
          const buckets = await downloaded(me, "Full result");
          assert.equal(
            buckets.reduce((sum, { count }) => sum + count, 0),
            expected.length,
          );
          assert.equal(buckets.length, Number(/^\d+/.exec(await me.facts())));
          await me.page.goBack();

          await becomes(me.query, commands.join(" | "));
          await me.click("Live");
          // So that what is listed cannot be left from the search.
          await me.page.reload();
          const blocking = commands.find((each) => OTHERS.includes(each));
          if (blocking) await comesToMatch(me.notice, RegExp(`cannot run ${blocking}`));
          else await me.button("Pause").waitFor();
          await becomes(() => listed(me), expected);
        },
        { query: commands.join(" | "), options: TALL },
      );

    visit(
      "the export command has the index, the filters and the range",
      async (me) => {
        await me.finds(countOf(({ status = 0 }) => status >= 500));
        await me.click("Download");
        await me.click("Copy command to export all matches");
        await comesToMatch(
          me.clipboard,
          /^lynxdb export --from=\S+Z --to=\S+Z .* -- 'FROM shop \| search status>=500 NOT "it'\\''s"'$/,
        );
      },
      { query: `status>=500 NOT "it's" | sort -ms` },
    );

    visit(
      "a rule keeps the filters behind a sort",
      async (me) => {
        await me.finds(countOf(({ status, ms }) => status === 503 && ms > 300));
        await me.click("Alert on this");
        const rule = "FROM shop | search status>=500 | where ms>300";
        assert.equal(await field(me, "Query").inputValue(), rule);
        assert.match(await noteOf(me), /leaves out sort -ms\./);
      },
      { query: "status>=500 | sort -ms | where ms>300" },
    );

    visit(
      "a threshold that is no number is not saved",
      async (me) => {
        await me.click("Alert on this");
        await field(me, "Name").fill("Many");
        await field(me, "Alert when").selectOption(">");
        await field(me, "Threshold").fill("ten");
        await me.page.getByText("Enter a number").waitFor();
        await me.click("Save rule");
        await becomes(
          () => field(me, "Threshold").evaluate((each) => each.matches(":focus:invalid")),
          true,
        );
        await field(me, "Threshold").fill("10");
        await me.click("Save rule");
        await me.page.getByRole("heading", { name: "Many" }).waitFor();
        const { rules } = await self.server.call("alerts");
        assert.match(rules[0].expr, /where count > 10$/);
      },
      { query: "status>=500" },
    );

    visit(
      "a chart of all time downloads with the buckets on screen",
      async (me) => {
        const { columns, rows } = await self.server.call("query", {
          q: "FROM shop | timechart count by service",
        });
        await comesToMatch(me.facts, RegExp(`^${rows.length} rows`));
        const file = await downloaded(me, "Full result");
        assert.deepEqual(
          file.map((row) => columns.map((name: string) => row[name])),
          rows,
        );
      },
      { address: "#in=shop&from=all", query: "* | timechart count by service" },
    );

    visit(
      "a table downloads, and becomes a panel, in the order of the clicked column",
      async (me) => {
        await me.page.getByRole("columnheader", { name: "ms" }).getByRole("button").click();
        const slowestFirst = ascending(SHOP.map(({ ms }) => ms)).reverse();
        assert.deepEqual(
          (await downloaded(me, "Full result")).map(({ ms }) => ms),
          slowestFirst,
        );
        await me.click("Add to dashboard");
        const panel = me.page.getByRole("dialog").getByRole("note").locator("code");
        assert.match(await panel.innerText(), /\| sort -ms$/);

        await me.click("Cancel");
        await me.run("* | table message, user, service, status | sort user");
        await me.page.getByRole("columnheader", { name: "ms" }).waitFor({ state: "detached" });
        await me.click("Add to dashboard");
        assert.match(await panel.innerText(), /\| sort user$/);
      },
      { query: "* | table message, user, service, status, ms" },
    );

    visit(
      "a field made from 893 does not find 79 in 79,412",
      async (me) => {
        await me.events.nth(1).click();
        await me.click("Make a field");
        const dialog = me.page.getByRole("dialog");
        await dialog.getByLabel(/^Value/).selectOption({ label: "893" });
        const plain = countOf(({ message }) => message.includes("893"));
        await dialog.getByText(`Matches ${plain} of ${SHOP.length}`).waitFor();
        await comesToMatch(
          () => dialog.getByRole("list", { name: "do not match" }).innerText(),
          /79,412/,
        );
      },
      { query: "*" },
    );

    visit(
      "ticking Bob does not find bob",
      async (me) => {
        const box = (name: string) => me.page.getByRole("checkbox", { name, exact: true });
        await me.page.locator(".field[title=user]").click();
        await box("Bob").click();
        await me.finds(countOf(({ user }) => user === "Bob"));
        assert.deepEqual(
          [await box("Bob").isChecked(), await box("bob").isChecked()],
          [true, false],
        );
        await box("amy").click();
        await me.finds(countOf(({ user }) => user !== "bob"));
      },
      { query: "*", options: TALL },
    );

    visit(
      "an inverted where finds all other events",
      async (me) => {
        const failed = countOf(({ status }) => status === 503);
        await me.click("Invert filter status>400");
        await me.finds(SHOP.length - failed);
        await me.click("Invert filter status>400");
        await me.finds(failed);
      },
      { query: "* | where status>400" },
    );

    visit(
      "Live says that it cannot run dedup, and offers the search without it",
      async (me) => {
        await me.click("Live");
        await comesToMatch(me.notice, /cannot run dedup service/);
        await becomes(() => me.events.count(), 3);
        await me.click("Follow user=amy");
        await me.button("Pause").waitFor();
        await becomes(
          () => me.events.count(),
          countOf(({ user }) => user === "amy"),
        );
      },
      { query: "user=amy | dedup service", options: TALL },
    );

    visit(
      "a lead opens the events that it counts",
      async (me) => {
        await me.click("What changed?");
        const lead = me.page.locator(".newcomer", { hasText: /orders\s*pool is exhausted/ });
        const count = INCIDENT.filter(({ level }) => level === "error").length;
        await comesToMatch(() => lead.innerText(), RegExp(`${count} events`));
        await lead.click();
        await me.finds(count);
      },
      { address: `#in=incident&from=${at(0)}&to=${at(3600)}`, query: "*" },
    );

    visit(
      "a pasted id does not find a longer one",
      async (me) => {
        await me.editor.fill(ID);
        await me.press("Enter");
        const timeline = () => me.page.getByRole("dialog").innerText();
        const shown = async () => [...new Set((await timeline()).match(/request \d\./g))];
        await becomes(shown, ["request 0.", "request 3.", "request 4."]);
      },
      { address: "#in=traced&from=-6h" },
    );

    visit("a saved search that counts is one number, as a search and in a panel", async (me) => {
      const slow = String(countOf(({ ms }) => ms > 500));
      const panels = "panels: [{title: Slow, query: '| savedsearch n5'}]";
      await putDashboard(self.server, "saved", `dashboard: saved\nsince: 6h\n${panels}`);
      await me.page.goto(`${self.server.url}/ui/${OPEN}saved`);
      await becomes(() => panelOf(me, "Slow").locator("dd").allInnerTexts(), [slow]);
      await me.page.goBack();
      await me.run("| savedsearch n5");
      const results = me.page.getByRole("region", { name: "Results" });
      await becomes(async () => (await results.innerText()).split(/\s+/).sort(), [slow, "count"]);
      assert.equal(await me.button("Events").count(), 0);
    });
  },
  ADDRESS,
);
