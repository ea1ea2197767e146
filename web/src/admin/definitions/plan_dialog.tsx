// The server's plan for saving or deleting a definition. Only that plan can be confirmed.
import { ApiError, asApiError } from "../../api/http";
import { diffTexts } from "../../editing/diff";
import { DiffView } from "../../editing/diff_view";
import { indexes } from "../../state/session";
import { sentence } from "../../ui/toast";
import { changeDefinition, type Edit, type Plan } from "../api/definitions";
import { Preview } from "../parts/dialogs";
import { Notes } from "../parts/notes";
import { cautionsOf } from "./cautions";
import type { Kind } from "./kind";

export const isUnchanged = ({ changes }: Plan) =>
  changes.every(({ action }) => action === "unchanged");

export const PlanView = ({
  plan,
  caveat,
  isFromFile,
}: {
  plan: Plan;
  caveat?: string;
  isFromFile?: boolean;
}) =>
  isUnchanged(plan) ? (
    <p>Nothing has changed.</p>
  ) : (
    <>
      {plan.changes.map(({ name, before, after }) => (
        <DiffView key={name} lines={diffTexts(before, after)} />
      ))}
      <Notes
        texts={[...plan.notes, plan.destructive && caveat]}
        mood={plan.destructive ? "bad" : ""}
      />
      <Notes
        texts={[
          ...plan.warnings,
          isFromFile &&
            "It came from a file. Change that too, or the next `lynxdb apply` undoes this",
        ]}
      />
    </>
  );

export function PlanDialog({
  kind,
  edit,
  onDone,
}: {
  kind: Kind;
  edit: Edit;
  onDone?: () => void;
}) {
  const verb = edit.text === null ? "Delete" : "Save";
  const stored = indexes.data.value?.indexes.map(({ name }) => name);
  const explainConflict = (error: unknown): never => {
    if (asApiError(error).status !== 412) throw error;
    const message = edit.revision
      ? "Somebody else has changed it meanwhile. Close this dialog to see the current version"
      : `A definition named ${edit.name} already exists. Edit that one, or choose another name`;
    throw new ApiError(412, { code: "CONFLICT", message });
  };
  const commit = async ({ plan, warnings }: Plan) => {
    const { data } = await changeDefinition(edit, { plan }).catch(explainConflict);
    const news = data.warnings.filter((warning) => !warnings.includes(warning));
    return [`${verb}d the ${kind.noun} ${edit.name}`, ...news].map(sentence).join(" ");
  };
  return (
    <Preview
      title={`${verb} the ${kind.noun} ${edit.name}?`}
      verb={verb}
      get={(signal) => changeDefinition(edit, { dry_run: true }, signal).catch(explainConflict)}
      isHarmless={(plan) => !plan.destructive}
      isPointless={isUnchanged}
      commit={commit}
      onDone={onDone}
    >
      {(plan) => (
        <>
          <PlanView plan={plan} isFromFile={edit.from_apply} />
          <Notes
            texts={
              isUnchanged(plan)
                ? []
                : plan.changes.flatMap(({ before, after }) =>
                    cautionsOf(kind.id, before, after, stored),
                  )
            }
          />
        </>
      )}
    </Preview>
  );
}
