import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ALL_STREAMS,
  isLabel,
  isLogQuery,
  logsOf,
  soughtTexts,
  tokenizeLogql,
  withLabelFilter,
  withLogqlVariables,
  withoutLinesLike,
  withStage,
} from "./logql";

test("LogQL has colours, and strings and comments hide what is in them", () => {
  const kinds = tokenizeLogql('sum by (a) (rate({b="#"} |= `\\` | json [5m])) # "')
    .filter(({ kind }) => kind !== "punctuation")
    .map(({ kind, text }) => `${kind} ${text}`);
  assert.deepEqual(kinds, [
    ...["function sum", "keyword by", "field a", "function rate", "field b", "operator ="],
    ...['string "#"', "operator |=", "string `\\`", "command json", "number 5m", 'comment # "'],
  ]);
});

test("a log query is told from a metric query", () => {
  for (const query of ["", "# rate(", '{a="[1m]"}', '({a="b"} | json)'])
    assert.ok(isLogQuery(query), query);
  for (const query of ['rate({a="b"}[1m])', "vector(1)", "1 + 1"])
    assert.ok(!isLogQuery(query), query);
});

test("the lines behind a metric query are those of its first log query", () => {
  for (const [query, logs] of Object.entries({
    'sum(rate({a="b"} |= "x" [1h30m] offset 1d)) / sum(rate({c="d"}[1m]))': '{a="b"} |= "x"',
    'rate({a="b"}[1m] offset -5m | logfmt --strict | n > 1)': '{a="b"} | logfmt --strict | n > 1',
    'avg_over_time({a="b"} | json | unwrap bytes(n) | __error__="" [1m])': '{a="b"} | json',
    '({a="b"} # why\n | (x="1" or y="2"))': '{a="b"} | (x="1" or y="2")',
    "vector(1)": ALL_STREAMS,
  }))
    assert.equal(logsOf(query), logs);
});

test("a stage goes behind each log query, and only once", () => {
  const query = 'sum(rate({a="b"}[1m])) / sum_over_time({c="d"} | json | unwrap n [1m]) # end';
  const narrowed = withStage(query, '|= "x"');
  assert.equal(
    narrowed,
    'sum(rate({a="b"} |= "x"[1m])) / sum_over_time({c="d"} | json |= "x" | unwrap n [1m]) # end',
  );
  assert.equal(withStage(narrowed, '|= "x"'), narrowed);
  assert.equal(withStage(" ", "| json"), `${ALL_STREAMS} | json`);
});

test("clicked values stay text", () => {
  const q = '{a="b"}';
  assert.deepEqual(
    [
      withLabelFilter(q, { field: "n", value: 7 }),
      withLabelFilter(q, { field: "n", value: null, exclude: true }),
      withLabelFilter(q, { field: "n", value: '"} or `\\\n\ud800' }),
      withLabelFilter(q, { field: "n", value: "a.b", isCut: true }),
      withLabelFilter(q, { field: "_raw", value: "x", exclude: true }),
      withoutLinesLike(q, ["took (", " ms)", ""]),
    ].map((each) => each.slice(q.length + 1)),
    [
      '| n="7"',
      '| n!=""',
      '| n="\\"} or `\\\\\\n\ufffd"',
      '| n=~"(?s)a\\\\.b.*"',
      '!= "x"',
      '!~ "took \\\\(.* ms\\\\)"',
    ],
  );
  assert.deepEqual(["app", "__error__", "_1st", "_time", "a.b"].filter(isLabel), [
    "app",
    "__error__",
    "_1st",
  ]);
});

test("only what lines must contain is marked in them", () =>
  assert.deepEqual(soughtTexts('{a="b"} |= "x \\"y" != "z" |= `\\d` |= ""'), ['x "y', "\\d"]));

test("a dashboard's variables stay inside their strings", () => {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: LogQL's own syntax
  const query = 'rate({a="${v}s", b=~"x$|$other"} |= `\\$v` | n > $n [$v]) # $n';
  assert.equal(
    withLogqlVariables(query, { v: '"`', n: 5 }),
    'rate({a="\\"`s", b=~"x$|$other"} |= "\\\\\\"`" | n > 5 [$v]) # $n',
  );
});
