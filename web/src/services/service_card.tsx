import { useEffect, useState } from "preact/hooks";
import { now } from "../api/http";
import { Sparkline } from "../chart/sparkline";
import { Link, searchFor } from "../editing/link";
import { counted, percent } from "../format/number";
import { iso, moment } from "../format/time";
import { findingsOf } from "../search/changes/leads";
import { hasOwnRange, range } from "../search/question";
import { selectionOf } from "../search/time/zoom";
import { piped, withTerm } from "../spl/pipeline";
import { go, pinned, place } from "../state/place";
import { utc } from "../state/settings";
import { ClippedName } from "../ui/clipped_name";
import { sayFailure } from "../ui/toast";
import { gistOf } from "./gist";
import {
  eventsOf,
  type NewPattern,
  type Service,
  type Source,
  withEarlier,
  withPattern,
} from "./service_queries";
import { loadRows } from "./use_services";

interface ServiceCardProps {
  service: Service;
  source: Source;
  search: string;
  /** Or why there is none. */
  pattern: NewPattern | string;
}

export function ServiceCard({ service, source, search, pattern }: ServiceCardProps) {
  const { name, events, errors, silentSince } = service;
  const times = events > 0 ? range.value : withEarlier(range.value);
  const { from, to } =
    events === 0
      ? { from: iso(times.from), to: iso(times.to) }
      : hasOwnRange.value
        ? pinned(place.value)
        : place.value;
  const logs = (q: string) => ({
    ...searchFor({ q, from, to, at: place.value.at }),
    in: source.in,
  });
  const [isLooking, setLooking] = useState(false);
  // The onset is this service's, but its cause is often in the logs of another.
  useEffect(() => {
    if (!isLooking) return;
    // Only beside the events of other services does a silence show.
    if (silentSince !== undefined) {
      const selection = selectionOf({ from: silentSince, to: times.to });
      return go({ ...logs(source.q), tab: "changes", selection });
    }
    const asking = new AbortController();
    const q = piped(eventsOf(source, search), "spotlight * limit=0");
    loadRows("service-onset", q, times, asking)
      .then(({ data }) => {
        const { onset } = findingsOf(data);
        const selection = onset
          ? selectionOf({ from: onset.time, to: onset.until || times.to })
          : "";
        go({ ...logs(onset ? source.q : search), tab: "changes", selection });
      })
      .catch((error) => asking.signal.aborted || sayFailure(error))
      .finally(() => setLooking(false));
    return () => asking.abort();
  }, [isLooking]);
  return (
    <li class={service.hasStopped ? "service stopped" : "service"}>
      <div class="service-head">
        <h2>
          <Link to={logs(search)}>
            <ClippedName name={name || "(none)"} />
          </Link>
        </h2>
        <button type="button" class="link" onClick={() => setLooking(true)}>
          {isLooking ? "Finding the onset…" : "What changed?"}
        </button>
      </div>
      {silentSince !== undefined && (
        <Link class="silence" to={logs(search)}>
          Silent since {moment(silentSince, now(), utc.value, false)}
        </Link>
      )}
      {events > 0 && (
        <>
          <Link to={logs(search)}>
            {counted(events, "event")}
            <Sparkline label="over time" values={service.eventTrend} colour="--chart-1" />
          </Link>
          {errors > 0 ? (
            <Link to={logs(withTerm(search, "_error=true"))} title={counted(errors, "error")}>
              <span class="error">{percent((100 * errors) / events)} errors</span>
              <Sparkline label="over time" values={service.errorTrend} colour="--chart-error" />
            </Link>
          ) : (
            <span class="faint">No errors</span>
          )}
          {typeof pattern === "string" ? (
            <span class="newest faint">{pattern}</span>
          ) : (
            <Link class="newest" to={logs(withPattern(search, pattern))} title={pattern.text}>
              <span class="faint">
                New {pattern.isError && <span class="error">error </span>}
                {pattern.isSampled && "in the sample "}since{" "}
                {moment(pattern.firstSeen, now(), utc.value, false)},{" "}
                {counted(pattern.count, "time")}
              </span>
              <code>{gistOf(pattern.text)}</code>
            </Link>
          )}
        </>
      )}
    </li>
  );
}
