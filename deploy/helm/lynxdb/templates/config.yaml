apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "lynxdb.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "lynxdb.labels" . | nindent 4 }}
data:
  {{- range include "lynxdb.pools" . | fromJsonArray }}
  {{ .pool }}.yaml: | {{- toYaml .config | nindent 4 }}
  {{- end }}
