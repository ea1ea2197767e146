// Tells a query of a materialised view from one of an index. Their text looks the same.
import type { View } from "../api/views";
import { LOGQL } from "../spl/logql";
import { sourcesOf } from "../spl/sources";
import { Load } from "../state/load";
import { indexes } from "../state/session";

/** Loaded only when a search has a `possibleView`. */
export const views = new Load<{ views: View[] }>();

/** The query's only source, if that could name a view and is no known index. Otherwise "". */
export function possibleView(q: string, dialect: string): string {
  const sources = dialect === LOGQL ? [] : sourcesOf(q, dialect);
  const source = sources.map(({ kind, names }) => (kind === "named" ? names : "*")).join();
  const isIndex =
    source === "main" || indexes.data.value?.indexes.some(({ name }) => name === source);
  return /^(view\.)?[a-z]\w*$/.test(source) && !isIndex ? source : "";
}

/** The usual prefixes save waiting for the list. */
export function isOfView(q: string, dialect = ""): boolean {
  const source = possibleView(q, dialect);
  return (
    /^(mv_|view\.)/.test(source) || !!views.data.value?.views.some(({ name }) => name === source)
  );
}
