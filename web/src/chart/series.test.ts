import assert from "node:assert/strict";
import { test } from "node:test";
import { overRange } from "./series";

test("a chart covers its range, also where no events are", () => {
  const data = { times: [20, 30], stepMs: 10, series: [{ name: "a", colour: "", values: [1, 2] }] };
  const { times, series } = overRange(data, { from: 5, to: 50 }, 0);
  assert.deepEqual(times, [0, 10, 20, 30, 40]);
  assert.deepEqual(series[0]?.values, [0, 0, 1, 2, 0]);
  assert.deepEqual(overRange(data, { from: 20, to: 40 }, null), data);
  assert.equal(overRange(data, { from: 0, to: 1e9 }, null), data);
});
