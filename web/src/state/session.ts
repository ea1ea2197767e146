// The key, and what all pages want to know about the server.
import { batch, computed, effect, signal } from "@preact/signals";
import { loadServerStatus, type ServerStatus } from "../api/cluster";
import { apiKey, asApiError, expectNewKey, refusal, within } from "../api/http";
import { endSession, loadVisitor, openSession, type Visitor } from "../api/people";
import { type Index, loadIndexes } from "../api/search";
import { arrival } from "./journey";
import { Load, poll } from "./load";
import { stored } from "./stored";

const STATUS_TIMEOUT_MS = 10_000;

const keyOfTab = stored("key", "", () => sessionStorage);
const keyOfBrowser = stored("key", "");
/** The key that a sign-in with the provider has made. */
const session = stored("session", "");
export const providerSignOut = stored("provider-sign-out", "");
effect(() => {
  apiKey.value = keyOfTab.value || keyOfBrowser.value || session.value;
});

export function signIn(key: string, remember: boolean) {
  batch(() => {
    keyOfTab.value = remember ? "" : key;
    keyOfBrowser.value = remember ? key : "";
    session.value = "";
    visitor.data.value = undefined;
    refusal.value = indexes.error.value = server.error.value = null;
  });
}

export const isArriving = signal(arrival !== null);

async function arrive(attempt: string, answer: string) {
  try {
    const { data, meta } = await openSession(attempt, answer);
    expectNewKey();
    signIn("", false);
    session.value = data.token;
    providerSignOut.value = meta.sign_out_url ?? "";
  } catch (error) {
    refusal.value = asApiError(error);
  }
  isArriving.value = false;
}
if (arrival) arrive(arrival.attempt, arrival.answer);

export function signOutOfProvider() {
  const url = providerSignOut.value;
  providerSignOut.value = "";
  if (/^https?:/.test(url)) location.assign(url);
}

export async function signOut() {
  // If the server cannot be told, the key is forgotten all the same, and nobody else has it.
  if (session.value) await endSession().catch(() => {});
  signIn("", false);
  // Nothing that the key has read stays in memory.
  location.reload();
}

export const indexes = new Load<{ indexes: Index[] }>();
export const server = new Load<ServerStatus>();
export const visitor = new Load<Visitor>();
export const usesKeys = computed(
  () => server.error.value?.status === 403 || (server.data.value?.auth.mode ?? "off") !== "off",
);

/** Of dashboards and saved searches. False only once the server has said so. */
export const canEdit = computed(() => visitor.data.value?.can_edit !== false);
export const canEditLookups = computed(() => visitor.data.value?.can_edit_lookups !== false);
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
    poll(
      server,
      (signal) => within(STATUS_TIMEOUT_MS, signal, loadServerStatus),
      () => 3000,
    ),
    // Who may only send events, or nothing, has no use for the page.
    effect(() => {
      if (indexes.error.value?.status === 403) refusal.value = indexes.error.value;
    }),
    effect(() => {
      if (usesKeys.value) visitor.start(loadVisitor);
    }),
  ];
  return () => {
    for (const end of ends) end();
  };
}
