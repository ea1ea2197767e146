// Alert rules, their state and history, and silences.
import { ApiError, ifUnchanged, request } from "./http";

export type Labels = Record<string, string>;

export interface Alert {
  labels: Labels;
  annotations: Labels;
  value?: string;
  state: "pending" | "firing";
  since: string;
  silenced: boolean;
  search?: { query: string; dialect?: string; from: string; to: string };
}

export interface Rule {
  group: string;
  name: string;
  audience?: string;
  from_apply: boolean;
  type: "window" | "event" | "record";
  write_to?: string;
  expr: string;
  dialect?: "logql";
  interval: string;
  window: string | null;
  for: string;
  repeat: string;
  by: string[];
  notify: string[];
  labels: Labels;
  annotations: Labels;
  state: "ok" | "pending" | "firing" | "error";
  error?: string;
  delivery_error?: string;
  last_evaluation: string | null;
  last_fired: string | null;
  late_events: number;
  queued_messages: number;
  alerts: Alert[];
}

export interface Overview {
  can_edit: boolean;
  problems: string[];
  receivers: { name: string; type: string }[];
  rules: Rule[];
}

export const loadAlerts = (signal: AbortSignal) => request<Overview>("alerts", { signal });

export interface GroupAddress {
  group: string;
  audience?: string;
}

export interface Group {
  /** 0 for one that has not been saved. */
  revision: number;
  text: string;
}

export const loadGroup = ({ group, audience }: GroupAddress, signal?: AbortSignal) =>
  request<Group>(`alerts/groups/${encodeURIComponent(group)}`, {
    parameters: { audience },
    signal,
  });

const definitionOf = (group: string) => `definitions/alerts/${encodeURIComponent(group)}`;

export const saveGroup = (
  { group, audience }: GroupAddress,
  { text, revision }: Group,
  isDryRun = false,
) =>
  request<{ changes: { revision: number }[]; warnings: string[] }>(definitionOf(group), {
    method: "PUT",
    parameters: { audience, dry_run: isDryRun || undefined },
    headers: ifUnchanged(revision),
    yaml: text,
  });

export const deleteGroup = ({ group, audience }: GroupAddress, revision: number) =>
  request(definitionOf(group), {
    method: "DELETE",
    parameters: { audience },
    headers: ifUnchanged(revision),
  });

export interface HistoryEntry {
  time: string;
  group: string;
  rule: string;
  event: string;
  labels?: Labels;
  value?: string;
  receiver?: string;
  detail?: string;
}

export const loadHistory = (
  parameters: { rule?: string; group?: string; audience?: string; from: string; limit: number },
  signal: AbortSignal,
) => request<{ history: HistoryEntry[] }>("alerts/history", { parameters, signal });

export interface Period {
  labels: Labels;
  from: string;
  /** Null while it is still firing. */
  to: string | null;
}

export interface Replay {
  name: string;
  type: Rule["type"];
  from: string;
  to: string;
  /** Only the newest part of the range was replayed. */
  truncated: boolean;
  message_count: number;
  periods: Period[];
  messages: {
    time: string;
    alerts: { status: "firing" | "resolved"; labels: Labels; value?: string; summary?: string }[];
  }[];
}

export async function testRules(rules: string, from: string, signal: AbortSignal) {
  try {
    const body = { rules, from, timeout: "10s" };
    return await request<{ rules: Replay[] }>("alerts/test", { body, signal });
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    // This route names its input like a file, and the one that saves does not.
    const message = error.message.replace(/^rules:(\d+):/, "line $1:");
    throw new ApiError(error.status, { ...error.failure, message });
  }
}

export interface NewSilence {
  rule: string;
  group?: string;
  audience?: string;
  labels: Labels;
  /** When it begins. Without it, at once. */
  from?: string;
  for: string;
  comment: string;
}

export interface Silence extends Omit<NewSilence, "for" | "from"> {
  id: string;
  starts_at: string;
  ends_at: string;
  created_by: string;
  /** How many alerts it mutes now. */
  matches: number;
}

export const loadSilences = (signal: AbortSignal) =>
  request<{ silences: Silence[] }>("silences", { signal });

export const addSilence = (body: NewSilence, isDryRun = false, signal?: AbortSignal) =>
  request<Silence>("silences", { body, parameters: { dry_run: isDryRun || undefined }, signal });

export const endSilence = (id: string) =>
  request(`silences/${encodeURIComponent(id)}`, { method: "DELETE" });
