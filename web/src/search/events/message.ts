// What of an event stands in its line.
import { cell, type Row, textOf } from "../../api/values";
import { escapeRegex } from "../../spl/pipeline";

/** As the command `patterns` chooses. */
export const MESSAGE_FIELDS = [
  "message",
  "msg",
  "log",
  "MESSAGE",
  "Message",
  "body",
  "Body",
  "_raw",
];
/** Even a wrapped line stays a line. The opened event has the rest. */
const OTHERS_LENGTH = 320;
const SHOWN_ELSEWHERE = /^(_|(level|severity|lvl|time|timestamp|@timestamp|ts)$)/i;

export const messageField = (row: Row) =>
  MESSAGE_FIELDS.find((name) => cell(row, name) !== null) ?? "_raw";

export const levelOf = (row: Row) => textOf(cell(row, "_level"));

export const isError = (row: Row) => ["error", "fatal"].includes(levelOf(row));

/** The message, and behind it the other fields, as far as a line can show them. */
export function lineOf(
  row: Row,
  columns: string[],
  length: number,
): { message: string; others: string } {
  const field = messageField(row);
  const message = textOf(cell(row, field)).slice(0, length);
  if (field === "_raw") return { message, others: "" };
  let others = "";
  for (const name in row) {
    if (message.length + others.length >= length || others.length >= OTHERS_LENGTH) break;
    const value = cell(row, name);
    if (value !== null && name !== field && !SHOWN_ELSEWHERE.test(name) && !columns.includes(name))
      others += ` ${name}=${textOf(value).slice(0, OTHERS_LENGTH)}`;
  }
  return { message, others };
}

/** The text with every second piece one of the words, as a search finds them. */
export function splitAtWords(text: string, words: string[]): string[] {
  if (words.length === 0) return [text];
  const longestFirst = [...words].sort((a, b) => b.length - a.length);
  return text.split(new RegExp(`(${longestFirst.map(escapeRegex).join("|")})`, "i"));
}
