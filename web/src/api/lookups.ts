// Stored lookup tables.
import { request, send } from "./http";

export interface LookupTable {
  name: string;
  rows: number;
  size_bytes: number;
  /** The first ones, if there are many. */
  columns: string[];
  column_count: number;
  shared: boolean;
  updated_at: string;
  updated_by?: string;
}

export interface LookupChange {
  before: LookupTable | null;
  after: LookupTable;
}

const pathOf = (name: string) => `lookups/${encodeURIComponent(name)}`;

export const loadLookups = (signal: AbortSignal) =>
  request<{ lookups: LookupTable[] }>("lookups", { signal });

export const putLookup = (
  name: string,
  file: File,
  parameters: { shared?: boolean; dry_run?: boolean },
) =>
  request<LookupChange>(pathOf(name), {
    method: "PUT",
    parameters,
    file,
    headers: {
      "Content-Type": "text/csv",
      ...(file.name.endsWith(".gz") && { "Content-Encoding": "gzip" }),
    },
  });

export const deleteLookup = (name: string) => request(pathOf(name), { method: "DELETE" });

export const lookupAsCsv = async (name: string) => (await send(pathOf(name))).blob();
