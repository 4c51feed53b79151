/* Lists the default settings of real client libraries, which a scenario selects with a line such as `client: pika`.
 * Each row has a key, its value, and its origin in the library's source. The rows assume an application that reconnects
 * and sends unconfirmed messages again. The heartbeat timeout is in the profile of the broker, which proposes it. */
#include <stddef.h>

#include "sim/scenario/profiles/profile.h"

#define FOR_BOTH (FOR_PRODUCERS | FOR_CONSUMERS)

/* BlockingConnection */
static const struct profile_row pika[] = {
    {FOR_BOTH, "connect-timeout", "10s", .source = "connection.py: DEFAULT_SOCKET_TIMEOUT"},
    {FOR_BOTH, "retry.backoff", "2s..2s", .source = "connection.py: DEFAULT_RETRY_DELAY"},
    {FOR_BOTH, "retry.wait", "after-round", .source = "connection_workflow.py: _retry_pause"},
    {FOR_BOTH, "retry.order", "first", .source = "connection_workflow.py: _start_new_cycle_async"},
    {FOR_BOTH, "heartbeat-timers", "pika", .source = "heartbeat.py: HeartbeatChecker"},
    {FOR_CONSUMERS, "after-cancel", "reconnect", .source = "blocking_connection.py: a cancel ends consume()"},
    {FOR_PRODUCERS, "retry.timeout", "never", .source = "blocking_connection.py: basic_publish has no timeout"},
    {FOR_PRODUCERS, "max-in-flight", "1", .source = "blocking_connection.py: basic_publish waits for the confirm"},
    {FOR_CONSUMERS, "heartbeats", "shared", .source = "blocking_connection.py: _dispatch_events runs the callbacks"},
    {0},
};

static const struct profile_row java[] = {
    {FOR_BOTH, "connect-timeout", "60s", .source = "ConnectionFactory.java: DEFAULT_CONNECTION_TIMEOUT"},
    {FOR_BOTH, "retry.backoff", "5s..5s", .source = "ConnectionFactory.java: DEFAULT_NETWORK_RECOVERY_INTERVAL"},
    {FOR_BOTH, "retry.wait", "before-round", .source = "AutorecoveringConnection.java: beginAutomaticRecovery"},
    {FOR_BOTH, "retry.order", "random", .source = "AddressResolver.java: maybeShuffle"},
    {FOR_BOTH, "heartbeat-timers", "java", .source = "AMQConnection.java: handleSocketTimeout"},
    {FOR_CONSUMERS, "after-cancel", "ignore", .source = "DefaultConsumer.java: handleCancel does nothing"},
    {FOR_PRODUCERS, "retry.timeout", "never", .source = "Channel.java: waitForConfirms"},
    {FOR_CONSUMERS, "after-disconnect", "continue",
     .source = "ConsumerDispatcher.java: the shutdown queues behind deliveries"},
    {0},
};

/* RabbitTemplate and SimpleMessageListenerContainer, each with a CachingConnectionFactory. */
static const struct profile_row spring[] = {
    {FOR_BOTH, "connect-timeout", "60s", .source = "amqp-client 5.35.0: DEFAULT_CONNECTION_TIMEOUT"},
    {FOR_BOTH, "heartbeat-timers", "java", .source = "amqp-client 5.35.0, AMQConnection.java: handleSocketTimeout"},
    {FOR_BOTH, "retry.order", "random", .source = "AbstractConnectionFactory.java: addressShuffleMode"},
    {FOR_BOTH, "retry.wait", "after-round", .source = "CachingConnectionFactory.java: createConnection on demand"},
    {FOR_PRODUCERS, "confirms", "false", .source = "CachingConnectionFactory.java: confirmType"},
    {FOR_CONSUMERS, "retry.backoff", "5s..5s",
     .source = "AbstractMessageListenerContainer.java: DEFAULT_RECOVERY_INTERVAL"},
    {FOR_CONSUMERS, "prefetch", "250", .source = "AbstractMessageListenerContainer.java: DEFAULT_PREFETCH_COUNT"},
    {FOR_CONSUMERS, "after-disconnect", "abandon", .source = "BlockingQueueConsumer.java: checkShutdown"},
    {0},
};

static const struct profile_gap spring_gaps[] = {
    {FOR_SINGLE, WHEN_NODE_FAILS, "Spring's listener container, which stops for good if its queue is away for 15 s",
     .figure = "the delivery outage"},
    {0},
};

