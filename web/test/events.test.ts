// Fields, the list of events, one event, and the keys.
import assert from "node:assert/strict";
import { becomes, comesToMatch, eventually } from "./support/eventually";
import {
  clockOf,
  countOf,
  END_MS,
  LOGS,
  newest,
  startFerryServer,
  THE_HOUR,
} from "./support/ferries";
import { suite } from "./support/suite";

const ODD = `#from=${new Date(END_MS).toISOString()}&to=now`;
const LATE = new Date(END_MS - 15 * 60_000).toISOString();
const HOSTILE = '<img src=x onerror="window.hacked=1"> a*b "q" | delete \\';
const LONG = `${"0123456789".repeat(30_000)}THE END`;
const TIES = 450;

async function start() {
  const server = await startFerryServer();
  const time = (seconds: number) => new Date(END_MS + seconds * 1000).toISOString();
  const wide = Object.fromEntries(Array.from({ length: 990 }, (_, i) => [`f${i}`, i]));
  await server.ingest([
    {
      time: time(1),
      kind: "hostile",
      user: "Bob",
      message: HOSTILE,
      "odd `name|": "a*",
      link: "javascript:alert(1)",
      constructor: "c",
    },
    {
      time: time(2),
      kind: "alike",
      "odd `name|": "ab",
      user: "BOB",
      items: [{ sku: "mast", note: "oar" }],
    },
    { time: time(3), kind: "long", message: LONG },
    `{"time":"${time(4)}","kind":"nested","id":9007199254740993,"python":3.10,"http":{"request":{"method":"PUT"}},"items":[{"sku":"oar"}]}`,
    `{"time":"${time(3)}","kind":"bundle","items":[{"sku":"boat","part":{"sku":"oar"}}]}`,
    { time: time(5), kind: "wide", ...wide },
    ...[-3 * 3600, -2 * 3600, 1 - 2 * 3600, 2 - 2 * 3600].map((seconds) => ({
      time: time(seconds),
      host: "pier-1",
      kind: "quiet",
      message: `the gangway was ${"slowly ".repeat(9)}lowered`,
    })),
  ]);
  await server.ingest(
    Array.from({ length: TIES }, (_, n) => ({ time: time(6), kind: "tie", message: `tie ${n}.` })),
  );
  return server;
}

