// Materialised views, with their state and size.
import { loadViews, type View } from "../../api/views";
import type { Column } from "../../cluster/plain_table";
import { Link, searchFor } from "../../editing/link";
import { bytes, counted, duration, rounded } from "../../format/number";
import { go } from "../../state/place";
import { editorAt } from "../definitions/kind";
import { Action, Noted, State, shortened } from "../parts/cells";
import { Listing } from "../parts/listing";
import { LoadState, Notes } from "../parts/notes";
import { may, openDialog, useWatched } from "../state";
import { BackfillDialog, DropViewDialog, PauseDialog } from "./view_dialogs";
import { VIEW } from "./view_kind";

const MOODS = {
  active: "good",
  backfilling: "wary",
  rebuilding: "wary",
  paused: "",
  error: "bad",
} as const;

const progressOf = ({ backfill }: View) =>
  backfill &&
  `${backfill.percent}%${backfill.eta_seconds ? `, ${duration(1000 * backfill.eta_seconds)} left` : ""}`;

const COLUMNS: Column<View>[] = [
  {
    name: "View",
    cell: ({ name, query, shared }) => (
      <Noted note={shortened(query)}>
        <Link class="link" to={searchFor({ q: `FROM ${name}`, from: "all" })}>
          <b>{name}</b>
        </Link>{" "}
        {shared && <span class="badge">shared</span>}
      </Noted>
    ),
  },
  {
    name: "Status",
    cell: (view) => (
      <Noted note={progressOf(view)}>
        <State mood={MOODS[view.status]}>{view.status}</State>
      </Noted>
    ),
  },
  { name: "Rows", isNumber: true, cell: ({ rows }) => rounded(rows) },
  { name: "Size", isNumber: true, cell: (view) => bytes(view.storage_bytes) },
  {
    name: "Retention",
    cell: ({ retention }) => (/^0s?$/.test(retention ?? "0") ? "forever" : retention),
  },
  { name: "Lag", isNumber: true, cell: ({ lag_ms }) => (lag_ms ? duration(lag_ms) : "–") },
  {
    name: "Overflow",
    isNumber: true,
    cell: ({ overflow_events: events, max_groups }) =>
      events ? (
        <Noted note={`over ${counted(max_groups, "group")}`}>{counted(events, "event")}</Noted>
      ) : (
        "–"
      ),
  },
];

const actions = (view: View) => (
  <>
    {!view.paused && !view.backfill && (
      <Action
        verb="Backfill"
        of={view.name}
        onClick={() => openDialog(<BackfillDialog {...view} />)}
      />
    )}
    <Action
      verb={view.paused ? "Resume" : "Pause"}
      of={view.name}
      onClick={() => openDialog(<PauseDialog {...view} />)}
    />
    <Action verb="Edit" of={view.name} onClick={() => go(editorAt(VIEW.id, view.name))} />
    <Action
      verb="Drop"
      of={view.name}
      isDangerous
      onClick={() => openDialog(<DropViewDialog {...view} />)}
    />
  </>
);

const isBuilding = ({ status }: View) => status === "backfilling" || status === "rebuilding";

export function Views() {
  const load = useWatched(loadViews, [], (data) => (data?.views.some(isBuilding) ? 2000 : 20_000));
  const views = load.data.value?.views;
  return (
    <>
      <LoadState load={load} />
      <Notes
        mood="bad"
        texts={views?.map(
          ({ name, error }) => error !== null && `The view ${name} cannot be updated: ${error}`,
        )}
      />
      <Listing
        title="Materialised views"
        rows={views}
        keyOf={({ name }) => name}
        columns={COLUMNS}
        actions={may(VIEW.needs) && actions}
        empty={
          may(VIEW.needs)
            ? "No views yet. A view can keep a year of trends from two weeks of logs."
            : "There are no views that you may read."
        }
      />
      {views && views.length > 0 && (
        <p class="admin-footnote">
          Rows, size and overflow count what is stored. Queries add the newer events, so only a
          paused view lags.
        </p>
      )}
    </>
  );
}
