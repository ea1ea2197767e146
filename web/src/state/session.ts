// The key, and what all pages want to know about the server.
import { batch, computed, effect, signal } from "@preact/signals";
import { loadServerStatus, type ServerStatus } from "../api/cluster";
import { apiKey, refusal } from "../api/http";
import { type Index, loadIndexes } from "../api/search";
import { Load, poll } from "./load";
import { stored } from "./stored";

const keyOfTab = stored("key", "", () => sessionStorage);
const keyOfBrowser = stored("key", "");
effect(() => {
  apiKey.value = keyOfTab.value || keyOfBrowser.value;
});

export function signIn(key: string, remember: boolean) {
  batch(() => {
    keyOfTab.value = remember ? "" : key;
    keyOfBrowser.value = remember ? key : "";
    refusal.value = indexes.error.value = server.error.value = null;
  });
}

export function signOut() {
  signIn("", false);
  // Nothing that the key has read stays in memory.
  location.reload();
}

export const indexes = new Load<{ indexes: Index[] }>();
export const server = new Load<ServerStatus>();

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
    // A key that may only send events is of no use here.
    effect(() => {
      if (indexes.error.value?.status === 403 && apiKey.peek()) refusal.value = indexes.error.value;
    }),
  ];
  return () => {
    for (const end of ends) end();
  };
}
