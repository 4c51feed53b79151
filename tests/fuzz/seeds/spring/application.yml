shop:
  acks: 1
  version: @project.version@
spring:
  profiles:
    active: live
    group:
      live: [eu]
  kafka:
    bootstrap-servers: ${BROKERS:localhost:9092}
    properties:
      sasl.jaas.config: required password="hunter2";
    producer:
      acks: ${shop.acks}
      batch-size: 32KB
      properties:
        "[delivery.timeout.ms]": 60000
    consumer:
      enableAutoCommit: true
      auto_commit_interval: 2s
---
spring:
  config.activate.on-profile: eu & !test
  kafka.producer.retries: 3
