import assert from "node:assert/strict";
import { test } from "node:test";
import { changeText, reachedMark, sparklineQuery } from "./signals";

test("a threshold counts once it is reached, from either side", () => {
  const names = (thresholds: object) =>
    [-1, 0, 5, 6].map((value) => reachedMark(thresholds, value)?.name).join();
  assert.equal(names({ warn: 0, critical: 6 }), ",warning,warning,critical");
  assert.equal(names({ warn: 5, critical: 0, below: true }), "critical,critical,warning,");
});

test("a sparkline computes the same numbers for each bucket, or is not drawn", () => {
  const of = (query: string) =>
    sparklineQuery({ title: "", width: 1, height: 1, query, sparkline: true });
  assert.equal(
    of("a | stats count, sum(b) AS b | eval r=b/count | table r"),
    "a | timechart fixedrange=true partial=false count, sum(b) AS b | eval r=b/count",
  );
  for (const query of ["a", "| stats count by a | stats count", "| stats count | head 1"])
    assert.equal(of(query), null);
});

test("a change from zero has no percentage", () => {
  assert.deepEqual(
    [changeText(3, 0), changeText(0, 0), changeText(-3, -2)],
    ["Up from 0", "No change", "Down 50% from -2"],
  );
});
