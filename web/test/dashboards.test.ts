// Building, editing, filtering and drilling into dashboards.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator } from "playwright-core";
import type { Visitor } from "./support/browser";
import { OPEN, panelOf, putDashboard, startWithDashboard, statOf } from "./support/dashboards";
import { becomes, comesToMatch } from "./support/eventually";
import { countOf, END_MS, LOGS, type Logged } from "./support/ferries";
import { BINARY, scratch } from "./support/server";
import { suite } from "./support/suite";

const POPUP = "dialog, [role=dialog]";
const TALL = { viewport: { width: 1200, height: 800 } };

const field = (me: Visitor, label: string) => me.page.getByLabel(label, { exact: true });
const titles = (me: Visitor) => me.page.locator(".panels h2").allInnerTexts();
const isError = ({ level }: Logged) => level === "error";

async function centreOf(locator: Locator, share = 0.5): Promise<[number, number]> {
  await locator.scrollIntoViewIfNeeded();
  const box = await locator.boundingBox();
  assert.ok(box);
  return [box.x + share * box.width, box.y + box.height / 2];
}

async function drag({ page: { mouse } }: Visitor, from: [number, number], to: [number, number]) {
  await mouse.move(...from);
  await mouse.down();
  await mouse.move(...to, { steps: 3 });
  await mouse.up();
}

