// Searches in the syntax of Kibana and Datadog, which SPL2 would look for as text.
import { tokenize } from "./lexer";
import { quoteField } from "./quote";

const VALUE = String.raw`"(?:[^"\\]|\\.)*"|[^\s|()"]+`;
const COLON = new RegExp(
  String.raw`([-!]?)(@?[A-Za-z_][\w.-]*)(?::(?![/:\\]) ?|(?<=@[\w.-]+)=?(?=[<>=]))=?(?:\[(\S+) TO (\S+?)\]|\(([^()|]+)\)|([<>]=?)?(${VALUE}))`,
  "y",
);

function termOf([, minus, , low, high, list, operator = "=", value]: string[], field: string) {
  const not = minus ? "NOT " : "";
  if (field === "_exists_") return `${not}${quoteField(value ?? "")}=*`;
  const name = quoteField(field);
  if (low) {
    const bounds = [low !== "*" && `${name}>=${low}`, high !== "*" && `${name}<=${high}`];
    const both = bounds.filter(Boolean).join(" ") || `${name}=*`;
    return not ? `NOT (${both})` : both;
  }
  if (!list) return `${not}${name}${operator}${value}`;
  const values = list.match(new RegExp(VALUE, "g")) ?? [];
  const isAny = !values.some((each) => /^(AND|NOT)$/i.test(each));
  return isAny
    ? `${not}${name} IN (${values.filter((each) => !/^OR$/i.test(each)).join(", ")})`
    : null;
}

export interface Rewrite {
  query: string;
  /** The first term that changes, before and after. */
  typed: string;
  meant: string;
  fields: string[];
}

/** `level:error` as `level=error`, and so on. `known` fields keep a leading @. */
export function rewriteOf(query: string, known: string[]): Rewrite | null {
  const changes: { typed: string; meant: string; field: string }[] = [];
  let [done, end] = ["", 0];
  const tokens = tokenize(query);
  for (const [at, { from, kind, command }] of tokens.entries()) {
    const isValue = tokens[at - 1]?.kind === "operator";
    if (from < end || command !== "search" || kind === "string" || kind === "comment" || isValue)
      continue;
    COLON.lastIndex = from;
    const match = COLON.exec(query);
    const name = match?.[2] ?? "";
    const field = known.includes(name) || name === "@timestamp" ? name : name.replace(/^@/, "");
    // "error: disk full" is more likely pasted text, and `@timestamp>…` needs no change.
    const isText = match?.[0].includes(`${name}: `) && !known.includes(field);
    const meant =
      match && !isText && (field !== name || match[0].includes(`${name}:`)) && termOf(match, field);
    if (!match || !meant) continue;
    changes.push({ typed: match[0], meant, field });
    done += query.slice(end, from) + meant;
    end = from + match[0].length;
  }
  const [first] = changes;
  if (!first) return null;
  return { ...first, query: done + query.slice(end), fields: changes.map(({ field }) => field) };
}
