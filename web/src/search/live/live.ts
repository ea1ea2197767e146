// Fills the list from the live tail. While somebody reads, the list holds still and new events wait.
import { batch, computed, signal } from "@preact/signals";
import { type ApiError, asApiError } from "../../api/http";
import type { Query } from "../../api/search";
import { type TailListener, type TailPosition, tail } from "../../api/tail";
import { counted } from "../../format/number";
import { place } from "../../state/place";
import { cursor, type Entry, entries, entryOf, fitColumns, isScrolled } from "../events/entries";
import { withLevel } from "../events/pages";

const EVENTS_MAX = 10_000;
const BYTES_MAX = 24 << 20;
const FLUSH_MS = 250;

export const isPaused = signal(false);
export const isConnected = signal(true);
export const waitingCount = signal(0);
export const liveError = signal<ApiError | null>(null);
/** Events that were never in the list. */
export const leftOut = signal(0);

export const isHeld = computed(
  () => isPaused.value || isScrolled.value || cursor.value >= 0 || place.value.event !== null,
);

interface LiveEntry extends Entry {
  bytes: number;
}

/** Of entries that are newest first. */
function newestThatFit(all: LiveEntry[]): LiveEntry[] {
  let bytes = 0;
  const end = all.findIndex((entry, index) => {
    bytes += entry.bytes;
    return index >= EVENTS_MAX || bytes > BYTES_MAX;
  });
  return end < 0 ? all : all.slice(0, end);
}

let freshFromKey = Infinity;
export const isFresh = (key: number) => key >= freshFromKey;

/** From "Live" being switched on until it is switched off, through all changes of the filter. */
export class LiveSession {
  private readonly position: TailPosition = {};
  private readonly timer = setInterval(() => this.flush(), FLUSH_MS);
  private connection: AbortController | undefined;
  private shown: LiveEntry[] | undefined;
  private arrived: LiveEntry[] = [];
  private waiting: LiveEntry[] = [];
  private overflow = 0;
  private isCaughtUp = false;
  private filter: string | undefined;

  follow({ q, from, tz, dialect }: Query) {
    this.connection?.abort();
    this.connection = new AbortController();
    const { signal } = this.connection;
    liveError.value = null;
    const listener: TailListener = {
      onRow: (row, bytes) => {
        this.arrived.push({ ...entryOf(row), bytes });
        // Timers hardly run in a hidden tab.
        if (this.arrived.length >= 1000) this.flush();
      },
      onCaughtUp: () => {
        this.isCaughtUp = true;
        this.flush();
      },
      onDropped: (count) => {
        leftOut.value += count;
        this.note(`${counted(count, "event")} skipped: the page could not keep up`);
      },
      onRestart: () => this.note("The server has lost events. Restarting from the latest events"),
      onConnection: (isUp) => {
        isConnected.value = isUp;
        if (isUp && this.filter !== undefined && this.filter !== q)
          this.note(`Filter changed to: ${q}`);
        if (isUp) this.filter = q;
      },
    };
    // The earlier matches come from the search's time range.
    const query = { q: withLevel(q, dialect), from, tz, dialect };
    tail(query, this.position, listener, signal).catch((error) => {
      if (!signal.aborted) liveError.value = asApiError(error);
    });
  }

  end() {
    clearInterval(this.timer);
    this.connection?.abort();
    freshFromKey = Infinity;
    batch(() => {
      isPaused.value = false;
      isConnected.value = true;
      liveError.value = null;
      waitingCount.value = leftOut.value = 0;
    });
  }

  private note(note: string) {
    this.arrived.push({ ...entryOf({}), note, bytes: 0 });
  }

  private flush() {
    if (!this.isCaughtUp) return;
    if (this.arrived.length > 0) {
      const all = this.arrived.reverse().concat(this.waiting);
      this.arrived = [];
      this.waiting = newestThatFit(all);
      this.overflow += all.length - this.waiting.length;
    }
    if (this.shown && (isHeld.peek() || this.waiting.length === 0))
      waitingCount.value = this.waiting.filter(({ note }) => !note).length + this.overflow;
    else batch(() => this.release());
  }

  private release() {
    freshFromKey = this.shown ? (this.waiting.slice(0, 100).at(-1)?.key ?? Infinity) : Infinity;
    const gap = `${counted(this.overflow, "event")} skipped: too many arrived while the list was paused`;
    this.shown =
      this.overflow > 0
        ? [...this.waiting, { ...entryOf({}), note: gap, bytes: 0 }]
        : newestThatFit(this.waiting.concat(this.shown ?? []));
    entries.value = this.shown;
    fitColumns(this.filter ?? "");
    cursor.value = -1;
    leftOut.value += this.overflow;
    this.waiting = [];
    waitingCount.value = this.overflow = 0;
  }
}
