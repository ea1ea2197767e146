// The main jobs without a pointer. Only real key presses move the focus.
import assert from "node:assert/strict";
import type { Locator } from "playwright-core";
import type { Visitor } from "./support/browser";
import { putDashboard, statOf } from "./support/dashboards";
import { becomes, comesToMatch } from "./support/eventually";
import { startServer } from "./support/server";
import { suite } from "./support/suite";

const STOPS_MAX = 120;
const EVENTS = Array.from({ length: 12 }, (_, i) => ({
  level: i % 3 ? "info" : "error",
  host: `web-${i % 2}`,
  message: `order ${i}`,
}));
const ERRORS = EVENTS.filter(({ level }) => level === "error");

const hasFocus = (control: Locator) => control.evaluate((element) => element.matches(":focus"));

async function reach(me: Visitor, control: Locator, key = "Tab") {
  await control.waitFor();
  for (let stops = 0; !(await hasFocus(control)); stops += 1) {
    assert.ok(stops < STOPS_MAX, `${key} does not reach ${control}`);
    await me.press(key);
  }
}

async function activate(me: Visitor, control: Locator, key = "Tab") {
  await reach(me, control, key);
  await me.press("Enter");
}

async function enter(me: Visitor, label: string, text: string) {
  await reach(me, me.page.getByLabel(label, { exact: true }));
  await me.press("Control+a");
  await me.page.keyboard.insertText(text);
}

/** Otherwise the next Tab would begin at the top of the page. */
const keepsFocus = (me: Visitor) =>
  becomes(() => me.page.evaluate(() => document.activeElement?.closest("main") != null), true);

suite(
  "the keyboard alone",
  async () => {
    const server = await startServer();
    await server.ingest(EVENTS);
    await putDashboard(
      server,
      "shop",
      "dashboard: shop\npanels: [{title: All, query: '| stats count', width: 3}]",
    );
    return server;
  },
  (self) => {
    self.visit("searches, opens an event, and makes and silences a rule", async (me) => {
      await me.finds(EVENTS.length);
      await me.press("/");
      await me.editorTakesFocus();
      await me.page.keyboard.insertText("level=error ");
      await me.press("Enter");
      await me.finds(ERRORS.length);
      await activate(me, me.page.getByTitle("Time range"));
      await activate(me, me.page.getByRole("dialog").getByRole("button", { name: /24 hours/ }));
      await comesToMatch(() => me.page.url(), /from=-24h/);
      await me.finds(ERRORS.length);
      await me.press("j");
      await me.press("Enter");
      await comesToMatch(() => me.panel.innerText(), new RegExp(`${ERRORS.at(-1)?.message}`));
      await me.press("Escape");
      await me.panel.waitFor({ state: "detached" });

      await activate(me, me.button("Alert on this"), "Shift+Tab");
      await me.button("Save rule").waitFor();
      await keepsFocus(me);
      await enter(me, "Name", "Errors");
      await activate(me, me.button("Save rule"));
      await me.button("Silence rule").waitFor();
      await keepsFocus(me);
      const { rules } = await self.server.call("alerts");
      assert.deepEqual(
        rules.map(({ name }: { name: string }) => name),
        ["Errors"],
      );
      await activate(me, me.button("Silence rule"));
      await enter(me, "Comment", "Known");
      await activate(me, me.page.getByRole("dialog").getByRole("button", { name: "Silence" }));
      await me.page.getByRole("region", { name: "Silences" }).getByText("Known").waitFor();
      await keepsFocus(me);
    });

    self.visit(
      "adds, moves, resizes and saves a dashboard's panels",
      async (me) => {
        await activate(me, me.page.getByRole("main").getByRole("link", { name: "shop" }));
        await activate(me, me.button("Edit"));
        await me.button("Add panel").waitFor();
        await keepsFocus(me);
        await activate(me, me.button("Add panel"));
        await enter(me, "Title", "Errors");
        await enter(me, "Query", "level=error | stats count");
        await activate(me, me.button("Apply"));
        await becomes(() => statOf(me, "Errors"), ERRORS.length);
        await keepsFocus(me);
        await reach(me, me.button("Move Errors"));
        await me.press("ArrowLeft");
        await becomes(() => hasFocus(me.button("Move Errors")), true);
        await reach(me, me.button("Resize Errors"));
        await me.press("ArrowRight");
        await activate(me, me.button("Save"), "Shift+Tab");
        await me.button("Edit").waitFor();
        await keepsFocus(me);
        const { spec } = await self.server.call("dashboards/shop");
        assert.deepEqual(
          spec.panels.map(({ title, width }: { title: string; width: number }) => [title, width]),
          [
            ["Errors", 7],
            ["All", 3],
          ],
        );
      },
      { address: "#page=dashboards" },
    );
  },
);
