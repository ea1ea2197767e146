// The sections, in the order of the navigation.
import type { ComponentType } from "preact";
import { ALLOWLIST, Allowlists } from "./access/allowlists";
import { AuditLog } from "./access/audit_log";
import { Keys } from "./access/keys";
import { ROLE, Roles } from "./access/roles";
import { Backups } from "./data/backups";
import { Deletes } from "./data/deletes";
import { INDEX, Indexes } from "./data/indexes";
import { VIEW } from "./data/view_kind";
import { Views } from "./data/views";
import type { Kind } from "./definitions/kind";
import { PIPELINE, Pipelines } from "./ingest/pipelines";
import { INDEX_QUOTA, KEY_QUOTA, Quotas } from "./ingest/quotas";
import { Shippers } from "./ingest/shippers";
import type { Need } from "./rights";

export interface Section {
  /** The `view` of the address. */
  id: string;
  title: string;
  about: string;
  needs: Need;
  /** Each gets a "New" button and an editor. */
  kinds?: Kind[];
  Body: ComponentType;
}

export const FIRST_SECTION: Section = {
  id: "indexes",
  title: "Indexes",
  about: "What is stored, and for how long.",
  needs: "read",
  kinds: [INDEX],
  Body: Indexes,
};

export const GROUPS: Record<string, Section[]> = {
  Data: [
    FIRST_SECTION,
    {
      id: "views",
      title: "Views",
      about: "Aggregations that stay up to date, and outlive their events.",
      needs: "read",
      kinds: [VIEW],
      Body: Views,
    },
    {
      id: "deletes",
      title: "Deletes",
      about:
        "Erase the events that match a filter, such as a leaked password or a customer's data.",
      needs: "delete",
      Body: Deletes,
    },
    {
      id: "backups",
      title: "Backups",
      about: "When the last backup ran, and whether the stored data is intact.",
      needs: "backup",
      Body: Backups,
    },
  ],
  Ingest: [
    {
      id: "shippers",
      title: "Shippers",
      about: "Who sent events in the last 24 hours, and what was refused.",
      needs: "read",
      Body: Shippers,
    },
    {
      id: "pipelines",
      title: "Pipelines",
      about:
        "Parse, mask, drop and route events before they are stored. Pipelines run in order of name.",
      needs: "admin",
      kinds: [PIPELINE],
      Body: Pipelines,
    },
    {
      id: "quotas",
      title: "Quotas",
      about: "How much each index and key may take in. Sizes are before compression.",
      needs: "monitor",
      kinds: [KEY_QUOTA, INDEX_QUOTA],
      Body: Quotas,
    },
  ],
  Access: [
    { id: "keys", title: "Keys", about: "Who can use this server.", needs: "read", Body: Keys },
    {
      id: "roles",
      title: "Roles and teams",
      about:
        "A role says what its holders may do and see. Roles add up: one never takes away what another grants.",
      needs: "roles",
      kinds: [ROLE],
      Body: Roles,
    },
    {
      id: "allowlists",
      title: "Allowlists",
      about: "The hosts and mail domains to which teams' receivers may send.",
      needs: "monitor",
      kinds: [ALLOWLIST],
      Body: Allowlists,
    },
    {
      id: "audit",
      title: "Audit log",
      about: "Who did what, and when.",
      needs: "audit",
      Body: AuditLog,
    },
  ],
};
