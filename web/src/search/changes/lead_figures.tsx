// The engine judges a number by a limit for each message, which no query can repeat. So the events
// of a number that moved are counted with the search that its lead opens.
import { type Result, rowsOf, runQuery } from "../../api/search";
import { numberOf } from "../../api/values";
import { counted } from "../../format/number";
import { piped } from "../../spl/pipeline";
import { useLoad } from "../../state/load";
import { askedAt, queryOf } from "../question";
import { eventsOf, halfwayOf } from "./lead_events";
import { type Lead, MESSAGE_DURATION } from "./leads";

export function MovedEvents({ lead, base }: { lead: Lead; base: string }) {
  const query = { ...queryOf(piped(eventsOf(lead, base), "stats count")), limit: 1 };
  const { data, error, isBehind } = useLoad<Result>(
    ({ signal }) => runQuery("lead", query, { signal }),
    [query, askedAt.value],
  );
  if (error.value) return <span title={error.value.message}>, events could not be counted</span>;
  if (!data.value || isBehind.value) return null;
  const which =
    lead.field === MESSAGE_DURATION
      ? "with a duration"
      : `${lead.kind === "lower" ? "below" : "above"} ${halfwayOf(lead)}`;
  return <>{`, ${counted(numberOf(rowsOf(data.value)[0]?.count ?? 0) ?? 0, "event")} ${which}`}</>;
}
