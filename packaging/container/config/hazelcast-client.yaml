hazelcast-client:
  cluster-name: ${env:SEIKAN_CLUSTER_NAME}
  connection-strategy:
    connection-retry:
      cluster-connect-timeout-millis: 3000
  network:
    cluster-members:
      - ${env:SEIKAN_MEMBERS}
