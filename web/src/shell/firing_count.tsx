// The number of alerts that are firing and not silenced.
import { useEffect } from "preact/hooks";
import { overview } from "../alerts/state";
import { loadAlerts } from "../api/alerts";
import { poll } from "../state/load";
import { server } from "../state/session";

const POLL_MS = 15_000;

/** `isWatched`: the alerts page is open, and keeps the rules current itself. */
export function FiringCount({ isWatched }: { isWatched: boolean }) {
  const firing = server.data.value?.alerts?.firing ?? 0;
  // The status does not say which alerts are silenced.
  useEffect(
    () => (firing > 0 && !isWatched ? poll(overview, loadAlerts, () => POLL_MS) : undefined),
    [firing, isWatched],
  );
  if (!overview.data.value && !overview.error.value) return null;
  const alerts = overview.data.value?.rules.flatMap((rule) => rule.alerts ?? []) ?? [];
  const count =
    firing - alerts.filter(({ state, silenced }) => state === "firing" && silenced).length;
  return count > 0 ? (
    <span class="firing-count">
      {count}
      <span class="unseen"> firing</span>
    </span>
  ) : null;
}
