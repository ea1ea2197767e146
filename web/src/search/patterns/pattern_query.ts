// The queries behind the patterns, and their rows.
import { cell, listOf, numberOf, type Row, textOf } from "../../api/values";
import { LEVELS } from "../../chart/series";
import type { Range } from "../../format/time";
import { quoteString } from "../../spl/quote";
import { MESSAGE_FIELDS } from "../events/message";
import { SERVICE_FIELDS } from "../events/origin";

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
  /** The worst first. */
  levels?: string[];
  services?: string[];
}

const MESSAGE_FIELD = `case(${MESSAGE_FIELDS.map((name) =>
  name === "_raw" ? '"_raw"' : `isnotnull(${name}), "${name}"`,
).join(", ")})`;

/** One query, so that counts, trend and comparison are of the same patterns. */
export function patternCommands({ from, to }: Range, previous: string): string {
  const seconds = (ms: number) => (ms / 1000).toFixed(3);
  const slot = `floor((_time - ${seconds(from)}) * ${SLOTS} / ${seconds(to - from)})`;
  const sums = `sum(count) AS count, ${previous && "sum(previous) AS previous, "}max(sample) AS sample`;
  return [
    `eval _slot=${slot}, _field=${MESSAGE_FIELD}, _severity=_level, _service=coalesce(${SERVICE_FIELDS.join(", ")})`,
    `patterns ${previous && `previous=${previous} `}by _slot, _field, _severity, _service`,
    `stats ${sums}, values(_field) AS fields, values(_severity) AS levels, values(_service) AS services, min(if(count > 0, first_seen, null())) AS first_seen by pattern, _slot`,
    `stats ${sums}, list(_slot) AS slots, list(count) AS counts, values(fields) AS fields, values(levels) AS levels, values(services) AS services, min(first_seen) AS first_seen by pattern`,
    previous
      ? "eval _rank=case(previous=0, 0, count=0, 1, 2) | sort _rank, -count, -previous"
      : "sort -count",
  ].join(" | ");
}

export function patternOf(row: Row): Pattern {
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
    fields: MESSAGE_FIELDS.filter((name) => fields.includes(name)),
    levels: LEVELS.filter((name) => listOf(row.levels).includes(name)),
    services: listOf(row.services).map(textOf),
  };
}

/** Without a long beginning that the pattern has already said. */
export function sampleOf({ text, sample }: Pick<Pattern, "text" | "sample">): string {
  const same = text.slice(0, Math.max(0, text.search(PLACEHOLDER)));
  const isLong = same.length > SAME_LENGTH_MAX && sample.startsWith(same);
  return (isLong ? `…${sample.slice(same.length)}` : sample).slice(0, 200);
}

/** The command that keeps the events of a pattern, or drops them. */
export function patternFilter(
  { text, fields }: Pick<Pattern, "text" | "fields">,
  exclude: boolean,
) {
  // Events without that field must stay when a pattern is dropped.
  const choices = exclude && !fields.includes("_raw") ? [...fields, '""'] : fields;
  const message = choices.length === 1 ? choices[0] : `coalesce(${choices.join(", ")})`;
  return `where ${exclude ? "NOT " : ""}haspattern(${message}, ${quoteString(text)})`;
}
