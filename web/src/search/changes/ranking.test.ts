import assert from "node:assert/strict";
import { test } from "node:test";
import { rankDifferences } from "./ranking";

const host = (value: string, selected: number, others: number) => ({
  field: "host",
  value,
  selected,
  others,
});

function ranked(rows: ReturnType<typeof host>[], selected: number, others: number) {
  const values = rankDifferences(rows, true, { selected, others })[0]?.values ?? [];
  return values.map(({ value, isGone }) => `${value}${isGone ? " gone" : ""}`);
}

test("a share counts only if enough events are behind it", () => {
  const rows = [host("a", 40, 20), host("b", 10, 0)];
  assert.deepEqual(ranked(rows, 10, 50), []);
  assert.deepEqual(ranked(rows, 1000, 5000), ["b", "a"]);
});

test("a common value that is missing comes first, and one that only made room is left out", () => {
  const rows = [host("a", 40, 25), host("b", 0, 25), host("c", 22, 25)];
  assert.deepEqual(ranked(rows, 1000, 5000), ["b gone", "a"]);
  assert.deepEqual(ranked([host("b", 0, 18)], 500, 50), ["b"]);
});
