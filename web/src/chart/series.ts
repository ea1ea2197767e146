// What a chart over time shows, and in which colours.
import type { Range } from "../format/time";

export interface Series {
  name: string;
  /** A custom property of the style sheet. */
  colour: string;
  values: (number | null)[];
  /** How many series before it have the same colour. Its line is then dashed or dotted. */
  repeat?: number;
  /** It shows the series of that name at an earlier time, and has its colour. */
  earlierOf?: string;
}

export const ownerOf = ({ name, earlierOf }: Series) => earlierOf ?? name;

/** A threshold. */
export interface Mark {
  name: string;
  colour: string;
  value: number;
}

export interface TimeData {
  /** Where each bucket begins, in ms. */
  times: number[];
  stepMs: number;
  series: Series[];
  /** How many smaller series are not drawn. */
  omitted?: number;
  /** The time that was read. A bucket that reaches beyond it is marked as partial. */
  covered?: Range;
  /** The series don't add up, so they are never stacked. */
  overlaid?: boolean;
  /** Writes a value with its unit, for the axis and the readings. */
  format?: (value: number) => string;
  /** The axis steps in powers of two, as bytes do. */
  isBinary?: boolean;
  marks?: Mark[];
  /** How far back the earlier series lie. */
  earlier?: { name: string; ms: number };
}

export type ChartKind = "lines" | "areas" | "bars";

/** Worst first: it lies at the bottom of a stack, where small changes show. */
export const LEVELS = ["fatal", "error", "warn", "info", "debug", "trace"];
/** Errors that only their HTTP status tells. */
export const SERVER_ERRORS = "5xx";
const STACKED = [...LEVELS.slice(0, 2), SERVER_ERRORS, ...LEVELS.slice(2)];
const rankOf = (each: Series) =>
  STACKED.indexOf(ownerOf(each).toLowerCase()) + 1 || STACKED.length + 1;

/** Beside the level `error`, 5xx gets a red of its own. */
export function worstFirst(series: Series[]): Series[] {
  const hasLevel = series.some(({ name }) => name === "error");
  return series
    .map((each) =>
      hasLevel && each.name === SERVER_ERRORS ? { ...each, colour: "--chart-error-pale" } : each,
    )
    .sort((a, b) => rankOf(a) - rankOf(b));
}

const PALETTE_SIZE = 10;

const FAILURE =
  /^(5xx|50\d|err|errors?([ _](count|rate|percent))?|crit|critical|fatal|failed|failures?)$/i;
/** The common statuses often share a stack, so each has a red of its own. */
const REDS = new Map([
  ["502", "--chart-fatal"],
  ["503", "--chart-error-pale"],
  ["504", "--chart-error-rust"],
]);

/** Of a series, or of a value that events are grouped by. */
export const namesFailure = (name: string) => FAILURE.test(name);

/** As Kubernetes and glog write levels. */
const LEVEL_LETTERS = new Map(
  LEVELS.slice(0, 4).map((level) => [level.charAt(0).toUpperCase(), level]),
);

function fixedColour(name: string): string | undefined {
  if (LEVEL_LETTERS.has(name)) return `--chart-${LEVEL_LETTERS.get(name)}`;
  if (LEVELS.includes(name.toLowerCase())) return `--chart-${name.toLowerCase()}`;
  if (namesFailure(name)) return REDS.get(name) ?? "--chart-error";
  if (/^(4xx|warnings?)$/i.test(name)) return "--chart-warn";
  if (name === "NULL") return "--chart-none";
  return name === "OTHER" ? "--chart-debug" : undefined;
}

export function colourOf(name: string, index: number): string {
  return fixedColour(name) ?? `--chart-${index % PALETTE_SIZE}`;
}

/**
 * Keeps the colour that each name had in earlier answers, so that a filter or a refresh does not repaint
 * the series that remain. `slots` maps names to their places in the palette, and is updated.
 */
