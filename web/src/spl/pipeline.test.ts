// A click changes a query where a person would, and text from logs never becomes part of its syntax.
import assert from "node:assert/strict";
import { test } from "node:test";
import { expectedAt, offsetOfByte } from "./cursor";
import {
  endsInCounts,
  eventsQuery,
  givesEvents,
  keepsTimeOrder,
  madeFields,
  optionOf,
  piped,
  searchedWords,
  withFieldRenamed,
  withFilter,
  withJsonFilter,
  withoutLevel,
  withoutTimeOptions,
} from "./pipeline";

test("a filter goes behind the commands that choose events", () => {
  for (const [before, after] of [
    ["", "h=a"],
    ["*", "h=a"],
    ["FROM * | search *", "FROM * | search h=a"],
    ["error", "error h=a"],
    ["error h=a", "error h=a"],
    ["a OR b", "a OR b | search h=a"],
    ["(a OR b) c | head 3", "(a OR b) c h=a | head 3"],
    ["| stats count", "h=a | stats count"],
    ["stats count by x", "h=a | stats count by x"],
    ['"a | b" | rex "(?<h>.|x)" | top h', '"a | b" | rex "(?<h>.|x)" | search h=a | top h'],
    ["FROM web | table x", "FROM web | search h=a | table x"],
    ["error -- why | not", "error h=a -- why | not"],
    [
      "$a = FROM main | head 1; FROM $a | top x",
      "$a = FROM main | head 1; FROM $a | search h=a | top x",
    ],
    ["it's | stats count", "it's h=a | stats count"],
  ] as const)
    assert.equal(withFilter(before, { field: "h", value: "a" }), after);
});

test("names and values are quoted", () => {
  const term = (field: string, value: string | null, exclude = false) =>
    withFilter("", { field, value, exclude });
  assert.equal(term("a `b", 'x" | y*\\'), '`a \\`b`="x\\" | y\\*\\\\"');
  assert.equal(term("not", "OR", true), 'NOT `not`="OR"');
  assert.equal(term("a", ""), 'a=""');
  assert.equal(term("a", null), "NOT a=*");
  assert.match(term("index", "x"), /^\| where /);
});

test("what a query gives", () => {
  assert.equal(eventsQuery("a | eval x=1 | stats count | where count>1"), "a | eval x=1");
  assert.equal(eventsQuery("| top x"), "*");
  assert.equal(piped("a -- note", "head 1"), "a | head 1");
  assert.deepEqual(
    ["a | sort x", "a | table x", "table", "| join x [ stats count ]"].map(givesEvents),
    [true, false, true, true],
  );
  assert.deepEqual(["a | eval x=1", "| eval _time=0", "| head 5"].map(keepsTimeOrder), [
    true,
    false,
    false,
  ]);
  assert.equal(optionOf('a earliest="-1d" | eval latest=1', "earliest"), "-1d");
  assert.equal(optionOf("| eval latest=1", "latest"), undefined);
});

test("a time range is taken out of a query", () => {
  const queries = [
    "a earliest=-1h b",
    "earliest=-2h latest=-1h | top x",
    "FROM w | search latest=now",
    "| eval latest=1",
  ];
  assert.deepEqual(queries.map(withoutTimeOptions), [
    "a b",
    "* | top x",
    "FROM w | search *",
    "| eval latest=1",
  ]);
});

test("only words that are looked for are marked", () => {
  assert.deepEqual(searchedWords('a*b "c d" NOT e f=g NOT (h OR i) 504 | where j="k"'), [
    "a",
    "b",
    "c d",
    "504",
  ]);
});

test("completion knows where the cursor is", () => {
  assert.deepEqual(expectedAt("a | st"), { kind: "command", from: 4 });
  assert.deepEqual(expectedAt('`a b`="x'), {
    kind: "value",
    from: 6,
    field: "a b",
    fieldFrom: 0,
    isSearch: true,
  });
  assert.deepEqual(expectedAt("| sort -cou"), { kind: "name", from: 8, command: "sort" });
  assert.deepEqual(expectedAt('"a | st'), { kind: "nothing" });
  assert.deepEqual(madeFields('| rex "(?<u>.)" | eval a=if(b=1,2,3) | stats count, avg(a) AS c'), [
    "u",
    "a",
    "count",
    "c",
  ]);
  assert.equal(offsetOfByte("é😀 x", 7), 4);
});

test("a plain level is taken out, and one that is part of more stays", () => {
  assert.equal(withoutLevel("host=a _level=error"), "host=a");
  assert.equal(withoutLevel("_error=true host=a"), "host=a");
  assert.equal(withoutLevel("level=error | eval a=1"), "* | eval a=1");
  for (const query of ["NOT level=debug", "level=error OR status=500", "(level=a b) c"])
    assert.equal(withoutLevel(query), query);
});

test("a field is renamed wherever it is no value", () => {
  assert.equal(
    withFieldRenamed('lv=lv "lv" | stats count by lv', "lv", "a b"),
    '`a b`=lv "lv" | stats count by `a b`',
  );
});

test("a value inside JSON is found by its path, or by its name where no path can say it", () => {
  assert.equal(
    withJsonFilter("a", { field: "cart", value: 1 }, [null, "item", "id"]),
    'a | where json_extract(cart, "[*].item.id") = 1',
  );
  assert.equal(
    withJsonFilter("a", { field: "cart", value: '"*', exclude: true }, ["id"]),
    'a | where NOT coalesce(json_extract(cart, "id") = "\\"*", false)',
  );
  assert.equal(
    withJsonFilter("a", { field: "cart", value: 1 }, ['x"é']),
    'a | where json_extract(cart, "x\\"é") = 1',
  );
  assert.match(withJsonFilter("a", { field: "cart", value: 1 }, ["x.y"]), /where match\(cart, /);
});

test("only a chart of counts is known to be 0 where no events are", () => {
  assert.ok(endsInCounts("a | timechart span=1m count by host"));
  assert.ok(endsInCounts("| timechart count()"));
  assert.ok(!endsInCounts("a | head 500 | timechart count"));
  for (const query of ["| timechart count, avg(ms)", "| timechart count | head 3", "count"])
    assert.ok(!endsInCounts(query), query);
});
