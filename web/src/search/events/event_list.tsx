import { useCallback, useLayoutEffect, useMemo } from "preact/hooks";
import { rounded } from "../../format/number";
import { go } from "../../state/place";
import { wrap } from "../../state/settings";
import { Icon, IconButton } from "../../ui/icon";
import { describe } from "../../ui/toast";
import { VirtualList } from "../../ui/virtual_list";
import { isFresh } from "../live/live";
import { LivePill } from "../live/live_controls";
import { NothingFound } from "../nothing_found";
import { canReverse, columns, isLive, isOldestFirst, toggleColumn } from "../question";
import { ColumnEdge } from "./columns";
import { cursor, entries, isScrolled, list } from "./entries";
import { EventLine, layoutOf } from "./event_line";
import { moveBy, moveTo, openAtCursor } from "./moves";
import { firstPage, loadNextPage, nextPage, rest } from "./pages";
import "./events.css";

export const LINE_HEIGHT = 24;
const STEPS: Record<string, number> = { ArrowDown: 1, ArrowUp: -1, PageDown: 20, PageUp: -20 };

function onKeyDown(event: KeyboardEvent) {
  const step = STEPS[event.key];
  if (step) moveBy(step);
  else if (event.key === "Home") moveTo(0);
  else if (event.key === "End") moveTo(Infinity);
  else return;
  event.preventDefault();
}

export const WrapButton = () => (
  <button
    type="button"
    class="quiet"
    aria-pressed={wrap.value}
    onClick={() => {
      wrap.value = !wrap.value;
    }}
  >
    Wrap
  </button>
);

function Header() {
  return (
    <div class="line list-head">
      <span>
        {canReverse.value ? (
          <button
            type="button"
            class="quiet"
            aria-label={`Time, ${isOldestFirst.value ? "oldest" : "newest"} first`}
            title={`Show the ${isOldestFirst.value ? "newest" : "oldest"} first`}
            onClick={() => go({ order: isOldestFirst.value ? "" : "oldest" })}
          >
            Time
            <Icon name={isOldestFirst.value ? "up" : "down"} />
          </button>
        ) : (
          "Time"
        )}
      </span>
      <span>Level</span>
      {columns.value.map((name) => (
        <span key={name} class="has-tools">
          <span class="clip">{name}</span>
          <span class="tools">
            <IconButton
              icon="close"
              label={`Remove column ${name}`}
              onClick={() => toggleColumn(name)}
            />
          </span>
          <ColumnEdge name={name} />
        </span>
      ))}
      <span>
        Message
        <WrapButton />
      </span>
    </div>
  );
}

function Footer() {
  const error = nextPage.error.value;
  if (error)
    return (
      <p class="list-foot">
        {describe(error)}{" "}
        <button type="button" class="link" onClick={loadNextPage}>
          Try again
        </button>
      </p>
    );
  if (rest.value !== "full") return null;
  return (
    <p class="list-foot">
      The list is limited to {rounded(entries.value.length)} events. Narrow the time range, or
      download them all.
    </p>
  );
}

export function EventList() {
  const mayLoad = !nextPage.error.value && !nextPage.busy.value;
  const all = entries.value;
  const wraps = wrap.value;
  const at = cursor.value;
  const keyOf = useCallback((index: number) => all[index]?.key ?? 0, [all]);
  const first = useMemo(() => all.slice(0, 100).map(({ row }) => row), [all]);
  const { date, widths } = layoutOf(first, all.at(-1)?.row);
  useLayoutEffect(
    () => () => {
      list.current = null;
      isScrolled.value = false;
    },
    [],
  );
  if (all.length === 0) {
    if (isLive.value) return <p class="placeholder">Waiting for events…</p>;
    return firstPage.busy.value || firstPage.error.value ? null : <NothingFound />;
  }
  return (
    <div class={`events ${wraps ? "wraps" : ""}`} style={{ "--columns": widths }}>
      <Header />
      <LivePill />
      <VirtualList
        count={all.length}
        rowHeight={LINE_HEIGHT}
        measure={wraps}
        keyOf={keyOf}
        handle={list}
        onSight={(index) => {
          if (all.length - index < Math.min(500, all.length / 3) && mayLoad) loadNextPage();
        }}
        attributes={{
          class: "scroll",
          role: "listbox",
          tabIndex: 0,
          "aria-label": "Events",
          "aria-activedescendant": at < 0 ? undefined : `event-${keyOf(at)}`,
          onKeyDown,
          onScroll: ({ currentTarget }) => {
            isScrolled.value = currentTarget.scrollTop > 4;
          },
        }}
        rowAttributes={(index) => ({
          id: `event-${keyOf(index)}`,
          class: `line ${isFresh(keyOf(index)) ? "fresh" : ""}`,
          role: "option",
          "aria-selected": index === at,
          "aria-posinset": index + 1,
          "aria-setsize": all.length,
          onClick: () => {
            if (getSelection()?.isCollapsed === false) return;
            cursor.value = index;
            openAtCursor();
          },
        })}
      >
        {(index) => {
          const { row = {}, note } = all[index] ?? {};
          return note ? (
            <span class="note clip">{note}</span>
          ) : (
            <EventLine row={row} date={date} wraps={wraps} />
          );
        }}
      </VirtualList>
      <Footer />
    </div>
  );
}
