# Values for the fluent/fluent-bit chart, which ship every container's log to the release "lynxdb" in the same namespace.
# See docs/guide/kubernetes.md for the key.
env:
  - name: LYNXDB_KEY
    valueFrom:
      secretKeyRef: {name: lynxdb-shipper, key: key}

config:
  # The database keeps read positions across restarts. While LynxDB is unreachable, reading pauses at Mem_Buf_Limit.
  inputs: |
    [INPUT]
        Name              tail
        Tag               kube.*
        Path              /var/log/containers/*.log
        Exclude_Path      /var/log/containers/fluent-bit-*.log
        multiline.parser  docker, cri
        DB                /var/log/fluent-bit-lynxdb.db
        Read_from_Head    On
        Buffer_Max_Size   1MB
        Skip_Long_Lines   On
        Mem_Buf_Limit     50MB

  # LynxDB parses the lines itself.
  filters: |
    [FILTER]
        Name         kubernetes
        Match        kube.*
        Merge_Log    Off
        Annotations  Off

  # With generated ids, a retried chunk is stored once. For HTTPS, add "tls On" and tls.ca_file.
  outputs: |
    [OUTPUT]
        Name                es
        Match               kube.*
        Host                lynxdb-ingest
        Port                3100
        Index               kubernetes
        Suppress_Type_Name  On
        Time_Key_Nanos      On
        Generate_ID         On
        Buffer_Size         False
        Retry_Limit         no_limits
        HTTP_User           fluent-bit
        HTTP_Passwd         ${LYNXDB_KEY}
