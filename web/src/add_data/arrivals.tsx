// The indexes that have grown since the page was opened.
import { useRef } from "preact/hooks";
import { loadIndexes } from "../api/search";
import { Link, searchFor } from "../editing/link";
import { counted } from "../format/number";
import { usePoll } from "../state/load";
import { describe } from "../ui/toast";

const POLL_MS = 2000;

export function Arrivals() {
  const load = usePoll(loadIndexes, POLL_MS);
  const atFirst = useRef<Map<string, number>>();
  const indexes = load.data.value?.indexes;
  if (load.error.value) return <p class="error">{describe(load.error.value)}</p>;
  if (!indexes) return null;
  if (indexes.some(({ event_count }) => event_count == null))
    return <p>Your key cannot count events. Watch for them with Live on the search page.</p>;
  const counts = new Map(indexes.map(({ name, event_count }) => [name, event_count ?? 0]));
  atFirst.current ??= counts;
  const grown = [...counts]
    .map(([name, count]) => ({ name, added: count - (atFirst.current?.get(name) ?? 0) }))
    .filter(({ added }) => added > 0);
  const firstEventOf = (name: string) => indexes.find((each) => each.name === name)?.first_event;
  return (
    <>
      <p role="status">
        <i class={`dot ${grown.length > 0 ? "good" : "wary"}`} />{" "}
        {grown.length > 0
          ? "Events have arrived since you opened this page."
          : "Waiting for new events…"}
      </p>
      {grown.map(({ name, added }) => (
        <p key={name}>
          {/* The lines of a file can be of any age. */}
          <Link class="link" to={{ ...searchFor({ from: firstEventOf(name) ?? "all" }), in: name }}>
            {counted(added, "new event")} in {name}
          </Link>
        </p>
      ))}
    </>
  );
}