/* With the option `recovery`. */
static const struct profile_row amqplib[] = {
    {FOR_BOTH, "connect-timeout", "127s", .source = "connect.js sets none; Linux 6.1, tcp.h: TCP_SYN_RETRIES"},
    {FOR_BOTH, "retry.backoff", "100ms..30s", .source = "recovery.js: DEFAULT_RECOVERY"},
    {FOR_BOTH, "retry.jitter", "20%", .source = "recovery.js: calculateBuiltinDelay"},
    {FOR_CONSUMERS, "after-cancel", "ignore", .source = "recovery.js: setup runs only on a new connection"},
    {FOR_PRODUCERS, "retry.timeout", "never", .source = "channel_model.js: waitForConfirms"},
    {FOR_CONSUMERS, "after-disconnect", "continue",
     .source = "channel.js: handleDelivery starts each callback at once"},
    {0},
};

/* With task_acks_late, and one process for each worker. */
static const struct profile_row celery[] = {
    {FOR_PRODUCERS, "connect-timeout", "4s", .source = "defaults.py: broker_connection_timeout"},
    {FOR_CONSUMERS, "connect-timeout", "8s",
     .source = "defaults.py: broker_connection_timeout, for tasks and again for events"},
    {FOR_BOTH, "tcp-timeout", "1s", .source = "amqp 5.4.2, transport.py: DEFAULT_SOCKET_SETTINGS"},
    {FOR_PRODUCERS, "heartbeat-timeout", "never", .source = "base.py: connection_for_write has no heartbeat"},
    {FOR_CONSUMERS, "heartbeat-timers", "celery", .source = "worker/heartbeat.py: Heart"},
    {FOR_CONSUMERS, "retry.order", "first", .source = "consumer.py: connect makes a new list of addresses"},
    {FOR_BOTH, "retry.wait", "after-round", .source = "kombu 5.7.0, connection.py: completes_cycle"},
    {FOR_PRODUCERS, "confirms", "false", .source = "amqp 5.4.2, connection.py: confirm_publish"},
    {FOR_PRODUCERS, "retry.backoff", "200ms..1s", .source = "defaults.py: task_publish_retry_policy"},
    {FOR_CONSUMERS, "retry.backoff", "2s..30s", .source = "kombu 5.7.0, connection.py: _ensure_connection"},
    {FOR_CONSUMERS, "prefetch", "4", .source = "defaults.py: worker_prefetch_multiplier"},
    {FOR_CONSUMERS, "after-disconnect", "abandon", .source = "consumer.py: on_close"},
    {FOR_CONSUMERS, "after-cancel", "reconnect", .source = "amqp 5.4.2, exceptions.py: ConsumerCancelled"},
    {0},
};

static const struct profile_gap celery_gaps[] = {
    {FOR_QUORUM, WHEN_NODE_DIES | WHEN_NODE_SILENT, "Celery's setup of delayed delivery, which waits for each address",
     .figure = "the delivery outage"},
    {FOR_SINGLE, WHEN_NODE_FAILS, "Celery's worker, which ends if the node of its queue is down",
     .figure = "the delivery outage"},
    {0},
};

/* As `crashq live` uses it. */
static const struct profile_row librabbitmq[] = {
    {FOR_BOTH, "heartbeat-timers", "idle", .source = "amqp_private.h: amqp_heartbeat_send, amqp_heartbeat_recv"},
    {FOR_CONSUMERS, "after-cancel", "reconnect", .source = "left to the application; crashq live reconnects"},
    {0},
};

static const struct profile_row nats[] = {
    {FOR_BOTH, "connect-timeout", "2s", .source = "nats.go: DefaultTimeout"},
    {FOR_BOTH, "retry.backoff", "2s..2s", .source = "nats.go: DefaultReconnectWait"},
    {FOR_BOTH, "retry.wait", "after-round", .source = "nats.go: doReconnect"},
    {FOR_PRODUCERS, "retry.timeout", "never", .source = "js.go: a publish without an answer closes no connection"},
    {FOR_PRODUCERS, "max-in-flight", "4000", .source = "js.go: defaultAsyncPubAckInflight"},
    {FOR_CONSUMERS, "prefetch", "500", .source = "jetstream/pull.go: DefaultMaxMessages"},
    {0},
};

static const struct profile_row kafka[] = {
    {FOR_BOTH, "connect-timeout", "10s", .source = "CommonClientConfigs.java: socket.connection.setup.timeout.ms"},
    {FOR_BOTH, "retry.backoff", "100ms..1s", .source = "CommonClientConfigs.java: DEFAULT_RETRY_BACKOFF_MS"},
    {FOR_PRODUCERS, "deadline", "2m", .source = "ProducerConfig.java: delivery.timeout.ms"},
    {FOR_PRODUCERS, "retry.timeout", "30s", .source = "ProducerConfig.java: request.timeout.ms"},
    {FOR_PRODUCERS, "socket-buffer", "128KiB", .source = "ProducerConfig.java: send.buffer.bytes"},
    {FOR_PRODUCERS, "retry.lookup", "metadata", .source = "NetworkClient.java: DefaultMetadataUpdater"},
    {FOR_PRODUCERS, "retry.errors", "retriable", .source = "Sender.java: canRetry"},
    {FOR_PRODUCERS, "idempotent", "auto", .source = "ProducerConfig.java: postProcessAndValidateIdempotenceConfigs"},
    {FOR_PRODUCERS, "batch.size", "16KiB", .source = "ProducerConfig.java: batch.size"},
    {FOR_CONSUMERS, "prefetch", "500", .source = "ConsumerConfig.java: DEFAULT_MAX_POLL_RECORDS"},
    {FOR_CONSUMERS, "offset-reset", "latest", .source = "ConsumerConfig.java: auto.offset.reset"},
    {0},
};

