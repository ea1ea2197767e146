// Below a large number: its change against the previous period, and its sparkline.
import type { PanelSpec } from "../api/dashboards";
import { now } from "../api/http";
import { rowsOf } from "../api/search";
import { cell, numberOf } from "../api/values";
import { colourOf } from "../chart/series";
import { Sparkline } from "../chart/sparkline";
import { rangeName } from "../format/time";
import { formatFor } from "../format/units";
import { withoutTimeOptions } from "../spl/pipeline";
import { utc } from "../state/settings";
import type { Answer, Results } from "./results";
import { changeText, sparklineQuery } from "./signals";

interface SignalProps {
  panel: PanelSpec;
  results: Results;
  column: string;
}

const valuesOf = ({ data }: Answer, column: string) =>
  rowsOf(data).map((row) => numberOf(cell(row, column)));

const Note = ({ text, title = text }: { text: string; title?: string }) => (
  <small class="clip" title={title}>
    {text}
  </small>
);

export function Change({
  panel: { query = "", unit },
  results,
  column,
  answer,
}: SignalProps & { answer: Answer }) {
  if (answer.from === null) return <Note text="All time has no previous period" />;
  if (withoutTimeOptions(query) !== query)
    return <Note text="Not compared: the query sets its own time" />;
  const { answer: earlier, error } = results.previous.slot(query).value;
  if (error) return <Note text={`Not compared: ${error.message}`} />;
  if (earlier?.to !== answer.from || results.previous.slot(query).value.isBehind)
    return <Note text={results.error.value ? "Not compared" : "Comparing…"} />;
  const [[value], [before]] = [valuesOf(answer, column), valuesOf(earlier, column)];
  if (value == null) return null;
  const text =
    before == null ? "No value in the previous period" : changeText(value, before, formatFor(unit));
  const period = rangeName({ from: earlier.from ?? 0, to: earlier.to }, now(), utc.value);
  return <Note text={text} title={`${text} (${period})`} />;
}

export function Course({
  panel,
  results,
  column,
  colour = colourOf(column, 0),
}: SignalProps & { colour?: string }) {
  const query = sparklineQuery(panel);
  if (!query) return <Note text="A sparkline needs one stats without by" />;
  const { answer, error, isBehind } = results.slot(query).value;
  if (error) return <Note text={`No sparkline: ${error.message}`} />;
  return (
    <Sparkline
      label={`${column} over time`}
      values={answer && !isBehind ? valuesOf(answer, column) : []}
      colour={colour}
    />
  );
}
