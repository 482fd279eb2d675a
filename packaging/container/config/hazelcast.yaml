hazelcast:
  cluster-name: ${env:SEIKAN_CLUSTER_NAME}
  network:
    rest-api:
      enabled: true
      endpoint-groups:
        CLUSTER_WRITE:
          enabled: true
        DATA:
          enabled: true
    join:
      tcp-ip:
        enabled: true
        member-list:
          - ${env:SEIKAN_MEMBERS}
    port:
      auto-increment: false
      port: 5801
