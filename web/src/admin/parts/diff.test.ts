import assert from "node:assert/strict";
import { test } from "node:test";
import { diffEvents } from "./diff";

test("events differ in their fields, whatever their names and types", () => {
  const lines = diffEvents(
    { _raw: "x", n: 1, same: 2 },
    { _raw: "x", n: "1", same: 2, constructor: true },
  );
  assert.deepEqual(
    lines.map((line) => line.join("")),
    [" x", "+constructor = true", "-n = 1", '+n = "1"'],
  );
  assert.deepEqual(diffEvents({ _raw: "x", n: 1 }, null), [["-", "x"]]);
});
