// Definitions of any kind.
import { ifUnchanged, request } from "../../api/http";

export interface Definition {
  kind: string;
  name: string;
  /** 0 if it is not stored yet. */
  revision: number;
  text: string;
  author?: string;
  from_apply?: boolean;
}

/** A null text deletes it. */
export type Edit = Omit<Definition, "text"> & { text: string | null };

export interface Plan {
  plan: string;
  destructive: boolean;
  notes: string[];
  warnings: string[];
  changes: { name: string; action: string; before: string; after: string }[];
}

interface Version {
  revision: number;
  author?: string;
  saved_at?: string;
  text: string;
}

const pathOf = ({ kind, name }: Pick<Edit, "kind" | "name">) =>
  `definitions/${kind}/${encodeURIComponent(name)}`;

export const loadDefinitions = (kind: string, signal: AbortSignal) =>
  request<{ definitions: Definition[] }>(`definitions/${kind}`, { signal });

export const loadDefinition = (kind: string, name: string, signal: AbortSignal) =>
  request<Definition>(pathOf({ kind, name }), { signal });

export const loadVersions = (definition: Definition, signal: AbortSignal) =>
  request<{ versions: Version[] }>(`${pathOf(definition)}/versions`, { signal });

export const changeDefinition = (
  edit: Edit,
  parameters: { dry_run: true } | { plan: string },
  signal?: AbortSignal,
) =>
  request<Plan>(pathOf(edit), {
    method: edit.text === null ? "DELETE" : "PUT",
    yaml: edit.text ?? undefined,
    headers: ifUnchanged(edit.revision),
    parameters,
    signal,
  });
