// The live tail. It reconnects by itself and goes on behind the last event that it got.
import { ApiError, asApiError, send, sleep } from "./http";
import { VALUE_BYTES } from "./search";
import { eventsOf, type ServerEvent } from "./streams";
import { parseExact, type Row } from "./values";

/** The server sends a heartbeat every 15 s. */
const SILENCE_MS = 40_000;
const EARLIER_EVENTS = 200;

/** A place among all events, so it also holds for another query. */
export interface TailPosition {
  id?: string;
}

export interface TailListener {
  onRow(row: Row, bytes: number): void;
  onCaughtUp(): void;
  onDropped(count: number): void;
  onConnection(isUp: boolean): void;
  /** The server no longer has the position, so the tail begins again with the earlier matches. */
  onRestart(): void;
}

/** False: the tail has ended. */
function deliver({ event, data }: ServerEvent, listener: TailListener): boolean {
  if (event === "result")
    for (const line of data.split("\n")) listener.onRow(parseExact(line) as Row, line.length);
  if (event === "catchup_done") listener.onCaughtUp();
  if (event === "dropped") listener.onDropped(JSON.parse(data).count);
  if (event === "error") throw new ApiError(409, JSON.parse(data));
  return event !== "done";
}

export async function tail(
  query: { q: string; tz: string; dialect?: string },
  position: TailPosition,
  listener: TailListener,
  signal: AbortSignal,
): Promise<void> {
  for (let pauseMs = 250; ; pauseMs = Math.min(5000, pauseMs * 2)) {
    const connection = new AbortController();
    const hangUp = () => connection.abort();
    let watchdog = setTimeout(hangUp, SILENCE_MS);
    signal.addEventListener("abort", hangUp);
    let isAccepted = false;
    try {
      const options = { batch: true, count: EARLIER_EVENTS, max_value_bytes: VALUE_BYTES };
      const parameters = { ...query, ...options, last_event_id: position.id };
      const { body } = await send("tail", { parameters, signal: connection.signal });
      isAccepted = true;
      listener.onConnection(true);
      if (body)
        for await (const events of eventsOf(body)) {
          signal.throwIfAborted();
          clearTimeout(watchdog);
          watchdog = setTimeout(hangUp, SILENCE_MS);
          pauseMs = 250;
          for (const event of events) {
            if (!deliver(event, listener)) return;
            position.id = event.id ?? position.id;
          }
        }
    } catch (error) {
      const { status } = asApiError(error);
      if (status === 409 && !isAccepted && position.id && !signal.aborted) {
        position.id = undefined;
        listener.onRestart();
      } else if (status >= 400 && status < 500 && status !== 429) throw error;
    } finally {
      clearTimeout(watchdog);
      signal.removeEventListener("abort", hangUp);
    }
    signal.throwIfAborted();
    listener.onConnection(false);
    await sleep(pauseMs, signal);
  }
}
