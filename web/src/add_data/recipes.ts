// Configurations for shippers. A test keeps them the same as those in the guide.

export interface Recipe {
  name: string;
  /** Its page, in docs/guide. */
  guide?: string;
  note: string;
  /** Where it expects the key, unless it creates one itself. */
  keyPlace?: string;
  /** For a server at http://lynxdb:3100. Lines that begin with ? are needed only with keys. */
  text: string;
}

const IN_VARIABLE = "the environment variable LYNXDB_KEY";

export const RECIPES: [Recipe, ...Recipe[]] = [
  {
    name: "curl",
    note: "Send any JSON object. There is no schema to set up.",
    keyPlace: IN_VARIABLE,
    text: `curl http://lynxdb:3100/api/v1/ingest \\
?  -H "Authorization: Bearer $LYNXDB_KEY" \\
  -d '{"level":"info","message":"hello"}'`,
  },
  {
    name: "Log file",
    note: "JSON, syslog, access logs, CSV or plain text. With --follow, it keeps sending new lines.",
    keyPlace: IN_VARIABLE,
    text: `lynxdb ingest app.log \\
?  --token "$LYNXDB_KEY" \\
  --server http://lynxdb:3100`,
  },
  {
    name: "OpenTelemetry Collector",
    guide: "shippers/opentelemetry.md",
    note: "Add this to the Collector's configuration. file_storage is in the contrib and Kubernetes distributions.",
    keyPlace: IN_VARIABLE,
    text: `extensions:
  file_storage:
    directory: /var/lib/otelcol   # must exist, and outlive the container
    fsync: true

exporters:
  otlp_http/lynxdb:
    endpoint: http://lynxdb:3100
?    headers:
?      Authorization: Bearer \${env:LYNXDB_KEY}
    retry_on_failure:
      max_elapsed_time: 0s    # never stop retrying
    sending_queue:
      storage: file_storage   # keep the queue across restarts
      block_on_overflow: true # wait when the queue is full

service:
  extensions: [file_storage]
  pipelines:
    logs:
      receivers: [otlp]       # keep your own receivers and processors
      exporters: [otlp_http/lynxdb]`,
  },
  {
    name: "OpenTelemetry SDK",
    guide: "shippers/opentelemetry.md",
    note: "Set these where your program runs. They apply only to logs.",
    keyPlace: IN_VARIABLE,
    text: `export OTEL_SERVICE_NAME=shop
export OTEL_LOGS_EXPORTER=otlp
export OTEL_EXPORTER_OTLP_LOGS_PROTOCOL=http/protobuf
export OTEL_EXPORTER_OTLP_LOGS_ENDPOINT=http://lynxdb:3100/v1/logs
?export OTEL_EXPORTER_OTLP_LOGS_HEADERS="Authorization=Bearer%20$LYNXDB_KEY"`,
  },
  {
    name: "Fluent Bit",
    guide: "shippers/fluent-bit.md",
    note: "Add this output. It uses the HTTP port, so the server needs no change.",
    keyPlace: IN_VARIABLE,
    text: `[OUTPUT]
    Name                es
    Match               *
    Host                lynxdb
    Port                3100
    Index               fluent-bit
    Suppress_Type_Name  On
    Buffer_Size         False
    Retry_Limit         no_limits
?    HTTP_User           fluent
?    HTTP_Passwd         \${LYNXDB_KEY}`,
  },
  {
    name: "Vector",
    guide: "shippers/vector.md",
    note: "Add this sink, with your own source as its input.",
    keyPlace: "the file /etc/vector/secrets/lynxdb",
    text: `?secret:
?  keys:
?    type: directory
?    path: /etc/vector/secrets
?    remove_trailing_whitespace: true

sinks:
  lynxdb:
    type: splunk_hec_logs
    inputs: [my_source]
    endpoint: http://lynxdb:3100
    default_token: "SECRET[keys.lynxdb]"
    source: shop            # becomes _source
    compression: gzip
    encoding:
      codec: json           # \`text\` sends only the message
    buffer:
      type: disk            # keeps events while Vector restarts
      max_size: 1073741824`,
  },
  {
    name: "Filebeat",
    guide: "shippers/filebeat.md",
    note: "Put this in filebeat.yml.",
    keyPlace: IN_VARIABLE,
    text: `output.elasticsearch:
  hosts: ["http://lynxdb:3100"]
?  username: filebeat
?  password: \${LYNXDB_KEY}

setup.template.enabled: false
setup.ilm.enabled: false`,
  },
  {
    name: "Alloy",
    guide: "shippers/promtail.md",
    note: "Add this, and put loki.write.lynxdb.receiver in the forward_to of your sources.",
    keyPlace: IN_VARIABLE,
    text: `loki.write "lynxdb" {
  endpoint {
    url                 = "http://lynxdb:3100/loki/api/v1/push"
    max_backoff_retries = 0                        // never stop retrying
?    bearer_token        = sys.env("LYNXDB_KEY")
  }
  external_labels = { host = constants.hostname }
}`,
  },
  {
    name: "Kubernetes",
    guide: "kubernetes.md",
    note: "If LynxDB was installed with its Helm chart, run this in its namespace, from a copy of its repository. It ships the logs of all pods.",
    text: `kubectl create secret generic lynxdb-shipper \\
  --from-literal=key="$(kubectl exec lynxdb-0 -- lynxdb keys create shipper --scope ingest)"

helm install fluent-bit fluent-bit --repo https://fluent.github.io/helm-charts \\
  -f deploy/helm/shippers/fluent-bit.yaml`,
  },
];

/** Fluent Bit takes a URL in parts. */
function fluentAddress(url: string): string {
  const { protocol, hostname, port, pathname } = new URL(url);
  const isTls = protocol === "https:";
  const settings = {
    Host: hostname,
    Port: port || (isTls ? "443" : "80"),
    ...(pathname !== "/" && { Path: pathname }),
    ...(isTls && { tls: "On" }),
  };
  return Object.entries(settings)
    .map(([name, value]) => name.padEnd(20) + value)
    .join("\n    ");
}

export function snippetOf({ text }: Recipe, url: string, usesKeys: boolean): string {
  const lines = usesKeys
    ? text.replace(/^\?/gm, "")
    : text.replace(/^\?.*\n?/gm, "").replace(/SECRET\[.*\]/, "unused");
  return lines
    .replace("http://lynxdb:3100", () => url)
    .replace(/Host +lynxdb\s+Port +3100/, () => fluentAddress(url))
    .trim();
}
