// Dashboards, and the batch of queries that fills one.
import { ApiError, ifUnchanged, type Meta, request, send } from "./http";
import type { Result } from "./search";
import { linesOf } from "./streams";
import { parseExact } from "./values";

export type PanelType = "stat" | "line" | "area" | "bar" | "table" | "events" | "text";
export type Scalar = string | number | boolean;

export interface Thresholds {
  warn?: number;
  critical?: number;
  /** Lower values are worse. */
  below?: boolean;
}

export interface PanelSpec {
  title: string;
  query?: string;
  text?: string;
  type?: PanelType;
  unit?: string;
  thresholds?: Thresholds;
  sparkline?: boolean;
  /** With the previous period. */
  compare?: boolean;
  description?: string;
  /** In twelfths of the page. */
  width: number;
  height: number;
}

export interface Variable {
  default: Scalar;
  values?: Scalar[];
  label?: string;
}

export interface Spec {
  dashboard: string;
  title: string;
  description: string;
  since: string;
  refresh: string;
  dialect?: string;
  filters: string[];
  variables: Record<string, Variable>;
  panels: PanelSpec[];
}

export interface Dashboard {
  name: string;
  /** 0 for a built-in one. */
  revision: number;
  from_apply: boolean;
  builtin: boolean;
  text: string;
  spec: Spec;
  filter_queries: Record<string, string>;
  warnings: string[];
}

export interface Listed extends Pick<Dashboard, "name" | "from_apply" | "builtin"> {
  title: string;
  description: string;
  panels: number;
}

/** Finding the built-in dashboards that fit the data takes a few queries. */
export const loadDashboards = (withBuiltIn: boolean, signal: AbortSignal) =>
  request<{ dashboards: Listed[] }>("dashboards", {
    parameters: { builtin: withBuiltIn ? undefined : false },
    signal,
  });

const pathOf = (name: string) => `dashboards/${encodeURIComponent(name)}`;

export const loadDashboard = (name: string, signal?: AbortSignal) =>
  request<Dashboard>(pathOf(name), { signal });

/** YAML text, or a spec that the server writes as YAML. */
export type Source = string | Partial<Spec>;

const bodyOf = (source: Source) =>
  typeof source === "string" ? { yaml: source } : { body: source };

export const saveDashboard = (name: string, source: Source, revision: number) =>
  request<Dashboard>(pathOf(name), {
    method: "PUT",
    headers: ifUnchanged(revision),
    ...bodyOf(source),
  });

/** Validates it and gives both forms, without storing anything. */
export const checkDashboard = (name: string, source: Source, signal?: AbortSignal) =>
  request<Dashboard>(pathOf(name), {
    method: "PUT",
    parameters: { dry_run: true },
    signal,
    ...bodyOf(source),
  });

export const deleteDashboard = ({ name, revision, from_apply }: Dashboard) =>
  request(pathOf(name), {
    method: "DELETE",
    parameters: { force: from_apply || undefined },
    headers: ifUnchanged(revision),
  });

export type Filters = Record<string, (Scalar | null)[]>;

/** What all queries of a batch share. */
export interface Scope {
  from?: string;
  to: string;
  tz: string;
  dialect?: string;
  filters: Filters;
  variables: Record<string, Scalar>;
}

export interface BatchQuery {
  q: string;
  limit: number;
  max_value_bytes?: number;
}

export interface BatchResult {
  id: string;
  panel_type?: PanelType;
  data?: Result;
  /** Finds the events behind the result, with the filters and variables applied. */
  drill?: { query: string };
  meta?: Meta;
  error?: ApiError["failure"];
}

export type BatchLine =
  | BatchResult
  | { __batch: { now: string; from: string | null; to: string | null } }
  | { __meta: Meta };

/** Each result as it finishes, with its query's position as `id`. Throws if the stream is cut. */
export async function* runBatch(queries: BatchQuery[], scope: Scope, signal: AbortSignal) {
  const numbered = queries.map((query, i) => ({ ...query, id: String(i) }));
  const { body } = await send("query/batch", { body: { ...scope, queries: numbered }, signal });
  let isComplete = false;
  if (body)
    for await (const lines of linesOf(body))
      for (const text of lines) {
        const line = parseExact(text) as BatchLine | { __error: ApiError["failure"] };
        if ("__error" in line) throw new ApiError(500, line.__error);
        isComplete = "__meta" in line;
        yield line;
      }
  if (!isComplete)
    throw new ApiError(0, { code: "CUT", message: "the connection was interrupted" });
}
