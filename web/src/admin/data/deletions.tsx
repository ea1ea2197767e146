// Dropping an index, undoing that, and ending a grace period.
import type { ComponentChildren } from "preact";
import { bytes, rounded } from "../../format/number";
import { changeIndex, type Deletion, type IndexVerb } from "../api/data";
import { Noted, Period, When } from "../parts/cells";
import { Preview } from "../parts/dialogs";
import { Listing } from "../parts/listing";
import { Notes } from "../parts/notes";

/** Events get their compressed size when they are flushed. */
export const UNFLUSHED = "not flushed yet";

export const Deletions = ({
  isUndated,
  ...props
}: {
  title: string;
  rows: Deletion[] | undefined;
  empty?: string;
  isUndated?: boolean;
  actions?: false | ((row: Deletion) => ComponentChildren);
}) => (
  <Listing
    {...props}
    keyOf={(row) => JSON.stringify(row)}
    columns={[
      {
        name: "Index",
        cell: (row) => (
          <Noted note={<Period from={row.first_event} to={row.last_event} />}>
            <b>{row.index}</b>
          </Noted>
        ),
      },
      { name: "Reason", cell: ({ reason }) => reason },
      {
        name: "Events",
        isNumber: true,
        cell: ({ exact, events }) => (exact ? "" : "up to ") + rounded(events),
      },
      { name: "Size", isNumber: true, cell: (row) => (row.bytes ? bytes(row.bytes) : UNFLUSHED) },
      !isUndated && { name: "Due", cell: ({ delete_at }) => <When time={delete_at} /> },
    ]}
  />
);

const wordsFor = (name: string) => ({
  drop: {
    title: `Drop the index ${name}?`,
    button: "Drop",
    effect: "Its events are hidden at once. You can undo the drop until they are deleted",
    done: `Dropped ${name}.`,
  },
  undrop: {
    title: `Undo the latest drop of ${name}?`,
    button: "Undo drop",
    effect: "",
    done: `Restored the events of ${name}.`,
  },
  "skip-grace": {
    title: `End the grace period of ${name}?`,
    button: "Delete now",
    effect: "This cannot be undone",
    done: `Ended the grace period of ${name}.`,
  },
});

export function IndexDialog({ verb, name }: { verb: IndexVerb; name: string }) {
  const { title, button, effect, done } = wordsFor(name)[verb];
  return (
    <Preview
      title={title}
      verb={button}
      get={(signal) => changeIndex(verb, name, true, signal)}
      isHarmless={() => verb === "undrop"}
      commit={() => changeIndex(verb, name, false).then(() => done)}
    >
      {({ deletions, restored, warnings }) => (
        <>
          <Deletions title="Will be restored" rows={restored} isUndated />
          <Deletions
            title="Will be deleted"
            rows={deletions}
            empty={effect && "No stored segment is affected."}
          />
          <Notes texts={warnings} />
          <Notes mood="bad" texts={[effect]} />
        </>
      )}
    </Preview>
  );
}
