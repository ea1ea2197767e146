// Makes sure that somebody who has not asked for anything, or for all time, sees the events.

import { effect, untracked } from "@preact/signals";
import { now } from "../api/http";
import { loadIndexes } from "../api/search";
import { DAY_MS, iso } from "../format/time";
import { ALL_INDEXES } from "../spl/index_scope";
import type { Place } from "../state/address";
import { adjust, isFirstVisit, place } from "../state/place";
import { indexes, isEmpty, isFilling, storedRange } from "../state/session";
import { isHeld } from "./live/live";
import { askedAt, isAllTime, range } from "./question";

/** The first file may take a while to arrive. A stream that never ends is not followed for ever. */
const FILLING_MS = 120_000;
const RECENT = { "-1h": DAY_MS / 24, "-24h": DAY_MS, "-7d": 7 * DAY_MS };

function rangeWithEvents(): Pick<Place, "from" | "to"> {
  const stored = storedRange.value;
  if (!stored) return { from: "-1h", to: "now" };
  if (stored.from > now()) return { from: "all", to: "now" };
  const [from] = Object.entries(RECENT).find(([, ms]) => stored.to > now() - ms) ?? [];
  // A file of about an hour is shown whole.
  if (
    from === "-1h" &&
    isFilling.value &&
    stored.from < now() - RECENT[from] &&
    stored.from > now() - 1.5 * RECENT[from]
  )
    return { from: "all", to: "now" };
  if (from) return { from, to: "now" };
  return { from: iso(Math.max(stored.from, stored.to - DAY_MS)), to: iso(stored.to + 1000) };
}

let isWanted = isFirstVisit;
let filling: { sinceMs: number; events: number; shown: Place } | undefined;

function show(events: number) {
  const before = place.value;
  const view = { in: before.in || ALL_INDEXES, ...rangeWithEvents() };
  const isSame = view.in === before.in && view.from === before.from && view.to === before.to;
  // This computer's clock may be off.
  if (!isSame || isFilling.value || Math.abs(now() - Date.parse(before.at)) > 2000)
    adjust({ ...view, at: iso(now()) });
  filling = { sinceMs: filling?.sinceMs ?? now(), events, shown: place.value };
}

function look() {
  const stored = indexes.data.value?.indexes ?? [];
  if (isEmpty.value) isFilling.value = true;
  if (stored.length === 0 || isEmpty.value) return;
  const events = stored.reduce((sum, index) => sum + (index.event_count ?? 0), 0);
  if (!filling) {
    const lacksMain = !place.value.in && !stored.some(({ name }) => name === "main");
    if (place.value.q === "" && (isWanted || isFilling.value)) show(events);
    else if (place.value.q === "" && lacksMain) adjust({ in: ALL_INDEXES });
    isWanted = false;
  } else if (place.value !== filling.shown || now() - filling.sinceMs > FILLING_MS)
    isFilling.value = false;
  else if (isFilling.value && events !== filling.events && !isHeld.value) show(events);
  if (!filling) isFilling.value = false;
}

let checkedAt = "";

/** "All time" is the span of the stored events, which may have grown since it was last fetched. */
async function widenAllTime(at: string) {
  // The poll of the same route reports a failure.
  const reply = await loadIndexes(new AbortController().signal).catch(() => null);
  if (reply) indexes.data.value = reply.data;
  const [stored, asked] = [storedRange.value, range.value];
  if (!stored || at !== askedAt.value || !isAllTime.value) return;
  if (stored.from >= asked.from && stored.to < Math.max(asked.to, now())) return;
  // Only once, or a steady stream of such events would never let the search finish.
  checkedAt = iso(now());
  adjust({ at: checkedAt });
}

/** Gives the function that ends it. */
export function showFirstEvents() {
  const ends = [
    effect(() => {
      if (indexes.data.value) untracked(look);
    }),
    effect(() => {
      const at = askedAt.value;
      if (isAllTime.value && at !== checkedAt) untracked(() => widenAllTime(at));
    }),
  ];
  return () => {
    for (const end of ends) end();
  };
}
