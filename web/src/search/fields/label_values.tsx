// An opened field of a LogQL query: its most frequent values, and what LogQL can make of it.

import { type FieldWithValues, loadFieldValues } from "../../api/search";
import { textOf } from "../../api/values";
import { counted, percent } from "../../format/number";
import { isLabel } from "../../spl/logql";
import { useLoad } from "../../state/load";
import { go } from "../../state/place";
import { ClippedName } from "../../ui/clipped_name";
import { Failure } from "../../ui/failure";
import { columns, eventsText, isLive, narrow, queryOf, range, toggleColumn } from "../question";
import { FilterButtons } from "./filter_buttons";

const VALUES_SHOWN = 10;
const POINTS = 60;

function chart(label: string) {
  const { from, to } = range.peek();
  const minutes = Math.ceil((to - from) / POINTS / 60_000);
  narrow(`sum by (${label}) (count_over_time(${eventsText.peek()} [${minutes}m]))`, {
    tab: "",
    chart: "",
    live: false,
  });
}

export function LabelValues({ name }: { name: string }) {
  const query = queryOf(eventsText.value);
  const load = useLoad<{ fields: FieldWithValues[] }>(
    ({ signal }) => loadFieldValues({ ...query, prefix: name, top: VALUES_SHOWN }, signal),
    [isLive.value ? query.q : query],
  );
  const field = load.data.value?.fields.find((each) => each.name === name);
  const more = field ? field.distinct - field.top_values.length : 0;
  return (
    <div class={load.busy.value ? "values stale" : "values"}>
      <Failure of={[load]} />
      {load.data.value && !field && <p class="faint">No event has this label.</p>}
      {field?.top_values.map(({ value, count }) => (
        <div key={textOf(value)} class="value has-tools" title={textOf(value)}>
          <ClippedName name={textOf(value).slice(0, 100) || "(empty)"} />
          <span class="faint number">{percent((100 * count) / field.count)}</span>
          <span class="tools">
            <FilterButtons by={{ field: name, value }} />
          </span>
        </div>
      ))}
      {more > 0 && <p class="faint">{counted(more, "more value")}</p>}
      <div class="actions">
        {isLabel(name) && (
          <button type="button" onClick={() => chart(name)}>
            Chart
          </button>
        )}
        <button type="button" onClick={() => go({ by: name })}>
          Colour
        </button>
        <button
          type="button"
          aria-pressed={columns.value.includes(name)}
          onClick={() => toggleColumn(name)}
        >
          Column
        </button>
      </div>
    </div>
  );
}
