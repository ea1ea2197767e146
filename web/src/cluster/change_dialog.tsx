// Shows what a change of the cluster would move, before it is made.
import { useState } from "preact/hooks";
import { type Change, changeCluster, type Plan } from "../api/cluster";
import { asApiError } from "../api/http";
import { counted } from "../format/number";
import { useLoad } from "../state/load";
import { Dialog } from "../ui/dialog";
import { Failure } from "../ui/failure";
import { describe, say, sentence } from "../ui/toast";
import { type Column, PlainTable } from "./plain_table";

export const VERBS = {
  rebalance: "Rebalance",
  drain: "Drain",
  keep: "Stop draining",
  remove: "Remove",
};

const MOVES: Column<Plan["moves"][number]>[] = [
  { name: "Partition", isNumber: true, cell: (move) => move.partition },
  { name: "Current replicas", cell: (move) => move.from.join(", ") },
  { name: "Planned replicas", cell: (move) => move.to.join(", ") },
  { name: "Leader", cell: (move) => move.leader },
];

export function ChangeDialog({ wanted, onClose }: { wanted: Change; onClose: () => void }) {
  const [force, setForce] = useState(false);
  const change = wanted.kind === "remove" ? { ...wanted, force } : wanted;
  const preview = useLoad<Plan>(({ signal }) => changeCluster(change, true, signal), [change]);
  const [state, setState] = useState({ isSent: false, fault: "" });
  const title = VERBS[change.kind] + (change.kind === "rebalance" ? "" : ` ${change.node}`);
  const plan = preview.error.value || preview.busy.value ? undefined : preview.data.value;
  const carryOut = async () => {
    setState({ isSent: true, fault: "" });
    try {
      say(sentence((await changeCluster(change, false)).data.note));
      onClose();
    } catch (error) {
      setState({ isSent: false, fault: describe(asApiError(error)) });
    }
  };
  return (
    <Dialog title={title} onClose={onClose}>
      {plan && (
        <p>
          Nothing has changed yet.{" "}
          {plan.moves.length ? counted(plan.moves.length, "partition") : "No partitions"} would
          move.
        </p>
      )}
      {plan && <p class="faint">{sentence(plan.note)}</p>}
      {plan && plan.moves.length > 0 && (
        <PlainTable
          label="Moves"
          columns={MOVES}
          rows={plan.moves}
          keyOf={(move) => move.partition}
        />
      )}
      <p role="alert" class="error">
        {state.fault}
      </p>
      <Failure of={[preview]} />
      {change.kind === "remove" && (force || preview.error.value?.status === 409) && (
        <label>
          <input type="checkbox" checked={force} onChange={() => setForce(!force)} /> Force removal
          and continue with fewer replicas
        </label>
      )}
      <div class="buttons">
        <button type="button" class="button" onClick={onClose}>
          Cancel
        </button>
        <button
          type="button"
          class="button primary"
          disabled={!plan || state.isSent}
          onClick={carryOut}
        >
          {title}
        </button>
      </div>
    </Dialog>
  );
}
