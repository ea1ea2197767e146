import { type Explanation, loadReads, type Query, type Read } from "../../api/search";
import { bytes, counted } from "../../format/number";
import { useLoad } from "../../state/load";
import { Dialog } from "../../ui/dialog";
import { Failure } from "../../ui/failure";
import { addStyles } from "../../ui/on_demand";
import { sentence } from "../../ui/toast";
import css from "./reads.css" with { type: "text" };

addStyles(css);

const METHODS = {
  none: "No segments in this range, only events that are not yet flushed",
  summary: "Answered from summaries",
  index: "Index lookup",
  columns: "Scan of some columns",
  full: "Full scan",
};

function factsOf(read: Read): [name: string, text: string][] {
  const terms: [string, string] = ["Indexed terms", read.indexed_terms.join(", ")];
  if (read.unavailable !== undefined) return [["No estimate", sentence(read.unavailable)], terms];
  if (read.method === "none") return [["Method", METHODS.none]];
  const isSampled = read.sampled_segments < read.segments;
  const basis = isSampled ? `, judging by ${counted(read.sampled_segments, "segment")}` : "";
  const older = `${isSampled ? "About " : ""}${counted(read.older_segments, "segment")}`;
  return [
    ["Method", METHODS[read.method]],
    ["Stored", `${bytes(read.stored_bytes)} in ${counted(read.segments, "segment")}`],
    ["To read", `About ${bytes(read.estimated_bytes)}${basis}`],
    terms,
    ["Older format", read.older_segments > 0 ? older : ""],
  ];
}

const Scan = ({ read }: { read: Read }) => (
  <div class="scan-reads">
    <dl>
      {[["Indexes", read.from === "*" ? "All" : read.from], ...factsOf(read)].map(
        ([name, text]) =>
          text && (
            <div key={name}>
              <dt class="faint">{name}</dt>
              <dd>{text}</dd>
            </div>
          ),
      )}
    </dl>
    {read.advice.length > 0 && (
      <ul aria-label="How to read less">
        {read.advice.map((advice) => (
          <li key={advice}>{sentence(advice)}</li>
        ))}
      </ul>
    )}
  </div>
);

export function ReadsDialog({ query, onClose }: { query: Query; onClose: () => void }) {
  const load = useLoad<Explanation>(({ signal }) => loadReads(query, signal), [query]);
  const { reads, errors = [] } = load.data.value ?? {};
  const fault = load.error.value ? (
    <Failure of={[load]} />
  ) : (
    errors[0] && sentence(errors[0].message)
  );
  return (
    <Dialog title="What this search will read" onClose={onClose}>
      {reads?.map((read) => (
        <Scan key={read} read={read} />
      ))}
      <p class={fault ? "error" : "faint"} role="status">
        {fault ??
          (!reads
            ? "Estimating…"
            : reads.length === 0
              ? "It reads no stored events."
              : "A list of events stops once it has enough, and caches make a repeated search cheaper.")}
      </p>
    </Dialog>
  );
}
