// A query as a row of commands: what it gives, and how a click changes it.
import { stringifyExact, textOf, type Value } from "../api/values";
import { hasTraits } from "./commands";
import { type Token, tokenize } from "./lexer";
import { quoteField, quotePieces, quoteString, quoteValue, unquote } from "./quote";

export interface Stage {
  command: string;
  /** Without the pipe before it, and without comments. Never empty. */
  tokens: Token[];
}

/** Of the main pipeline, which follows the named ones. */
export function stagesOf(query: string): Stage[] {
  let stages: Token[][] = [[]];
  for (const token of tokenize(query.replace(/;\s*$/, ""))) {
    if (token.depth === 0 && token.text === ";") stages = [[]];
    else if (token.depth === 0 && token.text === "|") stages.push([]);
    else if (token.kind !== "comment") stages.at(-1)?.push(token);
  }
  return stages.flatMap((tokens) => (tokens[0] ? [{ command: tokens[0].command, tokens }] : []));
}

/** The commands at the start that choose events and give them fields. */
export function leadingStages(query: string): Stage[] {
  const stages = stagesOf(query);
  const end = stages.findIndex((stage) => !choosesEvents(stage));
  return end < 0 ? stages : stages.slice(0, end);
}

export const endOf = (stages: Stage[]) => stages.at(-1)?.tokens.at(-1)?.to ?? 0;

/** The query whose rows are the events that this one looks at. */
export const eventsQuery = (query: string) => query.slice(0, endOf(leadingStages(query))) || "*";

/** With only the commands that `keep` picks. */
export function withStages(query: string, keep: (stage: Stage, at: number) => boolean): string {
  const pieces = stagesOf(query).map((stage, at, all) => {
    if (keep(stage, at)) return query.slice(endOf(all.slice(0, at)), endOf([stage]));
    return at > 0 ? "" : `${query.slice(0, stage.tokens[0]?.from).replace(/\|\s*$/, "")}*`;
  });
  return pieces.join("") || "*";
}

/** Up to the first command that `goesOn` refuses. */
export function startOf(query: string, goesOn: (stage: Stage) => boolean): string {
  const stages = stagesOf(query);
  const end = stages.findIndex((stage) => !goesOn(stage));
  return query.slice(0, endOf(end < 0 ? stages : stages.slice(0, end))) || "*";
}

/** `sort 5 f` and `sort limit=5 f` also drop rows. */
export const onlyOrders = ({ command, tokens }: Stage) =>
  /^(sort|order|reverse)$/.test(command) &&
  !/^[1-9]/.test(tokens[1]?.text ?? "") &&
  !tokens.some(({ text }) => text === "=");

const choosesEvents = ({ command }: Stage) => hasTraits(command, "row_wise", "keeps_events");

/** Like `eventsQuery`, but with the filters behind a sort. So it is not always a prefix. */
export const matchesQuery = (query: string) =>
  withStages(
    startOf(query, (stage) => choosesEvents(stage) || onlyOrders(stage)),
    choosesEvents,
  );

/** The part that still gives events, with its `dedup` or `head`. */
export const listQuery = (query: string) =>
  startOf(query, ({ command }) => hasTraits(command, "keeps_events"));

/** It has all events of `matchesQuery`, and no others. */
export const listsAllMatches = (query: string) =>
  stagesOf(query).every((stage) => choosesEvents(stage) || onlyOrders(stage));

export const piped = (query: string, commands: string) =>
  `${query.slice(0, endOf(stagesOf(query))) || "*"} | ${commands}`;

export const givesEvents = (query: string) =>
  stagesOf(query).every(({ command }) => hasTraits(command, "keeps_events"));

/** Whether its events come newest first and once each, so that a time says where a page ends. */
export const keepsTimeOrder = (query: string) =>
  stagesOf(query).every(
    ({ command, tokens }) =>
      hasTraits(command, "filters") ||
      (hasTraits(command, "row_wise", "keeps_row_count", "keeps_events") &&
        !tokens.some((token) => token.text.includes("_time"))),
  );

/** The time range of `from a[-7d..-1d]`, with its brackets. */
function sourceRange(query: string): Token[] {
  const [first] = stagesOf(query);
  const tokens = first?.command === "from" ? first.tokens : [];
  const open = tokens.findIndex(({ text }) => text === "[");
  const close = tokens.findIndex(({ text }) => text === "]");
  const hasWhere = tokens.slice(0, open).some(({ kind }) => kind === "keyword");
  return open < 0 || hasWhere ? [] : tokens.slice(open, close + 1);
}

