// Has the server check its segments, one page after another.
import { useEffect, useMemo } from "preact/hooks";
import { Button, Fault } from "../../editing/controls";
import { bytes, counted, rounded } from "../../format/number";
import { Load, type Loader } from "../../state/load";
import { describe } from "../../ui/toast";
import { type Verification, verifySegments } from "../api/data";
import { Period, State } from "../parts/cells";
import { Listing } from "../parts/listing";

const PROBLEMS_MAX = 1000;

const verifyAll =
  (quick: boolean): Loader<Verification> =>
  async ({ signal, onProgress }) => {
    let reply = await verifySegments(quick, undefined, signal);
    while (reply.data.remaining_segments > 0 && reply.data.problems.length < PROBLEMS_MAX) {
      const sum = reply.data;
      onProgress({
        percent: (100 * sum.segments) / (sum.segments + sum.remaining_segments),
        partial: sum,
      });
      reply = await verifySegments(quick, sum.last_id, signal);
      reply.data.segments += sum.segments;
      reply.data.bytes += sum.bytes;
      reply.data.problems.unshift(...sum.problems);
    }
    return reply;
  };

function Summary({ segments, remaining_segments: left, problems, ...rest }: Verification) {
  const found = problems.length > 0 ? counted(problems.length, "problem") : "No problems";
  return (
    <>
      <i class={`dot ${problems.length > 0 ? "bad" : left > 0 ? "wary" : "good"}`} /> {found} in{" "}
      {counted(segments, "segment")} ({bytes(rest.bytes)}).
      {left > 0 && ` ${rounded(left)} not checked yet.`}
    </>
  );
}

export function Verify() {
  const load = useMemo(() => new Load<Verification>(), []);
  useEffect(() => () => load.stop(), []);
  const start = (quick: boolean) => {
    load.data.value = undefined;
    load.error.value = null;
    load.start(verifyAll(quick));
  };
  const result = load.data.value;
  return (
    <div class="admin-card">
      <div class="admin-heading">
        <h2>Check the stored data</h2>
        <div class="buttons">
          {load.busy.value && <Button onClick={() => load.stop()}>Stop</Button>}
          <Button disabled={load.busy.value} onClick={() => start(true)}>
            Quick check
          </Button>
          <Button disabled={load.busy.value} onClick={() => start(false)}>
            Full check
          </Button>
        </div>
      </div>
      <p role="status">
        {result ? (
          <Summary {...result} />
        ) : load.busy.value ? (
          "Checking…"
        ) : (
          <span class="faint">
            A quick check looks for each segment and compares its size. A full check reads them all
            from the object store. Neither changes any data.
          </span>
        )}
      </p>
      <Fault>{load.error.value && describe(load.error.value)}</Fault>
      <Listing
        title="Segments to repair"
        rows={result?.problems}
        keyOf={({ id }) => id}
        columns={[
          { name: "Index", cell: ({ index }) => <b>{index}</b> },
          { name: "Problem", cell: ({ problem }) => <State mood="bad">{problem}</State> },
          { name: "Period", cell: (row) => <Period {...row} /> },
          { name: "Events", isNumber: true, cell: ({ events }) => rounded(events) },
        ]}
      />
    </div>
  );
}
