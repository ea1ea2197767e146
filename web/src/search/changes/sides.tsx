// The line that says what is compared with what.
import { now } from "../../api/http";
import { counted, rounded } from "../../format/number";
import { rangeName } from "../../format/time";
import { go } from "../../state/place";
import { utc } from "../../state/settings";
import { type Comparison, compareErrors, opensOnOnset, showOnset } from "./comparison";
import type { Sizes } from "./shifts";

export function Sides({
  range,
  baseline,
  threshold,
  isWidened,
  sizes,
}: Comparison & { sizes?: Sizes }) {
  const time = range && rangeName(range, now(), utc.value);
  const selected = threshold
    ? `${threshold.field} above ${rounded(threshold.value)}`
    : (time ?? "Errors");
  return (
    <>
      <span>
        <i class="swatch selected" /> <b>{selected}</b> compared with <i class="swatch others" />
        &nbsp;
        {threshold ? (
          `lower values${time ? `, ${time}` : ""}`
        ) : baseline ? (
          <select
            aria-label="Compared with"
            value={baseline}
            onChange={({ currentTarget }) => go({ against: currentTarget.value })}
          >
            <option value="before">the preceding period</option>
            <option value="rest">the rest of the range</option>
          </select>
        ) : (
          "all other events"
        )}
      </span>
      {sizes && (
        <span class="faint">
          {counted(sizes.selected, "event")} vs. {rounded(sizes.others)}
        </span>
      )}
      {threshold && range && (
        <button type="button" class="link" onClick={() => go({ above: "" })}>
          Compare time ranges instead
        </button>
      )}
      {threshold || range ? (
        <button type="button" class="link" onClick={compareErrors}>
          Compare errors instead
        </button>
      ) : (
        <span class="faint">Drag over the histogram to compare a time range instead.</span>
      )}
      {opensOnOnset.value && (
        <button type="button" class="link" onClick={showOnset}>
          Find the onset
        </button>
      )}
      <span class="faint">Percentages are of the events that have the field.</span>
      {isWidened && (
        <span class="faint">
          Your filters are ignored because they leave too few events to compare.
        </span>
      )}
    </>
  );
}
