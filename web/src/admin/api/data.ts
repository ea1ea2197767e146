// Indexes, deletes and the checks of stored segments.
import { request } from "../../api/http";
import type { Index } from "../../api/search";
import type { Row } from "../../api/values";

export interface StoredIndex extends Index {
  storage_bytes?: number;
  retention: string;
  immutable?: boolean;
  max_size_bytes?: number;
  days_that_fit?: number;
}

/** Whole segments that a limit or a drop deletes. */
export interface Deletion {
  index: string;
  reason: string;
  events: number;
  bytes: number;
  exact: boolean;
  first_event: string;
  last_event: string;
  delete_at?: string;
}

/** A limit in its grace period. Without `index`, it is that of the whole server. */
export interface Lowering {
  index?: string;
  setting: "retention" | "max_size";
  before: string;
  after: string;
  events: number;
  exact: boolean;
  delete_at: string;
}

export interface StorageStatus {
  last_backup?: string;
  /** Present until a restore is finished. */
  restore?: string;
  retention: {
    policy: string;
    configured: string;
    pending?: Deletion[];
    lowered?: Lowering[];
    /** The one of `warnings` that says what `lowered` does. */
    grace_warning?: string;
    warnings?: string[];
  };
}

export const loadStoredIndexes = (signal: AbortSignal) =>
  request<{ indexes: StoredIndex[] }>("indexes", { signal });

export const loadStorageStatus = (signal: AbortSignal) =>
  request<StorageStatus>("status", { signal });

export const restoreLimit = (index: string, setting: Lowering["setting"], value: string) =>
  request<{ warnings: string[] }>(`indexes/${encodeURIComponent(index)}`, {
    method: "PUT",
    body: { [setting]: value },
  });

export type IndexVerb = "drop" | "undrop" | "skip-grace";

export const changeIndex = (
  verb: IndexVerb,
  name: string,
  dry_run: boolean,
  signal?: AbortSignal,
) =>
  request<{ deletions: Deletion[]; restored: Deletion[]; warnings: string[] }>(
    `indexes/${encodeURIComponent(name)}${verb === "drop" ? "" : `/${verb}`}`,
    { method: verb === "drop" ? "DELETE" : "POST", parameters: { dry_run }, signal },
  );

export interface DeleteRequest {
  index: string;
  /** A delete loses it when it is scrubbed. */
  filter?: string;
  from?: string;
  to?: string;
  tz?: string;
}

export interface DeletePreview extends DeleteRequest {
  matched_events: number;
  hidden_events: { dropped: number; expired: number; deleted: number };
  bytes_to_rewrite: number;
  samples: Row[];
  hints: string[];
  /** Null if they could not be searched. */
  other_indexes: { index: string; matched_events: number }[] | null;
  views?: { name: string; matches_by_key: boolean; effect: string }[] | null;
  /** Those that the caller may not read. */
  other_views?: number;
}

export interface Delete extends DeleteRequest {
  id: string;
  status: "hidden" | "rewriting" | "purging" | "scrubbing" | "erased" | "undone";
  requested_by: string;
  requested_at: string;
  erase_at?: string;
  finished_at?: string;
  matched_events: number;
  /** The count has not finished, so `matched_events` is too low. */
  uncounted?: boolean;
  erased_events: number;
  waiting_for?: string[];
  may_remain_in?: Record<string, string>;
  uncorrected_views?: { name: string; from: string; to: string }[] | null;
  other_uncorrected_views?: number;
}

export const previewDelete = (wanted: DeleteRequest, signal: AbortSignal) =>
  request<DeletePreview>("deletes", { body: { ...wanted, dry_run: true }, signal });

export const createDelete = (body: DeleteRequest) => request<Delete>("deletes", { body });

export const loadDeletes = (signal: AbortSignal) =>
  request<{ deletes: Delete[] }>("deletes", { signal });

export const loadDelete = (id: string, signal: AbortSignal) =>
  request<Delete>(`deletes/${id}`, { signal });

export const changeDelete = (id: string, verb: "undo" | "erase") =>
  request<Delete>(`deletes/${id}/${verb}`, { method: "POST" });

export interface Verification {
  segments: number;
  bytes: number;
  remaining_segments: number;
  last_id: number;
  problems: {
    id: number;
    problem: string;
    index: string;
    from: string;
    to: string;
    events: number;
  }[];
}

export const verifySegments = (quick: boolean, after: number | undefined, signal: AbortSignal) =>
  request<Verification>("segments/verify", {
    method: "POST",
    parameters: { quick, after },
    signal,
  });

export const finishRestore = () => request("restore/finish", { method: "POST" });
