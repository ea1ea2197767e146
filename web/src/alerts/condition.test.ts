import assert from "node:assert/strict";
import { test } from "node:test";
import { ANY, conditionForSearch, departuresFrom, exprOf, isNumber } from "./condition";

test("a rule keeps every filter of its search, and names what it leaves out", () => {
  for (const [search, rule, said] of [
    ["a | sort -ms | where ms>800", "a | where ms>800", /leaves out sort -ms\.$/],
    ["a | dedup host | where ms>800", "a | dedup host | where ms>800", /^$/],
    ["a | sort ms | lookup t k | where b | head 3", "a | lookup t k | where b", /ms \| head 3\.$/],
    ["a | sort 3 ms | where b", "a | sort 3 ms | where b", /^$/],
    ["a | sort ms | dedup k | sort k", "a | sort ms | dedup k", /leaves out sort k\.$/],
    ["a earliest=-1h | timechart count", "a | stats count", /time range.*timechart\.$/],
  ] as const) {
    assert.equal(conditionForSearch(search).query, rule);
    assert.match(departuresFrom(search).join(" "), said);
  }
});

test("only a number is written as a threshold", () => {
  for (const good of ["0", " 10 ", "-2.5", ".5"]) assert.ok(isNumber(good), good);
  for (const threshold of ["", "ten", "1,000", "1.2.3", "5 OR true"]) {
    assert.ok(!isNumber(threshold), threshold);
    assert.match(exprOf({ ...ANY, test: ">", threshold }), /where count > $/);
  }
});
