// The page in Chromium, and what a person does with it.
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, join } from "node:path";
import type axe from "axe-core";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import { becomes, PATIENCE_MS } from "./eventually";

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

export function launchBrowser(): Promise<Browser> {
  const folders = (process.env.PATH ?? "").split(delimiter);
  // The shell is the same engine, and opens a profile in half the time.
  const onPath = ["chromium-headless-shell", "chromium"].flatMap((name) =>
    folders.map((folder) => join(folder, name)),
  );
  const executablePath = process.env.CHROMIUM ?? onPath.find(existsSync);
  assert.ok(
    executablePath,
    "chromium is missing: run scripts/install-deps --clients, or set CHROMIUM",
  );
  return chromium.launch({ executablePath });
}

export interface Screen {
  viewport?: { width: number; height: number };
  colorScheme?: "light" | "dark";
}

/** Low, since every row in sight costs time in every step. */
const VIEWPORT = { width: 1200, height: 560 };

export class Visitor {
  /** Exceptions of the page, and whatever its content security policy had to refuse. */
  readonly faults: string[] = [];
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
    page.setDefaultTimeout(PATIENCE_MS);
    page.on("pageerror", (error) => this.faults.push(String(error.stack)));
    page.on("console", (line) => {
      // Chromium's own editing tries an inline style when coloured text is typed over.
      const isOfBrowser = /inline style/.test(line.text()) && !line.location().url.endsWith(".js");
      if (/Content Security Policy/.test(line.text()) && !isOfBrowser)
        this.faults.push(line.text());
    });
  }

  static async arrive(browser: Browser, url: string, options: BrowserContextOptions = {}) {
    const context = await browser.newContext({
      viewport: VIEWPORT,
      timezoneId: "UTC",
      reducedMotion: "reduce",
      permissions: ["clipboard-read", "clipboard-write"],
      ...options,
    });
    const visitor = new Visitor(await context.newPage());
    await visitor.page.goto(url);
    return visitor;
  }

  /** Loads the page anew in this tab, which has forgotten what the last visit stored or faked. */
  async startOver(url: string, { viewport = VIEWPORT, colorScheme = "light" }: Screen = {}) {
    await this.page.unrouteAll({ behavior: "ignoreErrors" });
    await this.page.evaluate(() => {
      localStorage.clear();
      sessionStorage.clear();
      // From the same path, a new fragment would not load the page.
      history.replaceState(null, "", "elsewhere");
    });
    await Promise.all([
      this.page.setViewportSize(viewport),
      this.page.emulateMedia({ colorScheme }),
    ]);
    await this.page.goto(url);
  }

  async leave() {
    await this.page.context().close();
    assert.deepEqual(this.faults, []);
  }

  get editor() {
    return this.page.getByRole("textbox", { name: "Query" });
  }
  get events() {
    return this.page.getByRole("listbox", { name: "Events" }).getByRole("option");
  }
  get panel() {
    return this.page.getByRole("complementary", { name: "Event" });
  }
  get histogram() {
    return this.page.getByRole("region", { name: "Histogram" });
  }

  button = (name: string | RegExp) => this.page.getByRole("button", { name, exact: true });
  click = (name: string | RegExp) => this.button(name).click();
  press = (key: string) => this.page.keyboard.press(key);
  query = () => this.editor.innerText();
  notice = () => this.page.locator(".notice").innerText();
  facts = () => this.page.locator(".facts [role=status]").innerText();
  firstEvent = () => this.events.first().innerText();
  chosenEvent = () => this.events.and(this.page.locator("[aria-selected=true]")).innerText();
  /** The browser has one for all suites, so only the suite "events" may use it. */
  clipboard = () => this.page.evaluate(() => navigator.clipboard.readText());

  /** Until all answers are there and drawn. */
  async settle() {
    await this.page.evaluate(
      () => new Promise((done) => requestAnimationFrame(() => setTimeout(done, 30))),
    );
    await becomes(() => this.page.locator(".busy-bar.on, .stale").count(), 0);
  }

  /** The first focus waits for the editor's code to run. */
  async editorTakesFocus() {
    await becomes(() => this.editor.evaluate((element) => element.matches(":focus")), true);
  }

  async run(query: string) {
    await this.editor.fill(query);
    await this.press("Enter");
    await this.settle();
  }

  async finds(count: number) {
    const found = async () =>
      /([\d,]+) events?\b/.exec(await this.facts())?.[1]?.replaceAll(",", "");
    await becomes(found, String(count));
    await this.settle();
  }

  /** The text of the file that an item of the Download menu gives. */
  async download(item: string) {
    await this.click("Download");
    const [file] = await Promise.all([this.page.waitForEvent("download"), this.click(item)]);
    return readFileSync(await file.path(), "utf8");
  }

  /** A place in the histogram, in shares of its width and height. */
  async pointAt(x: number, y = 0.5) {
    const box = await this.histogram.locator(".u-over").boundingBox();
    assert.ok(box);
    await this.page.mouse.move(box.x + x * box.width, box.y + y * box.height, { steps: 3 });
  }

  async drag(from: number, to: number) {
    await this.pointAt(from);
    await this.page.mouse.down();
    await this.pointAt(to);
    await this.page.mouse.up();
  }

  /** `part`: a selector of what has changed since the last check. */
  async checkAccessibility(view: string, part = "html") {
    await this.settle();
    if (await this.page.evaluate(() => !("axe" in window))) await this.page.evaluate(AXE);
    const { violations } = await this.page.evaluate(async (selector) => {
      const checker = (window as unknown as { axe: typeof axe }).axe;
      const { violations } = await checker.run(selector, { resultTypes: ["violations"] });
      return { violations };
    }, part);
    const serious = violations.filter(
      ({ impact }) => impact === "serious" || impact === "critical",
    );
    assert.deepEqual(
      serious.map(
        ({ id, nodes }) => `${view}: ${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`,
      ),
      [],
    );
    assert.ok(
      await this.page.evaluate(() => document.documentElement.scrollWidth <= innerWidth),
      `${view} is wider than the window`,
    );
  }
}
