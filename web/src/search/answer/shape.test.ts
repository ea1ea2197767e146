import assert from "node:assert/strict";
import { test } from "node:test";
import type { Result } from "../../api/search";
import { shapeOf, tableOf } from "./shape";

test("of too many series, the largest are drawn and the rest counted", () => {
  const time = "2026-01-15T10:00:00Z";
  const pods = Array.from({ length: 35 }, (_, i) => `pod-${10 + i}`);
  for (const [query, columns, rows] of [
    ["| timechart count by pod", ["_time", ...pods], [[time, ...pods.keys()]]],
    [
      "| stats count by _time, pod",
      ["_time", "pod", "count"],
      pods.map((pod, i) => [time, pod, i]),
    ],
  ]) {
    const result = { type: "aggregate", columns, rows, has_more: false } as Result;
    const shape = shapeOf(result, tableOf(result), String(query));
    assert.ok(shape.kind === "time");
    assert.deepEqual(
      shape.data.series.map(({ name }) => name),
      pods.slice(5),
    );
    assert.equal(shape.data.omitted, 5);
  }
});
