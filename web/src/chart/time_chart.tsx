// A chart over time whose buckets can be read and chosen with the pointer or the keyboard.

import { useRef, useState } from "preact/hooks";
import type uPlot from "uplot";
import { now } from "../api/http";
import { duration, rounded } from "../format/number";
import { type Range, rangeName } from "../format/time";
import { utc } from "../state/settings";
import { ClippedName } from "../ui/clipped_name";
import { Highlight, Marks, Strip } from "./overlays";
import {
  bucketAt,
  type ChartKind,
  isStacked,
  partialBuckets,
  readingsAt,
  type Series,
  stack,
  type TimeData,
} from "./series";
import { usePlot } from "./use_plot";
import "uplot/dist/uPlot.min.css";
import "./chart.css";

export interface TimeChartProps {
  label: string;
  data: TimeData;
  kind: ChartKind;
  /** Drawn above the chart, on a scale of its own. */
  strip?: Series;
  marked?: Range | null;
  /** Periods that a list beside the chart refers to, from 1 on. */
  numbered?: Range[];
  /** A drag, or Enter. `withShift`: that key was held. */
  onRange?: (range: Range, withShift: boolean) => void;
  /** A click on a colour of a stack. */
  onSeries?: (name: string) => void;
  /** A click on a bucket, or Space. Without `series` it means all of them. */
  onPoint?: (range: Range, series?: string) => void;
}

/** The bucket under the pointer or cursor, and the one where a drag began. */
interface Pointing {
  at: number;
  anchor?: number;
  /** The name of the series nearest to the pointer. */
  near?: string;
}

/** A click further than this from every line means the whole bucket. */
const NEAR_PX = 24;

/** The series that is drawn at a place in a bucket, given in the units of the two axes. */
function seriesAt(plot: uPlot, data: TimeData, kind: ChartKind, at: number, ms: number, y: number) {
  const { series, times, stepMs } = data;
  const height = plot.posToVal(y, "y");
  if (isStacked(data, kind))
    return series[stack(series).findIndex((sums) => height >= 0 && height <= (sums[at] ?? -1))];
  if (kind === "bars")
    return series[Math.floor((series.length * (ms - (times[at] ?? 0))) / stepMs)];
  const distances = series.map(({ values }) =>
    values[at] == null ? Infinity : Math.abs(plot.valToPos(values[at], "y") - y),
  );
  return series[distances.indexOf(Math.min(NEAR_PX, ...distances))];
}

