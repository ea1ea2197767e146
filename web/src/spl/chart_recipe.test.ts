import assert from "node:assert/strict";
import { test } from "node:test";
import { COUNT_OVER_TIME, recipeOf, withRecipe } from "./chart_recipe";

test("a recipe is read back from its query, whatever the fields are called", () => {
  for (const field of ["", "ms", "a | b", "by"])
    for (const split of ["", "count", "k8s.pod", "x y"])
      for (const span of ["", "5m"]) {
        const recipe = {
          aggregates: field ? "avg,p95" : "count",
          field,
          conversion: field && split ? "toseconds" : "",
          split,
          overTime: span !== "",
          span,
          shift: span && split ? "90m" : "",
        };
        const query = withRecipe("error | eval a=1 | top host", recipe);
        assert.match(query, /^error \| eval a=1 \| (stats|timechart) /);
        assert.deepEqual(recipeOf(query), recipe, query);
      }
});

test("a chart counts the events that the list shows", () => {
  for (const [list, counted] of [
    ["a | sort -ms | where ms>8", "a | where ms>8"],
    ["a | dedup host", "a | dedup host"],
    ["a | sort -ms | head 5 | table ms", "a | sort -ms | head 5"],
  ] as const)
    assert.equal(withRecipe(list, COUNT_OVER_TIME), `${counted} | timechart count`);
});

test("a query that says more has no recipe", () => {
  for (const query of [
    "error",
    "| top host",
    "| dedup a | stats count",
    "| stats count by a, b",
    "| stats avg(a), max(b)",
    "| stats count by a | head 3",
    "| timechart limit=3 count by a",
    "| stats count | compare 1h",
    "| timechart count | compare 1h by a",
    "| stats avg(toseconds(a)), max(a)",
  ])
    assert.equal(recipeOf(query), null, query);
});
