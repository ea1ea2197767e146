// What the same source wrote before and after an event, whatever the search left out.
import { useCallback, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { type EventAddress, type Result, rowsOf, runQuery } from "../../api/search";
import { cell, type Row, textOf } from "../../api/values";
import { duration } from "../../format/number";
import { nanosecondAfter } from "../../format/time";
import { quoteField, quoteString } from "../../spl/quote";
import { useLoad } from "../../state/load";
import { go } from "../../state/place";
import { wrap } from "../../state/settings";
import { Dialog } from "../../ui/dialog";
import { Failure } from "../../ui/failure";
import { type ListHandle, VirtualList } from "../../ui/virtual_list";
import { EventLine, layoutOf, timeOf } from "../events/event_line";
import { LINE_HEIGHT } from "../events/event_list";
import { openNeighbour } from "../events/moves";
import { instanceField } from "../events/origin";
import { withLevel } from "../events/pages";

const FIRST_COUNT = 50;
/** The most that `context` gives. */
const COUNT_MAX = 1000;
const GAP_MS_MIN = 60_000;
const GAP_FACTOR_MIN = 10;
/** Below this width a line has room for only a few words. */
const NARROW = 600;

/** For each row, the time since the one above it if that is unusually long, or else 0. */
function gapsOf(rows: Row[]): number[] {
  const gaps = rows.map((row, at) => timeOf(rows[at - 1]) - timeOf(row) || 0);
  const median = [...gaps].sort((a, b) => a - b)[(gaps.length - 1) >> 1] ?? 0;
  return gaps.map((ms) => (ms >= Math.max(GAP_MS_MIN, GAP_FACTOR_MIN * median) ? ms : 0));
}

export function Surroundings({ address, event }: { address: EventAddress; event: Row }) {
  const [count, setCount] = useState(FIRST_COUNT);
  const [isOfInstance, setOfInstance] = useState(true);
  const [wraps, setWraps] = useState(wrap.peek() || innerWidth < NARROW);
  const { id, time, index } = address;
  const field = instanceField(event) ?? "host";
  const keys = `_index, _source${isOfInstance ? `, ${quoteField(field)}` : ""}`;
  const context = `context before=${count} after=${count} within=30d by ${keys}`;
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
  const gaps = useMemo(() => gapsOf(rows), [rows]);
  const match = found.findIndex((row) => row.context === "match");
  const list = useRef<ListHandle | null>(null);
  useLayoutEffect(() => {
    // The dialog has its size only after this.
    const frame = requestAnimationFrame(() => match >= 0 && list.current?.reveal(match, "center"));
    return () => cancelAnimationFrame(frame);
  }, [found, wraps]);
  const keyOf = useCallback((at: number) => `${rows[at]?._id} ${at}`, [rows]);
  const { date, widths } = layoutOf(rows.slice(0, 100), rows.at(-1));
  const instance = textOf(cell(event, field));
  const hasMore = count < COUNT_MAX && (match >= count || rows.length - match > count);
  return (
    <Dialog title="Around this event" wide onClose={() => go({ around: false })}>
      <div class="toolbar">
        <span class="faint">
          {address.source ? `From ${address.source}, without` : "Without"} your filters, newest
          first
        </span>
        {instance && (
          <label>
            <input
              type="checkbox"
              checked={isOfInstance}
              onChange={() => setOfInstance(!isOfInstance)}
            />{" "}
            Only {instance.slice(0, 80)}
          </label>
        )}
        <label>
          <input type="checkbox" checked={wraps} onChange={() => setWraps(!wraps)} /> Wrap
        </label>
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
      <Failure of={[load]} />
      {!result && load.busy.value && <p class="placeholder">Loading…</p>}
      <div
        class={`events surroundings ${wraps ? "wraps" : ""} ${load.busy.value ? "stale" : ""}`}
        style={{ "--columns": widths }}
      >
        <VirtualList
          count={rows.length}
          rowHeight={LINE_HEIGHT}
          measure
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
            <>
              {Boolean(gaps[at]) && <p class="gap">{duration(gaps[at] ?? 0)} earlier</p>}
              <button
                type="button"
                class={`line ${at === match ? "match" : ""}`}
                onClick={() => openNeighbour(rows[at] ?? {})}
              >
                <EventLine row={rows[at] ?? {}} date={date} wraps={wraps} />
              </button>
            </>
          )}
        </VirtualList>
      </div>
    </Dialog>
  );
}
