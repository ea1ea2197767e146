import assert from "node:assert/strict";
import { test } from "node:test";
import { gistOf } from "./gist";

test("a pattern begins with what it says", () => {
  for (const start of ["", "E<*> <time> <*> a.go:<*>] ", "<time> ERROR a.B#<*> TraceID: <*> "])
    assert.equal(gistOf(`${start}<*> disks failed`), "<*> disks failed");
  assert.equal(gistOf(`${"x".repeat(100)} [IOException: no disk] x`), "no disk ← IOException");
});
