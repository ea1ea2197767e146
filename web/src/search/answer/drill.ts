// From a cell or a point of a result to the events behind it.
import { cell, cutFields, type Row, textOf, type Value } from "../../api/values";
import { seriesValue, type TimeData } from "../../chart/series";
import { iso, type Range } from "../../format/time";
import {
  comparisonOf,
  type Grouping,
  groupingOf,
  type Key,
  type Measure,
} from "../../spl/grouping";
import {
  eventsQuery,
  type Filter,
  piped,
  stagesOf,
  withFilter,
  withoutTimeOptions,
} from "../../spl/pipeline";
import { quoteField } from "../../spl/quote";
import { periodsOf } from "./earlier";
import type { Shape, Table } from "./shape";

export interface Target {
  q: string;
  /** Replaces the time range. */
  range?: Range;
  /** The events lie so much before `range`. */
  earlierMs?: number;
}

export interface Drill {
  cell(row: Row, column: string): Target;
  point(range: Range, series?: string): Target;
}

const choosesOnly = (query: string) => eventsQuery(query) === query;

/** Behind `dedup` or `head`, not before them, where it would change which events they keep. */
function filtered(query: string, by: Filter): string {
  if (choosesOnly(query)) return withFilter(query, by);
  const term = withFilter("", by);
  return piped(query, term.startsWith("|") ? term.slice(2) : `search ${term}`);
}

const withKey = (query: string, { command }: Key) => (command ? piped(query, command) : query);

function withMeasure(query: string, { field, condition }: Partial<Measure> = {}): string {
  if (condition) return piped(query, `where ${condition}`);
  const isImplied = field === undefined || query.includes(`${quoteField(field)}=`);
  return isImplied ? query : filtered(query, { field, value: null, exclude: true });
}

function during(query: string, range: Range): Target {
  if (!choosesOnly(query))
    return { q: piped(query, `search _time>="${iso(range.from)}" _time<"${iso(range.to)}"`) };
  // The events should show their own times.
  const q = withoutTimeOptions(query).replace(
    /\s*\|\s*(bin|bucket) [^|]*\b_time\b[^|]*?(?= \||$)/i,
    "",
  );
  return { q: q || "*", range };
}

/** A column of `timechart … by` is a value, or `measure: value` if there are several measures. */
function withColumn(query: string, grouping: Grouping, column: string, all: string[]) {
  const { pivot, measures, otherName = "OTHER" } = grouping;
  if (!pivot)
    return withMeasure(
      query,
      measures.find(({ name }) => name === column),
    );
  const measure =
    measures.length === 1
      ? measures[0]
      : measures.find(({ name }) => column.startsWith(`${name}: `));
  if (!measure) return query;
  const prefix = measures.length === 1 ? "" : `${measure.name}: `;
  const names = all
    .filter((name) => name.startsWith(prefix))
    .map((name) => name.slice(prefix.length));
  const valueIn = (name: string) => seriesValue(name, names, grouping);
  const by = (value: Value) => ({ field: pivot.field, value, among: names.map(valueIn) });
  const name = column.slice(prefix.length);
  const keyed = withKey(query, pivot);
  if (name !== otherName) return withMeasure(filtered(keyed, by(valueIn(name))), measure);
  const named = new Set([null, ...names.filter((each) => each !== otherName).map(valueIn)]);
  return withMeasure(
    [...named].reduce<string>((q, each) => filtered(q, { ...by(each), exclude: true }), keyed),
    measure,
  );
}

function groupDrill(grouping: Grouping, table: Table, shape: Shape): Drill {
  const keys = grouping.keys.filter(({ name }) => table.columns.includes(name));
  const values = table.columns.filter((column) => !keys.some(({ name }) => name === column));
  const timeKey = shape.kind === "time" ? table.columns[0] : undefined;
  const others = keys.filter(({ name }) => name !== timeKey);
  const withValue = (query: string, key: Key, value: Value, isCut = false) =>
    filtered(withKey(query, key), {
      field: key.field,
      value,
      isCut,
      among: table.rows.map((row) => cell(row, key.name)),
    });
  const withValues = (query: string, column = "") =>
    values.includes(column) ? withColumn(query, grouping, column, values) : query;
  return {
    cell(row, column) {
      const keyed = others.reduce(
        (q, key) => withValue(q, key, cell(row, key.name), cutFields(row).includes(key.name)),
        grouping.events,
      );
      const q = withValues(keyed, column);
      if (shape.kind !== "time" || !timeKey) return { q };
      const from = Date.parse(textOf(cell(row, timeKey)));
      return during(q, { from, to: from + shape.data.stepMs });
    },
    point(range, series) {
      const [key] = others;
      if (!key || series === undefined) return during(withValues(grouping.events, series), range);
      const keyed = withValue(grouping.events, key, seriesValue(series, []));
      return during(withValues(keyed, values[0]), range);
    },
  };
}

/** A point of an earlier series leads to its own time. */
function comparedDrill(drill: Drill, { series, earlier, stepMs }: TimeData): Drill {
  const ms = earlier?.ms ?? 0;
  return {
    cell(row, column) {
      const own = column.replace(/^(previous|change)_/, "");
      if (!Object.hasOwn(row, `previous_${own}`)) return drill.cell(row, column);
      if (column !== `previous_${own}`) return drill.cell(row, own);
      const _time = iso(Date.parse(textOf(cell(row, "_time"))) - ms);
      const from = Date.parse(_time) + ms;
      return {
        ...drill.cell({ ...row, _time }, own),
        range: { from, to: from + stepMs },
        earlierMs: ms,
      };
    },
    point(range, name) {
      const owner = series.find((each) => each.name === name)?.earlierOf;
      if (owner === undefined) return drill.point(range, name);
      const target = drill.point({ from: range.from - ms, to: range.to - ms }, owner);
      return { ...target, range, earlierMs: ms };
    },
  };
}

/** Null if the query does not say which events a row stands for. */
export function drillOf(query: string, table: Table, shape: Shape): Drill | null {
  const compared = comparisonOf(query)?.compared;
  if (compared && shape.kind === "time") {
    const drill = drillOf(compared, periodsOf(table)?.[0] ?? table, shape);
    return drill && comparedDrill(drill, shape.data);
  }
  const grouping = groupingOf(query);
  if (grouping) {
    const lacksKey = grouping.keys.some(({ name }) => !table.columns.includes(name));
    // Only a chart over time knows where its buckets end.
    const lacksSpan = shape.kind !== "time" && grouping.keys.some(({ field }) => field === "_time");
    return lacksKey || lacksSpan ? null : groupDrill(grouping, table, shape);
  }
  const events = eventsQuery(query);
  const rest = stagesOf(query.slice(events === "*" && query[0] !== "*" ? 0 : events.length));
  if (!rest.every(({ command }) => /^(table|fields|sort|head|tail|reverse|dedup)$/.test(command)))
    return null;
  // The rows are events, so a cell leads to those that share its value.
  return {
    cell: (row, field) => ({
      q: withFilter(events, {
        field,
        value: cell(row, field),
        isCut: cutFields(row).includes(field),
      }),
    }),
    point: (range) => during(events, range),
  };
}
