// Code that is slow to start, and that the first events on screen do not need. The browser
// fetches it together with the rest of the page (build.mjs), so loading it only runs it.
import { signal } from "@preact/signals";

export function deferred<T>(start: () => Promise<T>) {
  const module = signal<T | undefined>(undefined);
  const load = async () => {
    module.value = await start();
  };
  return { module, load };
}
