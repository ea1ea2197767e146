// The search for the events of one request.
import type { Query } from "../../api/search";
import { iso, type Range } from "../../format/time";
import { escapeRegex } from "../../spl/pipeline";
import { quoteField, quotePieces, quoteString, quoteValue } from "../../spl/quote";

export const EVENTS_MAX = 1000;
/** A request can begin before the time that is looked at, and end after it. */
export const MARGIN_MS = 3_600_000;
/** Shorter ids occur by chance, as other numbers. */
const WORD_LENGTH_MIN = 8;
/** An encoded `=` and a colour code end in a letter, so an id behind them is no word. */
const GLUE = String.raw`%3D|\[[\d;]*m`;
/** No other id contains one of these, but a `traceparent` or a file name may join it to more. */
const UNIQUE = /^[\da-f-]{16,}$/i;
const SPELLINGS = [
  ...["trace_id", "traceID", "traceId", "trace.id"],
  ...["request_id", "requestId", "requestID", "req_id", "correlation_id"],
];

/** `field` is where the id was seen, if anywhere. */
export function idFields(id: string, field: string): string[] {
  // The text of an older OTLP event lacks its id, so the usual field is named for a long id too.
  const usual = id.length < WORD_LENGTH_MIN ? SPELLINGS : SPELLINGS.slice(0, 1);
  return [...new Set([field, ...usual])].filter(
    (name) => !/^(|index|earliest|latest)$/i.test(name),
  );
}

/** A phrase alone would also be found inside a longer id. */
function textSearch(id: string): string {
  const phrase = quotePieces([id]);
  const between = (before: string, after: string) =>
    `(${phrase} _raw=~${quoteString(`(?i)${before}${escapeRegex(id)}${after}`)})`;
  return UNIQUE.test(id)
    ? `${between(`(${GLUE})`, "\\b")} OR TERM(${phrase}, word)`
    : // `req-7` is a word of `req-7-2`, which is another request.
      between(
        String.raw`(^|[^\w-]|\\[nrt]|\\u[\da-f]{4}|${GLUE})[-_]*`,
        String.raw`[-_]*([^\w-]|$)`,
      );
}

export function requestSearch(id: string, fields: string[]): string {
  const terms = fields.map((name) => `${quoteField(name)}=${quoteValue(id)}`);
  return `FROM * | search ${(id.length < WORD_LENGTH_MIN ? terms : [textSearch(id), ...terms]).join(" OR ")}`;
}

/** Around `at`, the time of one of its events, or else around the search. Null is all time. */
export function requestRange(at: string, search: Range | null): Range | null {
  const ms = Date.parse(at);
  const seen = at === "all" ? null : Number.isNaN(ms) ? search : { from: ms, to: ms };
  return seen && { from: seen.from - MARGIN_MS, to: seen.to + MARGIN_MS };
}

export const timesOf = (range: Range | null): Omit<Query, "q"> => ({
  tz: "UTC",
  ...(range && { from: iso(range.from), to: iso(range.to) }),
});
