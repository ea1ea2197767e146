// The rows of `spotlight rank=true`, as the groups that the page shows as cards.
import { cell, cutFields, numberOf, type Row, textOf, type Value } from "../../api/values";

/** The field that holds the messages, if the values of this one are their patterns. */
export const messagesOf = (field: string) => /^template\((\w+)\)$/.exec(field)?.[1];

export interface Difference {
  field: string;
  value: Value;
  isCut: boolean;
  /** A value that the selected time lacks, such as a host that fell silent. */
  isGone: boolean;
  /** Shares in percent. */
  selected: number;
  others: number;
}

/** Values of one field, or values of several fields that the same events have. */
export interface Group {
  fields: string[];
  values: Difference[];
}

/** `summarised`: fields whose median says more than their single values. */
export function groupsOf(rows: Row[], isOfTime: boolean, summarised: string[]): Group[] {
  const groups = new Map<string, Difference[]>();
  for (const row of rows) {
    const field = textOf(cell(row, "field"));
    if (summarised.includes(field)) continue;
    const [selected, others] = [numberOf(row.selected) ?? 0, numberOf(row.others) ?? 0];
    const key = textOf(cell(row, "group"));
    groups.set(key, [
      ...(groups.get(key) ?? []),
      {
        field,
        value: cell(row, "value"),
        isCut: cutFields(row).length > 0,
        // The engine leaves out values that may be absent by chance.
        isGone: isOfTime && selected === 0,
        selected,
        others,
      },
    ]);
  }
  return [...groups.values()].map((values) => ({
    fields: [...new Set(values.map(({ field }) => field))],
    values,
  }));
}
