// The one line that says why an answer is missing, partial, cut or slow.

import { computed } from "@preact/signals";
import type { ComponentChildren } from "preact";
import type { ApiError } from "../api/http";
import { rowsOf } from "../api/search";
import { cutFields } from "../api/values";
import { counted, duration, rounded } from "../format/number";
import { type Rewrite, rewriteOf } from "../spl/habits";
import { LOGQL, looksLikeLogql } from "../spl/logql";
import { withFieldRenamed } from "../spl/pipeline";
import { onDemand } from "../ui/on_demand";
import { describe, sentence } from "../ui/toast";
import { firstPage } from "./events/pages";
import { fields, knownFields } from "./fields/field_data";
import { isConnected, leftOut } from "./live/live";
import {
  ANSWER_ROWS,
  allLoads,
  answer,
  asksToWrite,
  failure,
  fault,
  histogram,
  main,
  retry,
} from "./loads";
import { ask, asksForEvents, draft, isLive, isLogql, text, wantsLive } from "./question";
import { ReadsNote } from "./reads/reads";
import { SearchAllIndexes } from "./scope/index_picker";
import { useTypedHints } from "./scope/typed_hints";

const LiveRefusal = onDemand(async () => (await import("./live/live_refusal")).LiveRefusal);

const SLOW_MS = 3000;
const MANY_EVENTS = 100_000;
/** The page does what these advise, or its index picker says it. */
const NEEDLESS_HINT = /^(earliest|latest)= (is read|narrows)|^only main was searched/;

