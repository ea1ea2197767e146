// Why a split chart is empty: its measure and its split are fields of different events.
import { cell, numberOf } from "../../api/values";
import { type Recipe, withRecipe } from "../../spl/chart_recipe";
import { rankedFields } from "../fields/field_data";
import { answer } from "../loads";
import { narrow, text } from "../question";
import type { Table } from "./shape";

export function lacksPairs(recipe: Recipe, table: Table): boolean {
  const { aggregates, field, conversion, split, overTime } = recipe;
  const measured = rankedFields.value.find(({ name }) => name === field);
  // Text has no average, whatever the split.
  const hasValues = aggregates === "dc" || conversion || measured?.type !== "string";
  if (!split || !measured || !hasValues || answer.meta.value.partial) return false;
  const empty = aggregates === "dc" ? [null, 0] : [null];
  const columns = table.columns.slice(1).filter((name) => !/(^|: )NULL$/.test(name));
  return table.rows
    .filter((row) => overTime || cell(row, split) !== null)
    .every((row) => columns.every((name) => empty.includes(numberOf(cell(row, name)))));
}

export const NoPairs = ({ recipe }: { recipe: Recipe }) => (
  <div class="placeholder">
    <h2>
      No event has both {recipe.field} and {recipe.split}
    </h2>
    <div class="actions">
      <button
        type="button"
        onClick={() => narrow(withRecipe(text.peek(), { ...recipe, split: "" }))}
      >
        Remove the split
      </button>
    </div>
  </div>
);
