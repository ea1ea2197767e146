// What a search reads: one sentence while it is slow, and the details on request.
import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { type Explanation, loadReads, type Query } from "../../api/search";
import { bytes } from "../../format/number";
import { keepsTimeOrder, piped } from "../../spl/pipeline";
import { useLoad } from "../../state/load";
import { onDemand } from "../../ui/on_demand";
import { isLogql, queryOf, text, typedText } from "../question";

const ReadsDialog = onDemand(async () => (await import("./reads_dialog")).ReadsDialog);

/** A list of events stops after a page. It is the histogram that covers the whole range. */
const costlyPart = (q: string) =>
  queryOf(!isLogql.value && keepsTimeOrder(q) ? piped(q, "timechart count by _level") : q);

const explained = signal<Query | null>(null);
const explain = (q: string | null) => {
  explained.value = q === null ? null : costlyPart(q);
};

/** Explains what is typed, without running it. */
export function ExplainButton() {
  useLayoutEffect(() => () => explain(null), []);
  return (
    <>
      <button
        type="button"
        class="quiet"
        title="What this search will read"
        onClick={() => explain(typedText())}
      >
        Explain
      </button>
      {explained.value && <ReadsDialog query={explained.value} onClose={() => explain(null)} />}
    </>
  );
}

export function ReadsNote() {
  const query = costlyPart(text.value);
  const load = useLoad<Explanation>(({ signal }) => loadReads(query, signal), [query]);
  const reads = (!load.isBehind.value && load.data.value?.reads) || [];
  const total = reads.reduce(
    (sum, read) => sum + (read.unavailable === undefined ? read.estimated_bytes : 0),
    0,
  );
  return (
    <>
      {total > 0 && `It may read about ${bytes(total)}. `}
      {reads.some(({ advice }) => advice.length > 0) && (
        <button type="button" class="link" onClick={() => explain(text.value)}>
          How to narrow it
        </button>
      )}
    </>
  );
}
