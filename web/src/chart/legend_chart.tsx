// A chart over time with a legend that hides and isolates its series.

import { useMemo, useState } from "preact/hooks";
import { rounded } from "../format/number";
import { ClippedName } from "../ui/clipped_name";
import { ownerOf, withRepeats } from "./series";
import { Swatch, TimeChart, type TimeChartProps } from "./time_chart";

/** `advice` stands at the end of the legend. */
export function LegendChart({ data, advice, ...rest }: TimeChartProps & { advice?: string }) {
  const series = withRepeats(data.series);
  const listed = series.filter(({ earlierOf }) => earlierOf === undefined);
  const names = listed.map(({ name }) => name);
  // Events without the field often outnumber the rest, and would flatten every other series.
  const [unwanted, setUnwanted] = useState(["NULL"]);
  const hidden = names.every((name) => unwanted.includes(name)) ? [] : unwanted;
  const shown = useMemo(
    () => ({ ...data, series: series.filter((each) => !hidden.includes(ownerOf(each))) }),
    [data, unwanted],
  );
  const toggle = (name: string) =>
    setUnwanted(hidden.includes(name) ? hidden.filter((each) => each !== name) : [...hidden, name]);
  const isolate = (name: string) => {
    const isAlone = !hidden.includes(name) && shown.series.every((each) => ownerOf(each) === name);
    setUnwanted(isAlone ? [] : names.filter((each) => each !== name));
  };
  return (
    <>
      <div class="canvas">
        <TimeChart data={shown} {...rest} />
      </div>
      {data.omitted ? (
        <p class="faint omitted">
          Showing the {names.length} largest of {rounded(names.length + data.omitted)} series.
        </p>
      ) : null}
      <div class="legend">
        {listed.map(({ name, colour, repeat }) => (
          <button
            key={name}
            type="button"
            title="Click to isolate this series, Shift-click to hide or show it"
            aria-pressed={!hidden.includes(name)}
            onClick={({ shiftKey }) => (shiftKey ? toggle : isolate)(name)}
          >
            <Swatch colour={colour} repeat={repeat} />
            <ClippedName name={name} />
          </button>
        ))}
        {data.earlier && <span class={`earlier ${rest.kind}-key`}>{data.earlier.name}</span>}
        {advice && <span class="faint advice">{advice}</span>}
      </div>
    </>
  );
}
