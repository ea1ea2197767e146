// The verdict on a request. It covers all of its events, also those that the timeline leaves out.
import { type Query, rowsOf, runQuery } from "../../api/search";
import { cell, numberOf, textOf } from "../../api/values";
import { counted } from "../../format/number";
import { stamp } from "../../format/time";
import { useLoad } from "../../state/load";
import { utc } from "../../state/settings";
import { Failure } from "../../ui/failure";
import { timeOf } from "../events/event_line";
import { elapsed, type Step } from "./lanes";

interface Totals {
  events: number;
  services: number;
  ms: number;
  error?: Pick<Step, "service" | "ms">;
}

const totalsOf = (steps: Step[]): Totals => ({
  events: steps.length,
  services: new Set(steps.map(({ service }) => service)).size,
  ms: steps.at(-1)?.ms ?? 0,
  error: steps.find((step) => step.isError),
});

const Verdict = ({ events, services, ms, error, startMs }: Totals & { startMs: number }) => (
  <>
    <b>{counted(events, "event")}</b> from {counted(services, "service")} in {elapsed(ms)}, starting{" "}
    {stamp(startMs, utc.value)}.{" "}
    {error ? (
      <span class="failure">
        First error in {error.service}, after {elapsed(error.ms)}.
      </span>
    ) : (
      "No errors."
    )}
  </>
);

function CountedSummary({ steps, all }: { steps: Step[]; all: Query }) {
  const startMs = timeOf(steps[0]?.row);
  const shown = totalsOf(steps);
  const load = useLoad<Totals>(async ({ signal }) => {
    const ask = (commands: string) =>
      runQuery("request-totals", { ...all, q: `${all.q} | ${commands}`, limit: 1 }, { signal });
    const [sums, failure] = await Promise.all([
      ask('eval name=coalesce(_service, "") | stats count, dc(name) AS names, max(_time) AS end'),
      ask("where _error=true | sort _time, _id | head 1 | table _time, _service"),
    ]);
    const [[sum = {}], [first]] = [rowsOf(sums.data), rowsOf(failure.data)];
    const data = {
      events: numberOf(cell(sum, "count")) ?? 0,
      services: numberOf(cell(sum, "names")) ?? 0,
      ms: Date.parse(textOf(cell(sum, "end"))) - startMs,
      error:
        shown.error ??
        (first && {
          service: textOf(cell(first, "_service")) || "(none)",
          ms: timeOf(first) - startMs,
        }),
    };
    return { ...sums, data };
  }, []);
  if (load.data.value) return <Verdict {...load.data.value} startMs={startMs} />;
  return (
    <>
      <b>More than {counted(shown.events, "event")}.</b>{" "}
      {load.error.value ? (
        <span class="failure">
          The rest could not be checked for errors. <Failure of={[load]} />
        </span>
      ) : (
        "Checking the rest for errors…"
      )}
    </>
  );
}

/** `all` finds the request's events, and is given if `steps` are only the oldest of them. */
export const Summary = ({ steps, all }: { steps: Step[]; all?: Query }) =>
  all ? (
    <CountedSummary steps={steps} all={all} />
  ) : (
    <Verdict {...totalsOf(steps)} startMs={timeOf(steps[0]?.row)} />
  );
