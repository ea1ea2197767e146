import { hasTraits } from "./commands";
import { onlyOrders, type Stage, stagesOf, startOf, withStages } from "./pipeline";

/** Where the first command that needs more than one row at a time begins, if there is one. */
export const endOfRowWise = (query: string) =>
  stagesOf(query).find(({ command }) => !hasTraits(command, "row_wise"))?.tokens[0]?.from;

const isRowWise = ({ command }: Stage) => hasTraits(command, "row_wise");

/** It takes the first or last rows of an order. */
export const cutsList = ({ command }: Stage) => /^(head|limit|take|tail|sort)$/.test(command);

/**
 * The nearest query that works on one event at a time. It ends at a command that adds fields to
 * its rows, since those behind it may need them.
 */
export const nearestRowWise = (query: string) =>
  withStages(
    startOf(
      query,
      (stage) =>
        isRowWise(stage) || onlyOrders(stage) || cutsList(stage) || stage.command === "dedup",
    ),
    isRowWise,
  );

/** The commands of `query` that `other` lacks, as they are written. */
export function commandsLeftOut(query: string, other: string): string[] {
  const textsOf = (q: string) =>
    stagesOf(q).map(({ tokens }) => q.slice(tokens[0]?.from, tokens.at(-1)?.to));
  const kept = textsOf(other);
  return textsOf(query).filter((text) => !kept.includes(text));
}
