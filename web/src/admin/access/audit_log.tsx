// The newest records of the index _audit.
import { useState } from "preact/hooks";
import {
  addressOf,
  type EventAddress,
  loadEvent,
  type Result,
  rowsOf,
  runQuery,
} from "../../api/search";
import { cell, type Row, textOf } from "../../api/values";
import type { Column } from "../../cluster/plain_table";
import { Button, Field } from "../../editing/controls";
import { diffTexts } from "../../editing/diff";
import { DiffView } from "../../editing/diff_view";
import { Link, searchFor } from "../../editing/link";
import { bytes, counted } from "../../format/number";
import { useLoad } from "../../state/load";
import { zone } from "../../state/settings";
import { Action, Facts, Noted, State, When } from "../parts/cells";
import { Details } from "../parts/dialogs";
import { Listing } from "../parts/listing";
import { LoadState } from "../parts/notes";
import { PERIODS } from "../parts/periods";
import { openDialog, refresh, refreshes } from "../state";
import { actionOf, auditQuery, TOPICS } from "./audit_query";

const LIMIT = 500;

/** The first of these fields that the record has. */
const first = (row: Row, ...names: string[]) =>
  names.map((name) => textOf(cell(row, name))).find(Boolean) ?? "";

const resultOf = (row: Row) =>
  [
    counted(Number(first(row, "rows")), "row"),
    first(row, "bytes") && bytes(Number(first(row, "bytes"))),
    first(row, "indexes") && `from ${first(row, "indexes").replaceAll(",", ", ")}`,
  ]
    .filter(Boolean)
    .join(", ");

function Outcome({ row }: { row: Row }) {
  const status = Number(first(row, "status"));
  if (status >= 400) return <State mood="bad">{`failed (${status})`}</State>;
  if (first(row, "rows") && first(row, "request_id"))
    return (
      <Noted note={resultOf(row)}>
        <State mood="good">done</State>
      </Noted>
    );
  if (first(row, "action") !== "refused") return <State mood="good">done</State>;
  return first(row, "mode") === "observe" ? (
    <State mood="wary">observed</State>
  ) : (
    <State mood="bad">refused</State>
  );
}

const COLUMNS: Column<Row>[] = [
  { name: "Time", cell: (row) => <When time={first(row, "_time")} seconds /> },
  {
    name: "Who",
    cell: (row) => (
      <Noted note={first(row, "client")}>
        <b>{first(row, "person", "key") || (first(row, "client") ? "No key" : "The server")}</b>
        {first(row, "claimed_user") && ` (says it is for ${first(row, "claimed_user")})`}
      </Noted>
    ),
  },
  {
    name: "Action",
    cell: (row) => `${first(row, "change")} ${actionOf(first(row, "action"), first(row, "route"))}`,
  },
  {
    name: "What",
    cell: (row) => (
      <Noted note={first(row, "route")}>
        {first(row, "query", "target", "reason", "parameters", "after", "mode")}
      </Noted>
    ),
  },
  { name: "Outcome", cell: (row) => <Outcome row={row} /> },
];

const RecordDialog = ({ address }: { address: EventAddress }) => (
  <Details title="Audit record" get={(signal) => loadEvent(address, { whole: true, signal })}>
    {(row) => {
      const names = Object.keys(row).filter((name) => !/^(_(?!time)|before$|after$)/.test(name));
      // A saved search has its new text in `target`.
      const after = first(
        row,
        first(row, "action") === "saved_search" && first(row, "change") !== "delete"
          ? "target"
          : "after",
      );
      return (
        <>
          <Facts of={Object.fromEntries(names.map((name) => [name, first(row, name)]))} />
          {first(row, "before", "after") && (
            <DiffView lines={diffTexts(first(row, "before"), after)} />
          )}
        </>
      );
    }}
  </Details>
);

function details(row: Row) {
  const address = addressOf(row);
  return (
    address && (
      <Action
        verb="Details"
        of={`of ${first(row, "target", "action")}`}
        onClick={() => openDialog(<RecordDialog address={address} />)}
      />
    )
  );
}

export function AuditLog() {
  const [form, setForm] = useState({ topic: "Changes", from: "-24h", who: "", text: "" });
  // Each search is itself audited, so typing alone starts none.
  const [asked, setAsked] = useState(form);
  const query = { q: auditQuery(asked), from: asked.from };
  const load = useLoad<Result>(
    (watcher) => runQuery("audit", { ...query, tz: zone.peek(), limit: LIMIT }, watcher),
    [query, refreshes.value],
  );
  const bind = (name: keyof typeof form) => ({
    value: form[name],
    onChange: (value: string) => {
      setForm({ ...form, [name]: value });
      if (name === "topic" || name === "from") setAsked({ ...form, [name]: value });
    },
  });
  const search = (event: Event) => {
    event.preventDefault();
    setAsked(form);
    refresh();
  };
  const result = load.error.value ? undefined : load.data.value;
  return (
    <>
      <form class="admin-controls" onSubmit={search}>
        <Field
          label="Show"
          options={Object.keys(TOPICS).map((topic) => [topic, topic])}
          {...bind("topic")}
        />
        <Field label="Period" options={PERIODS} {...bind("from")} />
        <Field label="Key or person" placeholder="Anyone" {...bind("who")} />
        <Field label="Containing" {...bind("text")} />
        <Button>Find</Button>
      </form>
      <LoadState load={load} />
      <div class={load.busy.value ? "stale" : undefined}>
        <Listing
          key={JSON.stringify(query)}
          title="Records"
          rows={result && rowsOf(result)}
          keyOf={(row) => first(row, "_id")}
          columns={COLUMNS}
          actions={details}
          isFiltered
          empty="No records match."
          tools={
            <>
              {result?.has_more && <span class="faint">Only the newest {LIMIT} are shown.</span>}
              <Link class="link" to={searchFor({ ...query, columns: null })}>
                Open in Search
              </Link>
            </>
          }
        />
      </div>
    </>
  );
}
