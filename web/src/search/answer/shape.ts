// Which picture fits an answer.
import { type Result, rowsOf } from "../../api/search";
import { cell, numberOf, type Row, textOf } from "../../api/values";
import { colourOf, type TimeData } from "../../chart/series";
import { spanMs } from "../../format/time";

const SERIES_MAX = 30;

export interface Table {
  columns: string[];
  rows: Row[];
}

export type Shape =
  | { kind: "time"; data: TimeData }
  | { kind: "numbers" }
  | { kind: "bars"; key: string; measure: string }
  | { kind: "table" };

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
    .map((row) => ({ row, ms: Date.parse(textOf(cell(row, "_time"))) }))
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

export function shapeOf(result: Result, table: Table): Shape {
  const [key, measure, ...others] = table.columns;
  if (key === undefined || table.rows.length === 0) return { kind: "table" };
  const areMeasures = table.columns.slice(1).every((name) => isNumeric(table, name));
  if (key === "_time" && measure && areMeasures && others.length < SERIES_MAX) {
    const data = timeDataOf(table, result.type === "timechart" ? result.interval : undefined);
    if (data) return { kind: "time", data };
  }
  if (result.type === "events" || !areMeasures) return { kind: "table" };
  // A status is a number, too, but not one that was computed.
  const isKey = measure === "count" || !isNumeric(table, key) || table.rows.length > 1;
  if (!isKey) return others.length < 8 ? { kind: "numbers" } : { kind: "table" };
  return measure && others.every((name) => name === "percent")
    ? { kind: "bars", key, measure }
    : { kind: "table" };
}
