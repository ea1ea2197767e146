// What the commands for a new field would give, as the server computes it.
import { useRef } from "preact/hooks";
import { type Reply, sleep } from "../../api/http";
import { rowsOf, runQuery } from "../../api/search";
import { cell, numberOf, type Row, textOf, type Value } from "../../api/values";
import { counted, percent, rounded } from "../../format/number";
import { piped } from "../../spl/pipeline";
import { quoteField, quoteString } from "../../spl/quote";
import { useLoad } from "../../state/load";
import { Failure } from "../../ui/failure";
import { FIELD_SAMPLE, type TopValue, topValues } from "../fields/field_data";
import { eventsText, queryOf } from "../question";

const TYPING_MS = 200;
const TOP_VALUES = 5;
const MISSES_READ = 50;
const MISSES_SHOWN = 3;

export interface Recipe {
  /** The field that is read, and its text in the chosen event. */
  field: string;
  text: string;
  commands: string;
  name: string;
  /** What else the commands set. */
  key?: string;
}

/** The new field's value in the chosen event, which the search may not find. */
export async function tryOnText({ field, text, commands, name }: Recipe, signal: AbortSignal) {
  const q = `| makeresults | eval ${quoteField(field)}=${quoteString(text)} | ${commands} | table ${quoteField(name)}`;
  // Not in Splunk's dialect, which would misread the text's tabs and line breaks.
  const reply = await runQuery("try", { q, tz: "UTC", limit: 1 }, { signal });
  return { ...reply, data: cell(rowsOf(reply.data)[0] ?? {}, name) };
}

interface Outcome {
  own: Value;
  sampled: number;
  matched: number;
  top: TopValue[];
  misses: string[];
}

/** One of each shape, so that three examples are not the same line three times. */
function variedTexts(rows: Row[], field: string): string[] {
  const texts = rows.map((row) => textOf(cell(row, field)).slice(0, 300));
  const shapes = new Map(texts.map((text) => [text.replace(/\S*\d\S*/g, "").slice(0, 40), text]));
  return [...shapes.values()].slice(0, MISSES_SHOWN);
}

async function loadOutcome(recipe: Recipe, signal: AbortSignal): Promise<Reply<Outcome>> {
  const { field, commands, name, key = name } = recipe;
  await sleep(TYPING_MS, signal);
  // First and alone, since it finds a mistake without reading any event.
  const own = await tryOnText(recipe, signal);
  // A value that an event already has is no match.
  const earlier = [...new Set([name, key])].map(quoteField).join(", ");
  const made = piped(eventsText.peek(), `head ${FIELD_SAMPLE} | fields - ${earlier} | ${commands}`);
  const q =
    `${made} | eval _hit=if(isnull(${quoteField(name)}), 0, 1) | table _hit, ${quoteField(field)}` +
    ` | eventstats count AS _all, sum(_hit) AS _hits | sort _hit | head ${MISSES_READ}`;
  const [top, counts] = await Promise.all([
    topValues(made, name, { limit: TOP_VALUES }, { signal }),
    runQuery("preview", { ...queryOf(q), limit: MISSES_READ }, { signal }),
  ]);
  const rows = rowsOf(counts.data);
  const [sampled, matched] = [numberOf(rows[0]?._all) ?? 0, numberOf(rows[0]?._hits) ?? 0];
  const missed = rows.filter((row) => row._hit === 0);
  const misses = variedTexts(missed, field);
  return { ...counts, data: { own: own.data, sampled, matched, top: top.data, misses } };
}

/** `isReady` once the server has run exactly this recipe. */
export function usePreview(recipe: Recipe | null) {
  const tried = useRef<string | undefined>(undefined);
  const load = useLoad<Outcome | null>(
    async ({ signal }) => {
      tried.current = recipe?.commands;
      return recipe ? loadOutcome(recipe, signal) : { data: null, meta: {}, bytes: 0 };
    },
    [recipe],
  );
  const isCurrent = !load.busy.value && recipe !== null && tried.current === recipe.commands;
  const [outcome, error] = [load.data.value, isCurrent ? load.error.value : null];
  const isReady = isCurrent && !error;
  return { load, outcome, error, isReady, isPartial: load.meta.value.partial };
}

export function Preview(props: ReturnType<typeof usePreview> & { field: string }) {
  const { load, outcome, error, isReady, isPartial, field } = props;
  if (error || !outcome)
    return (
      <p role="status" class={error ? "error" : "faint stale"}>
        {error ? <Failure of={[load]} /> : "Trying it on your events…"}
      </p>
    );
  const { own, sampled, matched, top, misses } = outcome;
  return (
    <section class={isReady ? "outcome" : "outcome stale"} aria-label="Preview">
      <p role="status">
        <b>
          Matches {rounded(matched)} of {sampled < FIELD_SAMPLE ? "" : "the newest "}
          {counted(sampled, "event")}
        </b>
        {sampled > 0 && ` (${percent((100 * matched) / sampled)})`}.{" "}
        {isPartial && "Some events could not be read. "}
        {own === null ? (
          <span class="error">It does not match this event.</span>
        ) : (
          <>
            This event gives <code>{textOf(own).slice(0, 100)}</code>.
          </>
        )}
      </p>
      {top[0] && <h3>Top values, of {rounded(top[0].among)}</h3>}
      <ul aria-label="Top values">
        {top.map(({ value, count, share }) => (
          <li key={textOf(value)} style={{ "--share": `${share}%` }}>
            <span class="clip">{textOf(value) || "(empty)"}</span>
            <span class="number faint">{rounded(count)}</span>
          </li>
        ))}
      </ul>
      {misses.length > 0 && <h3>Examples that do not match</h3>}
      <ul aria-label="Examples that do not match">
        {misses.map((text) => (
          <li key={text} title={text}>
            <span class="clip faint">{text || `(no ${field})`}</span>
          </li>
        ))}
      </ul>
    </section>
  );
}
