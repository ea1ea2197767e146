// Which events "What changed?" compares with which, as it follows from the address.
import { computed } from "@preact/signals";
import { iso, type Range } from "../../format/time";
import { withoutFilters } from "../../spl/index_scope";
import { piped, withoutLevel } from "../../spl/pipeline";
import { quoteField } from "../../spl/quote";
import { go, part } from "../../state/place";
import { storedRange } from "../../state/session";
import { histogram } from "../loads";
import { inScope, listedText, range as searched, text } from "../question";
import { selectedRange } from "../time/zoom";

/** Of the time that is searched: five minutes of an hour. */
const LEAD_IN_SHARE = 1 / 12;
/** With fewer on one side, shares say nothing. */
const EVENTS_MIN = 20;

/** A selection that ends this close to the end of the range reaches it. */
const PRESENT_MS = 60_000;

const selection = part("selection");
const against = part("against");
const above = part("above");

export interface Threshold {
  field: string;
  value: number;
}

export interface Comparison {
  /** The query that gives the events of both sides. */
  events: string;
  /** True for the selected side. */
  condition: string;
  /** The query that a click on a value narrows. */
  base: string;
  range: Range | null;
  /** What `range` is compared with, unless a threshold divides the events. */
  baseline?: "before" | "rest";
  /** Where leads are looked for. A cause is seldom an error itself, so in all levels. */
  news?: { events: string; base: string; since?: number; end?: number };
  threshold?: Threshold;
  /** The search finds too little on one side, so its filters are left out. */
  isWidened?: boolean;
  /** No sides were chosen, so only the onset and its leads are shown. */
  isAutomatic?: boolean;
}

const within = ({ from, to }: Range) => `_time >= "${iso(from)}" AND _time < "${iso(to)}"`;

export const compareAbove = ({ field, value }: Threshold) => go({ above: `${field}>${value}` });

export const compareErrors = () => go({ selection: "", above: "", against: "errors" });

export const showOnset = () => go({ selection: "", above: "", against: "" });

/** A search for one level opens on the comparison of errors instead. */
export const opensOnOnset = computed(() => withoutLevel(text.value).trim() === text.value.trim());

function thresholdOf(written: string): Threshold | undefined {
  const [, field, value] = /^(.+)>([^>]+)$/s.exec(written) ?? [];
  return field && Number.isFinite(Number(value)) ? { field, value: Number(value) } : undefined;
}

const firstMoment = () => Math.max(searched.value.from, storedRange.value?.from ?? 0);

/** People drag from where trouble shows, and its cause is a little earlier. */
function withLeadIn({ from, to }: Range): Range {
  const start = firstMoment();
  const lead = Math.min(LEAD_IN_SHARE * (searched.value.to - start), (from - start) / 3);
  return { from: from - 1000 * Math.max(0, Math.floor(lead / 1000)), to };
}

/** Trouble that goes on after the selection would hide its own beginning, so the time before is better. */
function baselineOf({ from, to }: Range): "before" | "rest" {
  if (against.value === "before" || against.value === "rest") return against.value;
  return from - firstMoment() >= (to - from) / 2 ? "before" : "rest";
}

/** Whether the histogram shows next to nothing between two times. */
function isBare(...ranges: Range[]): boolean {
  const buckets = histogram.data.value?.buckets;
  if (!buckets) return false;
  const inside = buckets.filter(({ time }) =>
    ranges.some(({ from, to }) => Date.parse(time) >= from && Date.parse(time) < to),
  );
  return inside.length > 0 && inside.reduce((sum, { count }) => sum + count, 0) < EVENTS_MIN;
}

function ofTime(range: Range): Comparison {
  const baseline = baselineOf(range);
  const early = withLeadIn(range);
  const others = [{ from: 0, to: early.from }];
  if (baseline === "rest") others.push({ from: range.to, to: Infinity });
  const unfiltered = withoutFilters(inScope(text.value));
  const isWidened = unfiltered !== null && (isBare(range) || isBare(...others));
  const both = isWidened ? unfiltered : listedText.value;
  const untilEnd = (q: string) => piped(q, `where _time < "${iso(range.to)}"`);
  return {
    events: baseline === "before" ? untilEnd(both) : both,
    condition: within(range),
    base: isWidened ? unfiltered : text.value,
    range,
    baseline,
    news: {
      events: untilEnd(withoutLevel(both)),
      base: withoutLevel(both),
      since: early.from,
      end: searched.value.to - range.to > PRESENT_MS ? range.to : undefined,
    },
    isWidened,
  };
}

export const comparison = computed((): Comparison => {
  const range = selectedRange(selection.value);
  const whole = range
    ? ofTime(range)
    : {
        events: withoutLevel(listedText.value),
        condition: "_error=true",
        isAutomatic: against.value !== "errors" && opensOnOnset.value,
        base: text.value,
        range,
        news: { events: withoutLevel(listedText.value), base: withoutLevel(text.value) },
      };
  const threshold = thresholdOf(above.value);
  if (!threshold) return whole;
  const field = quoteField(threshold.field);
  return {
    ...whole,
    events: piped(whole.events, `where isnotnull(${field})${range ? ` AND ${within(range)}` : ""}`),
    condition: `${field} > ${threshold.value}`,
    baseline: undefined,
    news: undefined,
    isAutomatic: false,
    threshold,
  };
});
