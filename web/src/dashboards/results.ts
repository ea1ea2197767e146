// The results of a dashboard's queries. One batch loads them all, so they share a snapshot.

import { batch, type Signal, signal } from "@preact/signals";
import { type BatchResult, runBatch, type Scope } from "../api/dashboards";
import { type ApiError, asApiError, type Meta, now } from "../api/http";
import { type Result, VALUE_BYTES } from "../api/search";
import { iso } from "../format/time";
import { isOfView } from "../search/view_source";
import { LOGQL } from "../spl/logql";
import { piped } from "../spl/pipeline";
import { reallyGivesEvents } from "../spl/stored_parts";
import { withLiterals } from "./search_query";

/** `_level` comes only when a query names it. */
const LEVEL = "eval _level=_level";
const LAST_LEVEL = / *\| *eval _level *= *_level$/;

async function withLevel(q: string, { dialect, variables }: Scope, signal: AbortSignal) {
  if (dialect === LOGQL || isOfView(q)) return q;
  // Without a verdict the panel runs as written, and the batch gives it its own answer or error.
  const isList = await reallyGivesEvents(withLiterals(q, variables), dialect, signal).catch(
    () => false,
  );
  return isList ? piped(q, LEVEL) : q;
}

export const ROWS_MAX = 1000;
/** How long a refresh holds early results back, so that the panels change together. */
const HOLD_MS = 1500;
const OVERDUE_MS = 15_000;

export interface Answer extends Omit<BatchResult, "error" | "id"> {
  data: Result;
  /** The server's time when it took the snapshot. */
  at: number;
  from: number | null;
  to: number;
  variables: Scope["variables"];
  filters: Scope["filters"];
  dialect?: string;
}

export interface Slot {
  /** The last good one. A failed refresh leaves it. */
  answer?: Answer;
  error?: ApiError["failure"];
  /** The answer is for another time range, filter or variable. */
  isBehind?: boolean;
}

export class Results {
  readonly busy = signal(false);
  /** The running load is taking long. */
  readonly isOverdue = signal(false);
  /** Of the batch as a whole. */
  readonly error = signal<ApiError | null>(null);
  readonly meta = signal<Meta>({});
  /** When the newest snapshot that is on screen was taken. */
  readonly shownAt = signal(0);
  /**
   * A new object after each load, also a failed one. The time is the shorter of the last two, since
   * one stall of the server does not make a dashboard slow.
   */
  readonly finished = signal<{ tookMs: number } | null>(null);
  /** Of the last load. */
  dialect = "";
  private readonly slots = new Map<string, Signal<Slot>>();
  private running: AbortController | undefined;
  private scope = "";
  private lastTookMs = Infinity;
  private earlier: Results | undefined;

  /** Its slots hold the compared queries' answers for the period before. */
  get previous(): Results {
    this.earlier ??= new Results();
    return this.earlier;
  }

  slot(query: string): Signal<Slot> {
    const slot = this.slots.get(query) ?? signal({});
    this.slots.set(query, slot);
    return slot;
  }

  stop() {
    this.running?.abort();
    this.busy.value = false;
  }

  /** Cancels the load before. */
  async load(queries: string[], scope: Scope, compared: string[] = []) {
    this.running?.abort();
    this.running = new AbortController();
    const { signal } = this.running;
    const began = performance.now();
    const isRefresh = this.prepare(queries, scope);
    this.previous.prepare(compared, scope);
    let held: (() => void)[] | null = isRefresh ? [] : null;
    const release = () => {
      if (!signal.aborted) batch(() => held?.map((change) => change()));
      held = null;
    };
    const timer = setTimeout(release, HOLD_MS);
    const overdue = setTimeout(() => {
      if (!signal.aborted) this.isOverdue.value = true;
    }, OVERDUE_MS);
    let error: ApiError | null = null;
    try {
      const apply = (change: () => void) => (held ? held.push(change) : batch(change));
      const read = await this.read(queries, scope, signal, apply);
      if (read?.from != null) {
        const before = {
          ...scope,
          from: iso(Math.min(read.from, Math.max(0, 2 * read.from - read.to))),
          to: iso(read.from),
        };
        await this.previous.read(compared, before, signal, apply);
        if (compared.length > 0 && this.previous.meta.peek().partial)
          this.meta.value = this.previous.meta.peek();
      }
    } catch (thrown) {
      error = asApiError(thrown);
    }
    clearTimeout(timer);
    clearTimeout(overdue);
    if (signal.aborted) return;
    const tookMs = performance.now() - began;
    batch(() => {
      release();
      this.error.value = error;
      this.busy.value = false;
      this.isOverdue.value = false;
      this.finished.value = { tookMs: Math.min(tookMs, isRefresh ? this.lastTookMs : Infinity) };
    });
    this.lastTookMs = tookMs;
  }

  /** Says whether every panel already shows an answer to the same question. */
  private prepare(queries: string[], scope: Scope): boolean {
    for (const query of this.slots.keys()) if (!queries.includes(query)) this.slots.delete(query);
    const isSame = this.scope === JSON.stringify(scope);
    this.scope = JSON.stringify(scope);
    this.dialect = scope.dialect ?? "";
    const slots = queries.map((query) => this.slot(query));
    batch(() => {
      this.busy.value = true;
      if (!isSame) for (const slot of slots) slot.value = { ...slot.peek(), isBehind: true };
    });
    return slots.every(
      (slot) => !slot.peek().isBehind && (slot.peek().answer || slot.peek().error),
    );
  }

  private async read(
    queries: string[],
    scope: Scope,
    signal: AbortSignal,
    apply: (change: () => void) => void,
  ) {
    if (queries.length === 0) return;
    const texts = await Promise.all(queries.map((q) => withLevel(q, scope, signal)));
    const asked = texts.map((q) => ({
      q,
      limit: ROWS_MAX,
      max_value_bytes: VALUE_BYTES,
    }));
    let snapshot = { at: now(), from: null as number | null, to: now() };
    for await (const line of runBatch(asked, scope, signal)) {
      signal.throwIfAborted();
      if ("__batch" in line) {
        const { from, to } = line.__batch;
        const at = Date.parse(line.__batch.now);
        snapshot = { at, from: from ? Date.parse(from) : null, to: to ? Date.parse(to) : at };
      } else if ("__meta" in line) this.meta.value = line.__meta;
      else apply(() => this.take(queries[Number(line.id)] ?? "", line, snapshot, scope));
    }
    return snapshot;
  }

  private take(
    query: string,
    { data, error, drill: found, ...rest }: BatchResult,
    snapshot: Pick<Answer, "at" | "from" | "to">,
    { variables, filters, dialect }: Scope,
  ) {
    const slot = this.slot(query);
    const { answer, isBehind } = slot.peek();
    const drill = found && { query: found.query.replace(LAST_LEVEL, "") };
    slot.value = data
      ? { answer: { ...rest, ...snapshot, data, drill, variables, filters, dialect } }
      : { answer: isBehind ? undefined : answer, error };
    this.shownAt.value = snapshot.at;
  }
}
