// The receivers of alerts and reports.
import { ifUnchanged, request } from "./http";

export interface ReceiverAddress {
  name: string;
  /** Of a definition. Those of the server's configuration have none. */
  audience?: string;
  team?: string;
}

export interface Receiver extends ReceiverAddress {
  type: string;
  /** These are left out for a receiver that the caller shares with other teams. */
  state?: "unused" | "ok" | "failing";
  queued?: number;
  last_success?: string | null;
  error?: string;
}

export interface ReceiverText {
  /** 0 for one that has not been saved. */
  revision: number;
  /** With placeholders for its secrets. */
  text: string;
}

const definitionOf = (name: string) => `definitions/receiver/${encodeURIComponent(name)}`;
const ownerOf = ({ audience, team }: ReceiverAddress) => (team ? { team } : { audience });

export const loadReceivers = (signal: AbortSignal) =>
  request<{ receivers: Receiver[] }>("receivers", { signal });

export const loadReceiverText = (address: ReceiverAddress, signal: AbortSignal) =>
  request<ReceiverText>(definitionOf(address.name), { parameters: ownerOf(address), signal });

export const saveReceiver = (address: ReceiverAddress, { text, revision }: ReceiverText) =>
  request<{ warnings: string[] }>(definitionOf(address.name), {
    method: "PUT",
    parameters: ownerOf(address),
    headers: ifUnchanged(revision),
    yaml: text,
  });

export const deleteReceiver = (address: ReceiverAddress) =>
  request(definitionOf(address.name), { method: "DELETE", parameters: ownerOf(address) });

export const testReceiver = (address: ReceiverAddress) =>
  request<{ delivered: boolean; error?: string }>(
    `receivers/${encodeURIComponent(address.name)}/test`,
    { method: "POST", parameters: address.audience ? ownerOf(address) : {} },
  );
