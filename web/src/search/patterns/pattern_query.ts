// The queries behind the patterns, and their rows.
import { cell, listOf, numberOf, type Row, textOf } from "../../api/values";
import { LEVELS } from "../../chart/series";
import type { Range } from "../../format/time";
import { quoteField, quoteString } from "../../spl/quote";
import { MESSAGE_FIELDS } from "../events/common_fields";

export const SLOTS = 30;
export const PATTERNS_MAX = 2000;
export const PLACEHOLDER = /(<(?:\*|[a-z]+)>)/;

const SAME_LENGTH_MAX = 20;

export interface Pattern {
  text: string;
  count: number;
  /** In the range that it is compared with. */
  previous: number | null;
  trend: number[];
  firstSeen: number;
  sample: string;
  /** The fields that its messages stood in. */
  fields: string[];
  /** The fields whose text was appended to messages. */
  causes?: string[];
  /** The worst first. */
  levels?: string[];
  services?: string[];
}

/** The stored field that equals `_message`, because a filter on that is faster. */
const messageField = () =>
  `case(_message!=coalesce(${MESSAGE_FIELDS.join(", ")}), "_message", ${MESSAGE_FIELDS.map(
    (name) => (name === "_raw" ? '"_raw"' : `isnotnull(${name}), "${name}"`),
  ).join(", ")})`;

/** Structured loggers keep the message constant, and say here what went wrong. */
const CAUSE_FIELDS = ["error.message", "exception.message", "error", "err"];

const firstOf = (choices: string[]) =>
  choices.length === 1 ? `${choices[0]}` : `coalesce(${choices.join(", ")})`;

/** `case` of the first of these fields that holds some text. */
function byCause(causes: string[], result: (name: string) => string, otherwise: string) {
  const branches = causes.map(
    (name) => `isstr(${quoteField(name)}) AND ${quoteField(name)}!="", ${result(name)}`,
  );
  return `case(${branches.join(", ")}, ${otherwise})`;
}

const causeText = (causes: string[]) =>
  byCause(causes, (name) => `": " . ${quoteField(name)}`, '""');

/** The expressions to try for an event's text. A raw line already contains its error. */
function textsOf(fields: string[], causes: string[]): string[] {
  const messages = fields.filter((name) => name !== "_raw");
  if (causes.length === 0 || messages.length === 0) return fields;
  return [
    `${firstOf(messages)} . ${causeText(causes)}`,
    ...fields.filter((name) => name === "_raw"),
  ];
}

/** One query, so that counts, trend and comparison are of the same patterns. */
export function patternCommands({ from, to }: Range, previous: string, field = ""): string {
  const text = field
    ? quoteField(field)
    : `if(_field="_raw", _raw, _message . ${causeText(CAUSE_FIELDS)})`;
  const cause = byCause(CAUSE_FIELDS, quoteString, '""');
  const seconds = (ms: number) => (ms / 1000).toFixed(3);
  const slot = `floor((_time - ${seconds(from)}) * ${SLOTS} / ${seconds(to - from)})`;
  const sums = `sum(count) AS count, ${previous && "sum(previous) AS previous, "}max(sample) AS sample`;
  return [
    `eval _field=${messageField()}, _text=${text}, _cause=${cause}, _slot=${slot}, _severity=if(_error=true, if(_level="fatal", "fatal", "error"), _level), _sender=_service`,
    `patterns field=_text ${previous && `previous=${previous} `}by _slot, _field, _cause, _severity, _sender`,
    `stats ${sums}, values(_field) AS fields, values(_cause) AS causes, values(_severity) AS levels, values(_sender) AS services, min(if(count > 0, first_seen, null())) AS first_seen by pattern, _slot`,
    `stats ${sums}, list(_slot) AS slots, list(count) AS counts, values(fields) AS fields, values(causes) AS causes, values(levels) AS levels, values(services) AS services, min(first_seen) AS first_seen by pattern`,
    previous
      ? "eval _rank=case(previous=0, 0, count=0, 1, 2) | sort _rank, -count, -previous"
      : "sort -count",
  ].join(" | ");
}

function patternOf(row: Row): Pattern {
  const trend = new Array<number>(SLOTS).fill(0);
  const counts = listOf(row.counts);
  listOf(row.slots).forEach((slot, i) => {
    const at = numberOf(slot) ?? -1;
    if (at >= 0 && at < SLOTS) trend[at] = (trend[at] ?? 0) + (numberOf(counts[i]) ?? 0);
  });
  const fields = listOf(row.fields);
  return {
    text: textOf(cell(row, "pattern")),
    count: numberOf(row.count) ?? 0,
    previous: numberOf(row.previous),
    trend,
    firstSeen: Date.parse(textOf(cell(row, "first_seen"))),
    sample: textOf(cell(row, "sample")),
    fields: fields.includes("_message")
      ? ["_message"]
      : MESSAGE_FIELDS.filter((name) => fields.includes(name)),
    levels: LEVELS.filter((name) => listOf(row.levels).includes(name)),
    services: listOf(row.services).map(textOf),
  };
}

/** `field` is the one that was given to `patternCommands`. */
export function patternsOf(rows: Row[], field: string): Pattern[] {
  // Of all rows: the filter for a bare message must not match the same message with an error.
  const seen = new Set(rows.flatMap((row) => listOf(row.causes)));
  const origin = field
    ? { fields: [quoteField(field)] }
    : { causes: CAUSE_FIELDS.filter((name) => seen.has(name)) };
  return rows.map((row) => ({ ...patternOf(row), ...origin }));
}

/** Without a long beginning that the pattern has already said. */
export function sampleOf({ text, sample }: Pick<Pattern, "text" | "sample">): string {
  const same = text.slice(0, Math.max(0, text.search(PLACEHOLDER)));
  const isLong = same.length > SAME_LENGTH_MAX && sample.startsWith(same);
  return (isLong ? `…${sample.slice(same.length)}` : sample).slice(0, 200);
}

/** The command that keeps the events of a pattern, or drops them. */
export function patternFilter(
  { text, fields, causes = [] }: Pick<Pattern, "text" | "fields" | "causes">,
  exclude: boolean,
) {
  // Events without that field must stay when a pattern is dropped.
  const fallback = exclude && !fields.includes("_raw") ? ['""'] : [];
  const message = firstOf([...textsOf(fields, causes), ...fallback]);
  return `where ${exclude ? "NOT " : ""}haspattern(${message}, ${quoteString(text)})`;
}
