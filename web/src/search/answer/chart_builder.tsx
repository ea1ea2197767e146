// Chooses a chart's measure, split, comparison and type by mouse. Each choice rewrites the query above it.
import type { Field } from "../../api/search";
import { DAY_MS, spanMs } from "../../format/time";
import { type Recipe, withRecipe } from "../../spl/chart_recipe";
import type { Place } from "../../state/address";
import { isMeasure, rankedFields } from "../fields/field_data";
import { isAllTime, narrow, range, text } from "../question";
import { drawing } from "./drawing";
import { shiftFor, shiftMs } from "./earlier";
import { KindButtons } from "./series_chart";

const OF_ANY_FIELD = Object.entries({ count: "Count", dc: "Distinct values" });
const OF_NUMBERS = Object.entries({
  avg: "Average",
  median: "Median",
  p95: "95th percentile",
  p99: "99th percentile",
  "avg,p95": "Average and 95th",
  min: "Minimum",
  max: "Maximum",
  sum: "Sum",
});
const SPANS = ["10s", "1m", "5m", "30m", "1h", "1d"];

const DURATION_NAME =
  /duration|latency|elapsed|took|(^|[._])([mun]s|secs?|seconds)$|(request|response)[._]?time/i;

const isNumber = ({ type, conversion }: Field) =>
  type === "integer" || type === "float" || conversion !== undefined;
const isDuration = ({ name, conversion }: Field) =>
  conversion === "toseconds" || DURATION_NAME.test(name);
const namesOf = (fields: Field[]) => fields.map(({ name }) => [name]);

interface ChoiceProps {
  label: string;
  value: string;
  /** Each a value, and its label if that differs. */
  options: string[][];
  onChange: (value: string) => void;
}

const Choice = ({ label, value, options, onChange }: ChoiceProps) => (
  <label>
    {label}{" "}
    <select value={value} onChange={({ currentTarget }) => onChange(currentTarget.value)}>
      {(options.some(([each]) => each === value) ? options : [...options, [value]]).map(
        ([each, name]) => (
          <option key={each} value={each}>
            {name ?? each}
          </option>
        ),
      )}
    </select>
  </label>
);

/** Nothing lies before all time. */
function shiftOptions(chosen: string): string[][] {
  const shape = drawing.value?.shape;
  const stepMs = shape?.kind === "time" ? shape.data.stepMs : 1000;
  const { from, to } = range.value;
  const previous = shiftFor(to - from, stepMs);
  const names = new Map([["", "Nothing"]]);
  if (!isAllTime.value) names.set(previous, "Previous period");
  for (const shift of [shiftFor(DAY_MS, stepMs), shiftFor(7 * DAY_MS, stepMs), chosen])
    if (!names.has(shift)) names.set(shift, `${shift} earlier`);
  return [...names];
}

export function ChartBuilder({ recipe }: { recipe: Recipe }) {
  const all = rankedFields.value;
  const numbers = all.filter(isNumber);
  const fieldsFor = (aggregates: string) => (aggregates === "dc" ? all : numbers);
  const change = (changes: Partial<Recipe>, view: Partial<Place> = {}) =>
    narrow(withRecipe(text.peek(), { ...recipe, ...changes }), view);
  const measuring = (aggregates: string, field?: Field) => ({
    aggregates,
    field: field?.name ?? "",
    conversion: (aggregates !== "dc" && field?.conversion) || "",
  });
  const measure = (aggregates: string) => {
    const fitting = aggregates === "count" ? [] : fieldsFor(aggregates);
    const field =
      fitting.find(({ name }) => name === recipe.field) ??
      (["sum", "dc"].includes(aggregates) ? undefined : fitting.find(isDuration)) ??
      fitting.find((each) => isMeasure(each) || each.conversion) ??
      fitting[0];
    change(measuring(aggregates, field));
  };
  const chooseSpan = (span: string) => {
    const stepMs = spanMs(span);
    const ms = shiftMs(recipe.shift);
    change({ span, shift: stepMs && ms ? shiftFor(ms, stepMs) : recipe.shift });
  };
  return (
    <div class="toolbar builder">
      <Choice
        label="Measure"
        value={recipe.aggregates}
        options={[...OF_ANY_FIELD, ...(numbers.length > 0 ? OF_NUMBERS : [])]}
        onChange={measure}
      />
      {recipe.field && (
        <Choice
          label="of"
          value={recipe.field}
          options={namesOf(fieldsFor(recipe.aggregates))}
          onChange={(chosen) =>
            change(
              measuring(
                recipe.aggregates,
                all.find(({ name }) => name === chosen),
              ),
            )
          }
        />
      )}
      <Choice
        label="Split by"
        value={recipe.split}
        options={[
          ["", "Nothing"],
          ...[...new Set(["_service", ...namesOf(all).flat()])].map((name) => [name]),
        ]}
        onChange={(split) => change({ split })}
      />
      {recipe.overTime && (
        <Choice
          label="Interval"
          value={recipe.span}
          options={[["", "Automatic"], ...SPANS.map((span) => [span])]}
          onChange={chooseSpan}
        />
      )}
      {recipe.overTime && (
        <Choice
          label="Compare with"
          value={recipe.shift}
          options={shiftOptions(recipe.shift)}
          onChange={(shift) => change({ shift })}
        />
      )}
      <span class="kinds">
        <KindButtons
          instead={recipe.overTime ? undefined : (chart) => change({ overTime: true }, { chart })}
        />
        <button
          type="button"
          class="quiet"
          aria-pressed={!recipe.overTime}
          onClick={() => change({ overTime: false })}
        >
          Totals
        </button>
      </span>
    </div>
  );
}
