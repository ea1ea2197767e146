// What a newcomer sees after `lynxdb demo`.
import assert from "node:assert/strict";
import { endOfHistory, startDemoServer } from "./support/demo";
import { suite } from "./support/suite";

suite("demo", startDemoServer, (self) => {
  self.visit(
    "it has a day of history, and What changed? finds the deployment",
    async (me) => {
      const endMs = await endOfHistory(self.server);
      const ago = (hours: number) => new Date(endMs - hours * 3_600_000).toISOString();
      const { rows } = await self.server.call("query", { q: "| stats dc(_source)", to: ago(23) });
      assert.deepEqual(rows, [[4]]);
      await me.page.goto(`${self.server.url}/ui/#tab=changes&from=${ago(1)}&to=${ago(0)}`);
      await me.page
        .locator(".results")
        .getByText("pool size changed from 50 to 5")
        .first()
        .waitFor();

      // The tutorial's way. Another service than the first one logs the deployment.
      await me.page.getByRole("link", { name: "Services" }).click();
      await me.settle();
      await me.page.locator(".service").first().getByText("What changed?").click();
      await me.page
        .locator(".results")
        .getByText("pool size changed from 50 to 5")
        .first()
        .waitFor();
    },
    { address: "#page=lookups" },
  );
});
