// The stored definitions of one kind, each with Edit and Delete.
import { useMemo } from "preact/hooks";
import type { Column } from "../../cluster/plain_table";
import { go } from "../../state/place";
import { type Definition, loadDefinitions } from "../api/definitions";
import { Action, Noted } from "../parts/cells";
import { Listing } from "../parts/listing";
import { LoadState } from "../parts/notes";
import { may, openDialog, useCurrent } from "../state";
import { editorAt, type Kind } from "./kind";
import { PlanDialog } from "./plan_dialog";
import { type Settings, settingsOf } from "./text";

export type Listed = Definition & { settings: Settings };

export function useDefinitions(kind: Kind) {
  const load = useCurrent((signal) => loadDefinitions(kind.id, signal));
  const stored = load.data.value?.definitions;
  const rows = useMemo(
    () => stored?.map((each) => ({ ...each, settings: settingsOf(each.text) })),
    [stored],
  );
  return { kind, load, rows };
}

/** One for each setting of the form. */
const columnsOf = ({ settings = [] }: Kind): Column<Listed>[] =>
  settings.map(({ key, label, shown = String }) => ({
    name: label,
    cell: (row) => shown(row.settings.text(key)) || <span class="faint">–</span>,
  }));

export function DefinitionList(props: {
  title: string;
  of: ReturnType<typeof useDefinitions>;
  columns?: Column<Listed>[];
  empty?: string;
}) {
  const { kind, load, rows } = props.of;
  const actions = (row: Listed) => (
    <>
      <Action
        verb="Edit"
        of={`${kind.noun} ${row.name}`}
        onClick={() => go(editorAt(kind.id, row.name))}
      />
      <Action
        verb="Delete"
        of={`${kind.noun} ${row.name}`}
        isDangerous
        onClick={() => openDialog(<PlanDialog kind={kind} edit={{ ...row, text: null }} />)}
      />
    </>
  );
  return (
    <>
      <LoadState load={load} />
      <Listing
        title={props.title}
        rows={rows}
        keyOf={({ name }) => name}
        empty={props.empty}
        columns={[
          {
            name: "Name",
            cell: ({ name, settings, from_apply }) => (
              <Noted note={settings.text("description")}>
                <b>{name}</b> {from_apply && <span class="badge">from a file</span>}
              </Noted>
            ),
          },
          ...(props.columns ?? columnsOf(kind)),
        ]}
        actions={may(kind.needs) && actions}
      />
    </>
  );
}
