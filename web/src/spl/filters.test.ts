import assert from "node:assert/strict";
import { test } from "node:test";
import {
  choiceOf,
  filtersOf,
  isChosen,
  withoutTerm,
  withTermInverted,
  withValueToggled,
} from "./filters";
import { rewriteOf } from "./habits";

test("each filter can be removed alone", () => {
  const each = (query: string) => filtersOf(query).map((term) => withoutTerm(query, term));
  assert.deepEqual(each('word a=1 NOT b IN (x, "y z") earliest=-1h'), [
    'word NOT b IN (x, "y z") earliest=-1h',
    "word a=1 earliest=-1h",
  ]);
  assert.deepEqual(each("a=1 AND b>2 AND (c OR d)"), [
    "b>2 AND (c OR d)",
    "a=1 AND (c OR d)",
    "a=1 AND b>2",
  ]);
  assert.deepEqual(each("FROM * | search a=1 | where b > 2 | stats count"), [
    "FROM * | where b > 2 | stats count",
    "FROM * | search a=1 | stats count",
  ]);
  assert.deepEqual(each("a=1 OR b=2 | top c"), ["| top c"]);
  assert.deepEqual(each("NOT word"), [""]);
  for (const query of ["", "words only", "index=x", "| stats count | where count > 1"])
    assert.deepEqual(each(query), []);
  for (const broken of ["a=", "NOT", "a IN (", "a AND", "x (", "| where"])
    assert.ok(each(broken).length <= 1);
});

test("a filter is inverted as a whole, and back", () => {
  const inverted = (query: string) => filtersOf(query).map((term) => withTermInverted(query, term));
  assert.deepEqual(inverted("a=1 NOT b=2"), ["NOT a=1 NOT b=2", "a=1 b=2"]);
  assert.deepEqual(inverted("a=1 OR b=2"), ["NOT (a=1 OR b=2)"]);
  assert.deepEqual(inverted("NOT (a=1 OR b=2)"), ["(a=1 OR b=2)"]);
});

test("an inverted where keeps the events for which it is neither true nor false", () => {
  const inverted = (query: string) => filtersOf(query).map((term) => withTermInverted(query, term));
  for (const [one, other] of [
    ["f(a) and g(b)", "NOT coalesce(f(a) and g(b), false)"],
    ["NOT a OR b", "NOT coalesce(NOT a OR b, false)"],
    ['NOT haspattern(msg, "a OR b")', 'coalesce(haspattern(msg, "a OR b"), true)'],
    ["coalesce(a, b, true)", "NOT coalesce(coalesce(a, b, true), false)"],
  ]) {
    assert.deepEqual(inverted(`| where ${one}`), [`| where ${other}`]);
    assert.deepEqual(inverted(`| where ${other}`), [`| where ${one}`]);
  }
  assert.deepEqual(inverted("| where coalesce(a OR b, true)"), ["| where NOT (a OR b)"]);
  assert.deepEqual(inverted("| ms > 5"), ["| where NOT coalesce(ms > 5, false)"]);
});

test("a ticked value is told from those that a search takes for it", () => {
  const among = ["Bob", "bob", "amy", "007", 7];
  const tick = (query: string, value: string) =>
    withValueToggled(query, { field: "u", value, among });
  const exact = '| where coalesce(tostring(u), "")';
  assert.equal(tick("x", "Bob"), `x ${exact} = "Bob"`);
  assert.equal(tick("x u=AMY | top u", "007"), `x ${exact} IN ("amy", "007") | top u`);
  assert.equal(tick("x u=bob", "bob"), `x ${exact} = "Bob"`);
  assert.equal(tick(tick(tick("x", "Bob"), "amy"), "Bob"), `x ${exact} = "amy"`);
  assert.equal(tick(tick("x", "Bob"), "Bob"), "x");
  const choice = choiceOf(tick("x", "Bob"), "u");
  assert.deepEqual([isChosen(choice, "Bob"), isChosen(choice, "bob")], [true, false]);
});

test("ticked values become a list, and stay text", () => {
  let query = "x | top h";
  const steps = ["a", 'b" *', "a", 'b" *'].map((value) => {
    query = withValueToggled(query, { field: "h", value });
    return query;
  });
  assert.deepEqual(steps, [
    "x h=a | top h",
    'x h IN (a, "b\\" \\*") | top h',
    'x h="b\\" \\*" | top h',
    "x | top h",
  ]);
  assert.ok(isChosen(choiceOf("level=ERROR", "level"), "error"));
  for (const other of ["h=web*", "NOT h=a", "h=a OR b", "h>a"])
    assert.equal(choiceOf(other, "h"), undefined);
});

test("searches in the style of Kibana and Datadog are rewritten", () => {
  for (const [typed, meant] of [
    ["level:error", "level=error"],
    ["level: error", "level=error"],
    ["@http.status:504 -host:web-* | top a", "http.status=504 NOT host=web-* | top a"],
    ['(a:>=5 OR b:"x: y") c:(1 OR 2)', '(a>=5 OR b="x: y") c IN (1, 2)'],
    ["@ms>100 @user=amy", "ms>100 user=amy"],
    ["a:[5 TO 9] b:[1 TO *] _exists_:c", "a>=5 a<=9 b>=1 c=*"],
    ["my-field:1 @version:1", "`my-field`=1 `@version`=1"],
  ] as const)
    assert.equal(rewriteOf(typed, ["level", "@version"])?.query, meant);
  for (const query of [
    "https://a.example/b",
    "10:30",
    '"a:b"',
    "a=b:c",
    "std::sort",
    "error: disk full",
    "C:\\temp",
    "@timestamp>1",
    "| eval a=1",
  ])
    assert.equal(rewriteOf(query, []), null, query);
});
