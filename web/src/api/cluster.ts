import { request } from "./http";

export interface ClusterNode {
  node_id: string;
  http_address: string;
  state: "alive" | "draining" | "fenced" | "silent";
  version?: string;
  partitions_led: number;
  partitions_followed: number;
  lag_events?: number;
  unflushed_events?: number;
  uploads?: { pending: number; pending_bytes: number };
  disk?: { used_bytes: number; total_bytes: number };
}

export const isUp = ({ state }: { state: string }) => state === "alive" || state === "draining";

export interface ClusterStatus {
  status: "healthy" | "degraded" | "unavailable";
  problems: { message: string; advice?: string; since?: string }[];
  effect?: string;
  node_id: string;
  meta_leader: string;
  replication_factor: number;
  nodes: ClusterNode[];
  partitions: {
    total: number;
    leaderless: number;
    under_replicated: number;
    under_min_isr: number;
  };
}

export interface ServerStatus {
  version: string;
  health: "healthy" | "degraded" | "unhealthy";
  health_reason?: string;
  storage: { used_bytes: number; usage_percent: number };
  events: { total: number };
  uploads: { pending: number; pending_bytes: number };
  queries: { jobs: { queued: number } };
  capacity?: { needs_node: boolean; signs: { cause: string; message: string; advice: string }[] };
  auth: { mode: string };
  alerts?: { firing: number };
  /** A single server has none. */
  cluster?: ClusterStatus;
}

export interface Partition {
  partition: number;
  leader: string;
  isr: string[];
  replicas: string[];
  lag_events: number | null;
}

export interface Activity {
  id: string;
  type: string;
  query: string;
  key?: string;
  client: string;
  node: string;
  created_at: string;
  progress: { elapsed_ms: number; bytes?: number };
}

export interface Rates {
  interval_seconds: number;
  points: { time: string; events: number; queries: number }[];
}

export interface Plan {
  note: string;
  moves: { partition: number; from: string[]; to: string[]; leader: string }[];
}

const getter =
  <T>(path: string) =>
  (signal: AbortSignal) =>
    request<T>(path, { signal });

export const loadServerStatus = getter<ServerStatus>("status");
export const loadClusterStatus = getter<ClusterStatus>("cluster/status");
export const loadPartitions = getter<Partition[]>("cluster/partitions");
export const loadRates = getter<Rates>("cluster/rates");
export const loadRunning = getter<{ queries: Activity[] }>("query/running");
export const loadSlow = getter<{ queries: Activity[] }>("query/slow");

export const endQuery = (id: string) => request(`query/running/${id}`, { method: "DELETE" });

export type Change =
  { kind: "rebalance" } | { kind: "drain" | "keep" | "remove"; node: string; force?: boolean };

export function changeCluster(change: Change, dryRun: boolean, signal?: AbortSignal) {
  const parameters = { dry_run: dryRun, cancel: change.kind === "keep" || undefined };
  if (change.kind === "rebalance")
    return request<Plan>("cluster/rebalance", { method: "POST", parameters, signal });
  const node = `cluster/nodes/${encodeURIComponent(change.node)}`;
  if (change.kind === "remove")
    return request<Plan>(node, {
      method: "DELETE",
      parameters: { ...parameters, force: change.force },
      signal,
    });
  return request<Plan>(`${node}/drain`, { method: "POST", parameters, signal });
}
