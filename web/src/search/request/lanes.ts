// The events of a request in time, by service.
import { cell, type Row, textOf } from "../../api/values";
import { duration, rounded } from "../../format/number";
import { isError } from "../events/message";
import { serviceOf } from "../events/origin";

export interface Step {
  /** Its place among the steps. */
  at: number;
  row: Row;
  service: string;
  /** Since the first event. */
  ms: number;
  isError: boolean;
}

export interface Lane {
  service: string;
  steps: Step[];
}

/** Whole seconds and their fraction apart, since one double would lose the microseconds. */
function partsOf(row: Row | undefined): [secondsInMs: number, fractionInMs: number] {
  const time = textOf(cell(row ?? {}, "_time"));
  const fraction = /\.(\d+)/.exec(time)?.[1] ?? "";
  return [Date.parse(time.replace(/\.\d+/, "")), Number(fraction.padEnd(9, "0")) / 1e6];
}

/** `rows` are oldest first. */
export function stepsOf(rows: Row[]): Step[] {
  const [start, startFraction] = partsOf(rows[0]);
  return rows.map((row, at) => {
    const [whole, fraction] = partsOf(row);
    const ms = whole - start + (fraction - startFraction) || 0;
    return { at, row, ms, service: serviceOf(row) || "(none)", isError: isError(row) };
  });
}

/** In the order in which the request reached them. */
export function lanesOf(steps: Step[]): Lane[] {
  const lanes = new Map<string, Lane>();
  for (const step of steps) {
    const lane = lanes.get(step.service) ?? { service: step.service, steps: [] };
    lane.steps.push(step);
    lanes.set(step.service, lane);
  }
  return [...lanes.values()];
}

export function elapsed(ms: number): string {
  if (ms < 1000) return `${rounded(ms)} ms`;
  return ms < 120_000 ? `${(ms / 1000).toFixed(3)} s` : duration(ms);
}
