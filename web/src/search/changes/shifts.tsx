// How many events each side of a comparison has, and the numbers whose usual value differs.
import { type Result, rowsOf, runQuery } from "../../api/search";
import { numberOf } from "../../api/values";
import { rounded } from "../../format/number";
import { piped } from "../../spl/pipeline";
import { quoteField } from "../../spl/quote";
import { useLoad } from "../../state/load";
import { isMeasure, rankedFields } from "../fields/field_data";
import { askedAt, queryOf } from "../question";
import { CardHeading } from "./card_heading";
import { compareAbove } from "./comparison";

const FIELDS_COMPARED = 20;
const EVENTS_MIN = 10;
/** The factor from which each has moved. The few events behind a p99 vary more by chance. */
const FACTOR_MIN: Record<string, number> = { median: 1.5, p95: 1.5, p99: 3 };
const MEASURES = Object.keys(FACTOR_MIN);

/** Numbers of events. */
export interface Sizes {
  selected: number;
  others: number;
}

interface Shift {
  field: string;
  values: { measure: string; selected: number; others: number }[];
}

/** 1 or more if a measure has moved. */
const strengthOf = ({ values }: Shift) =>
  Math.max(
    ...values.map(({ measure, selected, others }) =>
      selected === others
        ? 0
        : Math.max(selected, others) /
          Math.max(0, Math.min(selected, others)) /
          (FACTOR_MIN[measure] ?? 1),
    ),
  );

interface Summary {
  sizes: Sizes;
  shifts: Shift[];
}

function summaryOf(result: Result, fields: string[]): Summary {
  const [selected, others] = [1, 0].map((side) => rowsOf(result).find((row) => row._side === side));
  const shifts = fields.map((field, i) => ({
    field,
    values: MEASURES.flatMap((measure) => {
      const [a, b] = [selected, others].map((row) => numberOf(row?.[`${measure}_${i}`] ?? null));
      return a == null || b == null ? [] : [{ measure, selected: a, others: b }];
    }),
  }));
  const sizes = {
    selected: numberOf(selected?.count ?? null) ?? 0,
    others: numberOf(others?.count ?? null) ?? 0,
  };
  const isEnough = Math.min(sizes.selected, sizes.others) >= EVENTS_MIN;
  return {
    sizes,
    shifts: shifts
      .filter((each) => isEnough && strengthOf(each) >= 1)
      .sort((a, b) => strengthOf(b) - strengthOf(a)),
  };
}

export function useShifts(events: string, condition: string) {
  const fields = rankedFields.value
    .filter(isMeasure)
    .slice(0, FIELDS_COMPARED)
    .map(({ name }) => name);
  const measures = fields.flatMap((field, i) =>
    MEASURES.map((measure) => `${measure}(${quoteField(field)}) AS ${measure}_${i}`),
  );
  const commands = `eval _side=if(${condition}, 1, 0) | stats ${["count", ...measures].join(", ")} by _side`;
  const query = { ...queryOf(piped(events, commands)), limit: 2 };
  const load = useLoad<Summary>(
    async ({ signal }) => {
      const reply = await runQuery("shifts", query, { signal });
      return { ...reply, data: summaryOf(reply.data, fields) };
    },
    [query, askedAt.value],
  );
  const summary = load.isBehind.value ? undefined : load.data.value;
  return { shifts: summary?.shifts ?? [], sizes: summary?.sizes, load };
}

export function ShiftCard({ field, values }: Shift) {
  const largest = Math.max(...values.flatMap(({ selected, others }) => [selected, others])) || 1;
  const width = (value: number) => ({ width: `${Math.max(0, (100 * value) / largest)}%` });
  const highest = values.findLast(
    ({ measure, selected, others }) => selected > others * (FACTOR_MIN[measure] ?? 1),
  );
  const usual = Number(highest?.others.toPrecision(3));
  return (
    <section class="difference" aria-label={field}>
      <CardHeading title={field} />
      {values.map(({ measure, selected, others }) => (
        <div key={measure}>
          <span class="mono">{measure}</span>
          <span class="shares" aria-hidden="true">
            <i style={width(selected)} />
            <i style={width(others)} />
          </span>
          <span class="clip number">{rounded(selected)}</span>
          <span class="clip number faint">{rounded(others)}</span>
        </div>
      ))}
      {highest && (
        <button type="button" class="link" onClick={() => compareAbove({ field, value: usual })}>
          What do events above {rounded(usual)} have in common?
        </button>
      )}
    </section>
  );
}
