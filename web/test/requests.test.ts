// Following one request, and making a field from selected text.
import assert from "node:assert/strict";
import type { Locator } from "playwright-core";
import type { Visitor } from "./support/browser";
import { becomes, comesToMatch } from "./support/eventually";
import { startServer } from "./support/server";
import { at } from "./support/shop";
import { suite } from "./support/suite";

const TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
const BUSY = "req-0123456789";
const DARK_AND_NARROW = { colorScheme: "dark", viewport: { width: 390, height: 700 } } as const;
const AWKWARD = String.raw`größe "a\b" (x+y)*? [$1] | é=`;

const QUERIES = Array.from({ length: 30 }, (_, n) => ({
  time: at(100 + n),
  service: "db",
  // Another event's `rows` is no match.
  ...(n % 3 === 0
    ? { message: `vacuum of t${n} done`, rows: 1 }
    : { message: `query ${n} returned ${n % 2 ? 7 : 40} rows verb="GET ${n % 2}" ${AWKWARD}${n}` }),
}));

async function start() {
  const server = await startServer();
  // It begins before the searched range, and its last event is hours later.
  await server.ingest([
    { time: at(-0.25), service: "gateway", message: "accepted", trace_id: TRACE },
    { time: at(0.5), service: "cart", level: "error", message: `no stock TraceID: ${TRACE}` },
    { time: at(9000), service: "mail", message: "apology sent", traceId: TRACE },
    { time: at(300), service: "api", message: '{"n":3,"took":{"ms":3}}' },
    ...QUERIES,
  ]);
  await server.ingest(
    [
      { time: at(-0.125), container: "cart", message: `GET /cart/${TRACE}` },
      { time: at(2), service: "gateway", status: 503, message: "answered", trace_id: TRACE },
      ...Array.from({ length: 1001 }, (_, n) => ({ time: at(-n - 1), request_id: BUSY })),
    ],
    { "X-Index": "edge" },
  );
  return server;
}

const dialogOf = (me: Visitor) => me.page.getByRole("dialog");
const statusOf = (me: Visitor) => () => dialogOf(me).getByRole("status").innerText();
const textsOf = (all: Locator) => async () =>
  (await all.allInnerTexts()).map((text) => text.replace(/\s+/g, " "));

/** Drags the mouse over the last `word` in the element's own text. */
async function select(me: Visitor, element: Locator, word: string) {
  const { left, right, top } = await element.evaluate((parent, word) => {
    const node = [...parent.childNodes].find((each) => each.nodeValue?.includes(word)) as Text;
    const range = new Range();
    range.setStart(node, node.data.lastIndexOf(word));
    range.setEnd(node, range.startOffset + word.length);
    return range.getBoundingClientRect().toJSON() as DOMRect;
  }, word);
  await me.page.mouse.move(left + 1, top + 5);
  await me.page.mouse.down();
  await me.page.mouse.move(right - 1, top + 5, { steps: 2 });
  await me.page.mouse.up();
}

