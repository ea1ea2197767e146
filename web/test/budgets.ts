// Measures the page against its budgets, and prints a table. Needs a release build and a quiet machine.
//
//   node test/run.mjs budgets BINARY [--events N] [--live-minutes N] [--refreshes N]
//     [--only loading|lists|live|dashboard]
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { Browser } from "playwright-core";
import { launchBrowser, Visitor } from "./support/browser";
import { FERRIES, putDashboard, refreshRepeatedly, retainedBy } from "./support/dashboards";
import { eventually } from "./support/eventually";
import { ferryLogs } from "./support/ferries";
import { type Server, startServer } from "./support/server";

const { values: flags } = parseArgs({
  options: {
    events: { type: "string", default: "2400000" },
    "live-minutes": { type: "string", default: "60" },
    refreshes: { type: "string", default: "720" },
    only: { type: "string" },
  },
});

const DESK = { viewport: { width: 1400, height: 860 }, reducedMotion: "no-preference" } as const;

function report(what: string, measured: number, limit: number, unit: string, detail = "") {
  console.log(
    `| ${what} | ${Math.round(measured)} ${unit}${detail && ` (${detail})`} | ${limit} ${unit} |${measured > limit ? " OVER" : ""}`,
  );
  if (measured > limit) process.exitCode = 1;
}

async function fill(server: Server, count: number) {
  let lines: object[] = [];
  for (const event of ferryLogs(count, Date.now())) {
    if (lines.push(event) < 50_000) continue;
    await server.ingest(lines);
    lines = [];
  }
  if (lines.length > 0) await server.ingest(lines);
  await eventually(async () => {
    if ((await server.call("stats")).memtable_events > 0) throw new Error("not flushed yet");
  });
}

/** From the first request of a new profile to the frame that has the events. */
async function measureLoading(browser: Browser, server: Server) {
  const times: number[] = [];
  const editorTimes: number[] = [];
  let bytes = 0;
  for (let round = 0; round < 9; round += 1) {
    const me = await Visitor.arrive(browser, "about:blank", DESK);
    await me.page.addInitScript(() =>
      new MutationObserver((_, observer) => {
        if (!document.querySelector("[role=option]")) return;
        observer.disconnect();
        const markFrame = (name: string) =>
          requestAnimationFrame(() => setTimeout(() => performance.mark(name)));
        markFrame("events");
        const look = setInterval(() => {
          if (!document.querySelector(".editor")?.shadowRoot) return;
          clearInterval(look);
          markFrame("editor");
        }, 10);
      }).observe(document, { childList: true, subtree: true }),
    );
    await sleep(500);
    await me.page.goto(`${server.url}/ui/`);
    await sleep(1500);
    await me.settle();
    const timeOf = (mark: string) =>
      me.page.evaluate(
        (name) => performance.getEntriesByName(name)[0]?.startTime ?? Infinity,
        mark,
      );
    times.push(await timeOf("events"));
    editorTimes.push(await timeOf("editor"));
    bytes = await me.page.evaluate(() =>
      performance
        .getEntries()
        .reduce(
          (sum, entry) =>
            sum +
            (entry.name.includes("/ui/") ? (entry as PerformanceResourceTiming).transferSize : 0),
          0,
        ),
    );
    await me.leave();
  }
  for (const each of [times, editorTimes]) each.sort((a, b) => a - b);
  report("all that the page loads, compressed", bytes / 1000, 200, "KB");
  report(
    "empty browser to first events, median of 9",
    times[4] ?? Infinity,
    400,
    "ms",
    `slowest ${Math.round(times[8] ?? 0)}; the editor after ${Math.round(editorTimes[4] ?? 0)}`,
  );
}

