import assert from "node:assert/strict";
import { test } from "node:test";
import { groupsOf } from "./ranking";

const ROWS = [
  { group: 1, field: "status", value: 504, selected: 40, others: 1 },
  { group: 1, field: "ms", value: 3000, selected: 40, others: 1 },
  { group: 1, field: "level", value: "error", selected: 40, others: 1 },
  { group: 2, field: "host", value: "b", selected: 0, others: 25 },
  { group: 2, field: "host", value: "c", selected: 0, others: 2 },
];

test("rows become groups in the engine's order, without the fields that have a median", () => {
  const fields = groupsOf(ROWS, true, ["ms"]).map((group) => group.fields);
  assert.deepEqual(fields, [["status", "level"], ["host"]]);
});

test("an absent value is gone whatever its share, but only from a time range", () => {
  const gone = (isOfTime: boolean) =>
    groupsOf(ROWS, isOfTime, [])
      .flatMap(({ values }) => values)
      .filter(({ isGone }) => isGone)
      .map(({ value }) => value);
  assert.deepEqual(gone(true), ["b", "c"]);
  assert.deepEqual(gone(false), []);
});
