// Rare and new messages around the time when errors rose. A cause is often one line, which is too
// rare for a share.
import { useState } from "preact/hooks";
import { now } from "../../api/http";
import { rowsOf, runQuery } from "../../api/search";
import { cell, numberOf, type Row, textOf } from "../../api/values";
import { counted } from "../../format/number";
import { iso, moment } from "../../format/time";
import { piped, withCommand } from "../../spl/pipeline";
import { useLoad } from "../../state/load";
import { utc } from "../../state/settings";
import { patternFilter } from "../patterns/pattern_query";
import { Template } from "../patterns/patterns";
import { askedAt, narrow, queryOf } from "../question";
import { type Comparison, ERRORS } from "./comparison";

const ROWS = 60;
const FOLDED = { before: 4, after: 2 };

type News = NonNullable<Comparison["news"]>;

function messageOf(row: Row) {
  const text = (name: string) => textOf(cell(row, name));
  const number = (name: string) => numberOf(cell(row, name)) ?? 0;
  return {
    phase: text("phase"),
    time: Date.parse(text("time")),
    onset: Date.parse(text("onset")),
    pattern: text("pattern"),
    field: text("field"),
    sample: text("sample"),
    details: text("details"),
    host: text("host"),
    hosts: number("hosts"),
    count: number("count"),
    previous: number("previous"),
  };
}
type Message = ReturnType<typeof messageOf>;

export function useOnsetMessages(news: Comparison["news"]) {
  const since = news?.since === undefined ? "" : ` since="${iso(news.since)}"`;
  const query = news && {
    ...queryOf(piped(news.events, `spotlight ${ERRORS} onset=true${since}`)),
    limit: ROWS,
  };
  const load = useLoad<Message[]>(
    async ({ signal }) => {
      if (!query) return { data: [], meta: {}, bytes: 0 };
      const reply = await runQuery("newcomers", query, { signal });
      return { ...reply, data: rowsOf(reply.data).map(messageOf) };
    },
    [query, askedAt.value],
  );
  return { messages: load.isBehind.value ? [] : (load.data.value ?? []), error: load.error.value };
}

function noteOf({ phase, host, hosts, count, previous }: Message): string {
  const isOneEvent = phase === "before" || previous > 0;
  const origin = hosts > 1 && !isOneEvent ? counted(hosts, "host") : host.slice(0, 40);
  const frequency =
    previous > 0
      ? `seen ${previous === 1 ? "once" : counted(previous, "time")} before`
      : count > 1
        ? counted(count, "event")
        : "first time";
  return origin ? `${origin}, ${frequency}` : frequency;
}

function MessageRow({ message, base }: { message: Message; base: string }) {
  const { phase, time, pattern, field, sample, details, count, previous } = message;
  const isOneEvent = phase === "before" || previous > 0 || count === 1;
  // The exception ends a pattern, where a long line would hide it.
  const [, text = pattern, exception] = /^(.*) ← (\w+)$/s.exec(pattern) ?? [];
  const show = () =>
    narrow(withCommand(base, patternFilter({ text: pattern, fields: [field] }, false)), {
      tab: "",
    });
  return (
    <button type="button" class="newcomer" title={`${sample} ${details}`.trim()} onClick={show}>
      <span class="faint">{moment(time, now(), utc.value, true)}</span>
      <span class="clip mono">
        {exception && <b>{exception} </b>}
        {isOneEvent ? sample : <Template text={text} />}
        {isOneEvent && details && <span class="faint"> {details}</span>}
      </span>
      <span class="faint">{noteOf(message)}</span>
    </button>
  );
}

export function OnsetCard({ messages, news }: { messages: Message[]; news: News }) {
  const [isOpen, setIsOpen] = useState(false);
  const onset = messages[0]?.onset ?? Number.NaN;
  const hasRise = !Number.isNaN(onset);
  const time = moment(hasRise ? onset : (news.since ?? 0), now(), utc.value, true);
  const all = (phase: string) => messages.filter((each) => each.phase === phase);
  const before = all("before").slice(0, isOpen ? ROWS : FOLDED.before);
  const after = all("after").slice(0, isOpen ? ROWS : FOLDED.before + FOLDED.after - before.length);
  const hidden = messages.length - before.length - after.length;
  const list = (title: string, note: string, listed: Message[]) =>
    listed.length > 0 && (
      <section aria-label={title}>
        <div class="card-heading">
          <h2>
            {title} <span class="faint">{note}</span>
          </h2>
        </div>
        {listed.map((each, i) => (
          <MessageRow key={`${i} ${each.pattern}`} message={each} base={news.base} />
        ))}
      </section>
    );
  return (
    <div class="difference of-messages">
      {list("Rare messages", `just before errors rose at ${time}`, before)}
      {list(hasRise ? "New messages" : "New and rare messages", `since ${time}`, after)}
      {(hidden > 0 || isOpen) && (
        <button
          type="button"
          class="link"
          aria-expanded={isOpen}
          onClick={() => setIsOpen(!isOpen)}
        >
          {isOpen ? "Show fewer" : `Show ${hidden} more`}
        </button>
      )}
    </div>
  );
}
