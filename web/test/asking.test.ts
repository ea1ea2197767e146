// The query line, the time range and the histogram.
import assert from "node:assert/strict";
import { it } from "node:test";
import commands from "../src/spl/commands.json" with { type: "json" };
import { Visitor } from "./support/browser";
import { becomes, comesToMatch } from "./support/eventually";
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

const minute = (count: number) => new Date(END_MS - (60 - count) * 60_000).toISOString();
const between = (from: number, to: number) =>
  countOf(({ time }) => time >= minute(from) && time < minute(to));

suite(
  "asking",
  startFerryServer,
  (self) => {
    const { visit } = self;

    it("the page's command table is the server's", async () =>
      assert.deepEqual(commands, (await self.server.call("language")).command_details));

    visit("the query has colours, Enter runs it and Shift-Enter breaks the line", async (me) => {
      await me.finds(LOGS.length);
      await me.press("/");
      await me.editorTakesFocus();
      await me.page.keyboard.type("level=error");
      await me.press("Shift+Enter");
      for (const key of ["Space", "Space", "Backspace"]) await me.press(key);
      await me.page.keyboard.type("| head 3");
      const colours = await me.editor
        .locator("span")
        .evaluateAll((all) => all.map((each) => getComputedStyle(each).color));
      assert.ok(new Set(colours).size >= 4);
      assert.match(await me.facts(), /^2,400 events/);
      await me.press("Enter");
      await becomes(() => me.events.count(), 3);
    });

    visit(
      "the Splunk switch changes what a query means, and is kept in the address",
      async (me) => {
        // Only in Splunk's dialect is 'level' a field.
        await me.run(`| where 'level'="error"`);
        await becomes(() => me.events.count(), 0);
        await me.click("Language: SPL2");
        await me.click("Splunk");
        const errors = countOf(({ level }) => level === "error");
        await me.finds(errors);
        assert.match(await me.page.evaluate(() => location.hash), /dialect=splunk/);
        await me.page.reload();
        await me.finds(errors);
        await me.button("Language: Splunk").waitFor();
      },
    );

    visit(
      "the query can be read and typed before the editor has set itself up",
      async (first) => {
        const me = await Visitor.arrive(self.browser, "about:blank");
        // The editor waits for timers, which now never come.
        await me.page.clock.install({ time: END_MS });
        await me.page.clock.pauseAt(END_MS + 3_600_000);
        for (const reach of [() => me.press("/"), () => me.page.locator(".editor").click()]) {
          await me.page.goto("about:blank");
          await me.page.goto(first.page.url());
          await becomes(() => me.page.locator(".stand-in").innerText(), "cabins");
          assert.equal(await me.editor.count(), 0);
          await reach();
          await me.editorTakesFocus();
          await me.press("End");
          await me.page.keyboard.type(" left");
          assert.equal(await me.query(), "cabins left");
        }
        await me.leave();
      },
      { query: "cabins" },
    );

    visit(
      "completion offers fields, values, commands, functions and fields that the query makes",
      async (me) => {
        await me.finds(LOGS.length);
        await me.editor.click();
        const complete = async (typed: string, offered: string) => {
          await me.page.keyboard.type(typed);
          await comesToMatch(
            () =>
              me.page
                .locator(".cm-tooltip-autocomplete:not(.cm-tooltip-autocomplete-disabled) li")
                .first()
                .innerText(),
            new RegExp(`^${offered}`),
          );
          await me.press("Tab");
        };
        await complete("servi", "service");
        await complete("boo", "booking");
        await complete(" | eva", "eval");
        await complete("seconds=roun", "round");
        await complete("ms / 1000) | stats media", "median");
        await complete("seco", "seconds");
        assert.equal(
          await me.query(),
          "service=booking | eval seconds=round(ms / 1000) | stats median(seconds",
        );
      },
    );

    visit("an error is underlined, the last result stays, and a click mends it", async (me) => {
      await me.finds(LOGS.length);
      await me.editor.fill("é OR level=error | staats count");
      await me.press("Enter");
      await becomes(() => me.editor.locator(".fault").innerText(), "staats");
      assert.ok((await me.events.count()) > 10);
      await me.click("Use stats");
      await becomes(
        () => me.page.getByRole("definition").innerText(),
        String(countOf(({ level }) => level === "error")),
      );
    });

    visit("history is on the arrow keys and in a menu, also after a reload", async (me) => {
      await me.run("cabins");
      await me.run("sailings");
      await me.page.reload();
      await me.editor.click();
      await me.press("ArrowUp");
      assert.equal(await me.query(), "cabins");
      await me.click("History");
      await me.click("cabins");
      await me.finds(countOf(({ message }) => message.includes("cabins")));
    });

    visit("a drag zooms in, Back returns, and a button zooms out", async (me) => {
      await me.finds(LOGS.length);
      await me.drag(0.502, 0.748);
      await me.finds(between(30, 45));
      await me.click("Zoom out");
      await me.finds(between(22.5, 52.5));
      await me.page.goBack();
      await me.page.goBack();
      await me.finds(LOGS.length);
    });

    visit("the keyboard zooms, too", async (me) => {
      await me.finds(LOGS.length);
      await me.histogram.getByRole("slider").focus();
      for (const key of [
        "Home",
        "Shift+ArrowRight",
        "Shift+ArrowRight",
        "Shift+ArrowRight",
        "Enter",
      ])
        await me.press(key);
      await me.finds(between(0, 2));
    });

    it("ranges are relative or absolute, in local time or UTC", async () => {
      const me = await Visitor.arrive(self.browser, `${self.server.url}/ui/${THE_HOUR}`, {
        timezoneId: "Asia/Kolkata",
      });
      const inIndia = (time: string) => new Date(Date.parse(time) + 5.5 * 3_600_000).toISOString();
      await comesToMatch(me.firstEvent, new RegExp(inIndia(newest()[0]?.time ?? "").slice(11, 23)));
      const picker = me.page.getByTitle("Time range");
      await picker.click();
      await me.page.getByLabel("From").fill("soon");
      await me.click("Apply");
      await comesToMatch(
        () => me.page.getByRole("alert").innerText(),
        /^Invalid start. Enter a time such as 2026/,
      );
      await me.page.getByLabel("From").fill(inIndia(minute(50)).slice(0, 16));
      await me.click("Apply");
      await me.finds(between(50, 60));
      await me.click(/^(Kolkata|Calcutta)$/);
      await comesToMatch(me.firstEvent, new RegExp(clockOf(newest()[0])));
      await picker.click();
      await me.click("Last 5 minutes");
      await me.click("Search all time");
      await me.finds(LOGS.length);
      await me.editor.fill("level=warn");
      await me.click("Zoom out");
      await me.finds(countOf(({ level }) => level === "warn"));
      await me.run(`earliest=${minute(10)} latest=${minute(20)}`);
      await me.finds(between(10, 20));
      await me.click("Zoom out");
      await me.finds(between(5, 25));
      await me.leave();
    });

    visit("a click on a colour of the histogram filters, by level or any field", async (me) => {
      await me.finds(LOGS.length);
      await me.pointAt(0.62, 0.97);
      await me.page.mouse.down();
      await me.page.mouse.up();
      await me.finds(countOf(({ level }) => level === "error"));
      assert.equal(await me.query(), "_level=error");
      await me.page.goBack();
      await me.finds(LOGS.length);
      await me.page.getByLabel("Colour by").selectOption("status");
      await me.histogram.getByRole("button", { name: /^none/ }).click();
      await me.finds(countOf(({ status }) => status === undefined));
    });
  },
  THE_HOUR,
);
