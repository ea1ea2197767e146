// The request behind a chart or a table. Its download sends the same one.
import type { Query } from "../api/search";
import { iso } from "../format/time";
import { stagesOf } from "../spl/pipeline";
import { loadEnds } from "./histogram/fitted";
import { eventsText, isAllTime, isLogql, queryOf } from "./question";

/** Reads the question at once, so that an effect follows it. The function may ask the server. */
export function answerQueryOf(text: string): (signal: AbortSignal) => Promise<Query> {
  const { q, tz, dialect, ...times } = queryOf(text);
  // Without a range, `timechart` fits its buckets to the events.
  const has = (word: string) => stagesOf(q).some(({ command }) => command === word);
  const isFitted = isAllTime.value && !isLogql.value && has("timechart");
  // But `compare` needs one.
  const events = isFitted && has("compare") && queryOf(eventsText.value);
  return async (signal) => {
    const ends = events && (await loadEnds(events, signal));
    const within = ends
      ? { from: iso(ends.from), to: iso(ends.to) }
      : (events || !isFitted) && times;
    return { q, tz, dialect, ...within };
  };
}
