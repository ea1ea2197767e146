// The server's command table. The page needs it before any request, so commands.json is a copy of
// `command_details` from /api/v1/language; a browser test fails if they differ.
import table from "./commands.json";

export type Trait =
  | "leading"
  | "row_wise"
  | "filters"
  | "keeps_row_count"
  | "keeps_order"
  | "keeps_events"
  | "takes_aggregates"
  | "writes";

export interface CommandDetails {
  arguments: string;
  summary: string;
  traits: string[];
}

export const COMMANDS: ReadonlyMap<string, CommandDetails> = new Map([
  ...Object.entries(table),
  [
    "from",
    {
      arguments: "INDEX, ...",
      summary: "selects the indexes to read",
      traits: ["leading", "row_wise", "filters", "keeps_order", "keeps_events"],
    },
  ],
]);

export const hasTraits = (command: string, ...traits: Trait[]) =>
  traits.every((trait) => COMMANDS.get(command)?.traits.includes(trait));
