import { effect, type Signal, signal } from "@preact/signals";

/** A signal that this browser remembers, where it may. */
export function stored<T>(
  name: string,
  otherwise: T,
  area: () => Storage = () => localStorage,
): Signal<T> {
  // Several servers may share an origin behind one proxy.
  const key = `lynxdb:${location.pathname}:${name}`;
  const kept = signal(otherwise);
  try {
    const value = JSON.parse(area().getItem(key) ?? "null");
    if (value !== null && typeof value === typeof otherwise) kept.value = value;
  } catch {
    return kept;
  }
  effect(() => {
    try {
      area().setItem(key, JSON.stringify(kept.value));
    } catch {
      // Full or forbidden: it lasts until the tab closes.
    }
  });
  return kept;
}
