import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { draftFrom, merged, NO_GROUP, textOf } from "./rule_draft";

const rule = (alert: string, more = {}) => ({
  alert,
  expr: `${alert.length} | stats count`,
  ...more,
});
const group = (revision: number, ...rules: object[]) => ({
  revision,
  text: JSON.stringify({ alerts: "shop", rules }),
});
const begun = draftFrom(group(1, rule("A"), rule("B")), "B");
const draft = { ...begun, form: { ...begun.form, repeat: "9h" } };

function rulesAfter(now: typeof NO_GROUP) {
  const both = merged(draft, now);
  assert.ok(both);
  assert.equal(both.base.revision, now.revision);
  return parse(textOf(both)).rules;
}

test("a form's edits join somebody else's, wherever the rule has gone", () => {
  const mine = { repeat: "9h" };
  assert.deepEqual(rulesAfter(group(2, rule("B", { for: "5m" }), rule("C"))), [
    rule("B", { for: "5m", ...mine }),
    rule("C"),
  ]);
  assert.deepEqual(rulesAfter(group(2, rule("A"), rule("C"))), [rule("A"), rule("C", mine)]);
});

test("a deleted rule comes back alone", () => {
  const mine = rule("B", { repeat: "9h" });
  assert.deepEqual(rulesAfter(group(2, rule("A", { for: "5m" }))), [
    rule("A", { for: "5m" }),
    mine,
  ]);
  assert.deepEqual(rulesAfter(NO_GROUP), [mine]);
});

test("edits of the YAML are not merged", () => {
  const now = group(2, rule("A"));
  assert.equal(merged({ ...draft, isYaml: true }, now), null);
  assert.equal(merged({ ...draft, text: `${draft.text}\n# mine` }, now), null);
});
