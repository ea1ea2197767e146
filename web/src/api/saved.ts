import { request } from "./http";

export interface SearchToSave {
  name: string;
  q: string;
  from?: string;
  to?: string;
  view?: string;
  dialect?: string;
  /** These three stay as they are if they are left out. */
  schedule?: string;
  tz?: string;
  notify?: string[];
}
export interface SavedSearch extends SearchToSave {
  id: string;
  /** Its audience, if it belongs to a team or to restricted keys. */
  bound_to?: object;
  runs?: {
    next: string | null;
    running: string | null;
    last: string | null;
    failed?: boolean;
    rows?: number;
    problem?: string;
  };
}

export const loadSavedSearches = (signal?: AbortSignal) =>
  request<{ queries: SavedSearch[] }>("queries", { signal });

let opened: SavedSearch | undefined;

/** The search whose text the page now shows. Saving a search makes the text the user's own. */
export function noteOpened(search?: SavedSearch) {
  opened = search;
}

/** Names the opened search while its text is unchanged, so the server can check its author. */
export const asSaved = (q: string): { q: string; headers: Record<string, string> } =>
  opened?.q.trim() === q.trim()
    ? { q: opened.q, headers: { "X-Saved-Search": opened.id } }
    : { q, headers: {} };

/** With an id, it replaces that search. */
export const saveSearch = (body: SearchToSave, id?: string) =>
  request(id ? `queries/${id}` : "queries", { method: id ? "PUT" : "POST", body });
