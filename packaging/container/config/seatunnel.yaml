# The Dockerfile has the defaults of the variables. SEIKAN_SETTINGS overrides any key.
seatunnel:
  engine:
    backup-count: 1
    checkpoint:
      interval: 10000
      timeout: 60000
      storage:
        type: hdfs
        max-retained: 3
        plugin-config:
          storage.type: local
          namespace: ${seikan.state-dir}/checkpoint
    http:
      enable-http: true
      port: 8080
  seikan:
    cluster-key-file: ${env:SEIKAN_CLUSTER_KEY_FILE}
    http:
      # A published port arrives on the container's own address. Callers from there must sign in.
      bind-address: 0.0.0.0
    logs:
      dir: ${seikan.state-dir}/logs
      max-total-bytes: 1g
