// The rows of the list of events, whether a search or the live tail brought them.
import { batch, signal } from "@preact/signals";
import type { Row } from "../../api/values";
import type { ListHandle } from "../../ui/virtual_list";
import { defaultColumns } from "../question";
import { columnsFor } from "./origin";

export interface Entry {
  key: number;
  row: Row;
  /** Stands in place of an event. */
  note?: string;
}

export const entries = signal<Entry[]>([]);
/** Where the keys j and k are; -1 is nowhere. */
export const cursor = signal(-1);
export const isScrolled = signal(false);
export const list: { current: ListHandle | null } = { current: null };

let lastKey = 0;
export const entryOf = (row: Row): Entry => ({ key: ++lastKey, row });

const SAMPLE_MIN = 30;
let fitted = { q: "", sampled: 0 };

/** Once for a query, so that the columns stay put while events arrive. */
export function fitColumns(q: string) {
  const rows = entries
    .peek()
    .slice(0, 100)
    .flatMap(({ row, note }) => (note ? [] : [row]));
  if (rows.length === 0 || (q === fitted.q && fitted.sampled >= SAMPLE_MIN)) return;
  fitted = { q, sampled: rows.length };
  const names = columnsFor(rows);
  if (names.join() !== defaultColumns.peek().join()) defaultColumns.value = names;
}

export function returnToTop() {
  list.current?.reveal(0);
  batch(() => {
    cursor.value = -1;
    isScrolled.value = false;
  });
}
