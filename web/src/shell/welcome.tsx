// What a server without events shows.

import { apiKey, serverUrl } from "../api/http";
import { Link } from "../editing/link";
import { RejectionsNote } from "../search/rejections/rejections";
import { visitor } from "../state/session";
import { copy } from "../ui/clipboard";
import { IconButton } from "../ui/icon";

function ways() {
  const url = serverUrl();
  const key = apiKey.value || visitor.data.value?.person ? ' -H "Authorization: Bearer $KEY"' : "";
  return [
    {
      title: "A test event",
      note: "Send any JSON object. There is no schema to set up.",
      text: `curl ${url}/api/v1/ingest${key} -d '{"level":"info","message":"hello"}'`,
    },
    {
      title: "A log file",
      note: "JSON, syslog, access logs, CSV or plain text, optionally compressed.",
      text: `lynxdb ingest app.log --server ${url}${key && ' --token "$KEY"'}`,
    },
    {
      title: "A shipper",
      note: "Filebeat, Vector, Fluent Bit, Logstash and rsyslog connect through their Elasticsearch output.",
      text: `output.elasticsearch:\n  hosts: ["${url}"]${key && '\n  username: lynxdb\n  password: "KEY"'}`,
    },
  ];
}

export function Welcome() {
  return (
    <main class="scroll">
      <div class="welcome">
        <h1>Send your first events</h1>
        <p role="status">
          <i class="dot wary" /> No events yet. The search page opens when the first event arrives.
        </p>
        <RejectionsNote />
        {ways().map(({ title, note, text }) => (
          <section key={title}>
            <h2>{title}</h2>
            <p class="faint">{note}</p>
            <div class="snippet">
              <pre>{text}</pre>
              <IconButton icon="copy" label={`Copy: ${title}`} onClick={() => copy(text, "Text")} />
            </div>
          </section>
        ))}
        <p>
          <Link class="link" to={{ page: "add-data" }}>
            Set up OpenTelemetry, Fluent Bit, Vector or Kubernetes
          </Link>
        </p>
        <p class="faint">
          No logs at hand? <code>lynxdb demo</code> starts a server with sample data.
        </p>
      </div>
    </main>
  );
}
