// The events that are found, as templates with counts.

import { useCallback, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { now } from "../../api/http";
import { rowsOf } from "../../api/search";
import { namesFailure } from "../../chart/series";
import { counted, percent, rounded } from "../../format/number";
import { DAY_MS, isSameDay, moment, spanMs } from "../../format/time";
import { keepsTimeOrder, piped, withCommand } from "../../spl/pipeline";
import { go, part } from "../../state/place";
import { storedRange } from "../../state/session";
import { utc, wrap } from "../../state/settings";
import { IconButton } from "../../ui/icon";
import { VirtualList } from "../../ui/virtual_list";
import { WrapButton } from "../events/event_list";
import { rankedFields } from "../fields/field_data";
import { fittedRange } from "../histogram/fitted";
import { NothingFound } from "../nothing_found";
import { listedText, narrow, range, text } from "../question";
import { tabTable } from "../share/shown";
import { useTabQuery } from "../tab_query";
import {
  PATTERNS_MAX,
  type Pattern,
  PLACEHOLDER,
  patternCommands,
  patternFilter,
  patternsOf,
  SLOTS,
  sampleOf,
} from "./pattern_query";
import "./patterns.css";

const COMPARISONS = {
  "": "nothing",
  before: "the preceding period",
  "1d": "a day earlier",
  "7d": "a week earlier",
};
const ORDERS = {
  "most frequent first": () => 0,
  "rarest first": (a: Pattern, b: Pattern) => a.count - b.count,
  "newest first": (a: Pattern, b: Pattern) => (b.firstSeen || 0) - (a.firstSeen || 0),
};
type Order = keyof typeof ORDERS;
/** The same orders, for a download. */
const SORTS: Partial<Record<Order, string>> = {
  "rarest first": "sort count | ",
  "newest first": "sort -first_seen | ",
};

const comparison = part("previous");
const chosenField = part("of");
const FIELDS_OFFERED = 100;

function FieldChoice() {
  const texts = rankedFields.value.filter(({ type }) => type === "string").map(({ name }) => name);
  const offered = new Set([
    "",
    "_raw",
    ...texts.slice(0, FIELDS_OFFERED).sort(),
    chosenField.value,
  ]);
  return (
    <select
      aria-label="Pattern field"
      value={chosenField.value}
      onChange={({ currentTarget }) => go({ of: currentTarget.value })}
    >
      {[...offered].map((name) => (
        <option key={name} value={name}>
          of {name.slice(0, 40) || "message and error"}
        </option>
      ))}
    </select>
  );
}

function Trend({ counts, level = "" }: { counts: number[]; level?: string }) {
  const largest = Math.max(...counts);
  const bars = counts.map((count, i) =>
    count ? `M${3 * i + 1} 18v${-Math.max(2, (16 * count) / largest)}` : "",
  );
  return (
    <svg
      class={namesFailure(level) ? "trend failing" : "trend"}
      preserveAspectRatio="none"
      viewBox={`0 0 ${3 * SLOTS} 18`}
      aria-hidden="true"
    >
      <path d={bars.join("")} />
    </svg>
  );
}

function Change({ pattern: { count, previous } }: { pattern: Pattern }) {
  if (previous === null) return null;
  if (previous === 0) return <span class="badge new">new</span>;
  if (count === 0)
    return (
      <span class="badge" title={`${rounded(previous)} before`}>
        gone
      </span>
    );
  const change = Math.round((100 * (count - previous)) / previous);
  return (
    <span class="faint" title={`${rounded(previous)} before`}>
      {change < 0 ? "−" : "+"}
      {rounded(Math.abs(change))}%
    </span>
  );
}

export function Template({ text }: { text: string }) {
  const pieces = text.slice(0, 1024).split(PLACEHOLDER);
  return <>{pieces.map((piece, i) => (i % 2 ? <var key={i}>{piece}</var> : piece))}</>;
}

export function showPattern(pattern: Pattern, q = listedText.peek()) {
  narrow((keepsTimeOrder(q) ? withCommand : piped)(q, patternFilter(pattern, false)), { tab: "" });
}

const More = ({ of }: { of: string[] }) =>
  of.length > 1 && <span class="faint"> +{of.length - 1}</span>;

/** They have columns of their own. */
const TIME_AND_LEVEL = /^<time> +(?:(?:TRACE|DEBUG|INFO|WARN(?:ING)?|ERROR|FATAL) +)?(?=\S)/;

function PatternRow({ pattern, total }: { pattern: Pattern; total: number }) {
  const { count, firstSeen, levels = [], services = [] } = pattern;
  const { from, to } = fittedRange.value ?? range.value;
  const hide = () => narrow(withCommand(text.peek(), patternFilter(pattern, true)));
  return (
    <>
      <button
        type="button"
        class="pattern"
        title={pattern.sample}
        onClick={() => showPattern(pattern)}
      >
        <span class="number">{rounded(count)}</span>
        <span class="number faint wide-only">{percent((100 * count) / (total || 1))}</span>
        <Trend counts={pattern.trend} level={levels.at(-1)} />
        <span class={`wide-only clip ${firstSeen > from + (to - from) / 5 ? "" : "faint"}`}>
          {firstSeen ? moment(firstSeen, now(), utc.value, to - from < DAY_MS) : ""}
        </span>
        <span class={`clip level mono ${levels[0]}`} title={levels.join(", ")}>
          {levels[0]}
          <More of={levels} />
        </span>
        <span class="wide-only clip mono pattern-service" title={services.join(", ")}>
          {services[0]}
          <More of={services} />
        </span>
        <span class="clip mono template">
          <Change pattern={pattern} />{" "}
          <Template
            text={count === 1 ? pattern.sample : pattern.text.replace(TIME_AND_LEVEL, "")}
          />
          {count > 1 && pattern.sample !== pattern.text && (
            <span class="faint sample wide-only">{sampleOf(pattern)}</span>
          )}
        </span>
      </button>
      <span class="tools">
        <IconButton
          icon="minus"
          label={`Exclude ${pattern.text.slice(0, 60)}`}
          excludes
          onClick={hide}
        />
      </span>
    </>
  );
}

export function Patterns() {
  const { from, to } = range.value;
  const chosen = Object.hasOwn(COMPARISONS, comparison.value) ? comparison.value : "";
  const previous = chosen === "before" ? `${Math.ceil((to - from) / 1000)}s` : chosen;
  const commands = patternCommands(fittedRange.value ?? range.value, previous, chosenField.value);
  const load = useTabQuery("patterns", commands, PATTERNS_MAX);
  const [order, setOrder] = useState<Order>("most frequent first");
  const columns = [
    "pattern",
    "count",
    previous && "previous",
    "levels",
    "services",
    "first_seen",
    "sample",
  ].filter(Boolean);
  const q = piped(
    listedText.value,
    `${commands} | ${SORTS[order] ?? ""}table ${columns.join(", ")}`,
  );
  useLayoutEffect(() => {
    tabTable.value = { name: "Patterns", q, columns };
    return () => {
      tabTable.value = null;
    };
  }, [q]);
  const result = load.data.value;
  const patterns = useMemo(
    () => (result ? patternsOf(rowsOf(result), chosenField.peek()).sort(ORDERS[order]) : []),
    [result, order],
  );
  const keyOf = useCallback((index: number) => patterns[index]?.text ?? "", [patterns]);
  const total = patterns.reduce((sum, { count }) => sum + count, 0);
  const isToday = to - from < DAY_MS && isSameDay(from, now(), utc.value);
  const storedFrom = storedRange.value?.from ?? -Infinity;
  const isEarlierShort = previous !== "" && storedFrom > from - (spanMs(previous) ?? 0);
  if (!result) return load.busy.value ? <p class="placeholder">Finding patterns…</p> : null;
  return (
    <div
      class={`patterns ${load.busy.value ? "stale" : ""} ${isToday ? "of-today" : ""} ${wrap.value ? "wraps" : ""}`}
    >
      <div class="toolbar">
        <span>
          {result.has_more ? "First " : ""}
          {counted(patterns.length, "pattern")}
        </span>
        <FieldChoice />
        <select
          aria-label="Order"
          value={order}
          onChange={({ currentTarget }) => setOrder(currentTarget.value as Order)}
        >
          {Object.keys(ORDERS).map((name, i) => (
            <option key={name} value={name}>
              {chosen && i === 0 ? "new and gone first" : name}
            </option>
          ))}
        </select>
        <label>
          Compared with{" "}
          <select
            value={chosen}
            onChange={({ currentTarget }) => go({ previous: currentTarget.value })}
          >
            {Object.entries(COMPARISONS).map(([value, name]) => (
              <option key={value} value={value}>
                {name}
              </option>
            ))}
          </select>
        </label>
        {isEarlierShort && (
          <span class="faint">
            Nothing is stored before {moment(storedFrom, now(), utc.value)}, so the earlier counts
            are too low.
          </span>
        )}
      </div>
      {patterns.length === 0 ? (
        <NothingFound />
      ) : (
        <>
          <div class="pattern pattern-head faint">
            <span class="number">Events</span>
            <span class="number wide-only">Share</span>
            <span>Trend</span>
            <span class="wide-only">First seen</span>
            <span>Level</span>
            <span class="wide-only">Service</span>
            <span class="with-wrap">
              Pattern
              <WrapButton />
            </span>
          </div>
          <VirtualList
            count={patterns.length}
            rowHeight={30}
            measure={wrap.value}
            keyOf={keyOf}
            attributes={{ class: "scroll", role: "region", "aria-label": "Patterns" }}
            rowAttributes={() => ({ class: "has-tools pattern-row" })}
          >
            {(index) => patterns[index] && <PatternRow pattern={patterns[index]} total={total} />}
          </VirtualList>
        </>
      )}
    </div>
  );
}
