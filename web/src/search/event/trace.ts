// The ids of traces and requests: of an event, inside a text, and pasted as a query.
import { cell, type Row, textOf } from "../../api/values";

export interface Trace {
  kind: "trace" | "request";
  id: string;
  field?: string;
}

const KINDS = (
  [
    ["trace", "trace(?:[._-]?id|parent)?"],
    ["request", "(?:req(?:uest)?|correlation)[._-]?id"],
  ] as const
).map(([kind, name]) => ({
  kind,
  isNamed: new RegExp(`(?<!stack.?)(?:^|[./_-])${name}$`, "i"),
  inText: new RegExp(`(?<![a-z])${name}"?[=:] ?"?(?=[\\w-]*\\d)([\\w-]{8,})`, "i"),
}));

/** A W3C `traceparent`, Google's `projects/…/traces/ID` and AWS's `Root=ID` wrap the id. */
export const unwrapped = (text: string) =>
  /^(?:00-(?=\w{32}-)(\w+)-|projects\/.*\/(\w+)$|Root=([\w-]+))/
    .exec(text)
    ?.slice(1)
    .find(Boolean) ?? text;

/** Tracers write zeros when there is no trace, and `trace` may also hold a stack. */
const isId = (id: string) => /^\S{1,128}$/.test(id) && !/^([0-]+|null|none|true|false)$/i.test(id);

export function traceOf(row: Row): Trace | null {
  for (const { kind, isNamed, inText } of KINDS) {
    for (const field of Object.keys(row).filter((each) => isNamed.test(each))) {
      const id = unwrapped(textOf(cell(row, field)));
      if (isId(id)) return { kind, id, field };
    }
    const id = unwrapped(inText.exec(textOf(cell(row, "_raw")))?.[1] ?? "");
    if (isId(id)) return { kind, id };
  }
  return null;
}

export const isIdField = (field: string) => KINDS.some(({ isNamed }) => isNamed.test(field));

/** Without a name before it, only a W3C trace id or a UUID is surely an id. */
const UNNAMED = String.raw`\b([\da-f]{8}(?:-?[\da-f]{4}){4}[\da-f]{8})\b`;
const ANY_ID = new RegExp([...KINDS.map(({ inText }) => inText.source), UNNAMED].join("|"), "gi");

/** The value of `field`, or a part of it, with every second piece an id. */
export function splitAtIds(text: string, field: string): string[] {
  if (isIdField(field) && isId(unwrapped(text))) return ["", text, ""];
  const pieces: string[] = [];
  let done = 0;
  for (const { index, 0: all, 1: trace, 2: request } of text.matchAll(ANY_ID)) {
    const id = trace ?? request ?? all;
    if (!isId(unwrapped(id))) continue;
    pieces.push(text.slice(done, index + all.length - id.length), id);
    done = index + all.length;
  }
  return [...pieces, text.slice(done)];
}

/** Hexadecimal, a UUID, a ULID and its like, or `req-…`. Not a date, a pod or a class name. */
const PASTED =
  /^(?:[\da-f]{16,64}|[\da-f-]{24,64}|(?=(?:[a-z]*\d+[a-z]){3})[a-z\d]{20,64}|(?:req|request|trace|corr)[_-](?=.*\d)[\w-]{6,64})$/i;

/** The id, if a query is nothing else. */
export function pastedId(query: string): string | null {
  const id = unwrapped(query.trim().replace(/^"(.*)"$/, "$1"));
  return PASTED.test(id) && isId(id) ? id : null;
}
