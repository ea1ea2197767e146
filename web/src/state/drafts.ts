// Typed work that is not saved yet. The tab keeps it through navigation and reloads.
import { personal, TAB } from "./stored";

interface Kept {
  value: unknown;
  /** Work that is worth a question before the tab closes has a title, and an address to go on at. */
  title?: string;
  address?: string;
}

/** By id. An id begins with a word for its kind, such as `rule`. */
export const drafts = personal<Record<string, Kept>>("drafts", {}, TAB);

export const draftOf = <T>(id: string) => drafts.value[id]?.value as T | undefined;

export function keepDraft(id: string, kept: Kept) {
  drafts.value = { ...drafts.peek(), [id]: kept };
}

export function dropDraft(id: string) {
  const { [id]: dropped, ...rest } = drafts.peek();
  if (dropped) drafts.value = rest;
}

addEventListener("beforeunload", (event) => {
  if (Object.values(drafts.peek()).some(({ title }) => title)) event.preventDefault();
});
