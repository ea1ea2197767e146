// Which controls to offer. The server still checks every request.
import type { Caller, Grant } from "./api/access";

export type Need = "read" | "monitor" | "admin" | "delete" | "roles" | "backup" | "audit" | "keys";

const ADMIN = "This needs admin rights that are not limited to some indexes or sources.";
const REASONS: Record<Exclude<Need, "read">, string> = {
  monitor: "This needs the right to read all events of all indexes.",
  admin: ADMIN,
  backup: ADMIN,
  audit: "This needs unrestricted admin rights, or a role that can audit.",
  delete: "This needs unrestricted admin rights, or a role that can delete.",
  roles: "This needs unrestricted admin rights, or a team's admin role.",
  keys: "Only a root key can list, create and revoke keys.",
};

const isUnrestricted = ({ indexes, sources, where, hide }: Grant) =>
  indexes.join() === "*" && sources.length === 0 && !where && hide.length === 0;

/**
 * Why the caller may not do that, or "" if they may. A grant for the pattern `*` looks like an
 * unrestricted one, but its holder is refused the server's status.
 */
export function obstacle({ mode, key, grants }: Caller, need: Need, seesStatus = true): string {
  if (need === "read") return "";
  if (mode === "off")
    return need === "audit" || need === "keys"
      ? "This server does not use API keys, so anyone who can reach it can read and send events, and nothing is audited. Start it with `lynxdb server --auth`, or set `auth.mode: observe` first if it already has clients."
      : "";
  if (mode === "observe" && ["monitor", "admin", "delete"].includes(need)) return "";
  const having = (ability: string) =>
    grants.filter(({ can }) => can.includes(ability) || can.includes("admin"));
  const isAdmin = seesStatus && having("admin").some(isUnrestricted);
  const allowed = {
    monitor: seesStatus && having("read").some(isUnrestricted),
    admin: isAdmin,
    backup: isAdmin,
    audit: isAdmin || grants.some(({ can }) => can.includes("audit")),
    delete: having("delete").length > 0,
    roles: isAdmin || having("admin").some(({ team }) => team),
    keys: key?.root,
  };
  return allowed[need] ? "" : REASONS[need];
}