suite(
  "requests",
  start,
  ({ visit }) => {
    visit("a pasted id shows its request in front of the search, by keyboard", async (me) => {
      const steps = dialogOf(me).getByRole("option");
      await me.run(TRACE);
      await comesToMatch(
        statusOf(me),
        /^4 events from 2 services in 2\.250 s, .* First error in cart, after 750 ms\.\s*$/,
      );
      await becomes(textsOf(dialogOf(me).locator("button.service-lane")), [
        "gateway 2 events in 2.250 s, 1 error",
        "cart 2 events in 625 ms, 1 error",
      ]);
      await becomes(textsOf(steps.locator("time")), ["0 ms", "125 ms", "750 ms", "2.250 s"]);
      assert.match(await steps.nth(2).innerText(), /\+625 ms\s+cart\s+error\s+First error/);
      const opened = dialogOf(me).getByRole("complementary");
      for (const key of ["k", "Enter"]) await me.press(key);
      await comesToMatch(() => opened.innerText(), /_index\s+edge/);
      await me.checkAccessibility("request", "dialog");
      await me.page.reload();
      await comesToMatch(() => opened.innerText(), /GET \/cart/);
      await me.press("Escape");
      await becomes(() => opened.count(), 0);
      await me.press("Escape");
      await becomes(() => dialogOf(me).count(), 0);
      await me.finds(1);
      await becomes(me.query, TRACE);
      await me.page.goBack();
      await me.click("Search all time");
      await comesToMatch(statusOf(me), /^5 events from 3 services/);
      await me.page.goBack();
      await becomes(() => dialogOf(me).count(), 0);

      await me.run(BUSY);
      await comesToMatch(statusOf(me), /^1,001 events .* Showing only the oldest 1,000 events\.$/);
      await me.press("Escape");
      await me.run("f".repeat(32));
      await comesToMatch(statusOf(me), /^No events have this id within an hour of .*range\.\s*$/);
    });

    visit(
      "an id in a text is a link, and the search stays as it was",
      async (me) => {
        await me.events.first().click();
        await me.panel.getByRole("link", { name: TRACE }).first().click();
        await comesToMatch(statusOf(me), /^4 events/);
        await me.checkAccessibility("narrow request", "dialog");
        await me.page.goBack();
        await me.click("Close the event");
        assert.equal(await me.query(), "stock");
        // A slow query becomes a job, which has the meta inside its data.
        const results = /\/api\/v1\/query($|\/jobs\/)/;
        await me.page.route(results, async (route) => {
          const { data } = await (await route.fetch()).json();
          const meta = { partial: true, missing: [{ reason: "node-2 is down", partitions: [1] }] };
          await route.fulfill({ json: { data: { ...data, meta }, meta } });
        });
        await me.press("f");
        await comesToMatch(statusOf(me), /^4 events .* may be missing: node-2 is down\.$/);
        await me.page.unrouteAll({ behavior: "wait" });
      },
      { query: "stock", options: DARK_AND_NARROW },
    );

    visit(
      "selected text becomes a field, after a preview",
      async (me) => {
        await select(me, me.events.first().locator(".message"), "7");
        await me.click("Make a field");
        await comesToMatch(statusOf(me), /^Matches 20 of 30 events \(67%\)\. This event gives 7\./);
        await me.page.keyboard.type("rows");
        await me.page.getByText("Some events already have rows").waitFor();
        await me.checkAccessibility("new field", "dialog");
        const listed = (name: string) =>
          textsOf(dialogOf(me).getByRole("list", { name }).getByRole("listitem"));
        await becomes(async () => (await listed("Top values")()).sort(), ["40 10", "7 10"]);
        assert.match((await listed("do not match")()).join(), /^vacuum of t\d+ done$/);
        const pattern = me.page.getByLabel("Pattern");
        const derived = await pattern.inputValue();
        await pattern.fill("(?<rows>");
        await comesToMatch(statusOf(me), /Invalid regex/);
        assert.ok(await me.button("Add to the query").isDisabled());
        await pattern.fill(derived.replace("<rows>", "<found>"));
        await me.press("Enter");
        await comesToMatch(
          me.query,
          /^service=db \| rex field=message "returned.*tonumber\(found\)$/,
        );
        await becomes(textsOf(me.events.first().locator(".column")), ["db", "7"]);
      },
      { query: "service=db" },
    );

    visit(
      "a field is made by keyboard, with a parser where one fits, and from any text",
      async (me) => {
        const choose = (label: string) =>
          dialogOf(me)
            .getByLabel(/^Value/)
            .selectOption({ label });
        await me.events.first().click();
        await me.button("Make a field").press("Enter");
        await becomes(() => me.page.locator("dialog select:focus").count(), 1);
        await me.page.keyboard.type("GET");
        await comesToMatch(statusOf(me), /^Matches 20 of 30 .* gives GET 1\./);
        await me.page.getByText("| parse logfmt(message) extract (verb)").waitFor();
        await me.checkAccessibility("narrow new field", "dialog");
        await choose("a\\b");
        await comesToMatch(statusOf(me), /^Matches 20 of 30 .* gives a\\b\./);
        await me.page.getByLabel("Name").fill("no name");
        assert.ok(await me.button("Add to the query").isDisabled());
        await choose("$1");
        await comesToMatch(statusOf(me), /^Matches 20 of 30 .* gives \$1\./);
        await me.press("Escape");
        await me.click("Close the event");

        await me.run("service=api");
        await me.events.first().click();
        await select(me, me.panel.locator("[data-field=message]", { hasText: "3" }).last(), "3");
        await me.page.locator(".field-offer").click();
        await me.click("Add to the query");
        await becomes(me.query, "service=api | parse json(message) extract (took.ms)");
      },
      { query: "service=db", options: DARK_AND_NARROW },
    );
  },
  `#in=main&from=${at(0)}&to=${at(600)}`,
);