static const struct profile_row librdkafka[] = {
    {FOR_CONSUMERS, "connect-timeout", "30s", .source = "rdkafka_conf.c: socket.connection.setup.timeout.ms"},
    {FOR_CONSUMERS, "retry.backoff", "100ms..10s",
     .source = "rdkafka_conf.c: reconnect.backoff.ms, reconnect.backoff.max.ms"},
    {FOR_PRODUCERS, "heartbeat-timeout", "never", .source = "rdkafka_conf.c: socket.keepalive.enable"},
    {FOR_CONSUMERS, "heartbeat-timeout", "60s", .source = "rdkafka_conf.c: socket.timeout.ms"},
    {FOR_PRODUCERS, "retry.lookup", "metadata", .source = "rdkafka_topic.c: rd_kafka_topic_scan_all"},
    {FOR_PRODUCERS, "retry.backoff", "100ms..100ms", .source = "rdkafka_conf.c: retry.backoff.ms"},
    {FOR_PRODUCERS, "retry.reconnect", "100ms..10s", .source = "rdkafka_conf.c: reconnect.backoff.max.ms"},
    {FOR_PRODUCERS, "connect-timeout", "30s", .source = "rdkafka_conf.c: socket.connection.setup.timeout.ms"},
    {FOR_PRODUCERS, "socket-buffer", "28KiB", .source = "measured: it keeps the default send buffer of Linux"},
    {FOR_PRODUCERS, "retry.check", "1s", .source = "rdkafka_broker.c: rkb_timeout_scan_intvl"},
    {FOR_PRODUCERS, "retry.ack-timeout", "30s", .source = "rdkafka_conf.c: request.timeout.ms"},
    {FOR_PRODUCERS, "deadline", "5m", .source = "rdkafka_conf.c: message.timeout.ms"},
    {FOR_PRODUCERS, "retry.timeout", "60s", .source = "rdkafka_conf.c: socket.timeout.ms"},
    {FOR_PRODUCERS, "retry.errors", "retriable", .source = "rdkafka_request.c: rd_kafka_handle_Produce_error"},
    {FOR_PRODUCERS, "batch.linger", "5ms", .source = "rdkafka_conf.c: queue.buffering.max.ms"},
    {FOR_PRODUCERS, "batch.size", "1MB", .source = "rdkafka_conf.c: batch.size"},
    {FOR_CONSUMERS, "offset-reset", "latest", .source = "rdkafka_conf.c: auto.offset.reset"},
    {FOR_AUTO_COMMIT, "ack", "auto", .source = "rdkafka_conf.c: enable.auto.offset.store"},
    {FOR_CONSUMERS, "poll-records", "1", .source = "rdkafka.c: rd_kafka_consumer_poll returns one message"},
    {FOR_CONSUMERS, "commit-by", "timer", .source = "rdkafka_cgrp.c: rd_kafka_cgrp_offset_commit_tmr_cb"},
    {FOR_CONSUMERS, "truncation", "ignore", .source = "INTRODUCTION.md: KIP-320 is not supported"},
    {FOR_CONSUMERS, "recovery", "librdkafka", .source = "rdkafka_cgrp.c: rd_kafka_cgrp_serve"},
    {0},
};

const struct profile *const client_profiles[] = {
    &(const struct profile){"pika", "pika", "1.5.2", .rows = pika},
    &(const struct profile){"java", "RabbitMQ's Java client", "5.35.0", .rows = java},
    &(const struct profile){"spring", "Spring AMQP", "4.2.1", .rows = spring, .gaps = spring_gaps},
    &(const struct profile){"amqplib", "amqplib", "2.4.4", .rows = amqplib},
    &(const struct profile){"celery", "Celery", "5.7.0", .rows = celery, .gaps = celery_gaps},
    &(const struct profile){"librabbitmq", "rabbitmq-c", "0.11.0", .rows = librabbitmq},
    &(const struct profile){"nats", "nats.go", "1.53.1", .rows = nats},
    &(const struct profile){"kafka", "Kafka's Java client", "3.8.0", .rows = kafka},
    &(const struct profile){"librdkafka", "librdkafka", "2.0.2", .rows = librdkafka},
    NULL,
};
