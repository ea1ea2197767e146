// Draws a panel's answer, and leads from each part of it to the events behind it.

import type { PanelSpec } from "../api/dashboards";
import { now } from "../api/http";
import { addressOf } from "../api/search";
import { cell, numberOf, type Row, textOf } from "../api/values";
import { LegendChart } from "../chart/legend_chart";
import { overRange, withLastingColours, worstFirst } from "../chart/series";
import { Link, searchFor } from "../editing/link";
import { iso, moment, type Range, stamp } from "../format/time";
import { formatFor } from "../format/units";
import { Bars } from "../search/answer/bars";
import { Cell } from "../search/answer/cell";
import { DataTable } from "../search/answer/data_table";
import { drillOf, type Target } from "../search/answer/drill";
import { shapeOf, tableOf } from "../search/answer/shape";
import { Level } from "../search/events/event_line";
import { lineOf } from "../search/events/message";
import { isOfView } from "../search/view_source";
import { unitOf } from "../spl/grouping";
import { LOGQL, withLogqlVariables } from "../spl/logql";
import { endsInCounts } from "../spl/pipeline";
import { go } from "../state/place";
import { utc } from "../state/settings";
import { VirtualList } from "../ui/virtual_list";
import type { Answer, Results } from "./results";
import { searchQueryOf } from "./search_query";
import { marksOf, reachedMark } from "./signals";
import { Change, Course } from "./stat_signals";

const CHART_KINDS = { line: "lines", area: "areas", bar: "bars" } as const;
const STATS_MAX = 8;

/** The search for a part of an answer, within the time that the answer covers. */
export function searchWithin(
  { from, to, dialect = "" }: Answer,
  { q, range, earlierMs = 0 }: Target,
) {
  const start = range ? Math.max(range.from, from ?? 0) : from;
  const end = range && range.from < to ? Math.min(range.to, to) : (range?.to ?? to);
  return searchFor({
    q,
    dialect,
    from: start === null ? "all" : iso(start - earlierMs),
    to: iso(end - earlierMs),
  });
}

/** `colours` lasts as long as the panel: see withLastingColours. */
export function drawingOf(
  { query = "", unit: ownUnit, thresholds }: PanelSpec,
  answer: Answer,
  colours: Map<string, number>,
) {
  const isLogql = answer.dialect === LOGQL;
  // The server writes `drill` in the default dialect, which cannot be mixed with another.
  const search = isLogql
    ? withLogqlVariables(query, answer.variables)
    : searchQueryOf(
        query,
        answer.dialect ? undefined : answer.drill?.query,
        answer.variables,
        answer.filters,
      );
  const table = tableOf(answer.data);
  const shape = shapeOf(answer.data, table, isLogql ? "" : search);
  const drill =
    answer.drill && !isLogql && !isOfView(search, answer.dialect)
      ? drillOf(search, table, shape)
      : null;
  const unit = ownUnit ?? (isLogql ? undefined : unitOf(search));
  const format = formatFor(unit);
  if (shape.kind === "time") {
    const covered = {
      from: answer.from ?? shape.data.times[0] ?? 0,
      to: Math.min(answer.to, answer.at),
    };
    const isZero = endsInCounts(search) && !answer.data.has_more;
    // Levels stack worst first, as in the histogram. A single area is filled lightly.
    const series = worstFirst(withLastingColours(shape.data.series, colours));
    const overlaid = shape.data.overlaid || series.length === 1;
    const data = {
      ...shape.data,
      series,
      overlaid,
      format,
      isBinary: unit === "bytes",
      marks: marksOf(thresholds),
    };
    // A LogQL point is no bucket: it stands at the end of its window.
    shape.data = isLogql ? data : overRange({ ...data, covered }, covered, isZero ? 0 : null);
  }
  return { answer, search, table, shape, drill, format };
}

type Drawing = ReturnType<typeof drawingOf>;

