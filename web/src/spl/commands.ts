// The server's command table. The page needs it before any request, so commands.json is a copy of
// `command_details` from /api/v1/language; a browser test fails if they differ. The build keeps
// only the traits.
import table from "./commands.json" with { type: "json" };

export type Trait =
  | "leading"
  | "row_wise"
  | "filters"
  | "keeps_row_count"
  | "keeps_order"
  | "keeps_events"
  | "takes_aggregates"
  | "writes";

const TRAITS: ReadonlyMap<string, { traits: string[] }> = new Map(
  Object.entries({
    ...table,
    from: { traits: ["leading", "row_wise", "filters", "keeps_order", "keeps_events"] },
  }),
);

export const hasTraits = (command: string, ...traits: Trait[]) =>
  traits.every((trait) => TRAITS.get(command)?.traits.includes(trait));

export const isCommandName = (word: string) => TRAITS.has(word);
