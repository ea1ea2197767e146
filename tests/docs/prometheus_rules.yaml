# What each alert of docs/guide/prometheus-rules.yaml says when it fires (prometheus_rules.sh).
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: lynxdb_damaged_segments, values: 2x400}
      - {series: lynxdb_backup_age_seconds, values: 170000+60x400}
      - {series: lynxdb_restore_unfinished, values: 1x400}
    alert_rule_test:
      - eval_time: 370m
        alertname: LynxdbSegmentsDamaged
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations: {summary: "segments are missing or damaged: run lynxdb verify"}
      - eval_time: 370m
        alertname: LynxdbBackupIsOld
        exp_alerts:
          - exp_labels: {severity: warn}
            exp_annotations: {summary: "the last successful backup is more than two days old"}
      - eval_time: 370m
        alertname: LynxdbRestoreUnfinished
        exp_alerts:
          - exp_labels: {severity: warn}
            exp_annotations: {summary: "nothing expires until you run lynxdb restore --finish"}
  - interval: 1m
    input_series:
      - series: 'up{job="lynxdb", instance="a:3100"}'
        values: '0x20'
    alert_rule_test:
      - alertname: LynxdbNodeDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: "a:3100", job: lynxdb, severity: page}
            exp_annotations:
              summary: "a:3100 is unreachable"
  - interval: 1m
    input_series:
      - series: 'lynxdb_health{instance="a:3100", state="starting"}'
        values: '1x20'
    alert_rule_test:
      - alertname: LynxdbStartsForLong
        eval_time: 15m
        exp_alerts:
          - exp_labels: {instance: "a:3100", state: starting, severity: page}
            exp_annotations:
              summary: "a:3100 has been starting for ten minutes: see /health for what it is waiting on"
  - interval: 1m
    input_series:
      - series: 'lynxdb_object_store_answers{instance="a:3100"}'
        values: '0x20'
    alert_rule_test:
      - alertname: LynxdbObjectStoreAway
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: page}
            exp_annotations:
              summary: "a:3100 cannot reach the object store: queries that need it fail, and uploads are delayed"
  - interval: 1m
    input_series:
      - series: 'lynxdb_health{instance="a:3100", state="unhealthy"}'
        values: '1x20'
    alert_rule_test:
      - alertname: LynxdbUnhealthy
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: "a:3100", state: unhealthy, severity: page}
            exp_annotations:
              summary: "a:3100 is rejecting events or queries: see /health for the reason"
  - interval: 1m
    input_series:
      - series: 'lynxdb_cluster_leaderless_partitions{instance="a:3100"}'
        values: '3x20'
    alert_rule_test:
      - alertname: LynxdbPartitionsWithoutLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "3 partitions have no leader and cannot be written or read: run lynxdb cluster partitions"
  - interval: 1m
    input_series:
      - series: 'lynxdb_cluster_under_min_isr_partitions{instance="a:3100"}'
        values: '2x20'
    alert_rule_test:
      - alertname: LynxdbPartitionsRefuseEvents
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "2 partitions have too few in-sync replicas to accept writes"
  - interval: 1m
    input_series:
      - series: 'lynxdb_cluster_has_meta_leader{instance="a:3100"}'
        values: '0x20'
      - series: 'lynxdb_cluster_has_meta_leader{instance="b:3100"}'
        values: '1x20'
    alert_rule_test:
      - alertname: LynxdbNoMetadataLeader
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: page}
            exp_annotations:
              summary: "a:3100 sees no metadata leader"
  - interval: 1m
    input_series:
      - series: 'lynxdb_cluster_under_replicated_partitions{instance="a:3100"}'
        values: '4x20'
    alert_rule_test:
      - alertname: LynxdbTooFewCopies
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warn}
            exp_annotations:
              summary: "4 partitions are under-replicated: another failure may make them unavailable"
  - interval: 1m
    input_series:
      - series: 'lynxdb_cluster_nodes{instance="a:3100"}'
        values: '3x20'
      - series: 'lynxdb_cluster_alive_nodes{instance="a:3100"}'
        values: '2x20'
    alert_rule_test:
      - alertname: LynxdbNodeMissing
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warn}
            exp_annotations:
              summary: "1 cluster members are unreachable: start them, or run lynxdb cluster remove"
  - interval: 1m
    input_series:
      - series: 'lynxdb_cluster_lag_events{instance="a:3100"}'
        values: '1200000x20'
    alert_rule_test:
      - alertname: LynxdbCopiesLag
        eval_time: 10m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "a:3100 is 1.2M events behind"
  - interval: 1m
    input_series:
      - series: 'lynxdb_pending_upload_oldest_seconds{instance="a:3100"}'
        values: '900x20'
    alert_rule_test:
      - alertname: LynxdbUploadsWait
        eval_time: 10m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "segments on a:3100 have been waiting for upload for 15m 0s"
  - interval: 1m
    input_series:
      - series: 'lynxdb_upload_failures_total{instance="a:3100"}'
        values: '0+1x30'
    alert_rule_test:
      - alertname: LynxdbUploadsFail
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "a:3100 cannot write to the object store: see its log for the reason"
  - interval: 1m
    input_series:
      - series: 'lynxdb_cluster_clock_skew_seconds{instance="a:3100"}'
        values: '90x20'
    alert_rule_test:
      - alertname: LynxdbClocksDiffer
        eval_time: 10m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "the clocks of a:3100 and another node differ by 1m 30s: events without a timestamp get the wrong time"
  - interval: 1m
    input_series:
      - series: 'lynxdb_disk_used_bytes{instance="a:3100"}'
        values: '90x30'
      - series: 'lynxdb_disk_total_bytes{instance="a:3100"}'
        values: '100x30'
    alert_rule_test:
      - alertname: LynxdbDiskFillsUp
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "the disk of a:3100 is 90% full; at storage.disk_high_percent it rejects events, and partition leadership moves to other nodes"
  - interval: 1m
    input_series:
      - series: 'lynxdb_ingest_refused_total{instance="a:3100"}'
        values: '0+5x30'
    alert_rule_test:
      - alertname: LynxdbRefusesEvents
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "a:3100 has been rejecting senders with 429 or 503 for ten minutes"
  - interval: 1m
    input_series:
      - series: 'lynxdb_compaction_blocked{instance="a:3100"}'
        values: '1x30'
    alert_rule_test:
      - alertname: LynxdbMergesFail
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "a damaged segment is blocking compaction on a:3100: its log names the segment"
  - interval: 1m
    input_series:
      - series: 'lynxdb_wal_sync_seconds_total{instance="a:3100"}'
        values: '0+60x30'
      - series: 'lynxdb_wal_syncs_total{instance="a:3100"}'
        values: '0+60x30'
    alert_rule_test:
      - alertname: LynxdbLogSyncsSlowly
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "a disk sync on a:3100 takes 1s"
  - interval: 1m
    input_series:
      - series: 'lynxdb_wal_sync_seconds_total{instance="a:3100"}'
        values: '1x30'
      - series: 'lynxdb_wal_syncs_total{instance="a:3100"}'
        values: '50x30'
      - series: 'lynxdb_wal_sync_running_seconds{instance="a:3100"}'
        values: '0+60x30'
    alert_rule_test:
      - alertname: LynxdbLogSyncsSlowly
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "a disk sync on a:3100 takes 20m 0s"
  - interval: 1m
    input_series:
      - series: 'lynxdb_cluster_problem{instance="a:3100", node="n2", cause="disk_full"}'
        values: '1x20'
      - series: 'lynxdb_cluster_problem{instance="b:3100", node="n2", cause="disk_full"}'
        values: '1x20'
      - series: 'lynxdb_problem{instance="a:3100", node="n2", cause="disk_full"}'
        values: '1x20'
      - series: 'lynxdb_problem{instance="alone:3100", node="alone", cause="flush_fails"}'
        values: '1x20'
      - series: 'lynxdb_problem{instance="a:3100", cause="data_loss"}'
        values: '1x20'
      - series: 'lynxdb_cluster_problem{instance="a:3100", cause="data_loss"}'
        values: '1x20'
    alert_rule_test:
      - alertname: LynxdbEventsAreMissing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {cause: data_loss, severity: page}
            exp_annotations:
              summary: "data_loss: queries do not see some acknowledged events; run lynxdb status for the remedy"
      - alertname: LynxdbProblem
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: "alone:3100", node: alone, cause: flush_fails, severity: warn}
            exp_annotations:
              summary: "flush_fails alone: run lynxdb status for the impact and the remedy"
      - alertname: LynxdbClusterProblem
        eval_time: 5m
        exp_alerts:
          - exp_labels: {cause: data_loss, severity: warn}
            exp_annotations:
              summary: "data_loss : run lynxdb status for the impact and the remedy"
          - exp_labels: {node: n2, cause: disk_full, severity: warn}
            exp_annotations:
              summary: "disk_full n2: run lynxdb status for the impact and the remedy"
  - interval: 1m
    input_series:
      - series: 'lynxdb_http_certificate_days_left{instance="a:3100"}'
        values: '9x100'
    alert_rule_test:
      - alertname: LynxdbHttpsCertificateRunsOut
        eval_time: 70m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "the HTTPS certificate of a:3100 expires in 9 days: renew tls.cert_file and reload the server"
  - interval: 1m
    input_series:
      - series: 'lynxdb_cluster_certificate_days_left{instance="a:3100"}'
        values: '9x100'
      - series: 'lynxdb_cluster_certificate_days_left{instance="b:3100"}'
        values: '0x100'
    alert_rule_test:
      - alertname: LynxdbCertificateRunsOut
        eval_time: 70m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "the cluster certificate of a:3100 expires in 9 days: its log names the file"
          - exp_labels: {instance: "b:3100", severity: warn}
            exp_annotations:
              summary: "the cluster certificate of b:3100 expires in 0 days: its log names the file"
      - alertname: LynxdbCertificateRanOut
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: "b:3100", severity: page}
            exp_annotations:
              summary: "b:3100 will be unable to reconnect to its cluster: renew its certificate now"
  - interval: 1m
    input_series:
      - series: 'lynxdb_deletes_erasing_seconds{instance="a:3100"}'
        values: '86000+60x20'
    alert_rule_test:
      - alertname: LynxdbDeleteIsStuck
        eval_time: 5m
        exp_alerts: []
      - alertname: LynxdbDeleteIsStuck
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warn}
            exp_annotations:
              summary: "a delete has been erasing for more than a day: lynxdb deletes shows what it is waiting for"
  - interval: 1m
    input_series:
      - series: 'lynxdb_retention_grace_periods{instance="a:3100"}'
        values: '0x4 1x15'
    alert_rule_test:
      - alertname: LynxdbDeletionPending
        eval_time: 6m
        exp_alerts: []
      - alertname: LynxdbDeletionPending
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warn}
            exp_annotations:
              summary: "a lowered limit, a dropped index or a clock jump will delete events unless it is undone: see lynxdb indexes pending"
  - interval: 1m
    input_series:
      - series: 'lynxdb_problem{instance="a:3100", cause="clock_skew"}'
        values: '1x20'
      - series: 'lynxdb_problem{instance="a:3100", cause="clock_jump"}'
        values: '_x10 1x10'
    alert_rule_test:
      - alertname: LynxdbClockJumped
        eval_time: 9m
        exp_alerts: []
      - alertname: LynxdbClockJumped
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: "the clock jumped and will be trusted after storage.deletion_grace: correct it before events expire; see lynxdb status"
  - interval: 1m
    input_series:
      - {series: 'lynxdb_queries_waiting{instance="burst:3100"}', values: 50x5 0x55}
      - {series: 'lynxdb_queries_waiting{instance="a:3100"}', values: 1x60}
      - {series: 'lynxdb_compaction_backlog_seconds{instance="a:3100"}', values: 0+60x60}
    alert_rule_test:
      - alertname: LynxdbQueriesQueue
        eval_time: 16m
        exp_alerts:
          - exp_labels: {instance: "a:3100", severity: warn}
            exp_annotations:
              summary: "queries on a:3100 are queued most of the time: lynxdb status says whether to add a node"
      - alertname: LynxdbCompactionIsBehind
        eval_time: 20m
        exp_alerts: []
      - alertname: LynxdbCompactionIsBehind
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warn}
            exp_annotations:
              summary: "segments have been due for a merge for 40m 0s: lynxdb status says whether to add a node"
