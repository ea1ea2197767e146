// What the page shows is current or is marked, and a verdict covers everything that it speaks of.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { Admin, define } from "./support/admin";
import type { Visitor } from "./support/browser";
import { becomes, comesToMatch, eventually } from "./support/eventually";
import { startServer } from "./support/server";
import { suite } from "./support/suite";

const MINUTE = 60_000;
const DAY = 1440 * MINUTE;
const START = Math.floor(Date.now() / 1000) * 1000;
const ago = (ms: number) => new Date(START - ms).toISOString();
const clock = (ms: number) => ago(ms).slice(11, 19);
const LAST_HOUR = `from=${ago(60 * MINUTE)}&to=${ago(0)}`;

/** An event every two seconds, from and to so many minutes ago. */
const steady = (from: number, to: number, fields: (i: number) => object) =>
  Array.from({ length: 30 * (from - to) }, (_, i) => ({
    time: ago(from * MINUTE - 2000 * i),
    level: "info",
    ...fields(i),
  }));

interface Notified {
  status: string;
  fingerprint: string;
}
const received: Notified[] = [];

async function start() {
  const webhook = createServer(async (request, response) => {
    const { alerts } = (await json(request)) as { alerts: Notified[] };
    received.push(...alerts.map(({ status, fingerprint }) => ({ status, fingerprint })));
    response.end();
  });
  await once(webhook.listen(0, "127.0.0.1").unref(), "listening");
  const url = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`;
  const server = await startServer({ alerts: { receivers: { ops: { type: "webhook", url } } } });
  await server.ingest(
    [
      ...steady(60, 0, () => ({ service: "web", message: "page served" })),
      ...steady(60, 20, () => ({ service: "mailer", message: "mail sent" })),
      { time: ago(20 * MINUTE + 5000), service: "deploy", message: "scaled mailer to zero" },
    ],
    { "X-Index": "stopping" },
  );
  return server;
}

const leads = (me: Visitor) => me.page.getByRole("region", { name: "Leads" }).innerText();

suite("what is shown is true", start, (self) => {
  const visit = (me: Visitor, address: string) => me.startOver(`${self.server.url}/ui/#${address}`);
  const setRetention = async (index: string, retention: string) => {
    const url = `${self.server.url}/api/v1/indexes/${index}`;
    const response = await fetch(url, { method: "PUT", body: JSON.stringify({ retention }) });
    assert.ok(response.ok, await response.text());
  };
  /** 88 events that are 30 days old, and 12 of today. */
  const fillFor90Days = async (index: string) => {
    await setRetention(index, "90d");
    for (const events of [
      Array(88).fill({ time: ago(30 * DAY) }),
      Array(12).fill({ time: ago(0) }),
    ]) {
      await self.server.ingest(events, { "X-Index": index });
      await self.server.call("cluster/flush", "");
    }
  };
  const retention = async () => (await self.server.call("status")).retention;

  self.visit(
    "a service that went silent has an onset, with leads from other services",
    async (me) => {
      const card = me.page.locator(".service", { hasText: "Silent since" });
      await card.getByRole("button", { name: "What changed?" }).click();
      const stop = clock(20 * MINUTE + 2000);
      await comesToMatch(() => leads(me), RegExp(`^Volume fell in mailer at [^\\n]*${stop}`));
      assert.match(await leads(me), /deploy\s+scaled mailer to zero/);

      await visit(me, `in=stopping&q=service%3Dmailer&tab=changes&${LAST_HOUR}`);
      await me.page.getByText(RegExp(`These events stop at .*${stop}`)).waitFor();
      await me.click("See what changed in other events then");
      await comesToMatch(() => leads(me), /^Volume fell in mailer/);
    },
    { address: `#page=services&in=stopping&${LAST_HOUR}` },
  );

  self.visit("an incident whose traffic has ended is not ongoing", async (me) => {
    const shop = steady(140, 20, (i) => ({
      service: "shop",
      message: "sold",
      duration_ms: (i < 2700 ? 20 : 900) + (i % 7),
    }));
    const other = steady(140, 0, () => ({ service: "web", message: "page served" }));
    await self.server.ingest([...shop, ...other], { "X-Index": "ended" });
    const ending = RegExp(`^Latency rose[^\\n]*, until [^\\n]*${clock(20 * MINUTE + 2000)}`);
    // The other service goes on, or else all events stop.
    for (const q of ["*", "service%3Dshop"]) {
      await visit(me, `in=ended&q=${q}&tab=changes&from=-24h`);
      await comesToMatch(() => leads(me), ending);
    }
  });

  self.visit("the verdict on a long request covers all of its events", async (me) => {
    const events = Array.from({ length: 1200 }, (_, i) => ({
      time: ago(MINUTE - 10 * i),
      trace_id: "5eed5eed5eed5eed",
      service: i < 1100 ? "web" : "ledger",
      level: i === 1100 ? "error" : "info",
    }));
    await self.server.ingest(events, { "X-Index": "long" });
    await visit(me, "request=5eed5eed5eed5eed&request_at=all");
    await comesToMatch(
      () => me.page.locator(".request-facts").innerText(),
      /^1,200 events from 2 services in 11\.990 s.*First error in ledger, after 11\.000 s/,
    );
  });

  self.visit("a renamed rule keeps its alert, its silence and its history", async (me) => {
    const admin = new Admin(me);
    const rule = async () => (await self.server.call("alerts")).rules[0];
    const group = (name: string, threshold: number) =>
      `alerts: mail\ninterval: 1s\nquery_offset: 0s\nrules:\n- alert: ${name}\n  window: 1d\n  notify: [ops]\n` +
      `  expr: FROM stopping | stats count | where count > ${threshold}\n`;
    await define(self.server, group("Old", 1));
    await becomes(() => received.length, 1);
    // A message whose delivery is not stored yet would be sent again under the new name.
    await eventually(async () => {
      const { history } = await self.server.call("alerts/history?rule=Old");
      assert.ok(history.some(({ event }: { event: string }) => event === "delivered"));
    });
    await self.server.call("silences", { rule: "Old", group: "mail", for: "1h" });
    const [{ since }] = (await rule()).alerts;

    await visit(me, "page=alerts&name=mail/Old&view=edit");
    await admin.fill({ Name: "New", Threshold: "2" });
    await me.click("Save rule");
    await me.page.getByRole("heading", { name: "New" }).waitFor();
    await admin.lists("History", /Firing value 3001/);
    const savedAt = Date.now();
    await eventually(async () => assert.ok(Date.parse((await rule()).last_evaluation) > savedAt));
    const { name, expr, alerts } = await rule();
    assert.match(expr, /count > 2$/);
    assert.deepEqual([name, alerts[0].since, alerts[0].silenced], ["New", since, true]);

    // Messages keep their order, so any false one would come before this recovery.
    await define(self.server, group("New", 1e6));
    await eventually(() => assert.equal(received.at(-1)?.status, "resolved"));
    const fingerprint = received[0]?.fingerprint;
    assert.deepEqual(received, [
      { status: "firing", fingerprint },
      { status: "resolved", fingerprint },
    ]);
  });

  self.visit("a retention that was lowered in steps is restored with one button", async (me) => {
    const admin = new Admin(me);
    await fillFor90Days("web");
    for (const each of ["9d", "6m", "9d"]) await setRetention("web", each);
    assert.match((await retention()).warnings.join(), /before: 7d, of web 90d/);
    await visit(me, "page=admin&view=indexes");
    await admin.lists(
      "Lowered limits",
      /^The retention of web was lowered from 90 days to 9 days\. From .+ on, events older than 9 days will be deleted for good\. This affects 88 events /,
    );
    assert.doesNotMatch(await me.page.locator("main").innerText(), /before: /);
    await me.checkAccessibility("lowered limits", "[aria-label='Lowered limits']");
    await me.click("Restore 90 days for web");
    await admin.table("Lowered limits").waitFor({ state: "detached" });
    const { configured, pending } = await retention();
    assert.deepEqual([configured, pending], ["7d, of web 90d", undefined]);
  });

  self.visit("deleting a lowered policy is not taken for an undo", async (me) => {
    const admin = new Admin(me);
    await fillFor90Days("app");
    await setRetention("app", "1d");
    await visit(me, "page=admin&view=indexes");
    await me.click("Delete index policy app");
    await admin.isTold(/default retention of 7d still deletes 88 events of the index app.* 90d/);
    await admin.answer("Delete");
    await admin.lists("Lowered limits", /app was lowered from 90 days to 7 days.* 88 events /);
    await me.click("Restore 90 days for app");
    await becomes(async () => (await retention()).pending, undefined);
  });

  self.visit(
    "events from the future are found, with a word about zones",
    async (me) => {
      const ahead = (hours: number) =>
        Array.from(
          { length: 10 },
          (_, i) => `${ago(-60 * hours * MINUTE - 1000 * i).slice(0, 19)} up`,
        );
      await me.page.getByText("Waiting for new events…").waitFor();
      await self.server.ingest(ahead(2), { "X-Index": "east", "Content-Type": "text/plain" });
      await me.page.getByText(/in the future.*ingest\.default_timezone/).waitFor();
      await me.page.getByRole("link", { name: "10 new events in east" }).click();
      await me.finds(10);

      // The page has the span of the stored events from before these arrive.
      await visit(me, "in=east&from=all&q=up");
      await me.finds(10);
      await self.server.ingest(ahead(5), { "X-Index": "east", "Content-Type": "text/plain" });
      await me.run("up");
      await me.finds(20);
    },
    { address: "#page=add-data" },
  );

  self.visit(
    "the Cluster page says that it is out of date while its node is frozen",
    async (me) => {
      const note = me.page.getByRole("alert").filter({ hasText: "last known state" });
      await me.page.getByText("The server is up").waitFor();
      self.server.process?.kill("SIGSTOP");
      try {
        await comesToMatch(
          () => note.innerText(),
          /not responding.*last known state, from .*\d:\d\d/,
        );
      } finally {
        self.server.process?.kill("SIGCONT");
      }
      await note.waitFor({ state: "detached" });
    },
    { address: "#page=cluster" },
  );
});
