// Searches with names, which the server keeps for everybody.

import { useState } from "preact/hooks";
import { asApiError } from "../../api/http";
import { loadSavedSearches, noteOpened, type SavedSearch, saveSearch } from "../../api/saved";
import { harmlessScope, typedQuery } from "../../spl/index_scope";
import { formatAddress, parseAddress } from "../../state/address";
import { useLoad } from "../../state/load";
import { place } from "../../state/place";
import { canEdit, NEEDS_EDIT } from "../../state/session";
import { Failure } from "../../ui/failure";
import { Icon, IconButton } from "../../ui/icon";
import { Menu } from "../../ui/menu";
import { describe, say } from "../../ui/toast";
import { ask, queryOf } from "../question";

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

function open(search: SavedSearch) {
  const { q, from, to, view, dialect = "" } = search;
  noteOpened(search);
  const { at, ...shown } = parseAddress(view ?? "");
  // The stored text decides what is read: it may have been changed without its view.
  const stored = { q, dialect, in: shown.in };
  const typed = typedQuery(stored);
  const scope = typed === q ? harmlessScope(stored) : shown.in;
  ask({ ...shown, q: typed, in: scope, dialect, from: from || "all", to: to || "now" });
}

function SavedSearches({ close }: { close: () => void }) {
  const [changes, setChanges] = useState(0);
  const [name, setName] = useState("");
  const [fault, setFault] = useState("");
  const [doomed, setDoomed] = useState("");
  const load = useLoad<{ queries: SavedSearch[] }>(
    ({ signal }) => loadSavedSearches(signal),
    [changes],
  );
  const searches = load.data.value?.queries ?? [];
  const namesake = searches.find((search) => search.name === name.trim());
  /** A change may have failed because the list is out of date. */
  const relist = (error?: unknown) => {
    setFault(error ? describe(asApiError(error)) : "");
    setDoomed("");
    setChanges((count) => count + 1);
  };
  const remove = async (seen: SavedSearch) => (await import("./saved_changes")).deleteSearch(seen);
  const save = async () => {
    const search = searchToSave(name.trim());
    if (namesake) await (await import("./saved_changes")).replaceSearch(namesake, search);
    else await saveSearch(search);
    noteOpened();
    say(`Saved as ${name.trim()}.`);
    close();
  };
  return (
    <div class="saved">
      {!canEdit.value ? (
        <p class="faint">{NEEDS_EDIT}</p>
      ) : (
        <form
          onSubmit={(event) => {
            event.preventDefault();
            if (namesake)
              setFault("This name is already in use. Replacing the search affects everyone.");
            else save().catch(relist);
          }}
        >
          <input
            aria-label="Search name"
            placeholder="Search name"
            required
            value={name}
            onInput={({ currentTarget }) => setName(currentTarget.value)}
          />
          <button
            type={namesake ? "button" : "submit"}
            class="button"
            onClick={() => namesake && save().catch(relist)}
          >
            {namesake ? "Replace" : "Save"}
          </button>
        </form>
      )}
      <p role="alert" class="error">
        {fault || <Failure of={[load]} />}
      </p>
      {searches.map((search) => (
        <div key={search.id} class="choices saved-search">
          <button
            type="button"
            onClick={() => {
              open(search);
              close();
            }}
          >
            <span class="clip">{search.name}</span>
            <span class="clip mono faint">{search.q}</span>
          </button>
          {doomed === search.id ? (
            <button type="button" class="error" onClick={() => remove(search).then(relist, relist)}>
              Delete for everyone
            </button>
          ) : (
            canEdit.value && (
              <IconButton
                icon="close"
                label={`Delete ${search.name}`}
                onClick={() => setDoomed(search.id)}
              />
            )
          )}
        </div>
      ))}
    </div>
  );
}

export const SavedMenu = () => (
  <Menu
    name="Saved searches"
    class="icon-button"
    label={
      <>
        <Icon name="bookmark" />
        <span class="unseen">Saved</span>
      </>
    }
  >
    {(close) => <SavedSearches close={close} />}
  </Menu>
);
