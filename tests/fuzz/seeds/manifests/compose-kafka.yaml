services:
  controller:
    image: confluentinc/cp-kafka:7.8.0
    environment:
      KAFKA_PROCESS_ROLES: controller
      KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  broker:
    image: confluentinc/cp-kafka:7.8.0
    scale: 3
    environment:
      - KAFKA_PROCESS_ROLES=broker
      - KAFKA_DEFAULT_REPLICATION_FACTOR=3
      - KAFKA_MIN_INSYNC_REPLICAS=2
      - KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1
      - KAFKA_SSL_KEY_PASSWORD=hunter2
  topics:
    image: confluentinc/cp-kafka:7.8.0
    command: kafka-topics --create --topic parcels