suite(
  "events",
  start,
  ({ visit }) => {
    visit("fields show their coverage and values, which filter, group and chart", async (me) => {
      const fields = me.page.getByRole("complementary", { name: "Fields" });
      await me.finds(LOGS.length);
      const names = await fields.locator(".field .clip").allInnerTexts();
      assert.ok(names.indexOf("service") < names.indexOf("trace_id"));
      const share = Math.round(
        newest()
          .slice(0, 2000)
          .filter(({ status }) => status).length / 20,
      );
      assert.match(await me.button(/^status/).innerText(), new RegExp(`${share}%`));
      await me.click(/^service/);
      await me.click("Exclude service web");
      await me.finds(countOf(({ service }) => service !== "web"));
      await me.click("Include service booking");
      await me.finds(countOf(({ service }) => service === "booking"));
      const columns = () => me.events.first().locator(".column").allInnerTexts();
      assert.equal((await columns())[0], "booking");
      await me.click("Column");
      await becomes(async () => (await columns()).length, 1);
      await me.click("Column");
      await becomes(async () => (await columns())[1], "booking");
      await me.click("Group by");
      await becomes(
        me.query,
        "NOT service=web service=booking | stats count by service | sort -count",
      );
      await fields.getByRole("button", { name: "Chart" }).click();
      await me.page.getByRole("slider", { name: "Result over time" }).waitFor();
    });

    visit(
      "a number shows its spread, and a misspelt field is mended by a click",
      async (me) => {
        await me.click("Use service");
        await me.finds(countOf(({ service }) => service === "booking"));
        await me.click(/^ms/);
        const slowest = Math.max(...LOGS.map(({ ms }) => ms ?? 0));
        await becomes(
          () => me.page.locator(".spread dd span").last().getAttribute("title"),
          String(slowest),
        );
        await me.click(/(more|distinct) values$/);
        await becomes(() => me.page.locator(".values .value").count(), 100);
      },
      { query: "servce=booking" },
    );

    visit(
      "of a thousand fields only those in sight are drawn",
      async (me) => {
        assert.ok((await me.page.locator(".field").count()) < 60);
        await me.page.getByLabel("Find a field").fill("f989");
        await me.click(/^f989/);
        await me.button("Include f989 989").waitFor();
        await me.events.first().click();
        assert.ok((await me.panel.locator(".node").count()) < 60);
      },
      { address: ODD, query: "kind=wide" },
    );

    for (const [query, wanted, address] of [
      [
        "",
        newest(({ time }) => time >= LATE).map(clockOf),
        THE_HOUR.replace(/from=[^&]*/, `from=${LATE}`),
      ],
      [
        "service=booking | sort _time",
        newest(({ service }) => service === "booking")
          .reverse()
          .map(clockOf),
        THE_HOUR,
      ],
      ["kind=tie", Array.from({ length: TIES }, (_, n) => `tie ${TIES - 1 - n}.`), ODD],
    ] as const)
      visit(
        `scrolling shows each event once and in order: ${query || "all"}`,
        async (me) => {
          await me.run(query);
          await me.finds(wanted.length);
          const seen: string[] = [];
          await eventually(async () => {
            const rows = await me.page.getByRole("listbox").evaluate(async (list) => {
              const found: [number, string][] = [];
              for (let top = -1; list.scrollTop > top; list.scrollTop += list.clientHeight + 200) {
                top = list.scrollTop;
                await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
                for (const row of list.querySelectorAll("[role=option]"))
                  found.push([Number(row.ariaPosInSet) - 1, row.textContent ?? ""]);
              }
              return found;
            });
            for (const [index, text] of rows) seen[index] = text;
            assert.equal(seen.length, wanted.length);
          });
          assert.equal(
            wanted.findIndex((part, i) => !seen[i]?.includes(part)),
            -1,
          );
        },
        { address, options: { viewport: { width: 900, height: 2400 } } },
      );

    visit(
      "words are marked, levels are words, and lines wrap on demand",
      async (me) => {
        assert.deepEqual(await me.events.first().locator("mark").allInnerTexts(), ["timed out"]);
        assert.equal(await me.events.first().locator(".level").innerText(), "error");
        const height = async () => (await me.events.first().boundingBox())?.height ?? 0;
        const oneLine = await height();
        await me.click("Wrap");
        await eventually(async () => assert.ok((await height()) > oneLine));
      },
      {
        options: { viewport: { width: 1000, height: 700 } },
        query: '"TIMED out" NOT booking-1 host=booking-3',
      },
    );

    visit(
      "an event has a tree, keeps its digits, is copied and has a link",
      async (me) => {
        await me.events.first().click();
        await comesToMatch(() => me.panel.innerText(), /request\s+method\s+PUT/);
        assert.match(await me.panel.innerText(), /sku\s+oar/);
        await me.click("http");
        await becomes(() => me.button("Include http.request.method PUT").count(), 0);
        await me.click("Share");
        await comesToMatch(me.clipboard, /from=\d{4}-.*to=\d{4}-/);
        await me.click("Copy JSON");
        await comesToMatch(me.clipboard, /"id": 9007199254740993,[\s\S]*"python": 3\.10/);
        await me.click("Copy text");
        await comesToMatch(me.clipboard, /^\{"time":.*"oar"\}\]\}$/);
        await me.click("Copy link");
        await comesToMatch(me.clipboard, /^http/);
        const link = (await me.clipboard()).replace("kind%3Dnested", "kind%3Dtie");
        await me.page.goto("about:blank");
        await me.page.goto(link);
        await me.click("Include id 9007199254740993");
        await becomes(me.query, "kind=tie id=9007199254740993");
      },
      { address: ODD, query: "kind=nested" },
    );

    visit(
      "text from logs stays text, on the page and in queries",
      async (me) => {
        for (const value of ["message", "odd `name| a*", "constructor c"]) {
          await me.run("kind=hostile OR kind=alike");
          await me.events.last().click();
          assert.ok((await me.panel.innerText()).includes(HOSTILE));
          await me.panel.getByRole("button", { name: `Include ${value}` }).click();
          await me.finds(1);
        }
        assert.equal(await me.page.locator("main img, main a").count(), 0);
        assert.equal(await me.page.evaluate(() => "hacked" in window), false);
      },
      { address: ODD },
    );

    visit(
      "a click finds what it counted: a value inside JSON, and one spelling among several",
      async (me) => {
        await me.events.first().click();
        await me.click("Include items oar");
        await me.finds(1);
        await me.run("kind=hostile OR kind=alike");
        await me.click(/^user/);
        await me.click("Include user BOB");
        await me.finds(1);
      },
      { address: ODD, query: "kind=nested OR kind=bundle" },
    );

    visit(
      "a very long value is cut, and comes whole on a click",
      async (me) => {
        await me.events.first().click();
        await me.click("Show all of message");
        await me.click("Copy message");
        await becomes(async () => (await me.clipboard()) === LONG, true);
        await me.page.getByLabel("Find in this event").fill("the end");
        await eventually(async () => {
          await me.panel.locator(".tree").evaluate((tree) => tree.scrollTo(0, tree.scrollHeight));
          assert.match(await me.panel.innerText(), /THE END/);
        });
      },
      { address: ODD, query: "kind=long" },
    );

    visit(
      "the surroundings mark a long silence, and wrap in a narrow window",
      async (me) => {
        await me.events.first().click();
        await me.click("Around this event");
        await becomes(() => me.page.locator(".gap").allInnerTexts(), ["60 min earlier"]);
        const isCut = () =>
          me.page
            .locator(".match .message")
            .evaluate((text) => text.scrollWidth > text.clientWidth);
        assert.equal(await isCut(), false);
        await me.page.getByRole("dialog").getByLabel("Wrap").uncheck();
        await becomes(isCut, true);
      },
      {
        address: "#from=-24h",
        query: "kind=quiet",
        options: { viewport: { width: 390, height: 700 } },
      },
    );

    visit(
      "the surroundings are the neighbours on its host, without the filter",
      async (me) => {
        await me.events.nth(3).click();
        await me.click("Around this event");
        const ofHost = newest(({ host }) => host === "booking-3");
        const at = ofHost.indexOf(newest(({ level }) => level === "error")[3] as never);
        const lines = me.page.getByRole("dialog").locator(".line");
        await comesToMatch(
          () => me.page.locator(".line.match").innerText(),
          new RegExp(clockOf(ofHost[at])),
        );
        const shown = (await lines.locator("time").allInnerTexts()).map((time) => time.slice(-12));
        const place = shown.indexOf(clockOf(ofHost[at]));
        assert.deepEqual(
          shown.slice(place - 8, place + 8),
          ofHost.slice(at - 8, at + 8).map(clockOf),
        );
        const other = ofHost.slice(at - 8, at + 8).find(({ level }) => level === "info");
        await lines.filter({ hasText: clockOf(other) }).click();
        await comesToMatch(() => me.panel.innerText(), new RegExp(`${clockOf(other)}\\s+info`));
        assert.equal(await me.page.locator("[aria-selected=true]").count(), 0);
        await me.click("Follow trace");
        await comesToMatch(
          () => me.page.getByRole("dialog").getByRole("status").innerText(),
          new RegExp(`^${countOf(({ trace_id }) => trace_id === other?.trace_id)} events? `),
        );
      },
      { query: "level=error" },
    );

    visit("keys move, find errors, open, exclude and explain themselves", async (me) => {
      const isOn = (event: (typeof LOGS)[number] | undefined) =>
        comesToMatch(me.chosenEvent, new RegExp(clockOf(event)));
      const errors = newest(({ level }) => level === "error");
      await me.finds(LOGS.length);
      for (const key of "jjjk") await me.press(key);
      await isOn(newest()[1]);
      await me.press("e");
      await isOn(errors[0]);
      await me.press("e");
      await isOn(errors[1]);
      await me.press("E");
      await me.press("Enter");
      await comesToMatch(() => me.panel.innerText(), new RegExp(errors[0]?.message ?? "none"));
      await me.press("Escape");
      await becomes(() => me.panel.count(), 0);
      await me.press("x");
      await me.finds(LOGS.length - errors.length);
      await me.press("?");
      await comesToMatch(() => me.page.getByRole("dialog").innerText(), /Next error/);
    });
  },
  THE_HOUR,
);
