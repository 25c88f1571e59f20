# docs/operate/kubernetes.md says how to start a cluster, and how to restart its pods after a change.

# The name of the objects, if it is not the release's.
fullnameOverride: ""

# Built from deploy/Containerfile.
image:
  repository: registry.example.com/capstan
  # By default the chart's appVersion.
  tag: ""
  # Replaces the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # Such as [{name: registry-login}].
  pullSecrets: []

# At least three. Before you lower this, remove the nodes from the cluster.
replicas: 3

# No limit for the processor: a throttled node misses heartbeats.
resources:
  requests: {cpu: "2", memory: 4Gi}
  limits: {memory: 4Gi}
javaOptions: -XX:MaxRAMPercentage=50

# Kubernetes refuses to change these later.
storage:
  # By default the cluster's default class. Writes wait for fsync, so name one with SSDs.
  className: ""
  size: 100Gi

secrets:
  # The secret with ca.crt, node.crt, node.key, client.root.crt and client.root.key; by default NAME-certs.
  existingSecret: ""
  # Whether it also has secrets.key, with which the nodes encrypt the secrets that they store.
  encrypt: false

# The ports for the clients of other databases, such as {cql: 9042, dynamodb: 8000, etcd: 2379, kafka: 9092, redis: 6379, zookeeper: 2181}.
gateways: {}

# The service for clients.
service:
  type: ClusterIP
  annotations: {}

# Flags of `capstan start`, such as [--log-format, text].
extraArgs: []
# As in a container or pod. The node reads its settings from variables such as CAPSTAN_JOBS_HOSTS.
extraEnv: []
envFrom: []
extraVolumeMounts: []
extraVolumes: []

# hard: each pod needs a host of its own. soft: pods may share a host, and its loss can take a majority.
podAntiAffinity: hard
# A podAntiAffinity in here replaces that.
affinity: {}
# By default the pods spread over zones as far as they can.
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""

podLabels: {}
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

serviceAccount:
  create: true
  # By default the name of the objects.
  name: ""
  # Such as a cloud's role for backups.
  annotations: {}

rbac:
  # Lets the guards change the status of the disruption budget.
  create: true
  # Lets the pods read their hosts, for the zone. Kubernetes 1.35 and later need no such right.
  readHosts: false

guard:
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {memory: 128Mi}
