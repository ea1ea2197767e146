// The queries behind the overview, their rows, and the searches that those lead to.
import { cell, cutFields, listOf, numberOf, type Row, textOf } from "../api/values";
import { iso, type Range } from "../format/time";
import { patternFilter } from "../search/patterns/pattern_query";
import { scopedQuery } from "../spl/index_scope";
import { piped, withCommand, withFilter, withTerm } from "../spl/pipeline";
import { quoteField, quoteString } from "../spl/quote";

export const SERVICES_MAX = 1000;
const SLOTS_MAX = 60;
const DAY_S = 86_400;
const SLOT_SECONDS = [1, 5, 15, 30, 60, 120, 300, 600, 1800, 3600, 10_800, 21_600, 43_200];
/** Patterns of more events than this are sampled: the newest events of each of many periods. */
export const UNSAMPLED_MAX = 200_000;
const SAMPLE_PERIODS = 20;
/** Up to 4,096, the scan itself stops at the limit instead of reading ahead. */
const PERIOD_EVENTS = 4000;
export const SAMPLE_EVENTS = SAMPLE_PERIODS * PERIOD_EVENTS;
/** A rarer pattern could be missing from the earlier periods by chance. */
const SAMPLED_COUNT_MIN = 10;
/** Right after a service's first event, every pattern is new. A share of the range. */
const SETTLING = 0.1;
/** A service has stopped if it logged in this many slots, and then paused for far longer than before. */
const STEADY_SLOTS = 30;
const PAUSE_FACTOR = 3;
/** Shippers can be this late. */
const PAUSE_MIN_S = 300;

/** The events of the overview, and the field that names their services. */
export interface Source {
  q: string;
  in: string;
  field: string;
}

export interface Service {
  name: string;
  isCut: boolean;
  events: number;
  errors: number;
  eventTrend: number[];
  errorTrend: number[];
  /** Those in which it has events, counted from 1970. */
  slots: number[];
  /** Set if it has stopped, or has events only before the range. */
  silentSince?: number;
  hasStopped?: boolean;
}

export interface NewPattern {
  text: string;
  isError: boolean;
  count: number;
  firstSeen: number;
  /** Then it may be more frequent, and may have begun earlier. */
  isSampled: boolean;
}

const seconds = (ms: number) => (ms / 1000).toFixed(3);
const nameIn = (field: string) => `tostring(coalesce(${quoteField(field)}, ""))`;

/** `q`: a narrower search than the source's. */
export const eventsOf = (source: Source, q = source.q) =>
  scopedQuery({ q, in: source.in, dialect: "" });

/** Slots are aligned in UTC, whatever the range, so summaries and cached results can fill them. */
function slotsOf({ from, to }: Range) {
  const least = (to - from) / 1000 / SLOTS_MAX;
  const span = SLOT_SECONDS.find((each) => each >= least) ?? DAY_S * Math.ceil(least / DAY_S);
  const first = Math.floor(from / 1000 / span);
  return { span, first, count: Math.max(1, Math.ceil(to / 1000 / span) - first) };
}

/** To be run in UTC. */
export function volumeQuery(source: Source, range: Range): string {
  const { span } = slotsOf(range);
  const commands = [
    `eval _name=${nameIn(source.field)}, _failed=if(_error=true, 1, 0)`,
    `bin _time span=${Math.min(span, DAY_S)}s`,
    "stats count by _name, _failed, _time",
    `eval _slot=floor(_time / ${span}), failed=count * _failed`,
    "stats sum(count) AS count, sum(failed) AS failed by _name, _slot",
    "stats sum(count) AS events, sum(failed) AS errors, list(_slot) AS slots, list(count) AS counts, list(failed) AS failures by _name",
    "sort -events",
  ];
  return piped(eventsOf(source), commands.join(" | "));
}

export function serviceOf(row: Row, range: Range): Service {
  const { first, count } = slotsOf(range);
  const slots = listOf(row.slots).map((slot) => numberOf(slot) ?? 0);
  const trend = (column: string) => {
    const values = new Array<number>(count).fill(0);
    for (const [i, slot] of slots.entries()) {
      const at = Math.max(0, Math.min(count - 1, slot - first));
      values[at] = (values[at] ?? 0) + (numberOf(listOf(row[column])[i]) ?? 0);
    }
    return values;
  };
  return {
    name: textOf(cell(row, "_name")),
    isCut: cutFields(row).includes("_name"),
    events: numberOf(row.events) ?? 0,
    errors: numberOf(row.errors) ?? 0,
    eventTrend: trend("counts"),
    errorTrend: trend("failures"),
    slots,
  };
}

