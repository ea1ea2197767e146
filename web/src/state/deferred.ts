// Code that is slow to start, and that the first events on screen do not need. It is in the same
// file as the rest of the page, so loading it asks nothing of the network and cannot fail.
import { signal } from "@preact/signals";

export function deferred<T>(start: () => Promise<T>) {
  const module = signal<T | undefined>(undefined);
  const load = async () => {
    module.value = await start();
  };
  return { module, load };
}
