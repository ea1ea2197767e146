import assert from "node:assert/strict";
import { test } from "node:test";
import type { Row } from "../../api/values";
import { pastedId, splitAtIds } from "../event/trace";
import { elapsed, lanesOf, stepsOf } from "./lanes";
import { idFields, requestRange, requestSearch } from "./request_query";

const ID = "4bf92f3577b34da6a3ce929d0e0e4736";
const UUID = "30850953-0912-423d-a88b-f02e1d0bca6b";

test("a query is a pasted id only if it is nothing else", () => {
  for (const id of [ID, ID.slice(16), UUID, "01ARZ3NDEKTSV4RRFFQ69G5FAV", "req-7f3a91"])
    assert.deepEqual([pastedId(id), pastedId(` "${id}"\n`)], [id, id]);
  assert.equal(pastedId(`00-${ID}-00f067aa0ba902b7-01`), ID);
  const searches = [
    ...["", "timeout", "504", "2026-01-15", "10.0.0.1", "request_failed", "0".repeat(32)],
    ...["SSLHandshakeException", "Base64EncodingException", "travel-64469b5b48-25zj6"],
    ...[`${ID} error`, `trace_id=${ID}`, `${ID} | stats count`],
  ];
  for (const query of searches) assert.equal(pastedId(query), null, query);
});

test("ids are found in a text, which stays whole", () => {
  const text = `GET /cart/${UUID} TraceID: ${ID} req_id="ab12cd34" sha256:${ID}${ID} trace=${"0".repeat(32)}`;
  const pieces = splitAtIds(text, "message");
  assert.equal(pieces.join(""), text);
  assert.deepEqual(
    pieces.filter((_, i) => i % 2),
    [UUID, ID, "ab12cd34"],
  );
  assert.deepEqual(splitAtIds("42", "http.request_id"), ["", "42", ""]);
  assert.deepEqual(splitAtIds("42", "count"), ["42"]);
});

test("the shorter an id, the more strictly it is sought", () => {
  const searchFor = (id: string, field: string) => requestSearch(id, idFields(id, field));
  for (const id of [ID, UUID])
    assert.equal(
      searchFor(id, "trace_id"),
      String.raw`FROM * | search ("${id}" _raw=~"(?i)(%3D|\\[[\\d;]*m)${id}\\b") OR TERM("${id}", word) OR trace_id=${id}`,
    );
  assert.match(
    searchFor("ab12cd34", ""),
    /search \("ab12cd34" _raw=~"[^"]+"\) OR trace_id=ab12cd34$/,
  );
  assert.match(searchFor("42", "x.req_id"), /search x\.req_id=42 OR trace_id=42 OR/);
  assert.match(searchFor('*"|', "a b"), /search `a b`="\\\*\\"\|" OR/);
});

test("a request is sought an hour around its event, or else around the search", () => {
  const search = { from: 36e6, to: 72e6 };
  assert.deepEqual(requestRange("1970-01-01T02:00:00Z", search), { from: 3.6e6, to: 10.8e6 });
  assert.deepEqual(requestRange("", search), { from: 32.4e6, to: 75.6e6 });
  assert.deepEqual([requestRange("all", search), requestRange("", null)], [null, null]);
});

test("lanes come in the order of their first events, with exact elapsed times", () => {
  const rows: Row[] = [
    { _time: "2026-01-15T10:00:59.99995Z", service: "gateway" },
    { _time: "2026-01-15T10:01:00Z", "k8s.container.name": "cart", _level: "warn" },
    { _time: "2026-01-15T10:01:00.012950000Z", _source: "postgres", _level: "error" },
    { _time: "2026-01-15T10:01:01.5Z", service: "gateway", status: 503 },
    { _time: "2026-01-15T10:11:00Z" },
  ];
  const lanes = lanesOf(stepsOf(rows)).map(({ service, steps }) => [
    service,
    ...steps.map(({ at, ms, isError }) => `${at}: ${elapsed(ms)}${isError ? "!" : ""}`),
  ]);
  assert.deepEqual(lanes, [
    ["gateway", "0: 0 ms", "3: 1.500 s!"],
    ["cart", "1: 0.05 ms"],
    ["postgres", "2: 13 ms!"],
    ["(none)", "4: 10 min"],
  ]);
  assert.deepEqual(lanesOf(stepsOf([])), []);
});
