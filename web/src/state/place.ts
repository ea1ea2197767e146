// Where the page is, kept in step with the address and the browser's history.

import { computed, signal } from "@preact/signals";
import { now } from "../api/http";
import { iso, parseTime } from "../format/time";
import { ALL_INDEXES, harmlessScope } from "../spl/index_scope";
import { LOGQL } from "../spl/logql";
import { optionOf, withoutTimeOptions } from "../spl/pipeline";
import { formatAddress, type Place, parseAddress } from "./address";
import { dropDraft } from "./drafts";
import "./journey";
import { utc } from "./settings";

/** With its relative times made absolute, so that it shows the same events later. */
export function pinned(place: Place): Place {
  const at = parseTime(place.at, 0, true) ?? now();
  const absolute = (text: string) => {
    const ms = parseTime(text, at, utc.peek());
    return ms === null ? text : iso(ms);
  };
  const [earliest, latest] = ["earliest", "latest"].map((name) => optionOf(place.q, name));
  if ((!earliest && !latest) || place.dialect === LOGQL)
    return { ...place, from: absolute(place.from), to: absolute(place.to), at: "" };
  return {
    ...place,
    q: withoutTimeOptions(place.q),
    from: absolute(earliest ?? "all"),
    to: absolute(latest ?? "now"),
    at: "",
  };
}

/** A time in the query is read in the zone of whoever typed it, so the address says what it meant. */
function addressOf(place: Place): string {
  if (place.dialect === LOGQL || withoutTimeOptions(place.q) === place.q)
    return formatAddress(place);
  const { from, to } = pinned(place);
  return `${formatAddress(place)}&${new URLSearchParams({ start: from, end: to })}`;
}

/** An address from somebody else shows what they saw. One's own moves on with the time. */
function arrive(isReload: boolean): Place {
  let found = parseAddress(location.hash);
  const hasSearch = found.q !== "" || (found.page === "search" && location.hash.length > 1);
  found.in ||= hasSearch ? harmlessScope(found) : ALL_INDEXES;
  if (history.state === null && found.at && !found.live) {
    const meant = new URLSearchParams(location.hash.slice(1));
    const { from, to, ...rest } = pinned(found);
    const isOwn = rest.q !== found.q;
    found = {
      ...rest,
      from: (isOwn && meant.get("start")) || from,
      to: (isOwn && meant.get("end")) || to,
    };
  }
  if (isReload || !found.at || found.live) found.at = iso(now());
  history.replaceState("visited", "", addressOf(found));
  return found;
}

/** Nobody has said what to show yet. */
export const isFirstVisit = history.state === null && location.hash.length <= 1;

// A link shows its own query. Only a reload or Back returns to what was typed and not run.
if (history.state === null) dropDraft("query");

export const firstPlace = arrive(true);
export const place = signal(firstPlace);
addEventListener("popstate", () => {
  place.value = arrive(false);
});

/** A signal of one part, which changes only when that part does. */
export function part<K extends keyof Place>(name: K) {
  const json = computed(() => JSON.stringify(place.value[name]));
  return computed(() => JSON.parse(json.value) as Place[K]);
}

let pendingWrite: ReturnType<typeof setTimeout> | undefined;

function writeAddress() {
  clearTimeout(pendingWrite);
  pendingWrite = undefined;
  history.replaceState("visited", "", addressOf(place.peek()));
}
utc.subscribe(writeAddress);

/** A step that Back undoes. */
export function go(changes: Partial<Place>) {
  const before = place.peek();
  const next = { ...before, ...changes };
  if (formatAddress({ ...next, at: "" }) === formatAddress({ ...before, at: "" }))
    return adjust(changes);
  if (pendingWrite) writeAddress();
  history.pushState("visited", "", addressOf(next));
  place.value = next;
}

/** A change that is no step of its own. Browsers limit how often an address may change. */
export function adjust(changes: Partial<Place>) {
  place.value = { ...place.peek(), ...changes };
  pendingWrite ??= setTimeout(writeAddress, 150);
}

export const linkTo = (target: Place) => location.href.replace(/#.*/, "") + formatAddress(target);
