// Says which indexes the search reads, and chooses others.
import { useState } from "preact/hooks";
import { compact } from "../../format/number";
import { ALL_INDEXES, type Reach, withIndexChosen } from "../../spl/index_scope";
import { indexes } from "../../state/session";
import { Icon } from "../../ui/icon";
import { Menu } from "../../ui/menu";
import { chooseIndex, inScope, reach, typedText } from "../question";
import "./scope.css";

const LISTED_MAX = 100;
const SEARCHABLE_MIN = 10;
const NOTES = {
  scope: "",
  query: "The query sets its own indexes.",
  stored:
    "A macro or saved search reads main unless it names an index. Put FROM before a macro to choose one.",
  dialect: "LogQL selects streams by their labels, in all indexes that you can read.",
};

const nameOf = (index: string) => (index === ALL_INDEXES ? "All indexes" : index);
const labelOf = ({ names, setBy }: Reach) =>
  setBy === "stored" ? "main, or as defined" : names.map(nameOf).join(", ") || "Set by the query";

function leavesSomeOut(): boolean {
  const { names } = reach.value;
  const known = indexes.data.value?.indexes ?? [];
  return !names.includes(ALL_INDEXES) && known.some(({ name }) => !names.includes(name));
}

function Choices({ close }: { close: () => void }) {
  const [wanted, setWanted] = useState("");
  const known = indexes.data.value?.indexes ?? [];
  const found = known.filter(({ name }) => name.toLowerCase().includes(wanted));
  const listed: typeof known = [{ name: ALL_INDEXES }, ...found.slice(0, LISTED_MAX)];
  return (
    <div class="choices">
      {known.length >= SEARCHABLE_MIN && (
        <input
          type="search"
          aria-label="Find an index"
          placeholder="Find an index"
          onInput={({ currentTarget }) => setWanted(currentTarget.value.toLowerCase())}
        />
      )}
      {listed.map(({ name, event_count }) => (
        <button
          key={name}
          type="button"
          aria-current={reach.value.names.includes(name)}
          onClick={() => {
            chooseIndex(name);
            close();
          }}
        >
          <span class="clip">{nameOf(name)}</span>
          {event_count != null && <span class="faint number">{compact(event_count)}</span>}
        </button>
      ))}
      {found.length > LISTED_MAX && <p class="faint">{found.length - LISTED_MAX} more</p>}
    </div>
  );
}

export function IndexPicker() {
  const note = NOTES[reach.value.setBy];
  return (
    <Menu
      name="Indexes to search"
      class={`button index-picker ${leavesSomeOut() ? "narrowed" : ""}`}
      label={
        <>
          <Icon name="index" />
          <span class="unseen">Search in </span>
          <span class="clip">{labelOf(reach.value)}</span>
          <Icon name="down" />
        </>
      }
    >
      {(close) => (
        <div class="index-menu">
          {note && <p class="faint">{note}</p>}
          {withIndexChosen(inScope(typedText()), ALL_INDEXES) !== null && <Choices close={close} />}
        </div>
      )}
    </Menu>
  );
}

/** Absent where it would find nothing more, or would overrule the query. */
export const SearchAllIndexes = () =>
  reach.value.setBy === "scope" && leavesSomeOut() ? (
    <button type="button" class="link" onClick={() => chooseIndex(ALL_INDEXES)}>
      Search all indexes
    </button>
  ) : null;
