import assert from "node:assert/strict";
import { test } from "node:test";
import { traceUrl } from "./trace_url";

test("only a plain id gets into the address of a tracing tool", () => {
  const tool = "url: https://t.example/{trace_id}?a={from}&b={to}";
  assert.equal(traceUrl(tool, "1-ab", 4e6), "https://t.example/1-ab?a=400000&b=7600000");
  for (const id of ["..", "a&b", 'a"']) assert.equal(traceUrl(tool, id, 0), null);
  for (const url of ["ftp://t.example/{trace_id}", "https://t{trace_id}/"])
    assert.equal(traceUrl(`url: ${url}`, "a", 0), null);
});
