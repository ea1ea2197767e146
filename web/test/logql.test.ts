// LogQL in the search page and in dashboards.
import assert from "node:assert/strict";
import { OPEN, panelOf, putDashboard } from "./support/dashboards";
import { becomes, comesToMatch } from "./support/eventually";
import { type Server, startServer } from "./support/server";
import { suite } from "./support/suite";

async function push(server: Server, pod: string, lines: string[]) {
  const values = lines.map((line, i) => [`${Date.now() - 120_000 + i}000000`, line]);
  const response = await fetch(`${server.url}/loki/api/v1/push`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ streams: [{ stream: { app: "web", pod }, values }] }),
  });
  assert.equal(response.status, 204);
}

async function startWithPods() {
  const server = await startServer();
  await push(server, "a", ["level=error msg=failed", "level=info msg=served"]);
  await push(server, 'b"', ["level=error msg=failed"]);
  return server;
}

suite("logql", startWithPods, (self) => {
  self.visit(
    "LogQL runs, narrows, tails and charts, and only its own tools are offered",
    async (me) => {
      await me.click("Run it as LogQL");
      await me.finds(2);
      assert.match(await me.page.evaluate(() => location.hash), /dialect=logql/);
      for (const name of ["Patterns", "Alert on this"])
        assert.equal(await me.button(name).count(), 0);

      await me.page.locator(".field[title=pod]").click();
      await me.page.locator(".value", { hasText: 'b"' }).hover();
      await me.click('Include pod b"');
      await me.finds(1);
      assert.equal(await me.editor.innerText(), '{app="web"} |= "failed" | pod="b\\""');

      await me.click("Live");
      await push(self.server, 'b"', ["level=error msg=failed again=yes"]);
      await comesToMatch(me.firstEvent, /again/);
      await me.click("Live");

      await me.editor.fill('{app="web"} | json | ]');
      await me.press("Enter");
      await becomes(() => me.editor.locator(".fault").innerText(), "]");
      await me.run('sum by (pod) (count_over_time({app="web"}[5m]))');
      await me.page.locator(".series-chart canvas").waitFor();
      await me.finds(4);
    },
    { address: `#${new URLSearchParams({ q: '{app="web"} |= "failed"' })}` },
  );

  self.visit(
    "a dashboard in LogQL fills in its variables, also for the search page",
    async (me) => {
      const panels = [{ title: "Lines", query: '{pod="$pod"}' }];
      const spec = { dashboard: "pods", dialect: "logql", variables: { pod: "a" }, panels };
      await putDashboard(self.server, "pods", JSON.stringify({ ...spec, filters: ["app"] }));
      await me.page.goto(`${self.server.url}/ui/${OPEN}pods`);
      await panelOf(me, "Lines")
        .getByRole("link", { name: /served/ })
        .click();
      await me.finds(2);
      await becomes(() => me.editor.innerText(), '{pod="a"}');
    },
  );
});
