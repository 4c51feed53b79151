/* Client libraries. */
#include <stddef.h>

#include "sim/scenario/profile.h"

static const struct profile_row java[] = {
    {FOR_PRODUCERS, "retry.timeout", "never", .source = "Channel.java: waitForConfirms"},
    {FOR_PRODUCERS, "retry.backoff", "5s..5s", .source = "ConnectionFactory.java: DEFAULT_NETWORK_RECOVERY_INTERVAL"},
    {0},
};

static const struct profile_row nats[] = {
    {FOR_PRODUCERS, "retry.timeout", "never", .source = "js.go: a publish without an answer closes no connection"},
    {FOR_PRODUCERS, "retry.backoff", "250ms..250ms", .source = "js.go: DefaultPubRetryWait"},
    {0},
};

static const struct profile_row kafka[] = {
    {FOR_PRODUCERS, "deadline", "2m", .source = "ProducerConfig.java: delivery.timeout.ms"},
    {FOR_PRODUCERS, "retry.timeout", "30s", .source = "ProducerConfig.java: request.timeout.ms"},
    {FOR_PRODUCERS, "retry.backoff", "100ms..1s", .source = "CommonClientConfigs.java: DEFAULT_RETRY_BACKOFF_MS"},
    {FOR_CONSUMERS, "prefetch", "500", .source = "ConsumerConfig.java: DEFAULT_MAX_POLL_RECORDS"},
    {0},
};

const struct profile *const client_profiles[] = {
    &(const struct profile){"java", "RabbitMQ's Java client", "5.35.0", .rows = java},
    &(const struct profile){"nats", "nats.go", "1.53.1", .rows = nats},
    &(const struct profile){"kafka", "Kafka's Java client", "3.8.0", .rows = kafka},
    NULL,
};
