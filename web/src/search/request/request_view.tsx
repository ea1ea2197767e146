// One request across all services and indexes, in front of the search.
import { useMemo } from "preact/hooks";
import type { Meta } from "../../api/http";
import { type Result, rowsOf, runQuery } from "../../api/search";
import { cell } from "../../api/values";
import { rounded } from "../../format/number";
import { NO_REQUEST } from "../../state/address";
import { useLoad } from "../../state/load";
import { adjust, go, part } from "../../state/place";
import { Dialog } from "../../ui/dialog";
import { Failure } from "../../ui/failure";
import { addStyles } from "../../ui/on_demand";
import { sentence } from "../../ui/toast";
import { traceOf } from "../event/trace";
import { TraceLinks } from "../event/trace_links";
import { timeOf } from "../events/event_line";
import { withLevel } from "../events/pages";
import { isAllTime, narrow, range } from "../question";
import { stepsOf } from "./lanes";
import css from "./request.css" with { type: "text" };
import { EVENTS_MAX, idFields, requestRange, requestSearch, timesOf } from "./request_query";
import { Steps } from "./steps";
import { Summary } from "./summary";

addStyles(css);

const [seenAt, seenIn] = [part("request_at"), part("request_field")];

/** Nobody typed the fields that the id is sought in, so hints about them would only confuse. */
function notesOf(result: Result, { partial, missing = [], hints = [] }: Meta, fields: string[]) {
  const reasons = [...new Set(missing.map(({ reason }) => reason))].join("; ");
  const isNeeded = (hint: string) =>
    hint !== "no events match" && !fields.some((name) => hint.includes(name));
  return [
    result.has_more ? `Showing only the oldest ${rounded(EVENTS_MAX)} events.` : "",
    partial ? sentence(`Some events may be missing${reasons && `: ${reasons}`}`) : "",
    ...hints.filter(isNeeded).map(sentence),
  ].filter(Boolean);
}

function Request({ id, at, field }: { id: string; at: string; field: string }) {
  // Only peeked: a search that refreshes must not load the request again.
  const within = useMemo(() => requestRange(at, isAllTime.peek() ? null : range.peek()), []);
  const { from = "all", to = "now" } = timesOf(within);
  const fields = idFields(id, field);
  const all = { q: requestSearch(id, fields), ...timesOf(within) };
  const q = withLevel(`${all.q} | sort _time, _id | head ${EVENTS_MAX + 1}`);
  const load = useLoad<Result>(
    ({ signal, onProgress }) =>
      runQuery(
        "request",
        { q, ...timesOf(within), limit: EVENTS_MAX },
        // A partial result has the newest events, so its elapsed times would be wrong.
        { signal, onProgress: ({ percent }) => onProgress({ percent }) },
      ),
    [],
  );
  const { data, meta, error, progress } = load;
  const result = data.value;
  const steps = useMemo(() => stepsOf(result ? rowsOf(result) : []), [result]);
  const traced = useMemo(
    () =>
      steps.find(({ row }) => {
        const trace = traceOf(row);
        return trace?.kind === "trace" && trace.id === id;
      }),
    [steps],
  );
  const notes = result ? notesOf(result, meta.value, fields) : [];
  const percent = progress.value === null ? "" : ` ${Math.floor(progress.value)}%`;
  const margin = `within an hour of ${Date.parse(at) ? "the event" : "the search's time range"}`;
  const openAsSearch = () => {
    // The search would warn about a field that no event has.
    const used = fields.filter((name) => steps.some(({ row }) => cell(row, name) !== null));
    narrow(requestSearch(id, used), {
      from,
      to,
      order: "oldest",
      dialect: "",
      tab: "",
      live: false,
    });
  };
  return (
    <>
      <div class="request-facts">
        <p role="status">
          {error.value ? (
            <Failure of={[load]} />
          ) : !result ? (
            `Searching all indexes…${percent}`
          ) : steps.length === 0 ? (
            `No events have this id${within ? ` ${margin}` : ""}.`
          ) : (
            <Summary steps={steps} all={result.has_more ? all : undefined} />
          )}{" "}
          <span class="caveat">{notes.join(" ")}</span>
        </p>
        <div class="actions">
          {within && (
            <button
              type="button"
              title={`This view has the events ${margin}`}
              onClick={() => adjust({ request_at: "all" })}
            >
              Search all time
            </button>
          )}
          {steps.length > 0 && (
            <button type="button" onClick={openAsSearch}>
              Open as a search
            </button>
          )}
          {traced && <TraceLinks id={id} ms={timeOf(traced.row)} />}
        </div>
      </div>
      {steps.length > 0 && <Steps id={id} steps={steps} />}
    </>
  );
}

export function RequestView({ id }: { id: string }) {
  const shown = { id, at: seenAt.value, field: seenIn.value };
  return (
    <Dialog title={`Request ${id}`} wide onClose={() => go(NO_REQUEST)}>
      <Request key={JSON.stringify(shown)} {...shown} />
    </Dialog>
  );
}
