import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { settingsOf, withSetting } from "./text";

test("changing a setting keeps the others and the comments", () => {
  const text = "# finance\nindex: 007\nretention: 7y # by law\ngroup_by: [a, b]\n";
  assert.equal(withSetting(text, "retention", "8y"), text.replace("7y", "8y"));
  assert.equal(withSetting(text, "group_by", null), text.replace(/group_by.*\n/, ""));
  assert.equal(settingsOf(text).text("index"), "007");
});

test("what is typed into a setting stays one value", () => {
  for (const start of ["", '{"where": "x"}'])
    for (const value of ["*", "null", "~", "a: b", "a #b", "x\ncan: [admin]", '"', "[a]", "&a"]) {
      const text = withSetting(withSetting(start, "where", value), "hide", [value]);
      assert.deepEqual(parse(text), { where: value, hide: [value] });
      assert.deepEqual(settingsOf(text).list("hide"), [value]);
    }
});

test("an alias is read, and keeps its value when the anchor changes", () => {
  const text = "groups: &both [a]\nindexes: *both\n";
  assert.deepEqual(settingsOf(text).list("indexes"), ["a"]);
  assert.deepEqual(parse(withSetting(text, "groups", ["b"])), { groups: ["b"], indexes: ["a"] });
});

test("a text that is no definition has a problem", () => {
  assert.equal(settingsOf("a: 1\na: 2\n").faultyLine, 2);
  for (const text of ["- a", "word", "a: [", "a: 1\n---\nb: 2"]) {
    assert.notEqual(settingsOf(text).problem, "");
    assert.equal(settingsOf(text).text("role"), "");
  }
});
