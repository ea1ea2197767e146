// A dashboard of the ferry logs, and what a person does with dashboards.
import assert from "node:assert/strict";
import type { Visitor } from "./browser";
import { startFerryServer } from "./ferries";
import type { Server } from "./server";

export const OPEN = "#page=dashboards&name=";

export const FERRIES = `# Kept by the booking team
dashboard: ferries
title: Ferries
since: 6h
filters: [service, route]
variables:
  slow: 100
  zone: {default: UTC, values: [UTC, Atlantis], label: Time zone}
panels:
  - {title: Total, query: '| stats count', width: 3, height: 1}
  - {title: Slow, query: 'ms>$slow | stats count', width: 3, height: 1}
  - {title: Median, query: '| stats median(ms)', unit: ms, width: 3, height: 1}
  - {title: Notes, text: '<b>Call the harbour</b>', width: 3, height: 1}
  - {title: Traffic, query: '| timechart count by level', type: bar, width: 6}
  - {title: Latency, query: '| timechart p95(ms) by service', unit: ms, width: 6}
  - {title: Hosts, query: 'level=error | top host', width: 4}
  - {title: Releases, query: '| stats count, avg(ms) by service, release', width: 4}
  - {title: Volume, query: '| timechart count', type: area, width: 4}
  - {title: Hours, query: '| eval hour=strftime(_time, "%H", $zone) | top hour', width: 3}
  - {title: Nothing, query: 'level=fatal | top host', width: 3}
  - {title: Errors, query: 'level=error | head 20', width: 6}
`;

export async function putDashboard(server: Server, name: string, body: string) {
  const response = await fetch(`${server.url}/api/v1/dashboards/${name}`, { method: "PUT", body });
  assert.equal(response.status, 200, await response.text());
}

export async function startWithDashboard() {
  const server = await startFerryServer();
  await putDashboard(server, "ferries", FERRIES);
  return server;
}

export const panelOf = (me: Visitor, name: string) =>
  me.page.getByRole("main").getByRole("region", { name, exact: true });

export const statOf = async (me: Visitor, name: string) =>
  Number((await panelOf(me, name).locator("dd").innerText()).replaceAll(",", ""));

/** Presses Refresh, and waits until each load has been drawn. */
export const refreshRepeatedly = (me: Visitor, times: number) =>
  me.page.evaluate(async (count) => {
    const frame = () => new Promise(requestAnimationFrame);
    for (let i = 0; i < count; i += 1) {
      document.querySelector<HTMLElement>("[aria-label=Refresh]")?.click();
      do await frame();
      while (document.querySelector(".busy-bar.on"));
    }
  }, times);

/** What stays in the tab after a garbage collection. */
export async function retainedBy(me: Visitor) {
  const session = await me.page.context().newCDPSession(me.page);
  await session.send("HeapProfiler.collectGarbage");
  const { nodes, jsEventListeners } = await session.send("Memory.getDOMCounters");
  const { usedSize } = await session.send("Runtime.getHeapUsage");
  await session.detach();
  return { nodes, listeners: jsEventListeners, bytes: usedSize };
}
