import { counted } from "../../format/number";
import { adjust } from "../../state/place";
import { returnToTop } from "../events/entries";
import { isLive, toggleLive, wantsLive } from "../question";
import { isConnected, isHeld, isPaused, liveError, waitingCount } from "./live";

function resume() {
  isPaused.value = false;
  adjust({ event: null });
  returnToTop();
}

function pause() {
  isPaused.value = true;
}

export function LiveControls() {
  const state = !wantsLive.value
    ? ""
    : !isLive.value || liveError.value || !isConnected.value
      ? "bad"
      : isHeld.value
        ? "wary"
        : "good";
  return (
    <>
      <button type="button" class="quiet" aria-pressed={wantsLive.value} onClick={toggleLive}>
        <i class={`dot ${state}`} />
        Live
      </button>
      {isLive.value && (
        <button type="button" class="quiet" onClick={isHeld.value ? resume : pause}>
          {isHeld.value ? "Resume" : "Pause"}
        </button>
      )}
    </>
  );
}

export function LivePill() {
  if (waitingCount.value === 0) return null;
  return (
    <button type="button" class="live-pill" onClick={resume}>
      {counted(waitingCount.value, "new event")}
    </button>
  );
}
