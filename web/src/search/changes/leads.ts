// The rows of `spotlight` without a condition, and the words that the page has for them.
import { cell, numberOf, type Row, textOf } from "../../api/values";
import { counted, percent, rounded } from "../../format/number";

/** The most that the engine returns: five onsets, with 20 leads for the first and 5 for the others. */
export const LEAD_ROWS = 45;
/** Stands for a duration within the text, which no query can name. */
export const MESSAGE_DURATION = "duration_ms(message)";

const ONSETS: Record<string, { title: string; counts: string }> = {
  errors: { title: "Errors rose", counts: "errors" },
  warnings: { title: "Warnings rose", counts: "warnings" },
  latency: { title: "Latency rose", counts: "slow events" },
  volume: { title: "Volume rose", counts: "events" },
  silence: { title: "Volume fell", counts: "events" },
};

function leadOf(row: Row, end?: number) {
  const text = (name: string) => textOf(cell(row, name));
  const number = (name: string) => numberOf(cell(row, name)) ?? 0;
  return {
    kind: text("kind"),
    time: Date.parse(text("time")),
    /** NaN if it has not ended. */
    until: Date.parse(text("until")) || (end ?? NaN),
    /** The events after `until` were not read. */
    isCut: end !== undefined && !text("until"),
    service: text("service"),
    /** How many others share it. */
    otherServices: Math.max(0, number("services") - 1),
    field: text("field"),
    value: cell(row, "value"),
    before: number("before"),
    after: number("after"),
    count: number("count"),
    sample: text("sample"),
    details: text("details"),
    host: text("host"),
    /** The number of its onset. Weak leads have none, and are listed with the first. */
    group: number("onset") || 1,
    isWeak: cell(row, "weak") === true,
  };
}
export type Lead = ReturnType<typeof leadOf>;

export interface Findings {
  /** Current ones first. */
  onsets: Lead[];
  /** The first of them. */
  onset?: Lead;
  leads: Lead[];
}

/** `end`: that of a selection, if later events were left out. */
export function findingsOf(rows: Row[], end?: number): Findings {
  const all = rows.map((row) => leadOf(row, end));
  const onsets = all.filter(({ kind }) => kind in ONSETS);
  return { onsets, onset: onsets[0], leads: all.filter((each) => !onsets.includes(each)) };
}

export function titleOf({ kind, service, otherServices, value }: Lead): string {
  const subject = value === null ? "" : ` for ${textOf(value)}`;
  const others = otherServices > 0 ? ` and ${counted(otherServices, "other service")}` : "";
  return `${ONSETS[kind]?.title}${subject}${service && ` in ${service}`}${others}`;
}

/** A rise in all errors of one service. */
export const isOfErrors = ({ field }: Lead) => field === "_error";

export function figuresOf(lead: Lead): string {
  const { kind, before, after, count } = lead;
  const change = `${rounded(before)} → ${rounded(after)}`;
  switch (kind) {
    case "rare":
      if (before === 0) return "first time";
      return `seen ${before === 1 ? "once" : counted(before, "time")} before`;
    case "new":
      return counted(count, "event");
    case "focus":
      return `${percent(before)} → ${percent(after)} affected`;
    case "higher":
    case "lower":
      return change;
    default:
      return `${change} ${ONSETS[kind]?.counts ?? (isOfErrors(lead) ? "errors" : "events")} a minute`;
  }
}
