// Requests to the server that served the page.
import { signal } from "@preact/signals";
import { parseExact } from "./values";

interface Failure {
  code: string;
  message: string;
  suggestion?: string;
  /** Where a query is wrong, in bytes. */
  position?: number;
  length?: number;
  /** Where a YAML document is wrong. */
  line?: number;
}

export class ApiError extends Error {
  readonly status: number;
  readonly failure: Failure;

  constructor(status: number, failure: Failure) {
    super(failure.message);
    this.status = status;
    this.failure = failure;
  }
}

export interface Meta {
  took_ms?: number;
  scanned?: number;
  hints?: string[];
  partial?: boolean;
  missing?: { reason: string; partitions: number[] }[];
  silent_nodes?: string[];
  sign_out_url?: string;
}

export interface Reply<T> {
  data: T;
  meta: Meta;
  bytes: number;
}

export type Parameters = Record<string, string | number | boolean | undefined>;

export interface Call {
  method?: "GET" | "POST" | "PUT" | "DELETE";
  parameters?: Parameters;
  body?: unknown;
  /** Sent instead of a JSON body. */
  yaml?: string;
  file?: Blob;
  headers?: Record<string, string>;
  signal?: AbortSignal;
  /** The answer holds values of fields. */
  exact?: boolean;
  /** Goes on when the tab closes. */
  keepalive?: boolean;
}

export const apiKey = signal("");
/** Why the server wants another key. */
export const refusal = signal<ApiError | null>(null);

/** The page holds something that the server gave to whoever is using it. */
export let hasAnswers = false;

let keyIsNewUntil = 0;
/** Behind a balancer, the next node may need a moment to learn of a key that was just made. */
export function expectNewKey() {
  keyIsNewUntil = performance.now() + 3000;
}

/** The page is at PREFIX/ui/, whatever a proxy has made the prefix. */
export const serverUrl = () => new URL("..", location.href).href.replace(/\/$/, "");

let serverAheadMs = 0;
/** By the server's clock, where this computer's is off. */
export const now = () => Date.now() + serverAheadMs;

const SKEW_IGNORED_MS = 3000;

function noteClock(response: Response, sentMs: number) {
  // A response that was held up would look like a server whose clock is behind.
  if (Date.now() - sentMs > SKEW_IGNORED_MS) return;
  const ahead = Date.parse(response.headers.get("Date") ?? "") + 1000 - Date.now();
  if (!Number.isNaN(ahead)) serverAheadMs = Math.abs(ahead) > SKEW_IGNORED_MS ? ahead : 0;
}

export function asApiError(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  // This is how fetch() and its streams report a lost connection.
  if (error instanceof TypeError)
    return new ApiError(0, { code: "UNREACHABLE", message: "can't reach the server" });
  return new ApiError(0, { code: "UNEXPECTED", message: String(error) });
}

async function failureOf(response: Response): Promise<Failure> {
  const body = await response.json().catch(() => null);
  if (typeof body?.error?.message === "string") return body.error;
  return { code: "HTTP", message: `the server or a proxy returned HTTP ${response.status}` };
}

export async function send(path: string, call: Call = {}): Promise<Response> {
  const url = new URL(`${serverUrl()}/api/v1/${path}`);
  for (const [name, value] of Object.entries(call.parameters ?? {}))
    if (value !== undefined) url.searchParams.set(name, String(value));
  const key = apiKey.peek();
  const sentMs = Date.now();
  const response = await fetch(url, {
    method: call.method ?? (call.body === undefined ? "GET" : "POST"),
    // Authorization is left to proxies that ask for a password of their own.
    headers: {
      "Content-Type": call.yaml === undefined ? "application/json" : "application/yaml",
      "X-Requested-With": "lynxdb-ui", // Passes the origin check even if a proxy changes Host.
      // The page has applied `earliest=` already, and narrows that range to page and to zoom.
      "X-Keep-Range": "true",
      ...(key && { "X-LynxDB-Token": key }),
      ...call.headers,
    },
    body: call.file ?? call.yaml ?? (call.body === undefined ? null : JSON.stringify(call.body)),
    signal: call.signal ?? null,
    keepalive: call.keepalive ?? false,
    cache: "no-store",
  });
  noteClock(response, sentMs);
  hasAnswers ||= response.ok && !/^auth\/(sign-in|session)$/.test(path);
  if (response.ok) return response;
  const error = new ApiError(response.status, await failureOf(response));
  call.signal?.throwIfAborted();
  if (response.status === 401 && performance.now() < keyIsNewUntil) {
    await new Promise((resolve) => setTimeout(resolve, 100));
    return send(path, call);
  }
  if (response.status === 401 && key === apiKey.peek()) refusal.value = error;
  throw error;
}

export async function request<T>(path: string, call: Call = {}): Promise<Reply<T>> {
  const text = await (await send(path, call)).text();
  const body = (call.exact ? parseExact(text) : JSON.parse(text || "{}")) as Partial<Reply<T>>;
  return { data: body.data as T, meta: body.meta ?? {}, bytes: text.length };
}

/** Refuses a write if somebody else has changed the document. Revision 0 means that it is new. */
export const ifUnchanged = (revision: number): Record<string, string> =>
  revision ? { "If-Match": `"${revision}"` } : { "If-None-Match": "*" };

export function sleep(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const stop = () => {
      clearTimeout(timer);
      reject(signal.reason);
    };
    const timer = setTimeout(() => {
      signal.removeEventListener("abort", stop);
      resolve();
    }, ms);
    signal.addEventListener("abort", stop, { once: true });
  });
}

/** A frozen server accepts connections, so a request to it neither ends nor fails. */
export async function within<T>(
  ms: number,
  signal: AbortSignal,
  get: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const limited = new AbortController();
  const stop = () => limited.abort(signal.reason);
  const late = new ApiError(0, { code: "TIMEOUT", message: "the server is not responding" });
  const timer = setTimeout(() => limited.abort(late), ms);
  signal.addEventListener("abort", stop);
  try {
    return await get(limited.signal);
  } catch (error) {
    throw limited.signal.aborted ? limited.signal.reason : error;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", stop);
  }
}
