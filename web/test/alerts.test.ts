// Creating, firing, silencing, editing and deleting alert rules.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import type { Visitor } from "./support/browser";
import { becomes, comesToMatch, eventually } from "./support/eventually";
import { startServer } from "./support/server";
import { suite } from "./support/suite";

const POPUP = "dialog, [role=dialog]";
const HOSTILE = "<img src=x onerror=alert(1)>";

/** The labels of every alert that the webhook has received. */
const received: Record<string, string>[] = [];

/** Minutes in which the payments of one host failed, two hours ago and earlier. */
const BURSTS = [300, 200, 120];
const minutesAgo = (minutes: number) => new Date(Date.now() - minutes * 60_000).toISOString();

let url = "";

async function start() {
  const webhook = createServer(async (request, response) => {
    const { alerts } = (await json(request)) as { alerts: { labels: Record<string, string> }[] };
    received.push(...alerts.map(({ labels }) => labels));
    response.end();
  });
  await once(webhook.listen(0, "127.0.0.1").unref(), "listening");
  url = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`;
  const server = await startServer({ alerts: { receivers: { ops: { type: "webhook", url } } } });
  const failures = (minutes: number, count: number) =>
    Array.from({ length: count }, () => ({
      time: minutesAgo(minutes),
      level: "error",
      host: "pay-1",
      message: "card declined",
    }));
  await server.ingest([...BURSTS.flatMap((minutes) => failures(minutes, 12)), ...failures(30, 3)]);
  return server;
}

const field = (me: Visitor, label: string) => me.page.getByLabel(label, { exact: true });
const region = (me: Visitor, name: string) => me.page.getByRole("region", { name, exact: true });
const follow = (me: Visitor, name: string | RegExp) =>
  me.page.getByRole("main").getByRole("link", { name }).first().click();
const verdict = (me: Visitor) => region(me, "Preview").getByRole("status").innerText();
const faults = async (me: Visitor) => (await me.page.getByRole("alert").allInnerTexts()).join("\n");

suite(
  "alerts",
  start,
  (self) => {
    const rules = async () => (await self.server.call("alerts")).rules;
    const crash = (host: string) => self.server.ingest([{ host, message: "out of memory" }]);
    const hostsNotified = () => received.map(({ host }) => host);

    self.visit(
      "a search becomes a rule, which fires, leads to its events and can be silenced",
      async (me) => {
        await me.click("Alert on this");
        assert.equal(await field(me, "Query").inputValue(), '"out of memory"');
        await field(me, "Name").fill("OutOfMemory");
        await field(me, "One alert for each").fill("host");
        await field(me, "Check every").fill("1s");
        await field(me, "Repeat every").fill("1h");
        await field(me, "Summary").fill("{{ $labels.host }} ran out of memory");
        await comesToMatch(() => verdict(me), /would not have fired/);
        await me.checkAccessibility("new rule");
        await me.click("Save rule");
        await me.page.getByRole("heading", { name: "OutOfMemory" }).waitFor();
        await eventually(async () => assert.ok((await rules())[0].last_evaluation));

        await crash(HOSTILE);
        const active = region(me, "Active alerts");
        await active.getByText(`${HOSTILE} ran out of memory`).waitFor();
        await becomes(hostsNotified, [HOSTILE]);
        await comesToMatch(() => region(me, "History").innerText(), /Delivered.*to ops.*Matched/s);
        await me.page.getByRole("link", { name: "Alerts 1 firing" }).waitFor();
        await me.checkAccessibility("firing rule");
        await follow(me, "View events");
        await me.finds(1);
        await me.page.goBack();

        await me.click("Silence rule");
        await field(me, "Comment").fill("Known leak");
        await me.page.getByText("This mutes 1 active alert,").waitFor();
        await me.checkAccessibility("silence", POPUP);
        await me.page.getByRole("dialog").getByRole("button", { name: "Silence" }).click();
        await region(me, "Silences").getByText("Known leak").waitFor();
        await crash("muted");
        await active.getByRole("row", { name: /muted.*Silenced/ }).waitFor();
        await becomes(() => me.page.locator(".firing-count").count(), 0);

        await follow(me, "Alerts");
        await comesToMatch(
          () => region(me, "Rules").innerText(),
          /Firing\s+OutOfMemory.*Silenced/s,
        );
        await me.checkAccessibility("rules");
        await follow(me, "History");
        await comesToMatch(() => region(me, "History").innerText(), /Silenced\s+OutOfMemory/);
        await follow(me, "Silences (1)");
        await me.checkAccessibility("silences", "main");
        await me.click("End silence");
        await me.page.getByText("Nothing is silenced").waitFor();
        // A receiver's queue is ordered, so the muted message would have come before this one.
        await crash("loud");
        await becomes(hostsNotified, [HOSTILE, "loud"]);
      },
      { query: '"out of memory" earliest=-15m | head 5' },
    );

    self.visit("a silence is planned for later", async (me) => {
      await me.page.goto(`${self.server.url}/ui/#page=alerts`);
      await follow(me, "OutOfMemory");
      await me.click("Silence rule");
      const day = new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 10);
      await field(me, "Begins").fill(`${day} 22:00Z`);
      await me.page.getByRole("dialog").getByRole("button", { name: "Silence" }).click();
      await region(me, "Silences")
        .getByText(/^From /)
        .waitFor();
      const [{ starts_at }] = (await self.server.call("silences")).silences;
      assert.equal(Date.parse(starts_at), Date.parse(`${day}T22:00Z`));
      await me.click("End silence");
      await becomes(() => self.server.call("silences"), { silences: [] });
    });

    self.visit("a saved search gets a schedule, runs and loses it", async (me) => {
      const { id } = await self.server.call("queries", { name: "Daily", q: "| stats count" });
      const stored = () => self.server.call(`queries/${id}`);
      const dialog = me.page.getByRole("dialog", { name: "Schedule Daily" });
      await me.click("Saved");
      await me.click("Schedule Daily");
      await field(me, "Times").fill("0 25 29 2 *");
      await field(me, "Time zone").fill("Asia/Tokyo");
      await dialog.getByLabel("ops").check();
      await me.click("Save schedule");
      await comesToMatch(() => faults(me), /'25' as its hour/);
      await field(me, "Times").fill("0 8 29 2 *");
      await me.checkAccessibility("schedule", "dialog");
      await me.click("Save schedule");
      await me.button(/^Daily.*0 8 29 2/).waitFor();
      assert.match((await stored()).runs.next, /-02-28T23:00:00/);
      await me.click("Schedule Daily");
      await comesToMatch(() => dialog.innerText(), /Next run.*Last run: Never/s);
      await me.click("Run now");
      await becomes(async () => (await stored()).runs.rows, 1);
      await me.click("Schedule Daily");
      await me.click("Remove schedule");
      await becomes(async () => (await stored()).schedule, undefined);
    });

    self.visit(
      "the preview counts the times that a threshold was crossed",
      async (me) => {
        await me.click("More controls");
        await me.click("Alert on this");
        await becomes(() => field(me, "Value").inputValue(), "count");
        await me.click("Last 24 hours");
        await field(me, "Check every").fill("5m");
        await field(me, "Threshold").fill("10");
        await comesToMatch(() => verdict(me), /fired 3 times in the last 24 hours/);
        await field(me, "Threshold").fill("2");
        await comesToMatch(() => verdict(me), /fired 4 times/);
        await region(me, "Preview").getByRole("slider", { name: "Alerts firing" }).waitFor();
        await me.checkAccessibility("preview");

        await field(me, "Name").fill("Declined");
        await field(me, "Over the last").fill("soon");
        await me.click("Save rule");
        await comesToMatch(() => me.page.getByRole("form").getByRole("alert").innerText(), /soon/);
        await field(me, "Over the last").fill("5m");
        await me.click("Save rule");
        await region(me, "Definition").waitFor();
        const saved = (await rules()).find(({ name }: { name: string }) => name === "Declined");
        assert.deepEqual(
          [saved.expr, saved.window, saved.notify],
          ["declined | stats count by host | where count > 2", "5m", ["ops"]],
        );
      },
      {
        query: "declined | timechart span=1m count by host",
        options: { colorScheme: "dark", viewport: { width: 400, height: 700 } },
      },
    );

    self.visit("every template can be previewed and saved", async (me) => {
      for (const [title, name] of [
        ["Error spike", "ErrorSpike"],
        ["Silent host", "SilentHost"],
        ["New error pattern", "NewErrorPattern"],
      ] as const) {
        await me.page
          .getByRole("banner")
          .getByRole("link", { name: /^Alerts/ })
          .click();
        await follow(me, title);
        await me.click("Last hour");
        // pay-1 has been silent for half an hour, and its error is new. Three errors are no spike.
        const expected =
          name === "ErrorSpike"
            ? /not have fired in the last hour/
            : /would have fired .* last hour/;
        await comesToMatch(() => verdict(me), expected);
        await me.click("Save rule");
        await me.page.getByRole("heading", { name, exact: true }).waitFor();
      }
    });

    self.visit(
      "editing or deleting one rule keeps its group's comments and other rules",
      async (me) => {
        const text = `# Checkout
alerts: shop
interval: 1s
query_offset: 0s
rules:
  - alert: Refunds
    expr: refund | stats count | where count > 100 # agreed with support
    window: 10m
  - alert: Broken
    expr: FROM _audit, main | stats count
`;
        const put = (body: string) =>
          fetch(`${self.server.url}/api/v1/definitions/alerts/shop`, { method: "PUT", body });
        const stored = async () => (await self.server.call("alerts/groups/shop")).text;
        assert.equal((await put(text)).status, 200);
        await self.server.ingest([{ message: "refund" }, { message: "refund" }]);
        await follow(me, "Refunds");
        await me.click("Edit");
        await me.click("Last hour");
        await field(me, "Threshold").fill("1");
        await me.click("YAML");
        const edited = text.replace("> 100", "> 1");
        await becomes(() => field(me, "YAML").inputValue(), edited);
        await field(me, "YAML").fill(edited.replace("window:", "widow:"));
        await comesToMatch(() => faults(me), /ine 8: .*widow/);
        await me.checkAccessibility("YAML", "main");
        await field(me, "YAML").fill(edited);
        await me.click("Save rule");
        await region(me, "Active alerts").getByText("Firing").waitFor();
        assert.equal(await stored(), edited);

        await me.click("Edit");
        await field(me, "Threshold").fill("7");
        await put(`${edited}# Changed elsewhere\n`);
        await me.click("Save rule");
        await comesToMatch(() => faults(me), /Somebody else has changed/);
        await me.click("Cancel");

        await follow(me, "Alerts");
        await me.click(/^Error/);
        await comesToMatch(() => region(me, "Rules").innerText(), /Error\s+Broken.*audit/s);
        await follow(me, "Broken");
        await me.click("Delete");
        await me.checkAccessibility("delete", POPUP);
        await me.click("Delete rule");
        await region(me, "Rules").waitFor();
        assert.match(await stored(), /^# Checkout.*agreed with support/s);
        assert.doesNotMatch(await stored(), /Broken/);
        await follow(me, "Refunds");
        await me.click("Delete");
        await me.click("Delete rule");
        await region(me, "Rules").waitFor();
        assert.ok((await rules()).every(({ group }: { group: string }) => group !== "shop"));
      },
      { address: "#page=alerts" },
    );

    self.visit(
      "a receiver needs an allowed host, and keeps its secret without showing it",
      async (me) => {
        const hosts = [new URL(url).host];
        await me.click("New receiver");
        await field(me, "Name").fill("tickets");
        await field(me, "Type").selectOption("webhook");
        await field(me, "URL").fill(`${url}hidden-path`);
        await me.click("Save receiver");
        await comesToMatch(() => faults(me), /not allowed.*administrator/is);
        await me.checkAccessibility("new receiver", POPUP);
        const allowed = await fetch(`${self.server.url}/api/v1/definitions/allowlist/tickets`, {
          method: "PUT",
          body: JSON.stringify({ allowlist: "tickets", hosts }),
        });
        assert.equal(allowed.status, 200);
        await me.click("Save receiver");

        await me.click("Edit tickets");
        await becomes(() => field(me, "URL").inputValue(), `${url}<secret>`);
        await field(me, "Body template").fill('{"alerts": [{"labels": {"host": {{ .kind }}}}]}');
        await me.click("Save receiver");
        await me.click("Test tickets");
        await eventually(async () => assert.ok(hostsNotified().includes("test")));
        await comesToMatch(() => region(me, "Receivers").innerText(), /tickets.*OK/s);
        await me.checkAccessibility("receivers", "main");

        await me.click("Delete tickets");
        await me.click("Delete receiver");
        await me.page.getByRole("button", { name: "Test tickets" }).waitFor({ state: "detached" });
      },
      { address: "#page=alerts&view=receivers" },
    );
  },
  "#from=-1h",
);
