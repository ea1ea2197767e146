// Signing in with a provider, and who is signed in.
import { request } from "./http";

export interface WaysIn {
  provider?: string;
  /** Where the provider sends the browser back to. */
  page?: string;
  /** A trusted proxy has named the person. */
  proxy: boolean;
}

export const loadWaysIn = () => request<WaysIn>("auth/sign-in");

export const beginSignIn = () =>
  request<{ url: string; attempt: string }>("auth/sign-in", { method: "POST" });

export const openSession = (attempt: string, answer: string) =>
  request<{ token: string }>("auth/session", { body: { attempt, answer } });

export const endSession = (token: string) =>
  request("auth/session", {
    method: "DELETE",
    headers: { "X-LynxDB-Token": token },
    keepalive: true,
  });

export interface Visitor {
  /** Missing for an API key. */
  person?: string;
  key: { scope: string } | null;
  can_edit?: boolean;
  can_edit_alerts?: boolean;
  can_change_cluster?: boolean;
  can_edit_lookups?: boolean;
}

export const loadVisitor = (signal: AbortSignal) => request<Visitor>("auth/status", { signal });
