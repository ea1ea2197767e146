// What a panel says about its numbers: thresholds, their course and their change.
import type { PanelSpec, Thresholds } from "../api/dashboards";
import type { Mark } from "../chart/series";
import { rounded } from "../format/number";
import { groupingOf } from "../spl/grouping";
import { stagesOf } from "../spl/pipeline";

export const takesThresholds = ({ type = "stat" }: PanelSpec) =>
  !["table", "events", "text"].includes(type);
export const mayBeStat = ({ type = "stat" }: PanelSpec) => type === "stat";

/** The worst first. */
export const marksOf = ({ warn, critical }: Thresholds = {}): Mark[] => [
  ...(critical === undefined
    ? []
    : [{ name: "critical", colour: "--chart-error", value: critical }]),
  ...(warn === undefined ? [] : [{ name: "warning", colour: "--chart-warn", value: warn }]),
];

export const reachedMark = (thresholds: Thresholds | undefined, number: number) =>
  marksOf(thresholds).find(({ value }) => (thresholds?.below ? number <= value : number >= value));

/** The panel's numbers over time. Null unless it wants them and they can be computed. */
export function sparklineQuery({ query = "", sparkline }: PanelSpec): string | null {
  if (!sparkline || groupingOf(query)?.keys.length !== 0) return null;
  const stages = stagesOf(query);
  const [stats, ...later] = stages.slice(stages.findIndex(({ command }) => command === "stats"));
  const word = stats?.tokens[0];
  // These would drop the time.
  const kept = later.filter(({ command }) => command !== "table" && command !== "fields");
  if (
    stats?.command !== "stats" ||
    !word ||
    kept.some(({ command }) => !/^(eval|rename|fillnull)$/.test(command))
  )
    return null;
  return [
    `${query.slice(0, word.from)}timechart fixedrange=true partial=false${query.slice(word.to, stats.tokens.at(-1)?.to)}`,
    ...kept.map(({ tokens }) => query.slice(tokens[0]?.from, tokens.at(-1)?.to)),
  ].join(" | ");
}

export function changeText(value: number, before: number, format = rounded): string {
  if (value === before) return "No change";
  const share = before === 0 ? "" : ` ${rounded(Math.abs((100 * (value - before)) / before))}%`;
  return `${value > before ? "Up" : "Down"}${share} from ${format(before)}`;
}
