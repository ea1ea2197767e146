// How editors and dialogs hold typed work. Only saving it, Cancel and Discard end a draft.
import { signal } from "@preact/signals";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { formatAddress } from "./address";
import { draftOf, dropDraft, keepDraft } from "./drafts";
import { place } from "./place";

export const onScreen = signal<string[]>([]);

/** Leaves a draft out of the list of unsaved ones while its editor is open. */
export function useOnScreen(id: string) {
  useLayoutEffect(() => {
    onScreen.value = [...onScreen.peek(), id];
    return () => {
      onScreen.value = onScreen.peek().filter((each) => each !== id);
    };
  }, [id]);
}

export interface Drafted<T> {
  value: T;
  set(value: T): void;
  /** For an object: changes some members of its newest value. */
  change(changes: Partial<T> | ((newest: T) => Partial<T>)): void;
  drop(): void;
  /** It was typed before its editor was last opened. */
  isResumed: boolean;
}

/**
 * In place of `useState`, for a value that JSON can hold. With a title, the draft is listed until it
 * ends, and the browser asks before it closes the tab.
 */
export function useDraft<T>(id: string, first: T, title?: string): Drafted<T> {
  useOnScreen(id);
  const opening = useMemo(() => ({ hasDraft: draftOf(id) !== undefined }), [id]);
  const drop = () => {
    opening.hasDraft = false;
    dropDraft(id);
  };
  const set = (value: T) =>
    JSON.stringify(value) === JSON.stringify(first)
      ? drop()
      : keepDraft(id, { value, title, address: formatAddress(place.peek()) });
  const change: Drafted<T>["change"] = (changes) => {
    const newest = draftOf<T>(id) ?? first;
    set({ ...newest, ...(typeof changes === "function" ? changes(newest) : changes) });
  };
  return { value: draftOf<T>(id) ?? first, set, change, drop, isResumed: opening.hasDraft };
}

/** The props of a `Field` for one member. */
export const binder =
  <T>({ value, change }: Drafted<T>) =>
  <K extends keyof T>(key: K) => ({
    value: value[key],
    onChange: (typed: T[K]) => change({ [key]: typed } as unknown as Partial<T>),
  });

/** For Cancel, and for after saving. */
export const ending = (draft: { drop(): void }, close: () => void) => () => {
  draft.drop();
  close();
};
