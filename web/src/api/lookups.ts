// Stored lookup tables.
import { ifUnchanged, request, send } from "./http";

export interface LookupTable {
  name: string;
  rows: number;
  size_bytes: number;
  /** The first ones, if there are many. */
  columns: string[];
  column_count: number;
  shared: boolean;
  /** Missing in the `after` of a dry run. */
  revision?: number;
  updated_at: string;
  updated_by?: string;
}

export interface LookupChange {
  before: LookupTable | null;
  after: LookupTable;
}

const pathOf = (name: string) => `lookups/${encodeURIComponent(name)}`;

/** Older nodes give no revision, and ignore the header. */
const ifStill = (table: LookupTable | null) =>
  table && !table.revision ? {} : ifUnchanged(table?.revision ?? 0);

export const loadLookups = (signal: AbortSignal) =>
  request<{ lookups: LookupTable[] }>("lookups", { signal });

/** `replaced`: the table that the user has agreed to replace, or null for none. */
export const putLookup = (
  name: string,
  file: File,
  parameters: { shared?: boolean; dry_run?: boolean },
  replaced?: LookupTable | null,
) =>
  request<LookupChange>(pathOf(name), {
    method: "PUT",
    parameters,
    file,
    headers: {
      "Content-Type": "text/csv",
      ...(replaced !== undefined && ifStill(replaced)),
      ...(file.name.endsWith(".gz") && { "Content-Encoding": "gzip" }),
    },
  });

export const deleteLookup = (table: LookupTable) =>
  request(pathOf(table.name), { method: "DELETE", headers: ifStill(table) });

export const lookupAsCsv = async (name: string) => (await send(pathOf(name))).blob();
