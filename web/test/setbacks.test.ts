// One failed request, a full storage or another person's change costs no more than it must.
import assert from "node:assert/strict";
import type { Route } from "playwright-core";
import { define } from "./support/admin";
import type { Visitor } from "./support/browser";
import { OPEN, putDashboard, statOf } from "./support/dashboards";
import { becomes, comesToMatch } from "./support/eventually";
import { startServer } from "./support/server";
import { suite } from "./support/suite";

const LEVELS = ["info", "info", "error"];
const RULE =
  "alerts: shop\nrules:\n  - {alert: Refunds, expr: 'refund | stats count | where count > 9'}\n";
const EDIT_RULE = "#page=alerts&name=shop/Refunds&view=edit";

async function start() {
  const server = await startServer();
  await server.ingest(LEVELS.map((level, i) => ({ level, message: `refund of ${i + 7} coins` })));
  await define(server, RULE);
  return server;
}

/** Cuts off the requests whose address or body matches, until the function that it gives is called. */
async function cutOff(me: Visitor, wanted: RegExp) {
  let isCut = true;
  await me.page.route("**/api/v1/**", (route) => {
    const request = route.request();
    return isCut && wanted.test(request.url() + request.postData())
      ? route.abort()
      : route.fallback();
  });
  return () => {
    isCut = false;
  };
}

suite("setbacks", start, (self) => {
  const open = (me: Visitor, address: string) => me.page.goto(`${self.server.url}/ui/${address}`);
  const { visit } = self;

  async function tryAgain(me: Visitor, mend: () => void) {
    await me.button("Try again").waitFor();
    mend();
    await me.click("Try again");
    await becomes(() => me.button("Try again").count(), 0);
  }

  visit("a dashboard loads although a saved search cannot be explained", async (me) => {
    await self.server.call("queries", { name: "errors", q: "level=error | stats count" });
    const panels =
      "[{title: All, query: '| stats count'}, {title: Bad, query: '| savedsearch errors'}]";
    await putDashboard(self.server, "both", `dashboard: both\npanels: ${panels}`);
    await cutOff(me, /query\/explain/);
    await open(me, `${OPEN}both`);
    await becomes(() => statOf(me, "All"), LEVELS.length);
    await becomes(() => statOf(me, "Bad"), 1);
  });

  visit("a draft that the browser cannot store is pointed out and guarded", async (me) => {
    const asksFirst = () =>
      me.page.evaluate(() => !dispatchEvent(new Event("beforeunload", { cancelable: true })));
    await me.editor.fill("short");
    assert.equal(await asksFirst(), false);
    await me.page.evaluate(() => {
      for (let size = 2 ** 23; size >= 1; size /= 2)
        try {
          sessionStorage.setItem("filler", (sessionStorage.filler ?? "") + "x".repeat(size));
        } catch {
          // Half as much may still fit.
        }
    });
    await me.editor.fill("a longer thought");
    await becomes(asksFirst, true);
    await me.page.getByRole("link", { name: "Alerts", exact: true }).click();
    await me.page.getByRole("main").getByText("cannot store your draft").waitFor();
    await me.page.evaluate(() => sessionStorage.removeItem("filler"));
    await me.page.goBack();
    await me.editor.fill("room again");
    await becomes(asksFirst, false);
  });

  visit("a rule that failed to load for editing can be tried again", async (me) => {
    const mend = await cutOff(me, /alerts\/groups\/shop/);
    await open(me, EDIT_RULE);
    await tryAgain(me, mend);
    await becomes(() => me.page.getByLabel("Threshold", { exact: true }).inputValue(), "9");
  });

  visit("what changed can be tried again", async (me) => {
    await me.finds(LEVELS.length);
    const mend = await cutOff(me, /max\(_time\) AS last/);
    await me.click("What changed?");
    await tryAgain(me, mend);
    await me.page.getByText("No clear change in errors").waitFor();
  });

  visit("the preview of a new field can be tried again", async (me) => {
    await me.finds(LEVELS.length);
    const mend = await cutOff(me, /_hits/);
    await me.events
      .first()
      .locator(".message")
      .evaluate((message) => {
        const walker = document.createTreeWalker(message, NodeFilter.SHOW_TEXT);
        while (walker.nextNode() && !/\d/.test(walker.currentNode.nodeValue ?? ""));
        const text = walker.currentNode as Text;
        const at = text.data.search(/\d/);
        getSelection()?.setBaseAndExtent(text, at, text, at + 1);
        for (const type of ["pointerup", "mouseup"])
          message.dispatchEvent(new PointerEvent(type, { bubbles: true }));
      });
    await me.click("Make a field");
    await tryAgain(me, mend);
    await comesToMatch(() => me.page.getByRole("dialog").innerText(), /Matches 3 of 3 events/);
  });

  for (const team of ["", "shop"])
    visit(
      `Delete spares an unseen version of a saved search of ${team || "no team"}`,
      async (me) => {
        if (team) await define(self.server, `role: ${team}\nteam: ${team}\ncan: [read, edit]\n`);
        const name = "a/b ü";
        const { id } = await self.server.call(`queries${team && `?team=${team}`}`, {
          name,
          q: "first",
        });
        const change = async (q: string) => {
          const call = {
            method: "PUT",
            body: JSON.stringify({ q }),
            headers: { Connection: "close" },
          };
          assert.ok((await fetch(`${self.server.url}/api/v1/queries/${id}`, call)).ok);
        };
        const remove = async (shown: string) => {
          await me.button(RegExp(`^${name}.*${shown}`)).waitFor();
          await me.click(`Delete ${name}`);
          await me.click("Delete for everyone");
        };
        await me.click("Saved");
        await me.button(`Delete ${name}`).waitFor();
        await change("second");
        await remove("first");
        // The next change comes after the page has compared, just before it deletes.
        let hasOvertaken = false;
        await me.page.route("**/api/v1/**", async (route: Route) => {
          if (route.request().method() === "DELETE" && !hasOvertaken) {
            hasOvertaken = true;
            await change("third");
          }
          await route.fallback();
        });
        await remove("second");
        await remove("third");
        await becomes(
          async () => JSON.stringify(await self.server.call("queries")).includes(id),
          false,
        );
      },
    );
});
