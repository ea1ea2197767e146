// Reading events of mixed formats: traces, stack traces, columns, patterns and downloads.
import assert from "node:assert/strict";
import { becomes, comesToMatch, eventually } from "../support/eventually";
import { OTLP_TRACE, PODS, REQUESTS, ROOT_CAUSE, requests, THE_SHOP } from "../support/shop";
import type { Suite } from "../support/suite";

const FAILED = requests(({ fails }) => fails);

export function readingTests({ visit }: Suite) {
  const shop = (query: string) => ({ address: THE_SHOP, query });

  visit(
    "a stack trace comes first and whole, scrolled to the hit, in a panel that resizes",
    async (me) => {
      assert.match(
        await me.events.first().locator(".message").innerText(),
        /^\[exec-1\] ChargeService/,
      );
      assert.equal(await me.notice(), "");
      await me.events.first().click();
      const values = me.panel.getByRole("region", { name: "Values" });
      await eventually(async () => {
        const [hit, frame] = [
          await values.locator("mark").boundingBox(),
          await values.boundingBox(),
        ];
        assert.ok(hit && frame && hit.y > frame.y && hit.y + hit.height <= frame.y + frame.height);
      });
      assert.equal(await values.locator(".cause").innerText(), ROOT_CAUSE);
      await me.checkAccessibility("stack trace", ".event");
      const width = async () => Math.round((await me.panel.boundingBox())?.width ?? 0);
      const edge = me.page.getByRole("separator", { name: "Panel width" });
      await edge.hover();
      await me.page.mouse.down();
      await me.page.mouse.move(480, 400);
      await me.page.mouse.up();
      await becomes(width, 720);
      await edge.press("ArrowRight");
      await becomes(width, 660);
      await values.evaluate((list) => list.scrollTo(0, 0));
      await comesToMatch(() => values.innerText(), /^_raw\s[\s\S]*charge failed/);

      await me.click("Follow trace");
      await becomes(
        async () =>
          (await me.page.locator("button.service-lane > :first-child").allInnerTexts()).sort(),
        ["checkout", "inventory", "nginx", "payments"],
      );
      await me.click("Open as a search");
      await me.finds(4);
      const sources = await me.events.locator(".column").allInnerTexts();
      assert.deepEqual(sources.sort(), ["checkout", "inventory", "nginx", "payments"]);
    },
    shop("FROM shop | search SSLHandshakeException"),
  );

  visit(
    "OTLP events show their service and pod, and their surroundings stay in the pod",
    async (me) => {
      const columns = () => me.events.locator(".column").allInnerTexts();
      await becomes(columns, PODS.flatMap((pod) => [pod, pod.slice(0, -2)]).reverse());
      await me.events.first().click();
      await me.click("Around this event");
      const pods = () =>
        me.page.getByRole("dialog").locator(".line .column:nth-of-type(3)").allInnerTexts();
      await becomes(pods, ["stock-1", "stock-1", "stock-1"]);
      await me.page.getByLabel("Only stock-1").uncheck();
      await becomes(async () => (await pods()).length, 6);
    },
    shop(`FROM otel | search trace_id=${OTLP_TRACE}`),
  );

  visit(
    "the list turns to oldest first and pages on, and a CSV has the columns shown",
    async (me) => {
      await me.click("Time, newest first");
      await comesToMatch(me.firstEvent, new RegExp(REQUESTS[0]?.trace ?? "none"));
      await me.page.getByRole("listbox").focus();
      await eventually(async () => {
        await me.press("End");
        const last = me.events.last();
        assert.equal(await last.getAttribute("aria-posinset"), String(REQUESTS.length));
        assert.match(await last.innerText(), new RegExp(REQUESTS.at(-1)?.trace ?? "none"));
      });
      await me.click(/^tenant/);
      await me.click("Column");
      const [header, ...lines] = (await me.download("Shown columns as CSV"))
        .trimEnd()
        .split("\r\n");
      assert.equal(header, "\ufeff_time,_level,tenant,message");
      assert.deepEqual(
        lines.map((line) => line.replace(/^[^,]*,/, "")),
        REQUESTS.map(({ fails, tenant }) => `${fails ? "error" : "info"},${tenant},request done`),
      );
    },
    shop("FROM shop | search _source=checkout"),
  );

  visit(
    "patterns have a level and a service, wrap, and are what their tab downloads",
    async (me) => {
      await me.click("Patterns");
      const failed = me.page.locator(".pattern-row", { hasText: "charge failed" });
      await comesToMatch(
        () => failed.innerText(),
        new RegExp(`^${FAILED}\\s[\\s\\S]*error\\s+payments`),
      );
      await me.click("Wrap");
      await eventually(async () => assert.ok(((await failed.boundingBox())?.height ?? 0) > 40));
      await me.checkAccessibility("wrapped patterns", ".results");
      const rows = (await me.download("Patterns as NDJSON"))
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line));
      assert.deepEqual(
        rows.map(({ count }) => count),
        [900, 900, 900 - FAILED, FAILED],
      );
      assert.match(rows[3].pattern, /charge failed/);
    },
    shop("FROM shop"),
  );
}
