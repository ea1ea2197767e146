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
  assert.deepEqual(inverted("| where f(a) and g(b)"), ["| where NOT (f(a) and g(b))"]);
  assert.deepEqual(inverted('| where NOT haspattern(msg, "a OR b")'), [
    '| where haspattern(msg, "a OR b")',
  ]);
});

test("ticked values become a list, and stay text", () => {
  let query = "x | top h";
  const steps = ["a", 'b" *', "a", 'b" *'].map((value) => {
    query = withValueToggled(query, "h", value);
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
