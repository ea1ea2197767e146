// When a rule would have fired, beside the events that it looks at.
import { useMemo, useState } from "preact/hooks";
import { type Replay, testRules } from "../api/alerts";
import { type ApiError, now, sleep } from "../api/http";
import { type Histogram, loadHistogram } from "../api/search";
import { overRange, type TimeData } from "../chart/series";
import { TimeChart } from "../chart/time_chart";
import { Fault } from "../editing/controls";
import { searchFor } from "../editing/link";
import { counted, rounded } from "../format/number";
import { iso, moment, type Range, spanMs, spanName } from "../format/time";
import { matchesQuery } from "../spl/pipeline";
import { useLoad } from "../state/load";
import { go } from "../state/place";
import { utc, zone } from "../state/settings";
import { firingPerBucket } from "./firing";
import { LabelList, Rows, State, When } from "./parts";
import { TYPING_PAUSE_MS } from "./rule_fields";
import { readRule } from "./rule_text";

const SPANS = ["1h", "24h", "7d"];
const ALERTS_SHOWN = 8;

interface Outcome {
  replay: Replay;
  span: string;
  range: Range;
  /** Null if they cannot be counted. */
  events: string | null;
  dialect?: string;
  histogram?: Histogram;
}

function dialectOf(text: string, index: number) {
  try {
    return readRule(text, index).dialect;
  } catch {
    // The replay explains what is wrong with the text.
    return undefined;
  }
}

/** `text` is a group with one rule. Nothing is asked while it is empty. */
export function usePreview(text: string, index: number, query: string | null) {
  const [span, setSpan] = useState("7d");
  const load = useLoad<Outcome | null>(
    async (watcher) => {
      if (!text) return { data: null, meta: {}, bytes: 0 };
      await sleep(TYPING_PAUSE_MS, watcher.signal);
      const range = { from: now() - (spanMs(span) ?? 0), to: now() };
      const events = query === null ? null : matchesQuery(query);
      const dialect = dialectOf(text, index);
      const asked = { dialect, from: `-${span}`, tz: zone.peek(), by: "_level", buckets: 120 };
      const [tested, counts] = await Promise.all([
        testRules(text, `-${span}`, watcher.signal),
        // The replay explains what is wrong with a query.
        events === null
          ? undefined
          : loadHistogram({ ...asked, q: events }, { signal: watcher.signal }).catch(
              () => undefined,
            ),
      ]);
      const replay = tested.data.rules[index] ?? tested.data.rules[0];
      const data = replay
        ? { replay, span, range, events, dialect, histogram: counts?.data }
        : null;
      return { ...tested, data };
    },
    [text, index, span],
  );
  return { load, span, setSpan };
}

function chartsOf({ replay, range, histogram }: Outcome): [TimeData, TimeData] {
  const buckets = histogram?.buckets ?? [];
  const stepMs = spanMs(histogram?.interval ?? "") ?? Math.ceil((range.to - range.from) / 120);
  const counts = buckets.length ? buckets.map(({ count }) => count) : [0];
  const times = buckets.length ? buckets.map(({ time }) => Date.parse(time)) : [range.from];
  const series = [{ name: "Events", colour: "--chart-info", values: counts }];
  const events = overRange({ times, stepMs, series }, range, 0);
  const values = firingPerBucket(replay.periods, events.times, stepMs);
  return [{ ...events, series: [{ name: "Firing", colour: "--chart-error", values }] }, events];
}

function verdictOf({ replay, span }: Outcome): string {
  const when = replay.truncated
    ? `since ${moment(Date.parse(replay.from), now(), utc.value, false)}`
    : `in the last ${spanName(span)}`;
  const count = replay.periods.length;
  if (count === 0) return `This rule would not have fired ${when}.`;
  const times = count === 1 ? "once" : `${count >= 1000 ? "at least " : ""}${rounded(count)} times`;
  return `This rule would have fired ${times} ${when} and sent ${counted(replay.message_count, "message")}.`;
}

function Result({ outcome }: { outcome: Outcome }) {
  const [firing, events] = useMemo(() => chartsOf(outcome), [outcome]);
  const show = ({ from, to }: Range) => {
    const { events: q, dialect = "" } = outcome;
    if (q !== null) go(searchFor({ q, dialect, from: iso(from), to: iso(to) }));
  };
  const alerts = outcome.replay.messages
    .flatMap(({ time, alerts }) => alerts.map((alert) => ({ time, ...alert })))
    .sort((a, b) => Date.parse(b.time) - Date.parse(a.time))
    .slice(0, ALERTS_SHOWN);
  return (
    <>
      <p role="status" class="verdict">
        {verdictOf(outcome)}
      </p>
      {outcome.replay.truncated && (
        <p class="faint">The earlier part was too much to replay here.</p>
      )}
      <h3>Alerts firing</h3>
      <div class="firing-chart">
        <TimeChart label="Alerts firing" data={firing} kind="bars" onRange={show} />
      </div>
      {outcome.events !== null && (
        <>
          <h3>Matching events</h3>
          <div class="events-chart">
            <TimeChart label="Matching events" data={events} kind="bars" onRange={show} />
          </div>
        </>
      )}
      {alerts.length > 0 && (
        <Rows class="message-rows" head={["Latest messages", "State", "Alert"]}>
          {alerts.map(({ time, status, labels, summary }, i) => (
            <tr key={i}>
              <td class="tight">
                <When time={time} />
              </td>
              <td class="tight">
                <State state={status} />
              </td>
              <td class="whole">
                {summary} <LabelList labels={labels} />
              </td>
            </tr>
          ))}
        </Rows>
      )}
    </>
  );
}

export function Preview({
  preview: { load, span, setSpan },
  explain,
}: {
  preview: ReturnType<typeof usePreview>;
  explain: (error: ApiError) => string;
}) {
  const [outcome, error, isBusy] = [load.data.value, load.error.value, load.busy.value];
  return (
    <section class="rule-preview" aria-label="Preview" aria-busy={isBusy}>
      <div class="preview-head">
        <h2>Preview</h2>
        <div class="segments">
          {SPANS.map((each) => (
            <button
              key={each}
              type="button"
              class="quiet"
              aria-pressed={each === span}
              onClick={() => setSpan(each)}
            >
              Last {spanName(each)}
            </button>
          ))}
        </div>
      </div>
      <div class={isBusy ? "stale" : undefined}>
        <Fault>{error && explain(error)}</Fault>
        {outcome && !error && <Result outcome={outcome} />}
        {!outcome && !error && (
          <p class="placeholder">
            {isBusy ? "Replaying stored events…" : "Enter a query to see when it would have fired."}
          </p>
        )}
      </div>
    </section>
  );
}
