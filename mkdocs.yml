# The manual as a site. scripts/build-manual builds it; see "The manual" in CONTRIBUTING.md.
site_name: LynxDB manual
site_dir: build/manual
use_directory_urls: false

theme:
  name: material
  custom_dir: scripts/manual/theme
  font: false  # The default fonts come from the network.
  logo: assets/icon.svg
  favicon: assets/icon.svg
  features: [navigation.footer, navigation.top, content.code.copy]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Use dark colours}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Use light colours}
extra_css: [assets/manual.css]

plugins:
  - search:
      # So that `wal_sync_mode` finds `storage.wal_sync_mode`, and `silences` finds `/api/v1/silences`.
      separator: '[\s\-.,:=/()\[\]{}"|]+'
hooks:
  - scripts/manual/api_reference.py
  - scripts/manual/pages.py
  - scripts/manual/offline_search.py

extra:
  generator: false
  # The search finds only the indexes of these folders, whose pages would crowd out the guide's.
  unsearched: [decisions/, formats/]
  # Pages whose name in the site is not their path under docs/.
  sources:
    index.md: docs/guide/README.md
    project/about.md: README.md
    project/benchmarks.md: bench/README.md
    project/changelog.md: CHANGELOG.md
    project/contributing.md: CONTRIBUTING.md
    project/web-development.md: web/README.md

# A page without a title here has that of its first heading. `FOLDER/` stands for all pages of a folder,
# each of which its README.md must link to.
nav:
  - Home: index.md
  - Get started:
      - Install: guide/install.md
      - guide/tutorial.md
      - Concepts: guide/concepts.md
      - guide/from-splunk.md
      - guide/from-elasticsearch.md
      - guide/from-loki.md
      - guide/import-history.md
  - Collect logs:
      - Shippers:
          - guide/shippers/README.md
          - guide/shippers/fluent-bit.md
          - guide/shippers/vector.md
          - guide/shippers/filebeat.md
          - guide/shippers/opentelemetry.md
          - guide/shippers/promtail.md
          - guide/shippers/docker.md
          - guide/shippers/journald.md
          - guide/shippers/rsyslog.md
          - guide/shippers/splunk.md
          - guide/shippers/datadog.md
          - guide/shippers/firehose.md
          - guide/shippers/queues-and-platforms.md
      - guide/load-files.md
      - guide/follow.md
      - guide/buckets.md
      - guide/pipelines.md
      - guide/usage.md
  - Search and explore:
      - guide/files.md
      - guide/page.md
      - Use Grafana: guide/shippers/grafana.md
      - Write queries in Lynx Flow: guide/flow.md
      - guide/live.md
      - guide/patterns.md
      - guide/what-changed.md
      - guide/long-ranges.md
      - guide/jobs.md
      - guide/saved-searches.md
      - guide/schedules.md
      - guide/lookups.md
      - guide/macros.md
      - guide/mcp.md
  - Dashboards and alerts:
      - Build dashboards: guide/dashboards.md
      - guide/alerts.md
      - guide/alert-receivers.md
      - guide/recording-rules.md
      - Keep trends in views: guide/views.md
      - guide/definitions.md
  - Deploy:
      - Production checklist: guide/production.md
      - guide/sizing.md
      - guide/docker.md
      - guide/kubernetes.md
      - guide/object-store.md
      - guide/small-cluster.md
      - guide/load-balancer.md
      - guide/cluster-tls.md
      - guide/zones.md
      - guide/large-cluster.md
      - guide/etcd.md
  - Control access:
      - guide/keys.md
      - guide/sign-in.md
      - guide/roles.md
      - guide/teams.md
      - guide/fair-shares.md
      - guide/audit-log.md
  - Operate:
      - guide/monitoring.md
      - guide/backup.md
      - guide/export.md
      - guide/upgrade.md
      - guide/cluster-resize.md
      - Set the retention: guide/retention.md
      - guide/delete.md
      - guide/grouping.md
      - guide/summaries.md
      - guide/result-cache.md
  - Fix a problem:
      - guide/troubleshooting.md
      - guide/recovery.md
      - Recovery by symptom: guide/symptoms.md
      - guide/doctor.md
  - Guarantees and limits:
      - guide/guarantees.md
      - guide/durability.md
      - Limits: guide/limits.md
  - Reference:
      - Query language:
          - guide/search.md
          - guide/commands.md
          - guide/functions.md
          - guide/aggregates.md
          - guide/parse.md
          - guide/logql.md
      - Command line: guide/cli.md
      - guide/output.md
      - Configuration: guide/configuration.md
      - Alert rules: guide/alert-rules.md
      - Parsing:
          - guide/ingest.md
          - guide/text-logs.md
          - guide/json.md
          - guide/file-formats.md
          - guide/timestamps.md
          - guide/levels.md
      - Protocols: guide/protocols/
      - guide/elasticsearch-bulk.md
  - HTTP API:
      - Overview and ingest: guide/http-api.md
      - Queries and fields: guide/api-query.md
      - Views: guide/api-views.md
      - Status and cluster: guide/api-cluster.md
      - Backups and repair: guide/api-backup.md
      - Every route: api/
  - Project:
      - About LynxDB: project/about.md
      - project/changelog.md
      - project/benchmarks.md
      - project/contributing.md
      - ARCHITECTURE.md
      - object-store-io.md
      - shortcuts.md
      - internal-buffers.md
      - simulation.md
      - deployment-tests.md
      - Developing the web UI: project/web-development.md
      - Formats: formats/
      - Decisions: decisions/
