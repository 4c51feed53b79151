/* Defines the templates (themes) of the random scenarios that `crashq hunt --swarm` gives to the model checker. Each
 * node, client and message multiplies the states, so the scenarios are small. Their faults come from the bounds under
 * `check`, which allow only some kinds each: the checker then reaches executions with several faults. */
#include "commands/lab/search/swarm/generator.h"

const struct theme_range check_ranges[] = {
    {IN_SCENARIO, "check", "{}"},
    {IN_CLUSTER, "memory", "-"}, /* a few messages raise no alarm, but its timer would multiply the states */
    {IN_DISK, "capacity", "-"},
    {IN_SCENARIO, "queues", "1"},
    {IN_SCENARIO, "exchanges", "0"},
    {IN_SCENARIO, "producers", "1"},
    {IN_SCENARIO, "consumers", "0|2*1"},
    {IN_CLUSTER, "nodes", "2|6*3"},
    {IN_CLUSTER, "controllers", "-"},
    {IN_CONSUMER, "autoscale", "-"}, /* the model checker rejects it */
    {0},
};

static const struct theme_range passive[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_QUEUE, "replication", "passive"},
    {IN_QUEUE, "replicas", "-|2"},
    {0},
};

/* Default settings, one message, and only connections that break: the search then reaches a third fault. */
static const struct theme_range resets[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "consumers", "4*0|1"},
    {IN_CLUSTER, "nodes", "3"},
    {IN_CLUSTER, "*", "-"},
    {IN_QUEUE, "replication", "4*passive|quorum"},
    {IN_QUEUE, "replicas", "-|2*2"},
    {IN_QUEUE, "confirm-after", "2*-|one"},
    {IN_QUEUE, "*", "-"},
    {IN_PRODUCER, "connect", "4*-|<node>"},
    {IN_PRODUCER, "batch", "-"},
    {IN_CHECK, "messages", "1"},
    {IN_CHECK, "kills", "0"},
    {IN_CHECK, "power-offs", "0"},
    {IN_CHECK, "suspicions", "0"},
    {IN_CHECK, "from", "-|boot"},
    {IN_CHECK, "reconnects", "0|1"},
    {IN_CHECK, "states", "<300000..800000>"},
    {IN_CHECK, "*", "-"},
    {0},
};

/* Kafka's rules. Without an fsync, the queue promises durability only if one node crashes at most. */
static const struct theme_range fenced[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_CLUSTER, "nodes", "2"},
    {IN_CLUSTER, "fencing", "true"},
    {IN_CLUSTER, "controllers", "1"},
    {IN_CLUSTER, "serial-requests", "-|true"},
    {IN_CLUSTER, "*", "-"},
    {IN_QUEUE, "replication", "passive"},
    {IN_QUEUE, "min-in-sync", "-|2*2"},
    {IN_QUEUE, "deliver-after", "-|all"},
    {IN_QUEUE, "lag-timeout", "-|30s"},
    {IN_QUEUE, "fsync", "-|never"},
    {IN_QUEUE, "election", "{}"},
    {IN_QUEUE, "*", "-"},
    {IN_ELECTION, "eligible", "true"},
    {IN_PRODUCER, "idempotent", "-|2*auto"},
    {IN_RETRY, "errors", "retriable"},
    {IN_CHECK, "kills", "-|2*0"},
    {IN_CHECK, "power-offs", "-|2*1"},
    {0},
};

/* Only kills, so that the search reaches a broker that boots while the controller is down. */
static const struct theme_range boots[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "consumers", "0"},
    {IN_CLUSTER, "nodes", "2"},
    {IN_CLUSTER, "fencing", "true"},
    {IN_CLUSTER, "controllers", "1"},
    {IN_CLUSTER, "*", "-"},
    {IN_QUEUE, "replication", "passive"},
    {IN_QUEUE, "min-in-sync", "-|2"},
    {IN_QUEUE, "*", "-"},
    {IN_CHECK, "messages", "1"},
    {IN_CHECK, "kills", "2"},
    {IN_CHECK, "faults", "2"},
    {IN_CHECK, "power-offs", "0"},
    {IN_CHECK, "suspicions", "0"},
    {IN_CHECK, "states", "<100000..300000>"},
    {IN_CHECK, "*", "-"},
    {0},
};

static const struct theme_range quorum[] = {
    {IN_SCENARIO, "model", "4*-|journal"},
    {IN_CLUSTER, "nodes", "3"},
    {IN_QUEUE, "replication", "quorum"},
    {0},
};

static const struct theme_range active[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_QUEUE, "replication", "active"},
    {IN_QUEUE, "confirm-after", "all|one|majority"},
    {IN_DEDUPE, "shared", "false"}, /* a check cannot explore the default store */
    {IN_QUEUE, "max-length", "-|1"},
    {IN_QUEUE, "overflow", "-|3*reject"},
    {0},
};

/* Without replicas, there is room for more queues and clients. */
static const struct theme_range single[] = {
    {IN_SCENARIO, "model", "-"},         {IN_SCENARIO, "queues", "2*1|2"},
    {IN_SCENARIO, "exchanges", "3*0|1"}, {IN_SCENARIO, "bindings", "<1..3>"},
    {IN_SCENARIO, "producers", "2*1|2"}, {IN_SCENARIO, "consumers", "1|2"},
    {IN_CLUSTER, "nodes", "2*1|2"},      {IN_QUEUE, "replication", "-"},
    {IN_CHECK, "messages", "1|2*-|2*3"}, {0},
};

/* A log with its group. Time-outs end sessions and polls, and let retention act. */
static const struct theme_range grouped[] = {
    {IN_SCENARIO, "model", "-"},          {IN_SCENARIO, "consumers", "2*1|2"},
    {IN_CLUSTER, "nodes", "2*1|2"},       {IN_QUEUE, "kind", "log"},
    {IN_QUEUE, "replication", "passive"}, {IN_QUEUE, "partitions", "2*-|2"},
    {IN_CHECK, "timeouts", "-|2*1"},      {0},
};

const struct theme check_themes[] = {
    {.weight = 5, .ranges = passive}, {.weight = 2, .ranges = resets}, {.weight = 3, .ranges = quorum},
    {.weight = 1, .ranges = active},  {.weight = 2, .ranges = single}, {.weight = 2, .ranges = fenced},
    {.weight = 2, .ranges = grouped}, {.weight = 1, .ranges = boots},  {0},
};
