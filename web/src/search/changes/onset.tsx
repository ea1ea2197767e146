// The tab as it opens: one query finds the onset and compares the time after it with the time before.
import { rowsOf } from "../../api/search";
import { range } from "../question";
import { useTabQuery } from "../tab_query";
import { select } from "../time/zoom";
import { compareErrors } from "./comparison";
import { findingsOf, LEAD_ROWS } from "./leads";
import { LeadsCard } from "./leads_card";

const NO_ONSET =
  "No clear change in errors, latency or volume. Choose a time range that starts well before the trouble.";

export function Onset({ events, base }: { events: string; base: string }) {
  const load = useTabQuery("changes", "spotlight * limit=0", LEAD_ROWS, events);
  const result = load.data.value;
  const { onset, leads } = findingsOf(result ? rowsOf(result) : []);
  const isSampled = load.meta.value.hints?.some((hint) => hint.includes("sampled"));
  return (
    <>
      <div class="toolbar">
        {onset && (
          <>
            <span>What changed with the onset, likeliest cause first</span>
            <button
              type="button"
              class="link"
              onClick={() => select({ from: onset.time, to: onset.until || range.peek().to })}
            >
              Compare all fields
            </button>
          </>
        )}
        <button type="button" class="link" onClick={compareErrors}>
          Compare errors with other events
        </button>
        <span class="faint">Drag over the histogram to choose the time yourself.</span>
        {isSampled && <span class="faint">Figures are estimated from a sample.</span>}
      </div>
      {onset ? (
        <section
          class={`scroll differences ${load.busy.value ? "stale" : ""}`}
          aria-label="Differences"
        >
          <LeadsCard onset={onset} leads={leads} base={base} />
        </section>
      ) : (
        <p class="placeholder">{load.busy.value ? "Comparing…" : result && NO_ONSET}</p>
      )}
    </>
  );
}
