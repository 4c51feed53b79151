/* Lists the phrases with which the report of a comparison explains why a setting makes a measure worse, such as "a
 * confirm waits for the slowest replica". The first row that matches applies. */
#include "analysis/text/setting_effects.h"

#include <glib.h>
#include <math.h>

#include "sim/scenario/yaml/path_patterns.h"
#include "sim/scenario/yaml/value.h"

enum {
    LOSS = 1 << SCORE_LOST,
    COPIES = 1 << SCORE_DUPLICATED,
    FAILURES = 1 << SCORE_FAILED,
    PUBLISH_STOPS = FAILURES | 1 << SCORE_PUBLISH_AVAILABILITY | 1 << SCORE_PUBLISH_OUTAGE,
    STOPS = PUBLISH_STOPS | 1 << SCORE_DELIVERY_AVAILABILITY | 1 << SCORE_DELIVERY_OUTAGE | 1 << SCORE_DELIVERY_STOP |
            1 << SCORE_ON_TIME,
    USUAL = 1 << SCORE_CONFIRM_MEDIAN | 1 << SCORE_END_TO_END_MEDIAN,
    LATENCY = USUAL | 1 << SCORE_CONFIRM_P99 | 1 << SCORE_END_TO_END_P99 | 1 << SCORE_THROUGHPUT,
    WAITS = STOPS | LATENCY | 1 << SCORE_UNFINISHED,
    CONFIRMS = PUBLISH_STOPS | 1 << SCORE_CONFIRM_MEDIAN | 1 << SCORE_CONFIRM_P99,
    DELIVERY = WAITS & ~CONFIRMS,
};

enum { MORE = SEEN_END, LESS = 2 * SEEN_END }; /* than the better value */

