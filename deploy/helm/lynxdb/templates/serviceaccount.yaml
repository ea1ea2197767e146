apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "lynxdb.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "lynxdb.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
