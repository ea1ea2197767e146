// The filters of a query, one by one, so that each can be removed, inverted or given more values.
import { textOf, type Value } from "../api/values";
import type { Token } from "./lexer";
import { leadingStages, type Stage, withTerm } from "./pipeline";
import { quoteField, quoteValue, unquote } from "./quote";

export interface Term {
  /** Its place in the query. */
  from: number;
  to: number;
  /** Without a leading NOT. */
  text: string;
  isNegated: boolean;
  /** Needs brackets behind a NOT. */
  isCompound?: boolean;
  /** Of `field=value` and `field IN (…)`, with the values as they are written. */
  choice?: { field: string; values: string[] };
  /** A whole command, or the only term of one. */
  stage?: Stage;
}

const OPTIONS = /^(index|earliest|latest)$/i;

/** The index behind the term that starts at `at`. */
function endOfTerm(tokens: Token[], at: number): number {
  const [first, next] = [tokens[at], tokens[at + 1]];
  if (first?.text === "NOT") return endOfTerm(tokens, at + 1);
  if (first?.text === "(" || first?.text === "[")
    return tokens.findIndex((token, i) => i > at && token.depth === 0) + 1 || tokens.length;
  if (first?.kind === "function" && first.text !== "IN") return endOfTerm(tokens, at + 1);
  const operator = next?.text === "NOT" ? at + 2 : at + 1;
  if (/^(IN|LIKE)$/.test(tokens[operator]?.text ?? "")) return endOfTerm(tokens, operator + 1);
  return Math.min(tokens.length, next?.kind === "operator" ? at + 3 : at + 1);
}

function termOf(query: string, tokens: Token[], stage?: Stage): Term {
  const isNegated = tokens[0]?.text === "NOT";
  const [field, operator, ...rest] = tokens.slice(isNegated ? 1 : 0);
  const to = tokens.at(-1)?.to ?? 0;
  const values = rest.filter(({ kind }) => kind !== "punctuation").map(({ text }) => text);
  const isChoice = operator?.text === "IN" || (operator?.text === "=" && rest.length === 1);
  const choice = field && isChoice ? { field: unquote(field.text), values } : undefined;
  return {
    from: tokens[0]?.from ?? 0,
    to,
    text: query.slice(field?.from, to),
    isNegated,
    choice,
    stage,
  };
}

function termsOf(query: string, stage: Stage): Term[] {
  const tokens = stage.tokens.filter(({ kind }, i) => i > 0 || kind !== "command");
  const isJoinedBy = (word: RegExp) =>
    tokens.some(({ text, depth }) => depth === 0 && word.test(text));
  if (tokens.length === 0 || !["search", "where"].includes(stage.command)) return [];
  if (stage.command === "where" || isJoinedBy(/^OR$/)) {
    const [from = 0, to = 0] = [tokens[0]?.from, tokens.at(-1)?.to];
    const term = isJoinedBy(/^(AND|OR)$/i)
      ? { from, to, text: query.slice(from, to), isNegated: false, isCompound: true }
      : termOf(query, tokens);
    return [{ ...term, choice: undefined, stage }];
  }
  const terms: Term[] = [];
  for (let at = 0; at < tokens.length; ) {
    const start = tokens[at]?.text === "AND" ? at + 1 : at;
    at = Math.max(start + 1, endOfTerm(tokens, start));
    const own = tokens.slice(start, at);
    const isWord = own.length < 2;
    if (!isWord && !OPTIONS.test(own[0]?.text ?? ""))
      terms.push(termOf(query, own, own.length === tokens.length ? stage : undefined));
  }
  return terms;
}

/** Plain words are not listed: they are what was typed, and easy to edit. */
export const filtersOf = (query: string) =>
  leadingStages(query).flatMap((stage) => termsOf(query, stage));

export function withoutTerm(query: string, { from, to, stage }: Term): string {
  const before = query.slice(0, stage?.tokens[0]?.from ?? from);
  const after = query.slice(to).trimStart();
  if (stage) return `${before.replace(/\|\s*$/, "")}${after}`.trim();
  const isJoined = /\sAND\s+$/.test(before);
  return (
    isJoined ? before.replace(/AND\s+$/, "") + after : before + after.replace(/^AND\s+/, "")
  ).trim();
}

export function withTermInverted(
  query: string,
  { from, to, text, isNegated, isCompound }: Term,
): string {
  const inverted = isNegated ? text : `NOT ${isCompound ? `(${text})` : text}`;
  return query.slice(0, from) + inverted + query.slice(to);
}

/** The term that lists the wanted values of a field. One with a wildcard is no such list. */
export const choiceOf = (query: string, field: string) =>
  filtersOf(query).findLast(
    ({ isNegated, choice }) =>
      !isNegated &&
      choice?.field === field &&
      !choice.values.some((each) => /(?<!\\)\*/.test(each)),
  );

const isSame = (written: string, value: Value) =>
  written === quoteValue(value) || unquote(written).toLowerCase() === textOf(value).toLowerCase();

export const isChosen = (term: Term | undefined, value: Value) =>
  term?.choice?.values.some((each) => isSame(each, value)) ?? false;

/** Adds a value to the wanted ones, or takes it away. */
export function withValueToggled(query: string, field: string, value: Value): string {
  const term = choiceOf(query, field);
  const before = term?.choice?.values ?? [];
  const values = isChosen(term, value)
    ? before.filter((each) => !isSame(each, value))
    : [...before, quoteValue(value)];
  const text =
    quoteField(field) + (values.length > 1 ? ` IN (${values.join(", ")})` : `=${values[0]}`);
  if (!term) return withTerm(query, text);
  return values.length
    ? query.slice(0, term.from) + text + query.slice(term.to)
    : withoutTerm(query, term);
}
