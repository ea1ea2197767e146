// How uPlot draws our charts.
import uPlot from "uplot";
import { compact } from "../format/number";
import { DAY_MS, day, stamp } from "../format/time";
import { type ChartKind, isStacked, partialBuckets, stack, type TimeData } from "./series";

export { uPlot as Plot };

const styleOf = (property: string) =>
  getComputedStyle(document.documentElement).getPropertyValue(property).trim();

/**
 * Stacks are drawn from the top down, each over the one before. Lines and areas stop short of a partial
 * bucket, where they would plunge as if the events had stopped; a second set of series draws it as rings.
 */
export function plotData(data: TimeData, kind: ChartKind): uPlot.AlignedData {
  const { times, series } = data;
  const columns = isStacked(data, kind) ? stack(series) : series.map(({ values }) => values);
  columns.reverse();
  if (kind === "bars") return [times, ...columns];
  const partial = partialBuckets(data);
  const only = (isPartial: boolean) =>
    columns.map((values) =>
      values.map((value, i) => (partial.has(i) === isPartial ? value : null)),
    );
  return [times, ...only(false), ...only(true)];
}

/** The bar of one series, beside those of the others in its bucket. */
function barsBeside(current: () => TimeData, index: number) {
  const width = () => (0.86 * current().stepMs) / current().series.length;
  const x0 = { unit: 1, values: () => current().times.map((time) => time + index * width()) };
  return uPlot.paths.bars?.({ align: 1, disp: { x0, size: { unit: 1, values: () => [width()] } } });
}

function tickName(ms: number, stepMs: number, utc: boolean): string {
  const text = stamp(ms, utc);
  if (stepMs >= 28 * DAY_MS) return text.slice(0, 7);
  if (stepMs >= DAY_MS || text.endsWith("00:00:00.000")) return day(ms, utc);
  return text.slice(11, stepMs >= 60_000 ? 16 : stepMs >= 1000 ? 19 : 23);
}

const DASHES = [[], [7, 4], [2, 3]];

const POWERS_OF_TWO = Array.from({ length: 53 }, (_, power) => 2 ** power);

/** A value between two gaps makes no line. */
const lonePoints: uPlot.Series.Points.Filter = (plot, series, showsAll) => {
  const values = Array.from<number | null | undefined>(plot.data[series] ?? []);
  const lone = values.flatMap((value, i) =>
    value != null && values[i - 1] == null && values[i + 1] == null ? [i] : [],
  );
  return showsAll || lone.length === 0 ? null : lone;
};

export function plotOptions(current: () => TimeData, kind: ChartKind, utc: boolean) {
  const axis = {
    stroke: styleOf("--faint"),
    font: `11px ${styleOf("--sans")}`,
    ticks: { show: false },
  };
  const grid = { stroke: styleOf("--line"), width: 1 };
  const bars = uPlot.paths.bars?.({ size: [0.86, Infinity], align: 1 });
  const stacks = isStacked(current(), kind);
  const paints = current().series.map(
    ({ colour, earlierOf }) =>
      styleOf(colour) + (earlierOf === undefined ? "" : kind === "bars" ? "55" : "99"),
  );
  const series = paints.map((paint, i): uPlot.Series => {
    const isEarlier = current().series[i]?.earlierOf !== undefined;
    if (kind === "bars") {
      const paths = stacks ? bars : barsBeside(current, i);
      return { fill: paint, width: 0, paths, points: { show: false } };
    }
    return {
      stroke: paint,
      dash: DASHES[(current().series[i]?.repeat ?? 0) % DASHES.length]?.map(
        (px) => px * devicePixelRatio,
      ),
      width: stacks ? 0 : isEarlier ? 1.25 : 1.75,
      fill: kind === "lines" || isEarlier ? undefined : stacks ? paint : `${paint}2e`,
      points: { show: false, filter: lonePoints, fill: paint, size: 5 },
    };
  });
  const rings = (kind === "bars" ? [] : paints).map(
    (stroke): uPlot.Series => ({
      stroke,
      paths: () => null,
      points: { show: true, size: 7, width: 1.5, fill: styleOf("--bg") },
    }),
  );
  const timeRange = (): uPlot.Range.MinMax => {
    const { times, stepMs } = current();
    const hasWidth = kind === "bars" || times.length < 2;
    return [times[0] ?? 0, (times.at(-1) ?? 0) + (hasWidth ? stepMs : 0)];
  };
  const valueRange: uPlot.Range.Function = (_, min, max) => {
    const marks = current().marks?.map(({ value }) => value) ?? [];
    const top = Math.max(max, ...marks);
    return [Math.min(0, min ?? 0, ...marks), top > 0 ? top * 1.04 : 1];
  };
  return {
    ms: 1,
    tzDate: utc ? (ms) => uPlot.tzDate(new Date(ms), "Etc/UTC") : (ms) => new Date(ms),
    legend: { show: false },
    cursor: { show: false },
    padding: [8, 26, 0, 0],
    scales: {
      x: { range: timeRange },
      y: { range: valueRange },
    },
    axes: [
      {
        ...axis,
        size: 20,
        gap: 4,
        space: 90,
        grid: { show: false },
        values: (_, ticks, _axis, _space, step) => ticks.map((ms) => tickName(ms, step, utc)),
      },
      {
        ...axis,
        size: current().format ? 60 : 44,
        gap: 6,
        space: (_, _axis, _min, _max, height) => Math.min(28, height / 2.5),
        grid,
        ...(current().isBinary && { incrs: POWERS_OF_TWO }),
        values: (_, ticks) => {
          const areWhole = current().series.every(({ values }) =>
            values.every((value) => (value ?? 0) % 1 === 0),
          );
          return ticks.map((tick) =>
            areWhole && tick % 1 !== 0 ? "" : (current().format ?? compact)(tick),
          );
        },
      },
    ],
    series: [{}, ...series.reverse(), ...rings.reverse()],
  } satisfies Omit<uPlot.Options, "width" | "height">;
}
