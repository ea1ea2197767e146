// The queries behind the overview, their rows, and the searches that those lead to.
import { cell, cutFields, listOf, numberOf, type Row, textOf } from "../api/values";
import type { Range } from "../format/time";
import { MESSAGE_FIELDS } from "../search/events/message";
import { MESSAGE_FIELD, patternFilter } from "../search/patterns/pattern_query";
import { withCommand, withFilter } from "../spl/pipeline";
import { quoteField, quoteString } from "../spl/quote";

export const SERVICES_MAX = 1000;
const SLOTS = 40;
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
}

const seconds = (ms: number) => (ms / 1000).toFixed(3);
const nameIn = (fields: string[]) => `tostring(coalesce(${fields.map(quoteField).join(", ")}, ""))`;

/** An event's service is the first of `fields` that it has. */
export function volumeQuery(fields: string[], { from, to }: Range): string {
  const origins = fields.map((name) => `isnotnull(${quoteField(name)}), ${quoteString(name)}`);
  const slot = `floor((_time - ${seconds(from)}) * ${SLOTS} / ${seconds(to - from)})`;
  return [
    "FROM *",
    `eval _service=${nameIn(fields)}, _field=case(${origins.join(", ")}, ""), _slot=${slot}, _failed=if(searchmatch(${quoteString(IS_ERROR)}), 1, 0)`,
    "stats count, sum(_failed) AS failed by _service, _field, _slot",
    "stats sum(count) AS count, sum(failed) AS failed, values(_field) AS fields by _service, _slot",
    "stats sum(count) AS events, sum(failed) AS errors, list(_slot) AS slots, list(count) AS counts, list(failed) AS failures, values(fields) AS fields by _service",
    "eventstats values(fields) AS all_fields",
    "sort -events",
  ].join(" | ");
}

export function serviceOf(row: Row, fields: string[]): Service {
  const trend = (column: string) => {
    const values = new Array<number>(SLOTS).fill(0);
    for (const [i, slot] of listOf(row.slots).entries()) {
      const at = Math.max(0, Math.min(SLOTS - 1, numberOf(slot) ?? 0));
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

/** To be run over the range and the time before it, which tells what is not new. */
export const newPatternQuery = (fields: string[], { from, to }: Range) =>
  [
    "FROM *",
    `eval _service=${nameIn(fields)}, _field=${MESSAGE_FIELD}`,
    "patterns by _service, _field",
    "eventstats min(first_seen) AS began, sum(count) AS events by _service",
    `where first_seen >= ${seconds(from)} AND first_seen - began > ${seconds(SETTLING * (to - from))}`,
    "sort -first_seen, pattern | dedup _service | sort -events",
    "table _service, _field, pattern, count, first_seen",
  ].join(" | ");

export const newPatternOf = (row: Row): [service: string, NewPattern] => [
  textOf(cell(row, "_service")),
  {
    text: textOf(cell(row, "pattern")),
    fields: MESSAGE_FIELDS.filter((name) => name === row._field),
    count: numberOf(row.count) ?? 0,
    firstSeen: Date.parse(textOf(cell(row, "first_seen"))),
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
