// What the same source wrote before and after an event, whatever the search left out.
import { useCallback, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { type EventAddress, type Result, rowsOf, runQuery } from "../../api/search";
import { cell, textOf } from "../../api/values";
import { nanosecondAfter } from "../../format/time";
import { quoteString } from "../../spl/quote";
import { useLoad } from "../../state/load";
import { go } from "../../state/place";
import { Dialog } from "../../ui/dialog";
import { describe } from "../../ui/toast";
import { type ListHandle, VirtualList } from "../../ui/virtual_list";
import { EventLine, layoutOf } from "../events/event_line";
import { LINE_HEIGHT } from "../events/event_list";
import { openNeighbour } from "../events/moves";
import { withLevel } from "../events/pages";

const FIRST_COUNT = 50;
/** The most that `context` gives. */
const COUNT_MAX = 1000;

export function Surroundings({ address }: { address: EventAddress }) {
  const [count, setCount] = useState(FIRST_COUNT);
  const [isOfHost, setOfHost] = useState(true);
  const { id, time, index } = address;
  const context = `context before=${count} after=${count} within=30d${isOfHost ? "" : " by _index, _source"}`;
  const q = withLevel(
    `FROM ${quoteString(index || "main")} | where _id=${quoteString(id)} | ${context}`,
  );
  const load = useLoad<Result>(
    ({ signal }) =>
      runQuery(
        "context",
        { q, from: time, to: nanosecondAfter(time), tz: "UTC", limit: 2 * count + 1 },
        { signal },
      ),
    [q, time],
  );
  const result = load.data.value;
  const found = useMemo(() => (result ? rowsOf(result) : []), [result]);
  const rows = useMemo(() => found.map(({ context, context_id, ...row }) => row), [found]);
  const match = found.findIndex((row) => row.context === "match");
  const list = useRef<ListHandle | null>(null);
  useLayoutEffect(() => {
    // The dialog has its size only after this.
    const frame = requestAnimationFrame(() => match >= 0 && list.current?.reveal(match, "center"));
    return () => cancelAnimationFrame(frame);
  }, [found]);
  const keyOf = useCallback((at: number) => `${rows[at]?._id} ${at}`, [rows]);
  const { date, widths } = layoutOf(rows.slice(0, 100), rows.at(-1));
  const host = textOf(cell(rows[match] ?? {}, "host"));
  const hasMore = count < COUNT_MAX && (match >= count || rows.length - match > count);
  return (
    <Dialog title="Around this event" wide onClose={() => go({ around: false })}>
      <div class="toolbar">
        <span class="faint">
          {address.source ? `From ${address.source}, without` : "Without"} your filters, newest
          first
        </span>
        {host && (
          <label>
            <input type="checkbox" checked={isOfHost} onChange={() => setOfHost(!isOfHost)} /> Only{" "}
            {host}
          </label>
        )}
        {hasMore && (
          <button
            type="button"
            class="link"
            onClick={() => setCount(Math.min(COUNT_MAX, count * 4))}
          >
            Show more
          </button>
        )}
      </div>
      {load.error.value && <p class="error">{describe(load.error.value)}</p>}
      {!result && load.busy.value && <p class="placeholder">Reading…</p>}
      <div class={`events ${load.busy.value ? "stale" : ""}`} style={{ "--columns": widths }}>
        <VirtualList
          count={rows.length}
          rowHeight={LINE_HEIGHT}
          keyOf={keyOf}
          handle={list}
          attributes={{
            class: "scroll",
            role: "region",
            tabIndex: 0,
            "aria-label": "Surrounding events",
          }}
          rowAttributes={(at) => ({ "aria-current": at === match })}
        >
          {(at) => (
            <button
              type="button"
              class={`line ${at === match ? "match" : ""}`}
              onClick={() => openNeighbour(rows[at] ?? {})}
            >
              <EventLine row={rows[at] ?? {}} date={date} wraps={false} />
            </button>
          )}
        </VirtualList>
      </div>
    </Dialog>
  );
}
