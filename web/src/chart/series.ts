// What a chart over time shows, and in which colours.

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
