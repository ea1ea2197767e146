import assert from "node:assert/strict";
import { test } from "node:test";
import { csvLine } from "./csv";
import { percent, rounded } from "./number";
import { nanosecondAfter, parseTime, zoneName } from "./time";

test("a spreadsheet computes nothing from text, and still reads numbers", () => {
  assert.equal(
    csvLine(["=1+1", " @SUM(A1)", "-2+3", "\tx", -5, "-5", "-", null]),
    `'=1+1,' @SUM(A1),'-2+3,"'\tx",-5,-5,-,\r\n`,
  );
  assert.equal(
    csvLine(['a,"b"\nc', "x;=1+1", ["=a", 1]]),
    `"a,""b""\nc","x;'=1+1","[""=a"",1]"\r\n`,
  );
});

test("numbers are rounded for reading, but not into a lie", () => {
  assert.deepEqual([375.916666, 1234567.8, 0.012345, 0].map(rounded), [
    "375.9",
    "1,234,568",
    "0.0123",
    "0",
  ]);
  assert.deepEqual([0.01, 99.96, 100, 4.25].map(percent), ["<0.1%", ">99%", "100%", "4.3%"]);
});

test("times are read as they are typed", () => {
  const now = Date.UTC(2026, 0, 15, 12);
  const read = (text: string) => parseTime(text, now, true);
  assert.deepEqual(["now", "-90m", "2026-01-15 10:30", "2026-01-15T12:00:00+01:00"].map(read), [
    now,
    now - 5_400_000,
    now - 5_400_000,
    now - 3_600_000,
  ]);
  assert.deepEqual(["-1d@d", "-90m@h"].map(read), [Date.UTC(2026, 0, 14), now - 7_200_000]);
  assert.deepEqual(["", "-1x", "2026-02-31", "25:30"].map(read), [null, null, null, null]);
});

test("a zone's offset is that of the time beside it", () => {
  process.env.TZ = "America/New_York";
  assert.deepEqual(
    [0, 6].map((month) => zoneName(false, Date.UTC(2026, month))),
    ["UTC−5", "UTC−4"],
  );
  delete process.env.TZ;
});

test("the instant after an event keeps its nanoseconds", () => {
  assert.equal(nanosecondAfter("2026-01-15T10:30:00.12Z"), "2026-01-15T10:30:00.120000001Z");
  assert.equal(nanosecondAfter("2026-01-15T10:30:00Z"), "2026-01-15T10:30:00.000000001Z");
  assert.equal(nanosecondAfter("2026-12-31T23:59:59.999999999Z"), "2027-01-01T00:00:00Z");
});
