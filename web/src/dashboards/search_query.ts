// A panel's query as one that the search page can run by itself.
import type { Scope } from "../api/dashboards";
import { tokenize } from "../spl/lexer";
import { quoteString } from "../spl/quote";
import { endOfRowWise } from "../spl/row_wise";

export function withLiterals(query: string, variables: Scope["variables"]): string {
  const literal = (whole: string, name: string) => {
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    if (value === undefined) return whole;
    if (typeof value === "string") return quoteString(value);
    return Number(value) < 0 ? `(${value})` : String(value);
  };
  return tokenize(query)
    .filter(({ text, kind }) => kind !== "comment" && !/^["'`]/.test(text))
    .reduceRight(
      (rest, { text, from, to }) =>
        rest.slice(0, from) + text.replace(/\$(\w+)/g, literal) + rest.slice(to),
      query,
    );
}

/** `events` is the server's version of the leading row-wise commands, with the filters in it. */
export function searchQueryOf(
  query: string,
  events: string | undefined,
  variables: Scope["variables"],
): string {
  if (events === undefined) return withLiterals(query, variables);
  const end = endOfRowWise(query);
  return end === undefined ? events : `${events} | ${withLiterals(query.slice(end), variables)}`;
}
