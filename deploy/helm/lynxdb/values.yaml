# See docs/guide/kubernetes.md.

# single:  one server. Segments stay on its volume unless s3.bucket is set.
# cluster: `replicas` nodes with all roles. Needs s3.bucket.
# split:   `replicas` metadata nodes, plus the ingest and query nodes under `split`. Needs s3.bucket.
mode: single
# In cluster and split mode: at least 3, which is the default. Change it with helm upgrade, which drains surplus nodes first.
replicas: null

image:
  repository: lynxdb
  tag: ""                  # default: the chart's appVersion
  pullPolicy: IfNotPresent
imagePullSecrets: []
fullnameOverride: ""
clusterDomain: cluster.local

# The configuration file (docs/guide/configuration.md). A change restarts the pods one at a time.
# The chart sets addresses, node names, seeds, roles and the values below through the environment, which takes precedence.
config:
  # retention: 30d         # If unset, a cluster keeps its previous value, and a new one gets 7d.
  log_format: json

s3:
  bucket: ""
  region: ""
  prefix: ""
  endpoint: ""             # for services other than AWS
  forcePathStyle: false
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Leave empty to use the service account's role.
  existingSecret: ""

auth:
  # Once on, keys stay on until you set this to false and run `lynxdb keys mode off`.
  enabled: true
  # A Secret with the first root key under root-key. If empty, the chart generates one and keeps it on uninstall.
  existingSecret: ""

tls:
  # HTTPS: a Secret with tls.crt and tls.key, valid for FULLNAME.NAMESPACE.svc and FULLNAME-ingest.NAMESPACE.svc.
  existingSecret: ""
  # The Secret's entry with the CA certificate, which the drain job trusts. Empty for a public CA.
  caKey: ca.crt
clusterTls:
  # Your own certificates instead of automatic TLS between nodes: a Secret with tls.crt, tls.key and ca.crt, valid for
  # *.FULLNAME-headless.NAMESPACE.svc.CLUSTERDOMAIN. Decide before installing: a change needs all pods stopped.
  existingSecret: ""

zones:
  # Requires an even spread of pods over zones, and tells each node its zone so that replicas are spread too.
  # Without it, the spread of pods is only a preference.
  enabled: false
  topologyKey: topology.kubernetes.io/zone
  # Where a pod finds its zone. Kubernetes copies this label from the node from version 1.35.
  fieldPath: metadata.labels['topology.kubernetes.io/zone']
# required: at most one pod of each StatefulSet per machine. preferred: share a machine if necessary.
hostSpread: required

# In split mode these apply to the metadata nodes. Pools and caches are shares of the memory limit.
resources:
  requests: {cpu: "1", memory: 4Gi}
  limits: {memory: 4Gi}
persistence:
  size: 50Gi
  storageClass: ""         # default: the cluster's default class
nodeSelector: {}
tolerations: []

# In split mode. Each pool can also set its own nodeSelector and tolerations, and a config that adds to the one above.
split:
  # For the first step from cluster mode: the original nodes keep ingesting and querying.
  keepAllRoles: false
  ingest:
    replicas: 3
    resources:
      requests: {cpu: "2", memory: 8Gi}
      limits: {memory: 8Gi}
    persistence: {size: 100Gi}
  query:
    replicas: 2
    resources:
      requests: {cpu: "2", memory: 8Gi}
      limits: {memory: 8Gi}
    persistence: {size: 100Gi}

service:
  type: ClusterIP
  annotations: {}
  # Further ports of the ingest Service. Open them under `config` too, above 1023.
  # For example: [{name: otlp-grpc, port: 4317, protocol: TCP}]
  extraPorts: []
ingress:
  enabled: false
  className: ""
  # With tls.existingSecret, the chart adds the backend-protocol annotations of ingress-nginx and AWS's controller.
  annotations: {}
  host: ""
  tlsSecret: ""
# Lets only the nodes themselves reach the cluster port.
networkPolicy:
  enabled: true
# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}

serviceAccount:
  annotations: {}          # for example eks.amazonaws.com/role-arn
podAnnotations: {}
podLabels: {}
priorityClassName: ""
# A stopping node takes up to twice http.shutdown_timeout (30s) to finish requests and flush.
terminationGracePeriodSeconds: 90
# How long a scale-down may take. Give helm upgrade a --timeout at least as long.
drainTimeout: 1h
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
