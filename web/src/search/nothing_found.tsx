// An empty result, and where else the events may be.

import { now } from "../api/http";
import { moment } from "../format/time";
import { storedRange } from "../state/session";
import { utc } from "../state/settings";
import { allLoads } from "./loads";
import { ask, hasOwnRange, isAllTime, range, readsView } from "./question";
import { RejectionsNote } from "./rejections/rejections";
import { SearchAllIndexes } from "./scope/index_picker";

const AHEAD_MS_MIN = 600_000;

export function NothingFound() {
  if (allLoads.value.some((load) => load.meta.value.partial))
    return (
      <div class="placeholder">
        <h2>No matches in the available data</h2>
        <p>The Cluster page shows which nodes are down.</p>
      </div>
    );
  const all = readsView.value ? null : storedRange.value;
  const { from, to } = range.value;
  const hasOtherTimes =
    (readsView.value ? !isAllTime.value : all && (all.from < from || all.to >= to)) &&
    !hasOwnRange.value;
  return (
    <div class="placeholder">
      <h2>{readsView.value ? "No rows match" : "No events match"}</h2>
      {all && all.to < from && (
        <p>The newest stored event is from {moment(all.to, now(), utc.value)}.</p>
      )}
      {all && all.to >= to && all.to > now() + AHEAD_MS_MIN && (
        <p>Some events are stamped in the future. Check the time zone of their source.</p>
      )}
      <RejectionsNote />
      <div class="actions">
        {hasOtherTimes && (
          <button type="button" onClick={() => ask({ from: "all", to: "now" })}>
            Search all time
          </button>
        )}
        {!readsView.value && <SearchAllIndexes />}
      </div>
    </div>
  );
}
