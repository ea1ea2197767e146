// Enough of LogQL to colour a query and to narrow it. Whether it is valid is for the server to say.
import { textOf } from "../api/values";
import type { Token, TokenKind } from "./lexer";
import { escapeRegex, type Filter } from "./pipeline";

export const LOGQL = "logql";
/** What an empty query stands for: every event has this label. */
export const ALL_STREAMS = '{service_name=~".+"}';
export const STAGES =
  "json logfmt pattern regexp unpack decolorize line_format label_format drop keep unwrap".split(
    " ",
  );

const TOKEN = /#[^\n]*|"(?:[^"\\]|\\.)*"?|`[^`]*`?|[|!][=~>]|=~|[=<>]=?|[\w.]+|\S/gsu;
const KEYWORDS = /^(and|or|unless|by|without|on|ignoring|group_left|group_right|bool|offset)$/;

function kindOf(text: string, before: string | undefined, after: string): TokenKind {
  if (text[0] === "#") return "comment";
  if (/^["`]/.test(text)) return "string";
  if (/^\d/.test(text)) return "number";
  if (/^[|{}()[\],]$/.test(text)) return "punctuation";
  if (!/^\w/.test(text)) return "operator";
  if (/^\s*[=!<>]/.test(after) && !STAGES.includes(text)) return "field";
  if (before === "|" && STAGES.includes(text)) return "command";
  if (KEYWORDS.test(text)) return "keyword";
  return /^\s*(\(|(by|without)\b)/.test(after) ? "function" : "field";
}

/** `depth` counts only round brackets. */
export function tokenizeLogql(query: string): Token[] {
  const tokens: Token[] = [];
  let depth = 0;
  for (const { 0: text, index: from } of query.matchAll(TOKEN)) {
    const to = from + text.length;
    if (text === ")") depth -= 1;
    const kind = kindOf(text, tokens.at(-1)?.text, query.slice(to, to + 12));
    tokens.push({ kind, text, from, to, depth, command: "" });
    if (text === "(") depth += 1;
  }
  return tokens;
}

const codeOf = (query: string) => tokenizeLogql(query).filter(({ kind }) => kind !== "comment");

/** The tokens of each selector and its stages, without a range, `offset` and `unwrap`. */
function logQueriesOf(query: string): Token[][] {
  const tokens = codeOf(query);
  const found: Token[][] = [];
  let open: Token[] | undefined;
  let isInRange = false;
  tokens.forEach((token, i) => {
    if (!open && token.text === "{") {
      open = [];
      found.push(open);
    }
    const isUnwrap = token.text === "|" && tokens[i + 1]?.text === "unwrap";
    if (isUnwrap || token.depth < (open?.[0]?.depth ?? -Infinity)) open = undefined;
    if (token.text === "[" || (token.text === "offset" && tokens[i - 1]?.text === "]"))
      isInRange = true;
    if (!isInRange) open?.push(token);
    if (token.text === "]" || (token.kind === "number" && tokens[i + 1]?.text !== "]"))
      isInRange = false;
  });
  return found;
}

export function isLogQuery(query: string): boolean {
  const tokens = codeOf(query);
  const first = tokens.find(({ text }) => text !== "(");
  return !first || (first.text === "{" && !tokens.some(({ text }) => text === "["));
}

/** The first log query within a query. */
export function logsOf(query: string): string {
  const [tokens] = logQueriesOf(query);
  const spaced = tokens?.map(
    ({ text, from }, i) => (i > 0 && tokens[i - 1]?.to !== from ? " " : "") + text,
  );
  return spaced?.join("") ?? ALL_STREAMS;
}

/** Go reads the escapes of JSON, except that of half a surrogate pair. */
export const quoteLogql = (text: string) => JSON.stringify(text.replace(/\p{Cs}/gu, "\ufffd"));

/** Appends a stage to each log query. */
export function withStage(query: string, stage: string): string {
  if (query.trim() === "") return `${ALL_STREAMS} ${stage}`;
  return logQueriesOf(query).reduceRight((rest, tokens) => {
    const end = tokens.at(-1)?.to ?? 0;
    return rest.slice(0, end).endsWith(` ${stage}`)
      ? rest
      : `${rest.slice(0, end)} ${stage}${rest.slice(end)}`;
  }, query);
}

/** The other fields that begin with one `_` are the server's own. */
export const isLabel = (field: string) => /^([A-Za-z]|_[_\d])\w*$/.test(field);

/** `field` is a label, or `_raw` for the line. Null stands for a missing label. */
export function withLabelFilter(query: string, { field, value, exclude, isCut }: Filter): string {
  const text = value === null ? "" : textOf(value);
  if (field === "_raw") return withStage(query, `${exclude ? "!=" : "|="} ${quoteLogql(text)}`);
  const test = isCut
    ? `${exclude ? "!~" : "=~"}${quoteLogql(`(?s)${escapeRegex(text)}.*`)}`
    : `${exclude ? "!=" : "="}${quoteLogql(text)}`;
  return withStage(query, `| ${field}${test}`);
}

/** Without the lines that contain these pieces in this order. */
export const withoutLinesLike = (query: string, pieces: string[]) =>
  withStage(query, `!~ ${quoteLogql(pieces.filter(Boolean).map(escapeRegex).join(".*"))}`);

/** The texts that its lines must contain. */
export const soughtTexts = (query: string) =>
  codeOf(query).flatMap(({ text, kind }, i, tokens) => {
    if (kind !== "string" || tokens[i - 1]?.text !== "|=") return [];
    const inner = text.slice(1, -1);
    return [text[0] === "`" ? inner : inner.replace(/\\(["\\])/g, "$1")].filter((each) =>
      each.trim(),
    );
  });

/** As the server fills in a dashboard's variables. */
export function withLogqlVariables(query: string, variables: Record<string, unknown>): string {
  const fill = (text: string, write: (value: string) => string, skipsEscapes = false) =>
    text.replace(skipsEscapes ? /\\.|\$(\w+|\{\w+\})/gs : /\$(\w+|\{\w+\})/g, (whole, written) => {
      const name = written?.replace(/[{}]/g, "");
      return name && Object.hasOwn(variables, name) ? write(String(variables[name])) : whole;
    });
  return query.replace(/#[^\n]*|"(?:[^"\\]|\\.)*"|`[^`]*`|\$(?:\w+|\{\w+\})/gs, (part) => {
    if (part[0] === "#") return part;
    if (part[0] === "$") return fill(part, (value) => (/^-?[\w.]+$/.test(value) ? value : part));
    if (part[0] === '"') return fill(part, (value) => quoteLogql(value).slice(1, -1), true);
    const filled = fill(part, String);
    return filled === part ? part : quoteLogql(filled.slice(1, -1));
  });
}

/** It begins with a stream selector, alone or inside functions. */
export const looksLikeLogql = (query: string) =>
  /^(?:[\w\s(),.]*[(,])?\s*\{\s*\w+\s*(?:=~?|![=~])\s*["`]/.test(query);
