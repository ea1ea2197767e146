// The cells of the chosen columns, and the edges that resize them.

import { personal } from "../../state/stored";
import { isLongName, TAIL_LENGTH } from "../../ui/clipped_name";
import { isFailure } from "../failure";

const WIDTH_MIN = 40;
const WIDTH_MAX = 800;
const KEY_STEP = 24;

const widths = personal<[name: string, px: number][]>("column-widths", []);

export const chosenWidth = (name: string) => widths.value.find(([each]) => each === name)?.[1];

function resize(name: string, px?: number) {
  const next = widths.value.filter(([each]) => each !== name);
  if (px !== undefined) next.push([name, Math.round(Math.max(WIDTH_MIN, Math.min(WIDTH_MAX, px)))]);
  widths.value = next;
}

const boxAround = (edge: HTMLElement) => (edge.parentElement ?? edge).getBoundingClientRect();

export const ColumnEdge = ({ name }: { name: string }) => (
  <hr
    class="column-edge"
    tabIndex={0}
    title="Drag to resize, double-click to reset"
    aria-label={`Width of ${name}`}
    aria-orientation="vertical"
    aria-valuemax={WIDTH_MAX}
    aria-valuenow={chosenWidth(name) ?? 0}
    aria-valuetext={chosenWidth(name) ? undefined : "automatic"}
    onPointerDown={({ currentTarget, pointerId }) => currentTarget.setPointerCapture(pointerId)}
    onPointerMove={({ currentTarget: edge, pointerId, clientX }) => {
      if (edge.hasPointerCapture(pointerId))
        resize(name, clientX - boxAround(edge).left - edge.offsetWidth / 2);
    }}
    onDblClick={() => resize(name)}
    onKeyDown={({ currentTarget, key }) => {
      const step = { ArrowLeft: -KEY_STEP, ArrowRight: KEY_STEP }[key];
      if (step) resize(name, boxAround(currentTarget).width + step);
    }}
  />
);

/** Clips like `ClippedName`, but inline, so that a selected name is copied in one piece. */
export function ColumnCell({ name, value }: { name: string; value: string }) {
  const isLong = isLongName(value);
  return (
    <span class={isFailure(name, value) ? "clip column failure" : "clip column"} title={value}>
      {isLong && <span class="clip start">{value.slice(0, -TAIL_LENGTH)}</span>}
      {isLong ? value.slice(-TAIL_LENGTH) : value}
    </span>
  );
}
