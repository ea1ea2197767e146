// Typed work that is not saved yet. The tab keeps it through navigation and reloads.
import { signal } from "@preact/signals";
import { say } from "../ui/toast";
import { personal, TAB } from "./stored";

interface Kept {
  value: unknown;
  /** Work that is worth a question before the tab closes has a title, and an address to go on at. */
  title?: string;
  address?: string;
}

export const NOT_STORED = "The browser cannot store your draft. Save it before you leave.";
/** False while the tab's storage is full or forbidden, so that a reload would lose work. */
export const areStored = signal(true);

/** By id. An id begins with a word for its kind, such as `rule`. */
export const drafts = personal<Record<string, Kept>>("drafts", {}, TAB, (isStored) => {
  if (!isStored && areStored.peek()) say(NOT_STORED);
  areStored.value = isStored;
});

export const draftOf = <T>(id: string) => drafts.value[id]?.value as T | undefined;

export function keepDraft(id: string, kept: Kept) {
  drafts.value = { ...drafts.peek(), [id]: kept };
}

export function dropDraft(id: string) {
  const { [id]: dropped, ...rest } = drafts.peek();
  if (dropped) drafts.value = rest;
}

addEventListener("beforeunload", (event) => {
  if (Object.values(drafts.peek()).some(({ title }) => title || !areStored.peek()))
    event.preventDefault();
});
