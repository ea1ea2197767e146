import assert from "node:assert/strict";
import { test } from "node:test";
import { matchesQuery } from "./pipeline";
import { commandsLeftOut, nearestRowWise } from "./row_wise";

test("the matches of a search include the filters behind a sort, unless that drops rows", () => {
  for (const [query, matches] of [
    ["", "*"],
    ["a | sort -ms | where ms>8 | stats count", "a | where ms>8"],
    ["| sort ms | reverse | where b", "* | where b"],
    ["a | sort 5 ms | where b", "a"],
    ["a | sort limit=5 ms | where b", "a"],
    ["a | dedup host | where b", "a"],
    ["| makeresults | where b", "*"],
  ] as const)
    assert.equal(matchesQuery(query), matches, query);
});

test("the nearest search for a tail keeps the filters that need no dropped command", () => {
  for (const [query, nearest, ...leftOut] of [
    ["a | dedup host | where b | head 3", "a | where b", "dedup host", "head 3"],
    ["a | eventstats count | where count>1", "a", "eventstats count", "where count>1"],
  ] as const) {
    assert.equal(nearestRowWise(query), nearest);
    assert.deepEqual(commandsLeftOut(query, nearest), leftOut);
  }
});
