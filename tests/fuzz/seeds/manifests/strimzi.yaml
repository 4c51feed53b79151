apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata:
  name: brokers
  labels: {strimzi.io/cluster: post}
spec:
  replicas: 4
  roles: [broker]
  storage: {type: persistent-claim, size: 10Gi}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata:
  name: controllers
  labels: {strimzi.io/cluster: post}
spec:
  replicas: 3
  roles: [controller]
---
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata:
  name: post
spec:
  kafka:
    version: 4.0.0
    config:
      default.replication.factor: 3
      min.insync.replicas: 2
      ssl.keystore.password: hunter2
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: parcels-in
  labels: {strimzi.io/cluster: post}
spec:
  topicName: parcels_in
  partitions: 2
  config:
    retention.ms: 7200000
    unclean.leader.election.enable: true
