// Keeps the answers in step with the question.

import { computed, effect, signal, untracked } from "@preact/signals";
import { now, sleep } from "../api/http";
import { type Histogram, loadFields, loadHistogram, type Result, runQuery } from "../api/search";
import { loadViews } from "../api/views";
import { iso, spanMs } from "../format/time";
import { offsetOfByte } from "../spl/cursor";
import { typedOffset } from "../spl/index_scope";
import { stagesOf } from "../spl/pipeline";
import { Load } from "../state/load";
import { adjust, part } from "../state/place";
import { indexes, server } from "../state/session";
import { refreshEvery, zone } from "../state/settings";
import { firstPage, startPages, stopPages, withLevel } from "./events/pages";
import { FIELD_SAMPLE, fields } from "./fields/field_data";
import { fittedRange, loadEnds, loadFitted } from "./histogram/fitted";
import { isHeld, LiveSession, liveError } from "./live/live";
import {
  askedAt,
  asksForEvents,
  dialect,
  eventsText,
  inScope,
  isAllTime,
  isLive,
  isLogql,
  isOldestFirst,
  queryOf,
  readsView,
  scoped,
  tab,
  text,
} from "./question";
import { possibleView, views } from "./view_source";

export const ANSWER_ROWS = 10_000;
const LIVE_REFRESH_MS = 5000;
/** For the result itself, and for the next frame where browser and server share a machine. */
const HEAD_START_MS = 40;

export const histogram = new Load<Histogram>();
/** Of a query whose rows are not events. */
export const answer = new Load<Result>();
const chosenColouring = part("by");
export const levelField = computed(() => (isLogql.value ? "detected_level" : "_level"));
export const colouredBy = computed(() =>
  chosenColouring.value === "_level" ? levelField.value : chosenColouring.value,
);
/** What the open tab loads for itself. */
export const tabLoad = signal<Pick<
  Load<unknown>,
  "busy" | "error" | "meta" | "progress" | "stop"
> | null>(null);

export const main = computed(() => (asksForEvents.value ? firstPage : answer));
export const allLoads = computed(() => [
  main.value,
  ...(tabLoad.value ? [tabLoad.value] : []),
  firstPage,
  histogram,
  fields,
]);
/** The server wants the user's consent before the query writes. */
export const asksToWrite = computed(() => main.value.error.value?.failure.code === "CONFIRM_WRITE");
export const failure = computed(
  () => liveError.value ?? allLoads.value.map((load) => load.error.value).find(Boolean) ?? null,
);

/** Where in the text the query is wrong. */
export const fault = computed(() => {
  const { position, length = 0 } = (liveError.value ?? main.value.error.value)?.failure ?? {};
  if (position === undefined || main.value.busy.value || text.value === "") return null;
  const offsetOf = (byte: number) =>
    typedOffset(inScope(text.value), offsetOfByte(scoped(text.value), byte));
  const from = Math.min(offsetOf(position), Math.max(0, text.value.trimEnd().length - 1));
  return { from, to: Math.max(from + 1, offsetOf(position + length)) };
});

const listText = computed(() => {
  if (isLive.value) return null;
  if (asksForEvents.value) return text.value;
  return tab.value === "events" ? eventsText.value : null;
});
const answerText = computed(() => (asksForEvents.value ? null : text.value));

const unknownSource = computed(() =>
  indexes.data.value ? possibleView(text.value, dialect.value) : "",
);

/** Asking again loads again, also where the time range is the same. */
function whenAsked(load: () => void) {
  return effect(() => {
    askedAt.value;
    load();
  });
}

function followLive() {
  if (!isLive.value) return;
  const session = new LiveSession();
  const end = effect(() => {
    const q = scoped(eventsText.value);
    askedAgain.value;
    const name = dialect.value || undefined;
    untracked(() => session.follow(q, zone.value, name));
  });
  return () => {
    end();
    session.end();
  };
}

const askedAgain = signal(0);

export function retry() {
  askedAgain.value += 1;
  adjust({ at: iso(now()) });
}

/** What failed because the server was away is asked again when it is back. */
function retryWhenBack() {
  let wasAway = false;
  return effect(() => {
    const isAway = server.error.value !== null;
    const status = failure.peek()?.status ?? 200;
    if (wasAway && !isAway && (status === 0 || status >= 500)) untracked(retry);
    wasAway = isAway;
  });
}

function refreshRegularly() {
  const pauseMs = isLive.value ? LIVE_REFRESH_MS : spanMs(refreshEvery.value);
  if (!pauseMs) return;
  const timer = setInterval(() => {
    const isBusy = allLoads.peek().some((load) => load.busy.peek());
    const isRead = !isLive.peek() && isHeld.peek();
    if (!isBusy && !isRead && !document.hidden) adjust({ at: iso(now()) });
  }, pauseMs);
  return () => clearInterval(timer);
}

/** Gives the function that ends it. */
export function startSearching() {
  const ends = [
    whenAsked(() => {
      const query = listText.value === null ? null : queryOf(listText.value);
      const isReversed = isOldestFirst.value;
      untracked(() => (query ? startPages(query, isReversed) : stopPages()));
    }),
    whenAsked(() => {
      if (answerText.value === null) return answer.rest();
      const { q, tz, dialect, ...times } = queryOf(answerText.value);
      // Without a range, `timechart` fits its buckets to the events.
      const has = (word: string) => stagesOf(q).some(({ command }) => command === word);
      const isFitted = isAllTime.value && !isLogql.value && has("timechart");
      const query = { q, tz, dialect, ...(!isFitted && times), limit: ANSWER_ROWS };
      // But `compare` needs one.
      const events = isFitted && has("compare") && queryOf(eventsText.value);
      answer.start(async (watcher) => {
        const ends = events && (await loadEnds(events, watcher.signal));
        const within = ends ? { from: iso(ends.from), to: iso(ends.to) } : events && times;
        return runQuery("answer", { ...query, ...within }, watcher);
      });
    }),
    whenAsked(() => {
      if (unknownSource.value) views.start(({ signal }) => loadViews(signal));
    }),
    whenAsked(() => {
      fittedRange.value = null;
      if (readsView.value) return histogram.rest();
      const query = {
        ...queryOf(eventsText.value),
        by: colouredBy.value,
        split_5xx: colouredBy.value === "_level" || undefined,
        buckets: innerWidth < 700 ? 60 : 180,
      };
      const load = isAllTime.value && !isLogql.value ? loadFitted : loadHistogram;
      histogram.start((watcher) =>
        sleep(HEAD_START_MS, watcher.signal).then(() => load(query, watcher)),
      );
    }),
    whenAsked(() => {
      const query = {
        ...queryOf(withLevel(eventsText.value, dialect.value)),
        sample: FIELD_SAMPLE,
      };
      fields.start(({ signal }) =>
        sleep(2 * HEAD_START_MS, signal).then(() => loadFields(query, signal)),
      );
    }),
    effect(followLive),
    effect(refreshRegularly),
    retryWhenBack(),
  ];
  return () => {
    for (const end of ends) end();
    stopPages();
    for (const load of [answer, histogram, fields, views]) load.rest();
  };
}
