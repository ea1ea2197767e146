// An overview to start from: each service with its volume, errors and a new pattern.
import { useEffect, useState } from "preact/hooks";
import { Button, Field } from "../editing/controls";
import { Link } from "../editing/link";
import { Page } from "../editing/page";
import { counted, rounded } from "../format/number";
import { askFor, isAllTime } from "../search/question";
import { TimePicker } from "../search/time/time_picker";
import { ALL_INDEXES } from "../spl/index_scope";
import { matchesQuery, withoutTimeOptions } from "../spl/pipeline";
import { go, part } from "../state/place";
import { indexes, isEmpty } from "../state/session";
import { Failure } from "../ui/failure";
import { addStyles } from "../ui/on_demand";
import { ServiceCard } from "./service_card";
import { SAMPLE_EVENTS, SERVICES_MAX, type Service, searchOf } from "./service_queries";
import css from "./services.css" with { type: "text" };
import { useServices } from "./use_services";

addStyles(css);

const CARDS_AT_ONCE = 48;
const ORDERS: Record<string, (a: Service, b: Service) => number> = {
  Errors: (a, b) => Number(b.hasStopped ?? 0) - Number(a.hasStopped ?? 0) || b.errors - a.errors,
  "Error rate": (a, b) => b.errors / (b.events || 1) - a.errors / (a.events || 1),
  Events: (a, b) => b.events - a.events,
  Name: (a, b) => a.name.localeCompare(b.name),
};
const groupedBy = part("view");
const scope = part("in");
const filters = part("filters");
const optionsOf = (names: string[]) => names.map((name) => [name, name] as const);

const NoEvents = () => (
  <div class="placeholder">
    <h2>No {filters.value.length > 0 && "matching "}events in this time range</h2>
    {isEmpty.value || isAllTime.value ? (
      <Link class="link" to={{ page: "add-data" }}>
        Add data
      </Link>
    ) : (
      <Button onClick={() => askFor({ from: "all", to: "now" })}>Show all time</Button>
    )}
  </div>
);

export function ServicesPage() {
  const [filter = ""] = filters.value;
  const source = {
    q: matchesQuery(withoutTimeOptions(filter)),
    in: scope.value || ALL_INDEXES,
    field: groupedBy.value || "_service",
  };
  const { all, services, earlier, patterns, fields, readAll } = useServices(source);
  const [typed, setTyped] = useState(filter);
  useEffect(() => setTyped(filter), [filter]);
  const applyFilter = () => go({ filters: typed.trim() ? [typed.trim()] : [] });
  const [wanted, setWanted] = useState("");
  const [order, setOrder] = useState("Errors");
  const [shown, setShown] = useState(CARDS_AT_ONCE);
  const names = all.map(({ name }) => name);
  const found = all
    .filter(({ name }) => name.toLowerCase().includes(wanted.toLowerCase()))
    .sort(ORDERS[order]);
  const newest = patterns.isBehind.value ? undefined : patterns.data.value;
  const noPattern = patterns.busy.value
    ? "Looking for new patterns…"
    : patterns.error.value
      ? "Patterns not loaded"
      : `No new pattern${newest?.isSampled ? " in the sample" : ""}`;
  const groups = (fields.data.value?.fields ?? [])
    .filter(({ name, type }) => type === "string" && !/^_(raw|id)$/.test(name))
    .map(({ name }) => name)
    .sort();
  const progress = services.progress.value;
  return (
    <Page class="services">
      <div class="page-head">
        <h1>Services</h1>
        <span class="faint" role="status">
          {services.busy.value
            ? `Counting… ${progress === null ? "" : `${Math.floor(progress)}%`}`
            : all.length > 0 &&
              `${all.length >= SERVICES_MAX ? "The busiest " : ""}${rounded(all.length)} in ${source.in === ALL_INDEXES ? "all indexes" : source.in}, with ${counted(
                all.reduce((sum, { events }) => sum + events, 0),
                "event",
              )}`}
        </span>
        <div class="buttons">
          <TimePicker />
        </div>
      </div>
      <div class="form-row">
        <Field
          label="Index"
          value={source.in}
          options={[
            [ALL_INDEXES, "All indexes"],
            ...optionsOf(indexes.data.value?.indexes.map(({ name }) => name) ?? []),
          ]}
          onChange={(index) => go({ in: index })}
        />
        <Field
          label="Filter events"
          placeholder="env=production"
          isCode
          value={typed}
          onChange={setTyped}
          onCommit={applyFilter}
        />
        <Field label="Find a service" value={wanted} onChange={setWanted} />
        <Field
          label="Group by"
          value={groupedBy.value}
          options={[["", "Automatic"], ...optionsOf(groups)]}
          onChange={(view) => go({ view })}
        />
        <Field
          label="Sort by"
          value={order}
          options={optionsOf(Object.keys(ORDERS))}
          onChange={setOrder}
        />
      </div>
      <Failure of={[services, earlier, patterns, fields]} />
      {[services, earlier, patterns].some(({ meta }) => meta.value.partial) && (
        <p class="banner wary">
          Some partitions cannot be reached, so their newest events are missing.
        </p>
      )}
      {all.length > 0 && patterns.data.value?.isSampled && (
        <p class="faint">
          Patterns come from a sample of up to {counted(SAMPLE_EVENTS, "event")}, which can miss
          rare or brief ones, and a pattern may have begun earlier. Event and error counts are
          exact.{" "}
          <button type="button" class="link" disabled={patterns.busy.value} onClick={readAll}>
            Read all events
          </button>
        </p>
      )}
      {services.data.value?.length === 0 && !services.isBehind.value && <NoEvents />}
      {all.length > 0 && found.length === 0 && <p class="placeholder">No service has that name.</p>}
      <ul class={services.busy.value || earlier.busy.value ? "stale" : ""}>
        {found.slice(0, shown).map((service) => (
          <ServiceCard
            key={service.name}
            service={service}
            source={source}
            search={searchOf(source, service, names)}
            pattern={newest?.byService.get(service.name) ?? noPattern}
          />
        ))}
      </ul>
      {found.length > shown && (
        <p>
          <Button onClick={() => setShown(shown + CARDS_AT_ONCE)}>
            Show more ({rounded(found.length - shown)} left)
          </Button>
        </p>
      )}
    </Page>
  );
}
