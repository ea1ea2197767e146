// The server knows a renamed rule by its query. So if both change, the name is saved first.
import { type Group, type GroupAddress, loadGroup, saveGroup } from "../api/alerts";
import { outlineOf, withName } from "./rule_text";

/** The stored text with only the new name, if exactly one rule has one and has kept its place. */
function onlyRenamed(stored: string, text: string): string | undefined {
  try {
    const [before, after] = [outlineOf(stored).rules, outlineOf(text).rules];
    const [at, ...others] = after.flatMap((name, i) => (name === before[i] ? [] : [i]));
    if (at === undefined || others.length > 0 || before.length !== after.length) return;
    return withName(stored, at, after[at] ?? "");
  } catch {
    // The server's YAML parser is more lenient than the page's.
    return;
  }
}

/** As `saveGroup`. Gives the server's warnings about a rename. */
export async function saveRules(address: GroupAddress, group: Group): Promise<string[]> {
  const stored = group.revision ? await loadGroup(address) : undefined;
  const renamed = stored && onlyRenamed(stored.data.text, group.text);
  if (!renamed || renamed === group.text) {
    const { data } = await saveGroup(address, group);
    return renamed ? data.warnings : [];
  }
  // A mistake in the rest must not leave the rule half changed.
  await saveGroup(address, group, true);
  const { data } = await saveGroup(address, { ...group, text: renamed });
  await saveGroup(address, { ...group, revision: data.changes[0]?.revision ?? group.revision });
  return data.warnings;
}