/** What `name=` is set to in the searches at the start: for earliest and latest. */
export function optionOf(query: string, name: string): string | undefined {
  const searches = leadingStages(query).filter((stage) => stage.command === "search");
  const tokens = searches.flatMap((stage) => stage.tokens);
  const at = tokens.findIndex((token, i) => token.text === name && tokens[i + 1]?.text === "=");
  if (at >= 0) return unquote(tokens[at + 2]?.text ?? "");
  const bounds = sourceRange(query)
    .slice(1, -1)
    .map(({ text }) => unquote(text))
    .join("")
    .split("..");
  return bounds[["earliest", "latest"].indexOf(name)] || undefined;
}

/** Without the terms `name=value` of its searches that `isUnwanted` picks by their place. */
function withoutTerms(query: string, isUnwanted: (tokens: Token[], at: number) => boolean): string {
  let rest = query;
  for (const { command, tokens } of leadingStages(query).reverse()) {
    const spans = tokens.flatMap(({ from }, i) =>
      command === "search" && tokens[i + 1]?.text === "=" && isUnwanted(tokens, i)
        ? [{ from, to: tokens[i + 2]?.to ?? from }]
        : [],
    );
    const isAll = 3 * spans.length >= tokens.filter(({ kind }) => kind !== "command").length;
    for (const [i, { from, to }] of [...spans.entries()].reverse())
      rest = rest.slice(0, from) + (isAll && i === 0 ? "* " : "") + rest.slice(to).trimStart();
  }
  return rest === query ? query : rest.trim();
}

/** Without `earliest=`, `latest=` and a range after `from`. */
export function withoutTimeOptions(query: string): string {
  const range = sourceRange(query);
  const rest = query.slice(0, range[0]?.from ?? 0) + query.slice(range.at(-1)?.to ?? 0);
  return withoutTerms(rest, (tokens, at) => /^(earliest|latest)$/.test(tokens[at]?.text ?? ""));
}

export const LEVEL_FIELD = /level|severity|^lvl$|^priority$/i;

/** Without a plain `level=error` or `_error=true`, which leaves nothing to compare errors with. */
export const withoutLevel = (query: string) =>
  withoutTerms(
    query,
    (tokens, at) =>
      (LEVEL_FIELD.test(tokens[at]?.text ?? "") || tokens[at]?.text === "_error") &&
      tokens[at]?.depth === 0 &&
      tokens[at - 1]?.text !== "NOT" &&
      !tokens.some(({ text, depth }) => depth === 0 && /^(AND|OR)$/.test(text)),
  );

export function withFieldRenamed(query: string, name: string, other: string): string {
  const tokens = tokenize(query);
  const names = tokens.filter(
    ({ text, kind }, i) =>
      kind !== "string" &&
      unquote(text) === name &&
      !(tokens[i]?.command === "search" && tokens[i - 1]?.kind === "operator"),
  );
  return names.reduceRight(
    (rest, { from, to }) => rest.slice(0, from) + quoteField(other) + rest.slice(to),
    query,
  );
}

/** Sorted by one column, instead of how its last command sorted it. */
export function withSort(query: string, field: string, sign: number): string {
  const stages = stagesOf(query);
  const last = stages.at(-1);
  const kept = last && onlyOrders(last) ? query.slice(0, endOf(stages.slice(0, -1))) : query;
  return piped(kept, `sort ${sign < 0 ? "-" : ""}${quoteField(field)}`);
}

/** Puts a command behind those that choose the events. */
export function withCommand(query: string, command: string): string {
  const end = endOf(leadingStages(query));
  const rest = query.slice(end).trim();
  const tail = rest === "" || end > 0 || rest.startsWith("|") ? query.slice(end) : `| ${rest}`;
  return end > 0 ? `${query.slice(0, end)} | ${command}${tail}` : `| ${command} ${tail}`.trimEnd();
}

/** Narrows the events by a term of a search. */
export function withTerm(query: string, term: string): string {
  const stages = leadingStages(query);
  const last = stages.at(-1);
  if (!last) return withCommand(query, term).slice(2);
  const hasOr = last.tokens.some((token) => token.depth === 0 && token.text === "OR");
  if (last.command !== "search" || hasOr) return withCommand(query, `search ${term}`);
  const end = endOf(stages);
  const head = query.slice(0, end);
  if (` ${head} `.includes(` ${term} `) && !head.includes(`NOT ${term}`)) return query;
  return `${`${head} `.replace(/(^\s*|search )\* $/, "$1")}${term}${query.slice(end)}`;
}

export interface Filter {
  field: string;
  value: Value;
  exclude?: boolean;
  /** The value is the beginning of a longer one. */
  isCut?: boolean;
  /** The values that are listed beside it, which it must be told from. */
  among?: Value[];
  /** The server has found a value that a search would take for this one. */
  hasLookalike?: boolean;
}

