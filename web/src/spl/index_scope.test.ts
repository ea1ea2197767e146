import assert from "node:assert/strict";
import { test } from "node:test";
import {
  harmlessScope,
  reachOf,
  scopedQuery,
  typedOffset,
  typedQuery,
  withIndexChosen,
  withoutFilters,
} from "./index_scope";
import { looksLikeLogql } from "./logql";

const inWeb = (q: string, dialect = "") => ({ q, dialect, in: "web" });

test("the scope is written into each pipeline that names no index", () => {
  for (const [q, wanted] of Object.entries({
    "a OR b": "FROM web | search a OR b",
    "search a": "FROM web | search a",
    "stats count": "FROM web | stats count",
    "| n > 1": "FROM web | n > 1",
    "from=ana": "FROM web | search from=ana",
    '"index=a"': 'FROM web | search "index=a"',
    "NOT index=a": "FROM web | search NOT index=a",
    "`a b`=1": "FROM web | search `a b`=1",
    "-- note\n```FROM a``` b": "-- note\n```FROM a``` FROM web | search b",
    "a [search index=b]": "FROM web | search a [search index=b]",
    "a | collect index=b": "FROM web | search a | collect index=b",
    "$a = x; $b = FROM b; FROM $a": "$a = FROM web | search x; $b = FROM b; FROM $a",
    "$a = FROM a\n$b = x\nFROM $b": "$a = FROM a\n$b = FROM web | search x\nFROM $b",
    "| multisearch [x] [FROM b]": "| multisearch [FROM web | search x] [FROM b]",
    "| tstats count by host": "| tstats count where index=web by host",
    "| tstats count where a OR b": "| tstats count where index=web (a OR b)",
    "| eventcount | head": "| eventcount index=web | head",
    "x index=a": "FROM * | search x index=a",
    "index=a x OR y": "FROM * | search index=a x OR y",
  })) {
    assert.equal(scopedQuery(inWeb(q)), wanted);
    assert.equal(scopedQuery(inWeb(wanted)), wanted);
    assert.equal(scopedQuery({ ...inWeb(q), in: "" }), q);
  }
  assert.equal(scopedQuery({ ...inWeb("a"), in: 'x" | y' }), 'FROM "x\\" | y" | search a');
});

test("a query that says what it reads is left alone", () => {
  for (const [q, names, dialect] of [
    ['from a, "b-*"[-1d] where x', "a,b-*"],
    ["| from a", "a"],
    ["index=a x", "a"],
    ["(index=a OR index=b) x", "a,b"],
    ["search index IN (a, b)", "a,b"],
    ["x OR y index=a", "a", "splunk"],
    ["(index=a x) OR y", "*", "splunk"],
    ["| tstats count where index=a by x", "a"],
    ["| inputlookup t", ""],
    ["| views", ""],
    ["| dropview mv_a", ""],
    ["| savedsearch s", ""],
    ["`macro` x", ""],
    ['{a="b"}', "*", "logql"],
  ] as const) {
    assert.equal(scopedQuery(inWeb(q, dialect)), q);
    assert.equal(reachOf(inWeb(q, dialect)).names.join(), names, q);
  }
});

test("a query without a scope keeps reading main", () => {
  for (const q of ["", "error", "x index=a", "$a = x; FROM b"]) {
    const search = { q, dialect: "", in: "" };
    assert.equal(harmlessScope(search), "");
    assert.equal(reachOf(search).names[0], "main");
  }
  assert.equal(harmlessScope({ q: "FROM a", dialect: "", in: "" }), "*");
});

test("choosing an index replaces the typed ones, and nothing else", () => {
  assert.deepEqual(
    ["x", "FROM a, b where x", "x (index=a OR index=b) y", "| inputlookup t"].map((q) =>
      withIndexChosen(inWeb(q), "c"),
    ),
    ["x", "FROM c where x", "x index=c y", null],
  );
});

test("the typed text and its positions are found again", () => {
  for (const q of ["error", "| top x", "FROM a | search x"])
    assert.equal(typedQuery(inWeb(scopedQuery(inWeb(q)))), q);
  const search = inWeb("$a = x | one; y | two");
  for (const word of ["$a", "one", "two"])
    assert.equal(typedOffset(search, scopedQuery(search).indexOf(word)), search.q.indexOf(word));
});

test("LogQL is recognised without the server", () => {
  for (const q of ['{a="b"}', 'topk(3, sum by (a) (rate({a=~"b"}[1m])))'])
    assert.ok(looksLikeLogql(q));
  for (const q of ['{"a":"b"}', 'up{a="b"}', 'items{}.a="b"']) assert.ok(!looksLikeLogql(q));
});

test("without its filters, a query keeps its indexes", () => {
  for (const [query, all] of [
    ["level=error | stats count", "*"],
    ["FROM web, db | where ms > 300", "FROM web, db"],
    ["index=web host=a", "FROM web | search *"],
    ["(index=web OR index=db-1) host=a", 'FROM web, "db-1" | search *'],
    ["host=a index IN (web, db)", "FROM web, db | search *"],
    ["NOT index=web host=a", "*"],
    ["`errors` host=a", null],
    ["", null],
    ["* | top host", null],
    ["index=web earliest=-1h", null],
    ["FROM web | search *", null],
  ] as const)
    assert.equal(withoutFilters({ q: query, in: "*", dialect: "" }), all, query);
});

test("the indexes of append, join and union are among those that a search reads", () => {
  for (const [q, names] of [
    ["x | append [FROM a | join id [index=b y]]", "web,a,b"],
    ["FROM a | append [search y]", "a"],
    ["FROM a | union maxout=5 b, c [FROM d]", "a,b,c,d"],
    ["| union a, b", "a,b"],
    ["union station", "web"],
  ] as const)
    assert.equal(reachOf(inWeb(q)).names.join(), names, q);
});
