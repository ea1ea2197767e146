// A rule that watches the wrong index stays quiet, which looks as if all were well.
import type { Index } from "../api/search";
import { reachOf } from "../spl/index_scope";
import { escapeRegex } from "../spl/pipeline";

/** The server's own indexes, and views, are not in its list. */
const UNLISTED = /^(_|view\.)/;

export function indexWarning(q: string, dialect: string, known: Index[]): string {
  if (!q.trim()) return "";
  const { names, setBy } = reachOf({ q, dialect, in: "" });
  const filled = known.filter(({ event_count }) => event_count !== 0).map(({ name }) => name);
  const empty = names.filter((name) => {
    const pattern = new RegExp(`^${name.split(/\*+/).map(escapeRegex).join(".*")}$`);
    return !UNLISTED.test(name) && !filled.some((each) => pattern.test(each));
  });
  if (empty.includes("*")) return "No index has any events yet.";
  if (empty.length > 0)
    return `This rule reads ${empty.join(", ")}, which ${empty.length > 1 ? "have" : "has"} no events that you can see.`;
  return setBy === "scope" && filled.some((name) => name !== "main")
    ? "Without FROM, this rule reads only the index main."
    : "";
}
