// Keeps a uPlot in step with its data, its element and the theme.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type uPlot from "uplot";
import { deferred } from "../state/deferred";
import { theme, utc } from "../state/settings";
import type { ChartKind, TimeData } from "./series";

const library = deferred(() => import("./plot"));

export function usePlot(data: TimeData, kind: ChartKind) {
  const frame = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const latest = useRef(data);
  latest.current = data;
  const [, setDrawn] = useState({});
  const colours = data.series
    .map(({ colour, repeat, earlierOf }) => [colour, repeat, earlierOf !== undefined])
    .join();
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
  }, [plotting, colours, kind, data.overlaid, data.isBinary, !data.format, theme.value, utc.value]);
  useLayoutEffect(() => plotting && plot.current?.setData(plotting.plotData(data, kind)), [data]);
  return { frame, plot: plot.current };
}
