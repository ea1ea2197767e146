import { now } from "../../api/http";
import { iso, type Range } from "../../format/time";
import type { Place } from "../../state/address";
import { go, pinned, place } from "../../state/place";
import { fittedRange } from "../histogram/fitted";
import { askFor, hasOwnRange, isLogql, range } from "../question";

const absolute = ({ from, to }: Range) => ({ from: iso(from), to: iso(to) });
export const selectionOf = ({ from, to }: Range) => `${iso(from)}/${iso(to)}`;

let lastZoom: { outer: Pick<Place, "from" | "to" | "at">; inner: Range } | undefined;

export const showRange = (shown: Range) => askFor({ ...absolute(shown), live: false });

const pinnedIfOwn = () => (hasOwnRange.peek() ? pinned(place.peek()) : place.peek());

export function zoomIn(inner: Range) {
  const { from, to, at } = pinnedIfOwn();
  lastZoom = { outer: { from, to, at }, inner };
  showRange(inner);
}

const shownRange = () => fittedRange.peek() ?? range.peek();

/** To the period before or after, but not into the future. */
export function shiftRange(step: 1 | -1) {
  const { from, to } = shownRange();
  const end = Math.min(to + step * (to - from), Math.max(to, now()));
  if (end > 0) showRange({ from: end - (to - from), to: end });
}

export function zoomOut() {
  const { from, to } = shownRange();
  const end = Math.max(to, Math.min(now(), to + (to - from) / 2));
  showRange({ from: end - 2 * (to - from), to: end });
}

/** LogQL has no "What changed?". */
export const select = (selected: Range) =>
  isLogql.peek()
    ? zoomIn(selected)
    : go({ tab: "changes", selection: selectionOf(selected), above: "" });

/** Who has just zoomed into a spike wants it compared with what was around it. */
export function openChanges() {
  const { from, to } = place.peek();
  if (lastZoom && selectionOf(lastZoom.inner) === `${from}/${to}`)
    go({ ...lastZoom.outer, tab: "changes", selection: selectionOf(lastZoom.inner), above: "" });
  else go({ tab: "changes" });
}

export function selectedRange(selection: string): Range | null {
  const [from = Number.NaN, to = Number.NaN] = selection.split("/").map(Date.parse);
  return from < to ? { from, to } : null;
}
