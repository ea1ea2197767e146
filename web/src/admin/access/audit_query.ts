// The search behind the audit log's controls.
import { quotePieces } from "../../spl/quote";

export const TOPICS: Record<string, string> = {
  // Lists, previews and tests are recorded under the same actions as the changes themselves.
  Changes: [
    'action IN (query, result, audit, refused, "sign-in", "sign-out")',
    'route="GET *"',
    'route="*/test"',
    'route="*/verify"',
    '(action=cluster parameters="*dry_run=true*")',
  ]
    .map((condition) => `NOT ${condition}`)
    .join(" "),
  Deletes:
    '(action IN (erase, delete, drop, undrop) OR route="* /api/v1/deletes*") NOT route="GET *"',
  Searches: "action=query query=*",
  Results: "action IN (query, result) rows=*",
  Refusals: "action=refused",
  "Sign-ins": 'action IN ("sign-in", "sign-out")',
  Everything: "*",
};

/** The log files a request under the right that it needs, and all of these need `cluster`. */
const SUBJECTS: Record<string, string> = {
  deletes: "delete events",
  indexes: "index",
  retention: "retention",
  definitions: "definition",
  pipelines: "pipeline",
  views: "view",
  cache: "cache",
};

export const actionOf = (action: string, route: string) =>
  (action === "cluster" && !route.startsWith("GET ") && SUBJECTS[route.split("/")[3] ?? ""]) ||
  action;

export function auditQuery({ topic, who, text }: { topic: string; who: string; text: string }) {
  const terms = [
    TOPICS[topic],
    who.trim() && `key=${quotePieces([who.trim()])}`,
    text.trim() && quotePieces([text.trim()]),
  ];
  return `FROM _audit | search ${terms.filter(Boolean).join(" ")}`;
}
