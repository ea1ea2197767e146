import assert from "node:assert/strict";
import { test } from "node:test";
import { indexWarning } from "./index_warning";
import { TEMPLATES } from "./templates";

const indexesWith = (inMain: number) => [
  { name: "main", event_count: inMain },
  { name: "web-1", event_count: null },
];

test("a rule is warned of an empty index, and of reading main by default", () => {
  assert.match(indexWarning("error", "", indexesWith(0)), /reads main, which has no events/);
  assert.match(indexWarning("FROM main, wbe", "", indexesWith(1)), /reads wbe, which/);
  assert.match(indexWarning("error", "", indexesWith(1)), /only the index main/);
  for (const q of ["", "FROM main", "index=web-*", "FROM _usage", "| inputlookup t", "`macro`"])
    assert.equal(indexWarning(q, "", indexesWith(1)), "", q);
});

test("templates read all indexes", () => {
  for (const { rule } of TEMPLATES) assert.ok(rule.query?.startsWith("FROM * |"));
});
