// What can be done to a view besides editing its definition.
import { request } from "../../api/http";
import type { View } from "../../api/views";
import type { Plan } from "./definitions";

export const loadView = (name: string, signal: AbortSignal) =>
  request<View>(`views/${name}`, { signal });

export const startBackfill = (name: string) =>
  request(`views/${name}/backfill`, { method: "POST" });

/** The plan includes the views that are built on it. */
export const previewDrop = (name: string, signal: AbortSignal) =>
  request<Plan>(`views/${name}`, {
    method: "DELETE",
    parameters: { force: true, dry_run: true },
    signal,
  });

/** The answer is empty unless there are warnings. */
export const dropView = (name: string, plan: string) =>
  request<Plan | undefined>(`views/${name}`, {
    method: "DELETE",
    parameters: { force: true, plan },
  });
