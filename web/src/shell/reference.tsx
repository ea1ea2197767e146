// The documentation that the server itself has.
import { type Language, loadLanguage } from "../api/search";
import { useLoad } from "../state/load";
import { describe } from "../ui/toast";

export function Reference() {
  const { data, error } = useLoad<Language>(({ signal }) => loadLanguage(signal), []);
  return (
    <>
      <h3>Documentation</h3>
      <details class="reference">
        <summary>All commands</summary>
        {error.value && <p class="error">{describe(error.value)}</p>}
        {Object.entries(data.value?.command_details ?? {}).map(([name, command]) => (
          <p key={name}>
            <code>
              <b>{name}</b> {command.arguments}
            </code>
            <br />
            <span class="faint">{command.summary}</span>
          </p>
        ))}
      </details>
      <a class="link" href="../api/v1/openapi.yaml" target="_blank" rel="noreferrer">
        HTTP API reference (OpenAPI)
      </a>
      <p class="faint">
        To read and search the manual, open <code>/usr/share/doc/lynxdb/manual/index.html</code>{" "}
        where the package is installed, or <code>manual/index.html</code> from the archive.
      </p>
    </>
  );
}
