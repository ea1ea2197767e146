// The index scope: what a query reads unless it names an index. The server's default is `main`, so
// the page writes the scope into the text that it sends or stores. An empty scope changes nothing.
import { LOGQL } from "./logql";
import { endOf, leadingStages, type Stage, stagesOf, withoutTimeOptions } from "./pipeline";
import { quoteString } from "./quote";
import { addedIndexesOf, type Edit, sourcesOf } from "./sources";

export const ALL_INDEXES = "*";

export interface Scoped {
  q: string;
  in: string;
  dialect: string;
}

const quoteIndex = (index: string) =>
  /^([a-z_][a-z\d_]*|\*)$/.test(index) ? index : quoteString(index);

const written = ({ from, to, text }: Edit, index: string) => ({
  from,
  to,
  text: text(quoteIndex(index)),
});

const edited = (q: string, edits: ReturnType<typeof written>[]) =>
  edits.reduceRight((rest, { from, to, text }) => rest.slice(0, from) + text + rest.slice(to), q);

function insertsOf({ q, in: scope, dialect }: Scoped) {
  if (!scope || dialect === LOGQL) return [];
  return sourcesOf(q, dialect).flatMap(({ kind, inserts }) =>
    kind === "named"
      ? []
      : inserts.map((each) => written(each, kind === "open" ? scope : ALL_INDEXES)),
  );
}

/** The query that means the same without the page. */
export const scopedQuery = (search: Scoped) => edited(search.q, insertsOf(search));

/** The reverse of `scopedQuery`, if that only put something in front. */
export function typedQuery(search: Scoped): string {
  const typed = [/^FROM \S+ \| search /, /^FROM \S+ /].map((start) => search.q.replace(start, ""));
  return (
    typed.find((q) => q !== search.q && scopedQuery({ ...search, q }) === search.q) ?? search.q
  );
}

/** Where a position in the scoped query is in the typed one. */
export const typedOffset = (search: Scoped, offset: number) =>
  insertsOf(search).reduce(
    (at, { from, text }) => (at > from ? Math.max(from, at - text.length) : at),
    offset,
  );

/** For a query from elsewhere: its scope, or else all indexes, unless that changes its meaning. */
export function harmlessScope(search: Scoped): string {
  const scope = search.in || ALL_INDEXES;
  return insertsOf({ ...search, q: search.q.trim() || "*", in: scope }).length > 0 ? "" : scope;
}

export interface Reach {
  /** They can have wildcards. */
  names: string[];
  setBy: "scope" | "query" | "stored" | "dialect";
}

/** The indexes that a search reads. */
export function reachOf({ q, in: scope, dialect }: Scoped): Reach {
  if (dialect === LOGQL) return { names: [ALL_INDEXES], setBy: "dialect" };
  const sources = sourcesOf(q.trim() || "*", dialect);
  if (sources.some(({ kind }) => kind === "stored")) return { names: [], setBy: "stored" };
  const open = sources.filter(({ kind }) => kind === "open" || (kind === "filter" && !scope));
  const names = sources.flatMap((each) => (open.includes(each) ? [scope || "main"] : each.names));
  if (!names.includes(ALL_INDEXES)) names.push(...addedIndexesOf(q, dialect));
  return { names: [...new Set(names)], setBy: open.length > 0 ? "scope" : "query" };
}

/** With `index` in place of the ones that it names. Null if choosing one would have no effect. */
export function withIndexChosen({ q, dialect }: Scoped, index: string): string | null {
  const sources = dialect === LOGQL ? [] : sourcesOf(q.trim() ? q : "*", dialect);
  if (sources.some(({ kind }) => kind === "open")) return q;
  const rename = sources.length === 1 && sources[0]?.rename;
  return rename ? edited(q, [written(rename, index)]) : null;
}

/** All events of the same indexes. Null if the query has no filters, or its indexes are unknown. */
export function withoutFilters(search: Scoped): string | null {
  const query = search.q;
  const stages = leadingStages(withoutTimeOptions(query));
  const isFilter = ({ command, tokens }: Stage) =>
    ["search", "where", "regex"].includes(command) &&
    !/^(search )?(\*|index = \S+)$/.test(tokens.map(({ text }) => text).join(" "));
  if (!stages.some(isFilter)) return null;
  const [first] = stagesOf(query);
  if (first?.command === "from") return query.slice(0, endOf([first]));
  const { names, setBy } = reachOf({ ...search, q: query.slice(0, endOf(leadingStages(query))) });
  if (setBy === "scope") return "*";
  return names.length > 0 ? `FROM ${names.map(quoteIndex).join(", ")} | search *` : null;
}
