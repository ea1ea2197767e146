# Alerts for LynxDB: scrape /metrics of every node as job "lynxdb", and keep the rules you need.
# `for` is longer than a failover takes, so problems that resolve themselves page nobody.
groups:
  - name: lynxdb
    rules:
      - alert: LynxdbNodeDown
        expr: up{job="lynxdb"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is unreachable"
      - alert: LynxdbStartsForLong
        expr: lynxdb_health{state="starting"} == 1
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has been starting for ten minutes: see /health for what it is waiting on"
      - alert: LynxdbUnhealthy
        expr: lynxdb_health{state="unhealthy"} == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is rejecting events or queries: see /health for the reason"
      - alert: LynxdbClusterProblem
        expr: max by (node, cause) (lynxdb_cluster_problem) > 0
        for: 2m
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.cause }} {{ $labels.node }}: run lynxdb status for the impact and the remedy"
      # The same for single servers.
      - alert: LynxdbProblem
        expr: lynxdb_problem unless lynxdb_cluster_problem
        for: 2m
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.cause }} {{ $labels.node }}: run lynxdb status for the impact and the remedy"
      - alert: LynxdbEventsAreMissing
        expr: max by (cause) (lynxdb_problem{cause=~"data_loss|salvaged_events|salvage_fails|foreign_data|history_conflict"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.cause }}: queries do not see some acknowledged events; run lynxdb status for the remedy"
      - alert: LynxdbClockJumped
        expr: max(lynxdb_problem{cause="clock_jump"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "the clock jumped and will be trusted after storage.deletion_grace: correct it before events expire; see lynxdb status"
      - alert: LynxdbPartitionsWithoutLeader
        expr: max(lynxdb_cluster_leaderless_partitions) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} partitions have no leader and cannot be written or read: run lynxdb cluster partitions"
      - alert: LynxdbPartitionsRefuseEvents
        expr: max(lynxdb_cluster_under_min_isr_partitions) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} partitions have too few in-sync replicas to accept writes"
      - alert: LynxdbNoMetadataLeader
        expr: lynxdb_cluster_has_meta_leader == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} sees no metadata leader"
      - alert: LynxdbTooFewCopies
        expr: max(lynxdb_cluster_under_replicated_partitions) > 0
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: "{{ $value }} partitions are under-replicated: another failure may make them unavailable"
      - alert: LynxdbNodeMissing
        expr: max(lynxdb_cluster_nodes) - min(lynxdb_cluster_alive_nodes) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: "{{ $value }} cluster members are unreachable: start them, or run lynxdb cluster remove"
      - alert: LynxdbCopiesLag
        expr: lynxdb_cluster_lag_events > 100000
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value | humanize }} events behind"
      - alert: LynxdbObjectStoreAway
        expr: lynxdb_object_store_answers == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the object store: queries that need it fail, and uploads are delayed"
      - alert: LynxdbUploadsWait
        expr: lynxdb_pending_upload_oldest_seconds > 600
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: "segments on {{ $labels.instance }} have been waiting for upload for {{ $value | humanizeDuration }}"
      - alert: LynxdbUploadsFail
        expr: increase(lynxdb_upload_failures_total[15m]) > 10
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }} cannot write to the object store: see its log for the reason"
      - alert: LynxdbClocksDiffer
        expr: lynxdb_cluster_clock_skew_seconds > 0.5
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: "the clocks of {{ $labels.instance }} and another node differ by {{ $value | humanizeDuration }}: events without a timestamp get the wrong time"
      - alert: LynxdbCertificateRunsOut
        expr: lynxdb_cluster_certificate_days_left < 14
        for: 1h
        labels: {severity: warn}
        annotations:
          summary: "the cluster certificate of {{ $labels.instance }} expires in {{ $value | humanize }} days: its log names the file"
      - alert: LynxdbCertificateRanOut
        expr: lynxdb_cluster_certificate_days_left < 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} will be unable to reconnect to its cluster: renew its certificate now"
      - alert: LynxdbHttpsCertificateRunsOut
        expr: lynxdb_http_certificate_days_left < 14
        for: 1h
        labels: {severity: warn}
        annotations:
          summary: "the HTTPS certificate of {{ $labels.instance }} expires in {{ $value | humanize }} days: renew tls.cert_file and reload the server"
      - alert: LynxdbDiskFillsUp
        expr: lynxdb_disk_used_bytes / lynxdb_disk_total_bytes > 0.8
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: "the disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full; at storage.disk_high_percent it rejects events, and partition leadership moves to other nodes"
      - alert: LynxdbRefusesEvents
        expr: rate(lynxdb_ingest_refused_total[5m]) > 0
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: "{{ $labels.instance }} has been rejecting senders with 429 or 503 for ten minutes"
      - alert: LynxdbSegmentsDamaged
        expr: max(lynxdb_damaged_segments) > 0
        labels: {severity: page}
        annotations:
          summary: "segments are missing or damaged: run lynxdb verify"
      - alert: LynxdbBackupIsOld
        expr: min(lynxdb_backup_age_seconds) > 2 * 86400
        labels: {severity: warn}
        annotations:
          summary: "the last successful backup is more than two days old"
      - alert: LynxdbRestoreUnfinished
        expr: max(lynxdb_restore_unfinished) == 1
        for: 6h
        labels: {severity: warn}
        annotations:
          summary: "nothing expires until you run lynxdb restore --finish"
      - alert: LynxdbDeletionPending
        expr: max(lynxdb_retention_grace_periods) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: "a lowered limit, a dropped index or a clock jump will delete events unless it is undone: see lynxdb indexes pending"
      - alert: LynxdbDeleteIsStuck
        expr: max(lynxdb_deletes_erasing_seconds) > 86400
        labels: {severity: warn}
        annotations:
          summary: "a delete has been erasing for more than a day: lynxdb deletes shows what it is waiting for"
      - alert: LynxdbMergesFail
        expr: lynxdb_compaction_blocked == 1
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: "a damaged segment is blocking compaction on {{ $labels.instance }}: its log names the segment"
      - alert: LynxdbLogSyncsSlowly
        # A sync that hangs never adds to the counters.
        expr: lynxdb_wal_sync_running_seconds > 5 or rate(lynxdb_wal_sync_seconds_total[5m]) / rate(lynxdb_wal_syncs_total[5m]) > 0.5
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: "a disk sync on {{ $labels.instance }} takes {{ $value | humanizeDuration }}"
      - alert: LynxdbQueriesQueue
        expr: avg_over_time((lynxdb_queries_waiting > bool 0)[15m:30s]) > 0.5
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: "queries on {{ $labels.instance }} are queued most of the time: lynxdb status says whether to add a node"
      - alert: LynxdbCompactionIsBehind
        expr: max(lynxdb_compaction_backlog_seconds) > 900
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: "segments have been due for a merge for {{ $value | humanizeDuration }}: lynxdb status says whether to add a node"