/** A search takes Bob for bob, and 007 for 7. */
export const isAlike = (a: string, b: string) =>
  a.toLowerCase() === b.toLowerCase() || (a !== "" && b !== "" && Number(a) === Number(b));

/** Whether `field=value` in a search would mean something else. */
export function needsExactTest({ field, value, among = [], hasLookalike, isCut }: Filter) {
  const text = textOf(value);
  return (
    // In a search these three are options, not fields.
    /^(earliest|latest|index)$/i.test(field) ||
    (hasLookalike && !isCut) ||
    among.map(textOf).some((other) => other !== text && isAlike(other, text))
  );
}

export const exactText = (field: string) => `coalesce(tostring(${quoteField(field)}), "")`;

export function withFilter(query: string, by: Filter): string {
  const { field, value, exclude, isCut } = by;
  const name = quoteField(field);
  if (needsExactTest(by)) {
    const test = `${exactText(field)} ${exclude ? "!=" : "="} ${quoteString(textOf(value))}`;
    return withCommand(query, `where ${test}`);
  }
  if (value === null) return withTerm(query, `${exclude ? "" : "NOT "}${name}=*`);
  const written = isCut ? quotePieces([textOf(value), ""]) : quoteValue(value);
  return withTerm(query, `${exclude ? "NOT " : ""}${name}=${written}`);
}

/** It charts nothing but the number of all its events, which is 0 where there are none. */
export function endsInCounts(query: string): boolean {
  const [last, ...others] = stagesOf(query)
    .slice(leadingStages(query).length)
    .filter(({ command }) => command !== "compare");
  const calls = last?.tokens
    .map(({ text }) => text)
    .join("")
    .replaceAll("count()", "");
  return last?.command === "timechart" && others.length === 0 && !calls?.includes("(");
}

export const escapeRegex = (text: string) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

export type JsonSteps = (string | null)[];

/** For a value inside a field that holds JSON as text. In `steps`, null stands for a list. */
export function withJsonFilter(query: string, { field, value, exclude }: Filter, steps: JsonSteps) {
  const isPlain = ["string", "number", "boolean"].includes(typeof value);
  if (isPlain && steps.every((step) => step === null || /^[^.[]+$/.test(step))) {
    const path = steps.map((step, i) => (step === null ? "[*]" : i ? `.${step}` : step)).join("");
    const written = typeof value === "string" ? quoteString(value) : textOf(value);
    const test = `json_extract(${quoteField(field)}, ${quoteString(path)}) = ${written}`;
    return withCommand(query, `where ${exclude ? `NOT coalesce(${test}, false)` : test}`);
  }
  // No path can say these names, and no comparison these values, so the text is searched.
  const name = steps.at(-1) ?? undefined;
  const before = name === undefined ? "[\\[,]" : `${escapeRegex(JSON.stringify(name))} *:`;
  const regex = quoteString(`${before} *${escapeRegex(stringifyExact(value))}\\s*[,}\\]]`);
  const text = exclude ? `coalesce(${quoteField(field)}, "")` : quoteField(field);
  return withCommand(query, `where ${exclude ? "NOT " : ""}match(${text}, ${regex})`);
}

/** The words that a query looks for in the text of events. */
export function searchedWords(query: string): string[] {
  const words = stagesOf(query)
    .filter((stage) => stage.command === "search")
    .flatMap(({ tokens }) => {
      let negatedDepth = Infinity;
      return tokens.filter((token, i) => {
        const before = tokens[i - 1];
        if (token.depth <= negatedDepth) negatedDepth = Infinity;
        // The list of an IN holds values of a field, not words.
        if (/^(NOT|IN)$/.test(before?.text ?? "") && token.text === "(") negatedDepth = token.depth;
        if (before?.text === "NOT" || negatedDepth !== Infinity) return false;
        return ["word", "string", "number"].includes(token.kind) && before?.kind !== "operator";
      });
    });
  return words.flatMap((token) => unquote(token.text).split("*")).filter((word) => word.trim());
}

/** The fields that the commands of a query make. */
export function madeFields(query: string): string[] {
  const tokens = tokenize(query);
  return tokens.flatMap((token, i) => {
    if (token.command === "rex" && token.kind === "string")
      return [...token.text.matchAll(/\(\?P?<(\w+)>/g)].map((group) => group[1] ?? "");
    if (token.kind === "command" && ["top", "rare"].includes(token.command))
      return ["count", "percent"];
    if (token.command === "search" || token.depth > 0) return [];
    const isNamed = tokens[i - 1]?.text.toLowerCase() === "as";
    const isAssigned = /^(eval|let)$/.test(token.command) && tokens[i + 1]?.text === "=";
    const isCount = token.text === "count" && tokens[i + 1]?.text !== "(";
    return isNamed || isAssigned || isCount ? [unquote(token.text)] : [];
  });
}
