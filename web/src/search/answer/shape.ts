// Which picture fits an answer.
import { type Result, rowsOf } from "../../api/search";
import { cell, numberOf, type Row, textOf, type Value } from "../../api/values";
import { colourOf, seriesName, type TimeData } from "../../chart/series";
import { spanMs } from "../../format/time";
import { addsUp, comparisonOf, type Grouping, groupingOf } from "../../spl/grouping";
import { isMisaligned, periodsOf, shiftMs, withEarlier } from "./earlier";

const SERIES_MAX = 30;
const BAR_KEYS_MAX = 3;
const BAR_MEASURES_MAX = 4;

export interface Table {
  columns: string[];
  rows: Row[];
}

export interface BarShape {
  kind: "bars";
  /** The first of each. */
  key: string;
  measure: string;
  keys: string[];
  measures: string[];
  /** The measures are parts of one bar. */
  isStacked: boolean;
  /** Smaller parts of a stack, which are drawn as one. */
  others?: string[];
}

export type Shape =
  { kind: "time"; data: TimeData } | { kind: "numbers" } | BarShape | { kind: "table" };

export function tableOf(result: Result): Table {
  const rows = rowsOf(result);
  if (result.type !== "events")
    return { columns: result.columns.filter((name) => name !== "_cut"), rows };
  const names = new Set<string>();
  for (const row of rows) for (const name in row) names.add(name);
  names.delete("_cut");
  return { columns: [...names], rows };
}

export const isNumeric = ({ rows }: Table, name: string) =>
  rows.every((row) => cell(row, name) === null || numberOf(cell(row, name)) !== null);

function timeDataOf({ columns, rows }: Table, interval = ""): TimeData | null {
  const timed = rows
    .map((row) => ({ row, ms: Date.parse(textOf(cell(row, columns[0] ?? ""))) }))
    .sort((a, b) => a.ms - b.ms);
  const times = timed.map(({ ms }) => ms);
  const closest = times.reduce(
    (least, ms, i) => Math.min(least, ms - (times[i - 1] ?? -Infinity)),
    Infinity,
  );
  if (!(closest > 0)) return null;
  const series = columns.slice(1).map((name, i) => ({
    name,
    colour: colourOf(name, i),
    values: timed.map(({ row }) => numberOf(cell(row, name))),
  }));
  return {
    times,
    stepMs: spanMs(interval) ?? (Number.isFinite(closest) ? closest : 60_000),
    series: series.filter(({ values }) => values.some((value) => value !== null)),
  };
}

const sizeOf = (row: Row, column: string) => Math.abs(numberOf(cell(row, column)) ?? 0);

/** The series that fit in a chart, in their own order. By peak, so that a short spike is kept. */
function largest(peaks: Map<string, number>): string[] {
  const kept = new Map([...peaks].sort((a, b) => b[1] - a[1]).slice(0, SERIES_MAX));
  return [...peaks.keys()].filter((name) => kept.has(name));
}

type SeriesTable = Table & { omitted: number };

function withLargestColumns({ columns: [time = "", ...all], rows }: Table): SeriesTable {
  const peakOf = (name: string) => rows.reduce((peak, row) => Math.max(peak, sizeOf(row, name)), 0);
  const names = largest(new Map(all.map((name) => [name, peakOf(name)])));
  return { columns: [time, ...names], rows, omitted: all.length - names.length };
}

/** Rows of a time, a key and a number as one column for each value of the key. */
function pivoted(
  { columns: [time = "", key = "", measure = ""], rows }: Table,
  empty: 0 | null,
): SeriesTable {
  const nameOf = (row: Row) => seriesName(cell(row, key) === null ? null : textOf(cell(row, key)));
  const peaks = new Map<string, number>();
  for (const row of rows)
    peaks.set(nameOf(row), Math.max(peaks.get(nameOf(row)) ?? 0, sizeOf(row, measure)));
  if (peaks.has(time)) return { columns: [], rows: [], omitted: 0 };
  const names = largest(peaks).sort();
  const byTime = new Map<Value, Map<string, Value>>();
  for (const row of rows) {
    const cells = byTime.get(cell(row, time)) ?? new Map(names.map((name) => [name, empty]));
    byTime.set(cell(row, time), cells.set(nameOf(row), cell(row, measure)));
  }
  return {
    omitted: peaks.size - names.length,
    columns: [time, ...names],
    rows: [...byTime].map(([at, cells]) => Object.fromEntries([[time, at], ...cells])),
  };
}

function keysOf(table: Table, grouping: Grouping | null): string[] {
  const { columns, rows } = table;
  if (grouping)
    return columns.filter((column) => grouping.keys.some(({ name }) => name === column));
  const count = columns.findLastIndex((name) => !isNumeric(table, name)) + 1;
  // A status is a number, too, but not one that was computed.
  return columns.slice(0, count || (columns[1] === "count" || rows.length > 1 ? 1 : 0));
}

function comparedShape(result: Result, table: Table, compared: string, shift: string): Shape {
  const [now, before] = periodsOf(table)?.map((each) => shapeOf(result, each, compared)) ?? [];
  return now?.kind === "time" &&
    before?.kind === "time" &&
    shiftMs(shift) &&
    !isMisaligned(table, shift)
    ? { kind: "time", data: withEarlier(now.data, before.data, shift) }
    : { kind: "table" };
}

/** Without its `query`, keys are guessed from the values and nothing is stacked. */
export function shapeOf(result: Result, table: Table, query = ""): Shape {
  const [first] = table.columns;
  if (first === undefined || table.rows.length === 0) return { kind: "table" };
  const comparison = comparisonOf(query);
  if (comparison) return comparedShape(result, table, comparison.compared, comparison.shift);
  const grouping = groupingOf(query);
  const keys = keysOf(table, grouping);
  const values = table.columns.filter((name) => !keys.includes(name));
  if (!values.every((name) => isNumeric(table, name))) return { kind: "table" };
  const isWhole = addsUp(grouping);
  const isLong = keys.length === 2 && values.length === 1 && keys[1] === table.columns[1];
  if (first === "_time" && values.length > 0) {
    const wide = isLong
      ? pivoted(table, isWhole && !result.has_more ? 0 : null)
      : withLargestColumns(table);
    const interval =
      result.type === "timechart" ? result.interval : /\bspan=(\w+)/.exec(query)?.[1];
    const data =
      (isLong || keys.length === 1) && wide.rows.length > 0 && timeDataOf(wide, interval);
    if (data) return { kind: "time", data: { ...data, overlaid: !isWhole, omitted: wide.omitted } };
  }
  if (result.type === "events") return { kind: "table" };
  if (keys.length === 0)
    return values.length < 10 && table.rows.length === 1 ? { kind: "numbers" } : { kind: "table" };
  const measures = values.filter((name, i) => name !== "percent" || i === 0);
  const isStacked = isWhole && grouping?.pivot !== undefined;
  const [key = "", measure] = [keys[0], measures[0]];
  const fits = isStacked || measures.length <= BAR_MEASURES_MAX;
  if (measure === undefined || !fits || keys.length > BAR_KEYS_MAX) return { kind: "table" };
  const bars: BarShape = { kind: "bars", key, measure, keys, measures, isStacked };
  if (measures.length <= SERIES_MAX) return bars;
  const kept = withLargestColumns({ ...table, columns: [key, ...measures] }).columns.slice(1);
  return { ...bars, measures: kept, others: measures.filter((name) => !kept.includes(name)) };
}
