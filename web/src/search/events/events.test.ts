import assert from "node:assert/strict";
import { test } from "node:test";
import type { Row } from "../../api/values";
import { searchedWords } from "../../spl/pipeline";
import { traceOf } from "../event/trace";
import { rowsOfTree, treeOf } from "../event/tree";
import { lineOf } from "./message";
import { columnsFor, instanceField } from "./origin";

const _time = "2026-12-29T22:29:57.733Z";
const ID = "4bf92f3577b34da6a3ce929d0e0e4736";

test("a text line is shown without the time and level that have their own columns", () => {
  const shown = (_raw: string) => lineOf({ _time, _level: "error", _raw }, [], 100).message;
  for (const prefix of [
    "2026-12-29 22:29:57.733 ERROR ",
    "[2026-12-29T23:29:57,733+01:00] [error] ",
    "2026/12/29 22:29:57 - ERROR - ",
    "Dec 29 22:29:57 ",
    "E1229 22:29:57.733000 ",
    "time=2026-12-29T22:29:57Z level=error ",
    "ERROR 2026-12-29 22:29:57 UTC ",
  ])
    assert.equal(shown(`${prefix}Error reading x`), "Error reading x", prefix);
  assert.equal(
    shown('10.0.0.1 - - [29/Dec/2026:22:29:57 +0000] "GET /" 200'),
    '10.0.0.1 "GET /" 200',
  );
  for (const line of [
    "2026-12-01 08:00:00 was the deadline",
    "Error reading x",
    "2026-12-29 22:29:57 ",
  ])
    assert.equal(shown(line), line);
});

test("a line adds the fields that its text lacks, except those of every event", () => {
  const row = {
    _time,
    _raw: "failed order=7",
    order: 7,
    "http.route": "/pay",
    "k8s.node.name": "n",
  };
  assert.equal(lineOf(row, [], 100).others, " http.route=/pay");
});

test("the values of a ticked field are not searched words", () => {
  assert.deepEqual(searchedWords("a tenant IN (elm, fir) b"), ["a", "b"]);
});

test("columns name the service and the pod or host that the events have", () => {
  const pod = { "service.name": "a", "k8s.pod.name": "a-1", host: "node", _source: "a" };
  assert.deepEqual(columnsFor([pod, pod]), ["service.name", "k8s.pod.name"]);
  assert.deepEqual(columnsFor([{ _source: "a", service: "a", host: "h" }, { _source: "b" }]), [
    "_source",
    "host",
  ]);
  assert.deepEqual(columnsFor([{ _source: "a" }, { _source: "a" }]), []);
  assert.deepEqual(([pod, { host: "h" }, {}] as Row[]).map(instanceField), [
    "k8s.pod.name",
    "host",
    undefined,
  ]);
});

test("a trace id is found under any spelling, and in the text", () => {
  const rows: Row[] = [
    { traceID: ID },
    { "dd.trace_id": ID, request_id: "other-id-1" },
    { traceparent: `00-${ID}-00f067aa0ba902b7-01` },
    { "logging.googleapis.com/trace": `projects/p/traces/${ID}` },
    { _raw: `"POST /cart?trace=${ID} HTTP/1.1"` },
  ];
  for (const row of rows) assert.equal(traceOf(row)?.id, ID);
  const without: Row[] = [
    { trace_id: "0000" },
    { stack_trace: "Error" },
    { trace: "a\nb" },
    { _raw: "trace: starting" },
  ];
  for (const row of without) assert.equal(traceOf(row), null);
});

test("an opened event begins with its message and its stack, a row for each line", () => {
  const rows = rowsOfTree(
    treeOf({ a: 1, _raw: "{}", "err.stack": "E\r\n  at f\n", msg: "failed" }),
    new Set(),
  );
  assert.deepEqual(
    rows.map(({ node, text }) => text || node.label),
    ["msg", "failed", "err.stack", "E", "  at f", "1", "_raw", "{}"],
  );
});
