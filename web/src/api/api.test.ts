import assert from "node:assert/strict";
import { test } from "node:test";
import { eventsOf } from "./streams";
import { cell, parseExact, type Row, stringifyExact, textOf } from "./values";

test("numbers keep their digits, and text that looks like one stays text", () => {
  const json = '{"id":9007199254740993,"v":3.10,"n":2.5,"s":"a\\":1.10,","l":[1.0,2]}';
  const row = parseExact(json) as Row;
  assert.deepEqual(Object.values(row).map(textOf), [
    "9007199254740993",
    "3.10",
    "2.5",
    'a":1.10,',
    "[1.0,2]",
  ]);
  assert.equal(stringifyExact(row), json);
  assert.equal(cell(row, "constructor"), null);
});

test("events of a stream are the same wherever it is cut, and half an event is none", async () => {
  const bytes = new TextEncoder().encode(
    "id: 1\nevent: result\ndata: é\ndata: b\n\nid: 2\nevent: result\ndata: c\n",
  );
  for (let at = 0; at <= bytes.length; at += 1) {
    const body = new ReadableStream<Uint8Array>({
      start(controller) {
        controller.enqueue(bytes.slice(0, at));
        controller.enqueue(bytes.slice(at));
        controller.close();
      },
    });
    const events = [];
    for await (const some of eventsOf(body)) events.push(...some);
    assert.deepEqual(events, [{ id: "1", event: "result", data: "é\nb" }]);
  }
});