const MISSPELT_FIELD = /field '([^']+)'.*did you mean '([^']+)'/;

/** Gone once something else is being typed, which it would throw away. */
const UseInstead = ({ word, q }: { word: string; q: string }) =>
  draft.value !== null ? null : (
    <button type="button" class="link" onClick={() => ask({ q })}>
      Use {word}
    </button>
  );

function Failure({ error }: { error: ApiError }) {
  const { message, suggestion = "" } = error.failure;
  const at = fault.value;
  if (at && /^[\w.`]+$/.test(suggestion)) {
    const mended = text.value.slice(0, at.from) + suggestion + text.value.slice(at.to);
    return (
      <>
        {sentence(message)} <UseInstead word={suggestion} q={mended} />
      </>
    );
  }
  return (
    <>
      {describe(error)} {error.status === 403 && <SearchAllIndexes />}{" "}
      {error.status !== 400 && (
        <button type="button" class="link" onClick={retry}>
          Try again
        </button>
      )}
    </>
  );
}

const cutNote = computed(() => {
  const result = asksForEvents.value ? undefined : answer.data.value;
  if (result?.has_more)
    return `Showing the first ${rounded(ANSWER_ROWS)} rows. Download the result to get them all.`;
  const isCut = result && rowsOf(result).some((row) => cutFields(row).length);
  return isCut ? "Long values are truncated. Downloads contain the full values." : "";
});

function progressNote(): ComponentChildren {
  const loads = allLoads.value.filter((load) => load.progress.value !== null);
  if (loads.length === 0) return null;
  const done = Math.floor(Math.min(...loads.map((load) => load.progress.value ?? 0)));
  if (!loads.some((load) => load.busy.value))
    return `Stopped after ${done}% of the events. The result is incomplete.`;
  const stop = () => {
    for (const load of allLoads.peek()) {
      if (load === fields || !load.busy.peek()) continue;
      load.progress.value ??= 0;
      load.stop();
    }
  };
  return (
    <>
      Still searching, newest events first: {done}% so far.{" "}
      <button type="button" class="link" onClick={stop}>
        Stop
      </button>{" "}
      <ReadsNote />
    </>
  );
}

function slowNote(tookMs: number, scanned = 0): string {
  if (scanned < MANY_EVENTS)
    return `The server took ${duration(tookMs)} to respond. Check its load on the Cluster page.`;
  return `It took ${duration(tookMs)} to read ${counted(scanned, "event")}. Explain shows how to narrow the search.`;
}

function answerNotes(typedHints: string[]): string[] {
  const metas = allLoads.value.map((load) => load.meta.value);
  const missing = metas.find((meta) => meta.partial)?.missing ?? [];
  const tookMs = Math.max(...metas.map((meta) => meta.took_ms ?? 0));
  const scanned = metas.find((meta) => meta.took_ms === tookMs)?.scanned;
  return [
    isLive.value && !isConnected.value
      ? "Connection lost. Live tail will resume where it left off."
      : "",
    leftOut.value > 0
      ? `Live tail skipped ${counted(leftOut.value, "event")}. Run a search to see all events.`
      : "",
    missing.length > 0
      ? `The newest events of ${counted(missing.flatMap(({ partitions }) => partitions).length, "partition")} are missing: ${[...new Set(missing.map(({ reason }) => reason))].join("; ")}.`
      : "",
    ...new Set(
      allLoads.value
        .filter((load) => load === main.value || load === firstPage)
        .flatMap((load) => load.meta.value.hints ?? [])
        .concat(typedHints)
        .filter((hint) => !NEEDLESS_HINT.test(hint))
        .map(sentence),
    ),
    cutNote.value,
    tookMs > SLOW_MS && missing.length === 0 ? slowNote(tookMs, scanned) : "",
  ].filter(Boolean);
}

/** The server cannot tell once the index scope is written in front of the text. */
const suggestsLogql = computed(
  () =>
    looksLikeLogql(text.value) ||
    [failure.value?.failure.suggestion, ...(main.value.meta.value.hints ?? [])].some((advice) =>
      advice?.includes("the dialect logql"),
    ),
);

/** Text with a colon may be meant literally, unless it finds nothing or names a field. */
function likelyRewrite() {
  if (isLogql.value || suggestsLogql.value) return null;
  const rewrite = rewriteOf(text.value, knownFields.value);
  const foundNothing = histogram.data.value?.total === 0 && !histogram.isBehind.value;
  const namesField = rewrite?.fields.some((name) => knownFields.value.includes(name));
  return foundNothing || namesField || failure.value?.status === 400 ? rewrite : null;
}

const RewriteOffer = ({
  rewrite: { typed, meant, fields, query },
  is,
}: {
  rewrite: Rewrite;
  is: string;
}) => (
  <>
    <code>{typed}</code> is {is}. <UseInstead word={fields.length > 1 ? query : meant} q={query} />
  </>
);

function AnswerNotes({ rewrite }: { rewrite: Rewrite | null }) {
  // The server's own hint about the same term has no button.
  const notes = answerNotes(useTypedHints()).filter(
    (note) => !rewrite || !note.includes(rewrite.typed),
  );
  if (rewrite)
    return (
      <>
        <RewriteOffer rewrite={rewrite} is="searched literally" /> {notes.join(" ")}
      </>
    );
  const [, typed, meant] = notes.map((note) => MISSPELT_FIELD.exec(note)).find(Boolean) ?? [];
  const mended =
    typed && meant && !isLogql.value ? withFieldRenamed(text.value, typed, meant) : text.value;
  if (mended === text.value) return notes.length > 0 ? notes.join(" ") : null;
  return (
    <>
      {notes.join(" ")} <UseInstead word={meant ?? ""} q={mended} />
    </>
  );
}

export function Notice() {
  if (suggestsLogql.value && !isLogql.value && draft.value === null)
    return (
      <div class="notice" role="status">
        This looks like LogQL.{" "}
        <button type="button" class="link" onClick={() => ask({ dialect: LOGQL })}>
          Run it as LogQL
        </button>
      </div>
    );
  const error = asksToWrite.value ? null : failure.value;
  const rewrite = likelyRewrite();
  const at = fault.value;
  const isAtFault = at && rewrite?.typed.includes(text.value.slice(at.from, at.to));
  return (
    <div class="notice" role="status">
      {error ? (
        <span class="error">
          {rewrite && isAtFault ? (
            <RewriteOffer rewrite={rewrite} is="not valid SPL2" />
          ) : (
            <Failure error={error} />
          )}
        </span>
      ) : wantsLive.value && !isLive.value ? (
        <LiveRefusal />
      ) : (
        (progressNote() ?? <AnswerNotes rewrite={rewrite} />)
      )}
    </div>
  );
}
