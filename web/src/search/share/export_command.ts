// The command that exports the search on screen, for results that are too large for a browser.
import { shellWord } from "../../admin/data/backup_commands";
import { serverUrl } from "../../api/http";
import { withoutTimeOptions } from "../../spl/pipeline";
import { eventsText, isAllTime, queryOf } from "../question";

export function exportCommand(): string {
  const { q, from, to, tz, dialect } = queryOf(withoutTimeOptions(eventsText.value));
  const flags = Object.entries({
    ...(!isAllTime.value && { from, to }),
    tz,
    dialect,
    server: serverUrl(),
    output: "logs-export",
  }).flatMap(([name, value]) => (value ? [`--${name}=${shellWord(value)}`] : []));
  return `lynxdb export ${flags.join(" ")} -- ${shellWord(q)}`;
}
