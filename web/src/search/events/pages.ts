// Fills the list from a search, one page after the other.

import { batch, signal } from "@preact/signals";
import { ApiError, type Reply, sleep } from "../../api/http";
import type { Watcher } from "../../api/jobs";
import { type Query, type Result, rowsOf, runQuery } from "../../api/search";
import { cell, textOf } from "../../api/values";
import { nanosecondAfter } from "../../format/time";
import { LOGQL } from "../../spl/logql";
import { keepsTimeOrder, piped } from "../../spl/pipeline";
import { Load } from "../../state/load";
import { entries, entryOf, fitColumns, returnToTop } from "./entries";

const FIRST_PAGE = 60;
/** A larger page would take more than a frame to parse. */
const PAGE_BYTES = 400_000;
const LIST_EVENTS_MAX = 100_000;
const LIST_BYTES_MAX = 128 << 20;

export const firstPage = new Load<Result>();
export const nextPage = new Load<Result>();
/** `full`: there is more, but the list takes no more. */
export const rest = signal<"none" | "more" | "full">("none");

let listed: { query: Query; bytes: number } | undefined;
let isReversed = false;
let pending: Promise<void> = Promise.resolve();

/** `_level` comes only when a query names it. LogQL has the label `detected_level`. */
export const withLevel = (q: string, dialect?: string) =>
  dialect === LOGQL ? q : piped(q, "eval _level=_level");

async function fetchPage(
  query: Query & { limit: number; offset?: number },
  watcher: Watcher<Result>,
) {
  try {
    const q = isReversed ? piped(query.q, "sort _time") : query.q;
    return await runQuery("events", { ...query, q: withLevel(q, query.dialect) }, watcher);
  } catch (error) {
    // An error should speak of what was typed, not of what was added here. And only the unchanged
    // text of a saved search tells whether it may write at all.
    const code = error instanceof ApiError && error.failure.code;
    if (code === "INVALID_QUERY" || code === "CONFIRM_WRITE")
      return runQuery("events", query, watcher);
    throw error;
  }
}

function append(query: Query, { data, bytes }: Reply<Result>) {
  entries.value = entries.peek().concat(rowsOf(data).map(entryOf));
  listed = { query, bytes: (listed?.bytes ?? 0) + bytes };
  const isFull = entries.peek().length >= LIST_EVENTS_MAX || listed.bytes >= LIST_BYTES_MAX;
  rest.value = !data.has_more ? "none" : isFull ? "full" : "more";
}

export function stopPages() {
  firstPage.rest();
  nextPage.rest();
  listed = undefined;
  rest.value = "none";
}

export function startPages(query: Query, oldestFirst: boolean) {
  isReversed = oldestFirst;
  nextPage.rest();
  listed = undefined;
  firstPage.start(async ({ signal, onProgress }) => {
    const reply = await fetchPage(
      { ...query, limit: FIRST_PAGE },
      {
        signal,
        onProgress: (progress) => {
          onProgress(progress);
          if (progress.partial && !signal.aborted)
            entries.value = rowsOf(progress.partial).map(entryOf);
        },
      },
    );
    // Reading a large page and drawing it are two tasks, with room for a key between them.
    if (reply.bytes > PAGE_BYTES) await sleep(0, signal);
    signal.throwIfAborted();
    batch(() => {
      entries.value = [];
      append(query, reply);
      fitColumns(query.q);
      returnToTop();
    });
    return reply;
  });
}

/** By time where that can be: the server then reads nothing twice. */
function behindLastEntry(query: Query): { from?: string; to?: string; offset: number } {
  const all = entries.peek();
  const timeAt = (index: number) => textOf(cell(all[index]?.row ?? {}, "_time"));
  const time = timeAt(all.length - 1);
  const isInOrder = query.dialect === LOGQL || keepsTimeOrder(query.q);
  if (!isInOrder || !time) return { offset: all.length };
  let offset = 1;
  while (timeAt(all.length - 1 - offset) === time) offset += 1;
  return isReversed ? { from: time, offset } : { to: nanosecondAfter(time), offset };
}

export function loadNextPage(): Promise<void> {
  if (!listed || rest.peek() !== "more" || nextPage.busy.peek()) return pending;
  const { query, bytes } = listed;
  const limit = Math.max(
    20,
    Math.min(2000, Math.round((PAGE_BYTES * entries.peek().length) / bytes)),
  );
  pending = nextPage.start(async ({ signal }) => {
    const reply = await fetchPage({ ...query, ...behindLastEntry(query), limit }, { signal });
    signal.throwIfAborted();
    append(query, reply);
    return reply;
  });
  return pending;
}
