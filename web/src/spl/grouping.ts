// What a query groups by and what it measures, so that a result can lead back to its events.
import type { Token } from "./lexer";
import { endOf, givesEvents, type Stage, stagesOf } from "./pipeline";
import { unquote } from "./quote";

export interface Key {
  /** Of its column in the result. */
  name: string;
  field: string;
  /** Makes `field`, where the events don't have it. */
  command?: string;
}

export interface Measure {
  name: string;
  aggregate: string;
  /** The only field that it reads. */
  field?: string;
  /** `toseconds` or `tobytes`, around that field. */
  conversion?: string;
  /** What a `count` counts. */
  condition?: string;
}

export interface Grouping {
  /** The query up to the command that groups. */
  events: string;
  keys: Key[];
  /** The key whose values have become columns. */
  pivot?: Key;
  /** The columns for missing and remaining values, if renamed. Null if turned off. */
  nullName?: string | null;
  otherName?: string | null;
  measures: Measure[];
  /** No later command has computed anything. */
  isPlain: boolean;
}

const GROUPING = ["stats", "timechart", "chart", "top", "rare"];
const SELECTING = "sort head limit tail reverse where search dedup fields table rename".split(" ");
const COMPUTING = "eval eventstats streamstats accum delta addtotals compare fillnull".split(" ");

const isWord = (token: Token | undefined, word: string) =>
  token?.depth === 0 && token.text.toLowerCase() === word;

/** One item of a list such as `avg(ms) AS mean, count` or `host span=5m status`. */
interface Item {
  tokens: Token[];
  alias?: string;
  options: Record<string, string>;
}

function itemsOf(tokens: Token[]): Item[] {
  const items: Item[] = [];
  for (let at = 0; at < tokens.length; at += 1) {
    const [token, next, last] = [tokens[at], tokens[at + 1], items.at(-1)];
    if (!token || isWord(token, ",")) continue;
    if (isWord(next, "=")) {
      if (last) last.options[token.text.toLowerCase()] = tokens[at + 2]?.text ?? "";
      at += 2;
    } else if (isWord(token, "as") && last) {
      last.alias = unquote(next?.text ?? "");
      at += 1;
    } else if (token.depth > 0 || /^[()]$/.test(token.text)) last?.tokens.push(token);
    else items.push({ tokens: [token], options: {} });
  }
  return items;
}

const sourceOf = (query: string, tokens: Token[]) =>
  query.slice(tokens[0]?.from ?? 0, tokens.at(-1)?.to ?? 0);
const columnOf = ({ tokens, alias }: Item) =>
  alias ?? tokens.map(({ text }) => (text[0] === "`" ? unquote(text) : text)).join("");

function keyOf(query: string, item: Item, at: number): Key {
  const source = sourceOf(query, item.tokens);
  const made = `_key${at + 1}`;
  const name = item.tokens.length === 1 ? (item.alias ?? unquote(source)) : columnOf(item);
  if (item.tokens.length > 1) return { name, field: made, command: `eval ${made}=${source}` };
  if (item.options.span && name !== "_time")
    return { name, field: made, command: `bin ${source} span=${item.options.span} AS ${made}` };
  return { name, field: unquote(source) };
}

