// What a change means, where its changed lines do not show it.
import { type Settings, settingsOf } from "./text";

const covers = (pattern: string, name: string, flags = "") =>
  new RegExp(`^${pattern.replace(/[^\w*]/g, "\\$&").replaceAll("*", ".*")}$`, flags).test(name);

const beyond = (patterns: string[], names: string[]) =>
  names.filter((name) => !patterns.some((pattern) => covers(pattern, name)));

const indexesOf = (role: Settings) => (role.text("indexes") ? role.list("indexes") : ["*"]);

/** What the holders of a role gain. */
function gains(before: Settings, after: Settings): string[] {
  const [had, has] = [before.text("where"), after.text("where")];
  const indexes = beyond(indexesOf(before), indexesOf(after));
  const fields = beyond(after.list("hide"), before.list("hide"));
  const abilities = before.list("can").includes("admin")
    ? []
    : beyond(before.list("can"), after.list("can"));
  return [
    had &&
      had !== has &&
      `see ${has ? `the events that match \`${has}\`` : "all events of its indexes"}, instead of only those that match \`${had}\``,
    indexes.length > 0 &&
      `have access to ${indexes.includes("*") ? "all indexes" : indexes.join(", ")}`,
    fields.length > 0 && `see what was hidden: ${fields.join(", ")}`,
    abilities.length > 0 && `gain these abilities: ${abilities.join(", ")}`,
  ].flatMap((gain) => (gain ? [`Every key and person with this role will ${gain}`] : []));
}

function unmatched(patterns: string[], indexes: string[]): string[] {
  return patterns
    .filter((pattern) => pattern !== "*" && !indexes.some((name) => covers(pattern, name)))
    .map((pattern) => {
      const meant = indexes.find((name) => covers(pattern, name, "i"));
      return meant
        ? `No index matches \`${pattern}\`, because names are case-sensitive. Did you mean \`${meant}\`?`
        : `No index matches \`${pattern}\` yet. This applies once one does`;
    });
}

/** An empty text stands for no definition. `indexes` are the stored ones, if they are known. */
export function cautionsOf(kind: string, before: string, after: string, indexes?: string[]) {
  if (!after) return [];
  const [old, next] = [settingsOf(before), settingsOf(after)];
  const named = kind === "index" ? next.list("index") : kind === "role" ? next.list("indexes") : [];
  return [
    ...(kind === "role" && before ? gains(old, next) : []),
    ...(indexes ? unmatched(named, indexes) : []),
  ];
}
