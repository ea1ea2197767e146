import { useMemo } from "preact/hooks";
import type { Histogram as Counts } from "../../api/search";
import { textOf } from "../../api/values";
import {
  colourOf,
  LEVELS,
  SERVER_ERRORS,
  seriesValue,
  type TimeData,
  worstFirst,
} from "../../chart/series";
import { Swatch, TimeChart } from "../../chart/time_chart";
import { compact } from "../../format/number";
import { spanMs } from "../../format/time";
import { needsExactTest, withTerm } from "../../spl/pipeline";
import { go, part } from "../../state/place";
import { ClippedName } from "../../ui/clipped_name";
import { rankedFields } from "../fields/field_data";
import { colouredBy, histogram, levelField } from "../loads";
import { canFilter, coveredRange, filter, filtered, isLogql, narrow, tab, text } from "../question";
import { select, selectedRange, zoomIn } from "../time/zoom";
import { errorStrip } from "./error_strip";
import { listedOnsets } from "./onsets";

const FIELDS_OFFERED = 30;
const selection = part("selection");

function timeDataOf({ interval, series = [], buckets }: Counts): TimeData {
  const times = buckets.map(({ time }) => Date.parse(time));
  return {
    times,
    stepMs: spanMs(interval) ?? (times[1] ?? 0) - (times[0] ?? 0),
    series: worstFirst(
      series.map(textOf).map((name, i) => ({
        name,
        colour: colourOf(name, i),
        values: buckets.map(({ counts }) => counts[i] || null),
      })),
    ),
  };
}

function filterBy(name: string, data: TimeData, exclude = false) {
  const field = colouredBy.peek();
  if (!canFilter(field)) return;
  if (field === "_level" && data.series.some((each) => each.name === SERVER_ERRORS)) {
    // That series takes its events out of the levels below error.
    const level = name === "NULL" ? "NOT _level=*" : `_level=${name}`;
    const isMild = name === "NULL" || LEVELS.indexOf(name) > LEVELS.indexOf("error");
    const term = name === SERVER_ERRORS ? "_error=true NOT _level>=error" : `${level} _error=false`;
    if (isMild || name === SERVER_ERRORS)
      return narrow(withTerm(text.peek(), exclude ? `NOT (${term})` : term));
  }
  const names = data.series.map((each) => each.name);
  const valueIn = (each: string) => seriesValue(each, names);
  if (name !== "OTHER")
    return filter({ field, value: valueIn(name), exclude, among: names.map(valueIn) });
  const othersOf = (query: string) =>
    names
      .filter((each) => each !== "OTHER")
      .reduce((q, each) => filtered(q, { field, value: valueIn(each), exclude: true }), query);
  if (!exclude) return narrow(othersOf(text.peek()));
  // Only search terms can be negated together.
  if (!isLogql.peek() && !needsExactTest({ field, value: null }))
    narrow(withTerm(text.peek(), `NOT (${othersOf("*")})`));
}

function Legend({ data }: { data: TimeData }) {
  const by = colouredBy.value;
  const offered = new Set([
    levelField.value,
    by,
    ...rankedFields.value.slice(0, FIELDS_OFFERED).map(({ name }) => name),
  ]);
  return (
    <div class="legend">
      <select
        aria-label="Colour by"
        value={by}
        onChange={({ currentTarget }) =>
          go({ by: currentTarget.value === levelField.peek() ? "_level" : currentTarget.value })
        }
      >
        {[...offered].map((name) => (
          <option key={name} value={name}>
            by {name === "_level" ? "level (_level)" : name}
          </option>
        ))}
      </select>
      {data.series.map(({ name, colour, values }) => (
        <button
          key={name}
          type="button"
          title="Click to show only these events, Shift-click to hide them"
          onClick={({ shiftKey }) => filterBy(name, data, shiftKey)}
        >
          <Swatch colour={colour} />
          <ClippedName
            name={
              name === "NULL"
                ? "none"
                : name === "OTHER"
                  ? "others"
                  : name.slice(0, 60) || "(empty)"
            }
          />
          <span class="faint">
            {compact(values.reduce((sum: number, value) => sum + (value ?? 0), 0))}
          </span>
        </button>
      ))}
      <span class="faint advice">
        {tab.value === "changes"
          ? "Drag to select a range to compare"
          : isLogql.value
            ? "Drag to zoom"
            : "Drag to zoom, Shift-drag to see what changed"}
      </span>
    </div>
  );
}

export function Histogram() {
  const counts = histogram.isEmptyHanded ? undefined : histogram.data.value;
  const data = useMemo(
    () => counts && { ...timeDataOf(counts), covered: coveredRange() },
    [counts],
  );
  const compares = tab.value === "changes";
  return (
    <section class={`histogram ${histogram.busy.value ? "stale" : ""}`} aria-label="Histogram">
      <div class="bars">
        {data && (
          <TimeChart
            label="Events over time. Select a range with Shift and the arrow keys, then press Enter"
            data={data}
            kind="bars"
            strip={colouredBy.value === levelField.value ? errorStrip(data.series) : undefined}
            marked={compares ? selectedRange(selection.value) : null}
            numbered={listedOnsets.value}
            onRange={(range, withShift) => (compares || withShift ? select(range) : zoomIn(range))}
            onSeries={(name) => filterBy(name, data)}
          />
        )}
      </div>
      {data && <Legend data={data} />}
    </section>
  );
}
