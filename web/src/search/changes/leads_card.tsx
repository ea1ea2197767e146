// The onsets and their likeliest causes, each one click from its events.
import { useEffect, useState } from "preact/hooks";
import { rowsOf, runQuery } from "../../api/search";
import { type Row, textOf } from "../../api/values";
import { iso, type Range } from "../../format/time";
import { piped } from "../../spl/pipeline";
import { useLoad } from "../../state/load";
import { listedOnsets } from "../histogram/onsets";
import { askedAt, narrow, queryOf, range } from "../question";
import { select } from "../time/zoom";
import type { Comparison } from "./comparison";
import { clock, Ending } from "./ending";
import { eventsOf } from "./lead_events";
import { MovedEvents } from "./lead_figures";
import {
  type Findings,
  figuresOf,
  findingsOf,
  isOfErrors,
  LEAD_ROWS,
  type Lead,
  titleOf,
} from "./leads";
import { messagesOf } from "./ranking";

const ROWS_FOLDED = 6;
/** With several onsets, so that the next one stays in view. */
const LATER_ROWS_FOLDED = 3;
const WEAK = "This changed too, but not with a clear onset, so it may be chance";

export const periodOf = ({ time, until }: Lead): Range => ({
  from: time,
  to: until || range.peek().to,
});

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
  return { findings: findingsOf(rows, news?.end), load };
}

function LeadRow({ lead, base }: { lead: Lead; base: string }) {
  const { kind, time, service, otherServices, field, value, sample, details, host } = lead;
  const isMessage = messagesOf(field) !== undefined;
  // The exception ends a pattern, where a long line would hide it.
  const exception = isMessage && / ← (\w+)$/.exec(textOf(value))?.[1];
  const subject = isMessage
    ? sample || textOf(value)
    : isOfErrors(lead)
      ? "errors"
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
      <span class="clip" title={service}>
        {service}
        {otherServices > 0 && <span class="faint"> +{otherServices}</span>}
      </span>
      <span class="clip mono">
        {lead.isWeak && (
          <>
            <span class="badge" title={WEAK}>
              weak
            </span>{" "}
          </>
        )}
        {exception && <b>{exception} </b>}
        {subject}
        {context && <span class="faint"> {context}</span>}
      </span>
      <span class="faint figures">
        {[host.slice(-24), figuresOf(lead)].filter(Boolean).join(", ")}
        {(kind === "higher" || kind === "lower") && <MovedEvents lead={lead} base={base} />}
      </span>
    </button>
  );
}

interface CardProps {
  onset?: Lead;
  leads: Lead[];
  /** The query that a click narrows. */
  base: string;
  /** The heading if there is no onset. */
  otherwise: string;
}

function LeadsCard({ onset, leads, base, otherwise }: CardProps) {
  const [isOpen, setIsOpen] = useState(false);
  const isLater = onset !== undefined && onset.group > 1;
  const folded = isLater ? LATER_ROWS_FOLDED : ROWS_FOLDED;
  return (
    <section class="difference of-messages" aria-label={isLater ? `Onset ${onset.group}` : "Leads"}>
      <div class="card-heading">
        {onset ? (
          <h2 data-number={onset.group}>
            {titleOf(onset)} at {clock(onset.time)}{" "}
            <span class="faint">
              {figuresOf(onset)}
              <Ending onset={onset} />
              {leads.length === 0 && ". Nothing else clearly changed with it."}
            </span>
          </h2>
        ) : (
          <h2>{otherwise}</h2>
        )}
        {isLater && (
          <button type="button" class="link" onClick={() => select(periodOf(onset))}>
            Look into this
          </button>
        )}
      </div>
      {(isOpen ? leads : leads.slice(0, folded)).map((lead, i) => (
        <LeadRow key={`${i} ${lead.field}`} lead={lead} base={base} />
      ))}
      {leads.length > folded && (
        <button
          type="button"
          class="link"
          aria-expanded={isOpen}
          onClick={() => setIsOpen(!isOpen)}
        >
          {isOpen ? "Show fewer" : `Show ${leads.length - folded} more`}
        </button>
      )}
    </section>
  );
}

/** A card for each onset, which the histogram marks meanwhile, or one for leads without any. */
export function LeadsCards({ onsets, leads, ...rest }: Findings & Omit<CardProps, "onset">) {
  const periods = onsets.map(periodOf);
  useEffect(() => {
    listedOnsets.value = periods;
    return () => {
      listedOnsets.value = [];
    };
  }, [JSON.stringify(periods)]);
  return (
    <>
      {(onsets.length > 0 ? onsets : [undefined]).map((onset, i) => (
        <LeadsCard
          key={onset?.group}
          {...rest}
          onset={onset}
          leads={leads.filter(({ group }) => group === i + 1)}
        />
      ))}
    </>
  );
}
