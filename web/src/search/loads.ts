// Keeps the answers in step with the question.

import { computed, effect, signal, untracked } from "@preact/signals";
import { now, sleep } from "../api/http";
import { type Histogram, loadFields, loadHistogram, type Result, runQuery } from "../api/search";
import { loadViews } from "../api/views";
import { iso, spanMs } from "../format/time";
import { offsetOfByte } from "../spl/cursor";
import { typedOffset } from "../spl/index_scope";
import { verdictOn } from "../spl/stored_parts";
import { Load } from "../state/load";
import { adjust, part } from "../state/place";
import { indexes, server } from "../state/session";
import { refreshEvery } from "../state/settings";
import { answerQueryOf } from "./answer_query";
import { firstPage, startPages, stopPages, withLevel } from "./events/pages";
import { FIELD_SAMPLE, fields } from "./fields/field_data";
import { fittedRange, loadFitted } from "./histogram/fitted";
import { isHeld, LiveSession, liveError } from "./live/live";
import {
  askedAt,
  asksForEvents,
  awaitsVerdict,
  dialect,
  doubtful,
  eventsText,
  hidesEvents,
  inScope,
  isAllTime,
  isLive,
  isLogql,
  isOldestFirst,
  queryOf,
  scoped,
  tab,
  text,
  verdict,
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
  verdict,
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
  if (isLive.value || awaitsVerdict.value) return null;
  if (asksForEvents.value) return text.value;
  return tab.value === "events" ? eventsText.value : null;
});
const answerText = computed(() => (asksForEvents.value || awaitsVerdict.value ? null : text.value));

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
    if (awaitsVerdict.value) return;
    // Not the time range, which moves on every few seconds.
    scoped(eventsText.value);
    askedAgain.value;
    untracked(() => session.follow(queryOf(eventsText.value)));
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
      const prepare = answerQueryOf(answerText.value);
      answer.start(async (watcher) =>
        runQuery("answer", { ...(await prepare(watcher.signal)), limit: ANSWER_ROWS }, watcher),
      );
    }),
    whenAsked(() => {
      const q = doubtful.value;
      if (!q) return verdict.rest();
      const asked = [scoped(q), dialect.value || undefined] as const;
      verdict.start(async ({ signal }) => {
        return { data: { q, ...(await verdictOn(...asked, signal)) }, meta: {}, bytes: 0 };
      });
    }),
    whenAsked(() => {
      if (unknownSource.value) views.start(({ signal }) => loadViews(signal));
    }),
    whenAsked(() => {
      fittedRange.value = null;
      if (hidesEvents.value || awaitsVerdict.value) return histogram.rest();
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
      if (awaitsVerdict.value || (hidesEvents.value && doubtful.value)) return fields.rest();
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
    for (const load of [answer, histogram, fields, views, verdict]) load.rest();
  };
}
