// The time range, filters and variables in force: those of the address, or else the dashboard's.
import type { Filters, Scalar, Scope, Spec, Variable } from "../api/dashboards";
import { spanMs } from "../format/time";
import type { Place } from "../state/address";

export type Choices = Pick<Place, "since" | "until" | "refresh" | "filters" | "variables">;

const SHORTEST_REFRESH_MS = 1000;
/** A dashboard spends at most a fifth of its time loading. */
const PAUSE_PER_LOAD = 4;

/** `500` is a number and `null` a missing field, so text that looks like either is quoted. */
export function decodeValue(text: string): Scalar | null {
  try {
    const value = JSON.parse(text);
    const isExact = typeof value !== "number" || String(value) === text;
    return isExact && (typeof value !== "object" || value === null) ? value : text;
  } catch {
    return text;
  }
}

export const encodeValue = (value: Scalar | null) =>
  typeof value === "string" && decodeValue(value) === value ? value : JSON.stringify(value);

const valuesOf = (pairs: string[], name: string) =>
  pairs.filter((pair) => pair.startsWith(`${name}=`)).map((pair) => pair.slice(name.length + 1));

export const withValues = (pairs: string[], name: string, values: (Scalar | null)[]) => [
  ...pairs.filter((pair) => !pair.startsWith(`${name}=`)),
  ...values.map((value) => `${name}=${encodeValue(value)}`),
];

export const chosenValues = (pairs: string[], name: string) =>
  valuesOf(pairs, name).map(decodeValue);

/** What was typed, as a value of the same type as the default if it can be one. */
export function typedLike({ default: sample }: Variable, text: string): Scalar {
  if (typeof sample === "number" && text.trim() && Number.isFinite(Number(text)))
    return Number(text);
  return typeof sample === "boolean" && /^(true|false)$/.test(text) ? text === "true" : text;
}

/** As the address writes them: `-6h`, `all`, `now` or a time. */
export const rangeOf = (spec: Spec, { since, until }: Choices) => ({
  from: since || (spec.since === "all" ? "all" : `-${spec.since}`),
  to: until || "now",
});

export function scopeOf(spec: Spec, choices: Choices, tz: string): Scope {
  const { from, to } = rangeOf(spec, choices);
  const filters: Filters = Object.fromEntries(
    spec.filters.flatMap((field) => {
      const values = chosenValues(choices.filters, field);
      return values.length ? [[field, values]] : [];
    }),
  );
  const variables = Object.fromEntries(
    Object.entries(spec.variables).map(([name, variable]) => [
      name,
      chosenValues(choices.variables, name)[0] ?? variable.default,
    ]),
  );
  const dialect = spec.dialect && { dialect: spec.dialect };
  return { from: from === "all" ? undefined : from, to, tz, filters, variables, ...dialect };
}

export const refreshOf = (spec: Spec, choices: Choices) => choices.refresh || spec.refresh;

/** From the end of one load to the start of the next. Null if refreshing is off. */
export function pauseAfter(loadMs: number, refresh: string): number | null {
  const parts = refresh.match(/\d+[a-z]+/g) ?? [];
  const ms = parts.reduce((sum, part) => sum + (spanMs(part) ?? 0), 0);
  // Timers overflow at 2^31 ms.
  return ms
    ? Math.min(2 ** 31 - 1, Math.max(ms, SHORTEST_REFRESH_MS, PAUSE_PER_LOAD * loadMs))
    : null;
}
