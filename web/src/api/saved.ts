import { request } from "./http";

export interface SearchToSave {
  name: string;
  q: string;
  from?: string;
  to?: string;
  view?: string;
  dialect?: string;
}
export interface SavedSearch extends SearchToSave {
  id: string;
}

export const loadSavedSearches = (signal: AbortSignal) =>
  request<{ queries: SavedSearch[] }>("queries", { signal });

/** With an id, it replaces that search. */
export const saveSearch = (body: SearchToSave, id?: string) =>
  request(id ? `queries/${id}` : "queries", { method: id ? "PUT" : "POST", body });

export const deleteSearch = (id: string) => request(`queries/${id}`, { method: "DELETE" });
