// The keys of the search page.
import { place } from "../state/place";
import { wrap } from "../state/settings";
import { focusQuery } from "./editor/query_bar";
import { cursor, entries, list, returnToTop } from "./events/entries";
import { closeEvent, excludeAtCursor, moveBy, moveToError, openAtCursor } from "./events/moves";
import { toggleLive } from "./question";
import { followEvent } from "./request/follow";
import { shiftRange, zoomOut } from "./time/zoom";

function exclude() {
  const row =
    document.activeElement?.closest(".has-tools") ?? document.querySelector(".has-tools:hover");
  const button = row?.querySelector<HTMLElement>("[data-excludes]");
  if (button) button.click();
  else if (list.current) excludeAtCursor();
}

function toggleWrap() {
  wrap.value = !wrap.value;
}

const inList = (act: () => unknown) => () => list.current && act();

export const SEARCH_KEYS: Record<string, { does: string; act: () => unknown }> = {
  "/": { does: "Focus the query", act: focusQuery },
  j: { does: "Next event", act: inList(() => moveBy(1)) },
  k: { does: "Previous event", act: inList(() => moveBy(-1)) },
  e: { does: "Next error", act: inList(() => moveToError(1)) },
  E: { does: "Previous error", act: inList(() => moveToError(-1)) },
  Enter: { does: "Open the event", act: inList(openAtCursor) },
  Escape: {
    does: "Close the event or leave the query",
    act: () => (place.peek().event ? closeEvent() : returnToTop()),
  },
  f: {
    does: "Follow the event's trace or request",
    act: inList(() => followEvent(entries.peek()[cursor.peek()]?.row)),
  },
  x: { does: "Exclude this value, or messages like this one", act: exclude },
  t: { does: "Toggle live tail", act: toggleLive },
  w: { does: "Wrap lines", act: toggleWrap },
  "-": { does: "Zoom out", act: zoomOut },
  "[": { does: "Earlier time range", act: () => shiftRange(-1) },
  "]": { does: "Later time range", act: () => shiftRange(1) },
};
