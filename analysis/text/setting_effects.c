/* The table of the ways in which settings act. The first row that matches applies. */
#include "analysis/text/setting_effects.h"

#include <glib.h>

enum {
    COPIES = 1 << SCORE_DUPLICATED,
    STOPS = 1 << SCORE_FAILED | 1 << SCORE_PUBLISH_AVAILABILITY | 1 << SCORE_DELIVERY_AVAILABILITY |
            1 << SCORE_PUBLISH_OUTAGE | 1 << SCORE_DELIVERY_OUTAGE,
    USUAL = 1 << SCORE_CONFIRM_MEDIAN | 1 << SCORE_END_TO_END_MEDIAN,
    LATENCY = USUAL | 1 << SCORE_CONFIRM_P99 | 1 << SCORE_END_TO_END_P99 | 1 << SCORE_THROUGHPUT,
    ANY = (1 << SCORE_FRAMES) - 1, /* all but the cost */
};

static const struct {
    const char *path, *value; /* patterns */
    unsigned rows;
    const char *words;
} effects[] = {
    {"queues.*.replication", "none", ANY, "the queue depends on one node, and makes no copies"},
    {"queues.*.replication", "active", COPIES, "every replica delivers each message"},
    {"queues.*.replication", "active", USUAL, "producers send to all replicas directly"},
    {"queues.*.replication", "active", ANY, "clients use all replicas"},
    {"queues.*.replication", "passive", USUAL, "the leader passes each message on to its followers"},
    {"queues.*.replication", "passive", STOPS, "clients need a leader"},
    {"queues.*.replication", "quorum", USUAL, "a majority stores each message before its confirm and delivery"},
    {"queues.*.replication", "quorum", STOPS, "the queue serves whenever a majority has a leader"},
    {"queues.*.confirm-after", "primary", ANY, "a confirm waits for no follower"},
    {"queues.*.confirm-after", "one", ANY, "a confirm waits only for the fastest copy"},
    {"queues.*.confirm-after", "majority", ANY, "a confirm waits for most replicas"},
    {"queues.*.confirm-after", "all", ANY, "a confirm waits for the slowest replica, until that counts as failed"},
    {"queues.*.replicas", "*", STOPS, "the number of replicas sets how many failed nodes the queue can spare"},
    {"queues.*.min-in-sync", "*", ANY, "the leader rejects publishes while fewer replicas are in sync"},
    {"queues.*.ship*", "*", ANY, "followers get a message up to that much later"},
    {"queues.*.fall-back-after", "*", ANY, "confirms wait for a silent follower at most that long"},
    {"queues.*.lag-timeout", "*", ANY, "a follower that lags counts as in sync for that long"},
    {"queues.*.fsync", "each", ANY, "each confirm waits for the disk"},
    {"queues.*.fsync", "never", ANY, "no confirm waits for the disk"},
    {"queues.*.fsync", "*group*", ANY, "a confirm waits for the next common fsync"},
    {"queues.*.fsync.group", "*", ANY, "a confirm waits up to that long for a common fsync"},
    {"queues.*.election.kind", "clean", ANY, "the queue waits for a replica that was in sync"},
    {"queues.*.election.kind", "unclean", ANY, "a replica that lacks messages can lead"},
    {"queues.*.election.on-*", "*", ANY, "a follower waits that long before it stands for election"},
    {"queues.*.election.timeout", "*", ANY, "followers replace a leader that is silent for that long"},
    {"queues.*.dispatch", "round-robin", ANY, "a slow consumer gets its turn until its prefetch is full"},
    {"queues.*.dispatch", "random", ANY, "a busy consumer is chosen as often as an idle one"},
    {"queues.*.dispatch", "least-loaded", ANY, "messages avoid a busy consumer"},
    {"queues.*.dispatch", "consistent-hash", ANY, "all messages of a producer go to one consumer"},
    {"queues.*.single-active-consumer", "true", ANY, "only one consumer works at a time"},
    {"queues.*.partitions", "*", LATENCY, "each partition feeds only one consumer of a group"},
    {"queues.*.max-*", "*", ANY, "the queue holds no more than that, which also limits the wait"},
    {"queues.*.overflow", "drop-head", ANY, "a full queue drops its oldest message"},
    {"queues.*.overflow", "reject*", ANY, "a full queue rejects new messages"},
    {"queues.*.consumer-timeout", "*", ANY, "a message without an ack is delivered again after that time"},
    {"queues.*.delivery-limit", "*", ANY, "a message that returns more often is removed"},
    {"queues.*.unavailable", "reject", ANY, "publishes are rejected while the queue has no leader"},
    {"*.ttl", "*", ANY, "a message that has waited that long is removed"},
    {"cluster.nodes", "*", STOPS, "the size of the cluster sets how many nodes a majority can spare"},
    {"cluster.boot-time", "*", ANY, "a restarted node serves only after that time"},
    {"cluster.cpu", "*", ANY, "a node spends that time on each message, while the others wait"},
    {"cluster.memory", "*", ANY, "all producers are blocked while the messages of a node take more"},
    {"cluster.disk.fsync", "*", ANY,
     "a message that must be on disk waits for the running fsync, and then for its own"},
    {"cluster.disk.bandwidth", "*", ANY, "writes queue up when they exceed this rate"},
    {"cluster.partition-handling", "pause-minority", COPIES,
     "a cut-off leader stops without confirming what it has delivered"},
    {"cluster.partition-handling", "pause-minority", ANY, "a node without a majority stops serving"},
    {"cluster.partition-handling", "ignore", ANY, "a cut-off leader goes on confirming alone"},
    {"cluster.routing", "redirect", ANY, "clients must connect to the leader itself"},
    {"cluster.routing", "forward", ANY, "any node passes messages on to the leader"},
    {"cluster.*detector*.kind", "heartbeat", ANY, "only a silence of whole timeouts counts as a failure"},
    {"cluster.*detector*.kind", "phi", ANY, "an unusually late heartbeat counts as a failure"},
    {"cluster.*detector*.kind", "freshness", ANY, "a heartbeat that is late by 'alpha' counts as a failure"},
    {"cluster.*detector*.kind", "monitor", ANY, "a failure is noticed only at the next poll"},
    {"cluster.detector.*", "*", ANY,
     "a patient detector notices a dead node late, and a hasty one gives up a live node"},
    {"cluster.client-detector.*", "*", ANY,
     "clients and nodes keep a silent connection until their detector gives it up"},
    {"*.heartbeat-timeout", "*", ANY, "clients and nodes keep a silent connection until their detector gives it up"},
    {"network.latency", "*", ANY, "each hop of a message, a copy or an ack takes that long"},
    {"network.bandwidth", "*", ANY, "frames queue up on a link when they exceed this rate"},
    {"network.loss", "*", ANY, "a lost packet holds up its connection until TCP sends it again"},
    {"*.retry.backoff", "*", ANY, "a client waits that long before it connects again, even if the broker is back"},
    {"*.connect-timeout", "*", ANY, "clients try a silent node that long"},
    {"*.client", "*", STOPS, "each library has its own timeouts, and its own wait before it reconnects"},
    {"*.connect", "only *", STOPS, "the client tries no other node"},
    {"producers.*.retry.timeout", "*", ANY,
     "a producer waits that long for a confirm, then reconnects and sends again"},
    {"producers.*.retry.attempts", "*", ANY, "a producer gives a message up after that many sends"},
    {"producers.*.deadline", "*", ANY, "a producer gives up a message that it cannot send in that time"},
    {"producers.*in-flight", "*", ANY, "with that many unconfirmed messages, the next waits for a confirm"},
    {"producers.*.batch*", "*", ANY, "a message waits in the producer until its batch is sent"},
    {"producers.*.idempotent", "false", COPIES, "the queue stores a repeated publish again"},
    {"producers.*.confirms", "true", COPIES, "a producer sends each unconfirmed message again"},
    {"producers.*.persistent", "true", LATENCY, "the messages are written to disk"},
    {"producers.*.acks", "all", ANY, "a confirm waits for the slowest replica in sync"},
    {"producers.*.size", "*", LATENCY, "larger messages take longer on links and disks"},
    {"producers.*.rate", "*", LATENCY, "more messages compete for the same nodes and consumers"},
    {"producers.*.count", "*", LATENCY, "each producer adds to the load"},
    {"consumers.*.count", "*", ANY, "messages wait while no consumer is free"},
    {"consumers.*.service", "*", ANY, "a consumer works that long on a message, while the next ones wait"},
    {"consumers.*.prefetch", "1", ANY, "a consumer gets the next message only when its ack has reached the broker"},
    {"consumers.*.prefetch", "*", ANY, "a consumer holds up to that many messages, which no other can take"},
    {"consumers.*.ack", "auto", ANY, "the broker sends each message at once, and forgets it"},
    {"consumers.*.ack", "manual", ANY, "the broker keeps each message until its ack"},
    {"consumers.*.ack-every", "*", ANY, "up to that many processed messages still lack their ack"},
    {"consumers.*.dedupe*", "*", COPIES, "a consumer skips only the copies of messages that it remembers"},
    {"consumers.*.after-disconnect", "continue", COPIES,
     "a consumer processes messages that the broker has taken back"},
    {"consumers.*.commit*", "*", COPIES, "messages since the last commit are read again"},
    {"consumers.*.session-timeout", "*", ANY, "a silent consumer keeps its partitions for that long"},
    {"faults.*.restart", "*", ANY, "the process stays down for that long"},
    {"faults.*.for", "*", ANY, "the fault lasts that long"},
    {"faults.*.kill", "?*", STOPS, "a killed process closes its connections, so its peers notice at once"},
    {"faults.*.power-off", "?*", STOPS, "a dead machine is silent, so only a timeout reveals it"},
    {"faults.*.pause", "?*", STOPS, "a paused process is silent, so only a timeout reveals it"},
};

const char *setting_effect(const char *path, const char *value, enum score_id row)
{
    for (size_t i = 0; i < G_N_ELEMENTS(effects); i++)
        if ((effects[i].rows >> row & 1) != 0 && g_pattern_match_simple(effects[i].path, path) &&
            g_pattern_match_simple(effects[i].value, value))
            return effects[i].words;
    return NULL;
}
