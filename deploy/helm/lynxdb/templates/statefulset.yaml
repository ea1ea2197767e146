{{- $name := include "lynxdb.fullname" . }}
{{- $scheme := include "lynxdb.scheme" . | upper }}
{{- $secrets := dict "tls" .Values.tls.existingSecret "cluster-tls" .Values.clusterTls.existingSecret }}
{{- range $pool := include "lynxdb.pools" . | fromJsonArray }}
{{- $selector := printf "%s\nlynxdb/pool: %s" (include "lynxdb.nodeSelector" $) $pool.pool }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $pool.name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "lynxdb.labels" $ | nindent 4 }}
  annotations:
    lynxdb/mode: {{ $.Values.mode }}
spec:
  serviceName: {{ $name }}-headless
  replicas: {{ int $pool.replicas }}
  # No pod is ready without a quorum, so they must start together. Updates still replace one at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels:
        {{- $selector | nindent 8 }}
        {{- range $pool.roles }}
        lynxdb/{{ . }}: "true"
        {{- end }}
        {{- with $.Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        checksum/config: {{ toYaml $pool.config | sha256sum | quote }}
        {{- with $.Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: false
      # A Service named lynxdb would add LYNXDB_* variables that look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ int $.Values.terminationGracePeriodSeconds }}
      securityContext: {{ toJson $.Values.podSecurityContext }}
      {{- with $.Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      {{- with $.Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with $pool.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with $pool.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      {{- if ne $.Values.mode "single" }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: {{ $.Values.zones.topologyKey | quote }}
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" $.Values.zones.enabled }}
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
      {{- $apart := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (fromYaml $selector)) }}
      affinity:
        podAntiAffinity:
          {{- if eq $.Values.hostSpread "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $apart }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {{ toJson $apart }}}]
          {{- end }}
      {{- end }}
      containers:
        - name: lynxdb
          image: {{ include "lynxdb.image" $ | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          args: [server]
          env: {{- include "lynxdb.env" (dict "root" $ "pool" $pool) | nindent 12 }}
          {{- if or $.Values.s3.existingSecret $.Values.extraEnvFrom }}
          envFrom:
            {{- with $.Values.s3.existingSecret }}
            - secretRef: {name: {{ quote . }}}
            {{- end }}
            {{- with $.Values.extraEnvFrom }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- end }}
          ports:
            - {name: http, containerPort: 3100}
            - {name: cluster, containerPort: 9400}
          # Succeeds during log replay and without a quorum, since a restart would help with neither.
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # After a start, fails until the replicas have caught up. That paces rolling updates and evictions.
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          # Keep serving until the Services have stopped sending new connections here.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson $pool.resources }}
          securityContext: {{ toJson $.Values.securityContext }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lynxdb}
            - {name: config, mountPath: /etc/lynxdb, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - {name: {{ $volume }}, mountPath: /run/lynxdb/{{ $volume }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- with $.Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: config
          configMap: {name: {{ $name }}}
        - name: tmp
          emptyDir: {}
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $volume }}
          secret: {secretName: {{ quote $secret }}}
        {{- end }}
        {{- end }}
        {{- with $.Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $pool.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote $pool.persistence.size }}}
{{- if ne $.Values.mode "single" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $pool.name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "lynxdb.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $selector | nindent 6 }}
{{- end }}
{{- end }}
