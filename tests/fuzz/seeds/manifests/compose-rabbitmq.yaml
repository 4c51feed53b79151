x-node: &node
  image: registry.example:5000/library/rabbitmq:${TAG:-3.13}-management
  environment:
    RABBITMQ_ERLANG_COOKIE: hunter2
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: -rabbit default_pass "hunter2"
  volumes:
    - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    - /var/lib/rabbitmq
services:
  one:
    <<: *node
  others:
    <<: *node
    deploy:
      replicas: 2
  rabbitmq-exporter:
    image: kbudde/rabbitmq-exporter:1.0.0
  shop:
    build: .
    environment:
      - AMQP_URL=amqp://app:hunter2@one
