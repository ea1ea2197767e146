import { now } from "../api/http";
import { Sparkline } from "../chart/sparkline";
import { Link, searchFor } from "../editing/link";
import { counted, percent } from "../format/number";
import { moment } from "../format/time";
import { hasOwnRange } from "../search/question";
import { ALL_INDEXES } from "../spl/index_scope";
import { withTerm } from "../spl/pipeline";
import { pinned, place } from "../state/place";
import { utc } from "../state/settings";
import { ClippedName } from "../ui/clipped_name";
import { IS_ERROR, type NewPattern, type Service, withPattern } from "./service_queries";

interface ServiceCardProps {
  service: Service;
  search: string;
  /** Or why there is none. */
  pattern: NewPattern | string;
}

export function ServiceCard({ service, search, pattern }: ServiceCardProps) {
  const { name, events, errors } = service;
  const { from, to, at } = hasOwnRange.value
    ? { ...pinned(place.value), at: place.value.at }
    : place.value;
  const logs = (q: string) => ({ ...searchFor({ q, from, to, at }), in: ALL_INDEXES });
  return (
    <li class="service">
      <div class="service-head">
        <h2>
          <Link to={logs(search)}>
            <ClippedName name={name || "(none)"} />
          </Link>
        </h2>
        <Link class="link" to={{ ...logs(search), tab: "changes" }}>
          What changed?
        </Link>
      </div>
      <Link to={logs(search)}>
        {counted(events, "event")}
        <Sparkline label="over time" values={service.eventTrend} colour="--chart-1" />
      </Link>
      {errors > 0 ? (
        <Link to={logs(withTerm(search, IS_ERROR))} title={counted(errors, "error")}>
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
            New {pattern.isSampled && "in the sample "}since{" "}
            {moment(pattern.firstSeen, now(), utc.value, false)}, {counted(pattern.count, "time")}
          </span>
          <code>{pattern.text}</code>
        </Link>
      )}
    </li>
  );
}
