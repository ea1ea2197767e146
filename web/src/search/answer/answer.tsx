// Answers that are not events draw themselves.
import { useLayoutEffect } from "preact/hooks";
import type { Row } from "../../api/values";
import { iso, type Range } from "../../format/time";
import { recipeOf } from "../../spl/chart_recipe";
import { comparisonOf } from "../../spl/grouping";
import { withSort } from "../../spl/pipeline";
import { answer } from "../loads";
import { NothingFound } from "../nothing_found";
import { hidesEvents, isLogql, narrow, range, tab, text } from "../question";
import { clickedOrder } from "../share/shown";
import { Bars } from "./bars";
import { ChartBuilder } from "./chart_builder";
import { DataTable } from "./data_table";
import { drawing } from "./drawing";
import { drillOf, type Target } from "./drill";
import { isMisaligned } from "./earlier";
import { lacksPairs, NoPairs } from "./no_pairs";
import { Numbers } from "./numbers";
import type { Order } from "./order";
import { KindButtons, SeriesChart } from "./series_chart";
import "./answer.css";

/** A partial bucket counted only the events within the range. */
function showEvents({ q, range: bucket, earlierMs = 0 }: Target) {
  const { from, to } = range.peek();
  const times = bucket && {
    from: iso(Math.max(from, bucket.from) - earlierMs),
    to: iso((bucket.from < to ? Math.min(to, bucket.to) : bucket.to) - earlierMs),
  };
  narrow(q, { tab: "", live: false, ...times });
}

/** Of a result that is cut, the rows that belong at the top may not be here. So the server sorts. */
function SortedTable(props: Parameters<typeof DataTable>[0]) {
  const isCut = answer.data.value?.has_more === true && !isLogql.value;
  const sorted = ({ name, sign }: Order) => withSort(text.value, name, sign);
  const clicked = clickedOrder.value;
  const order = clicked && (!isCut || sorted(clicked) === text.value) ? clicked : undefined;
  const onSort = (next: Order) => {
    clickedOrder.value = next;
    if (isCut) narrow(sorted(next));
  };
  useLayoutEffect(
    () => () => {
      clickedOrder.value = undefined;
    },
    [],
  );
  return <DataTable {...props} sorting={{ order, isDone: isCut, onSort }} />;
}

function Drawn() {
  if (!drawing.value) return null;
  const { query, table, shape, covered, format } = drawing.value;
  const drill = isLogql.value || hidesEvents.value ? null : drillOf(query, table, shape);
  const recipe = recipeOf(query);
  if (recipe && tab.value !== "table" && !answer.busy.value && lacksPairs(recipe, table))
    return <NoPairs recipe={recipe} />;
  if (table.rows.length === 0) return answer.busy.value ? null : <NothingFound />;
  const onPick = drill
    ? (row: Row, column: string) => showEvents(drill.cell(row, column))
    : undefined;
  const onPoint = drill
    ? (bucket: Range, series?: string) => showEvents(drill.point(bucket, series))
    : undefined;
  const shift = comparisonOf(query)?.shift;
  if (tab.value === "table" || shape.kind === "table")
    return (
      <>
        {shift && isMisaligned(table, shift) && (
          <p class="toolbar" role="status">
            {shift} is not a multiple of the interval, so the buckets of the two periods do not
            match.
          </p>
        )}
        <SortedTable table={table} onPick={onPick} />
      </>
    );
  if (shape.kind === "time")
    return <SeriesChart data={shape.data} covered={covered} onPoint={onPoint} />;
  if (shape.kind === "bars")
    return <Bars table={table} shape={shape} format={format} onPick={onPick} />;
  return <Numbers table={table} format={format} onPick={onPick} />;
}

function Controls() {
  if (tab.value === "table") return null;
  // Its count would be that of a view's rows, not of events.
  const recipe = !isLogql.value && !hidesEvents.value && recipeOf(text.value);
  if (recipe) return <ChartBuilder recipe={recipe} />;
  return drawing.value?.shape.kind === "time" ? (
    <div class="toolbar">
      <KindButtons />
    </div>
  ) : null;
}

export const Answer = () => (
  <>
    <Controls />
    <Drawn />
  </>
);
