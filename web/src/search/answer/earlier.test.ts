import assert from "node:assert/strict";
import { test } from "node:test";
import type { Result } from "../../api/search";
import { drillOf } from "./drill";
import { isMisaligned, shiftFor, shiftMs } from "./earlier";
import { shapeOf, tableOf } from "./shape";

const at = (minutes: number) => new Date(Date.UTC(2026, 0, 15, 10, minutes)).toISOString();

function drawn(query: string, columns: string[], rows: unknown[][]) {
  const result = { type: "aggregate", columns, rows, has_more: false } as Result;
  const table = tableOf(result);
  return { table, shape: shapeOf(result, table, query) };
}

test("each series has its earlier one, also one that has ended, and leads to its own time", () => {
  const query = "| timechart span=5m avg(ms) by pod | compare 1h";
  const { table, shape } = drawn(
    query,
    ["_time", "a", "b", "previous_a", "change_a", "previous_b", "change_b", "state"],
    [
      [at(5), 3, null, 1, 2, 7, null, "up"],
      [at(0), null, null, 2, null, 8, null, "gone"],
    ],
  );
  assert.ok(shape.kind === "time");
  assert.deepEqual(
    shape.data.series.map(({ name, values }) => [name, values]),
    [
      ["a", [null, 3]],
      ["1h earlier: a", [2, 1]],
      ["b", [null, null]],
      ["1h earlier: b", [8, 7]],
    ],
  );
  const range = { from: Date.parse(at(5)), to: Date.parse(at(10)) };
  const drill = drillOf(query, table, shape);
  const target = { q: "pod=b ms=*", range, earlierMs: 3_600_000 };
  assert.deepEqual(drill?.point(range, "1h earlier: b"), target);
  assert.deepEqual(drill?.cell(table.rows[0] ?? {}, "previous_b"), target);
  assert.deepEqual(drill?.cell(table.rows[0] ?? {}, "change_b"), { q: target.q, range });
});

test("a series that one period counts under OTHER is not drawn as zero there", () => {
  const names = ["a", "OTHER", "b"];
  const { shape } = drawn(
    "| timechart span=5m count by pod | compare 1h",
    [
      "_time",
      ...names,
      ...names.flatMap((name) => [`previous_${name}`, `change_${name}`]),
      "state",
    ],
    [0, 5].map((minutes) => [at(minutes), 9, 8, 0, 0, 9, 7, 1, 9, -9, "up"]),
  );
  assert.ok(shape.kind === "time");
  assert.deepEqual(
    shape.data.series.map(({ name }) => name),
    ["a", "OTHER", "1h earlier: OTHER"],
  );
});

test("periods whose buckets do not coincide are a table, as is a comparison without time", () => {
  const added = ["count", "previous_count", "change_count", "state"];
  const { table, shape } = drawn(
    "| timechart span=5m count | compare 7m",
    ["_time", ...added],
    [
      [at(0), 4, 0, 4, "new"],
      [at(5), 4, 0, 4, "new"],
      [at(2), 0, 3, -3, "gone"],
    ],
  );
  assert.deepEqual([shape.kind, isMisaligned(table, "7m")], ["table", true]);
  const totals = drawn(
    "| stats count by pod | compare 1h",
    ["pod", ...added],
    [["a", 1, 1, 0, "same"]],
  );
  assert.deepEqual([totals.shape.kind, isMisaligned(totals.table, "1h")], ["table", false]);
});

test("a shift is rounded up to whole buckets", () => {
  assert.deepEqual(
    [shiftFor(3_600_000, 60_000), shiftFor(1_520_000, 300_000), shiftFor(1, 86_400_000)],
    ["1h", "30m", "1d"],
  );
  assert.deepEqual(["1h30m", "2days"].map(shiftMs), [5_400_000, 0]);
});
