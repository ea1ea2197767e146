{{- /* Before a scale-down, moves all replicas off the pods that will go. If it fails, so does the upgrade. */ -}}
{{- $surplus := include "lynxdb.surplus" . | fromJsonArray }}
{{- if $surplus }}
{{- $name := include "lynxdb.fullname" . }}
{{- $hasOwnCa := and .Values.tls.existingSecret .Values.tls.caKey }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-drain
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "lynxdb.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    metadata:
      labels:
        {{- include "lynxdb.selector" . | nindent 8 }}
        app.kubernetes.io/component: drain
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{ toJson .Values.podSecurityContext }}
      {{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" }}
      {{- if $value }}
      {{ $key }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      containers:
        {{- range $surplus }}
        - name: {{ . }}
          image: {{ include "lynxdb.image" $ | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          # A pod that was never scheduled has not joined the cluster.
          args: [cluster, drain, {{ . }}, --wait, --ignore-missing, --timeout, {{ quote $.Values.drainTimeout }}]
          env:
            - {name: LYNXDB_SERVER, value: "{{ include "lynxdb.scheme" $ }}://{{ $name }}.{{ $.Release.Namespace }}.svc:3100"}
            {{- if $.Values.auth.enabled }}
            - name: LYNXDB_TOKEN
              {{- include "lynxdb.rootKey" $ | nindent 14 }}
            {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 128Mi}
          securityContext: {{ toJson $.Values.securityContext }}
          {{- if $hasOwnCa }}
          volumeMounts:
            - {name: ca, mountPath: /etc/ssl/certs, readOnly: true}
          {{- end }}
        {{- end }}
      {{- if $hasOwnCa }}
      volumes:
        - name: ca
          secret:
            secretName: {{ quote .Values.tls.existingSecret }}
            items: [{key: {{ quote .Values.tls.caKey }}, path: ca-certificates.crt}]
      {{- end }}
{{- end }}
