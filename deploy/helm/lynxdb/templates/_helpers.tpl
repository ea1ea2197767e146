{{/* Short enough for a StatefulSet's revision label after a pool's suffix is added. */}}
{{- define "lynxdb.fullname" -}}
{{- $name := ternary .Release.Name (printf "%s-lynxdb" .Release.Name) (contains "lynxdb" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | trunc 44 | trimSuffix "-" -}}
{{- end -}}

{{- define "lynxdb.selector" -}}
app.kubernetes.io/name: lynxdb
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* All nodes, but not the drain job. */}}
{{- define "lynxdb.nodeSelector" -}}
{{ include "lynxdb.selector" . }}
app.kubernetes.io/component: node
{{- end -}}

{{- define "lynxdb.labels" -}}
{{ include "lynxdb.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end -}}

{{- define "lynxdb.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end -}}

{{- define "lynxdb.scheme" -}}
{{ if .Values.tls.existingSecret }}https{{ else }}http{{ end }}
{{- end -}}

{{- define "lynxdb.podDomain" -}}
{{ include "lynxdb.fullname" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "lynxdb.rootKeySecret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-root-key" (include "lynxdb.fullname" .)) }}
{{- end -}}

{{- define "lynxdb.rootKey" -}}
valueFrom:
  secretKeyRef: {name: {{ include "lynxdb.rootKeySecret" . | quote }}, key: root-key}
{{- end -}}

{{/*
The StatefulSets, as a JSON array. The main one has the same name in every mode, so that the nodes of a
cluster become the metadata nodes when its roles are split.
*/}}
{{- define "lynxdb.pools" -}}
{{- $name := include "lynxdb.fullname" . -}}
{{- $isSplit := eq .Values.mode "split" -}}
{{- $main := pick .Values "resources" "persistence" "nodeSelector" "tolerations" "config" -}}
{{- $roles := ternary (list "meta") (list "meta" "ingest" "query") (and $isSplit (not .Values.split.keepAllRoles)) -}}
{{- $replicas := ternary 1 (int (.Values.replicas | default 3)) (eq .Values.mode "single") -}}
{{- $pools := list (merge (dict "pool" "main" "name" $name "roles" $roles "replicas" $replicas) $main) -}}
{{- range $role := ternary (list "ingest" "query") (list) $isSplit -}}
  {{- $own := deepCopy (get $.Values.split $role) -}}
  {{- $_ := merge $own.persistence $.Values.persistence -}}
  {{- $own = merge $own (dict "pool" $role "name" (printf "%s-%s" $name $role) "roles" (list $role)) -}}
  {{- $_ = set $own "config" (mergeOverwrite (deepCopy $.Values.config) ($own.config | default dict)) -}}
  {{- range $key := list "nodeSelector" "tolerations" -}}
    {{- if not (hasKey $own $key) }}{{ $_ := set $own $key (get $.Values $key) }}{{ end -}}
  {{- end -}}
  {{- $pools = append $pools $own -}}
{{- end -}}
{{- toJson $pools -}}
{{- end -}}

{{/* The pods that this upgrade removes, as a JSON array. Empty under helm template, which sees no cluster. */}}
{{- define "lynxdb.surplus" -}}
{{- $names := list -}}
{{- if ne .Values.mode "single" -}}
  {{- range $pool := include "lynxdb.pools" . | fromJsonArray -}}
    {{- $live := lookup "apps/v1" "StatefulSet" $.Release.Namespace $pool.name | dig "spec" "replicas" 0 -}}
    {{- range untilStep (int $pool.replicas) (int $live) 1 -}}
      {{- $names = append $names (printf "%s-%d" $pool.name .) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- toJson $names -}}
{{- end -}}
