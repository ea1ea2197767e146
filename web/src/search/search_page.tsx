import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { part } from "../state/place";
import { onDemand } from "../ui/on_demand";
import { QueryBar } from "./editor/query_bar";
import { EventPanel } from "./event/event_panel";
import { EventList } from "./events/event_list";
import { firstPage } from "./events/pages";
import { Facts } from "./facts";
import { fields } from "./fields/field_data";
import { FieldList } from "./fields/field_list";
import { FilterChips } from "./filter_chips";
import { Histogram } from "./histogram/histogram";
import { allLoads, answer, asksToWrite, startSearching } from "./loads";
import { NewField } from "./new_field/start";
import { Notice } from "./notice";
import { asksForEvents, hidesEvents, tab, text } from "./question";
import "./search.css";

const Answer = onDemand(async () => (await import("./answer/answer")).Answer);
const Patterns = onDemand(async () => (await import("./patterns/patterns")).Patterns);
const Changes = onDemand(async () => (await import("./changes/changes")).Changes);
const ConfirmWrite = onDemand(async () => (await import("./answer/confirm_write")).ConfirmWrite);
const RequestView = onDemand(async () => (await import("./request/request_view")).RequestView);

const VIEWS = { events: EventList, answer: Answer, patterns: Patterns, changes: Changes };
const opened = part("event");
const followed = part("request");

function wantedView(): keyof typeof VIEWS {
  if (tab.value !== "" && tab.value !== "table") return tab.value;
  return asksForEvents.value ? "events" : "answer";
}

const Stopped = () => (
  <p class="placeholder">The query was stopped before it returned any results.</p>
);

/** The last result stays until the next one has something to show, also one of another kind. */
function Results() {
  const wanted = wantedView();
  const load = wanted === "events" ? firstPage : wanted === "answer" ? answer : null;
  const isWaiting =
    load !== null && (load.error.value !== null || (load.busy.value && load.isBehind.value));
  const shown = useRef(wanted);
  if (!isWaiting || shown.current === "patterns" || shown.current === "changes")
    shown.current = wanted;
  const View = VIEWS[shown.current];
  // The button that asked may be gone with the old answer, and the keyboard's place with it.
  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    const isLost =
      document.activeElement === document.body && navigator.userActivation?.hasBeenActive;
    if (isLost) section.current?.focus({ preventScroll: true });
  }, [isWaiting, shown.current, fields.data.value]);
  return (
    <section
      ref={section}
      tabIndex={-1}
      class={`results ${isWaiting && !asksToWrite.value ? "stale" : ""}`}
      aria-label="Results"
      aria-busy={load?.busy.value}
    >
      {asksToWrite.value ? (
        <ConfirmWrite key={text.value} />
      ) : load?.isEmptyHanded ? (
        <Stopped />
      ) : (
        <View />
      )}
    </section>
  );
}

const BusyBar = () => (
  <div class={allLoads.value.some((load) => load.busy.value) ? "busy-bar on" : "busy-bar"} />
);

const OpenedEvent = () => opened.value && <EventPanel address={opened.value} />;
const FollowedRequest = () => (followed.value ? <RequestView id={followed.value} /> : null);

export function SearchPage() {
  useLayoutEffect(startSearching, []);
  const [showsFields, setShowsFields] = useState(false);
  return (
    <main class="search">
      <h1 class="unseen">Search</h1>
      <BusyBar />
      <QueryBar />
      <FilterChips />
      <Facts showsFields={showsFields} toggleFields={() => setShowsFields(!showsFields)} />
      {!hidesEvents.value && <Histogram />}
      <Notice />
      <div class={`panes ${showsFields && !hidesEvents.value ? "with-fields" : ""}`}>
        {!hidesEvents.value && <FieldList />}
        <Results />
        <OpenedEvent />
      </div>
      <FollowedRequest />
      <NewField />
    </main>
  );
}
