// Which services count as silent.
import assert from "node:assert/strict";
import { test } from "node:test";
import { SERVICES_MAX, serviceOf, withSilence } from "./service_queries";

const MINUTE_MS = 60_000;
/** Its slots are minutes. */
const RANGE = { from: 60 * MINUTE_MS, to: 120 * MINUTE_MS };

const every = (step: number, first: number, last: number) =>
  Array.from({ length: Math.floor((last - first) / step) + 1 }, (_, i) => first + i * step);

const listed = (name: string, slots: number[]) =>
  slots.length > 0 ? [serviceOf({ _name: name, events: slots.length, slots }, RANGE)] : [];

function judge(minutes: number[], nowMinute = 120) {
  const [current, earlier] = [minutes.filter((at) => at >= 60), minutes.filter((at) => at < 60)];
  const [service] = withSilence(
    listed("a", current),
    listed("a", earlier),
    RANGE,
    nowMinute * MINUTE_MS,
  );
  return [service?.silentSince && service.silentSince / MINUTE_MS, service?.hasStopped ?? false];
}

test("a steady service has stopped, whether before the range or in it", () => {
  assert.deepEqual(judge(every(1, 0, 54)), [55, true]);
  assert.deepEqual(judge(every(1, 0, 99)), [100, true]);
});

test("a job that ran before the range is silent, but has not stopped", () => {
  assert.deepEqual(judge([10, 11]), [12, false]);
});

test("a usual pause, a late shipper and the future are no silence", () => {
  assert.deepEqual(judge(every(3, 0, 111)), [undefined, false]);
  assert.deepEqual(judge(every(1, 0, 115)), [undefined, false]);
  assert.deepEqual(judge(every(1, 0, 89), 90), [undefined, false]);
});

test("a service that a full list lacks may still be logging", () => {
  const full = every(1, 1, SERVICES_MAX).flatMap((n) => listed(`busy-${n}`, [119]));
  assert.equal(withSilence(full, listed("a", [59]), RANGE, RANGE.to).length, SERVICES_MAX);
});