/** The browser's own measure, from each key or click to the next frame; and its longest task. */
async function measureInput(me: Visitor, what: string, act: () => Promise<void>) {
  const slowest = await me.page.evaluateHandle(() => {
    const worst = { event: 0, longtask: 0 };
    for (const type of ["event", "longtask"] as const)
      new PerformanceObserver((list) => {
        for (const entry of list.getEntries())
          if (type === "longtask" || (entry as { interactionId?: number }).interactionId)
            worst[type] = Math.max(worst[type], entry.duration);
      }).observe({ type, durationThreshold: 16 } as PerformanceObserverInit);
    return worst;
  });
  await act();
  await sleep(300);
  const { event, longtask } = await slowest.jsonValue();
  report(
    `slowest key or click, ${what}`,
    event,
    100,
    "ms",
    longtask ? `longest task ${Math.round(longtask)}` : "no task above 50",
  );
}

async function browse(me: Visitor, field: RegExp) {
  const steps = [
    ..."jjjjk".split("").map((key) => () => me.press(key)),
    ...["Enter", "j", "j", "w", "j", "w", "Escape"].map((key) => () => me.press(key)),
    () => me.button(field).first().click(),
    () => me.events.nth(12).click(),
    () => me.click("Close the event"),
    () => me.editor.pressSequentially(" ho", { delay: 150 }),
  ];
  for (const step of steps) {
    await step();
    await sleep(250);
  }
}

/** Ten rows a frame at first, then ever faster, while pages arrive. */
function scrollThrough(me: Visitor, count: number) {
  return me.page.getByRole("listbox").evaluate(async (list, rows) => {
    const frames: number[] = [];
    const frame = () => new Promise<number>(requestAnimationFrame);
    for (let last = await frame(); list.scrollTop < rows * 24;) {
      list.scrollTop += Math.min(720, 240 + frames.length);
      const now = await frame();
      frames.push(now - last);
      last = now;
    }
    return frames.sort((a, b) => b - a);
  }, count);
}

async function measureLists(browser: Browser, server: Server) {
  const wide = (n: number) =>
    Object.fromEntries(
      Array.from({ length: 999 }, (_, i) => [`field_${i}`, `value ${(n * i) % 37}`]),
    );
  await server.ingest(
    Array.from({ length: 500 }, (_, n) => ({ message: `wide ${n}`, ...wide(n) })),
    { "X-Index": "wide" },
  );
  const frames = "at com.example.Ferry.dock(Ferry.java:42) ".repeat(24_000);
  await server.ingest(
    Array.from({ length: 60 }, (_, n) => ({ level: "error", message: `large ${n} ${frames}` })),
    { "X-Index": "large" },
  );

  const me = await Visitor.arrive(browser, `${server.url}/ui/#from=-3h`, DESK);
  await me.events.first().waitFor();
  await me.settle();
  const times = await scrollThrough(me, 50_000);
  report(
    "longest frame, scrolling through 50,000 events",
    times[0] ?? Infinity,
    50.5,
    "ms",
    `${times.filter((ms) => ms > 50.5).length} of ${times.length} frames over`,
  );
  await me.events.nth(15).click();
  await me.press("Escape");
  await measureInput(me, "50,000 events loaded", () => browse(me, /^service/));
  await measureInput(me, "1,000 fields", async () => {
    await me.run("FROM wide");
    await me.press("Escape");
    await browse(me, /^field_1/);
    await me.page.getByLabel("Find a field").pressSequentially("d_9", { delay: 150 });
    await me.page.getByLabel("Find a field").clear();
  });
  await measureInput(me, "events of 1 MB", async () => {
    await me.run("FROM large");
    await me.press("Escape");
    await browse(me, /^level/);
    await me.events.first().click();
    await me.click("Show all of message");
    await sleep(1000);
    await me.panel.locator(".tree").hover();
    await me.page.mouse.wheel(0, 20_000);
    await me.click("Copy JSON");
  });
  await me.leave();
}

