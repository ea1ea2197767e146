// A panel's query as one that the search page can run by itself.
import type { Filters, Scalar, Scope } from "../api/dashboards";
import { tokenize } from "../spl/lexer";
import { stagesOf } from "../spl/pipeline";
import { quoteField, quoteString } from "../spl/quote";
import { endOfRowWise } from "../spl/row_wise";

const literalOf = (value: Scalar) =>
  typeof value === "string" ? quoteString(value) : Number(value) < 0 ? `(${value})` : String(value);

export function withLiterals(query: string, variables: Scope["variables"]): string {
  const literal = (whole: string, name: string) => {
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    return value === undefined ? whole : literalOf(value);
  };
  return tokenize(query)
    .filter(({ text, kind }) => kind !== "comment" && !/^["'`]/.test(text))
    .reduceRight(
      (rest, { text, from, to }) =>
        rest.slice(0, from) + text.replace(/\$(\w+)/g, literal) + rest.slice(to),
      query,
    );
}

/** Where the last lookup that names `field` among its outputs ends. */
const endOfLookup = (commands: string, field: string) =>
  stagesOf(commands)
    .findLast(({ command, tokens }) => {
      const words = tokens.map(({ text }) => text.replace(/^(["'`])(.*)\1$/, "$2"));
      const first = words.findIndex((word) => /^output(new)?$/i.test(word));
      const at = words.lastIndexOf(field);
      return command === "lookup" && first > 0 && at > first && !/^as$/i.test(words[at + 1] ?? "");
    })
    ?.tokens.at(-1)?.to;

/** The server puts a filter behind the lookup that adds its field, even one that follows `stats`. */
const withLateFilters = (commands: string, filters: Filters) =>
  Object.entries(filters).reduce((text, [field, values]) => {
    const [end, name] = [endOfLookup(text, field), quoteField(field)];
    const choices = values.map((value) =>
      value === null ? `isnull(${name})` : `${name}=${literalOf(value)}`,
    );
    return end && choices.length
      ? `${text.slice(0, end)} | where ${choices.join(" OR ")}${text.slice(end)}`
      : text;
  }, commands);

/** `events` is the server's version of the leading row-wise commands, with the filters in it. */
export function searchQueryOf(
  query: string,
  events: string | undefined,
  variables: Scope["variables"],
  filters: Filters = {},
): string {
  if (events === undefined) return withLiterals(query, variables);
  const end = endOfRowWise(query);
  if (end === undefined) return events;
  return events + withLateFilters(` | ${withLiterals(query.slice(end), variables)}`, filters);
}
