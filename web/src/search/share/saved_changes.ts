// Saves a search. It replaces or deletes one only in the version that the person has seen.
import { ApiError, ifUnchanged, request } from "../../api/http";
import {
  loadSavedSearches,
  type SavedSearch,
  type SearchToSave,
  saveSearch,
} from "../../api/saved";
import { formatAddress, parseAddress } from "../../state/address";
import { place } from "../../state/place";
import { queryOf } from "../question";

function searchToSave(name: string) {
  const { q, dialect, from, to, tab, columns, by, chart, previous, of, order } = place.peek();
  const view = formatAddress({
    ...parseAddress(""),
    in: place.peek().in,
    tab,
    columns,
    by,
    chart,
    previous,
    of,
    order,
  }).slice(1);
  return {
    name,
    q: queryOf(q.trim()).q,
    ...(from !== "all" && { from }),
    to,
    view,
    ...(dialect && { dialect }),
  };
}

async function requireUnchanged(seen: SavedSearch) {
  const now = (await loadSavedSearches()).data.queries.find(({ id }) => id === seen.id);
  if (JSON.stringify({ ...now, runs: 0 }) !== JSON.stringify({ ...seen, runs: 0 }))
    throw new ApiError(412, {
      code: "PRECONDITION_FAILED",
      message: "Somebody else has just changed this search. Check it below first.",
    });
}

/** Not as a definition, whose route takes If-Match but would store an invalid query. */
export async function replaceSearch(seen: SavedSearch, search: SearchToSave) {
  await requireUnchanged(seen);
  await saveSearch(search, seen.id);
}

/** Saves what the page shows. */
export const saveShown = (name: string, namesake?: SavedSearch) =>
  namesake ? replaceSearch(namesake, searchToSave(name)) : saveSearch(searchToSave(name));

/** Only its definition has a revision. It is read first, so that the comparison vouches for it. */
export async function deleteSearch(seen: SavedSearch) {
  const path = `definitions/savedsearch/${encodeURIComponent(seen.name)}`;
  const parameters = { audience: seen.bound_to ? JSON.stringify(seen.bound_to) : "" };
  const { data } = await request<{ revision: number }>(path, { parameters }).finally(() =>
    requireUnchanged(seen),
  );
  await request(path, { method: "DELETE", parameters, headers: ifUnchanged(data.revision) });
}
