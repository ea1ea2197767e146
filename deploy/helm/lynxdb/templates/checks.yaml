{{- /* Refuses values that cannot work, and upgrades that would stop a running cluster. Renders nothing. */ -}}
{{- $name := include "lynxdb.fullname" . -}}
{{- $mode := .Values.mode -}}
{{- if and (ne $mode "single") (not .Values.s3.bucket) -}}
  {{- fail (printf "the nodes share a bucket in %s mode: set s3.bucket" $mode) -}}
{{- end -}}
{{- if and (ne $mode "single") (lt (int .Values.replicas) 3) -}}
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
  {{- if and (ne $mode "single") (lt (int $.Values.replicas) $lowest) -}}
    {{- fail (printf "removing more than two metadata nodes at once can lose the quorum: go to replicas=%d first" $lowest) -}}
  {{- end -}}
{{- end -}}
