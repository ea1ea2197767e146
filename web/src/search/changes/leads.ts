// The rows of `spotlight` without a condition, and the words that the page has for them.
import { cell, numberOf, type Row, textOf } from "../../api/values";
import { counted, percent, rounded } from "../../format/number";

/** The most leads that the engine returns, and the onset. */
export const LEAD_ROWS = 21;
/** Stands for a duration within the text, which no query can name. */
export const MESSAGE_DURATION = "duration_ms(message)";

const ONSETS: Record<string, { title: string; counts: string }> = {
  errors: { title: "Errors rose", counts: "errors" },
  warnings: { title: "Warnings rose", counts: "warnings" },
  latency: { title: "Latency rose", counts: "slow events" },
  volume: { title: "Volume rose", counts: "events" },
  silence: { title: "Volume fell", counts: "events" },
};

function leadOf(row: Row) {
  const text = (name: string) => textOf(cell(row, name));
  const number = (name: string) => numberOf(cell(row, name)) ?? 0;
  return {
    kind: text("kind"),
    time: Date.parse(text("time")),
    /** NaN if it has not ended. */
    until: Date.parse(text("until")),
    service: text("service"),
    field: text("field"),
    value: cell(row, "value"),
    before: number("before"),
    after: number("after"),
    count: number("count"),
    sample: text("sample"),
    details: text("details"),
    host: text("host"),
  };
}
export type Lead = ReturnType<typeof leadOf>;

export interface Findings {
  onset?: Lead;
  leads: Lead[];
}

export function findingsOf(rows: Row[]): Findings {
  const all = rows.map(leadOf);
  const onset = all.find(({ kind }) => kind in ONSETS);
  return { onset, leads: all.filter((each) => each !== onset) };
}

export function titleOf({ kind, service, value }: Lead): string {
  if (value !== null) return `${ONSETS[kind]?.title} for ${textOf(value)}`;
  return `${ONSETS[kind]?.title}${service && ` in ${service}`}`;
}

export function figuresOf({ kind, before, after, count }: Lead): string {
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
      return `${change} in ${counted(count, "event")}`;
    default:
      return `${change} ${ONSETS[kind]?.counts ?? "events"} a minute`;
  }
}
