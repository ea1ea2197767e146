// What fits where the cursor stands.
import { tokenize } from "./lexer";
import { unquote } from "./quote";

export type Expected =
  | { kind: "nothing" }
  | { kind: "command"; from: number }
  | { kind: "value"; from: number; field: string; fieldFrom: number; isSearch: boolean }
  | { kind: "name"; from: number; command: string };

export function expectedAt(before: string): Expected {
  const tokens = tokenize(before);
  const last = tokens.at(-1);
  if (last?.kind === "comment") return { kind: "nothing" };
  const isTyped = last?.to === before.length && !["operator", "punctuation"].includes(last.kind);
  const typed = isTyped ? tokens.pop() : undefined;
  let from = typed?.from ?? before.length;
  const previous = tokens.at(-1);
  if (previous?.text === "|") return { kind: "command", from };
  const command = previous?.command ?? "search";
  const field = tokens.at(-2);
  const compares = command === "search" || command === "where";
  if (compares && previous?.kind === "operator" && field?.kind === "field")
    return {
      kind: "value",
      from,
      field: unquote(field.text),
      fieldFrom: field.from,
      isSearch: command === "search",
    };
  if (typed?.kind === "string" || typed?.kind === "number") return { kind: "nothing" };
  // sort -count, eval a=b+c
  if (typed && command !== "search" && typed.text[0] !== "`")
    from = before.length - (/[\p{L}\p{N}_.]*$/u.exec(typed.text)?.[0].length ?? 0);
  return { kind: "name", from, command };
}

/** The server counts bytes of UTF-8. */
export function offsetOfByte(text: string, byte: number): number {
  return new TextDecoder().decode(new TextEncoder().encode(text).slice(0, byte)).length;
}
