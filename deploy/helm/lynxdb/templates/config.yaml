apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "lynxdb.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "lynxdb.labels" . | nindent 4 }}
data:
  config.yaml: | {{- toYaml .Values.config | nindent 4 }}
