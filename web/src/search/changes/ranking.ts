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
const GONE_EVENTS_MIN = 30;
const VALUE_EVENTS_MIN = 3;
const STANDARD_ERRORS_MIN = 3;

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

/** Numbers of events. */
export interface Sizes {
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

/** The z-test for two proportions. */
function isBeyondChance({ selected, others }: Difference, sizes: Sizes): boolean {
  if (sizes.selected === 0 || sizes.others === 0) return sizes.selected === 0;
  const counts = [(selected * sizes.selected) / 100, (others * sizes.others) / 100] as const;
  const share = (counts[0] + counts[1]) / (sizes.selected + sizes.others);
  const error = 100 * Math.sqrt(share * (1 - share) * (1 / sizes.selected + 1 / sizes.others));
  return (
    Math.round(Math.max(...counts)) >= VALUE_EVENTS_MIN &&
    Math.abs(selected - others) >= STANDARD_ERRORS_MIN * error
  );
}

/** Without `sizes`, shares are taken at their word. */
export function rankDifferences(rows: Row[], isOfTime: boolean, sizes?: Sizes): FieldDifferences[] {
  const goneFrom = Math.max(GONE_SHARE_MIN, (100 * GONE_EVENTS_MIN) / (sizes?.others ?? Infinity));
  const ranked = rows
    .map((row) => ({
      field: textOf(cell(row, "field")).replace(/^#(?=_source$|_index$)/, ""),
      value: cell(row, "value"),
      isCut: cutFields(row).length > 0,
      isGone: isOfTime && row.selected === 0 && (numberOf(row.others) ?? 0) >= goneFrom,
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
    .filter((each) => !sizes || isBeyondChance(each, sizes))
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
