// The tab as it opens: one query finds the onsets and compares the time after each with the time before.
import { rowsOf } from "../../api/search";
import { withoutFilters } from "../../spl/index_scope";
import { Failure } from "../../ui/failure";
import { inScope, narrow, range } from "../question";
import { useTabQuery } from "../tab_query";
import { select, selectionOf } from "../time/zoom";
import { compareErrors } from "./comparison";
import { clock, useStop } from "./ending";
import { findingsOf, LEAD_ROWS } from "./leads";
import { LeadsCards, periodOf } from "./leads_card";

const NO_ONSET =
  "No clear change in errors, latency or volume. Choose a time range that starts well before the trouble.";

interface OnsetProps {
  events: string;
  base: string;
}

function OtherEvents({ stop, base }: { stop: number; base: string }) {
  const unfiltered = withoutFilters(inScope(base));
  if (unfiltered === null) return null;
  const selection = selectionOf({ from: stop, to: range.value.to });
  return (
    <button type="button" class="link" onClick={() => narrow(unfiltered, { selection })}>
      See what changed in other events then
    </button>
  );
}

function NoOnset({ events, base }: OnsetProps) {
  const { stop, load } = useStop(events);
  if (stop === undefined) return load.error.value ? <Failure of={[load]} /> : <>Comparing…</>;
  if (stop === null) return <>{NO_ONSET}</>;
  return (
    <>
      These events stop at {clock(stop)}. Until then, nothing changed clearly.{" "}
      <OtherEvents stop={stop} base={base} />
    </>
  );
}

/** If all of these events went silent, the cause is likely among those that the search leaves out. */
function AllSilent({ events, base }: OnsetProps) {
  const { stop } = useStop(events);
  return typeof stop === "number" ? (
    <span>
      These events stop at {clock(stop)}. <OtherEvents stop={stop} base={base} />
    </span>
  ) : null;
}

export function Onset({ events, base }: OnsetProps) {
  const load = useTabQuery("changes", "spotlight * limit=0", LEAD_ROWS, events);
  const result = load.data.value;
  const findings = findingsOf(result ? rowsOf(result) : []);
  const { onset, onsets, leads } = findings;
  const endsSilent = onsets.some(({ kind, until }) => kind === "silence" && Number.isNaN(until));
  const { hints } = load.meta.value;
  const leftOut = hints?.filter((hint) => /left out|onsets are listed|too many events/.test(hint));
  const isSampled = hints?.some((hint) => hint.includes("sampled"));
  return (
    <>
      <div class="toolbar">
        {onset && (
          <>
            <span>What changed with the onset, likeliest cause first</span>
            <button type="button" class="link" onClick={() => select(periodOf(onset))}>
              Compare all fields
            </button>
          </>
        )}
        <button type="button" class="link" onClick={compareErrors}>
          Compare errors with other events
        </button>
        <span class="faint">Drag over the histogram to choose the time yourself.</span>
        {endsSilent && <AllSilent events={events} base={base} />}
        {isSampled && <span class="faint">Figures are estimated from a sample.</span>}
        {leftOut?.map((hint) => (
          <span key={hint} class="faint">
            {hint.replace(/^spotlight: (.)/, (_, first) => first.toUpperCase())}.
          </span>
        ))}
      </div>
      {onset || leads.length > 0 ? (
        <section
          class={`scroll differences ${load.busy.value ? "stale" : ""}`}
          aria-label="Differences"
        >
          <LeadsCards {...findings} base={base} otherwise="No clear onset, but these changed" />
        </section>
      ) : (
        <p class="placeholder">
          {load.busy.value ? "Comparing…" : result && <NoOnset events={events} base={base} />}
        </p>
      )}
    </>
  );
}