static const struct {
    const char *path, *value; /* patterns */
    unsigned rows, needs;     /* any of the rows, and all of the needs */
    const char *words;
} effects[] = {
    {"queues.*.replication", "none", STOPS, SEEN_FAULT, "the queue depends on one node"},
    {"queues.*.replication", "active", COPIES, 0, "every replica delivers each message"},
    {"queues.*.replication", "passive", USUAL, 0, "the leader passes each message on to its followers"},
    {"queues.*.replication", "passive", STOPS, SEEN_FAILOVER, "clients must wait for a new leader"},
    {"queues.*.replication", "quorum", USUAL, 0, "a majority stores each message before its confirm and delivery"},
    {"queues.*.replication", "quorum", DELIVERY, SEEN_BACKLOG,
     "each delivery waits for a majority, so the consumers fall behind"},
    {"queues.*.replication", "quorum", STOPS, SEEN_FAILOVER, "clients must wait for a new leader"},
    {"queues.*.confirm-after", "primary", LOSS, 0, "a confirm waits for no follower"},
    {"queues.*.confirm-after", "one", LOSS, 0, "a confirm waits only for the fastest copy"},
    {"queues.*.confirm-after", "majority", CONFIRMS, 0, "a confirm waits for most replicas"},
    {"queues.*.confirm-after", "all", CONFIRMS, 0, "a confirm waits for the slowest replica"},
    {"queues.*.replicas", "*", STOPS, LESS | SEEN_FAULT, "the queue tolerates fewer node failures"},
    {"queues.*.min-in-sync", "*", STOPS, MORE, "the leader rejects publishes while fewer replicas are in sync"},
    {"queues.*.ship*", "*", LOSS | COPIES, MORE, "followers get a message up to that much later"},
    {"queues.*.write-to", "first", LOSS, 0, "each message is on only one replica"},
    {"cluster.standby.delay", "*", LOSS, MORE, "a failover gives up the messages of that time"},
    {"cluster.standby.offsets", "*", COPIES, MORE, "a failover repeats the work of up to that time"},
    {"cluster.standby.promote-after", "*", STOPS, MORE | SEEN_FAULT,
     "the standby waits that long before it takes over"},
    {"queues.*.fall-back-after", "*", CONFIRMS, MORE | SEEN_FAULT,
     "confirms wait for a silent follower at most that long"},
    {"queues.*.lag-timeout", "*", WAITS, MORE, "a follower that lags counts as in sync for that long"},
    {"queues.*.fsync", "each", LATENCY, 0, "each confirm waits for the disk"},
    {"queues.*.fsync", "never", LOSS, 0, "no confirm waits for the disk"},
    {"queues.*.fsync", "*group*", USUAL, 0, "a confirm waits for the next common fsync"},
    {"queues.*.fsync.group", "*", LATENCY, MORE, "a confirm waits up to that long for a common fsync"},
    {"queues.*.election.kind", "clean", STOPS, SEEN_FAULT, "the queue waits for a replica that was in sync"},
    {"queues.*.election.kind", "unclean", LOSS, 0, "a replica that lacks messages can lead"},
    {"queues.*.election.on-*", "*", STOPS, MORE | SEEN_FAILOVER,
     "a follower waits that long before it stands for election"},
    {"queues.*.election.timeout", "*", STOPS, MORE | SEEN_FAILOVER,
     "followers replace a leader that is silent for that long"},
    {"queues.*.dispatch", "round-robin", DELIVERY, 0, "a slow consumer gets its turn until its prefetch is full"},
    {"queues.*.dispatch", "random", DELIVERY, 0, "a busy consumer is chosen as often as an idle one"},
    {"queues.*.dispatch", "consistent-hash", DELIVERY, 0, "all messages of a producer go to one consumer"},
    {"queues.*.single-active-consumer", "true", DELIVERY, 0, "only one consumer works at a time"},
    {"queues.*.partitions", "*", DELIVERY, LESS, "each partition feeds only one consumer of a group"},
    {"queues.*.max-*", "*", DELIVERY, MORE, "a longer backlog can build up"},
    {"queues.*.overflow", "drop-head", LOSS, 0, "a full queue drops its oldest message"},
    {"queues.*.overflow", "reject*", STOPS, 0, "a full queue rejects new messages"},
    {"queues.*.consumer-timeout", "*", COPIES, LESS, "a message without an ack is delivered again after that time"},
    {"queues.*.delivery-limit", "*", LOSS, LESS, "a message that returns more often is removed"},
    {"queues.*.unavailable", "reject", STOPS, 0, "publishes are rejected while the queue has no leader"},
    {"*.ttl", "*", LOSS, LESS, "a message that has waited that long is removed"},
    {"cluster.nodes", "*", STOPS, LESS | SEEN_FAULT, "fewer node failures break the majority"},
    {"cluster.boot-time", "*", STOPS, MORE, "a restarted node serves only after that time"},
    {"cluster.cpu", "*", WAITS, MORE, "a node spends that time on each message, while the others wait"},
    {"cluster.memory", "*", CONFIRMS, LESS, "all producers are blocked while the messages of a node take more"},
    {"cluster.disk.fsync", "*", WAITS, MORE,
     "a message that must be on disk waits for the running fsync, and then for its own"},
    {"cluster.disk.bandwidth", "*", WAITS, LESS, "writes queue up when they exceed this rate"},
    {"cluster.partition-handling", "pause-minority", COPIES, SEEN_FAULT,
     "a cut-off leader stops without confirming what it has delivered"},
    {"cluster.partition-handling", "pause-minority", STOPS, SEEN_FAULT, "a node without a majority stops serving"},
    {"cluster.partition-handling", "ignore", LOSS, SEEN_FAULT, "a cut-off leader goes on confirming alone"},
    {"cluster.routing", "redirect", STOPS, 0, "clients must connect to the leader itself"},
    {"cluster.routing", "forward", USUAL, 0, "any node passes messages on to the leader"},
    {"cluster.*detector*.kind", "heartbeat", STOPS, SEEN_FAILOVER,
     "only a silence of whole timeouts counts as a failure"},
    {"cluster.*detector*.kind", "phi", COPIES | STOPS, SEEN_DEPOSED, "an unusually late heartbeat counts as a failure"},
    {"cluster.*detector*.kind", "freshness", COPIES | STOPS, SEEN_DEPOSED,
     "a heartbeat that is late by 'alpha' counts as a failure"},
    {"cluster.*detector*.kind", "monitor", STOPS, SEEN_FAILOVER, "a failure is noticed only at the next poll"},
    {"cluster.detector.timeout", "*", STOPS, MORE | SEEN_FAULT, "a failed node is noticed later"},
    {"cluster.client-detector.timeout", "*", WAITS, MORE | SEEN_FAULT, "a dead connection takes longer to detect"},
    {"*.heartbeat-timeout", "*", WAITS, MORE | SEEN_FAULT, "a dead connection takes longer to detect"},
    {"network.between-zones*", "*", WAITS, MORE, "each hop between zones takes that long"},
    {"network.latency", "*", WAITS, MORE, "each hop of a message, a copy or an ack takes that long"},
    {"network.bandwidth", "*", WAITS, LESS, "frames queue up on a link when they exceed this rate"},
    {"network.loss", "*", WAITS, MORE, "a lost packet holds up its connection until TCP sends it again"},
    {"*.retry.backoff", "*", STOPS, MORE,
     "a client waits that long before it connects again, even if the broker is back"},
    {"*.connect-timeout", "*", STOPS, MORE | SEEN_FAULT, "clients try a silent node that long"},
    {"*.client", "*", STOPS, SEEN_FAULT, "each library has its own timeouts, and its own wait before it reconnects"},
    {"*.connect", "only *", STOPS, 0, "the client tries no other node"},
    {"producers.*.retry.timeout", "*", CONFIRMS, MORE | SEEN_FAULT,
     "a producer waits that long for a confirm, then reconnects and sends again"},
    {"producers.*.retry.attempts", "*", FAILURES, LESS, "a producer gives up after that many attempts"},
    {"producers.*.deadline", "*", FAILURES, LESS, "a producer gives up a message that it cannot send in that time"},
    {"producers.*in-flight", "*", LATENCY, LESS, "with that many unconfirmed messages, the next waits for a confirm"},
    {"producers.*.batch*", "*", LATENCY, MORE, "a message waits in the producer until its batch is sent"},
    {"producers.*.idempotent", "false", COPIES, 0, "the queue stores a repeated publish again"},
    {"producers.*.confirms", "true", COPIES, 0, "a producer sends each unconfirmed message again"},
    {"producers.*.persistent", "true", LATENCY, 0, "the messages are written to disk"},
    {"producers.*.acks", "all", CONFIRMS, 0, "a confirm waits for the slowest replica in sync"},
    {"producers.*.size", "*", LATENCY, MORE, "larger messages take longer on links and disks"},
    {"producers.*.rate", "*", LATENCY, MORE, "more messages compete for the same nodes and consumers"},
    {"producers.*.count", "*", LATENCY, MORE, "each producer adds to the load"},
    {"consumers.*.count", "*", DELIVERY, LESS, "messages wait while no consumer is free"},
    {"consumers.*.service", "*", DELIVERY, MORE, "a consumer works that long on a message, while the next ones wait"},
    {"consumers.*.prefetch", "1", DELIVERY & ~STOPS, 0,
     "a consumer gets the next message only when its ack has reached the broker"},
    {"consumers.*.prefetch", "*", DELIVERY, MORE, "more messages wait at a consumer that is busy or has stopped"},
    {"consumers.*.ack", "auto", LOSS, 0, "the broker sends each message at once, and forgets it"},
    {"consumers.*.ack", "manual", COPIES, 0, "a message without its ack is delivered again"},
    {"consumers.*.ack-every", "*", COPIES, MORE, "up to that many processed messages still lack their ack"},
    {"consumers.*.dedupe*", "*", COPIES, LESS, "a consumer skips only the copies of messages that it remembers"},
    {"consumers.*.after-disconnect", "continue", COPIES, 0,
     "a consumer processes messages that the broker has taken back"},
    {"consumers.*.commit*", "*", COPIES, MORE, "messages since the last commit are read again"},
    {"consumers.*.session-timeout", "*", DELIVERY, MORE | SEEN_FAULT,
     "a silent consumer keeps its partitions for that long"},
    {"faults.*.restart", "*", WAITS, MORE, "the process stays down for that long"},
    {"faults.*.for", "*", WAITS, MORE, "the fault lasts that long"},
    {"faults.*.power-off", "?*", STOPS, 0, "a dead machine is silent, so only a timeout reveals it"},
    {"faults.*.pause", "?*", STOPS, 0, "a paused process is silent, so only a timeout reveals it"},
};

