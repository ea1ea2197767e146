import { hasTraits } from "./commands";
import { stagesOf } from "./pipeline";

/** Where the first command that needs more than one row at a time begins, if there is one. */
export const endOfRowWise = (query: string) =>
  stagesOf(query).find(({ command }) => !hasTraits(command, "row_wise"))?.tokens[0]?.from;
