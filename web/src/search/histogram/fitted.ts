// "All time" can span years in which nothing matches, so the histogram is fitted to the matches.
import { signal } from "@preact/signals";
import type { Reply } from "../../api/http";
import type { Watcher } from "../../api/jobs";
import { type Histogram, loadHistogram, type Query, rowsOf, runQuery } from "../../api/search";
import { textOf } from "../../api/values";
import { iso, type Range } from "../../format/time";
import { piped } from "../../spl/pipeline";

const SPAN_MS_MIN = 60_000;

/** From the first match to the last, if that is much less than the range. */
export const fittedRange = signal<Range | null>(null);

/** From the first match to the last. Null without matches. */
export async function loadEnds(query: Query, signal: AbortSignal): Promise<Range | null> {
  const q = piped(query.q, "stats min(_time), max(_time)");
  const ends = await runQuery("ends", { ...query, q, limit: 1 }, { signal });
  const [from = Number.NaN, end = Number.NaN] = Object.values(rowsOf(ends.data)[0] ?? {}).map(
    (time) => Date.parse(textOf(time)),
  );
  const range = { from: Math.min(from, end - SPAN_MS_MIN), to: end + 1 };
  return range.from < range.to ? range : null;
}

export async function loadFitted(
  query: Parameters<typeof loadHistogram>[0],
  watcher: Watcher<Histogram>,
): Promise<Reply<Histogram>> {
  const whole = await loadHistogram(query, watcher);
  const { buckets } = whole.data;
  const first = buckets.findIndex(({ count }) => count > 0);
  const last = buckets.findLastIndex(({ count }) => count > 0);
  if (first < 0 || last - first >= buckets.length / 2) return whole;
  const { signal } = watcher;
  const range = await loadEnds(
    {
      q: query.q,
      from: first > 0 ? buckets[first]?.time : query.from,
      to: buckets[last + 1]?.time ?? query.to,
      tz: query.tz,
      dialect: query.dialect,
    },
    signal,
  );
  if (!range) return whole;
  const fitted = await loadHistogram(
    { ...query, from: iso(range.from), to: iso(range.to) },
    { signal },
  );
  // A query that rewrites `_time` reports other times than the stored ones.
  if (fitted.data.total < whole.data.total) return whole;
  fittedRange.value = range;
  return fitted;
}
