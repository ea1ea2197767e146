// Charts and tables, patterns, what changed, and sharing.
import assert from "node:assert/strict";
import { Visitor } from "./support/browser";
import { becomes, comesToMatch } from "./support/eventually";
import { countOf, END_MS, LOGS, startFerryServer, THE_HOUR } from "./support/ferries";
import { readingsOf } from "./support/readings";
import { suite } from "./support/suite";

const ERRORS = countOf(({ level }) => level === "error");
const minute = (count: number) => new Date(END_MS - (60 - count) * 60_000).toISOString();

suite(
  "answers",
  startFerryServer,
  (self) => {
    const { visit } = self;

    visit(
      "a timechart is lines, areas or bars, with a legend that hides and isolates",
      async (me) => {
        await me.run("| timechart span=10m count by service");
        const chart = me.page.getByRole("slider", { name: "Result over time" });
        const readings = async () => {
          await chart.press("Home");
          return readingsOf(chart);
        };
        const reading = (name: string) =>
          `${name} ${countOf(({ service, time }) => service === name && time < minute(10))}`;
        await becomes(readings, ["booking", "timetable", "web"].map(reading));
        await me.button("web").click({ modifiers: ["Shift"] });
        await becomes(readings, ["booking", "timetable"].map(reading));
        await me.click("timetable");
        await becomes(readings, [reading("timetable")]);
        const pictures = new Set<string>();
        for (const kind of ["Lines", "Areas", "Bars"]) {
          await me.click(kind);
          await me.settle();
          pictures.add(
            await chart
              .locator("canvas")
              .evaluate((canvas: HTMLCanvasElement) => canvas.toDataURL()),
          );
        }
        assert.equal(pictures.size, 3);
        await me.click("Table");
        await becomes(() => me.page.getByRole("row").count(), 7);
      },
    );

    visit(
      "one number is large and rounded, and exact on hover",
      async (me) => {
        const times = LOGS.flatMap(({ ms }) => ms ?? []);
        const average = times.reduce((sum, ms) => sum + ms) / times.length;
        const number = me.page.getByRole("definition").locator("span");
        assert.equal(
          await number.innerText(),
          average.toLocaleString("en", { maximumFractionDigits: 1 }),
        );
        assert.ok(Math.abs(Number(await number.getAttribute("title")) - average) < 1e-9);
      },
      { query: "| stats avg(ms)" },
    );

    visit(
      "a key and a number are bars, and a table that sorts",
      async (me) => {
        await me.click("Table");
        await me.click("count");
        const counts = async () =>
          (await me.page.locator("[role=cell].number").allInnerTexts()).map(Number);
        const wanted = [...new Set(LOGS.map(({ host }) => host))].map((name) =>
          countOf(({ host }) => host === name),
        );
        await becomes(
          counts,
          wanted.sort((a, b) => b - a),
        );
        await me.click(/^count/);
        await becomes(counts, wanted.reverse());
        await me.click("Chart");
        await me.page
          .getByRole("region", { name: "Bars" })
          .getByRole("button", { name: /^web-2/ })
          .click();
        await me.finds(countOf(({ host }) => host === "web-2"));
      },
      { query: "| stats count by host" },
    );

    visit(
      "patterns have counts, a click filters, and new and vanished ones come first",
      async (me) => {
        const rows = me.page.getByRole("region", { name: "Patterns" }).locator(".pattern");
        await me.click("Patterns");
        await becomes(() => rows.count(), 4);
        const timeouts = rows.filter({ hasText: "cabin hold timed out after <duration>" });
        await comesToMatch(() => timeouts.innerText(), new RegExp(`^${ERRORS}\\s+[\\d.]+%`));
        await timeouts.click();
        await me.finds(ERRORS);
        for (const [from, to, state] of [
          [30, 45, "new"],
          [45, 60, "gone"],
        ] as const) {
          await me.page.goto(
            `${self.server.url}/ui/#tab=patterns&from=${minute(from)}&to=${minute(to)}`,
          );
          await me.page.getByLabel("Compared with").selectOption("before");
          await comesToMatch(() => rows.first().innerText(), new RegExp(`${state}\\s+cabin hold`));
        }
        await me.click(/^Exclude GET/);
        await me.finds(countOf(({ service, time }) => service !== "web" && time >= minute(45)));
      },
    );

    visit("a drag over the spike names the release that came with it", async (me) => {
      const release = me.page.getByRole("region", { name: "release" }).first();
      await me.finds(LOGS.length);
      await me.drag(0.502, 0.748);
      await me.click("What changed?");
      await me.finds(LOGS.length);
      const inSpike = LOGS.filter(({ time }) => time >= minute(30) && time < minute(45));
      const share = Math.round(
        (100 * inSpike.filter((event) => event.release === "5.2.0").length) / inSpike.length,
      );
      await comesToMatch(
        () => release.innerText(),
        new RegExp(`only here\\s+5\\.2\\.0\\s+${share}%\\s+0%`),
      );
      // The failing release, its host and its symptoms are one card, which leads with the release.
      const first = me.page.locator(".difference:has(.shares)").first();
      await comesToMatch(() => first.innerText(), /^Same events: release, .*message/);
      const newMessages = () =>
        me.page
          .getByRole("region", { name: "Leads" })
          .getByRole("button", { name: /new booking cabin hold/ })
          .innerText();
      await comesToMatch(
        newMessages,
        new RegExp(`cabin hold timed out.*\\s+booking-3, ${ERRORS} events$`),
      );
      await me.checkAccessibility("new messages", ".results");
      // The beginning of the outage is not drowned by the rest of it.
      await me.drag(0.45, 0.55);
      await comesToMatch(newMessages, /cabin hold timed out.*\s+booking-3, \d\d? events$/);
      // Nor is it missed by a drag that starts a little late.
      await me.drag(0.54, 0.7);
      await comesToMatch(newMessages, /cabin hold timed out.*\s+booking-3, \d{3} events$/);
      await me.page.getByLabel("Compared with").selectOption("rest");
      await me.drag(0.1, 0.3);
      await comesToMatch(() => release.innerText(), /5\.2\.0\s+0%/);
      await me.click("Compare errors instead");
      await me.click("Include release 5.2.0");
      await me.finds(countOf((event) => event.release === "5.2.0"));
    });

    // Only the fields in sight are drawn, and a note about a slow query would hide the last ones.
    const TALL = { viewport: { width: 1200, height: 1100 } };
    visit(
      "somebody else who opens the address sees the same events",
      async (me) => {
        await me.run("level=error");
        await me.events.first().click();
        await me.click("Column route");
        await comesToMatch(() => me.page.url(), /column=route/);
        await self.server.ingest([{ level: "error", message: "came later" }]);
        const other = await Visitor.arrive(self.browser, me.page.url(), TALL);
        await other.finds(ERRORS);
        assert.equal(await other.firstEvent(), await me.firstEvent());
        assert.equal(await other.panel.innerText(), await me.panel.innerText());
        await other.leave();
        await me.page.reload();
        await me.finds(ERRORS + 1);
      },
      { address: "#from=-24h", options: TALL },
    );

    visit(
      "a search that finds nothing before the spike is compared without its filters",
      async (me) => {
        await me.page.keyboard.down("Shift");
        await me.drag(0.52, 0.7);
        await me.page.keyboard.up("Shift");
        await me.page.getByText("Your filters are ignored").waitFor();
        await me.page.getByText(/^[\d,]+ events vs\. [\d,]+$/).waitFor();
        await comesToMatch(
          () => me.page.getByRole("region", { name: "host" }).innerText(),
          /booking-3/,
        );
        await me.click(/^What do events above [\d.]+ have in common/);
        const slow = me.page.getByRole("region", { name: "level" });
        await comesToMatch(() => slow.innerText(), /booking-3\s+9\d%/);
        await slow.getByRole("button", { name: /^Show \d+ more/ }).click();
        await comesToMatch(() => slow.innerText(), /only here\s+error\s+9\d%\s+0%/);
        await me.click("Compare time ranges instead");
        await me.click("Include host booking-3");
        await me.finds(countOf(({ host }) => host === "booking-3"));
      },
      { query: "level=error" },
    );

    visit(
      "errors are compared with the rest, also after a click on them",
      async (me) => {
        await me.click("What changed?");
        await comesToMatch(
          () => me.page.getByRole("region", { name: "release" }).innerText(),
          /5\.2\.0\s+100%/,
        );
        await comesToMatch(
          () => me.page.getByRole("region", { name: "ms", exact: true }).innerText(),
          /median\s+3,0\d\d\s+\d\d/,
        );
      },
      { query: "level=error" },
    );

    visit(
      "a value between two gaps is drawn, and a cut table is sorted as a whole",
      async (me) => {
        const isDrawn = () =>
          me.page.locator(".series-chart canvas").evaluate((canvas: HTMLCanvasElement) => {
            const { data = [] } =
              canvas.getContext("2d")?.getImageData(0, 0, canvas.width, canvas.height) ?? {};
            return data.some((red, i) => i % 4 === 0 && (data[i + 1] ?? 0) - red > 80);
          });
        await becomes(isDrawn, true);
        await me.run(
          '| eval copy=split("a b c d e f", " ") | mvexpand copy | sort ms | table host, copy, ms',
        );
        await comesToMatch(me.notice, /first 10,000 rows/);
        await me.page.getByRole("columnheader", { name: "ms" }).getByRole("button").click();
        const slowest = Math.max(...LOGS.map(({ ms }) => ms ?? 0));
        await becomes(
          () => me.page.getByRole("cell").nth(2).locator("span").getAttribute("title"),
          String(slowest),
        );
      },
      { query: "level=error | head 1 | timechart span=1m avg(ms)" },
    );

    visit("a time in the query means the same to somebody in another zone", async (me) => {
      await me.run(`earliest="${minute(10).slice(0, 19).replace("T", " ")}" latest=now`);
      const later = countOf(({ time }) => time >= minute(10));
      await comesToMatch(me.facts, /\d events/);
      await comesToMatch(() => me.page.url(), /start=/);
      const other = await Visitor.arrive(self.browser, me.page.url(), {
        timezoneId: "America/New_York",
      });
      await other.run("trace_id=*");
      await other.finds(later);
      await other.leave();
    });

    visit("the rare message just before the errors follows them, with its fields", async (me) => {
      const rollouts = [
        { time: minute(4), message: "rollout finished", build: "5.1.4" },
        { time: minute(29), message: "rollout finished", build: "5.2.0" },
      ];
      await self.server.ingest([...LOGS, ...rollouts], { "X-Index": "rollouts" });
      await me.run("FROM rollouts");
      await me.click("What changed?");
      const rows = me.page.locator(".newcomer");
      await comesToMatch(() => rows.first().innerText(), /new\s+booking\s+cabin hold/);
      assert.match(
        await rows.nth(1).innerText(),
        /rollout finished build=5\.2\.0\s+seen once before$/,
      );
      await me.checkAccessibility("rare messages", ".results");
      await rows.nth(1).click();
      await me.finds(rollouts.length);
    });

    visit("the tab opens on the onset, and says so when there is none", async (me) => {
      await me.run("FROM main");
      await me.click("What changed?");
      const leads = me.page.getByRole("region", { name: "Leads" });
      await comesToMatch(() => leads.innerText(), /^Errors rose in booking.*release=5\.2\.0/s);
      await me.click("Compare errors with other events");
      // The counts move the link when they arrive.
      await me.page.getByText(/^[\d,]+ events vs\. [\d,]+$/).waitFor();
      await me.click("Find the onset");
      await me.click("Compare all fields");
      await me.page.getByLabel("Compared with").waitFor();
      await comesToMatch(() => leads.innerText(), /^Errors rose in booking[^\n]*, until /);
      await me.startOver(`${self.server.url}/ui/#tab=changes&from=${minute(0)}&to=${minute(25)}`);
      await me.page.getByText("No clear change in errors, latency or volume").waitFor();
    });

    visit(
      "onsets are listed and marked, the current one first, and weak leads say so",
      async (me) => {
        const errors = (service: string, message: string, minutes: number[]) =>
          minutes.map((at) => ({ time: minute(at), level: "error", service, message }));
        const current = errors(
          "ledger",
          "disk is read-only",
          Array.from({ length: 60 }, (_, i) => 54 + i / 10),
        );
        const lone = errors("mail", "relay refused", [22]);
        await self.server.ingest([...LOGS, ...current, ...lone], { "X-Index": "twice" });
        await me.run("FROM twice");
        await me.click("What changed?");
        const leads = me.page.getByRole("region", { name: "Leads" });
        const earlier = me.page.getByRole("region", { name: "Onset 2" });
        await comesToMatch(
          () => leads.innerText(),
          /^Errors rose in ledger.*ongoing.*new\s+ledger\s+disk is read-only/s,
        );
        assert.match(
          await earlier.innerText(),
          /^Errors rose in booking.*until.*new\s+booking\s+cabin hold.*booking-3/s,
        );
        const marks = me.page.locator(".histogram .band.numbered");
        await becomes(() => marks.allInnerTexts(), ["1", "2"]);
        await becomes(async () => {
          const [first, second] = await Promise.all([0, 1].map((i) => marks.nth(i).boundingBox()));
          return (first?.x ?? 0) > (second?.x ?? 0) + (second?.width ?? 0);
        }, true);
        await me.checkAccessibility("several onsets", ".results");

        await me.run("FROM twice | search service=mail OR service=timetable");
        await comesToMatch(
          () => leads.innerText(),
          /^No clear onset.*new\s+mail\s+weak relay refused/s,
        );
        await becomes(() => marks.count(), 0);
        await leads.getByRole("button", { name: /relay refused/ }).click();
        await me.finds(lone.length);
      },
    );

    visit("a search is saved with a name for everybody, replaced and deleted", async (me) => {
      for (const [query, verb] of [
        ["level=warn", "Save"],
        ["level=error", "Replace"],
      ] as const) {
        await me.run(query);
        await me.click("Saved");
        await me.page.getByLabel("Search name").fill("Timeouts <b>");
        await me.click(verb);
        await becomes(() => me.page.getByRole("dialog").count(), 0);
      }
      await me.startOver(`${self.server.url}/ui/#from=-5m`);
      await me.click("Saved");
      await me.click(/^Timeouts <b>/);
      await me.finds(ERRORS);
      await me.click("Saved");
      await me.click("Delete Timeouts <b>");
      await me.click("Delete for everyone");
      await becomes(() => self.server.call("queries"), { queries: [] });
    });

    visit(
      "a download has the whole result, and a spreadsheet computes nothing from it",
      async (me) => {
        await me.finds(LOGS.length);
        const lines = (await me.download("Events as NDJSON")).trimEnd().split("\n");
        assert.deepEqual(
          lines.map((line) => JSON.parse(line).message).reverse(),
          LOGS.map(({ message }) => message),
        );
        await me.run('| eval `=name`="=1+1", n=-1/3 | table `=name`, n');
        assert.equal(
          await me.download("Full result as CSV"),
          `\ufeff'=name,n\r\n${`'=1+1,${-1 / 3}\r\n`.repeat(LOGS.length)}`,
        );
      },
    );
  },
  THE_HOUR,
);
