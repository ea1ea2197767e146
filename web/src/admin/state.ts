// What the sections share: the caller's rights, the open dialog, and loads that follow changes.

import { computed, signal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect, useMemo } from "preact/hooks";
import { asApiError, type Reply } from "../api/http";
import { NOTHING_OPEN } from "../state/address";
import { Load, poll, useLoad } from "../state/load";
import { server } from "../state/session";
import { type Caller, loadGrants, loadIdentity } from "./api/access";
import { type Need, obstacle } from "./rights";

export type Getter<T> = (signal: AbortSignal) => Promise<Reply<T>>;

export const caller = new Load<Caller>();

export const loadCaller: Getter<Caller> = async (signal) => {
  try {
    const reply = await loadIdentity(signal);
    const grants = reply.data.key ? (await loadGrants(signal)).data.grants : [];
    return { ...reply, data: { ...reply.data, grants } };
  } catch (error) {
    // These routes exist only while keys are enabled.
    if (asApiError(error).status !== 404) throw error;
    return { data: { mode: "off", key: null, grants: [] }, meta: {}, bytes: 0 };
  }
};

const seesStatus = computed(() => server.error.value?.status !== 403);

export const whyNot = (need: Need) =>
  obstacle(caller.data.value ?? { mode: "enforce", key: null, grants: [] }, need, seesStatus.value);
export const may = (need: Need) => whyNot(need) === "";

export const sectionAt = (view: string) => ({ ...NOTHING_OPEN, page: "admin", view });

/** Not kept in a table's row, which a refresh may remove. */
export const dialog = signal<VNode | null>(null);

export function openDialog(content: VNode) {
  dialog.value = content;
}

export function closeDialog() {
  dialog.value = null;
}

export const refreshes = signal(0);

export function refresh() {
  refreshes.value++;
}

/** Loads again after each change. */
export const useCurrent = <T>(get: Getter<T>, inputs: unknown[] = []) =>
  useLoad<T>(({ signal }) => get(signal), [refreshes.value, ...inputs]);

/** Also loads again after each pause. Most routes are audited, and should not be polled. */
export function useWatched<T>(
  get: Getter<T>,
  inputs: unknown[] = [],
  pauseMs: (data?: T) => number = () => 5000,
) {
  const load = useMemo(() => new Load<T>(), []);
  useEffect(() => poll(load, get, () => pauseMs(load.data.peek())), [refreshes.value, ...inputs]);
  return load;
}
