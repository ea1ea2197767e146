// With many events, Services samples its patterns, and Explain says what a search will read.
import assert from "node:assert/strict";
import { comesToMatch, eventually } from "./support/eventually";
import { startServer } from "./support/server";
import { at } from "./support/shop";
import { suite } from "./support/suite";

const TIMES = `from=${at(0)}&to=${at(3600)}`;

async function start() {
  const server = await startServer();
  const event = (seconds: number, message: string) => ({
    time: at(seconds),
    service: "cart",
    message,
  });
  for (let part = -3600; part < 3600; part += 1800)
    await server.ingest(
      Array.from({ length: 54_000 }, (_, n) => ({
        ...event(
          part + Math.floor(n / 30),
          part > 0 && n % 100 === 0 ? "disk is full" : "added an item",
        ),
        ms: (n * n) % 99_991,
      })),
    );
  await server.ingest([event(3300, "certificate has expired")]);
  await server.call("cluster/flush", "");
  return server;
}

suite(
  "long ranges",
  start,
  (self) => {
    self.visit(
      "Services counts from summaries, samples its patterns, and reads everything on request",
      async (me) => {
        const card = async () =>
          (await me.page.locator(".service").innerText()).replace(/\s+/g, " ");
        const volume = me.page.waitForRequest((request) =>
          /_failed/.test(request.postData() ?? ""),
        );
        await me.page.goto(`${self.server.url}/ui/#page=services&${TIMES}`);
        await comesToMatch(card, /108,001 events .*New in the sample since .*disk is full$/);
        await me.checkAccessibility("sampled services", ".services");
        await me.click("Read all events");
        await comesToMatch(card, /New since .*1 time certificate has expired$/);
        assert.equal(await me.page.getByText("Patterns come from a sample").count(), 0);
        const { q, from, to, tz } = (await volume).postDataJSON();
        const plan = await self.server.call(
          `query/explain?${new URLSearchParams({ q, from, to, tz, analyze: "true" })}`,
        );
        assert.ok(plan.execution.meta.stats.segments_summarized > 0);
      },
    );

    self.visit("Explain describes the typed search without running it", async (me) => {
      const dialog = me.page.getByRole("dialog", { name: "What this search will read" });
      await me.finds(108_001);
      for (const [q, expected] of [
        [
          "| stats count by service",
          /Answered from summaries\s+Stored\s+[\d.]+ [KM]B in \d+ segment/,
        ],
        ["", /Answered from summaries/],
        ["unheardof", /Index lookup.*Indexed terms\s+"?unheardof/s],
        ["NOT item", /Full scan.*The index cannot look up NOT.*Shorten the time range/s],
        ["| staats", /Unknown command/],
      ] as const) {
        // An editor that has just got the focus can restore its own selection, and keep its text.
        await eventually(async () => {
          await me.editor.fill(q);
          assert.equal((await me.query()).replace(/^Words, .*/s, ""), q);
        });
        await me.click("Explain");
        await comesToMatch(() => dialog.innerText(), expected);
        await me.checkAccessibility("explain", "dialog");
        await me.press("Escape");
        await dialog.waitFor({ state: "detached" });
      }
      await me.finds(108_001);
    });
  },
  `#in=*&${TIMES}`,
);
