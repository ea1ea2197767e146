{{- $name := include "lynxdb.fullname" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-headless
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "lynxdb.labels" . | nindent 4 }}
    lynxdb/service: headless
spec:
  clusterIP: None
  # Nodes must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector: {{- include "lynxdb.nodeSelector" . | nindent 4 }}
  ports:
    - {name: http, port: 3100}
    - {name: cluster, port: 9400}
{{- range $role, $service := dict "query" $name "ingest" (printf "%s-ingest" $name) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $service }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "lynxdb.labels" $ | nindent 4 }}
  {{- with $.Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ $.Values.service.type }}
  selector:
    {{- include "lynxdb.nodeSelector" $ | nindent 4 }}
    lynxdb/{{ $role }}: "true"
  ports:
    - {name: {{ include "lynxdb.scheme" $ }}, port: 3100}
    {{- if eq $role "ingest" }}
    {{- with $.Values.service.extraPorts }}{{ toYaml . | nindent 4 }}{{ end }}
    {{- end }}
{{- end }}
