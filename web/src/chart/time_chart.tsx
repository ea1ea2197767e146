// A chart over time whose buckets can be read and chosen with the pointer or the keyboard.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type uPlot from "uplot";
import { now } from "../api/http";
import { rounded } from "../format/number";
import { type Range, rangeName } from "../format/time";
import { deferred } from "../state/deferred";
import { theme, utc } from "../state/settings";
import { bucketAt, type ChartKind, stack, type TimeData } from "./series";
import "uplot/dist/uPlot.min.css";
import "./chart.css";

const library = deferred(() => import("./plot"));

interface TimeChartProps {
  label: string;
  data: TimeData;
  kind: ChartKind;
  marked?: Range | null;
  /** A drag, or Enter. `withShift`: that key was held. */
  onRange?: (range: Range, withShift: boolean) => void;
  /** A click on a colour of a stack. */
  onSeries?: (name: string) => void;
}

/** The bucket under the pointer or cursor, and the one where a drag began. */
interface Pointing {
  at: number;
  anchor?: number;
}

function usePlot(data: TimeData, kind: ChartKind) {
  const frame = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>();
  const latest = useRef(data);
  latest.current = data;
  const [, setDrawn] = useState({});
  const colours = data.series.map(({ colour }) => colour).join();
  const plotting = library.module.value;
  useLayoutEffect(() => {
    const element = frame.current;
    if (!plotting) return void library.load();
    if (!element) return;
    const { Plot, plotData, plotOptions } = plotting;
    const size = () => ({ width: element.clientWidth, height: element.clientHeight });
    const options = plotOptions(() => latest.current, kind, utc.value);
    const hooks = { draw: [() => setDrawn({})] };
    const made = new Plot(
      { ...options, ...size(), hooks },
      plotData(latest.current, kind),
      element,
    );
    plot.current = made;
    const observer = new ResizeObserver(() => made.setSize(size()));
    observer.observe(element);
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, [plotting, colours, kind, theme.value, utc.value]);
  useLayoutEffect(() => plotting && plot.current?.setData(plotting.plotData(data, kind)), [data]);
  return { frame, plot: plot.current };
}

export function TimeChart({ label, data, kind, marked, onRange, onSeries }: TimeChartProps) {
  const { frame, plot } = usePlot(data, kind);
  const [pointing, setPointing] = useState<Pointing | null>(null);
  const pressedX = useRef<number | null>(null);
  const { times, stepMs, series } = data;
  const rangeOf = ({ at, anchor = at }: Pointing): Range => ({
    from: times[Math.min(at, anchor)] ?? 0,
    to: (times[Math.max(at, anchor)] ?? 0) + stepMs,
  });
  const halfStep = kind === "bars" ? 0 : stepMs / 2;
  const bucketUnder = ({ clientX }: PointerEvent) =>
    plot
      ? bucketAt(
          data,
          plot.posToVal(clientX - plot.over.getBoundingClientRect().left, "x") + halfStep,
        )
      : 0;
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
    if (event.button !== 0 || !onRange) return;
    (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
    pressedX.current = event.clientX;
    setPointing({ at: bucketUnder(event), anchor: bucketUnder(event) });
  };
  const onPointerMove = (event: PointerEvent) => {
    const at = bucketUnder(event);
    const isPressed = pressedX.current !== null;
    setPointing((before) =>
      before?.at === at ? before : { at, anchor: isPressed ? before?.anchor : undefined },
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
    if (isDrag) return onRange?.(rangeOf({ ...pointing, at }), event.shiftKey);
    const height = plot.posToVal(event.clientY - plot.over.getBoundingClientRect().top, "y");
    const hit = series[stack(series).findIndex((sums) => height >= 0 && height <= (sums[at] ?? 0))];
    if (hit && kind !== "lines") onSeries?.(hit.name);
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
    else return;
    event.preventDefault();
    event.stopPropagation();
  };

  const shown = pointing && pointing.at < times.length ? pointing : null;
  const title = shown ? rangeName(rangeOf(shown), now(), utc.value) : "";
  const isSpan = shown?.anchor !== undefined && shown.anchor !== shown.at;
  const readings =
    shown && !isSpan ? series.filter(({ values }) => values[shown.at] != null).slice(0, 16) : [];
  const reading = ({ values }: (typeof series)[number]) => rounded(values[shown?.at ?? 0] ?? 0);
  const x = shown ? xOf(times[shown.at] ?? 0) : 0;
  const isOnRight = x > (plot?.width ?? 0) / 2;
  return (
    <div
      class="time-chart"
      role="slider"
      tabIndex={0}
      aria-label={label}
      aria-valuemin={0}
      aria-valuemax={Math.max(0, times.length - 1)}
      aria-valuenow={shown?.at ?? 0}
      aria-valuetext={[title, ...readings.map((each) => `${each.name} ${reading(each)}`)].join(
        ", ",
      )}
      onPointerDown={onPointerDown}
      onPointerMove={onPointerMove}
      onPointerUp={onPointerUp}
      onPointerLeave={() => setPointing(null)}
      onBlur={() => setPointing(null)}
      onKeyDown={onKeyDown}
    >
      <div ref={frame} class="plot" />
      {marked && <div class="band marked" style={box(marked)} />}
      {shown && <div class={isSpan ? "band marked" : "band"} style={box(rangeOf(shown))} />}
      {shown && (
        <div
          class="readings"
          style={isOnRight ? { right: `calc(100% - ${x - 12}px)` } : { left: `${x + 36}px` }}
        >
          <b>{title}</b>
          {readings.map((each) => (
            <div key={each.name}>
              <Swatch colour={each.colour} />
              <span class="clip">{each.name}</span>
              <span class="number">{reading(each)}</span>
            </div>
          ))}
        </div>
      )}
    </div>
  );
}

export const Swatch = ({ colour }: { colour: string }) => (
  <i class="swatch" style={{ background: `var(${colour})` }} />
);
