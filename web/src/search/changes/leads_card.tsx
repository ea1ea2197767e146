// The onset and the likeliest causes, each one click from its events.
import { useState } from "preact/hooks";
import { now } from "../../api/http";
import { rowsOf, runQuery } from "../../api/search";
import { type Row, textOf } from "../../api/values";
import { iso, moment } from "../../format/time";
import { piped, withCommand, withFilter } from "../../spl/pipeline";
import { quoteField } from "../../spl/quote";
import { useLoad } from "../../state/load";
import { utc } from "../../state/settings";
import { patternFilter } from "../patterns/pattern_query";
import { askedAt, narrow, queryOf } from "../question";
import type { Comparison } from "./comparison";
import {
  type Findings,
  figuresOf,
  findingsOf,
  LEAD_ROWS,
  type Lead,
  MESSAGE_DURATION,
  titleOf,
} from "./leads";
import { messagesOf } from "./ranking";

const ROWS_FOLDED = 6;
/** The engine keeps 300 bytes of a value, less a split character. */
const CUT_BYTES_MIN = 297;

const clock = (time: number) => moment(time, now(), utc.value, true);

export function useFindings(news: Comparison["news"]) {
  const since = news?.since === undefined ? "" : ` since="${iso(news.since)}"`;
  const query = news && {
    ...queryOf(piped(news.events, `spotlight * limit=0${since}`)),
    limit: LEAD_ROWS,
  };
  const load = useLoad<Row[]>(
    async ({ signal }) => {
      if (!query) return { data: [], meta: {}, bytes: 0 };
      const reply = await runQuery("newcomers", query, { signal });
      return { ...reply, data: rowsOf(reply.data) };
    },
    [query, askedAt.value],
  );
  const rows = load.isBehind.value ? [] : (load.data.value ?? []);
  return { findings: findingsOf(rows), error: load.error.value };
}

function eventsOf({ kind, field, value, before, after }: Lead, base: string): string {
  const messages = messagesOf(field);
  const text = textOf(value);
  if (messages) return withCommand(base, patternFilter({ text, fields: [messages] }, false));
  if (field === MESSAGE_DURATION)
    return withCommand(base, 'where like(template(_raw), "%<duration>%")');
  if (value !== null)
    return withFilter(base, { field, value, isCut: new Blob([text]).size >= CUT_BYTES_MIN });
  const halfway = Number(((before + after) / 2).toPrecision(4));
  return withCommand(base, `where ${quoteField(field)} ${kind === "lower" ? "<" : ">"} ${halfway}`);
}

function LeadRow({ lead, base }: { lead: Lead; base: string }) {
  const { kind, time, service, field, value, sample, details, host } = lead;
  const isMessage = messagesOf(field) !== undefined;
  // The exception ends a pattern, where a long line would hide it.
  const exception = isMessage && / ← (\w+)$/.exec(textOf(value))?.[1];
  const subject = isMessage
    ? sample || textOf(value)
    : value === null
      ? field
      : `${field}=${textOf(value)}`;
  const context = isMessage ? details : [details, sample].filter(Boolean).join(" · ");
  return (
    <button
      type="button"
      class="newcomer"
      title={`${subject} ${context}`.trim()}
      onClick={() => narrow(eventsOf(lead, base), { tab: "" })}
    >
      <span class="faint">{clock(time)}</span>
      <span class={`badge ${kind === "new" || kind === "gone" ? "new" : ""}`}>{kind}</span>
      <span class="clip mono">
        {exception && <b>{exception} </b>}
        {subject}
        {context && <span class="faint"> {context}</span>}
      </span>
      <span class="faint">
        {[(host || service).slice(-40), figuresOf(lead)].filter(Boolean).join(", ")}
      </span>
    </button>
  );
}

/** `base`: the query that a click narrows. */
export function LeadsCard({ onset, leads, base }: Findings & { base: string }) {
  const [isOpen, setIsOpen] = useState(false);
  return (
    <section class="difference of-messages" aria-label="Leads">
      <div class="card-heading">
        {onset ? (
          <h2>
            {titleOf(onset)} at {clock(onset.time)}{" "}
            <span class="faint">
              {figuresOf(onset)}
              {onset.until > 0 && `, until ${clock(onset.until)}`}
              {leads.length === 0 && ". Nothing else clearly changed with it."}
            </span>
          </h2>
        ) : (
          <h2>Changes in the selection</h2>
        )}
      </div>
      {(isOpen ? leads : leads.slice(0, ROWS_FOLDED)).map((lead, i) => (
        <LeadRow key={`${i} ${lead.field}`} lead={lead} base={base} />
      ))}
      {leads.length > ROWS_FOLDED && (
        <button
          type="button"
          class="link"
          aria-expanded={isOpen}
          onClick={() => setIsOpen(!isOpen)}
        >
          {isOpen ? "Show fewer" : `Show ${leads.length - ROWS_FOLDED} more`}
        </button>
      )}
    </section>
  );
}
