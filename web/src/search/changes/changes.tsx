// What changed: the values of all fields in a selection, against the other events.
import { useMemo } from "preact/hooks";
import { now } from "../../api/http";
import { rowsOf } from "../../api/search";
import { textOf } from "../../api/values";
import { percent } from "../../format/number";
import { iso, rangeName } from "../../format/time";
import { type Filter, LEVEL_FIELD, withCommand, withoutLevel } from "../../spl/pipeline";
import { go, part } from "../../state/place";
import { utc } from "../../state/settings";
import { FilterButtons } from "../fields/filter_buttons";
import { patternFilter } from "../patterns/pattern_query";
import { Template } from "../patterns/patterns";
import { listedText, narrow, text } from "../question";
import { useTabQuery } from "../tab_query";
import { selectedRange } from "../time/zoom";
import { type FieldDifferences, rankDifferences, WITH_LABELS } from "./ranking";
import { ShiftCard, useShifts } from "./shifts";
import "./changes.css";

const ROWS = 500;
const FIELDS_SHOWN = 24;
/** A number that moved is more often a symptom than a cause. */
const CARDS_BEFORE_SHIFTS = 4;

const NOTHING_IN_TIME =
  "Nothing stands out. Choose a time with events both inside and outside it, or widen the search.";
const NOTHING_IN_ERRORS =
  "Nothing stands out. The search has to find both errors and other events: widen it, or drag over the histogram.";
const selection = part("selection");

const messagesOf = (field: string) => /^template\((\w+)\)$/.exec(field)?.[1];

function FieldCard({ field, values }: FieldDifferences) {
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
    <section class="difference" aria-label={title}>
      <h2 class="clip">{title}</h2>
      {values.map(({ value, isCut, selected, others }) => (
        <div key={textOf(value)} class={`has-tools ${selected < others ? "faint" : ""}`}>
          <span class="clip mono" title={textOf(value)}>
            {others === 0 && <span class="badge new">only here</span>}{" "}
            <Template text={textOf(value)} />
          </span>
          <span class="shares" aria-hidden="true">
            <i style={{ width: `${selected}%` }} />
            <i style={{ width: `${others}%` }} />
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
  const condition = range
    ? `_time >= "${iso(range.from)}" AND _time < "${iso(range.to)}"`
    : '_level IN ("error", "fatal")';
  const events = range ? listedText.value : withoutLevel(listedText.value);
  const shifts = useShifts(events, condition);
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
    shifts.length > 0 || fields.some(({ values }) => values.some(({ selected }) => selected > 0));
  // Their medians or patterns say more than their single values.
  const summarised = [
    ...shifts.map(({ field }) => field),
    ...fields.map(({ field }) => messagesOf(field)),
  ];
  const cards = fields
    .filter(({ field }) => !summarised.includes(field))
    .slice(0, FIELDS_SHOWN)
    .map((each) => <FieldCard key={each.field} {...each} />);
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
          <i class="swatch others" /> {range ? "the rest of the time" : "all other events"}
        </span>
        {range ? (
          <button type="button" class="link" onClick={() => go({ selection: "" })}>
            Compare errors instead
          </button>
        ) : (
          <span class="faint">Drag over the histogram to compare a time instead.</span>
        )}
      </div>
      {hasSelected ? (
        <section
          class={`scroll differences ${load.busy.value ? "stale" : ""}`}
          aria-label="Differences"
        >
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
