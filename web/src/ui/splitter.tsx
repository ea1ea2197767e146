// The left edge of a panel, which is dragged or moved with the arrow keys.
import type { Signal } from "@preact/signals";

const SHARE_MIN = 20;
const SHARE_MAX = 80;
const KEY_STEP = 5;

/** `share` is the panel's width, in percent of the window's. */
export function Splitter({ label, share }: { label: string; share: Signal<number> }) {
  const resize = (percent: number) => {
    share.value = Math.round(10 * Math.max(SHARE_MIN, Math.min(SHARE_MAX, percent))) / 10;
  };
  return (
    <hr
      class="splitter"
      tabIndex={0}
      aria-label={label}
      aria-orientation="vertical"
      aria-valuemin={SHARE_MIN}
      aria-valuemax={SHARE_MAX}
      aria-valuenow={share.value}
      onPointerDown={({ currentTarget, pointerId }) => currentTarget.setPointerCapture(pointerId)}
      onPointerMove={({ currentTarget, pointerId, clientX }) => {
        if (currentTarget.hasPointerCapture(pointerId)) resize(100 - (100 * clientX) / innerWidth);
      }}
      onKeyDown={({ key }) => {
        const step = { ArrowLeft: KEY_STEP, ArrowRight: -KEY_STEP }[key];
        if (step) resize(share.value + step);
      }}
    />
  );
}
