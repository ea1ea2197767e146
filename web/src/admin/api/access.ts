// Keys, sessions, and what they may do.
import { request } from "../../api/http";

/** An API key, a session or a personal token. */
export interface Key {
  id: string;
  name: string;
  description: string;
  prefix: string;
  scope: string;
  root: boolean;
  state: "active" | "expired" | "revoked";
  roles?: string[];
  groups?: string[];
  indexes: string[];
  sources: string[];
  created_at: string | null;
  expires_at: string | null;
  last_used_at: string | null;
  /** Those of a rotated key that still work. */
  old_secrets?: { prefix: string; expires_at: string }[];
}

export type NewKey = Key & { token: string };

export interface Grant {
  through: string;
  team: string;
  can: string[];
  indexes: string[];
  sources: string[];
  where: string;
  hide: string[];
  problem: string;
}

export interface Caller {
  mode: "off" | "observe" | "enforce";
  key: Pick<Key, "id" | "root"> | null;
  /** Missing for an API key. */
  person?: string;
  grants: Grant[];
}

interface RefusedClient {
  client: string;
  user_agent: string;
  key: string;
  wanted: string;
  reason: string;
  mode: string;
  requests: number;
  last_seen: string;
}

/** Without an id, those of the caller. */
export const loadGrants = (signal: AbortSignal, id?: string) =>
  request<{ grants: Grant[] }>("auth/explain", { parameters: { name: id }, signal });

export const loadIdentity = (signal: AbortSignal) =>
  request<Omit<Caller, "grants">>("auth/status", { signal });

export const loadKeys = (signal: AbortSignal) =>
  request<{ keys: Key[] }>("auth/keys", { parameters: { all: true }, signal });

export const createKey = (body: Partial<Key> & { expires_in?: string }) =>
  request<NewKey>("auth/keys", { body });

export const loadRulesOfKey = (id: string, signal: AbortSignal) =>
  request<{ groups: { group: string; team?: string }[] }>(`auth/keys/${id}/rules`, { signal });

export const revokeKey = (id: string, reassign?: string) =>
  request(`auth/keys/${id}`, { method: "DELETE", parameters: { reassign } });

export const rotateKey = (id: string, overlap: string) =>
  request<NewKey>(`auth/keys/${id}/rotate`, { body: { overlap } });

export const endOverlap = (id: string) =>
  request(`auth/keys/${id}/old-secrets`, { method: "DELETE" });

export const isToken = ({ id }: Pick<Key, "id">) => id.startsWith("tok_");

export const loadTokens = (signal: AbortSignal) =>
  request<{ tokens: Key[] }>("auth/tokens", { signal });

export const createToken = (body: Partial<Key> & { expires_in: string }) =>
  request<NewKey>("auth/tokens", { body });

export const revokeToken = (id: string) => request(`auth/tokens/${id}`, { method: "DELETE" });

export const loadSessions = (signal: AbortSignal) =>
  request<{ sessions: Key[] }>("auth/sessions", { signal });

export const endSessionOf = (id: string) => request(`auth/sessions/${id}`, { method: "DELETE" });

export const loadRefusedClients = (signal: AbortSignal) =>
  request<{ refused: RefusedClient[] }>("auth/refused", { signal });
