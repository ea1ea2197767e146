// Which fields set the selected events apart from the rest.
import { cell, cutFields, numberOf, type Row, textOf, type Value } from "../../api/values";

const LEADS_MAX = 4;
const LESS_FREQUENT_MAX = 2;
/** In percentage points. Smaller differences are noise, unless they are a multiple, and of a text. */
const DIFFERENCE_MIN = 1;
/** 32 % against 31 % is noise, too. */
const FACTOR_MIN = 1.1;
/** Shares add up, so whatever grows makes all other values a little rarer. */
const FALL_FACTOR_MIN = 1.3;
/** In percent. A rarer value may be absent by chance. */
const GONE_SHARE_MIN = 5;

/** `spotlight` passes over fields that begin with _. */
export const WITH_LABELS = "eval `#_source`=_source, `#_index`=_index";

export interface Difference {
  value: Value;
  isCut: boolean;
  /** A common value that the selected time lacks, such as a host that fell silent. */
  isGone: boolean;
  /** Shares in percent. */
  selected: number;
  others: number;
}

export interface FieldDifferences {
  field: string;
  values: Difference[];
}

const isLead = ({ selected, others, isGone }: Difference) => selected > others || isGone;

/** Jeffreys divergence: from 0 to 5 % says more than from 30 to 35 %. What grew or is gone comes first. */
function weight(difference: Difference): number {
  const { selected, others } = difference;
  const divergence = (selected - others) * Math.log((selected + 0.1) / (others + 0.1));
  return isLead(difference) ? divergence : 0.02 * divergence;
}

export function rankDifferences(rows: Row[], isOfTime: boolean): FieldDifferences[] {
  const ranked = rows
    .map((row) => ({
      field: textOf(cell(row, "field")).replace(/^#(?=_source$|_index$)/, ""),
      value: cell(row, "value"),
      isCut: cutFields(row).length > 0,
      isGone: isOfTime && row.selected === 0 && (numberOf(row.others) ?? 0) >= GONE_SHARE_MIN,
      selected: numberOf(row.selected) ?? 0,
      others: numberOf(row.others) ?? 0,
    }))
    .filter(
      ({ value, selected, others }) =>
        Math.abs(selected - others) >=
        (numberOf(value) !== null || (selected < 5 * others && others < 5 * selected)
          ? DIFFERENCE_MIN
          : 0.2),
    )
    .filter(
      ({ selected, others }) =>
        selected >= FACTOR_MIN * others || others >= FALL_FACTOR_MIN * selected,
    )
    .sort((a, b) => weight(b) - weight(a));
  const fields = new Map<string, Difference[]>();
  for (const { field, ...difference } of ranked)
    fields.set(field, [...(fields.get(field) ?? []), difference]);
  return [...fields].map(([field, all]) => ({
    field,
    values: [
      ...all.filter(isLead).slice(0, LEADS_MAX),
      ...all.filter((each) => !isLead(each)).slice(0, LESS_FREQUENT_MAX),
    ],
  }));
}
