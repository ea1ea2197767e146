// The answer of `timechart`.
import { useMemo } from "preact/hooks";
import { LegendChart } from "../../chart/legend_chart";
import { type ChartKind, overRange, type TimeData } from "../../chart/series";
import type { Range } from "../../format/time";
import { endsInCounts } from "../../spl/pipeline";
import { go, part, place } from "../../state/place";
import { answer } from "../loads";
import { hasOwnRange, isForServer, text } from "../question";
import { select, zoomIn } from "../time/zoom";

const KINDS: [ChartKind, string][] = [
  ["lines", "Lines"],
  ["areas", "Areas"],
  ["bars", "Bars"],
];
const chosenKind = part("chart");
const currentKind = () => KINDS.find(([name]) => name === chosenKind.value)?.[0] ?? "lines";

/** `instead` takes the clicks while the answer is no chart over time. */
export const KindButtons = ({ instead }: { instead?: (kind: ChartKind) => void }) => (
  <>
    {KINDS.map(([name, label]) => (
      <button
        key={name}
        type="button"
        class="quiet"
        aria-pressed={!instead && name === currentKind()}
        onClick={() => (instead ? instead(name) : go({ chart: name }))}
      >
        {label}
      </button>
    ))}
  </>
);

/** Otherwise a time without rows may be one that was not read. */
function coversRange(): boolean {
  const { from, to } = place.peek();
  if (hasOwnRange.peek() || [from, to].some(isForServer)) return false;
  return (
    answer.progress.peek() === null && !answer.data.peek()?.has_more && !answer.meta.peek().partial
  );
}

interface SeriesChartProps {
  data: TimeData;
  covered?: Range;
  onPoint?: (bucket: Range, series?: string) => void;
}

export function SeriesChart({ data, covered, onPoint }: SeriesChartProps) {
  const shown = useMemo(() => {
    const empty = endsInCounts(text.peek()) && coversRange() ? 0 : null;
    return covered ? overRange({ ...data, covered }, covered, empty) : data;
  }, [data]);
  return (
    <div class="series-chart">
      <LegendChart
        label="Result over time"
        data={shown}
        kind={currentKind()}
        advice={onPoint ? "Click a point to see its events, drag to zoom" : "Drag to zoom"}
        onRange={(dragged, withShift) => (withShift ? select : zoomIn)(dragged)}
        onPoint={onPoint}
      />
    </div>
  );
}
