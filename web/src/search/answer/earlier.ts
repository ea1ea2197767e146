// A chart over time together with the same chart of an earlier period, from the rows of `compare`.
import { cell, textOf } from "../../api/values";
import type { TimeData } from "../../chart/series";
import { spanMs } from "../../format/time";
import type { Table } from "./shape";

const SHIFT_UNITS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000 };

/** 0 for what the page cannot read. */
export function shiftMs(shift: string): number {
  const parts = (shift.match(/\d+[a-z]+/g) ?? []).map(spanMs);
  return parts.includes(null) ? 0 : parts.reduce((sum: number, part) => sum + (part ?? 0), 0);
}

/** At least `ms`, in whole buckets, because only then do the buckets of both periods coincide. */
export function shiftFor(ms: number, stepMs: number): string {
  const whole = Math.ceil(ms / stepMs) * stepMs;
  const [unit, size] = Object.entries(SHIFT_UNITS).find(([, each]) => whole % each === 0) ?? [
    "ms",
    1,
  ];
  return `${whole / size}${unit}`;
}

/** What the query would give without `compare`, now and earlier. */
export function periodsOf({ columns, rows }: Table): [Table, Table] | null {
  const compared = columns.filter((name) => columns.includes(`previous_${name}`));
  if (compared.length === 0) return null;
  const own = columns.slice(0, columns.indexOf(`previous_${compared[0]}`));
  const earlier = rows.map((row) => ({
    ...row,
    ...Object.fromEntries(compared.map((name) => [name, cell(row, `previous_${name}`)])),
  }));
  return [
    { columns: own, rows },
    { columns: own, rows: earlier },
  ];
}

/** Then the earlier buckets lie between the current ones, and each would seem empty in the other. */
export function isMisaligned({ columns, rows }: Table, shift: string): boolean {
  const stateOf = (at: number) => textOf(cell(rows[at] ?? {}, columns.at(-1) ?? ""));
  const timeOf = (at: number) => Date.parse(textOf(cell(rows[at] ?? {}, "_time")));
  if (rows.some((_, at) => ["up", "down"].includes(stateOf(at)))) return false;
  // Rows that only the earlier period has come last.
  const stepMs = timeOf(1) - timeOf(0);
  return (
    stateOf(1) !== "gone" &&
    shiftMs(shift) % stepMs > 0 &&
    rows.some((_, at) => stateOf(at) === "gone" && (timeOf(at) - timeOf(0)) % stepMs !== 0)
  );
}

/** Beside OTHER, a series without values may only have been too small for a column of its own. */
function knownSeries({ series }: TimeData) {
  const filled = series.filter(({ values }) => values.some(Boolean));
  return filled.some(({ name }) => name === "OTHER") ? filled : series;
}

export function withEarlier(now: TimeData, before: TimeData, shift: string): TimeData {
  const [current, past] = [knownSeries(now), knownSeries(before)];
  const isWhole = !now.omitted && !current.some(({ name }) => name === "OTHER");
  const earlier = { name: `${shift} earlier`, ms: shiftMs(shift) };
  const ended = past
    .filter(({ name }) => isWhole && !current.some((each) => each.name === name))
    .map((each) => ({ ...each, values: each.values.map(() => null) }));
  const series = [...current, ...ended].flatMap((own) => {
    const { values } = past.find(({ name }) => name === own.name) ?? {};
    const name = `${earlier.name}: ${own.name}`;
    return values ? [own, { name, earlierOf: own.name, colour: own.colour, values }] : [own];
  });
  return { ...now, series, earlier, overlaid: true };
}
