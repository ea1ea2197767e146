// What differs between two events.
import { cell, type Row, stringifyExact, textOf } from "../../api/values";
import type { DiffLine } from "../../editing/diff";

/** The event's text, then the fields that changed. `after` is null if it was dropped. */
export function diffEvents(before: Row, after: Row | null): DiffLine[] {
  const raw = (row: Row) => textOf(cell(row, "_raw"));
  if (!after) return [["-", raw(before)]];
  const lines: DiffLine[] =
    raw(before) === raw(after)
      ? [[" ", raw(before)]]
      : [
          ["-", raw(before)],
          ["+", raw(after)],
        ];
  for (const name of Object.keys({ ...before, ...after }).sort()) {
    const [old, fresh] = [before, after].map((row) => stringifyExact(cell(row, name)));
    if (name === "_raw" || old === fresh) continue;
    if (old !== "null") lines.push(["-", `${name} = ${old}`]);
    if (fresh !== "null") lines.push(["+", `${name} = ${fresh}`]);
  }
  return lines;
}
