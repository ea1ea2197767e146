// The queries behind the overview, their rows, and the searches that those lead to.
import { cell, cutFields, listOf, numberOf, type Row, textOf } from "../api/values";
import { iso, type Range } from "../format/time";
import { MESSAGE_FIELDS } from "../search/events/message";
import { MESSAGE_FIELD, patternFilter } from "../search/patterns/pattern_query";
import { withCommand, withFilter } from "../spl/pipeline";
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
export const IS_ERROR = "(_level>=error OR (status>=500 status<600))";

export interface Service {
  name: string;
  isCut: boolean;
  /** The fields that its name stood in, and those of all services. */
  fields: string[];
  allFields: string[];
  events: number;
  errors: number;
  eventTrend: number[];
  errorTrend: number[];
}

export interface NewPattern {
  text: string;
  fields: string[];
  count: number;
  firstSeen: number;
  /** Then it may be more frequent, and may have begun earlier. */
  isSampled: boolean;
}

const seconds = (ms: number) => (ms / 1000).toFixed(3);
const nameIn = (fields: string[]) => `tostring(coalesce(${fields.map(quoteField).join(", ")}, ""))`;

/** Slots are aligned in UTC, whatever the range, so summaries and cached results can fill them. */
function slotsOf({ from, to }: Range) {
  const least = (to - from) / 1000 / SLOTS_MAX;
  const span = SLOT_SECONDS.find((each) => each >= least) ?? DAY_S * Math.ceil(least / DAY_S);
  const first = Math.floor(from / 1000 / span);
  return { span, first, count: Math.max(1, Math.ceil(to / 1000 / span) - first) };
}

/** To be run in UTC. An event's service is the first of `fields` that it has. */
export function volumeQuery(fields: string[], range: Range): string {
  const origins = fields.map((name) => `isnotnull(${quoteField(name)}), ${quoteString(name)}`);
  const { span } = slotsOf(range);
  return [
    "FROM *",
    `eval _service=${nameIn(fields)}, _field=case(${origins.join(", ")}, ""), _failed=if(searchmatch(${quoteString(IS_ERROR)}), 1, 0)`,
    `bin _time span=${Math.min(span, DAY_S)}s`,
    "stats count by _service, _field, _failed, _time",
    `eval _slot=floor(_time / ${span}), failed=count * _failed`,
    "stats sum(count) AS count, sum(failed) AS failed, values(_field) AS fields by _service, _slot",
    "stats sum(count) AS events, sum(failed) AS errors, list(_slot) AS slots, list(count) AS counts, list(failed) AS failures, values(fields) AS fields by _service",
    "eventstats values(fields) AS all_fields",
    "sort -events",
  ].join(" | ");
}

export function serviceOf(row: Row, fields: string[], range: Range): Service {
  const { first, count } = slotsOf(range);
  const trend = (column: string) => {
    const values = new Array<number>(count).fill(0);
    for (const [i, slot] of listOf(row.slots).entries()) {
      const at = Math.max(0, Math.min(count - 1, (numberOf(slot) ?? 0) - first));
      values[at] = (values[at] ?? 0) + (numberOf(listOf(row[column])[i]) ?? 0);
    }
    return values;
  };
  const among = (column: string) => fields.filter((name) => listOf(row[column]).includes(name));
  return {
    name: textOf(cell(row, "_service")),
    isCut: cutFields(row).includes("_service"),
    fields: among("fields"),
    allFields: among("all_fields"),
    events: numberOf(row.events) ?? 0,
    errors: numberOf(row.errors) ?? 0,
    eventTrend: trend("counts"),
    errorTrend: trend("failures"),
  };
}

/** With the equally long time before it, which tells what is not new. */
export const withEarlier = ({ from, to }: Range): Range => ({
  from: Math.max(0, 2 * from - to),
  to,
});

/** Each scan stops at its `head`, so the cost does not grow with the range. */
function sampleOf({ from, to }: Range): string {
  const edge = (i: number) =>
    quoteString(iso(Math.round(from + ((to - from) * i) / SAMPLE_PERIODS)));
  const period = (_: unknown, i: number) =>
    `[FROM * | search earliest=${edge(i)} latest=${edge(i + 1)} | head ${PERIOD_EVENTS}]`;
  return `| multisearch ${Array.from({ length: SAMPLE_PERIODS }, period).join(" ")}`;
}

/** To be run over `withEarlier` of the range. */
export const newPatternQuery = (fields: string[], { from, to }: Range, isSampled: boolean) =>
  [
    isSampled ? sampleOf(withEarlier({ from, to })) : "FROM *",
    `eval _service=${nameIn(fields)}, _field=${MESSAGE_FIELD}`,
    "patterns by _service, _field",
    "eventstats min(first_seen) AS began, sum(count) AS events by _service",
    `where first_seen >= ${seconds(from)} AND first_seen - began > ${seconds(SETTLING * (to - from))}`,
    ...(isSampled ? [`where count >= ${SAMPLED_COUNT_MIN}`] : []),
    "sort -first_seen, pattern | dedup _service | sort -events",
    "table _service, _field, pattern, count, first_seen",
  ].join(" | ");

export const newPatternOf = (row: Row, isSampled: boolean): [service: string, NewPattern] => [
  textOf(cell(row, "_service")),
  {
    text: textOf(cell(row, "pattern")),
    fields: MESSAGE_FIELDS.filter((name) => name === row._field),
    count: numberOf(row.count) ?? 0,
    firstSeen: Date.parse(textOf(cell(row, "first_seen"))),
    isSampled,
  },
];

/** Finds exactly the events that were counted. `names` are those of all services. */
export function searchOf({ name, isCut, fields, allFields }: Service, names: string[]): string {
  const [field] = fields;
  if (allFields.length === 0) return "*";
  if (!field || !name || fields.length > 1)
    return `* | where ${nameIn(allFields)} = ${quoteString(name)}`;
  return allFields
    .slice(0, allFields.indexOf(field))
    .reduce(
      (q, earlier) => withFilter(q, { field: earlier, value: null }),
      withFilter("*", { field, value: name, isCut, among: names }),
    );
}

export const withPattern = (search: string, pattern: NewPattern) =>
  withCommand(search, patternFilter(pattern, false));
