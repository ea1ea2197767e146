// A rule's query as the form shows it: a search, and a condition on what it finds.

import { tokenize } from "../spl/lexer";
import {
  givesEvents,
  listsAllMatches,
  matchesQuery,
  onlyOrders,
  piped,
  stagesOf,
  withoutTimeOptions,
  withStages,
} from "../spl/pipeline";
import { quoteField, unquote } from "../spl/quote";
import { commandsLeftOut, cutsList, endOfRowWise } from "../spl/row_wise";

export interface Condition {
  query: string;
  /** `any`: each event or row that the query returns. */
  test: "any" | ">" | "<";
  /** What is compared, where the query computes its own rows. Otherwise events are counted. */
  column: string;
  threshold: string;
  /** Fields, separated by commas. */
  by: string;
}

export const ANY: Condition = { query: "", test: "any", column: "", threshold: "", by: "" };

/** Whether the server would check it event by event, and not over a window. */
export const isRowWise = (query: string) => endOfRowWise(query) === undefined;

export const isEventRule = ({ query, test }: Condition) => test === "any" && isRowWise(query);

export const isNumber = (threshold: string) => /^-?(\d+\.?\d*|\.\d+)$/.test(threshold.trim());

export function exprOf({ query, test, column, threshold, by }: Condition): string {
  const search = query.trim() || "*";
  if (test === "any") return search;
  // The server would take `ten` for a field. Without a threshold, it refuses the rule.
  const limit = isNumber(threshold) ? threshold.trim() : "";
  const compared = (name: string) => `where ${quoteField(name)} ${test} ${limit}`;
  if (!isRowWise(search)) return piped(search, compared(column));
  // A group without events has no row, so a count below a threshold can only be a total.
  const keys = test === ">" ? by.split(",").flatMap((name) => name.trim() || []) : [];
  const grouping = keys.length ? ` by ${keys.map(quoteField).join(", ")}` : "";
  return piped(search, `stats count${grouping} | ${compared("count")}`);
}

const THRESHOLD = /^(.*) \| where (\S+|`.*`) ([<>]) (-?[\d.]+)$/s;
const COUNT = /^(.*) \| stats count(?: by ([^|]+))?$/s;

/** The reverse of `exprOf`. A query that it would not write back unchanged stays whole. */
export function conditionOf(expr: string, by: string): Condition {
  const [, rows = "", column = "", test, threshold = ""] = THRESHOLD.exec(expr) ?? [];
  const whole = { ...ANY, query: expr, by };
  if (test !== ">" && test !== "<") return whole;
  const [, events, keys = ""] = COUNT.exec(rows) ?? [];
  const onRows: Condition = { query: rows, test, column: unquote(column), threshold, by };
  const onEvents = { ...onRows, query: events ?? "", by: keys };
  return [onEvents, onRows].find((each) => exprOf(each) === expr) ?? whole;
}

/** A rule has one window, so a chart over time becomes the same statistic over that window. */
function withoutTimechart(query: string): string {
  const tokens = tokenize(query).filter(({ command, depth }) => command === "timechart" && !depth);
  const cuts = tokens.flatMap(({ kind, from, to }, i) => {
    if (kind === "command") return [{ from, to, text: "stats" }];
    if (tokens[i + 1]?.text !== "=") return [];
    return [{ from: tokens[i - 1]?.to ?? from, to: tokens[i + 2]?.to ?? to, text: "" }];
  });
  return cuts.reduceRight(
    (rest, { from, to, text }) => rest.slice(0, from) + text + rest.slice(to),
    query,
  );
}

/** Without what only served the list on screen: its last `sort` and `head`, and a needless order. */
function withoutListing(query: string): string {
  const last = stagesOf(query).findLastIndex((stage) => !onlyOrders(stage) && !cutsList(stage));
  const all = withStages(query, (_, at) => at <= last);
  return listsAllMatches(all) ? matchesQuery(all) : all;
}

/** What "Alert on this" starts with. */
export function conditionForSearch(search: string): Condition {
  const query = withoutTimechart(withoutTimeOptions(search.trim()));
  if (givesEvents(query)) return { ...ANY, query: withoutListing(query) };
  const last = stagesOf(query).at(-1);
  const isStatistic = ["stats", "top", "rare"].includes(last?.command ?? "");
  return isStatistic ? { ...ANY, query, test: ">", threshold: "0" } : { ...ANY, query };
}

/** A sentence for each way in which `conditionForSearch` departs from the search. */
export function departuresFrom(search: string): string[] {
  const timeless = withoutTimeOptions(search.trim());
  const query = withoutTimechart(timeless);
  const leftOut = commandsLeftOut(query, conditionForSearch(search).query);
  return [
    timeless !== search.trim() && "The rule checks new events, not the search's time range.",
    query !== timeless && "The rule computes stats over its window in place of the timechart.",
    leftOut.length > 0 && `The rule checks every match, so it leaves out ${leftOut.join(" | ")}.`,
  ].flatMap((sentence) => sentence || []);
}
