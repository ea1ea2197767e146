// Searches with names, which the server keeps for everybody.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { asApiError } from "../../api/http";
import { loadSavedSearches, noteOpened, type SavedSearch } from "../../api/saved";
import { harmlessScope, typedQuery } from "../../spl/index_scope";
import { parseAddress } from "../../state/address";
import { useLoad } from "../../state/load";
import { canEdit, knowsRights, NEEDS_EDIT } from "../../state/session";
import { Failure } from "../../ui/failure";
import { IconButton } from "../../ui/icon";
import { onDemand } from "../../ui/on_demand";
import { describe, say } from "../../ui/toast";
import { ask } from "../question";
import { deleteSearch, saveShown } from "./saved_changes";

const Schedule = onDemand(async () => (await import("./schedule_dialog")).ScheduleDialog);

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

export function SavedSearches({ close }: { close: () => void }) {
  const [changes, setChanges] = useState(0);
  const [name, setName] = useState("");
  const [fault, setFault] = useState("");
  const [doomed, setDoomed] = useState("");
  const [scheduled, setScheduled] = useState<SavedSearch>();
  const load = useLoad<{ queries: SavedSearch[] }>(
    ({ signal }) => loadSavedSearches(signal),
    [changes],
  );
  // The menu may have opened before this part was loaded.
  const panel = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => panel.current?.querySelector("input")?.focus(), []);
  const searches = load.data.value?.queries ?? [];
  const namesake = searches.find((search) => search.name === name.trim());
  /** A change may have failed because the list is out of date. */
  const relist = (error?: unknown) => {
    setFault(error ? describe(asApiError(error)) : "");
    setDoomed("");
    setScheduled(undefined);
    setChanges((count) => count + 1);
  };
  const save = async () => {
    await saveShown(name.trim(), namesake);
    noteOpened();
    say(`Saved as ${name.trim()}.`);
    close();
  };
  return (
    <div ref={panel} class="saved">
      {!canEdit.value ? (
        knowsRights.value && <p class="faint">{NEEDS_EDIT}</p>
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
            {search.schedule && (
              <span class={`clip ${search.runs?.problem ? "error" : "faint"}`}>
                {search.runs?.problem ?? `Runs at ${search.schedule}`}
              </span>
            )}
          </button>
          <IconButton
            icon="history"
            label={`Schedule ${search.name}`}
            onClick={() => setScheduled(search)}
          />
          {doomed === search.id ? (
            <button
              type="button"
              class="error"
              onClick={() => deleteSearch(search).then(relist, relist)}
            >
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
      {scheduled && <Schedule search={scheduled} onClose={() => relist()} />}
    </div>
  );
}
