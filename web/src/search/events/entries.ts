// The rows of the list of events, whether a search or the live tail brought them.
import { batch, signal } from "@preact/signals";
import type { Row } from "../../api/values";
import type { ListHandle } from "../../ui/virtual_list";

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

export function returnToTop() {
  list.current?.reveal(0);
  batch(() => {
    cursor.value = -1;
    isScrolled.value = false;
  });
}
