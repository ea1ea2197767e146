// Why a search cannot be followed, and the nearest one that can.
import { commandsLeftOut, nearestRowWise } from "../../spl/row_wise";
import { draft, goLive, hidesEvents, text, verdictFor } from "../question";

export function LiveRefusal() {
  if (hidesEvents.value) return <>Live cannot follow this search, because it computes a table.</>;
  const stored = verdictFor(text.value)?.blocking ?? [];
  if (stored.length > 0)
    return (
      <>
        Live sees one event at a time, so it cannot run <code>{stored.join(" | ")}</code> in the
        saved search or macro. This result does not update.
      </>
    );
  const nearest = nearestRowWise(text.value);
  return (
    <>
      Live sees one event at a time, so it cannot run{" "}
      <code>{commandsLeftOut(text.value, nearest).join(" | ")}</code>. This list does not update.{" "}
      {draft.value === null && (
        <button type="button" class="link" onClick={() => goLive(nearest)}>
          Follow {nearest}
        </button>
      )}
    </>
  );
}
