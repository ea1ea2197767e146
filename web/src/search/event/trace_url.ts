// The address of a trace in a tracing tool. Apart from its caller, since the YAML parser is large.
import { parse } from "yaml";

const MARGIN_MS = 3_600_000;

/** `definition` is the tool's YAML. Null for an id that could change what the address means. */
export function traceUrl(definition: string, id: string, eventMs: number): string | null {
  const url = String(parse(definition, { logLevel: "silent" })?.url);
  if (!/^https?:\/\/[^/?#{]+[/?#]/.test(url) || !/^[\w-]+$/.test(id)) return null;
  return url
    .replaceAll("{trace_id}", id)
    .replaceAll("{from}", String(eventMs - MARGIN_MS))
    .replaceAll("{to}", String(eventMs + MARGIN_MS));
}
