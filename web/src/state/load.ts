// Something that comes from the server. What was there stays until the next has arrived.
import { batch, signal, untracked } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import { type ApiError, asApiError, type Meta, now, type Reply, within } from "../api/http";
import type { Watcher } from "../api/jobs";

export type Loader<T> = (watcher: Required<Watcher<T>>) => Promise<Reply<T>>;

export class Load<T> {
  readonly data = signal<T | undefined>(undefined);
  readonly meta = signal<Meta>({});
  readonly error = signal<ApiError | null>(null);
  readonly busy = signal(false);
  /** How much a long query has read, in percent. It stays when the query is stopped. */
  readonly progress = signal<number | null>(null);
  /** What is shown belongs to the question before: the last one has given nothing yet. */
  readonly isBehind = signal(false);
  /** When the data arrived, or 0. */
  answeredAt = 0;
  private running: AbortController | undefined;
  private loader: Loader<T> | undefined;

  /** Cancels the one before. */
  async start(loader: Loader<T>): Promise<void> {
    this.loader = loader;
    this.running?.abort();
    this.running = new AbortController();
    const { signal } = this.running;
    const update = (change: () => void) => signal.aborted || batch(change);
    update(() => {
      this.busy.value = true;
      this.isBehind.value = true;
      this.progress.value = null;
    });
    const onProgress: Watcher<T>["onProgress"] = ({ percent, partial }) =>
      update(() => {
        this.progress.value = percent;
        this.error.value = null;
        if (partial === undefined) return;
        this.data.value = partial;
        this.isBehind.value = false;
      });
    try {
      const { data, meta } = await untracked(() => loader({ signal, onProgress }));
      update(() => {
        this.data.value = data;
        this.meta.value = meta;
        this.answeredAt = now();
        this.finish(null);
      });
    } catch (error) {
      update(() => this.finish(asApiError(error)));
    }
  }

  /** Repeats the last load. */
  again() {
    if (this.loader) this.start(this.loader);
  }

  stop() {
    this.running?.abort();
    this.busy.value = false;
  }

  /** It was stopped before it had anything to show. */
  get isEmptyHanded(): boolean {
    return this.isBehind.value && !this.busy.value && this.error.value === null;
  }

  /** Stops, and forgets what there was to say about the last answer. */
  rest() {
    batch(() => {
      this.stop();
      this.finish(null);
      this.meta.value = {};
    });
  }

  private finish(error: ApiError | null) {
    this.error.value = error;
    // What the key may no longer read does not stay under the refusal.
    if (error?.status === 403) [this.data.value, this.answeredAt] = [undefined, 0];
    if (!error) this.isBehind.value = false;
    this.busy.value = false;
    this.progress.value = null;
  }
}

/** Loads while a component is shown, and again when `inputs` change. */
export function useLoad<T>(loader: Loader<T>, inputs: unknown[]): Load<T> {
  const load = useMemo(() => new Load<T>(), []);
  useEffect(() => {
    load.start(loader);
    return () => load.stop();
  }, [JSON.stringify(inputs)]);
  return load;
}

const TIMEOUT_MS = 10_000;
const TIMEOUT_MS_MAX = 80_000;

/**
 * Loads now, and again after each pause while the tab is visible. Gives the function that ends it.
 * A turn without an answer fails, which `LastKnown` shows. The next one waits longer.
 */
export function poll<T>(
  load: Load<T>,
  get: (signal: AbortSignal) => Promise<Reply<T>>,
  pauseMs: () => number,
) {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isEnded = false;
  let timeoutMs = TIMEOUT_MS;
  const turn = async () => {
    const began = performance.now();
    if (!document.hidden || load.data.peek() === undefined)
      await load.start(({ signal }) => within(timeoutMs, signal, get));
    // A route that is always slow keeps the time that it needs.
    const neededMs = load.error.peek() ? timeoutMs : performance.now() - began;
    timeoutMs = Math.min(Math.max(2 * neededMs, TIMEOUT_MS), TIMEOUT_MS_MAX);
    if (!isEnded && load.error.peek()?.status !== 403) timer = setTimeout(turn, pauseMs());
  };
  turn();
  return () => {
    isEnded = true;
    clearTimeout(timer);
    load.stop();
  };
}

export function usePoll<T>(
  get: (signal: AbortSignal) => Promise<Reply<T>>,
  pauseMs: number,
): Load<T> {
  const load = useMemo(() => new Load<T>(), []);
  useEffect(() => poll(load, get, () => pauseMs), []);
  return load;
}
