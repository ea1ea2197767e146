// Takes the picture at the top of the README: scripts/picture.
import { join } from "node:path";
import { launchBrowser, Visitor } from "./support/browser";
import { startDemoServer } from "./support/demo";
import { ROOT } from "./support/server";

const [browser, server] = await Promise.all([launchBrowser(), startDemoServer()]);
const options = { colorScheme: "dark", viewport: { width: 1280, height: 540 } } as const;
const me = await Visitor.arrive(browser, `${server.url}/ui/#in=*&tab=changes`, options);
await me.page.getByText("pool size changed").first().waitFor();
await me.settle();
await me.page.screenshot({ path: join(ROOT, "docs/page.png") });
await Promise.all([browser.close(), server.kill()]);
