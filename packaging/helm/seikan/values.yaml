# Use 1, or at least 3 to survive the loss of a node.
replicas: 3

image:
  # Required: the repository to which you pushed the image.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  pullSecrets: []

# A Secret whose entry "key" is the cluster key. By default, the chart creates one and keeps it on uninstall.
# Set it if you deploy with helm template or Argo CD, which would generate a new key each time.
clusterKeySecret: ""

# One volume for each node.
state:
  size: 10Gi
  storageClass: ""

# One ReadWriteMany volume for all nodes. Disable it if settings names S3, HDFS, OSS or Swift.
checkpoints:
  enabled: true
  size: 10Gi
  storageClass: ""

# Any keys of seatunnel.yaml, hazelcast.yaml and hazelcast-client.yaml. Refer to secrets as ${env:NAME}.
settings: {}

# These are copied to the pod.
env: []
envFrom: []
volumes: []
volumeMounts: []
nodeSelector: {}
tolerations: []
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

clusterDomain: cluster.local
