// Pausing, resuming, backfilling and dropping a view.
import type { View } from "../../api/views";
import { rounded } from "../../format/number";
import { sentence } from "../../ui/toast";
import { changeDefinition, loadDefinition, type Plan } from "../api/definitions";
import { dropView, loadView, previewDrop, startBackfill } from "../api/views";
import { isUnchanged, PlanView } from "../definitions/plan_dialog";
import { withSetting } from "../definitions/text";
import { Facts } from "../parts/cells";
import { Preview } from "../parts/dialogs";
import { Notes } from "../parts/notes";
import { VIEW } from "./view_kind";

const outcome = (done: string, plan?: Plan) =>
  [done, ...(plan?.warnings ?? [])].map(sentence).join(" ");

/** Edits the text, since the view's own route would drop its comments. */
export function PauseDialog({ name, paused }: View) {
  const verb = paused ? "Resume" : "Pause";
  const preview = async (signal: AbortSignal) => {
    const { data: stored } = await loadDefinition(VIEW.id, name, signal);
    const edit = { ...stored, text: withSetting(stored.text, "paused", paused ? null : "true") };
    const reply = await changeDefinition(edit, { dry_run: true }, signal);
    return { ...reply, data: { ...reply.data, edit } };
  };
  return (
    <Preview
      title={`${verb} the view ${name}?`}
      verb={verb}
      get={preview}
      isHarmless={(plan) => !plan.destructive}
      isPointless={isUnchanged}
      commit={async ({ edit, plan }) =>
        outcome(`${verb}d ${name}`, (await changeDefinition(edit, { plan })).data)
      }
    >
      {(plan) => <PlanView plan={plan} isFromFile={plan.edit.from_apply} />}
    </Preview>
  );
}

export const BackfillDialog = ({ name }: View) => (
  <Preview
    title={`Backfill the view ${name}?`}
    verb="Backfill"
    get={(signal) => loadView(name, signal)}
    isHarmless={() => true}
    commit={() => startBackfill(name).then(() => `Started the backfill of ${name}.`)}
  >
    {({ query, rows }) => (
      <>
        <Facts of={{ Query: <code>{query}</code>, "Stored rows": rounded(rows) }} />
        <p>
          This scans the stored events again and recomputes their buckets. Older buckets are kept,
          and the view answers queries meanwhile.
        </p>
      </>
    )}
  </Preview>
);

const namesIn = ({ changes }: Plan) => changes.map(({ name }) => name);

export const DropViewDialog = ({ name }: View) => (
  <Preview
    title={`Drop the view ${name}?`}
    verb="Drop"
    get={(signal) => previewDrop(name, signal)}
    commit={async (plan) =>
      outcome(`Dropped ${namesIn(plan).join(", ")}`, (await dropView(name, plan.plan)).data)
    }
  >
    {(plan) => {
      const others = namesIn(plan)
        .filter((each) => each !== name)
        .join(", ");
      return (
        <>
          <Notes
            mood="bad"
            texts={[others && `This also drops the views built on it: ${others}`]}
          />
          <PlanView plan={plan} caveat="After the grace period, this cannot be undone" />
        </>
      );
    }}
  </Preview>
);
