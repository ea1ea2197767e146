// The page and the engine agree on an event's error, service and message.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Row } from "../../src/api/values";
import {
  INNER_MESSAGE_FIELDS,
  MESSAGE_FIELDS,
  SERVICE_FIELDS,
  STATUS_FIELDS,
} from "../../src/search/events/common_fields";
import { isError, messageOf } from "../../src/search/events/message";
import { serviceOf } from "../../src/search/events/origin";
import { becomes } from "../support/eventually";
import type { Server } from "../support/server";
import { at } from "../support/shop";
import type { Suite } from "../support/suite";

function engineList(name: string): string[] {
  const header = readFileSync(
    `${process.env.PAGE_TEST_ROOT}/src/data/event/common_fields.h`,
    "utf8",
  );
  return JSON.parse(`[${new RegExp(`${name} =[^{]*\\{([^}]*)`).exec(header)?.[1]}]`);
}

/** Each with a few fields of each list. */
function variedEvents(count: number): object[] {
  let seed = 1;
  const pick = <T>(values: T[]) => {
    seed = (seed * 48271) % 2147483647;
    return values[seed % values.length] as T;
  };
  const some = (names: string[], values: () => unknown[]) =>
    Object.fromEntries(
      Array.from({ length: pick([0, 1, 2]) }, () => [pick(names), pick(values())]),
    );
  const inner = () =>
    JSON.stringify(some(MESSAGE_FIELDS.slice(0, -1), () => ["in", "", 7, { a: 1 }]));
  return Array.from({ length: count }, () => ({
    time: at(-300),
    ...some(["level", "severity"], () => ["info", "ERROR", "crit", 40, "odd"]),
    ...some(STATUS_FIELDS, () => [200, 499, 500, "503", 599.5, 600, "5xx", true]),
    ...some(SERVICE_FIELDS.slice(0, -1), () => ["a", "b", "", 7]),
    ...some(MESSAGE_FIELDS.slice(0, -1), () => ["text", "", 5, "{cut", inner(), inner()]),
  }));
}

export async function sendGatewayLogs(server: Server) {
  const requests = [200, 503, 200, 404].map((status, i) => ({
    time: at(i - 300),
    message: JSON.stringify({
      level: "info",
      status,
      msg: status > 500 ? "no upstream" : "served",
    }),
  }));
  await server.ingest(requests, { "X-Index": "gateway" });
}

export function commonFieldTests(self: Suite) {
  self.visit(
    "a 5xx response is an error, and JSON in a message shows its own message",
    async (me) => {
      const texts = (part: string) => () => me.events.locator(part).allTextContents();
      await becomes(texts(".level"), ["info", "info", "5xx", "info"]);
      assert.equal((await texts(".message")())[2], "no upstream status=503");
      await me.click(/^info/);
      await me.finds(3);
      await me.page.goBack();
      await me.click(/^5xx/);
      await me.finds(1);
      await me.page.goBack();
      await me.click("Patterns");
      await me.page.getByText("no upstream").first().click();
      await me.finds(1);
    },
    { address: `#in=gateway&from=${at(-600)}&to=${at(0)}` },
  );
  self.visit("the page tells errors, services and messages as the engine does", async () => {
    assert.deepEqual(SERVICE_FIELDS, [...engineList("kServiceFields"), "_source"]);
    assert.deepEqual(MESSAGE_FIELDS, [...engineList("kMessageFields"), "_raw"]);
    assert.deepEqual(INNER_MESSAGE_FIELDS, engineList("kInnerMessageFields"));
    assert.deepEqual(STATUS_FIELDS, engineList("kStatusFields"));
    await self.server.ingest(variedEvents(2000), { "X-Index": "varied" });
    const q =
      "FROM varied | eval _level=_level, e=_error, s=tostring(_service), m=tostring(_message)";
    const { events } = await self.server.call("query", { q, limit: 2000 });
    assert.equal(events.length, 2000);
    for (const row of events as Row[])
      assert.deepEqual(
        [isError(row), serviceOf(row), messageOf(row)],
        [row.e, row.s ?? "", row.m],
        JSON.stringify(row),
      );
  });
}
