// What a chart over time shows, and in which colours.
import type { Range } from "../format/time";

export interface Series {
  name: string;
  /** A custom property of the style sheet. */
  colour: string;
  values: (number | null)[];
}

export interface TimeData {
  /** Where each bucket begins, in ms. */
  times: number[];
  stepMs: number;
  series: Series[];
}

export type ChartKind = "lines" | "areas" | "bars";

/** Worst first: it lies at the bottom of a stack, where small changes show. */
export const LEVELS = ["fatal", "error", "warn", "info", "debug", "trace"];
const PALETTE_SIZE = 10;

export function colourOf(name: string, index: number): string {
  if (LEVELS.includes(name.toLowerCase())) return `--chart-${name.toLowerCase()}`;
  if (name === "NULL") return "--chart-none";
  return name === "OTHER" ? "--chart-debug" : `--chart-${index % PALETTE_SIZE}`;
}

export function stack(series: Series[]): number[][] {
  let sums: number[] = [];
  return series.map(({ values }) => {
    sums = values.map((value, i) => (value ?? 0) + (sums[i] ?? 0));
    return sums;
  });
}

export function bucketAt({ times }: TimeData, ms: number): number {
  return Math.max(
    0,
    times.findLastIndex((time) => time <= ms),
  );
}

const EMPTY_BUCKETS_MAX = 5000;

/** With empty buckets up to the ends of a range, so that one sees when events began or stopped. */
export function overRange(data: TimeData, { from, to }: Range, empty: 0 | null): TimeData {
  const { times, stepMs } = data;
  const [first = from, last = to] = [times[0], times.at(-1)];
  const before = Math.max(0, Math.ceil((first - from) / stepMs));
  const after = Math.max(0, Math.ceil((to - last) / stepMs) - 1);
  if (before + after > EMPTY_BUCKETS_MAX) return data;
  const steps = (length: number, start: number) =>
    Array.from({ length }, (_, i) => start + i * stepMs);
  const gap = (length: number) => new Array<0 | null>(length).fill(empty);
  return {
    stepMs,
    times: [...steps(before, first - before * stepMs), ...times, ...steps(after, last + stepMs)],
    series: data.series.map((each) => ({
      ...each,
      values: [...gap(before), ...each.values, ...gap(after)],
    })),
  };
}
