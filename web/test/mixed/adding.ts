// The page that says how to send events.
import assert from "node:assert/strict";
import { comesToMatch } from "../support/eventually";
import type { Suite } from "../support/suite";

export function addingTests({ visit }: Suite) {
  visit(
    "Add data has a snippet that works, and leads to the event that it sends",
    async (me) => {
      const snippet = () => me.page.locator("pre").innerText();
      await me.page.getByText("Waiting for new events").waitFor();
      const [, url = "", body] = /^curl (\S+) \\\s+-d '(.*)'$/.exec(await snippet()) ?? [];
      const headers = { "X-Index": "greetings" };
      assert.equal((await fetch(url, { method: "POST", body, headers })).status, 200);
      await me.click("Fluent Bit");
      await comesToMatch(snippet, new RegExp(`Port +${new URL(url).port}`));
      await me.checkAccessibility("add data", "main");
      await me.page.getByRole("link", { name: "1 new event in greetings" }).click();
      await comesToMatch(me.firstEvent, /hello/);
    },
    { address: "#page=add-data" },
  );
}
