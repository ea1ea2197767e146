// What changed: the values of all fields in a selection, against the other events.
import { useMemo } from "preact/hooks";
import { now } from "../../api/http";
import { rowsOf } from "../../api/search";
import { textOf } from "../../api/values";
import { percent } from "../../format/number";
import { iso, type Range, rangeName } from "../../format/time";
import { type Filter, LEVEL_FIELD, piped, withCommand, withoutLevel } from "../../spl/pipeline";
import { go, part } from "../../state/place";
import { storedRange } from "../../state/session";
import { utc } from "../../state/settings";
import { describe } from "../../ui/toast";
import { FilterButtons } from "../fields/filter_buttons";
import { patternFilter } from "../patterns/pattern_query";
import { Template } from "../patterns/patterns";
import { listedText, narrow, range as searched, text } from "../question";
import { useTabQuery } from "../tab_query";
import { selectedRange } from "../time/zoom";
import { CardHeading } from "./card_heading";
import { NewcomerCard, useNewcomers } from "./newcomers";
import { type FieldDifferences, rankDifferences, WITH_LABELS } from "./ranking";
import { ShiftCard, useShifts } from "./shifts";
import "./changes.css";

const ROWS = 500;
const FIELDS_SHOWN = 24;
/** A number that moved is more often a symptom than a cause. */
const CARDS_BEFORE_SHIFTS = 4;
/** Of the time that is searched: five minutes of an hour. */
const LEAD_IN_SHARE = 1 / 12;

const NOTHING_IN_TIME =
  "Nothing stands out. Choose a time with events both inside and outside it, or widen the search.";
const NOTHING_IN_ERRORS =
  "Nothing stands out. The search has to find both errors and other events: widen it, or drag over the histogram.";
const selection = part("selection");

const against = part("against");

const firstMoment = () => Math.max(searched.value.from, storedRange.value?.from ?? 0);

const within = ({ from, to }: Range) => `_time >= "${iso(from)}" AND _time < "${iso(to)}"`;

/** People drag from where trouble shows, and its cause is a little earlier. */
function withLeadIn({ from, to }: Range): Range {
  const start = firstMoment();
  const lead = Math.min(LEAD_IN_SHARE * (searched.value.to - start), (from - start) / 3);
  return { from: from - 1000 * Math.max(0, Math.floor(lead / 1000)), to };
}

/** Trouble that goes on after the selection would hide its own beginning, so the time before is better. */
function baselineOf({ from, to }: Range): "before" | "rest" {
  if (against.value === "before" || against.value === "rest") return against.value;
  return from - firstMoment() >= (to - from) / 2 ? "before" : "rest";
}

const messagesOf = (field: string) => /^template\((\w+)\)$/.exec(field)?.[1];

/** `largest`: the share that fills a bar, the same in all cards. */
function FieldCard({ field, values, largest }: FieldDifferences & { largest: number }) {
  const messages = messagesOf(field);
  const filterPattern = ({ value, exclude = false }: Filter) =>
    narrow(
      withCommand(
        text.peek(),
        patternFilter({ text: textOf(value), fields: [messages ?? ""] }, exclude),
      ),
      exclude ? {} : { tab: "" },
    );
  const title = messages ? `patterns in ${messages}` : field;
  return (
    <section class={messages ? "difference of-messages" : "difference"} aria-label={title}>
      <CardHeading title={title} />
      {values.map(({ value, isCut, selected, others }) => (
        <div key={textOf(value)} class={`has-tools ${selected < others ? "faint" : ""}`}>
          <span class="clip mono" title={textOf(value)}>
            {others === 0 && <span class="badge new">only here</span>}{" "}
            <Template text={textOf(value)} />
          </span>
          <span class="shares" aria-hidden="true">
            <i style={{ width: `${(100 * selected) / largest}%` }} />
            <i style={{ width: `${(100 * others) / largest}%` }} />
          </span>
          <span class="number">{percent(selected)}</span>
          <span class="number faint">{percent(others)}</span>
          <span class="tools">
            <FilterButtons
              by={{ field, value, isCut }}
              apply={messages ? filterPattern : undefined}
            />
          </span>
        </div>
      ))}
    </section>
  );
}

export function Changes() {
  const range = selectedRange(selection.value);
  const condition = range ? within(range) : '_level IN ("error", "fatal")';
  const baseline = range && baselineOf(range);
  const events = !range
    ? withoutLevel(listedText.value)
    : baseline === "before"
      ? piped(listedText.value, `where _time < "${iso(range.to)}"`)
      : listedText.value;
  const early = range && withLeadIn(range);
  const { newcomers, error: newcomersError } = useNewcomers(events, early && within(early));
  const { shifts, error: shiftsError } = useShifts(events, condition);
  const load = useTabQuery(
    "changes",
    `${WITH_LABELS} | spotlight ${condition} limit=${ROWS}`,
    ROWS,
    events,
  );
  const result = load.data.value;
  const fields = useMemo(
    () =>
      rankDifferences(result ? rowsOf(result) : []).filter(
        ({ field }) => range || !LEVEL_FIELD.test(field),
      ),
    [result],
  );
  const hasSelected =
    shifts.length + newcomers.length > 0 ||
    fields.some(({ values }) => values.some(({ selected }) => selected > 0));
  // Their medians or patterns say more than their single values.
  const summarised = [
    ...shifts.map(({ field }) => field),
    ...fields.map(({ field }) => messagesOf(field)),
  ];
  const shown = fields.filter(({ field }) => !summarised.includes(field)).slice(0, FIELDS_SHOWN);
  const largest = Math.max(
    ...shown.flatMap(({ values }) => values.flatMap(({ selected, others }) => [selected, others])),
  );
  const cards = shown.map((each) => <FieldCard key={each.field} {...each} largest={largest} />);
  cards.splice(
    CARDS_BEFORE_SHIFTS,
    0,
    ...shifts.map((each) => <ShiftCard key={each.field} {...each} />),
  );
  return (
    <>
      <div class="toolbar">
        <span>
          <i class="swatch selected" />{" "}
          <b>{range ? rangeName(range, now(), utc.value) : "Errors"}</b> compared with{" "}
          <i class="swatch others" />{" "}
          {baseline ? (
            <select
              aria-label="Compared with"
              value={baseline}
              onChange={({ currentTarget }) => go({ against: currentTarget.value })}
            >
              <option value="before">the time before</option>
              <option value="rest">the rest of the time</option>
            </select>
          ) : (
            "all other events"
          )}
        </span>
        {range ? (
          <button type="button" class="link" onClick={() => go({ selection: "" })}>
            Compare errors instead
          </button>
        ) : (
          <span class="faint">Drag over the histogram to compare a time instead.</span>
        )}
        {newcomersError && !load.error.value && (
          <span class="error">New messages could not be listed. {describe(newcomersError)}</span>
        )}
        {shiftsError && !load.error.value && (
          <span class="error">Numbers could not be compared. {describe(shiftsError)}</span>
        )}
      </div>
      {hasSelected ? (
        <section
          class={`scroll differences ${load.busy.value ? "stale" : ""}`}
          aria-label="Differences"
        >
          {early && newcomers.length > 0 && (
            <NewcomerCard newcomers={newcomers} since={early.from} />
          )}
          {cards}
        </section>
      ) : (
        <p class="placeholder">
          {load.busy.value ? "Comparing…" : result && (range ? NOTHING_IN_TIME : NOTHING_IN_ERRORS)}
        </p>
      )}
    </>
  );
}
