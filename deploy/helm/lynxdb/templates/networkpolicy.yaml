{{- if and .Values.networkPolicy.enabled (ne .Values.mode "single") }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "lynxdb.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "lynxdb.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "lynxdb.nodeSelector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 3100
        {{- range .Values.service.extraPorts }}
        - {port: {{ .targetPort | default .port }}, protocol: {{ .protocol | default "TCP" }}}
        {{- end }}
    - ports:
        - port: 9400
      from:
        - podSelector:
            matchLabels: {{- include "lynxdb.nodeSelector" . | nindent 14 }}
{{- end }}
