import assert from "node:assert/strict";
import { test } from "node:test";
import { errorStrip } from "./error_strip";

const stripOf = (counts: Record<string, (number | null)[]>) =>
  errorStrip(Object.entries(counts).map(([name, values]) => ({ name, colour: "", values })))
    ?.values;

test("errors get a strip only where other events dwarf them", () => {
  assert.deepEqual(stripOf({ fatal: [null, 1], error: [2, 8], info: [900, 900] }), [2, 9]);
  assert.equal(stripOf({ error: [2, 8], info: [1, 1] }), undefined);
  assert.equal(stripOf({ info: [1, 1] }), undefined);
});
