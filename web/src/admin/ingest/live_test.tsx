// Runs the pipeline on the server as it is typed. No events are stored.
import { sleep } from "../../api/http";
import { Field } from "../../editing/controls";
import type { DiffLine } from "../../editing/diff";
import { DiffView } from "../../editing/diff_view";
import { counted } from "../../format/number";
import { indexes } from "../../state/session";
import { useDraft } from "../../state/use_draft";
import { type TestedEvent, testPipeline } from "../api/ingest";
import { settingsOf, withSetting } from "../definitions/text";
import { State, shortened } from "../parts/cells";
import { diffEvents } from "../parts/diff";
import { LoadState } from "../parts/notes";
import { useCurrent } from "../state";
import { Steps } from "./steps";

const TYPING_PAUSE_MS = 400;
const EVENTS = 20;
const LINES_PER_EVENT = 40;

/** In the order in which they are shown. */
const MOODS = { failed: "bad", changed: "good", dropped: "wary", unchanged: "" } as const;

/** So that a pipeline can be tried before it has a name. */
function named(text: string) {
  const settings = settingsOf(text);
  return settings.problem || settings.text("pipeline")
    ? text
    : withSetting(text, "pipeline", "draft");
}

const byOutcome = (events: TestedEvent[]) =>
  Object.keys(MOODS).flatMap((name) => events.filter(({ outcome }) => outcome === name));

function summaryOf(events: TestedEvent[]) {
  if (events.length === 0)
    return "There are no events to test. Paste some lines, or choose another index or source.";
  const counts = Object.keys(MOODS).flatMap((name) => {
    const count = events.filter(({ outcome }) => outcome === name).length;
    return count > 0 ? [`${count} ${name}`] : [];
  });
  return `${counted(events.length, "event")}: ${counts.join(", ")}.`;
}

function Tested({ outcome, before, after }: TestedEvent) {
  const all = diffEvents(before, after);
  const lines = all
    .slice(0, LINES_PER_EVENT)
    .map(([sign, text]): DiffLine => [sign, shortened(text)]);
  if (all.length > lines.length) lines.push([" ", `… and ${all.length - lines.length} more`]);
  return (
    <div class="form-field">
      <State mood={MOODS[outcome]}>{outcome}</State>
      <DiffView lines={lines} />
    </div>
  );
}

export function LiveTest({ text }: { text: string }) {
  const { value: events, set: setEvents } = useDraft("test events", "");
  const { value: index, set: setIndex } = useDraft("test index", "");
  const { value: source, set: setSource } = useDraft("test source", "");
  const load = useCurrent(
    async (signal) => {
      await sleep(TYPING_PAUSE_MS, signal);
      return testPipeline(
        {
          definitions: named(text),
          limit: EVENTS,
          events: events.trim() ? events : undefined,
          index: index.trim(),
          source: source.trim(),
        },
        signal,
      );
    },
    [text, events, index, source],
  );
  const result = load.error.value ? undefined : load.data.value;
  return (
    <section class="admin-card" aria-label="Live test">
      <h2>Live test</h2>
      <div class="form-row">
        <Field
          label="Index"
          value={index}
          onChange={setIndex}
          suggestions={indexes.data.value?.indexes.map(({ name }) => name)}
        />
        <Field label="Source" value={source} onChange={setSource} />
      </div>
      <Field
        label="Sample lines"
        rows={3}
        isCode
        value={events}
        onChange={setEvents}
        placeholder="Leave empty to use the newest stored events"
        hint={`Up to ${EVENTS} are shown.`}
      />
      <LoadState load={load} />
      {result && (
        <div class={load.busy.value ? "stack stale" : "stack"}>
          <p role="status">
            <b>{summaryOf(result.events)}</b>
          </p>
          <Steps steps={result.steps} />
          <section class="stack admin-tested" aria-label="Tested events" tabIndex={0}>
            {byOutcome(result.events).map((event, i) => (
              <Tested key={i} {...event} />
            ))}
          </section>
        </div>
      )}
    </section>
  );
}
