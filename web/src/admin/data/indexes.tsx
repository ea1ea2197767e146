// Indexes with their sizes and limits, and what is about to be deleted.
import type { Column } from "../../cluster/plain_table";
import { Link, searchFor } from "../../editing/link";
import { bytes, counted, rounded } from "../../format/number";
import { go } from "../../state/place";
import { type Deletion, loadStorageStatus, loadStoredIndexes, type StoredIndex } from "../api/data";
import { editorAt, type Kind } from "../definitions/kind";
import { DefinitionList, useDefinitions } from "../definitions/list";
import { Action, Facts, Meter, Noted, When } from "../parts/cells";
import { Listing } from "../parts/listing";
import { LoadState, Notes } from "../parts/notes";
import { may, openDialog, sectionAt, useCurrent, useWatched } from "../state";
import { Deletions, IndexDialog, UNFLUSHED } from "./deletions";
import { LoweredLimits } from "./lowered";

/** A bare 0 reads as if nothing were kept. */
const keptFor = (retention: string) => (/^0s?$/.test(retention) ? "forever" : retention);

export const INDEX: Kind = {
  id: "index",
  noun: "index policy",
  needs: "admin",
  nameHint: "An index, or a pattern such as web-*, which applies to each match separately.",
  settings: [
    {
      key: "retention",
      label: "Retention",
      placeholder: "Inherited",
      hint: "Such as 30d, 6mon or 1y. 6m is six minutes, and 0 keeps events forever.",
      shown: keptFor,
    },
    {
      key: "max_size",
      label: "Size limit",
      placeholder: "Inherited",
      hint: "After compression, such as 200gb. The earliest arrivals make room. 0 means no limit.",
      shown: (size) => (size === "0" ? "no limit" : size),
    },
    {
      key: "immutable",
      label: "Protection",
      options: [
        ["", "Events can be deleted"],
        ["true", "Immutable until they expire"],
      ],
      hint: "Nobody can undo this, or shorten the period above, while the index has events.",
      shown: (value) => (/^(true|yes|on)$/i.test(value) ? "immutable" : ""),
    },
  ],
};

const columnsFor = (totalBytes: number): Column<StoredIndex>[] => [
  {
    name: "Index",
    cell: ({ name, first_event }) => (
      <Link class="link" to={{ ...searchFor({ from: first_event ?? "all" }), in: name }}>
        <b>{name}</b>
      </Link>
    ),
  },
  {
    name: "Events",
    isNumber: true,
    cell: ({ event_count }) => (event_count == null ? "–" : rounded(event_count)),
  },
  {
    name: "Size",
    isNumber: true,
    cell: ({ storage_bytes: size, event_count }) =>
      size === undefined ? (
        "–"
      ) : size === 0 && event_count ? (
        UNFLUSHED
      ) : (
        <>
          {bytes(size)} <Meter percent={(100 * size) / (totalBytes || 1)} />
        </>
      ),
  },
  {
    name: "Retention",
    cell: ({ retention, immutable }) =>
      immutable ? <Noted note="immutable">{keptFor(retention)}</Noted> : keptFor(retention),
  },
  {
    name: "Size limit",
    cell: ({ max_size_bytes: limit, days_that_fit: days }) =>
      limit ? (
        <Noted note={days !== undefined && `fits ${counted(days, "day")}`}>{bytes(limit)}</Noted>
      ) : (
        <span class="faint">–</span>
      ),
  },
  { name: "Oldest", cell: ({ first_event }) => <When time={first_event} /> },
  { name: "Newest", cell: ({ last_event }) => <When time={last_event} /> },
];

const indexActions = ({ name, immutable }: StoredIndex) => (
  <>
    <Action verb="Set limits" of={`of ${name}`} onClick={() => go(editorAt(INDEX.id, name))} />
    {!immutable && (
      <Action
        verb="Drop"
        of={name}
        isDangerous
        onClick={() => openDialog(<IndexDialog verb="drop" name={name} />)}
      />
    )}
  </>
);

const pendingActions = ({ index, reason }: Deletion) => (
  <>
    {reason === "drop" && (
      <Action
        verb="Undo drop"
        of={`of ${index}`}
        onClick={() => openDialog(<IndexDialog verb="undrop" name={index} />)}
      />
    )}
    {reason !== "storage.max_size" && (
      <Action
        verb="Delete now"
        of={`from ${index}`}
        isDangerous
        onClick={() => openDialog(<IndexDialog verb="skip-grace" name={index} />)}
      />
    )}
  </>
);

function Retention() {
  const status = useWatched(loadStorageStatus, [], () => 2000);
  const { pending, lowered, grace_warning, warnings, policy } = status.data.value?.retention ?? {};
  return (
    <>
      <LoadState load={status} />
      <LoweredLimits of={lowered} />
      <Deletions
        title="Waiting to be deleted"
        rows={pending}
        actions={may("admin") && pendingActions}
      />
      <Notes texts={warnings?.filter((text) => text !== grace_warning)} />
      <DefinitionList
        title="Index policies"
        of={useDefinitions(INDEX)}
        empty="No policies yet, so the server's configuration file sets all limits."
      />
      {policy && (
        <p class="admin-footnote">
          The default retention is {keptFor(policy)}. An exact name wins over a pattern, and a
          longer pattern over a shorter one.
        </p>
      )}
    </>
  );
}

export function Indexes() {
  const load = useCurrent(loadStoredIndexes);
  const indexes = load.data.value?.indexes;
  const total = (name: "event_count" | "storage_bytes") =>
    (indexes ?? []).reduce((sum, index) => sum + (index[name] ?? 0), 0);
  const lacksFigures = indexes?.some(({ event_count }) => event_count == null);
  return (
    <>
      <LoadState load={load} />
      <Notes
        mood=""
        texts={[lacksFigures && "Figures are left out where you can read only a part of an index"]}
      />
      {indexes && !lacksFigures && (
        <Facts
          large
          of={{
            Indexes: rounded(indexes.length),
            Events: rounded(total("event_count")),
            Size:
              total("storage_bytes") === 0 && total("event_count")
                ? UNFLUSHED
                : bytes(total("storage_bytes")),
          }}
        />
      )}
      <Listing
        title="Stored indexes"
        rows={indexes}
        keyOf={({ name }) => name}
        columns={columnsFor(total("storage_bytes"))}
        actions={may("admin") && indexActions}
        empty={
          <>
            An index appears with its first event.{" "}
            <Link class="link" to={{ ...sectionAt(""), page: "add-data" }}>
              Add data
            </Link>
          </>
        }
      />
      {may("monitor") && <Retention />}
    </>
  );
}
