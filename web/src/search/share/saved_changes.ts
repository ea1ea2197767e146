// Replaces or deletes a saved search only in the version that the person has seen.
import { ApiError, ifUnchanged, request } from "../../api/http";
import {
  loadSavedSearches,
  type SavedSearch,
  type SearchToSave,
  saveSearch,
} from "../../api/saved";

async function requireUnchanged(seen: SavedSearch) {
  const now = (await loadSavedSearches()).data.queries.find(({ id }) => id === seen.id);
  if (JSON.stringify(now) !== JSON.stringify(seen))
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

/** Only its definition has a revision. It is read first, so that the comparison vouches for it. */
export async function deleteSearch(seen: SavedSearch) {
  const path = `definitions/savedsearch/${encodeURIComponent(seen.name)}`;
  const parameters = { audience: seen.bound_to ? JSON.stringify(seen.bound_to) : "" };
  const { data } = await request<{ revision: number }>(path, { parameters }).finally(() =>
    requireUnchanged(seen),
  );
  await request(path, { method: "DELETE", parameters, headers: ifUnchanged(data.revision) });
}
