{{- /* Refuses values that cannot work, and upgrades that would stop a running cluster. Renders nothing. */ -}}
{{- $name := include "lynxdb.fullname" . -}}
{{- $mode := .Values.mode -}}
{{- $replicas := int (.Values.replicas | default 3) -}}
{{- if and (eq $mode "single") (gt (int .Values.replicas) 1) -}}
  {{- fail "single mode runs one server: set mode=cluster and s3.bucket, or remove replicas" -}}
{{- end -}}
{{- if contains "/" .Values.s3.bucket -}}
  {{- fail "s3.bucket is the bucket's name, without s3:// or a path: put a path in s3.prefix" -}}
{{- end -}}
{{- range include "lynxdb.pools" . | fromJsonArray -}}
  {{- if not (regexMatch "^[0-9.]+[MGTP]i?$" .persistence.size) -}}
    {{- fail (printf "invalid persistence.size %q: use Kubernetes units, such as 50Gi" .persistence.size) -}}
  {{- end -}}
  {{- if gt (int (dig "cluster" "min_isr" 0 .config)) (int (dig "cluster" "replication_factor" 3 .config)) -}}
    {{- fail "config.cluster.min_isr must not exceed config.cluster.replication_factor, which is 3 by default" -}}
  {{- end -}}
{{- end -}}
{{- if and (ne $mode "single") (not .Values.s3.bucket) -}}
  {{- fail (printf "the nodes share a bucket in %s mode: set s3.bucket" $mode) -}}
{{- end -}}
{{- if and (ne $mode "single") (lt $replicas 3) -}}
  {{- fail "a cluster needs at least 3 replicas: raise replicas, or use mode=single" -}}
{{- end -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
  {{- $before := dig "metadata" "annotations" "lynxdb/mode" $mode . -}}
  {{- if and (eq $before "cluster") (eq $mode "split") -}}
    {{- if not $.Values.split.keepAllRoles -}}
      {{- fail "split the roles in two steps: upgrade with split.keepAllRoles=true, then again without it" -}}
    {{- end -}}
  {{- else if ne $before $mode -}}
    {{- fail (printf "mode cannot change from %s to %s: install a new release and restore a backup into it" $before $mode) -}}
  {{- end -}}
  {{- /* Surplus pods stop together, and up to five nodes vote. */ -}}
  {{- $lowest := sub (int .spec.replicas) 2 -}}
  {{- if and (ne $mode "single") (lt $replicas $lowest) -}}
    {{- fail (printf "removing more than two metadata nodes at once can lose the quorum: go to replicas=%d first" $lowest) -}}
  {{- end -}}
{{- end -}}
