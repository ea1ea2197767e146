import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePastedTime, relativeTime } from "./pasted_time";

const NOW = Date.UTC(2027, 0, 2, 12);
const read = (text: string) => parsePastedTime(text, NOW, true);

test("one instant is read in the forms that logs and tools write", () => {
  for (const text of [
    "2026-12-29 21:10:59 UTC",
    '"2026-12-29T21:10:59Z",',
    "2026-12-29T22:10:59+0100",
    "2026-12-29 16:10:59 UTC−5",
    "2026-12-29 16:10:59 EST",
    "2026-12-29 16:10:59 America/New_York",
    "2026-12-29 21:10:59 +0000 UTC",
    "2026/12/29 21:10:59",
    "29.12.2026 21:10:59",
    "12/29/2026, 9:10:59\u202fPM",
    "[29/Dec/2026:21:10:59 +0000]",
    "Dec 29 21:10:59",
    "Dec 29, 2026 @ 21:10:59.000",
    "December 29th, 2026 at 9:10:59 pm",
    "Tue, 29 Dec 2026 21:10:59 GMT",
    "Tue Dec 29 22:10:59 CET 2026",
    "Tue Dec 29 2026 22:10:59 GMT+0100 (Central European Standard Time)",
    "1798578659",
    "1798578659000",
    "1798578659000000",
    "1798578659000000999",
  ])
    assert.equal(read(text), Date.UTC(2026, 11, 29, 21, 10, 59), text);
  for (const text of ["1798578659.25", "2026-12-29 21:10:59,250", "2026-12-29T21:10:59.250999999Z"])
    assert.equal(read(text), Date.UTC(2026, 11, 29, 21, 10, 59, 250), text);
  assert.equal(read("2026-07-01 12:00 America/New_York"), Date.UTC(2026, 6, 1, 16));
});

test("days and spans are read as people say them", () => {
  assert.deepEqual(
    ["yesterday", "Yesterday 2:30 pm", "today", "9:05", "2 hours ago", "15m", "now-1d"].map(read),
    [
      Date.UTC(2027, 0, 1),
      Date.UTC(2027, 0, 1, 14, 30),
      Date.UTC(2027, 0, 2),
      Date.UTC(2027, 0, 2, 9, 5),
      NOW - 7_200_000,
      NOW - 900_000,
      NOW - 86_400_000,
    ],
  );
  assert.deepEqual(["3 days ago", "-1h", "yesterday"].map(relativeTime), ["-3d", "-1h", null]);
});

test("what is invalid or ambiguous is refused", () => {
  for (const text of [
    "",
    "soon",
    "2026",
    "2026-02-31",
    "25:30",
    "13:00 pm",
    "3/4/2026",
    "10:30 IST",
    "10:30 Mars/Base",
    "3 months ago",
  ])
    assert.equal(read(text), null, text);
});
