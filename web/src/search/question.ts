// What is being asked, as it follows from the address, and the ways to ask something else.

import { computed, signal } from "@preact/signals";
import { now } from "../api/http";
import type { Query } from "../api/search";
import { iso, parseTime, type Range } from "../format/time";
import { reachOf, type Scoped, scopedQuery, withIndexChosen } from "../spl/index_scope";
import { ALL_STREAMS, isLabel, isLogQuery, LOGQL, logsOf, withLabelFilter } from "../spl/logql";
import {
  type Filter,
  givesEvents,
  keepsTimeOrder,
  matchesQuery,
  optionOf,
  piped,
  withFilter,
  withoutTimeOptions,
} from "../spl/pipeline";
import { quoting } from "../spl/quote";
import { endOfRowWise } from "../spl/row_wise";
import { doubtfulPart, type Verdict } from "../spl/stored_parts";
import { NO_REQUEST, type Place } from "../state/address";
import { draftOf, dropDraft, keepDraft } from "../state/drafts";
import { Load } from "../state/load";
import { go, part, place } from "../state/place";
import { storedRange } from "../state/session";
import { utc, zone } from "../state/settings";
import { personal } from "../state/stored";
import { isOfView } from "./view_source";

const HISTORY_LENGTH = 50;

export const text = part("q");
export const dialect = part("dialect");
/** Then nothing may add SPL2 to the query, or read it as SPL2. */
export const isLogql = computed(() => dialect.value === LOGQL);
export const readsView = computed(() => isOfView(text.value, dialect.value));
/** The part of the query of which only the server can say whether it gives events. */
export const doubtful = computed(() => (isLogql.value ? "" : doubtfulPart(text.value)));
export const verdict = new Load<Verdict & { q: string }>();
export const awaitsVerdict = computed(
  () => doubtful.value !== "" && verdict.data.value?.q !== doubtful.value,
);
export const verdictFor = (q: string) =>
  verdict.data.value?.q === doubtfulPart(q) ? verdict.data.value : undefined;
const isStoredTable = (q: string) => verdictFor(q)?.givesEvents === false;
/** Then there are no events to list, count or compare. */
export const hidesEvents = computed(() => readsView.value || isStoredTable(text.value));
const chosenTab = part("tab");
export const tab = computed(() =>
  (hidesEvents.value && chosenTab.value !== "table") ||
  (isLogql.value && ["patterns", "changes"].includes(chosenTab.value))
    ? ""
    : chosenTab.value,
);
dialect.subscribe((name) => {
  quoting.dots = name === "splunk";
});
export const wantsLive = part("live");
const chosenColumns = part("columns");
/** Those that suit the events, until somebody chooses. */
export const defaultColumns = signal<string[]>([]);
export const columns = computed(() => chosenColumns.value ?? defaultColumns.value);
const order = part("order");
export const askedAt = part("at");
const from = part("from");
const to = part("to");

const listsEvents = (q: string) =>
  isLogql.value
    ? isLogQuery(q)
    : givesEvents(q) && !isOfView(q, dialect.value) && !isStoredTable(q);
export const asksForEvents = computed(() => listsEvents(text.value));
export const eventsText = computed(() => (isLogql.value ? logsOf : matchesQuery)(text.value));
/** The events that the list shows: with `dedup` or `head` where the query ends in events. */
export const listedText = computed(() => (asksForEvents.value ? text.value : eventsText.value));
/** A tail sees one event at a time, so it cannot list what `dedup` or `head` would. */
const canFollow = (q: string) =>
  isLogql.value ||
  !(
    isStoredTable(q) ||
    verdictFor(q)?.blocking.length ||
    (listsEvents(q) && endOfRowWise(q) !== undefined)
  );
export const isLive = computed(() => wantsLive.value && canFollow(text.value));
/** `earliest=` and `latest=` win over the time picker. */
export const hasOwnRange = computed(
  () =>
    !isLogql.value &&
    (optionOf(text.value, "earliest") ?? optionOf(text.value, "latest")) !== undefined,
);

/** A query that sorts for itself keeps its order. */
export const canReverse = computed(
  () => !isLive.value && !isLogql.value && keepsTimeOrder(listedText.value),
);
export const isOldestFirst = computed(() => order.value === "oldest" && canReverse.value);
export const inListOrder = (q: string) => (isOldestFirst.value ? piped(q, "sort _time") : q);

export const isAllTime = computed(
  () => from.value === "all" && to.value === "now" && !hasOwnRange.value,
);

const knowsStoredRange = computed(() => storedRange.value !== null);

