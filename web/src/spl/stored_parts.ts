// Saved searches and macros, whose commands only the server can see.
import { explainQuery } from "../api/search";
import { givesEvents, listQuery, stagesOf } from "./pipeline";

export const hasStoredPart = (query: string) =>
  stagesOf(query).some(
    ({ command, tokens }) =>
      /^(savedsearch|use)$/.test(command) ||
      tokens.some(
        ({ text }, i) =>
          text[0] === "`" &&
          (i === 0 || command === "search") &&
          !/^([=<>]|!=|(IN|LIKE)$)/.test(tokens[i + 1]?.text ?? ""),
      ),
  );

/** The start of a query that looks like a list of events, if a stored part may make it a table. */
export const doubtfulPart = (query: string) =>
  hasStoredPart(listQuery(query)) ? listQuery(query) : "";

/** Of a query that does not parse, it says yes: running it then gives the error. */
export async function reallyGivesEvents(
  q: string,
  dialect: string | undefined,
  signal: AbortSignal,
) {
  if (!givesEvents(q) || !hasStoredPart(q)) return givesEvents(q);
  const { parsed } = (await explainQuery(q, dialect, signal)).data;
  return !parsed || (parsed.result_type === "events" && parsed.fields_produced.includes("*"));
}
