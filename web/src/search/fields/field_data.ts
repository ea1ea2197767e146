// The fields of the events that are found, and their values.
import { computed } from "@preact/signals";
import type { Reply } from "../../api/http";
import type { Watcher } from "../../api/jobs";
import { type Field, type Fields, type Result, rowsOf, runQuery } from "../../api/search";
import { cell, cutFields, numberOf, type Value } from "../../api/values";
import { piped, withTerm } from "../../spl/pipeline";
import { quoteField, quotePieces } from "../../spl/quote";
import { Load } from "../../state/load";
import { queryOf } from "../question";

export const FIELD_SAMPLE = 2000;
const VALUES_COMPARED = 10_000;
const HIDDEN = ["_time", "_raw", "_id", "_cut"];

export const fields = new Load<Fields>();

/** A field is of use when many events have it, and a few values divide them. */
function usefulness({ name, type, coverage, distinct }: Field): number {
  if (name === "_level") return Infinity;
  if (/^(_|@?time(stamp)?$|ts$)/.test(name) || type === "datetime")
    return distinct > 1 && distinct <= 50 ? 0.2 : 0;
  return coverage * (distinct <= 1 ? 0.3 : distinct <= 50 ? 1 : 0.4);
}

/** A duration or a size, whose single values say little. */
export const isMeasure = ({ type, distinct }: Field) =>
  ["integer", "float"].includes(type) && distinct > 20;

export const rankedFields = computed(() =>
  (fields.data.value?.fields ?? [])
    .filter(({ name, coverage }) => !HIDDEN.includes(name) && coverage > 0)
    .map((field) => ({ field, rank: usefulness(field) }))
    .sort((a, b) => b.rank - a.rank || (a.field.name < b.field.name ? -1 : 1))
    .map(({ field }) => field),
);

let lastNames: string[] = [];
/** For completion, which is needed most after a query that found nothing. */
export const knownFields = computed(() => {
  const names = rankedFields.value.map(({ name }) => name);
  if (names.length > 0) lastNames = [...names, "_time", "_raw"];
  return lastNames;
});

export interface TopValue {
  value: Value;
  count: number;
  /** In percent of the events that have the field. */
  share: number;
  /** How many different values there are. */
  among: number;
  isCut: boolean;
  /** As Bob has in bob, which may be too rare to be listed. */
  hasLookalike: boolean;
}

export async function topValues(
  events: string,
  field: string,
  { limit, prefix }: { limit: number; prefix?: string },
  { signal, onProgress }: Watcher<TopValue[]>,
): Promise<Reply<TopValue[]>> {
  const name = quoteField(field);
  const matching = prefix ? withTerm(events, `${name}=${quotePieces([prefix, ""])}`) : events;
  const q = piped(
    matching,
    `where isnotnull(${name}) | stats count AS _events by ${name} | ` +
      `eventstats sum(_events) AS _all, count AS _values | sort -_events | ` +
      `head ${VALUES_COMPARED} | eval _folded=coalesce(tostring(tonumber(${name})), lower(tostring(${name}))) | ` +
      `eventstats count AS _alike by _folded | head ${limit} | fields - _folded`,
  );
  const valuesOf = (result: Result) =>
    rowsOf(result).map((row) => ({
      value: cell(row, field),
      count: numberOf(cell(row, "_events")) ?? 0,
      share: (100 * (numberOf(row._events) ?? 0)) / (numberOf(row._all) ?? 1),
      among: numberOf(row._values) ?? 0,
      isCut: cutFields(row).length > 0,
      hasLookalike: (numberOf(row._alike) ?? 0) > 1,
    }));
  const reply = await runQuery(
    "values",
    { ...queryOf(q), limit },
    {
      signal,
      onProgress: ({ percent, partial }) =>
        onProgress?.({ percent, partial: partial && valuesOf(partial) }),
    },
  );
  return { ...reply, data: valuesOf(reply.data) };
}
