// The key, and what all pages want to know about the server.
import { batch, computed, effect, signal } from "@preact/signals";
import { loadServerStatus, type ServerStatus } from "../api/cluster";
import { apiKey, asApiError, expectNewKey, refusal } from "../api/http";
import { endSession, loadVisitor, openSession, type Visitor } from "../api/people";
import { type Index, loadIndexes } from "../api/search";
import { arrival } from "./journey";
import { Load, poll } from "./load";
import { isArriving, leave, notePerson, takeKey } from "./person";
import { recall, stored } from "./stored";

export const providerSignOut = stored("provider-sign-out", "");

/** For `lynxdb login`. It is only shown: the browser neither keeps nor uses it. */
export const terminalCode = signal("");

export function signIn(key: string, remember: boolean, name?: "session") {
  batch(() => {
    takeKey(key, remember || !key, name);
    visitor.data.value = undefined;
    refusal.value = indexes.error.value = server.error.value = null;
  });
}

async function arrive(attempt: string, answer: string) {
  try {
    const { data, meta } = await openSession(attempt, answer);
    if (location.hash.startsWith("#page=login")) terminalCode.value = data.token;
    else {
      expectNewKey();
      providerSignOut.value = meta.sign_out_url ?? "";
      signIn(data.token, true, "session");
    }
  } catch (error) {
    refusal.value = asApiError(error);
  }
  isArriving.value = false;
}
if (arrival) arrive(arrival.attempt, arrival.answer);

export function signOut() {
  // If the server cannot be told, the key is forgotten all the same, and nobody else has it.
  const session = recall("session", "");
  if (session) endSession(session).catch(() => {});
  leave();
}

export const indexes = new Load<{ indexes: Index[] }>();
export const server = new Load<ServerStatus>();
export const visitor = new Load<Visitor>();
export const usesKeys = computed(
  () => server.error.value?.status === 403 || (server.data.value?.auth.mode ?? "off") !== "off",
);

const hasRights = () => apiKey.value !== "" || usesKeys.value;
/** Until then, the page neither offers a restricted action nor says that it is forbidden. */
export const knowsRights = computed(() => visitor.data.value !== undefined || !hasRights());
const may = (right: keyof Visitor) =>
  computed(() => knowsRights.value && visitor.data.value?.[right] !== false);

/** Of dashboards and saved searches. */
export const canEdit = may("can_edit");
export const canEditLookups = may("can_edit_lookups");
export const canEditAlerts = may("can_edit_alerts");
export const canChangeCluster = may("can_change_cluster");
export const NEEDS_EDIT = "Read-only: changes need a role that can edit.";

/** The server was empty when the page came, and its first events may still be arriving. */
export const isFilling = signal(false);

export const isEmpty = computed(
  () => indexes.data.value?.indexes.every((index) => index.event_count === 0) ?? false,
);

/** The times of the oldest and the newest event. */
export const storedRange = computed(() => {
  const times = (indexes.data.value?.indexes ?? [])
    .flatMap((index) => [index.first_event, index.last_event])
    .flatMap((time) => (time ? [Date.parse(time)] : []));
  return times.length ? { from: Math.min(...times), to: Math.max(...times) } : null;
});

/** Gives the function that ends it. */
export function watchServer() {
  const ends = [
    poll(indexes, loadIndexes, () =>
      isEmpty.peek() || isFilling.peek() || indexes.error.peek() ? 1000 : 15_000,
    ),
    poll(server, loadServerStatus, () => 3000),
    // Who may only send events, or nothing, has no use for the page.
    effect(() => {
      if (indexes.error.value?.status === 403) refusal.value = indexes.error.value;
    }),
    // Permissions can change, and restricted actions are hidden until a request for them succeeds.
    effect(() =>
      hasRights()
        ? poll(visitor, loadVisitor, () => (visitor.error.peek() ? 1000 : 60_000))
        : undefined,
    ),
    visitor.data.subscribe((known) => known?.person && !apiKey.peek() && notePerson(known.person)),
  ];
  return () => {
    for (const end of ends) end();
  };
}
