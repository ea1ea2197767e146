// The preview of a delete, the changes to a pending one, and its receipt.
import type { Reply } from "../../api/http";
import { cell, stringifyExact, textOf } from "../../api/values";
import { bytes, counted, rounded } from "../../format/number";
import {
  changeDelete,
  createDelete,
  type Delete,
  type DeletePreview,
  type DeleteRequest,
  loadDelete,
  previewDelete,
} from "../api/data";
import { Facts, Period, shortened, When } from "../parts/cells";
import { Details, Preview } from "../parts/dialogs";
import { Notes, Prose } from "../parts/notes";
import { AffectedViews, UncorrectedViews } from "./delete_views";

const unconfirmed = ({ meta }: Reply<Delete>) =>
  meta.silent_nodes?.length ? ` Not yet confirmed by ${meta.silent_nodes.join(", ")}.` : "";

function warningsOf({ hidden_events: hidden, other_indexes: others, hints }: DeletePreview) {
  const elsewhere = others
    ?.map((each) => `${rounded(each.matched_events)} in ${each.index}`)
    .join(", ");
  return [
    ...hints,
    ...Object.entries(hidden).map(
      ([why, count]) =>
        count > 0 && `This includes ${counted(count, `${why} event`)} that searches no longer show`,
    ),
    others
      ? elsewhere && `Matches in other indexes need their own deletes: ${elsewhere}`
      : "The other indexes could not be searched for matches",
  ];
}

export function NewDeleteDialog({ wanted, onDone }: { wanted: DeleteRequest; onDone: () => void }) {
  // The preview's absolute times, since a relative range moves on while the user reads it.
  const commit = async ({ from, to }: DeletePreview) => {
    const reply = await createDelete({ ...wanted, from: from ?? wanted.from, to: to ?? wanted.to });
    const { uncounted, matched_events: count } = reply.data;
    return `Deleted ${uncounted ? "all matches" : counted(count, "event")}.${unconfirmed(reply)}`;
  };
  return (
    <Preview
      title={`Delete events from ${wanted.index}?`}
      verb="Delete events"
      get={(signal) => previewDelete(wanted, signal)}
      isPointless={(preview) => preview.matched_events === 0}
      commit={commit}
      onDone={onDone}
    >
      {(preview) => (
        <>
          <Facts
            of={{
              Matches: <b>{counted(preview.matched_events, "event")}</b>,
              Filter: <code>{preview.filter}</code>,
              Period: <Period {...preview} />,
              "To rewrite": bytes(preview.bytes_to_rewrite),
            }}
          />
          {preview.samples.length > 0 && (
            <ul class="admin-samples mono" aria-label="Samples">
              {preview.samples.map((row, i) => (
                <li key={i}>
                  <span class="faint">
                    <When time={textOf(cell(row, "_time"))} /> {textOf(cell(row, "_hidden"))}
                  </span>{" "}
                  {shortened(textOf(cell(row, "_raw")) || stringifyExact(row))}
                </li>
              ))}
            </ul>
          )}
          <AffectedViews {...preview} />
          <Notes texts={warningsOf(preview)} />
          <Notes
            mood="bad"
            texts={[
              preview.matched_events > 0 &&
                "The events disappear at once. You can undo that for an hour; then they are erased",
            ]}
          />
        </>
      )}
    </Preview>
  );
}

const DeleteFacts = (entry: Delete) => (
  <Facts
    of={{
      Id: <code>{entry.id}</code>,
      Status: entry.status,
      Index: entry.index,
      Filter: entry.filter && <code>{entry.filter}</code>,
      Period: entry.filter && <Period {...entry} />,
      Matched: entry.uncounted ? "not counted" : counted(entry.matched_events, "event"),
      Erased: entry.status === "erased" && counted(entry.erased_events, "event"),
      Requested: (
        <>
          <When time={entry.requested_at} /> by {entry.requested_by}
        </>
      ),
      Finished: entry.finished_at && <When time={entry.finished_at} />,
    }}
  />
);

const WORDS = {
  undo: {
    title: "Make these events visible again?",
    button: "Undo delete",
    done: "The events are visible again.",
  },
  erase: { title: "Erase these events now?", button: "Erase now", done: "The erasure has begun." },
};

export const ChangeDeleteDialog = ({ id, verb }: { id: string; verb: "undo" | "erase" }) => (
  <Preview
    title={WORDS[verb].title}
    verb={WORDS[verb].button}
    get={(signal) => loadDelete(id, signal)}
    isHarmless={() => verb === "undo"}
    isPointless={({ status }) => status !== "hidden"}
    commit={async () => WORDS[verb].done + unconfirmed(await changeDelete(id, verb))}
  >
    {(entry) => (
      <>
        <DeleteFacts {...entry} />
        <Notes mood="bad" texts={[verb === "erase" && "This cannot be undone"]} />
      </>
    )}
  </Preview>
);

export const ReceiptDialog = ({ id }: { id: string }) => (
  <Details title="Receipt" get={(signal) => loadDelete(id, signal)}>
    {(entry) => (
      <>
        <DeleteFacts {...entry} />
        <UncorrectedViews {...entry} />
        <h3>Copies may remain in</h3>
        <ul>
          {Object.values(entry.may_remain_in ?? {}).map((place) => (
            <li key={place}>
              <Prose text={place} />
            </li>
          ))}
        </ul>
      </>
    )}
  </Details>
);