export const range = computed((): Range => {
  const at = parseTime(askedAt.value, 0, true) ?? now();
  const own = (name: string) => optionOf(text.value, name) ?? "all";
  const ends = hasOwnRange.value ? [own("earliest"), own("latest")] : [from.value, to.value];
  const [start, end] = ends.map((each) => parseTime(each, at, utc.value));
  if (start != null && end != null) return { from: start, to: Math.max(end, start + 1) };
  // Only peeked: new events must not start the search again. A view outlives the stored events.
  const all = (!readsView.value && knowsStoredRange.value && storedRange.peek()) || {
    from: 0,
    to: at,
  };
  // "All time" includes the events that are stamped in the future.
  const last = (isAllTime.value ? null : end) ?? Math.max(at, all.to + 1);
  return { from: Math.min(start ?? all.from, last - 1), to: last };
});

/** The part of the range that can have events yet. Peeked, for an answer that has just arrived. */
export function coveredRange(): Range | undefined {
  if (isAllTime.peek()) return undefined;
  if (!hasOwnRange.peek() && [from.peek(), to.peek()].some(isForServer)) return undefined;
  return { from: range.peek().from, to: Math.min(range.peek().to, now()) };
}

/** A saved search or an address can have a time that only the server reads, such as `@w1`. */
export const isForServer = (time: string) => time !== "all" && parseTime(time, 0, true) === null;

const written = (time: string, ms: number) =>
  isForServer(time) && !hasOwnRange.value ? time : iso(ms);

const indexScope = part("in");
export const inScope = (q: string): Scoped => ({ q, in: indexScope.value, dialect: dialect.value });
export const reach = computed(() => reachOf(inScope(text.value)));

/** Every query that is sent or stored must pass through here, or it reads only `main`. */
export const scoped = (q: string) =>
  scopedQuery(inScope(q.trim() ? q : isLogql.value ? ALL_STREAMS : "*"));

export const queryOf = (q: string): Query => ({
  q: scoped(q),
  from: written(from.value, range.value.from),
  to: written(to.value, range.value.to),
  tz: zone.value,
  ...(dialect.value && { dialect: dialect.value }),
});

/** What has been typed since the query was asked. */
export const draft = signal<string | null>(null);
text.subscribe(() => {
  draft.value = null;
});
const [typedAfter, typed = null] = draftOf<string[]>("query") ?? [];
if (typedAfter === text.peek()) draft.value = typed;
draft.subscribe((unsent) =>
  unsent === null ? dropDraft("query") : keepDraft("query", { value: [text.peek(), unsent] }),
);
export const typedText = () => draft.peek() ?? text.peek();

export const pastQueries = personal<string[]>("history", []);

export function ask(changes: Partial<Place>) {
  const q = changes.q?.trim();
  if (q)
    pastQueries.value = [q, ...pastQueries.value.filter((each) => each !== q)].slice(
      0,
      HISTORY_LENGTH,
    );
  go({ at: iso(now()), event: null, around: false, ...NO_REQUEST, ...changes });
}

/** Patterns stay open while a search is refined, but a new statistic wants to be seen. */
export const tabFor = (q: string): Partial<Place> =>
  q === text.peek() || listsEvents(q) ? {} : { tab: "" };

/** Another time, also in place of one that the query names. */
export const askFor = (changes: Pick<Place, "from" | "to"> & Partial<Place>) =>
  ask({
    q: isLogql.peek() ? typedText() : withoutTimeOptions(typedText()),
    ...tabFor(typedText()),
    selection: "",
    above: "",
    ...changes,
  });

/** A narrower question about the same time. */
export const narrow = (q: string, changes: Partial<Place> = {}) =>
  ask({ q, at: place.peek().at, ...changes });

export function chooseIndex(index: string) {
  const q = withIndexChosen(inScope(typedText()), index) ?? typedText();
  narrow(q, { in: index, ...tabFor(typedText()) });
}

export const canFilter = (field: string) => !isLogql.value || isLabel(field) || field === "_raw";

export const filtered = (q: string, by: Filter) =>
  (isLogql.peek() ? withLabelFilter : withFilter)(q, by);

export const filter = (by: Filter) => narrow(filtered(text.peek(), by));

/** A query for all events is written differently in LogQL. */
export function chooseDialect(next: string) {
  const isAll = next === LOGQL && /^(FROM \* \| search )?\*$/.test(typedText().trim());
  ask({ q: isAll ? "" : typedText(), dialect: next });
}

export function toggleColumn(name: string) {
  const shown = columns.peek();
  go({ columns: shown.includes(name) ? shown.filter((each) => each !== name) : [...shown, name] });
}

export const goLive = (q: string) =>
  ask({
    q,
    live: true,
    tab: "events",
    ...(to.peek() !== "now" && canFollow(q) && { from: "-15m", to: "now" }),
  });

export const toggleLive = () => (wantsLive.peek() ? ask({ live: false }) : goLive(typedText()));
