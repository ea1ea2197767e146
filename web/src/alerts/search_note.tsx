// Says how a rule that is made from a search differs from it, until its query is edited.
import { scopedQuery } from "../spl/index_scope";
import { place } from "../state/place";
import { conditionForSearch, departuresFrom } from "./condition";

export function SearchNote({ query }: { query: string }) {
  const { view, q, in: scope, dialect } = place.value;
  if (view !== "new-from-search") return null;
  const search = scopedQuery({ q: q.trim() || "*", in: scope, dialect });
  const departures = departuresFrom(search);
  if (departures.length === 0 || conditionForSearch(search).query !== query) return null;
  return (
    <p class="banner wary" role="note">
      {departures.join(" ")}
    </p>
  );
}