async function measureLive(browser: Browser, server: Server, minutes: number) {
  const me = await Visitor.arrive(browser, `${server.url}/ui/#q=FROM+live&live=1&from=-5m`, DESK);
  const ofPage = await me.page.context().newCDPSession(me.page);
  const ofBrowser = await browser.newBrowserCDPSession();
  const events = ferryLogs(500 * 60 * minutes + 1000, 0);
  const megabytes = async () => {
    const heap = (await ofPage.send("Runtime.getHeapUsage")).usedSize / 1e6;
    const { processInfo } = await ofBrowser.send("SystemInfo.getProcessInfo");
    const own = (id: number) =>
      Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${id}/status`, "utf8"))?.[1]) / 1000;
    return {
      heap,
      tab: Math.max(
        ...processInfo.filter(({ type }) => type === "renderer").map(({ id }) => own(id)),
      ),
    };
  };
  const samples: { heap: number; tab: number }[] = [];
  const start = Date.now();
  for (let tick = 1; tick <= minutes * 600; tick += 1) {
    await server.ingest(
      Array.from({ length: 50 }, () => ({ ...events.next().value, time: undefined })),
      { "X-Index": "live" },
    );
    await sleep(Math.max(0, start + tick * 100 - Date.now()));
    if (tick % (minutes * 100) === 0) samples.push(await megabytes());
  }
  const course = (of: "heap" | "tab") => samples.map((sample) => Math.round(sample[of])).join(", ");
  report(
    `the tab's memory after ${minutes} minutes of live at 500 events/s`,
    samples.at(-1)?.tab ?? Infinity,
    300,
    "MB",
    `at each sixth: ${course("tab")}; of it JavaScript: ${course("heap")}`,
  );
  console.log(
    `The page's last notice: "${await me.notice()}". Its newest event: ${(await me.firstEvent()).slice(0, 12)}, at ${new Date().toISOString()}`,
  );
  await me.leave();
}

/** 720 refreshes are an hour at the shortest interval that a dashboard can have. */
async function measureDashboard(browser: Browser, refreshes: number) {
  const server = await startServer();
  const events = ferryLogs(2000 + 6 * 100, Date.now());
  const ingest = (length: number) =>
    server.ingest(Array.from({ length }, () => events.next().value as object));
  await ingest(2000);
  await putDashboard(server, "ferries", FERRIES);
  const me = await Visitor.arrive(browser, `${server.url}/ui/#page=dashboards&name=ferries`, DESK);
  await me.page.locator(".u-over").first().waitFor();
  const samples: Awaited<ReturnType<typeof retainedBy>>[] = [];
  while (samples.length < 6) {
    await ingest(100);
    await refreshRepeatedly(me, refreshes / 6);
    samples.push(await retainedBy(me));
  }
  const course = (of: "bytes" | "nodes" | "listeners") =>
    samples.map((each) => each[of]).join(", ");
  report(
    `growth of a dashboard's heap over the last five sixths of ${refreshes} refreshes`,
    ((samples.at(-1)?.bytes ?? Infinity) - (samples[0]?.bytes ?? 0)) / 1000,
    1000,
    "KB",
    `bytes: ${course("bytes")}; nodes: ${course("nodes")}; listeners: ${course("listeners")}`,
  );
  await Promise.all([me.leave(), server.kill()]);
}

const [browser, server] = await Promise.all([
  launchBrowser(),
  startServer({ storage: { flush_idle_timeout: "2s" } }),
]);
const runs = (part: string) => (flags.only ?? part) === part;
console.log("| what | measured | budget |\n|---|---|---|");
if (runs("loading") || runs("lists")) await fill(server, Number(flags.events));
if (runs("loading")) await measureLoading(browser, server);
if (runs("lists")) await measureLists(browser, server);
if (runs("live") && Number(flags["live-minutes"]) > 0)
  await measureLive(browser, server, Number(flags["live-minutes"]));
if (runs("dashboard")) await measureDashboard(browser, Number(flags.refreshes));
await Promise.all([browser.close(), server.kill()]);
