// The documentation that the server itself has.
import { type Language, loadLanguage } from "../api/search";
import { useLoad } from "../state/load";
import { Failure } from "../ui/failure";

export function Reference() {
  const load = useLoad<Language>(({ signal }) => loadLanguage(signal), []);
  return (
    <>
      <h3>Documentation</h3>
      <details class="reference">
        <summary>All commands</summary>
        <Failure of={[load]} />
        {Object.entries(load.data.value?.command_details ?? {}).map(([name, command]) => (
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
        The{" "}
        <a class="link" href="manual.html" target="_blank" rel="noreferrer">
          manual
        </a>{" "}
        is on this server. To search it, open <code>/usr/share/doc/lynxdb/manual/index.html</code>{" "}
        where the package is installed, or <code>manual/index.html</code> from the archive.
      </p>
    </>
  );
}
