// The filters of a query, one by one, so that each can be removed, inverted or given more values.
import { textOf, type Value } from "../api/values";
import type { Token } from "./lexer";
import {
  exactText,
  type Filter,
  isAlike,
  leadingStages,
  needsExactTest,
  type Stage,
  withCommand,
  withTerm,
} from "./pipeline";
import { quoteField, quoteString, quoteValue, unquote } from "./quote";

export interface Term {
  /** Its place in the query. */
  from: number;
  to: number;
  /** Without a leading NOT. */
  text: string;
  isNegated: boolean;
  /** In its place, this finds all events that it does not. */
  inverse: string;
  /** Of `field=value` and `field IN (…)`, with the values as they are written. */
  choice?: { field: string; values: string[]; isExact?: boolean };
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
  const text = query.slice(field?.from, to);
  const inverse = isNegated ? text : `NOT ${text}`;
  return { from: tokens[0]?.from ?? 0, to, text, isNegated, inverse, choice, stage };
}

const isJoined = (tokens: Token[], word: RegExp) =>
  tokens.some(({ text, depth }) => depth === tokens[0]?.depth && word.test(text));

/** The condition in `coalesce(CONDITION, fallback)`, if the tokens are just that. */
function coalesced(tokens: Token[], fallback: string): Token[] | undefined {
  const inner = tokens.slice(2, -3);
  const frame = [...tokens.slice(0, 2), ...tokens.slice(-3)].map(({ text }) => text).join("");
  const isOne = inner.every(({ text, depth }) => depth > 1 || (depth === 1 && text !== ","));
  return frame === `coalesce(,${fallback})` && isOne ? inner : undefined;
}

/** Of a test that `exactText` begins. */
function exactChoice(tokens: Token[]): Term["choice"] {
  const frame = tokens.map(({ text, kind }, i) =>
    i === 4 ? "f" : kind === "string" && i > 8 ? "v" : text,
  );
  if (!/^coalesce\(tostring\(f\),""\)(=v|IN\([v,]+\))$/.test(frame.join(""))) return;
  const values = tokens.filter((_, i) => frame[i] === "v").map(({ text }) => text);
  return { field: unquote(tokens[4]?.text ?? ""), values, isExact: true };
}

/** A condition on a missing field is neither true nor false, so a bare NOT would lose its events. */
function termOfWhere(query: string, tokens: Token[], stage: Stage): Term {
  const isCompound = (some: Token[]) => isJoined(some, /^(AND|X?OR)$/i);
  const isNegated = tokens[0]?.text === "NOT" && !isCompound(tokens);
  const own = tokens.slice(isNegated ? 1 : 0);
  const inner = coalesced(own, String(!isNegated));
  const text = query.slice((inner ?? own)[0]?.from, (inner ?? own).at(-1)?.to);
  const inverse = !inner
    ? isNegated
      ? `coalesce(${text}, true)`
      : `NOT coalesce(${text}, false)`
    : isNegated
      ? text
      : `NOT ${isCompound(inner) ? `(${text})` : text}`;
  return {
    from: tokens[0]?.from ?? 0,
    to: tokens.at(-1)?.to ?? 0,
    text,
    isNegated,
    // `| status > 400` needs no command word, but its inverse does.
    inverse: tokens[0] === stage.tokens[0] ? `where ${inverse}` : inverse,
    choice: exactChoice(tokens),
    stage,
  };
}

function termsOf(query: string, stage: Stage): Term[] {
  const tokens = stage.tokens.filter(({ kind }, i) => i > 0 || kind !== "command");
  if (tokens.length === 0 || !["search", "where"].includes(stage.command)) return [];
  if (stage.command === "where") return [termOfWhere(query, tokens, stage)];
  if (isJoined(tokens, /^OR$/)) {
    const [from = 0, to = 0] = [tokens[0]?.from, tokens.at(-1)?.to];
    const text = query.slice(from, to);
    return [{ from, to, text, isNegated: false, inverse: `NOT (${text})`, stage }];
  }
  const terms: Term[] = [];
  for (let at = 0; at < tokens.length;) {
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
  const hasAnd = /\sAND\s+$/.test(before);
  return (
    hasAnd ? before.replace(/AND\s+$/, "") + after : before + after.replace(/^AND\s+/, "")
  ).trim();
}

export const withTermInverted = (query: string, { from, to, inverse }: Term) =>
  query.slice(0, from) + inverse + query.slice(to);

/** The term that lists the wanted values of a field. One with a wildcard is no such list. */
export const choiceOf = (query: string, field: string) =>
  filtersOf(query).findLast(
    ({ isNegated, choice }) =>
      !isNegated &&
      choice?.field === field &&
      (choice.isExact || !choice.values.some((each) => /(?<!\\)\*/.test(each))),
  );

const isSame = (written: string, value: Value, isExact = false) =>
  isExact
    ? written === quoteString(textOf(value))
    : written === quoteValue(value) || isAlike(unquote(written), textOf(value));

export const isChosen = ({ choice }: Partial<Term> = {}, value: Value) =>
  choice?.values.some((each) => isSame(each, value, choice.isExact)) ?? false;

/** The values that a search finds with these, each as `exactText` gives it. */
const spelledOut = (written: string[], among: Value[]) =>
  written.flatMap((each) => {
    const found = among.filter((value) => isSame(each, value)).map(textOf);
    return (found.length ? found : [unquote(each).replaceAll("\\*", "*")]).map(quoteString);
  });

/** Adds a value to the wanted ones, or takes it away. */
export function withValueToggled(query: string, by: Filter): string {
  const { field, value, among = [] } = by;
  const term = choiceOf(query, field);
  const { values: written = [], isExact: wasExact = false } = term?.choice ?? {};
  const isExact = wasExact || needsExactTest(by);
  const before = isExact && !wasExact ? spelledOut(written, [value, ...among]) : written;
  const values = isChosen(term, value)
    ? before.filter((each) => !isSame(each, value, isExact))
    : [...before, isExact ? quoteString(textOf(value)) : quoteValue(value)];
  const rest = term ? withoutTerm(query, term) : query;
  if (values.length === 0) return rest;
  const unique = [...new Set(values)];
  const test =
    unique.length > 1 ? ` IN (${unique.join(", ")})` : `${isExact ? " = " : "="}${unique[0]}`;
  const text = (isExact ? exactText : quoteField)(field) + test;
  if (term && isExact === wasExact) return query.slice(0, term.from) + text + query.slice(term.to);
  return isExact ? withCommand(rest, `where ${text}`) : withTerm(rest, text);
}
