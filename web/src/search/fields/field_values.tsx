// An opened field: its most frequent values, and what can be made of it.
import type { Field } from "../../api/search";
import { textOf } from "../../api/values";
import { percent, rounded } from "../../format/number";
import { piped } from "../../spl/pipeline";
import { quoteField } from "../../spl/quote";
import { useLoad } from "../../state/load";
import { go } from "../../state/place";
import { describe } from "../../ui/toast";
import { histogram } from "../loads";
import { columns, eventsText, isLive, narrow, queryOf, toggleColumn } from "../question";
import { type TopValue, topValues } from "./field_data";
import { FilterButtons } from "./filter_buttons";

const VALUES_SHOWN = 10;

function Actions({ field }: { field: Field }) {
  const name = quoteField(field.name);
  const count = field.name === "count" ? "events" : "count";
  const counting = count === "count" ? count : `count AS ${count}`;
  const isMeasure = ["integer", "float"].includes(field.type) && field.distinct > 20;
  const show = (commands: string) =>
    narrow(piped(eventsText.peek(), commands), { tab: "", chart: "", live: false });
  return (
    <div class="actions">
      <button type="button" onClick={() => show(`stats ${counting} by ${name} | sort -${count}`)}>
        Group by
      </button>
      <button
        type="button"
        onClick={() =>
          show(
            isMeasure ? `timechart avg(${name}), p95(${name})` : `timechart ${counting} by ${name}`,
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

export function FieldValues({ field }: { field: Field }) {
  const events = eventsText.value;
  const values = useLoad<TopValue[]>(
    (watcher) => topValues(events, field.name, { limit: VALUES_SHOWN }, watcher),
    [isLive.value ? events : queryOf(events)],
  );
  const found = values.data.value;
  const total = Math.max(
    histogram.data.value?.total ?? 0,
    ...(found ?? []).map(({ count }) => count),
  );
  return (
    <div class={values.busy.value ? "values stale" : "values"}>
      {values.error.value && <p class="error">{describe(values.error.value)}</p>}
      {found?.length === 0 && <p class="faint">No event has this field.</p>}
      {!found && values.busy.value && <p class="faint">Counting…</p>}
      {found?.map(({ value, count, isCut }) => (
        <div
          key={textOf(value)}
          class="value has-tools"
          title={`${textOf(value)}\n${rounded(count)} events`}
        >
          <span class="clip">{textOf(value).slice(0, 100) || "(empty)"}</span>
          <span class="faint number">{percent((100 * count) / total)}</span>
          <span class="tools">
            <FilterButtons
              by={{ field: field.name, value, isCut, among: found.map((each) => each.value) }}
            />
          </span>
          <i class="share" style={{ width: `${(100 * count) / total}%` }} />
        </div>
      ))}
      <Actions field={field} />
    </div>
  );
}