suite("dashboards", startWithDashboard, (self) => {
  const stored = (name: string) => self.server.call(`dashboards/${name}`);

  self.visit(
    "searches become panels, which are edited by mouse, by keyboard and as YAML",
    async (me) => {
      await me.click("Add to dashboard");
      await field(me, "Panel title").fill("Errors");
      await me.page.getByRole("option", { name: "Ferries" }).waitFor({ state: "attached" });
      await field(me, "Dashboard").selectOption("New dashboard…");
      await field(me, "Dashboard name").fill("Mine");
      await me.checkAccessibility("add to dashboard", POPUP);
      await me.click("Add panel");
      await becomes(() => statOf(me, "Errors"), countOf(isError));
      await me.page.getByRole("link", { name: "Search" }).click();
      await me.run("| timechart count by service");
      await me.click("Add to dashboard");
      await field(me, "Panel title").fill("Traffic");
      await me.click("Add panel");
      await panelOf(me, "Traffic").getByRole("slider").waitFor();

      await me.click("Edit");
      await me.click("Add panel");
      await field(me, "Title").fill("Routes");
      await field(me, "Query").fill("| tpo route");
      await me.click("Apply");
      await comesToMatch(() => me.page.locator("dialog .fault").innerText(), /tpo/);
      await field(me, "Query").fill("| top route");
      await me.page.locator(".panel-preview").getByText("kiel-oslo").waitFor();
      await me.checkAccessibility("panel form", POPUP);
      await me.click("Apply");
      await becomes(() => titles(me), ["Errors", "Traffic", "Routes"]);

      await me.button("Move Routes").focus();
      for (const key of ["ArrowLeft", "ArrowLeft", "ArrowRight"]) await me.press(key);
      await becomes(() => titles(me), ["Errors", "Routes", "Traffic"]);
      await me.button("Resize Routes").focus();
      for (const key of ["ArrowLeft", "ArrowLeft", "ArrowDown"]) await me.press(key);
      await drag(
        me,
        await centreOf(me.button("Move Errors")),
        await centreOf(panelOf(me, "Routes")),
      );
      await becomes(() => titles(me), ["Routes", "Errors", "Traffic"]);
      const [x, y] = await centreOf(me.button("Resize Errors"));
      await drag(me, [x, y], [x + 200, y]);
      await me.click("Remove Traffic");
      await me.click("Undo");
      await me.click("Settings");
      await field(me, "Filters").fill("service, host");
      await me.click("Apply");
      await me.button("host All").waitFor();
      await me.checkAccessibility("editing");
      assert.equal((await stored("Mine")).spec.panels.length, 2);

      await me.click("YAML");
      const text = `# Typed in the page\n${await field(me, "YAML").inputValue()}`;
      await field(me, "YAML").fill(`${text}colour: red\n`);
      await me.click("Apply");
      const line = new RegExp(`ine ${text.split("\n").length}: .*colour`);
      await comesToMatch(() => me.page.locator("dialog .fault").innerText(), line);
      await me.checkAccessibility("YAML", POPUP);
      await field(me, "YAML").fill(text);
      await me.click("Apply");
      await me.click("Save");
      await me.button("Edit").waitFor();
      const saved = await stored("Mine");
      assert.equal(saved.text, text);
      assert.deepEqual(
        saved.spec.panels.map((panel: Record<string, unknown>) => [
          panel.title,
          panel.width,
          panel.height,
        ]),
        [
          ["Routes", 4, 3],
          ["Errors", 5, 1],
          ["Traffic", 6, 2],
        ],
      );

      await me.click("Dashboard actions");
      await me.click("Delete");
      await me.click("Delete dashboard");
      await me.page.getByRole("link", { name: /^Ferries/ }).waitFor();
      assert.equal(await me.page.getByRole("link", { name: /^Mine/ }).count(), 0);
    },
    { address: "#from=-6h", query: "level=error | stats count", options: TALL },
  );

  self.visit(
    "one failing panel leaves the others working, and filters, variables and zoom apply to all",
    async (me) => {
      await becomes(() => statOf(me, "Total"), LOGS.length);
      await field(me, "Time zone").selectOption("Atlantis");
      await comesToMatch(() => panelOf(me, "Hours").getByRole("alert").innerText(), /Atlantis/);
      await panelOf(me, "Nothing").getByText("No events").waitFor();
      await panelOf(me, "Notes").getByText("<b>Call the harbour</b>").waitFor();
      await panelOf(me, "Errors").getByRole("link").first().waitFor();
      await me.checkAccessibility("dashboard");

      await me.click("service All");
      await me.page.getByRole("checkbox", { name: /^web/ }).check();
      await me.page.getByRole("checkbox", { name: /^booking/ }).check();
      await me.checkAccessibility("filter", POPUP);
      await me.press("Escape");
      await field(me, "slow").fill("50");
      await me.press("Enter");
      const isChosen = ({ service }: Logged) => service !== "timetable";
      const slow = countOf((event) => isChosen(event) && (event.ms ?? 0) > 50);
      await becomes(() => statOf(me, "Slow"), slow);
      await me.page.reload();
      await becomes(() => statOf(me, "Total"), countOf(isChosen));
      await panelOf(me, "Slow").getByRole("link").click();
      await me.finds(slow);
      await me.page.goBack();
      await becomes(() => statOf(me, "Slow"), slow);

      const plot = panelOf(me, "Traffic").locator(".u-over");
      // The logs end on a full hour, so their place in the last six hours depends on the clock.
      const midLogs = 1 - (Date.now() - END_MS + 1_800_000) / (6 * 3_600_000);
      await drag(me, await centreOf(plot, 0.3), await centreOf(plot, midLogs));
      // page.url() is a copy, which Playwright updates some time after the drag has returned.
      const address = new URLSearchParams(await me.page.evaluate(() => location.hash.slice(1)));
      const [from = 0, to = 0] = ["since", "until"].map((end) =>
        Date.parse(address.get(end) ?? ""),
      );
      const isInside = ({ time }: Logged) => Date.parse(time) >= from && Date.parse(time) < to;
      const zoomed = countOf((event) => isChosen(event) && isInside(event));
      assert.ok(zoomed > 0 && zoomed < countOf(isChosen), `${zoomed} events in ${address}`);
      await becomes(() => statOf(me, "Total"), zoomed);
      await me.click("Reset time");
      await me.click("Clear filters");
      await becomes(() => statOf(me, "Total"), LOGS.length);
    },
    { address: `${OPEN}ferries`, options: TALL },
  );

  self.visit(
    "a bar, a point and an event lead to the events behind them, within the filters",
    async (me) => {
      const isOnRoute = ({ route }: Logged) => route === "kiel-oslo";
      await panelOf(me, "Hosts")
        .getByRole("button", { name: /^booking-3/ })
        .click();
      await me.finds(countOf((event) => isOnRoute(event) && isError(event)));
      await me.page.goBack();

      const chart = panelOf(me, "Volume").getByRole("slider");
      await chart.focus();
      let count = 0;
      while (count === 0) {
        await me.press("ArrowLeft");
        count = Number(
          /count (\d+)/.exec((await chart.getAttribute("aria-valuetext")) ?? "")?.[1] ?? 0,
        );
      }
      await me.press("Space");
      await me.finds(count);
      await me.page.goBack();

      await panelOf(me, "Errors").getByRole("link").first().click();
      const newest = LOGS.findLast((event) => isOnRoute(event) && isError(event));
      await me.panel
        .getByText(newest?.message ?? "none")
        .first()
        .waitFor();
      await me.page.goBack();

      await me.click("Dashboard actions");
      await me.click("Kiosk mode");
      await me.page.reload();
      await becomes(() => statOf(me, "Total"), countOf(isOnRoute));
      assert.equal(await me.page.getByRole("navigation").count(), 0);
      await me.checkAccessibility("kiosk");
      await me.press("Escape");
      await me.page.getByRole("navigation", { name: "Pages" }).waitFor();
    },
    {
      address: `${OPEN}ferries&filter=route=kiel-oslo`,
      options: { colorScheme: "dark", viewport: { width: 400, height: 700 } },
    },
  );

  self.visit(
    "built-in dashboards are offered only for data that has their fields",
    async (me) => {
      const offered = me.page.getByRole("region", { name: "Built-in dashboards" });
      await offered.waitFor();
      assert.doesNotMatch(await offered.innerText(), /Kubernetes/);
      await me.checkAccessibility("list");
      await offered.getByRole("link", { name: /^Errors/ }).click();
      await me.page.locator(".stats").first().waitFor();
      await me.settle();
      assert.deepEqual(await me.page.getByRole("alert").allInnerTexts(), []);
    },
    { address: "#page=dashboards" },
  );

  self.visit("edits never overwrite an applied file or somebody else's change", async (me) => {
    const textOf = (name: string) => `dashboard: ${name}\npanels:\n  - {title: A, text: a}\n`;
    const file = join(scratch, "applied.yaml");
    writeFileSync(file, textOf("applied"));
    execFileSync(BINARY, ["apply", file, "--server", self.server.url], { stdio: "pipe" });
    await putDashboard(self.server, "shared", textOf("shared"));
    for (const [name, reason] of [
      ["applied", /comes from a file/],
      ["shared", /Somebody else changed/],
    ] as const) {
      await me.page.goto(`${self.server.url}/ui/${OPEN}${name}`);
      await me.page.getByRole("heading", { name }).waitFor();
      await me.click("Edit");
      await me.click("Duplicate A");
      if (name === "shared") await putDashboard(self.server, name, `${textOf(name)}since: 2h\n`);
      await me.click("Save");
      await me.page.getByText(reason).waitFor();
      const [download] = await Promise.all([
        me.page.waitForEvent("download"),
        me.click("Download changed file"),
      ]);
      assert.equal(readFileSync(await download.path(), "utf8").match(/title: A/g)?.length, 2);
      await me.click("Save copy");
      await me.page.getByRole("heading", { name: `${name} copy` }).waitFor();
      assert.equal((await stored(name)).spec.panels.length, 1);
    }
  });
});
