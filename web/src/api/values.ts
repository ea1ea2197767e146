// The values of fields, and JSON that keeps every digit.

/** A number that a double would change: an id of 64 bits, or the version 3.10. */
export interface Spelled {
  readonly "\0": string;
}
export type Value = null | boolean | number | string | Spelled | Value[];
export type Row = Readonly<Record<string, Value>>;

const RISKY_NUMBER = /[:,[]\s*-?(?:\d{16,}|\d+\.\d*0)\s*[,}\]]/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

export function parseExact(text: string): unknown {
  if (!RISKY_NUMBER.test(text)) return JSON.parse(text);
  const keep = (token: string) =>
    token[0] === '"' || String(Number(token)) === token ? token : `{"\\u0000":"${token}"}`;
  return JSON.parse(text.replace(STRING_OR_NUMBER, keep));
}

export function stringifyExact(value: unknown, indent?: number): string {
  return JSON.stringify(value, null, indent).replace(/\{\s*"\\u0000": ?"([-+.\deE]+)"\s*\}/g, "$1");
}

export function isSpelled(value: unknown): value is Spelled {
  return (
    typeof value === "object" && value !== null && typeof (value as Spelled)["\0"] === "string"
  );
}

/** Fields can have any name, also `constructor`. */
export function cell(row: Row, name: string): Value {
  return Object.hasOwn(row, name) ? (row[name] ?? null) : null;
}

export function textOf(value: Value): string {
  if (value === null) return "";
  if (isSpelled(value)) return value["\0"];
  return Array.isArray(value) ? stringifyExact(value) : String(value);
}

export function numberOf(value: Value | undefined): number | null {
  if (typeof value === "number") return value;
  return isSpelled(value) ? Number(value["\0"]) : null;
}

export function listOf(value: Value | undefined): Value[] {
  if (value === null || value === undefined) return [];
  return Array.isArray(value) ? value : [value];
}

/** The fields of which the server sent only the beginning. */
export function cutFields(row: Row): string[] {
  return listOf(cell(row, "_cut")).map(textOf);
}
