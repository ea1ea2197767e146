import assert from "node:assert/strict";
import { test } from "node:test";
import type { Value } from "../../api/values";
import { drillOf } from "./drill";
import { shapeOf, tableOf } from "./shape";

const [T0, T1] = ["2026-01-15T10:00:00Z", "2026-01-15T10:05:00Z"];
const BUCKET = { from: Date.parse(T0), to: Date.parse(T1) };

function answer(query: string, columns: string[], ...rows: Value[][]) {
  const result = { type: "aggregate" as const, columns, rows, has_more: false };
  const table = tableOf(result);
  const shape = shapeOf(result, table, query);
  const drill = drillOf(query, table, shape);
  return { shape, drill, cell: (column: string) => drill?.cell(table.rows[0] ?? {}, column).q };
}

test("only counts and sums of one kind are stacked", () => {
  const isStacked = (query: string) => {
    const { shape } = answer(query, ["_time", "a", "b"], [T0, 1, 2], [T1, 1, null]);
    return shape.kind === "time" && !shape.data.overlaid;
  };
  for (const query of ["| timechart count by x", "e | timechart span=5m sum(n) AS n by x | head 9"])
    assert.ok(isStacked(query), query);
  for (const query of [
    "| timechart p95(ms) by x",
    "| timechart dc(user) by x",
    "| timechart count AS a, sum(n) AS b",
    "| timechart count by x | eval b=a/2",
  ])
    assert.ok(!isStacked(query), query);
});

test("two keys, two measures and a time with a key are drawn", () => {
  const bars = (...given: Parameters<typeof answer>) => {
    const { shape } = answer(...given);
    return shape.kind === "bars" && [shape.keys, shape.measures, shape.isStacked];
  };
  assert.deepEqual(bars("| stats count by h, s", ["h", "s", "count"], ["a", 200, 1]), [
    ["h", "s"],
    ["count"],
    false,
  ]);
  assert.deepEqual(bars("| stats count, avg(ms) by s", ["s", "count", "avg(ms)"], [200, 1, 2]), [
    ["s"],
    ["count", "avg(ms)"],
    false,
  ]);
  assert.deepEqual(bars("| chart count over s by m", ["s", "GET", "PUT"], [200, 1, 2]), [
    ["s"],
    ["GET", "PUT"],
    true,
  ]);
  assert.equal(
    answer("| stats max(ms), count", ["max(ms)", "count"], [5, 1]).shape.kind,
    "numbers",
  );
  const query = "e | bin _time span=5m | stats count by _time, h";
  const { shape, drill } = answer(query, ["_time", "h", "count"], [T0, "a", 1], [T1, "b", 2]);
  assert.deepEqual(shape.kind === "time" && shape.data.series.map(({ values }) => values), [
    [1, 0],
    [0, 2],
  ]);
  assert.deepEqual(drill?.point(BUCKET, "b"), { q: "e | search h=b", range: BUCKET });
});

test("a cell leads to the events that it counted", () => {
  const both = answer(
    "e | stats count, count(eval(ms > 5)) AS slow, avg(ms) by h, s | rename h AS host | sort -count",
    ["host", "s", "count", "slow", "avg(ms)"],
    ['a" | b', null, 2, 1, 3],
  );
  const group = 'e h="a\\" | b" NOT s=*';
  assert.deepEqual(["host", "count", "slow", "avg(ms)"].map(both.cell), [
    group,
    group,
    `${group} | where ms > 5`,
    `${group} ms=*`,
  ]);
  assert.equal(
    answer("| top 3 u by h", ["h", "u", "count", "percent"], ["a", "b", 1, 5]).cell("u"),
    "h=a u=b",
  );
  assert.equal(
    answer("| stats count by lower(u) AS l", ["l", "count"], ["b", 1]).cell("l"),
    "* | eval _key1=lower(u) | search _key1=b",
  );
  assert.equal(
    answer("e | dedup u | stats count by h", ["h", "count"], ["a", 1]).cell("h"),
    "e | dedup u | search h=a",
  );
  assert.equal(answer("e | table h, u", ["h", "u"], ["a", "b"]).cell("u"), "e u=b");
  assert.equal(answer("| table h, u", ["h", "u"], ["a", "b"]).cell("u"), "u=b");
});

test("a point leads to its bucket and its series", () => {
  const columns = ["_time", "a", "NULL", "OTHER"];
  const { drill } = answer(
    "e earliest=-1h | timechart count by h",
    columns,
    [T0, 1, 2, 3],
    [T1, 1, 2, 3],
  );
  assert.deepEqual(drill?.point(BUCKET, "a"), { q: "e h=a", range: BUCKET });
  assert.deepEqual(
    [undefined, "NULL", "OTHER"].map((name) => drill?.point(BUCKET, name).q),
    ["e", "e NOT h=*", "e h=* NOT h=a"],
  );
  const two = answer(
    "| timechart count, max(n) by h",
    ["_time", "count: a", "max(n): a"],
    [T0, 1, 2],
  );
  assert.equal(two.drill?.point(BUCKET, "max(n): a").q, "h=a n=*");
});

test("a value that is spelled like NULL or OTHER leads to its own events", () => {
  const targets = (options: string, names: string[]) => {
    const query = `e | timechart ${options} count by h`;
    const { drill } = answer(query, ["_time", ...names], [T0, 1, 2, 3], [T1, 1, 2, 3]);
    return names.map((name) => drill?.point(BUCKET, name).q);
  };
  assert.deepEqual(targets("", ["OTHER (value)", "NULL", "OTHER"]), [
    "e h=OTHER",
    "e NOT h=*",
    "e h=* NOT h=OTHER",
  ]);
  assert.deepEqual(targets('nullstr="a" otherstr=b', ["a (value)", "a", "b"]), [
    "e h=a",
    "e NOT h=*",
    "e h=* NOT h=a",
  ]);
  assert.deepEqual(targets("", ["NULL (value)", "OTHER (value)", "a"]), [
    'e h="NULL"',
    'e h="OTHER (value)"',
    "e h=a",
  ]);
  assert.deepEqual(targets("usenull=f useother=false", ["NULL", "NULL (value)", "OTHER"]), [
    'e h="NULL"',
    'e h="NULL (value)"',
    "e h=OTHER",
  ]);
});

test("rows with the key NULL and rows without a key are two series", () => {
  const { shape, drill } = answer(
    "e | bin _time span=5m | stats count by _time, h",
    ["_time", "h", "count"],
    [T0, null, 1],
    [T0, "NULL", 2],
    [T1, "NULL", 3],
  );
  assert.deepEqual(
    shape.kind === "time" &&
      shape.data.series.map(({ name, values }) => [values, drill?.point(BUCKET, name).q]),
    [
      [[1, 0], "e | search NOT h=*"],
      [[2, 3], 'e | search h="NULL"'],
    ],
  );
});

test("a single bucket is as long as its span", () => {
  const { drill } = answer(
    "| bin _time span=5m | stats count by _time",
    ["_time", "count"],
    [T0, 1],
  );
  assert.deepEqual(drill?.cell({ _time: T0 }, "count"), { q: "*", range: BUCKET });
  assert.equal(answer("| timechart values(h)", ["_time", "values(h)"], [T0, "a"]).drill, null);
});

test("a result that no longer names its events leads nowhere", () => {
  for (const query of [
    "| stats count by h | stats count by count",
    "| stats count by h | eval h=upper(h)",
    "| stats count by h, u | fields h, count",
    "| transaction h | stats count by h",
    "| patterns",
  ])
    assert.equal(answer(query, ["h", "count"], ["a", 1]).drill, null, query);
});
