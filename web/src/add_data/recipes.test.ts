import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { RECIPES, snippetOf } from "./recipes";

test("each line of a recipe is in its page of the guide", () => {
  for (const recipe of RECIPES.filter(({ guide }) => guide)) {
    const guide = readFileSync(`${process.env.PAGE_TEST_ROOT}/docs/guide/${recipe.guide}`, "utf8");
    for (const line of snippetOf(recipe, "http://lynxdb:3100", true).split("\n"))
      assert.ok(guide.includes(`\n${line}`), `${recipe.guide} lacks: ${line}`);
  }
});

test("a snippet has this server's address, and a key only if it needs one", () => {
  const url = "https://example.com/logs";
  for (const recipe of RECIPES.filter(({ keyPlace }) => keyPlace)) {
    assert.match(
      snippetOf(recipe, url, false),
      /https:\/\/example.com\/logs|example.com\s+Port +443\s+Path +\/logs\s+tls +On/,
    );
    assert.doesNotMatch(snippetOf(recipe, url, false), /key|secret|3100/i);
    assert.match(snippetOf(recipe, url, true), /LYNXDB_KEY|SECRET/);
  }
});
