// What this browser remembers, where it may: settings, and what belongs to the person using it.
import { effect, type Signal, signal } from "@preact/signals";

type Area = () => Storage;
export const TAB: Area = () => sessionStorage;
export const BROWSER: Area = () => localStorage;

/** Several servers may share an origin behind one proxy. */
export const PREFIX = `lynxdb:${location.pathname}:`;

export function recall<T>(name: string, otherwise: T, area = BROWSER): T {
  try {
    const value = JSON.parse(area().getItem(PREFIX + name) ?? "null");
    if (value !== null && typeof value === typeof otherwise) return value;
  } catch {
    // Forbidden or damaged.
  }
  return otherwise;
}

/** Undefined removes it. Says whether that worked. */
export function store(name: string, value: unknown, area = BROWSER) {
  try {
    if (value === undefined) area().removeItem(PREFIX + name);
    else area().setItem(PREFIX + name, JSON.stringify(value));
    return true;
  } catch {
    // Full or forbidden: it lasts until the page is left.
    return false;
  }
}

/** A setting, which stays when its user signs out. For anything else, use `personal`. */
export function stored<T>(name: string, otherwise: T, area = BROWSER): Signal<T> {
  const kept = signal(recall(name, otherwise, area));
  effect(() => void store(name, kept.value, area));
  return kept;
}

/** Listed here, since the parts of the page that use them may not be loaded when they must go. */
const PERSONAL = [
  "key",
  "session",
  "person",
  "history",
  "drafts",
  "dashboard",
  "column-widths",
] as const;

const rereads: (() => void)[] = [];

/** What belongs to a person is kept where their key is, so that it never outlasts the key. */
export const home = () => (recall("key", "", TAB) ? TAB : BROWSER);

/** A signal that is remembered until `forget`. */
export function personal<T>(
  name: (typeof PERSONAL)[number],
  otherwise: T,
  area?: Area,
  onStore?: (isStored: boolean) => void,
): Signal<T> {
  const read = () => recall(name, otherwise, area ?? home());
  let known = read();
  const kept = signal(known);
  rereads.push(() => {
    known = read();
    kept.value = known;
  });
  effect(() => {
    if (kept.value !== known) {
      const isStored = store(name, kept.value, area ?? home());
      onStore?.(isStored);
    }
    known = kept.value;
  });
  return kept;
}

/** After `home` has changed. */
export function reread() {
  for (const each of rereads) each();
}

export function forget(...areas: Area[]) {
  for (const area of areas) for (const name of PERSONAL) store(name, undefined, area);
  reread();
}
