// Chooses a chart's measure, split and type by mouse. Each choice rewrites the query above it.
import type { Field } from "../../api/search";
import { type Recipe, withRecipe } from "../../spl/chart_recipe";
import type { Place } from "../../state/address";
import { isMeasure, rankedFields } from "../fields/field_data";
import { narrow, text } from "../question";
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

const isNumber = ({ type }: Field) => type === "integer" || type === "float";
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

export function ChartBuilder({ recipe }: { recipe: Recipe }) {
  const all = rankedFields.value;
  const numbers = all.filter(isNumber);
  const fieldsFor = (aggregates: string) => (aggregates === "dc" ? all : numbers);
  const change = (changes: Partial<Recipe>, view: Partial<Place> = {}) =>
    narrow(withRecipe(text.peek(), { ...recipe, ...changes }), view);
  const measure = (aggregates: string) => {
    const fitting = aggregates === "count" ? [] : fieldsFor(aggregates);
    const field =
      fitting.find(({ name }) => name === recipe.field) ?? fitting.find(isMeasure) ?? fitting[0];
    change({ aggregates, field: field?.name ?? "" });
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
          onChange={(field) => change({ field })}
        />
      )}
      <Choice
        label="Split by"
        value={recipe.split}
        options={[["", "Nothing"], ...namesOf(all)]}
        onChange={(split) => change({ split })}
      />
      {recipe.overTime && (
        <Choice
          label="Interval"
          value={recipe.span}
          options={[["", "Automatic"], ...SPANS.map((span) => [span])]}
          onChange={(span) => change({ span })}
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
