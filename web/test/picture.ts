// Takes the picture at the top of the README: scripts/picture.
import { join } from "node:path";
import { launchBrowser, Visitor } from "./support/browser";
import { ferryLogs } from "./support/ferries";
import { ROOT, startServer } from "./support/server";

const [browser, server] = await Promise.all([launchBrowser(), startServer()]);
// The outage goes on.
const logs = [...ferryLogs(90_000, Date.now() + 18 * 60_000)].filter(
  ({ time }) => Date.parse(time) < Date.now() + 120_000,
);
await server.ingest(logs, { "X-Source": "ferries" });
const options = { colorScheme: "dark", viewport: { width: 1360, height: 700 } } as const;
const me = await Visitor.arrive(browser, `${server.url}/ui/#from=-40m`, options);
await me.run('service=booking OR "timed out"');
await me.click(/^release/);
await me.page.getByRole("listbox").focus();
await me.events.filter({ hasText: "timed out" }).nth(2).click();
const edge = me.page.getByRole("separator", { name: "Panel width" });
for (let step = 0; step < 2; step += 1) await edge.press("ArrowRight");
await edge.blur();
await me.page.mouse.move(0, 0);
await me.settle();
await me.page.screenshot({ path: join(ROOT, "docs/page.png") });
await Promise.all([browser.close(), server.kill()]);
