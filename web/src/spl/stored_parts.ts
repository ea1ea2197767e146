// Saved searches and macros, whose commands only the server can see.
import { explainQuery } from "../api/search";
import { hasTraits } from "./commands";
import { givesEvents, listQuery, stagesOf } from "./pipeline";
import { commandsLeftOut, endOfRowWise } from "./row_wise";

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

export interface Verdict {
  givesEvents: boolean;
  /** The commands in its stored parts that need more than one event at a time. */
  blocking: string[];
}

/** Of a query that does not parse, it finds nothing wrong: running it then gives the error. */
export async function verdictOn(
  q: string,
  dialect: string | undefined,
  signal: AbortSignal,
): Promise<Verdict> {
  if (!givesEvents(q) || !hasStoredPart(q)) return { givesEvents: givesEvents(q), blocking: [] };
  const { parsed } = (await explainQuery(q, dialect, signal)).data;
  return {
    givesEvents:
      !parsed || (parsed.result_type === "events" && parsed.fields_produced.includes("*")),
    blocking: (parsed?.pipeline ?? [])
      // A type is not always a command's name, and a text does not always begin with one.
      .filter(({ type, text }) => !hasTraits(type, "row_wise") && endOfRowWise(`* | ${text}`))
      .flatMap(({ text }) => commandsLeftOut(text, q)),
  };
}

export const reallyGivesEvents = async (...asked: Parameters<typeof verdictOn>) =>
  (await verdictOn(...asked)).givesEvents;
