// Shippers, usage, quotas and pipelines.
import { request } from "../../api/http";
import type { Shipper } from "../../api/shippers";
import type { Row } from "../../api/values";

export interface ShipperTraffic extends Shipper {
  key_id: string | null;
  events: number;
  events_per_second: number;
  last_seen: string | null;
  last_accepted: string | null;
  indexes: string[];
  warning?: string;
}

export const loadShippers = (signal: AbortSignal) =>
  request<{ shippers: ShipperTraffic[] }>("shippers", { signal });

export type Grouping = "index" | "source" | "key";

interface Usage extends Partial<Record<Grouping, string | null>> {
  events: number;
  bytes: number;
  percent?: number;
  dropped_events: number;
  refused_requests: number;
}

export interface Quota {
  kind: "index" | "key";
  name: string;
  state: "ok" | "warning" | "throttled" | "exceeded";
  today_bytes: number;
  daily_bytes?: number;
  percent?: number;
  ingest_rate?: number;
  max_queries?: number;
  over_limit: string;
}

export const loadUsage = (
  parameters: { by: Grouping; from: string; limit: number },
  signal: AbortSignal,
) => request<{ usage: Usage[]; quotas: Quota[] }>("usage", { parameters, signal });

export interface Step {
  pipeline: string;
  step: number;
  kind: string;
  events: number;
  matched: number;
  errors: number;
}

export interface TestedEvent {
  outcome: "unchanged" | "changed" | "dropped" | "failed";
  before: Row;
  after: Row | null;
}

export const loadSteps = (signal: AbortSignal) =>
  request<{ steps: Step[]; problems: string[] }>("pipelines", { signal });

export const testPipeline = (
  body: { definitions: string; limit: number; events?: string; index?: string; source?: string },
  signal: AbortSignal,
) =>
  request<{ events: TestedEvent[]; steps: Step[] }>("pipelines/test", {
    body,
    signal,
    exact: true,
  });
