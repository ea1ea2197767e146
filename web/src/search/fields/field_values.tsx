// An opened field: its most frequent values, and what can be made of it.

import { useState } from "preact/hooks";
import { type Field, type Result, rowsOf, runQuery } from "../../api/search";
import { cell, textOf } from "../../api/values";
import { counted, percent, rounded } from "../../format/number";
import { COUNT_OVER_TIME, type Recipe, recipeOf, withRecipe } from "../../spl/chart_recipe";
import { choiceOf, isChosen, withoutTerm, withValueToggled } from "../../spl/filters";
import { type Filter, piped, withFilter } from "../../spl/pipeline";
import { quoteField } from "../../spl/quote";
import { useLoad } from "../../state/load";
import { go } from "../../state/place";
import { ClippedName } from "../../ui/clipped_name";
import { Failure } from "../../ui/failure";
import { Cell } from "../answer/cell";
import { columns, eventsText, isLive, narrow, queryOf, text, toggleColumn } from "../question";
import { isMeasure, type TopValue, topValues } from "./field_data";
import { FilterButtons } from "./filter_buttons";

const VALUES_SHOWN = 10;
const VALUES_SHOWN_MAX = 100;
const MEASURE_SHARE_MIN = 2;
const SPREAD = ["min", "median", "p95", "max"];

function Spread({ field }: { field: string }) {
  const events = eventsText.value;
  const measures = SPREAD.map((each) => `${each}(${quoteField(field)}) AS ${each}`);
  const query = { ...queryOf(piped(events, `stats ${measures.join(", ")}`)), limit: 1 };
  const load = useLoad<Result>(
    (watcher) => runQuery("spread", query, watcher),
    [isLive.value ? queryOf(events).q : query],
  );
  const [row = {}] = load.data.value ? rowsOf(load.data.value) : [];
  return (
    <dl class="spread">
      {SPREAD.map((each) => (
        <div key={each}>
          <dt class="faint">{each}</dt>
          <dd>
            <Cell name={each} value={cell(row, each)} isMeasure />
          </dd>
        </div>
      ))}
    </dl>
  );
}

function Actions({ field }: { field: Field }) {
  // What is already charted stays: a split keeps the measure, and a measure keeps the split.
  const show = (changes: Partial<Recipe>) => {
    const recipe = { ...COUNT_OVER_TIME, ...recipeOf(text.peek()), overTime: true, ...changes };
    if (changes.field === recipe.split) recipe.split = "";
    narrow(withRecipe(text.peek(), recipe), { tab: "", chart: "", live: false });
  };
  return (
    <div class="actions">
      <button type="button" onClick={() => show({ split: field.name, overTime: false })}>
        Group by
      </button>
      <button
        type="button"
        onClick={() =>
          show(
            isMeasure(field) || field.conversion
              ? { aggregates: "avg,p95", field: field.name, conversion: field.conversion ?? "" }
              : { split: field.name },
          )
        }
      >
        Chart
      </button>
      <button
        type="button"
        title="Colour the histogram by this field"
        onClick={() => go({ by: field.name })}
      >
        Colour
      </button>
      {field.name !== "_level" && (
        <button
          type="button"
          aria-pressed={columns.value.includes(field.name)}
          onClick={() => toggleColumn(field.name)}
        >
          Column
        </button>
      )}
    </div>
  );
}

/** Including one value replaces the ticked ones, which it would contradict. */
function apply(by: Filter) {
  const choice = by.exclude ? undefined : choiceOf(text.peek(), by.field);
  narrow(withFilter(choice ? withoutTerm(text.peek(), choice) : text.peek(), by));
}

export function FieldValues({ field }: { field: Field }) {
  // Without the field's own filter, so that more values can be ticked.
  const choice = choiceOf(eventsText.value, field.name);
  const events = (choice ? withoutTerm(eventsText.value, choice) : eventsText.value) || "*";
  const [limit, setLimit] = useState(VALUES_SHOWN);
  const values = useLoad<TopValue[]>(
    (watcher) => topValues(events, field.name, { limit }, watcher),
    [isLive.value ? queryOf(events).q : queryOf(events), limit],
  );
  const found = values.data.value;
  // Single values of a duration say little beside its spread.
  const shown = found?.filter(
    ({ share }) => !isMeasure(field) || limit > VALUES_SHOWN || share >= MEASURE_SHARE_MIN,
  );
  const among = found?.map(({ value }) => value);
  const more = (found?.[0]?.among ?? 0) - (shown?.length ?? 0);
  return (
    <div class={values.busy.value ? "values stale" : "values"}>
      <Failure of={[values]} />
      {found?.length === 0 && <p class="faint">No event has this field.</p>}
      {!found && values.busy.value && <p class="faint">Counting…</p>}
      {isMeasure(field) && <Spread field={field.name} />}
      {shown?.map(({ value, count, share, isCut, hasLookalike }) => (
        <div
          key={textOf(value)}
          class="value has-tools"
          title={`${textOf(value)}\n${rounded(count)} events`}
        >
          <label>
            <input
              type="checkbox"
              checked={isChosen(choice, value)}
              disabled={isCut || /^(index|earliest|latest)$/i.test(field.name)}
              onChange={() =>
                narrow(
                  withValueToggled(text.peek(), { field: field.name, value, among, hasLookalike }),
                )
              }
            />
            <ClippedName name={textOf(value).slice(0, 100) || "(empty)"} />
          </label>
          <span class="faint number">{percent(share)}</span>
          <span class="tools">
            <FilterButtons
              by={{ field: field.name, value, isCut, among, hasLookalike }}
              apply={apply}
            />
          </span>
          {share >= 1 && <i class="share" style={{ width: `${share}%` }} />}
        </div>
      ))}
      {more > 0 && limit < VALUES_SHOWN_MAX && (
        <button type="button" class="link" onClick={() => setLimit(VALUES_SHOWN_MAX)}>
          {counted(more, shown?.length ? "more value" : "distinct value")}
        </button>
      )}
      {more > 0 && limit === VALUES_SHOWN_MAX && (
        <p class="faint">Use Group by to see {rounded(more)} more.</p>
      )}
      <Actions field={field} />
    </div>
  );
}