export function TimeChart(props: TimeChartProps) {
  const { label, data, kind, strip, marked, onRange, onSeries, onPoint } = props;
  const { frame, plot } = usePlot(data, kind);
  const [pointing, setPointing] = useState<Pointing | null>(null);
  const pressedX = useRef<number | null>(null);
  const { times, stepMs, series } = data;
  const rangeOf = ({ at, anchor = at }: Pointing): Range => ({
    from: times[Math.min(at, anchor)] ?? 0,
    to: (times[Math.max(at, anchor)] ?? 0) + stepMs,
  });
  const onlySeries = series.length === 1 ? series[0]?.name : undefined;
  const halfStep = kind === "bars" ? 0 : stepMs / 2;
  const bucketUnder = ({ clientX }: { clientX: number }) =>
    plot
      ? bucketAt(
          data,
          plot.posToVal(clientX - plot.over.getBoundingClientRect().left, "x") + halfStep,
        )
      : 0;
  const seriesUnder = (event: PointerEvent) => {
    if (!plot) return undefined;
    const { left, top } = plot.over.getBoundingClientRect();
    const ms = plot.posToVal(event.clientX - left, "x");
    return seriesAt(plot, data, kind, bucketUnder(event), ms, event.clientY - top);
  };
  const xOf = (ms: number) =>
    plot
      ? plot.over.offsetLeft +
        Math.max(0, Math.min(plot.over.clientWidth, plot.valToPos(ms - halfStep, "x")))
      : 0;
  const box = ({ from, to }: Range) => ({
    left: `${xOf(from)}px`,
    width: `${Math.max(2, xOf(to) - xOf(from))}px`,
  });

  const onPointerDown = (event: PointerEvent) => {
    if (event.button !== 0 || !(onRange || onPoint)) return;
    (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
    pressedX.current = event.clientX;
    setPointing({ at: bucketUnder(event), anchor: bucketUnder(event) });
  };
  const onPointerMove = (event: PointerEvent) => {
    const at = bucketUnder(event);
    const near = series.length > 1 ? seriesUnder(event)?.name : undefined;
    const isPressed = pressedX.current !== null;
    setPointing((before) =>
      before?.at === at && before.near === near
        ? before
        : { at, near, anchor: isPressed ? before?.anchor : undefined },
    );
  };
  const onPointerUp = (event: PointerEvent) => {
    const startX = pressedX.current;
    pressedX.current = null;
    if (startX === null || !plot) return;
    const at = bucketUnder(event);
    const isDrag = Math.abs(event.clientX - startX) > 4;
    // The readings would cover what has just been chosen.
    setPointing(isDrag ? null : { at });
    // Not from `pointing`, which is stale if the chart has not been rendered since the press.
    const anchor = bucketUnder({ clientX: startX });
    if (isDrag) return onRange?.(rangeOf({ at, anchor }), event.shiftKey);
    const hit = seriesUnder(event);
    if (hit && kind !== "lines") onSeries?.(hit.name);
    onPoint?.(rangeOf({ at }), hit?.name ?? onlySeries);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowLeft: -1, ArrowRight: 1, Home: -times.length, End: times.length }[
      event.key
    ];
    if (step) {
      setPointing((before) => {
        const from = before?.at ?? times.length - 1;
        const at = Math.max(0, Math.min(times.length - 1, from + step));
        return { at, anchor: event.shiftKey ? (before?.anchor ?? from) : undefined };
      });
    } else if (event.key === "Enter" && pointing) onRange?.(rangeOf(pointing), event.shiftKey);
    else if (event.key === " " && pointing && onPoint) onPoint(rangeOf(pointing), onlySeries);
    else return;
    event.preventDefault();
    event.stopPropagation();
  };

  const shown = pointing && pointing.at < times.length ? pointing : null;
  const title = shown ? rangeName(rangeOf(shown), now(), utc.value) : "";
  const isSpan = shown?.anchor !== undefined && shown.anchor !== shown.at;
  const { listed, more } = readingsAt(shown && !isSpan ? series : [], shown?.at ?? 0, shown?.near);
  const near = listed.find(({ name }) => name === shown?.near);
  // Read aloud, the series keep their order from one bucket to the next.
  const spoken = series.filter((each) => listed.includes(each));
  const reading = ({ values }: (typeof series)[number]) =>
    (data.format ?? rounded)(values[shown?.at ?? 0] ?? 0);
  const partial = partialBuckets(data);
  const coveredMs = shown && !isSpan ? partial.get(shown.at) : undefined;
  const caveat = coveredMs ? `Partial: ${duration(coveredMs)} of ${duration(stepMs)}` : "";
  const x = shown ? xOf(times[shown.at] ?? 0) : 0;
  const isOnRight = x > (plot?.width ?? 0) / 2;
  return (
    <div
      class={strip ? "time-chart with-strip" : "time-chart"}
      role="slider"
      tabIndex={0}
      aria-label={label}
      aria-valuemin={0}
      aria-valuemax={Math.max(0, times.length - 1)}
      aria-valuenow={shown?.at ?? 0}
      aria-valuetext={[
        title,
        caveat,
        ...spoken.map((each) => `${each.name} ${reading(each)}`),
        more && `${more} more`,
      ]
        .filter(Boolean)
        .join(", ")}
      onPointerDown={onPointerDown}
      onPointerMove={onPointerMove}
      onPointerUp={onPointerUp}
      onPointerLeave={() => setPointing(null)}
      onBlur={() => setPointing(null)}
      onKeyDown={onKeyDown}
    >
      <div ref={frame} class="plot" />
      {plot && near && kind === "lines" && <Highlight plot={plot} data={data} series={near} />}
      {plot && data.marks && <Marks plot={plot} data={data} />}
      {plot && strip && <Strip plot={plot} data={data} series={strip} />}
      {plot &&
        series.length > 0 &&
        [...partial.keys()].map((at) => (
          <div
            key={at}
            class={`band partial ${at === 0 ? "first" : ""}`}
            style={box(rangeOf({ at }))}
          >
            {kind !== "bars" && <span>partial</span>}
          </div>
        ))}
      {props.numbered?.map((range, i) => (
        <div key={range} class="band numbered" style={box(range)}>
          <span>{i + 1}</span>
        </div>
      ))}
      {marked && <div class="band marked" style={box(marked)} />}
      {shown && <div class={isSpan ? "band marked" : "band"} style={box(rangeOf(shown))} />}
      {shown && (
        <div
          class="readings"
          style={
            isOnRight
              ? { right: `calc(100% - ${x - 12}px)`, maxWidth: `min(280px, ${x - 12}px)` }
              : { left: `${x + 36}px`, maxWidth: `min(280px, 100% - ${x + 36}px)` }
          }
        >
          <b>{title}</b>
          {caveat && <div class="caveat">{caveat}</div>}
          {listed.map((each) => (
            <div key={each.name} class={each === near ? "near" : undefined}>
              <Swatch colour={each.colour} repeat={each.repeat} />
              <ClippedName name={each.name} />
              <span class="number">{reading(each)}</span>
            </div>
          ))}
          {more > 0 && <div class="faint">{more} more</div>}
        </div>
      )}
    </div>
  );
}

export const Swatch = ({ colour, repeat = 0 }: Pick<Series, "colour" | "repeat">) => (
  <i
    class={`swatch ${["", "dashed", "dotted"][repeat % 3]}`}
    style={{ background: `var(${colour})` }}
  />
);
