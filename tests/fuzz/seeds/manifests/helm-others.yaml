nats:
  container:
    image:
      tag: 2.9.25-alpine
  config:
    cluster:
      enabled: true
      replicas: 5
    jetstream:
      enabled: true
kafka:
  controller:
    replicaCount: 3
  sasl:
    client:
      passwords: hunter2
  extraConfig: |
    min.insync.replicas=2
  provisioning:
    enabled: true
    topics:
      - name: parcels
        partitions: 2
        replicationFactor: 3
rabbitmq:
  host: rabbitmq.example
  password: hunter2
