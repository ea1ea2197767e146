// The indexes that have grown since the page was opened.
import { useRef } from "preact/hooks";
import { now } from "../api/http";
import { type Index, loadIndexes } from "../api/search";
import { Link, searchFor } from "../editing/link";
import { counted, duration } from "../format/number";
import { iso } from "../format/time";
import { usePoll } from "../state/load";
import { LastKnown } from "../ui/last_known";

const POLL_MS = 2000;

/** Clocks differ a little, and time zones by a quarter of an hour at least. */
const AHEAD_MS_MIN = 600_000;

function Grown({ index, added }: { index: Index; added: number }) {
  const lastMs = Date.parse(index.last_event ?? "");
  const aheadMs = lastMs - now();
  // The lines of a file can be of any age, and a sender's clock can be ahead.
  const times = { from: index.first_event ?? "all", to: aheadMs > 0 ? iso(lastMs + 1000) : "now" };
  return (
    <p>
      <Link class="link" to={{ ...searchFor(times), in: index.name }}>
        {counted(added, "new event")} in {index.name}
      </Link>
      {aheadMs > AHEAD_MS_MIN && (
        <>
          . The newest is stamped {duration(aheadMs)} in the future, so searches up to now miss it.
          If your logs have local times without a zone, set <code>ingest.default_timezone</code>,
          which is UTC by default.
        </>
      )}
    </p>
  );
}

export function Arrivals() {
  const load = usePoll(loadIndexes, POLL_MS);
  const atFirst = useRef<Map<string, number> | undefined>(undefined);
  const indexes = load.data.value?.indexes;
  if (!indexes) return <LastKnown of={[load]} />;
  if (indexes.some(({ event_count }) => event_count == null))
    return <p>Your key cannot count events. Watch for them with Live on the search page.</p>;
  const counts = new Map(indexes.map(({ name, event_count }) => [name, event_count ?? 0]));
  atFirst.current ??= counts;
  const grown = indexes
    .map((index) => ({
      index,
      added: (index.event_count ?? 0) - (atFirst.current?.get(index.name) ?? 0),
    }))
    .filter(({ added }) => added > 0);
  return (
    <>
      <LastKnown of={[load]} />
      <p role="status">
        <i class={`dot ${grown.length > 0 ? "good" : "wary"}`} />{" "}
        {grown.length > 0
          ? "Events have arrived since you opened this page."
          : "Waiting for new events…"}
      </p>
      {grown.map((each) => (
        <Grown key={each.index.name} {...each} />
      ))}
    </>
  );
}
