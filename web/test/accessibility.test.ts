// axe on each view of the search page. The other pages are checked where they are tested.
// The tests on mixed logs share this server, in indexes of their own.

import { addingTests } from "./mixed/adding";
import { chartTests } from "./mixed/charts";
import { commonFieldTests, sendGatewayLogs } from "./mixed/common_fields";
import { narrowingTests } from "./mixed/narrowing";
import { podTests, sendPodLogs } from "./mixed/pods";
import { readingTests } from "./mixed/reading";
import { scopeTests } from "./mixed/scope";
import { startFerryServer, THE_HOUR } from "./support/ferries";
import { sendShopLogs } from "./support/shop";
import { suite } from "./support/suite";

const POPUP = "dialog, [role=dialog]";

async function start() {
  const server = await startFerryServer();
  await sendShopLogs(server);
  await sendPodLogs(server);
  await sendGatewayLogs(server);
  return server;
}

suite(
  "accessibility",
  start,
  (self) => {
    const { visit } = self;
    for (const define of [
      readingTests,
      chartTests,
      narrowingTests,
      scopeTests,
      podTests,
      addingTests,
      commonFieldTests,
    ])
      define(self);
    for (const [colorScheme, viewport] of [
      ["light", { width: 1400, height: 560 }],
      // 1280 by 800 at a zoom of 200 %
      ["dark", { width: 640, height: 400 }],
    ] as const)
      visit(
        `axe finds nothing serious: ${colorScheme}, ${viewport.width} wide`,
        async (me) => {
          await me.events.first().click();
          await me.checkAccessibility("event");
          await me.click("Around this event");
          await me.checkAccessibility("surroundings", POPUP);
          await me.press("Escape");
          await me.click("Close the event");
          if (viewport.width < 800) await me.click("Fields");
          await me.click(/^host/);
          await me.checkAccessibility("fields", ".fields");
          if (viewport.width < 800) await me.click("Fields");
          for (const [view, part] of [
            ["Patterns", ".results"],
            ["What changed?", ".results"],
            ["Saved", POPUP],
            ["Shortcuts and help", POPUP],
          ] as const) {
            await me.click(view);
            await me.checkAccessibility(view, part);
            await me.press("Escape");
          }
          for (const query of [
            "| timechart count by level",
            "| top host",
            "| stats count by host, level",
          ]) {
            await me.run(query);
            await me.checkAccessibility(query, ".results");
          }
          await me.page.getByTitle("Time range").click();
          await me.checkAccessibility("time range", POPUP);
        },
        { query: "booking", options: { colorScheme, viewport } },
      );
  },
  THE_HOUR,
);
