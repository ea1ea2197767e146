// The trace or request that an event belongs to, and the search for its other events.
import { cell, type Row, textOf } from "../../api/values";
import { quoteField, quotePieces, quoteValue } from "../../spl/quote";

export interface Trace {
  kind: "trace" | "request";
  id: string;
  field?: string;
}

const KINDS = [
  {
    kind: "trace",
    name: "trace(?:[._-]?id|parent)?",
    spellings: "trace_id traceID traceId trace.id",
  },
  {
    kind: "request",
    name: "(?:req(?:uest)?|correlation)[._-]?id",
    spellings: "request_id requestId requestID req_id correlation_id",
  },
] as const;

/** A W3C `traceparent`, Google's `projects/…/traces/ID` and AWS's `Root=ID` wrap the id. */
const unwrapped = (text: string) =>
  /^(?:00-(?=\w{32}-)(\w+)-|projects\/.*\/(\w+)$|Root=([\w-]+))/
    .exec(text)
    ?.slice(1)
    .find(Boolean) ?? text;

/** Tracers write zeros when there is no trace, and `trace` may also hold a stack. */
const isId = (id: string) => /^\S{1,128}$/.test(id) && !/^([0-]+|null|none|true|false)$/i.test(id);

export function traceOf(row: Row): Trace | null {
  for (const { kind, name } of KINDS) {
    const isNamed = new RegExp(`(?<!stack.?)(?:^|[./_-])${name}$`, "i");
    for (const field of Object.keys(row).filter((each) => isNamed.test(each))) {
      const id = unwrapped(textOf(cell(row, field)));
      if (isId(id)) return { kind, id, field };
    }
    const inText = new RegExp(`(?<![a-z])${name}"?[=:] ?"?(?=[\\w-]*\\d)([\\w-]{8,})`, "i");
    const id = unwrapped(inText.exec(textOf(cell(row, "_raw")))?.[1] ?? "");
    if (isId(id)) return { kind, id };
  }
  return null;
}

/** Shorter ids occur by chance: as other numbers, or inside longer ids. */
const WORD_LENGTH_MIN = 8;
const TEXT_LENGTH_MIN = 16;

export function traceQuery({ kind, id, field }: Trace): string {
  const isWord = id.length >= WORD_LENGTH_MIN && /^\w[\w-]*$/.test(id);
  const text = id.length >= TEXT_LENGTH_MIN ? [quotePieces([id])] : isWord ? [`TERM(${id})`] : [];
  const spellings = KINDS.find((each) => each.kind === kind)?.spellings.split(" ") ?? [];
  // The text of an older OTLP event lacks its id, so the usual field is named as well.
  const fields = text.length > 0 ? spellings.slice(0, 1) : new Set([field ?? [], spellings].flat());
  const terms = [...fields].map((name) => `${quoteField(name)}=${quoteValue(id)}`);
  return `FROM * | search ${[...text, ...terms].join(" OR ")}`;
}
