// The line below the query: how much was found, and the ways to look at it.

import { useState } from "preact/hooks";
import { counted, duration, rounded } from "../format/number";
import { COUNT_OVER_TIME, withRecipe } from "../spl/chart_recipe";
import { listsAllMatches } from "../spl/pipeline";
import type { Tab } from "../state/address";
import { go, linkTo, pinned, place } from "../state/place";
import { copy } from "../ui/clipboard";
import { Icon, IconButton } from "../ui/icon";
import { drawing } from "./answer/drawing";
import { entries } from "./events/entries";
import { rest } from "./events/pages";
import { LiveControls } from "./live/live_controls";
import { histogram, main } from "./loads";
import {
  asksForEvents,
  hidesEvents,
  isLive,
  isLogql,
  narrow,
  readsView,
  tab,
  text,
  typedText,
  wantsLive,
} from "./question";
import { ExplainButton } from "./reads/reads";
import { DownloadMenu } from "./share/download_menu";
import { SavedMenu } from "./share/saved_menu";
import { WatchButtons } from "./share/watch_buttons";
import { openChanges } from "./time/zoom";

function found(): string {
  if (hidesEvents.value)
    return drawing.value && !main.value.isBehind.value
      ? `${counted(drawing.value.table.rows.length, "row")}${readsView.value ? " from a view" : ""}`
      : "";
  const total = histogram.data.value?.total;
  if (total === undefined || main.value.error.value) return "";
  if (histogram.isBehind.value && histogram.progress.value !== null)
    return histogram.busy.value ? "Counting…" : "";
  const events = counted(total, "event") + (histogram.progress.value === null ? "" : " so far");
  if (!asksForEvents.value)
    return drawing.value && !main.value.isBehind.value
      ? `${counted(drawing.value.table.rows.length, "row")} from ${events}`
      : events;
  const listed = entries.value.length;
  if (isLogql.value || listsAllMatches(text.value) || listed === total) return events;
  return `${rounded(listed)}${rest.value === "none" ? "" : "+"} of ${events}`;
}

function Tabs() {
  const hasChart = drawing.value?.shape.kind !== "table";
  const own: [Tab, string][] = asksForEvents.value
    ? []
    : hasChart
      ? [
          ["", "Chart"],
          ["table", "Table"],
        ]
      : [["", "Table"]];
  const tabs: [Tab, string][] = hidesEvents.value ? own : [...own, ["events", "Events"]];
  if (!isLogql.value && !hidesEvents.value)
    tabs.push(["patterns", "Patterns"], ["changes", "What changed?"]);
  const current = tabs.some(([name]) => name === tab.value) ? tab.value : tabs[0]?.[0];
  return (
    <nav class="tabs" aria-label="Views">
      {tabs.map(([name, label]) => (
        <button
          key={label}
          type="button"
          aria-current={name === current}
          onClick={() => (name === "changes" ? openChanges() : go({ tab: name }))}
        >
          {label}
        </button>
      ))}
      {asksForEvents.value && !isLogql.value && (
        <button
          type="button"
          onClick={() => narrow(withRecipe(typedText(), COUNT_OVER_TIME), { tab: "", live: false })}
        >
          Visualize
        </button>
      )}
    </nav>
  );
}

export function Facts({
  showsFields,
  toggleFields,
}: {
  showsFields: boolean;
  toggleFields: () => void;
}) {
  const [showsMore, setShowsMore] = useState(false);
  const tookMs = main.value.meta.value.took_ms;
  return (
    <div class="facts">
      <Tabs />
      <span
        role="status"
        class={histogram.busy.value ? "stale" : ""}
        aria-live={isLive.value ? "off" : "polite"}
      >
        <b>{found()}</b>
        {tookMs !== undefined && found() && (
          <span class="faint">
            , {duration(Math.max(tookMs, histogram.meta.value.took_ms ?? 0))}
          </span>
        )}
      </span>
      {(wantsLive.value || !hidesEvents.value) && <LiveControls />}
      <div class="keep">
        {!hidesEvents.value && (
          <button
            type="button"
            class="quiet fields-switch"
            aria-pressed={showsFields}
            onClick={toggleFields}
          >
            Fields
          </button>
        )}
        {!hidesEvents.value && <ExplainButton />}
        <WatchButtons />
        <SavedMenu />
        <DownloadMenu />
        <button
          type="button"
          class="button"
          title="Copy a link to exactly these events"
          onClick={() => copy(linkTo(isLive.peek() ? place.peek() : pinned(place.peek())), "Link")}
        >
          <Icon name="link" />
          Share
        </button>
        <IconButton
          class="icon-button more-switch"
          icon="more"
          label="More controls"
          pressed={showsMore}
          onClick={() => setShowsMore(!showsMore)}
        />
      </div>
    </div>
  );
}
