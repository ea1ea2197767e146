// The SPL2 that makes a field.
import { quoteField, quoteString } from "../../spl/quote";
import { GROUPED_NUMBER, NUMBER, type Selected } from "./pattern";

export interface Parser {
  format: "json" | "logfmt";
  key: string;
}

const GROUP = /\(\?P?<(\w*)>/;

export const groupOf = (pattern: string) => GROUP.exec(pattern)?.[1];
export const withGroup = (pattern: string, name: string) =>
  pattern.replace(GROUP, () => `(?<${name}>`);
export const isName = (name: string) => /^[A-Za-z]\w*$/.test(name);

/** The names that lead to the end of `json`, which is the beginning of a document. */
function pathAtEnd(json: string): string {
  const path: string[] = [];
  for (const [token, key] of json.matchAll(/"((?:[^"\\]|\\.)*)"(?=\s*:)|"(?:[^"\\]|\\.)*"|[{}]/g))
    if (token === "{") path.push("");
    else if (token === "}") path.pop();
    else if (key !== undefined) path.splice(-1, 1, key);
  return path.join(".");
}

/** The parser that may give the value. Only the server can tell whether it does. */
export function parserFor({ text, start }: Selected): Parser | null {
  const before = text.slice(0, start);
  const near = before.slice(-200);
  if (text.startsWith("{") && /":\s*"?$/.test(near))
    return { format: "json", key: pathAtEnd(before) };
  const key = /(?:^|\s)([A-Za-z_][\w.-]*)="?$/.exec(near)?.[1];
  return key ? { format: "logfmt", key } : null;
}

/** The key before the value, or else its kind. */
export function suggestedName({ text, start }: Selected, kind: string): string {
  const key = /([A-Za-z][\w-]*)"?(?:=|: ?)["']?$/.exec(text.slice(0, start).slice(-60))?.[1];
  return key?.replaceAll("-", "_") ?? kind;
}

export function parseCommand(field: string, { format, key }: Parser, name: string): string {
  const parse = `parse ${format}(${quoteField(field)}) extract (${quoteField(key)})`;
  return name === key ? parse : `${parse} | eval ${quoteField(name)}=${quoteField(key)}`;
}

/** `rex` gives text. A number becomes one unless that would lose digits of `example`, as of 007. */
export function rexCommand(field: string, pattern: string, name: string, example: string): string {
  const named = withGroup(pattern, name);
  const rex = `rex field=${quoteField(field)} ${quoteString(named)}`;
  const captures = (value: string) => named.includes(`(?<${name}>${value})`);
  const made = quoteField(name);
  if (captures(GROUPED_NUMBER)) return `${rex} | eval ${made}=tonumber(replace(${made}, ",", ""))`;
  const isNumber = captures(NUMBER) && !/^0\d|\d{16}/.test(example);
  return isNumber ? `${rex} | eval ${made}=tonumber(${made})` : rex;
}
