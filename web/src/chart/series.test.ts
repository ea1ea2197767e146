import assert from "node:assert/strict";
import { test } from "node:test";
import {
  colourOf,
  overRange,
  partialBuckets,
  readingsAt,
  stack,
  withLastingColours,
  withRepeats,
} from "./series";

test("a chart covers its range, also where no events are", () => {
  const data = { times: [20, 30], stepMs: 10, series: [{ name: "a", colour: "", values: [1, 2] }] };
  const { times, series } = overRange(data, { from: 5, to: 50 }, 0);
  assert.deepEqual(times, [0, 10, 20, 30, 40]);
  assert.deepEqual(series[0]?.values, [0, 0, 1, 2, 0]);
  assert.deepEqual(overRange(data, { from: 20, to: 40 }, null), data);
  assert.equal(overRange(data, { from: 0, to: 1e9 }, null), data);
});

test("the buckets that a range cuts are partial, and a day of 23 hours is not", () => {
  const data = { times: [0, 300, 600, 900], stepMs: 300, series: [] };
  const partial = (from: number, to: number) => [
    ...partialBuckets({ ...data, covered: { from, to } }),
  ];
  assert.deepEqual(partial(100, 920), [
    [0, 200],
    [3, 20],
  ]);
  assert.deepEqual(partial(0, 1200), []);
  assert.deepEqual(partial(0, 900 + (300 * 23) / 24), []);
  assert.deepEqual(partial(310, 320), [[1, 10]]);
  assert.equal(partialBuckets(data).size, 0);
});

test("a stack has a gap only where no series has a value", () => {
  const series = [
    [1, null, null],
    [2, 3, null],
  ].map((values) => ({ name: "", colour: "", values }));
  assert.deepEqual(stack(series), [
    [1, 0, null],
    [3, 3, null],
  ]);
});

test("a series keeps its colour when others come and go", () => {
  const slots = new Map<string, number>();
  const colours = (...names: string[]) =>
    withLastingColours(
      names.map((name) => ({ name, colour: "", values: [] })),
      slots,
    ).map(({ colour }) => colour);
  assert.deepEqual(colours("error", "api", "cart"), ["--chart-error", "--chart-0", "--chart-1"]);
  assert.deepEqual(colours("E", "W"), ["--chart-error", "--chart-warn"]);
  assert.deepEqual(colours("cart"), ["--chart-1"]);
  assert.deepEqual(colours("shop", "cart", "api"), ["--chart-2", "--chart-1", "--chart-0"]);
  for (let i = 0; i < 100; i++) {
    const shown = colours(`pod-${i}`, `pod-${i + 1}`, "cart");
    assert.equal(shown[2], "--chart-1");
    assert.equal(new Set(shown).size, 3);
  }
  assert.equal(slots.size, 10);
  const many = Array.from({ length: 25 }, (_, i) => `host-${i}`);
  for (const name of many.slice(1)) {
    colours(...many);
    assert.equal(new Set(colours("host-0", name)).size, 2);
  }
});

const MANY = Array.from({ length: 21 }, (_, i) => ({
  name: `s${i}`,
  colour: colourOf("", i),
  values: [i],
}));

test("readings begin with the peak, and include the series that is pointed at", () => {
  const { listed, more } = readingsAt(MANY, 0);
  assert.deepEqual([listed[0]?.name, listed.length, more], ["s20", 16, 5]);
  assert.equal(readingsAt(MANY, 0, "s1").listed.at(-1)?.name, "s1");
});

test("series of the same colour are told apart", () => {
  assert.equal(
    new Set(withRepeats(MANY).map(({ colour, repeat }) => `${colour} ${repeat}`)).size,
    21,
  );
});

test("errors and 5xx are red", () => {
  for (const name of ["ERROR", "errors", "error_rate", "critical", "5xx", "500", "502", "504"])
    assert.match(colourOf(name, 3), /error|fatal/, name);
  for (const name of ["200", "5000", "error-pages"]) assert.equal(colourOf(name, 3), "--chart-3");
});
