// Whether all events of a search stopped. `spotlight` reports that only for some searches.
import { now } from "../../api/http";
import { rowsOf, runQuery } from "../../api/search";
import { cell, numberOf, textOf } from "../../api/values";
import { moment } from "../../format/time";
import { piped } from "../../spl/pipeline";
import { useLoad } from "../../state/load";
import { utc } from "../../state/settings";
import { Failure } from "../../ui/failure";
import { askedAt, queryOf, range } from "../question";
import { comparison } from "./comparison";
import type { Lead } from "./leads";

/** A shorter silence may be chance, or events on their way. */
const SILENCE_MS_MIN = 120_000;
const SILENCE_IN_USUAL_PAUSES = 10;

export const clock = (time: number) => moment(time, now(), utc.value, true);

/** `stop` is the time of the last event, or null if that is near the end of the range. */
export function useStop(events: string) {
  const commands = "stats count, min(_time) AS first, max(_time) AS last";
  const query = { ...queryOf(piped(events, commands)), limit: 1 };
  const load = useLoad<number | null>(
    async ({ signal }) => {
      const reply = await runQuery("ends", query, { signal });
      const [row = {}] = rowsOf(reply.data);
      const time = (name: string) => Date.parse(textOf(cell(row, name)));
      const pauseMs = (time("last") - time("first")) / (numberOf(cell(row, "count")) ?? 0);
      const silenceMs = Math.min(range.peek().to, now()) - time("last");
      const hasStopped = silenceMs > Math.max(SILENCE_MS_MIN, SILENCE_IN_USUAL_PAUSES * pauseMs);
      return { ...reply, data: hasStopped ? time("last") : null };
    },
    [query, askedAt.value],
  );
  return { stop: load.isBehind.value ? undefined : load.data.value, load };
}

function OpenEnd({ onset }: { onset: Lead }) {
  const { stop, load } = useStop(comparison.value.news?.events ?? "*");
  if (stop === undefined)
    return (
      load.error.value && (
        <>
          , end unknown: <Failure of={[load]} />
        </>
      )
    );
  if (stop !== null && onset.kind !== "silence")
    return <>, until {clock(stop)}, when these events stop</>;
  const isPast = range.value.to < now() - SILENCE_MS_MIN;
  return <>, ongoing{isPast && " at the end of this time range"}</>;
}

export const Ending = ({ onset }: { onset: Lead }) =>
  onset.until > 0 ? (
    <>
      , {onset.details && "at least "}until {clock(onset.until)}
      {onset.isCut && ", where the selection ends"}
    </>
  ) : (
    <OpenEnd onset={onset} />
  );
