# Values for the open-telemetry/opentelemetry-collector chart, which ship every container's log to the release "lynxdb"
# in the same namespace. See docs/guide/kubernetes.md for the key.
mode: daemonset
image:
  repository: otel/opentelemetry-collector-k8s
command:
  name: otelcol-k8s

presets:
  logsCollection:
    enabled: true
    storeCheckpoints: true   # keeps read positions across restarts, and runs the Collector as root
  kubernetesAttributes:
    enabled: true

extraEnvs:
  - name: LYNXDB_KEY
    valueFrom:
      secretKeyRef: {name: lynxdb-shipper, key: key}

config:
  exporters:
    # Older Collectors call it otlphttp.
    otlp_http/lynxdb:
      endpoint: http://lynxdb-ingest:3100
      headers:
        Authorization: Bearer ${env:LYNXDB_KEY}
      retry_on_failure:
        max_elapsed_time: 0s      # never stop retrying
      sending_queue:
        block_on_overflow: true   # stop reading when the queue is full
  service:
    pipelines:
      logs:
        exporters: [otlp_http/lynxdb]
