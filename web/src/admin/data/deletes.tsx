// Deleting events by a filter. The filter may be a secret, so it stays out of the address.
import { now } from "../../api/http";
import type { Column } from "../../cluster/plain_table";
import { Button, Field } from "../../editing/controls";
import { rounded } from "../../format/number";
import { indexes } from "../../state/session";
import { zone } from "../../state/settings";
import { binder, useDraft } from "../../state/use_draft";
import { type Delete, loadDeletes } from "../api/data";
import { Action, Noted, State, shortened, When } from "../parts/cells";
import { Listing } from "../parts/listing";
import { LoadState } from "../parts/notes";
import { openDialog, useWatched } from "../state";
import { ChangeDeleteDialog, NewDeleteDialog, ReceiptDialog } from "./delete_dialogs";

const BLANK = { index: "", filter: "", from: "", to: "" };

function DeleteForm() {
  const draft = useDraft("delete", BLANK);
  const form = draft.value;
  const bind = binder(draft);
  const preview = (event: Event) => {
    event.preventDefault();
    const wanted = {
      index: form.index.trim(),
      filter: form.filter,
      from: form.from.trim() || undefined,
      to: form.to.trim() || undefined,
      tz: zone.value,
    };
    openDialog(<NewDeleteDialog wanted={wanted} onDone={draft.drop} />);
  };
  return (
    <form class="admin-card" onSubmit={preview}>
      <Field
        label="Filter"
        required
        isCode
        hint="A search, such as user_id=42. Unlike other searches, it is not written to the audit log."
        {...bind("filter")}
      />
      <div class="admin-controls">
        <Field
          label="Index"
          required
          suggestions={indexes.data.value?.indexes.map(({ name }) => name)}
          {...bind("index")}
        />
        <Field label="From (optional)" placeholder="-7d or YYYY-MM-DD" {...bind("from")} />
        <Field label="To (optional)" placeholder="-1h or YYYY-MM-DD" {...bind("to")} />
        <Button kind="primary">Preview</Button>
      </div>
    </form>
  );
}

const isWaiting = ({ status, erase_at = "" }: Delete) =>
  status === "hidden" && Date.parse(erase_at) > now() + 5000;

const COLUMNS: Column<Delete>[] = [
  {
    name: "Filter",
    cell: ({ id, filter }) => (
      <Noted note={id}>{filter ? <code>{shortened(filter)}</code> : "Not kept"}</Noted>
    ),
  },
  { name: "Index", cell: ({ index }) => index },
  {
    name: "Events",
    isNumber: true,
    cell: (entry) =>
      entry.uncounted
        ? "not counted"
        : rounded(entry.status === "erased" ? entry.erased_events : entry.matched_events),
  },
  {
    name: "Status",
    cell: (entry) => (
      <Noted
        note={
          isWaiting(entry) ? (
            <>
              to be erased <When time={entry.erase_at} />
            </>
          ) : (
            entry.waiting_for?.join("; ")
          )
        }
      >
        <State mood={entry.status === "erased" ? "good" : entry.status === "undone" ? "" : "wary"}>
          {entry.status}
        </State>
      </Noted>
    ),
  },
  {
    name: "Requested",
    cell: (entry) => (
      <Noted note={entry.requested_by}>
        <When time={entry.requested_at} />
      </Noted>
    ),
  },
];

function actions({ id, status }: Delete) {
  if (status === "erased")
    return (
      <Action
        verb="Receipt"
        of={`of ${id}`}
        onClick={() => openDialog(<ReceiptDialog id={id} />)}
      />
    );
  return (
    status === "hidden" && (
      <>
        <Action
          verb="Undo"
          of={id}
          onClick={() => openDialog(<ChangeDeleteDialog id={id} verb="undo" />)}
        />
        <Action
          verb="Erase now"
          of={id}
          isDangerous
          onClick={() => openDialog(<ChangeDeleteDialog id={id} verb="erase" />)}
        />
      </>
    )
  );
}

export function Deletes() {
  const load = useWatched(loadDeletes, [], (data) =>
    data?.deletes.some((entry) => !entry.finished_at && !isWaiting(entry)) ? 2000 : 60_000,
  );
  return (
    <>
      <DeleteForm />
      <LoadState load={load} />
      <Listing
        title="Pending and past deletes"
        rows={load.data.value?.deletes}
        keyOf={({ id }) => id}
        columns={COLUMNS}
        actions={actions}
        empty="Nothing has been deleted."
      />
    </>
  );
}