export function withLastingColours(series: Series[], slots: Map<string, number>): Series[] {
  const names = [...new Set(series.map(ownerOf))].filter((name) => !fixedColour(name));
  // Places beyond the palette repeat its colours, which few series need not do.
  if (names.length <= PALETTE_SIZE)
    for (const [name, slot] of slots) if (slot >= PALETTE_SIZE) slots.delete(name);
  for (const name of names) {
    if (slots.has(name)) continue;
    // A full palette gives up the place of a name that is no longer shown.
    const absent = [...slots.keys()].find((each) => !names.includes(each));
    const reuses = absent !== undefined && slots.size >= PALETTE_SIZE;
    slots.set(name, (reuses ? slots.get(absent) : undefined) ?? slots.size);
    if (reuses) slots.delete(absent);
  }
  return series.map((each) => ({
    ...each,
    colour: colourOf(ownerOf(each), slots.get(ownerOf(each)) ?? 0),
  }));
}

const DASHED = 1;

export const withRepeats = (series: Series[]) =>
  series.map((each, i) => ({
    ...each,
    repeat:
      each.earlierOf === undefined
        ? series
            .slice(0, i)
            .filter(({ colour, earlierOf }) => colour === each.colour && earlierOf === undefined)
            .length
        : DASHED,
  }));

const READINGS_MAX = 16;

/** The series to list for a bucket: the largest first, and always the one that is pointed at. */
export function readingsAt(series: Series[], at: number, pointed?: string) {
  const size = ({ values }: Series) => Math.abs(values[at] ?? 0);
  const all = series.filter(({ values }) => values[at] != null).sort((a, b) => size(b) - size(a));
  const listed = all.filter(({ name }, i) => i < READINGS_MAX || name === pointed);
  return { listed, more: all.length - listed.length };
}

export const isStacked = ({ overlaid }: TimeData, kind: ChartKind) => kind !== "lines" && !overlaid;

/** Running sums. A bucket in which no series has a value stays a gap. */
export function stack(series: Series[]): (number | null)[][] {
  let sums = (series[0]?.values ?? []).map((_, i) =>
    series.some(({ values }) => values[i] != null) ? 0 : null,
  ) as (number | null)[];
  return series.map(({ values }) => {
    sums = sums.map((sum, i) => (sum === null ? null : sum + (values[i] ?? 0)));
    return sums;
  });
}

/** Leaves room for the day on which clocks go forward. */
const COMPLETE_SHARE = 0.95;

/** The buckets that the range cuts, each with how many of its milliseconds were read. */
export function partialBuckets(data: TimeData): Map<number, number> {
  const { times, stepMs, covered } = data;
  const partial = new Map<number, number>();
  if (!covered || times.length === 0) return partial;
  for (const at of [bucketAt(data, covered.from), bucketAt(data, covered.to - 1)]) {
    const start = times[at] ?? 0;
    const ms = Math.min(start + stepMs, covered.to) - Math.max(start, covered.from);
    if (ms > 0 && ms < COMPLETE_SHARE * stepMs) partial.set(at, ms);
  }
  return partial;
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
    ...data,
    times: [...steps(before, first - before * stepMs), ...times, ...steps(after, last + stepMs)],
    series: data.series.map((each) => ({
      ...each,
      values: [...gap(before), ...each.values, ...gap(after)],
    })),
  };
}

/** The series for missing and remaining values. Null for one that the query turns off. */
export interface SpecialNames {
  nullName?: string | null;
  otherName?: string | null;
}

const stemOf = (name: string) => name.replace(/( \(value\))+$/, "");

/** The name of a value's series, as `timechart` gives it if there is no OTHER. */
export function seriesName(value: string | null): string {
  if (value === null) return "NULL";
  return stemOf(value) === "NULL" ? `${value} (value)` : value;
}

/** The value behind one of `names`. One that is spelled like a special series has a suffix. */
export function seriesValue(
  name: string,
  names: string[],
  { nullName = "NULL", otherName = "OTHER" }: SpecialNames = {},
): string | null {
  if (name === nullName) return null;
  const stem = stemOf(name);
  const hasSuffix = stem === nullName || (stem === otherName && names.includes(stem));
  return hasSuffix ? name.replace(/ \(value\)$/, "") : name;
}
