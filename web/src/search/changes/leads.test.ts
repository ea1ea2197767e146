import assert from "node:assert/strict";
import { test } from "node:test";
import type { Row } from "../../api/values";
import { figuresOf, findingsOf, titleOf } from "./leads";

test("the onset is told from its leads, and may be missing", () => {
  const { onset, leads } = findingsOf([
    { kind: "silence", service: "web", value: "web-7" },
    { kind: "gone" },
  ]);
  assert.equal(onset && titleOf(onset), "Volume fell for web-7 in web");
  assert.equal(leads.length, 1);
  assert.equal(findingsOf([{ kind: "rare" }]).onset, undefined);
});

test("leads belong to their onset, and weak ones to the first", () => {
  const { onsets, leads } = findingsOf([
    { kind: "errors", service: "web", services: 3, onset: 1 },
    { kind: "latency", service: "db", onset: 2 },
    { kind: "gone", weak: true },
    { kind: "new", onset: 2 },
  ]);
  assert.deepEqual(onsets.map(titleOf), [
    "Errors rose in web and 2 other services",
    "Latency rose in db",
  ]);
  assert.deepEqual(
    leads.map(({ group, isWeak }) => `${group} ${isWeak}`),
    ["1 true", "2 false"],
  );
});

test("an onset that lasts to the end of a selection is not ongoing", () => {
  const rows: Row[] = [{ kind: "errors" }, { kind: "latency", until: "1970-01-01T00:00:01Z" }];
  const ends = (end?: number) => findingsOf(rows, end).onsets.map((o) => `${o.until} ${o.isCut}`);
  assert.deepEqual(ends(5000), ["5000 true", "1000 false"]);
  assert.deepEqual(ends(), ["NaN false", "1000 false"]);
});

test("each kind of lead has its own unit", () => {
  const kinds = ["rare", "new", "focus", "higher", "more"];
  const { leads } = findingsOf(kinds.map((kind) => ({ kind, before: 20, after: 80, count: 9 })));
  assert.deepEqual(leads.map(figuresOf), [
    "seen 20 times before",
    "9 events",
    "20% → 80% affected",
    "20 → 80",
    "20 → 80 events a minute",
  ]);
});
