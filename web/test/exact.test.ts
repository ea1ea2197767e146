// Counts, ids and limits mean what they say, and stored text replaces nothing unasked.
import assert from "node:assert/strict";
import { Admin, define } from "./support/admin";
import { becomes, comesToMatch } from "./support/eventually";
import { startServer } from "./support/server";
import { suite } from "./support/suite";

const START_MS = Math.floor(Date.now() / 60_000) * 60_000 - 130 * 60_000;
const at = (seconds: number) => new Date(START_MS + 1000 * seconds).toISOString();

/** From minute 40 on, errors begin, and both numbers leave their range by very different amounts. */
const QUEUE = Array.from({ length: 1800 }, (_, i) => {
  const isBad = i >= 1200;
  return {
    time: at(2 * i),
    service: "queue",
    ...(isBad && i % 7 === 0
      ? { level: "error", message: "cannot deliver" }
      : { level: "info", message: "polled" }),
    depth: isBad ? (i % 4 ? 2000 : 400) + (i % 97) : 100 + (i % 47),
    credit: isBad ? (i % 4 ? 20 : 560) + (i % 37) : 1000 + (i % 89),
  };
});

const ID = "req-7f3a91";
const SAME = [ID, `[${ID}]`, `${ID}. Done`, `id%3D${ID}`, `\x1b[0m${ID}`, `\n${ID}`, `--${ID}--`];
const OTHERS = [`${ID}-2`, `${ID}_b`, `${ID}0`, `retry-${ID}`, `${ID}-2 ${ID}0`];

async function start() {
  const server = await startServer({ retention: "0" });
  await server.ingest(QUEUE, { "X-Index": "queue" });
  await server.ingest(
    [...SAME, ...OTHERS].map((id, i) => ({ time: at(i), message: `step ${i} of ${id}` })),
    { "X-Index": "steps" },
  );
  await server.call("queries", { name: "steps", q: "FROM steps | search step | eval a=1" });
  await server.call("queries", { name: "last3", q: "FROM steps | search step | head 3" });
  return server;
}

suite("exact answers", start, (self) => {
  for (const [kind, field, other, side, sign] of [
    ["higher", "depth", "credit", "above", 1],
    ["lower", "credit", "depth", "below", -1],
  ] as const)
    self.visit(
      `a "${kind}" lead opens the events that it counts`,
      async (me) => {
        await me.click("What changed?");
        const lead = me.page.locator(".newcomer", { hasText: RegExp(`${kind}.*${field}`) });
        await comesToMatch(() => lead.innerText(), /\d+ events/);
        const text = await lead.innerText();
        const [, shown, limit] = RegExp(`(\\d+) events ${side} ([\\d.]+)`).exec(text) ?? [];
        const count = QUEUE.filter((event) => sign * (event[field] - Number(limit)) > 0).length;
        assert.equal(Number(shown), count, text);
        await lead.click();
        await me.finds(count);
      },
      // Of two numbers that moved together, only one is a lead.
      { address: `#in=queue&from=${at(0)}&to=${at(3600)}`, query: `* | eval ${other}=0` },
    );

  self.visit(
    "a pasted id does not find one that continues with - or _",
    async (me) => {
      await me.editor.fill(ID);
      await me.press("Enter");
      const timeline = () => me.page.getByRole("dialog").innerText();
      await becomes(
        async () => [...new Set((await timeline()).match(/step \d+/g))],
        SAME.map((_, i) => `step ${i}`),
      );
    },
    { address: "#in=steps&from=-6h" },
  );

  self.visit(
    "Live names the head of a saved search, and follows one without it",
    async (me) => {
      await me.click("Live");
      await comesToMatch(me.notice, /cannot run head 3 in the saved search/);
      await becomes(() => me.events.count(), 3);
      await me.run("| savedsearch steps");
      await me.button("Pause").waitFor();
      await becomes(() => me.events.count(), SAME.length + OTHERS.length);
    },
    { address: "#from=-6h", query: "| savedsearch last3" },
  );

  self.visit(
    "History asks before it replaces typed text, and a retention of 0 reads as forever",
    async (me) => {
      const admin = new Admin(me);
      for (const limits of ["retention: 400d", "retention: 0\nmax_size: 0"])
        await define(self.server, `index: steps\n${limits}\n`);
      await me.click("Refresh");
      await admin.lists("Index policies", /steps from a file forever no limit/);
      await admin.reads(/The default retention is forever\./);

      await me.click("Edit index policy steps");
      await admin.fill({ Retention: "500d" });
      for (const [answer, retention] of [
        ["Keep my edits", "500d"],
        ["Replace", "400d"],
      ] as const) {
        await me.click("History");
        await admin.dialog.getByRole("row", { name: "400d" }).getByRole("button").click();
        await admin.answer(answer);
        await becomes(() => admin.field("Retention").inputValue(), retention);
      }
    },
    { address: "#page=admin&view=indexes" },
  );
});
