// Who has sent events that the server rejected.
import { request } from "./http";

export interface Rejection {
  cause: string;
  message: string;
  remedy: string;
  retryable: boolean;
  /** Of requests. One that was rejected unread has no `events`. */
  count: number;
  events: number;
  last_seen: string;
}

export interface Shipper {
  protocol: string;
  client: string | null;
  agent: string | null;
  key: string | null;
  refusals: Rejection[];
}

export const loadRejectedShippers = (signal: AbortSignal) =>
  request<{ shippers: Shipper[] }>("shippers", {
    parameters: { refused: true, limit: 50 },
    signal,
  });
