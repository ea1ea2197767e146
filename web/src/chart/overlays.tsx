// What is drawn over a plot, so that its canvas need not be drawn again.
import type uPlot from "uplot";
import { compact } from "../format/number";
import { partialBuckets, type Series, type TimeData } from "./series";

interface OverlayProps {
  plot: uPlot;
  data: TimeData;
  series: Series;
}

/** The line that is pointed at, with the same gaps. */
export function Highlight({ plot, data, series: { values, colour } }: OverlayProps) {
  const partial = partialBuckets(data);
  const isDrawn = (at: number) => values[at] != null && !partial.has(at);
  const steps = data.times.map((time, at) =>
    isDrawn(at)
      ? `${isDrawn(at - 1) ? "L" : "M"}${plot.valToPos(time, "x")} ${plot.valToPos(values[at] ?? 0, "y")}`
      : "",
  );
  return (
    <svg class="overlay highlight" aria-hidden="true">
      <path
        d={steps.join("")}
        transform={`translate(${plot.over.offsetLeft} ${plot.over.offsetTop})`}
        style={{ stroke: `var(${colour})` }}
      />
    </svg>
  );
}

const STRIP_PX = 22;

export function Strip({ plot, data, series: { name, values, colour } }: OverlayProps) {
  const peak = Math.max(...values.map((value) => value ?? 0));
  const left = plot.over.offsetLeft;
  const width = plot.over.clientWidth / data.times.length;
  const bars = values.map((value, at) =>
    value
      ? `M${left + at * width} ${STRIP_PX}v${-Math.max(1, (STRIP_PX * value) / peak)}h${0.86 * width}V${STRIP_PX}z`
      : "",
  );
  return (
    <svg class="overlay strip" aria-hidden="true">
      <text x={left - 6} y={9}>
        {name}
      </text>
      <text x={left - 6} y={STRIP_PX - 1}>
        ≤{compact(peak)}
      </text>
      <path d={bars.join("")} style={{ fill: `var(${colour})` }} />
    </svg>
  );
}

export const Marks = ({ plot, data }: Omit<OverlayProps, "series">) => (
  <svg class="overlay marks" aria-hidden="true">
    {data.marks?.map(({ name, colour, value }, i) => (
      <g
        key={name}
        class={name}
        transform={`translate(${plot.over.offsetLeft} ${plot.over.offsetTop + (plot.valToPos(value, "y") || 0)})`}
      >
        <path d={`M0 0h${plot.over.clientWidth}`} style={{ stroke: `var(${colour})` }} />
        <text x={4 + 110 * i} y={-3}>
          {name} {(data.format ?? compact)(value)}
        </text>
      </g>
    ))}
  </svg>
);
