// The materialised views that the caller may read.
import { request } from "./http";

export interface View {
  name: string;
  status: "active" | "backfilling" | "rebuilding" | "paused" | "error";
  error: string | null;
  query: string;
  retention: string | null;
  paused: boolean;
  shared: boolean;
  lag_ms: number;
  rows: number;
  storage_bytes: number;
  overflow_events: number;
  max_groups: number;
  backfill: { percent: number; eta_seconds: number | null } | null;
}

export const loadViews = (signal: AbortSignal) => request<{ views: View[] }>("views", { signal });
