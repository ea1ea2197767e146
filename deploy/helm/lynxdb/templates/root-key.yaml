{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $name := include "lynxdb.rootKeySecret" . }}
{{- $generated := randBytes 32 | sha256sum | trunc 48 | printf "lxk_%s" | b64enc }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "lynxdb.labels" . | nindent 4 }}
  annotations:
    # The volumes outlive the release, and accept only this key.
    helm.sh/resource-policy: keep
data:
  root-key: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "root-key" $generated | quote }}
{{- end }}