function Stats({ panel, results, drawing }: Omit<FigureProps, "asTable">) {
  const { answer, table, drill, format } = drawing;
  const [row = {}] = table.rows;
  return (
    <dl class="stats" style={{ "--count": table.columns.length }}>
      {table.columns.map((name) => {
        const value = cell(row, name);
        const number = numberOf(value);
        const mark = number === null ? undefined : reachedMark(panel.thresholds, number);
        const signal = { panel, results, column: name };
        const figure = <Cell name={name} value={value} format={format} isMeasure />;
        return (
          <div key={name}>
            <dt class={table.columns.length > 1 ? "clip" : "unseen"}>{name}</dt>
            <dd class={mark?.name}>
              {value === null ? (
                <span class="no-value">No events</span>
              ) : drill ? (
                <Link to={searchWithin(answer, drill.cell(row, name))}>{figure}</Link>
              ) : (
                figure
              )}
            </dd>
            {(mark || panel.compare) && (
              <dd class="signals">
                {mark && <small class={mark.name}>{mark.name}</small>}
                {panel.compare && <Change {...signal} answer={answer} />}
              </dd>
            )}
            {panel.sparkline && (
              <dd class="signals course">
                <Course {...signal} colour={mark?.colour} />
              </dd>
            )}
          </div>
        );
      })}
    </dl>
  );
}

function Events({
  drawing: { answer, table, search },
  label,
}: {
  drawing: Drawing;
  label: string;
}) {
  const whole = searchWithin(answer, { q: search });
  return (
    <VirtualList
      count={table.rows.length}
      rowHeight={24}
      attributes={{
        class: "scroll panel-events mono",
        role: "region",
        "aria-label": `Events of ${label}`,
      }}
    >
      {(index) => {
        const row = table.rows[index] ?? {};
        const ms = Date.parse(textOf(cell(row, "_time")));
        const { message, others } = lineOf(row, [], 320);
        return (
          <Link to={{ ...whole, event: addressOf(row) }}>
            <time title={stamp(ms, utc.value)}>{ms ? moment(ms, now(), utc.value) : ""}</time>
            <Level row={row} />
            <span class="clip">
              {message}
              <span class="faint">{others}</span>
            </span>
          </Link>
        );
      }}
    </VirtualList>
  );
}

interface FigureProps {
  panel: PanelSpec;
  results: Results;
  drawing: Drawing;
  asTable: boolean;
  onZoom?: (range: Range) => void;
}

/** A type that does not fit the data gives a table. */
export function Figure({ panel, results, drawing, asTable, onZoom }: FigureProps) {
  const { answer, table, shape, drill, format } = drawing;
  if (table.rows.length === 0) return <p class="panel-message">No events</p>;
  const fitting = shape.kind === "time" && shape.data.earlier ? "line" : answer.panel_type;
  const type = asTable ? "table" : (panel.type ?? fitting ?? "table");
  const label = panel.title || "Panel";
  const show = (target: Target) => go(searchWithin(answer, target));
  const onPick = drill ? (row: Row, column: string) => show(drill.cell(row, column)) : undefined;
  const isEvents = answer.data.type === "events";
  if (type === "events" && isEvents && table.columns.includes("_raw"))
    return <Events drawing={drawing} label={label} />;
  if (type === "stat" && table.rows.length === 1 && table.columns.length <= STATS_MAX)
    return <Stats panel={panel} results={results} drawing={drawing} />;
  if (shape.kind === "time" && (type === "line" || type === "area" || type === "bar"))
    return (
      <div class="series-chart">
        <LegendChart
          label={label}
          data={shape.data}
          kind={CHART_KINDS[type]}
          onRange={onZoom}
          onPoint={drill ? (range, series) => show(drill.point(range, series)) : undefined}
        />
      </div>
    );
  if (type === "bar" && shape.kind === "bars")
    return (
      <Bars
        table={table}
        shape={shape}
        format={format}
        markOf={(value) => reachedMark(panel.thresholds, value)}
        onPick={onPick}
      />
    );
  return <DataTable table={table} onPick={onPick} />;
}