/** Adds the services that have events only before the range, and marks the silent ones. */
export function withSilence(
  current: Service[],
  earlier: Service[],
  range: Range,
  now: number,
): Service[] {
  const { span } = slotsOf(range);
  const slotsBefore = new Map(earlier.map(({ name, slots }) => [name, slots]));
  const names = new Set(current.map(({ name }) => name));
  // A full list may have left a service out.
  const gone = earlier
    .filter(({ name }) => !names.has(name) && current.length < SERVICES_MAX)
    .map((each) => ({ ...each, events: 0, errors: 0 }));
  return [...current, ...gone].map((service) => {
    const slots = [...new Set([...service.slots, ...(slotsBefore.get(service.name) ?? [])])].sort(
      (a, b) => a - b,
    );
    const pauseS = span * Math.max(...slots.map((slot, i) => slot - (slots[i - 1] ?? slot)));
    const endMs = 1000 * span * ((slots.at(-1) ?? 0) + 1);
    const quietS = (Math.min(range.to, now) - endMs) / 1000;
    const hasStopped =
      slots.length >= STEADY_SLOTS && quietS > Math.max(PAUSE_MIN_S, PAUSE_FACTOR * pauseS);
    if (service.events === 0)
      return { ...service, hasStopped, silentSince: Math.min(endMs, range.from) };
    return hasStopped ? { ...service, hasStopped, silentSince: endMs } : service;
  });
}

/** With the equally long time before it, which tells what is not new. */
export const withEarlier = ({ from, to }: Range): Range => ({
  from: Math.max(0, 2 * from - to),
  to,
});

/** Each scan stops at its `head`, so the cost does not grow with the range. */
function sampleOf(source: Source, { from, to }: Range): string {
  const edge = (i: number) =>
    quoteString(iso(Math.round(from + ((to - from) * i) / SAMPLE_PERIODS)));
  const period = (_: unknown, i: number) => {
    const events = eventsOf(
      source,
      withTerm(source.q, `earliest=${edge(i)} latest=${edge(i + 1)}`),
    );
    return `[${piped(events, `head ${PERIOD_EVENTS}`)}]`;
  };
  return `| multisearch ${Array.from({ length: SAMPLE_PERIODS }, period).join(" ")}`;
}

/** Each service's most frequent new error, or else its newest pattern. To be run over `withEarlier` of the range. */
export function newPatternQuery(source: Source, { from, to }: Range, isSampled: boolean) {
  const commands = [
    `eval _name=${nameIn(source.field)}, _failed=if(_error=true, 1, 0), _text=_message`,
    "patterns field=_text by _name, _failed",
    "eventstats min(first_seen) AS began, sum(count) AS events by _name",
    `where first_seen >= ${seconds(from)} AND first_seen - began > ${seconds(SETTLING * (to - from))}`,
    ...(isSampled ? [`where count >= ${SAMPLED_COUNT_MIN}`] : []),
    "eval errors=count * _failed | sort -errors, -first_seen, pattern | dedup _name | sort -events",
    "table _name, errors, pattern, count, first_seen",
  ];
  return piped(
    isSampled ? sampleOf(source, withEarlier({ from, to })) : eventsOf(source),
    commands.join(" | "),
  );
}

export const newPatternOf = (row: Row, isSampled: boolean): [service: string, NewPattern] => [
  textOf(cell(row, "_name")),
  {
    text: textOf(cell(row, "pattern")),
    isError: (numberOf(row.errors) ?? 0) > 0,
    count: numberOf(row.count) ?? 0,
    firstSeen: Date.parse(textOf(cell(row, "first_seen"))),
    isSampled,
  },
];

/** Finds exactly the events that were counted. `names` are those of all services. */
export const searchOf = ({ q, field }: Source, { name, isCut }: Service, names: string[]) =>
  name
    ? withFilter(q, { field, value: name, isCut, among: names })
    : withCommand(q, `where ${nameIn(field)} = ${quoteString(name)}`);

export const withPattern = (search: string, { text, isError }: NewPattern) =>
  withCommand(
    isError ? withTerm(search, "_error=true") : search,
    patternFilter({ text, fields: ["_message"] }, false),
  );
