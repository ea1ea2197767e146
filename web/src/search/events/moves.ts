// Moving through the list, and acting on the event at its cursor.

import { batch, signal } from "@preact/signals";
import { addressOf } from "../../api/search";
import { cell, type Row, textOf } from "../../api/values";
import { rounded } from "../../format/number";
import { withoutLinesLike } from "../../spl/logql";
import { withTerm } from "../../spl/pipeline";
import { quoteField, quotePieces } from "../../spl/quote";
import { adjust, go, place } from "../../state/place";
import { say } from "../../ui/toast";
import { isLogql, isOldestFirst, narrow, text } from "../question";
import { cursor, entries, list } from "./entries";
import { isError, messageField, messageOf } from "./message";
import { loadNextPage, rest } from "./pages";

const PAGES_SEARCHED = 5;

const rowAtCursor = () => entries.peek()[cursor.peek()]?.row;

export function moveTo(index: number) {
  cursor.value = Math.max(0, Math.min(entries.peek().length - 1, index));
  list.current?.focus();
  list.current?.reveal(cursor.peek());
  const event = addressOf(rowAtCursor() ?? {});
  if (event && place.peek().event) adjust({ event });
}

export const moveBy = (step: number) => moveTo(cursor.peek() + step);

export async function moveToError(step: 1 | -1) {
  const start = cursor.peek();
  for (let pages = 0; ; pages += 1) {
    const all = entries.peek();
    for (let at = start + step; at >= 0 && at < all.length; at += step)
      if (isError(all[at]?.row ?? {})) return moveTo(at);
    if (step < 0 || rest.peek() === "none")
      return say(`No ${step < 0 === isOldestFirst.peek() ? "older" : "newer"} errors.`);
    if (pages === PAGES_SEARCHED)
      return say(
        `No errors in the next ${rounded(all.length - start - 1)} events. Search for _error=true.`,
      );
    await loadNextPage();
  }
}

export function openAtCursor() {
  const event = addressOf(rowAtCursor() ?? {});
  if (event) (place.peek().event ? adjust : go)({ event });
}

/** An event that was opened from the surroundings of another. The list may not have it. */
export const neighbour = signal<Row | undefined>(undefined);

export function openNeighbour(row: Row) {
  const at = entries.peek().findIndex((each) => each.row._id === row._id);
  batch(() => {
    neighbour.value = at < 0 ? row : undefined;
    cursor.value = at;
    go({ event: addressOf(row), around: false });
  });
  if (at >= 0) list.current?.reveal(at);
}

export function closeEvent() {
  go({ event: null, around: false });
  list.current?.focus();
}

/** Hides the messages that differ from this one only in words with digits. */
export function excludeAtCursor() {
  const row = rowAtCursor();
  if (!row) return say("Select an event with j or k first.");
  const stored = isLogql.peek() ? "_raw" : messageField(row);
  const outer = textOf(cell(row, stored));
  const whole = isLogql.peek() ? outer : messageOf(row);
  // A stored field is faster to search.
  const field = whole === outer ? stored : "_message";
  const start = whole.split("\n", 1)[0]?.slice(0, 200) ?? "";
  const pieces = start.split(/[^\s"=,]*\d[^\s",]*/);
  if (start !== whole) pieces.push("");
  if (!pieces.join("").trim()) say("Can't exclude this message: it has no words to filter on.");
  else if (isLogql.peek()) narrow(withoutLinesLike(text.peek(), pieces));
  else narrow(withTerm(text.peek(), `NOT ${quoteField(field)}=${quotePieces(pieces)}`));
}
