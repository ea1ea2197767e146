// Names and values from logs, written so that a query takes them as text.
import { isSpelled, textOf, type Value } from "../api/values";

const ESCAPES: Record<string, string> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };
const RESERVED = /^(and|or|not|in|like|by|as|between|true|false|null|where|from)$/i;

export const quoteString = (text: string) =>
  `"${text.replace(/["\\\n\r\t]/g, (c) => ESCAPES[c] ?? `\\${c}`)}"`;

/** In Splunk's dialect, a dot between names concatenates them. */
export const quoting = { dots: false };

export const quoteField = (name: string) =>
  /^[A-Za-z_][\w.]*$/.test(name) && !RESERVED.test(name) && !(quoting.dots && name.includes("."))
    ? name
    : `\`${name.replace(/[`\\]/g, "\\$&")}\``;

/** For a search, with a wildcard between the pieces and nowhere else. */
export const quotePieces = (pieces: string[]) =>
  `"${pieces.map((piece) => quoteString(piece).slice(1, -1).replaceAll("*", "\\*")).join("*")}"`;

export function quoteValue(value: Value): string {
  const text = textOf(value);
  const isPlain = /^\w[\w.-]*$/.test(text) && !RESERVED.test(text);
  return isPlain || typeof value === "number" || isSpelled(value) ? text : quotePieces([text]);
}

export function unquote(text: string): string {
  if (!/^["'`]/.test(text)) return text;
  const inner = text.slice(1, text.length > 1 && text.at(-1) === text[0] ? -1 : undefined);
  return inner.replace(/\\(["'`\\])/g, "$1");
}
