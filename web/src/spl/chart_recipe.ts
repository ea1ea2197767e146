// The choices of the chart builder, as a query and back. The query is their only store.
import { comparisonOf, groupingOf } from "./grouping";
import {
  leadingStages,
  listQuery,
  listsAllMatches,
  matchesQuery,
  piped,
  stagesOf,
} from "./pipeline";
import { quoteField } from "./quote";

export interface Recipe {
  /** One, or several with commas between them. */
  aggregates: string;
  /** What they measure. Empty for a count of events. */
  field: string;
  /** The function that makes numbers of it, if it has units. */
  conversion: string;
  split: string;
  overTime: boolean;
  span: string;
  /** How far back the earlier series lie. Empty for none. */
  shift: string;
}

export const COUNT_OVER_TIME: Recipe = {
  aggregates: "count",
  field: "",
  conversion: "",
  split: "",
  overTime: true,
  span: "",
  shift: "",
};

/** In place of whatever the query computes from its events. */
export function withRecipe(query: string, recipe: Recipe) {
  const { aggregates, field, conversion, split, overTime, span, shift } = recipe;
  const value = conversion ? `${conversion}(${quoteField(field)})` : quoteField(field);
  const count = split === "count" ? "events" : "count";
  const calls = field
    ? aggregates.split(",").map((name) => `${name}(${value})`)
    : [count === "count" ? count : `count AS ${count}`];
  const measures = calls.join(", ") + (split && ` by ${quoteField(split)}`);
  const list = listQuery(query);
  return piped(
    listsAllMatches(list) ? matchesQuery(list) : list,
    overTime
      ? `timechart ${span && `span=${span} `}${measures}${shift && ` | compare ${shift}`}`
      : `stats ${measures}${split && ` | sort -${field ? calls[0] : count}`}`,
  );
}

/** Earlier versions wrote `usenull=false`, which hid the events without the field. */
const computing = (query: string) =>
  stagesOf(query)
    .slice(leadingStages(query).length)
    .map(({ tokens }) =>
      tokens
        .map(({ text }) => text)
        .join(" ")
        .replace("usenull = false ", ""),
    );

/** Null if the query says more than a recipe can, which a change would lose. */
export function recipeOf(query: string): Recipe | null {
  const grouping = groupingOf(query);
  if (!grouping) return null;
  const typed = computing(query);
  const [first = ""] = typed;
  if (!/^(stats|timechart) /.test(first)) return null;
  const overTime = first.startsWith("timechart");
  const recipe = {
    aggregates: grouping.measures.map(({ aggregate }) => aggregate).join(),
    field: grouping.measures[0]?.field ?? "",
    conversion: grouping.measures[0]?.conversion ?? "",
    split: (overTime ? grouping.pivot : grouping.keys[0])?.field ?? "",
    overTime,
    span: /^timechart span = (\w+)/.exec(first)?.[1] ?? "",
    shift: (overTime && comparisonOf(query)?.shift) || "",
  };
  const written = computing(withRecipe(query, recipe));
  return typed.every((stage, i) => stage === written[i]) ? recipe : null;
}