function measureOf(query: string, item: Item): Measure {
  const aggregate = item.tokens[0]?.text.toLowerCase() ?? "";
  let inner = item.tokens.slice(2, -1);
  if (inner[0]?.text === "eval") inner = inner.slice(2, -1);
  const measure = { name: columnOf(item).replace(/^count\(\*?\)$/, "count"), aggregate };
  const source = sourceOf(query, inner);
  const [, conversion, name = source] = /^(toseconds|tobytes)\((.*)\)$/.exec(source) ?? [];
  if (/^([A-Za-z_][\w.]*|`[^`]+`)$/.test(name))
    return { ...measure, field: unquote(name), ...(conversion && { conversion }) };
  const isCondition = aggregate === "count" && inner.some(({ kind }) => kind === "operator");
  // A call such as if(a=1, b, null()) compares, but is no condition.
  return isCondition && !/^(if|case)\b/i.test(source) ? { ...measure, condition: source } : measure;
}

function partsOf(query: string, { command, tokens }: Stage): Omit<Grouping, "events" | "isPlain"> {
  const isSplit = (token: Token) => isWord(token, "by") || isWord(token, "over");
  const split = tokens.findIndex(isSplit);
  const head = itemsOf(tokens.slice(1, split < 0 ? undefined : split));
  const tail = split < 0 ? [] : itemsOf(tokens.slice(split).filter((token) => !isSplit(token)));
  const keysOf = (items: Item[]) => items.map((item, at) => keyOf(query, item, at));
  if (command === "top" || command === "rare") {
    const fields = head.filter((item) => item.tokens[0]?.kind !== "number");
    return {
      keys: keysOf([...tail, ...fields]),
      measures: [{ name: "count", aggregate: "count" }],
    };
  }
  const measures = head.map((item) => measureOf(query, item));
  const keys = keysOf(tail);
  if (command === "timechart") keys.unshift({ name: "_time", field: "_time" });
  const isLong = tokens.some(({ text }, i) => text === "format" && tokens[i + 2]?.text === "long");
  if (command === "stats" || isLong) return { keys, measures };
  const option = (name: string) => {
    const at = tokens.findIndex((token, i) => isWord(token, name) && isWord(tokens[i + 1], "="));
    return at < 0 ? "" : unquote(tokens[at + 2]?.text ?? "");
  };
  const special = (kind: string) =>
    /^(f|false|0)$/i.test(option(`use${kind}`)) ? null : option(`${kind}str`);
  const [nullName, otherName] = [special("null"), special("other")];
  return {
    keys: keys.slice(0, 1),
    pivot: keys[1],
    measures,
    ...(nullName !== "" && { nullName }),
    ...(otherName !== "" && { otherName }),
  };
}

/** Null unless the rows of the result are still the groups of its first grouping command. */
export function groupingOf(query: string): Grouping | null {
  const stages = stagesOf(query);
  const at = stages.findIndex(({ command }) => GROUPING.includes(command));
  const events = query.slice(0, endOf(stages.slice(0, Math.max(0, at)))) || "*";
  const stage = stages[at];
  if (!stage || !givesEvents(events)) return null;
  const grouping = { ...partsOf(query, stage), events, isPlain: true };
  for (const { command, tokens } of stages.slice(at + 1)) {
    if (command === "rename") {
      const renamed = new Map(
        itemsOf(tokens.slice(1)).map((item) => [
          columnOf({ ...item, alias: undefined }),
          item.alias,
        ]),
      );
      for (const column of [...grouping.keys, ...grouping.measures])
        column.name = renamed.get(column.name) ?? column.name;
    }
    if (SELECTING.includes(command)) continue;
    const changesKey = tokens.some(
      ({ text }, i) =>
        isWord(tokens[i + 1], "=") && grouping.keys.some(({ name }) => name === unquote(text)),
    );
    if (!COMPUTING.includes(command) || changesKey) return null;
    grouping.isPlain = false;
  }
  return grouping;
}

/** A query that ends in `compare`: what precedes it, and how far back it looks, as written. */
export function comparisonOf(query: string): { compared: string; shift: string } | null {
  const stages = stagesOf(query);
  const last = stages.at(-1);
  if (last?.command !== "compare") return null;
  const [shift] = /(\d+[a-z]+)+/.exec(sourceOf(query, last.tokens)) ?? [];
  return shift ? { compared: query.slice(0, endOf(stages.slice(0, -1))), shift } : null;
}

const KEEPS_UNIT = /^(avg|mean|median|min|max|sum|range|stdevp?|p(erc)?[\d.]+)$/;

/** The unit of all its numbers, if conversions tell it. */
export function unitOf(query: string): string | undefined {
  const grouping = groupingOf(comparisonOf(query)?.compared ?? query);
  const allAre = (wanted: string) =>
    grouping?.isPlain &&
    grouping.measures.every(
      (each) => each.conversion === wanted && KEEPS_UNIT.test(each.aggregate),
    );
  return allAre("toseconds") ? "s" : allAre("tobytes") ? "bytes" : undefined;
}

/** Whether its series are parts of one whole. Averages, percentiles and different measures are not. */
export const addsUp = (grouping: Grouping | null) =>
  grouping?.isPlain === true &&
  grouping.measures.length === 1 &&
  ["count", "sum"].includes(grouping.measures[0]?.aggregate ?? "");
