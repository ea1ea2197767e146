// Everything that the page shows, as the part of its address behind the #.
import type { EventAddress } from "../api/search";

export const TABS = ["", "table", "events", "patterns", "changes"] as const;
export type Tab = (typeof TABS)[number];

export const NO_REQUEST = {
  /** The id that is followed. */
  request: "",
  /** The time of the event that it was seen in, or `all`. Empty: the range of the search. */
  request_at: "",
  /** The field that it was seen in. */
  request_field: "",
  /** The `_id` of its opened event. */
  request_event: "",
};

const TEXTS = {
  page: "search",
  /** The open rule or dashboard. */
  name: "",
  /** Which part of the alerts or dashboards page is open, such as `new` or `edit`. */
  view: "",
  /** The time range and refresh interval of a dashboard, where they are not its own. */
  since: "",
  until: "",
  refresh: "",
  kiosk: "",
  q: "",
  /** The index, or `*`, for a query that names none. Links without it read `main`, as the API does. */
  in: "",
  /** `splunk` reads the query as Splunk does, and `logql` as LogQL. */
  dialect: "",
  /** `-1h`, `all` or a time. */
  from: "-1h",
  to: "now",
  /** The "now" of a relative range. */
  at: "",
  /** The field that colours the histogram. */
  by: "_level",
  chart: "",
  /** `oldest` reverses the list of events. */
  order: "",
  /** What "What changed?" sets against the rest: FROM/TO in time, or else the errors. */
  selection: "",
  /** What a selected time is compared with: `before` or `rest`. */
  against: "",
  /** `FIELD>NUMBER`: the events above it are compared with those below, in the selected time. */
  above: "",
  /** How far back patterns are compared. */
  previous: "",
  /** The field that patterns are made of, instead of the message and the error. */
  of: "",
  ...NO_REQUEST,
};

export type Place = typeof TEXTS & {
  tab: Tab;
  /** A dashboard's filters and variables, each as `NAME=VALUE`. */
  filters: string[];
  variables: string[];
  /** Null: chosen from the events. */
  columns: string[] | null;
  live: boolean;
  event: EventAddress | null;
  /** The surroundings of the event are open. */
  around: boolean;
};

const TEXT_NAMES = Object.keys(TEXTS) as (keyof typeof TEXTS)[];

/** What belongs to one rule or dashboard, and is left behind with it. */
export const NOTHING_OPEN = {
  name: "",
  view: "",
  since: "",
  until: "",
  refresh: "",
  kiosk: "",
  filters: [],
  variables: [],
} satisfies Partial<Place>;

export function parseAddress(hash: string): Place {
  const given = new URLSearchParams(hash.replace(/^#/, ""));
  const text = (name: string) => given.get(name) ?? "";
  const texts = { ...TEXTS };
  for (const name of TEXT_NAMES) texts[name] = text(name) || TEXTS[name];
  const event = {
    id: text("event"),
    time: text("time"),
    index: text("index"),
    source: text("source"),
  };
  return {
    ...texts,
    filters: given.getAll("filter"),
    variables: given.getAll("var"),
    tab: TABS.find((tab) => tab === text("tab")) ?? "",
    columns: given.has("column") ? given.getAll("column").filter(Boolean) : null,
    live: given.has("live"),
    event: event.id ? event : null,
    around: given.has("around"),
  };
}

export function formatAddress(place: Place): string {
  const out = new URLSearchParams();
  for (const name of TEXT_NAMES) if (place[name] !== TEXTS[name]) out.set(name, place[name]);
  for (const filter of place.filters) out.append("filter", filter);
  for (const variable of place.variables) out.append("var", variable);
  if (place.tab) out.set("tab", place.tab);
  if (place.columns)
    for (const column of place.columns.length ? place.columns : [""]) out.append("column", column);
  if (place.live) out.set("live", "1");
  if (place.event) {
    const { id, ...where } = place.event;
    for (const [name, value] of Object.entries({ event: id, ...where }))
      if (value) out.set(name, value);
    if (place.around) out.set("around", "1");
  }
  return `#${out.toString().replaceAll("%3A", ":")}`;
}
