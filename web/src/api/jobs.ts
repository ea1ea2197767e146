// Questions that may take long. They are asked plainly first; one that is slow becomes a job, which
// shows partial results and does not depend on a proxy's patience.
import { ApiError, type Meta, type Reply, request, sleep, within } from "./http";
import { numberOf, type Value } from "./values";

const PATIENCE_MS = 700;
/** Long enough to fetch a large result over a slow line. */
const TIMEOUT_MS = 60_000;

export interface Progress<T> {
  percent: number;
  partial?: T;
}

export interface Watcher<T> {
  signal: AbortSignal;
  onProgress?: (progress: Progress<T>) => void;
}

interface Job<T> {
  job_id: string;
  status: "running" | "complete" | "failed" | "cancelled";
  progress: { percent: Value };
  partial_results?: T;
  results?: T;
  meta?: Meta;
  error?: ApiError["failure"];
}

interface Question {
  /** Questions of a kind that was slow the last time start as jobs. */
  kind: string;
  ask: (options: { wait?: 0 }, signal?: AbortSignal) => Promise<Reply<unknown>>;
  limit?: number;
}

const slowKinds = new Set<string>();
const running = new Set<string>();

function cancel(id: string) {
  // One that cannot be cancelled ends at the server's time limit.
  request(`query/jobs/${id}`, { method: "DELETE", keepalive: true }).catch(() => undefined);
}

export function cancelAllJobs() {
  for (const id of running) cancel(id);
}

async function follow<T>(id: string, limit: number | undefined, watcher: Watcher<T>) {
  const { signal } = watcher;
  for (let pauseMs = 40; ; pauseMs = Math.min(500, pauseMs * 1.5)) {
    await sleep(pauseMs, signal);
    const { data: job, bytes } = await within(TIMEOUT_MS, signal, (signal) =>
      request<Job<T>>(`query/jobs/${id}`, { parameters: { limit }, signal, exact: true }),
    );
    if (job.status !== "running") running.delete(id);
    if (job.status === "complete") return { data: job.results as T, meta: job.meta ?? {}, bytes };
    if (job.status !== "running")
      throw new ApiError(
        409,
        job.error ?? { code: "CANCELLED", message: "the query was cancelled" },
      );
    const percent = numberOf(job.progress.percent) ?? 0;
    watcher.onProgress?.({ percent, partial: job.partial_results });
  }
}

export async function askAsJob<T>(question: Question, watcher: Watcher<T>): Promise<Reply<T>> {
  // Not aborted: only its answer says which job there is to cancel.
  const started = await within(TIMEOUT_MS, new AbortController().signal, (signal) =>
    question.ask({ wait: 0 }, signal),
  );
  const id = (started.data as Job<T>).job_id;
  running.add(id);
  try {
    const reply = await follow(id, question.limit, watcher);
    if ((reply.meta.took_ms ?? 0) < PATIENCE_MS / 2) slowKinds.delete(question.kind);
    return reply;
  } finally {
    if (running.delete(id)) cancel(id);
  }
}

export async function askPatiently<T>(question: Question, watcher: Watcher<T>): Promise<Reply<T>> {
  if (slowKinds.has(question.kind)) return askAsJob(question, watcher);
  const attempt = new AbortController();
  const stop = () => attempt.abort();
  const timer = setTimeout(stop, PATIENCE_MS);
  watcher.signal.addEventListener("abort", stop, { once: true });
  try {
    return (await question.ask({}, attempt.signal)) as Reply<T>;
  } catch (error) {
    if (watcher.signal.aborted || !attempt.signal.aborted) throw error;
    slowKinds.add(question.kind);
    return askAsJob(question, watcher);
  } finally {
    clearTimeout(timer);
    watcher.signal.removeEventListener("abort", stop);
  }
}