double setting_excess(const char *value, const char *other)
{
    const char *texts[] = {value, other};
    char *units[2];
    double numbers[2];
    int64_t times_ns[2];
    bool times = true;
    if (g_ascii_isdigit(*value) && (g_str_equal(other, "unlimited") || g_str_equal(other, "never")))
        return -INFINITY;
    for (int i = 0; i < 2; i++) {
        const char *number = texts[i] + strcspn(texts[i], G_CSET_DIGITS);
        number = strstr(number, "..") != NULL ? strstr(number, "..") + strlen("..") : number;
        if (*number == '\0' || strpbrk(texts[i], "{[") != NULL)
            return NAN;
        g_autofree char *word = g_strndup(number, strcspn(number, " ,)"));
        g_autofree char *problem = value_duration(word, &times_ns[i]);
        times &= problem == NULL;
        numbers[i] = g_ascii_strtod(number, &units[i]);
    }
    if (times)
        return (double)(times_ns[0] - times_ns[1]);
    return g_str_equal(units[0], units[1]) ? numbers[0] - numbers[1] : NAN;
}

const char *setting_effect(const char *path, const char *value, const char *better, enum score_id row, unsigned seen)
{
    bool off = g_str_equal(value, "0") || g_str_equal(better, "0"); /* can mean "no limit" */
    double more = off ? NAN : setting_excess(value, better);
    seen |= (more > 0 ? MORE : 0U) | (more < 0 ? LESS : 0U);
    g_autofree char *unnamed = path_without_name(path);
    for (size_t i = 0; i < G_N_ELEMENTS(effects); i++)
        if (((uint64_t)effects[i].rows >> row & 1) != 0 && (effects[i].needs & ~seen) == 0 &&
            g_pattern_match_simple(effects[i].path, unnamed) && g_pattern_match_simple(effects[i].value, value))
            return effects[i].words;
    return NULL;
}
