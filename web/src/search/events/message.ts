// What of an event stands in its line.

import { cell, type Row, textOf } from "../../api/values";
import { LEVELS } from "../../chart/series";
import { escapeRegex } from "../../spl/pipeline";
import { withoutPrefix } from "./prefix";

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
const SHOWN_ELSEWHERE = /^(_|(level|severity(_text|_number)?|lvl|time|timestamp|@timestamp|ts)$)/i;
/** What a shipper attaches to every event of a process. */
const RESOURCE =
  /^(telemetry|otel|cloud|k8s|kubernetes|container|os|process|deployment|service|host)[._]|^observed_|^flags$/;

export const messageField = (row: Row) =>
  MESSAGE_FIELDS.find((name) => cell(row, name) !== null) ?? "_raw";

/** The events of a LogQL query have Loki's label instead. */
export function levelOf(row: Row): string {
  const detected = textOf(cell(row, "detected_level")).replace("critical", "fatal");
  return textOf(cell(row, "_level")) || (LEVELS.includes(detected) ? detected : "");
}

export const isError = (row: Row) => ["error", "fatal"].includes(levelOf(row));

/** The message, and behind it the other fields, as far as a line can show them. */
export function lineOf(
  row: Row,
  columns: string[],
  length: number,
): { message: string; others: string } {
  const field = messageField(row);
  const whole = textOf(cell(row, field));
  const message = withoutPrefix(whole, textOf(cell(row, "_time")), levelOf(row)).slice(0, length);
  let others = "";
  for (const name in row) {
    if (message.length + others.length >= length || others.length >= OTHERS_LENGTH) break;
    const value = cell(row, name);
    // A text line already shows the fields that were read from it.
    const isShown = name === field || (field === "_raw" && whole.includes(textOf(value)));
    if (
      value !== null &&
      !isShown &&
      !RESOURCE.test(name) &&
      !SHOWN_ELSEWHERE.test(name) &&
      !columns.includes(name)
    )
      others += ` ${name}=${textOf(value).slice(0, OTHERS_LENGTH).split("\n", 1)[0]}`;
  }
  return { message, others };
}

/** The text with every second piece one of the words, as a search finds them. */
export function splitAtWords(text: string, words: string[]): string[] {
  if (words.length === 0) return [text];
  const longestFirst = [...words].sort((a, b) => b.length - a.length);
  return text.split(new RegExp(`(${longestFirst.map(escapeRegex).join("|")})`, "i"));
}
