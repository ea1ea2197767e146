{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "lynxdb.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "lynxdb.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  # The headless Service lists every node, including those that are not ready.
  selector:
    matchLabels:
      {{- include "lynxdb.selector" . | nindent 6 }}
      lynxdb/service: headless
  endpoints:
    - port: http
      path: /metrics
      scheme: {{ include "lynxdb.scheme" . }}
      interval: {{ .Values.serviceMonitor.interval }}
      {{- with .Values.tls.existingSecret }}
      tlsConfig:
        serverName: {{ include "lynxdb.fullname" $ }}.{{ $.Release.Namespace }}.svc
        {{- if $.Values.tls.caKey }}
        ca:
          secret: {name: {{ quote . }}, key: {{ quote $.Values.tls.caKey }}}
        {{- end }}
      {{- end }}
      # The alert rules and the dashboard expect this job, and an instance that survives a restart.
      relabelings:
        - {action: replace, targetLabel: job, replacement: lynxdb}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
