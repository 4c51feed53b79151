/* The table of scale_rules.h. Partitions, workers and slots become fewer. The nodes stay, so their work per message is
 * stretched, and their bandwidths and capacities shrink. Timeouts, faults and the size of a message never change. */
#include "sim/scenario/keys/scale_rules.h"

#include <string.h>

#include <glib.h>

#define DETECTOR "kind timeout misses interval window threshold min-deviation acceptable-pause alpha poll"
#define ACCESS "client connect zone connect-timeout tcp-timeout heartbeat-timers heartbeat-timeout"
#define BACKOFF "backoff jitter order wait"
#define JOINS_QUEUES "it joins queues, so none of the identical queues can be left out"
#define ACTS_ON_BOTH "it acts both on parts that stay and on parts that become fewer"
#define SLOW_REPAIR "TCP repairs a loss more slowly on a link with fewer packets"

/* clang-format off */
static const struct scale_rule rules[] = {
    {IN_SCENARIO, "schema name description profile seed duration warm-up delivery-warm-up load-offset load-ends drain "
                  "measures cluster network queues dependencies producers consumers faults", .action = SCALE_KEEP},
    {IN_SCENARIO, "scale expect check broker program figures variants vary keep fault-sets generated",
     .action = SCALE_KEEP_ALL},
    {IN_SCENARIO, "exchanges bindings", SCALE_REJECT, IF_FEWER_QUEUES, .reason = JOINS_QUEUES},
    {IN_SCENARIO, "model model-settings", SCALE_REJECT, .reason = "only the broker consists of identical parts"},
    {IN_SCENARIO, "horizon", SCALE_REJECT, .reason = "its estimates count rare losses, which a part can miss"},
    {IN_DRAIN, "for heal", .action = SCALE_KEEP},
    {IN_MEASURES, "window threshold deadline min-outage", .action = SCALE_KEEP},

    {IN_CLUSTER, "nodes zones standby boot-time disk detector client-detector balancer alarm-check fencing controllers "
                 "offset-replicas offset-min-in-sync replica-timeout stop-keeps-session elect-last-fenced "
                 "session-checks controller-failover handover-lag serial-requests partition-handling minority routing "
                 "keep-clients first-publish-blocks tcp-ack-delay tcp notice-kills placement verify sizes",
     .action = SCALE_KEEP},
    {IN_CLUSTER, "cpu connect", .action = SCALE_STRETCH},
    {IN_CLUSTER, "memory disk-free-limit", .action = SCALE_DIVIDE},
    {IN_DISK, "fsync", .action = SCALE_KEEP}, /* all waiting messages share one */
    {IN_DISK, "append", .action = SCALE_STRETCH},
    {IN_DISK, "capacity bandwidth", .action = SCALE_DIVIDE},
    {IN_SIZES, "fetch step-work", .action = SCALE_KEEP},
    {IN_SIZES, "log-slack", SCALE_DIVIDE, .unset = SCALE_DEFAULT_INERT},
    {IN_SIZES, "dead-letters", SCALE_DIVIDE, IF_SMALLER_QUEUES, .unset = SCALE_DEFAULT_DOUBTED},
    {IN_SIZES, "forwarded", SCALE_DIVIDE, IF_SLOWER_PRODUCERS, .unset = SCALE_DEFAULT_INERT},
    {IN_SIZES, "operations window", SCALE_REJECT, .reason = ACTS_ON_BOTH, .unset = SCALE_DEFAULT_DOUBTED},
    {IN_SIZES, "step-gap raft-window", SCALE_REJECT, .reason = ACTS_ON_BOTH, .unset = SCALE_DEFAULT_INERT},
    {IN_DETECTOR, DETECTOR " mistake-rate margin action", .action = SCALE_KEEP},
    {IN_CLIENT_DETECTOR, DETECTOR, .action = SCALE_KEEP},
    {IN_BALANCER, "probe interval fall rise on-down", .action = SCALE_KEEP},
    {IN_STANDBY, "zone delay offsets promote-after", .action = SCALE_KEEP},
    {IN_NETWORK, "latency between-zones", .action = SCALE_KEEP},
    {IN_NETWORK, "bandwidth", .action = SCALE_DIVIDE},
    {IN_NETWORK, "loss", SCALE_REJECT, .reason = SLOW_REPAIR},

    {IN_QUEUE, "kind retention replication replicas confirm-after fall-back-after ship election recovery catch-up "
               "min-in-sync deliver-after failover ring rejoin unavailable refuse-when call-timeout durable fsync "
               "fsync-for fsync-below ack-buffer missed-deliveries dispatch consumer-type delivery-limit lag-timeout "
               "counted-requeues ttl overflow consumer-timeout on-timeout timeout-check counted-timeouts "
               "counted-lost-nodes disconnected-timeout priorities memory-per-message", .action = SCALE_KEEP},
    {IN_QUEUE, "zone nodes write-to", .action = SCALE_KEEP},
    {IN_QUEUE, "partitions", SCALE_PARTS, .conditions = IF_SMALLER_QUEUES | IF_LOG},
    {IN_QUEUE, "max-length max-bytes", SCALE_DIVIDE, .conditions = IF_SMALLER_QUEUES | IF_NO_LOG},
    {IN_QUEUE, "dead-letter", SCALE_REJECT, IF_FEWER_QUEUES, .reason = JOINS_QUEUES},
    {IN_QUEUE, "single-active-consumer", SCALE_REJECT, IF_SMALLER_QUEUES, .reason = "one worker does all the work"},
    {IN_RETENTION, "time size segment-time segment-size check", .action = SCALE_KEEP},
    {IN_FSYNC, "group background", .action = SCALE_KEEP},
    {IN_ACK_BUFFER, "idle when-empty interval", .action = SCALE_KEEP},
    {IN_ACK_BUFFER, "size", SCALE_DIVIDE, .conditions = IF_SMALLER_QUEUES},
    {IN_SHIP, "every delay", .action = SCALE_KEEP},
    {IN_ELECTION, "eligible on-suspect on-disconnect timeout on-refusal kind pre-vote votes repeat consumers",
     .action = SCALE_KEEP},
    {IN_DEAD_LETTER, "queue exchange routing-key strategy resend-after", .action = SCALE_KEEP},
    {IN_EXCHANGE, "type alternate", .action = SCALE_KEEP},
    {IN_BINDING, "exchange queue to-exchange routing-key arguments", .action = SCALE_KEEP},

    {IN_PRODUCER, ACCESS " queue exchange rate-unit rate-column size priority ttl headers bodies body content-type "
                  "confirms acks idempotent mandatory persistent deadline job retry batch", .action = SCALE_KEEP},
    {IN_PRODUCER, "count", SCALE_PARTS, .conditions = IF_FEWER_PRODUCERS},
    {IN_PRODUCER, "rate messages max-in-flight", SCALE_DIVIDE, .conditions = IF_SLOWER_PRODUCERS},
    {IN_PRODUCER, "every", SCALE_STRETCH, .conditions = IF_SLOWER_PRODUCERS},
    {IN_PRODUCER, "socket-buffer", SCALE_DIVIDE, .conditions = IF_SLOWER_PRODUCERS | IF_NO_LOG},
    {IN_PRODUCER, "keys", SCALE_DIVIDE, .conditions = IF_SMALLER_QUEUES},
    {IN_PRODUCER, "routing-key", SCALE_REJECT, IF_FEWER_QUEUES, .reason = JOINS_QUEUES},
    {IN_PRODUCER, "arrivals", SCALE_REJECT, IF_SLOWER_PRODUCERS, .reason = "a file cannot be thinned out"},
    {IN_PRODUCER, "closed-loop", SCALE_REJECT, .reason = "its rate follows the latency of the nodes, which changes"},
    {IN_RETRY, BACKOFF " check ack-timeout lookup reconnect errors timeout attempts", .action = SCALE_KEEP},
    {IN_BATCH, "linger size", .action = SCALE_KEEP},
    {IN_JOB, "service calls call-time", .action = SCALE_KEEP},

    {IN_CONSUMER, ACCESS " queue prefetch service calls job-timeout job-retry ack publisher ack-every dedupe reject "
                  "double-ack after-disconnect after-cancel lost-prefetch heartbeats retry group commit "
                  "commit-interval commit-by session-timeout heartbeat-interval poll-timeout poll-records offset-reset "
                  "new-group truncation recovery assignment weight priority", .action = SCALE_KEEP},
    {IN_CONSUMER, "count", SCALE_PARTS, .conditions = IF_SMALLER_QUEUES},
    {IN_CONSUMER, "publish-to", SCALE_REJECT, IF_FEWER_QUEUES, .reason = JOINS_QUEUES},
    {IN_CONSUMER, "autoscale", SCALE_REJECT, .reason = "a smaller group grows in other steps"},
    {IN_RECONNECT, BACKOFF, .action = SCALE_KEEP},
    {IN_DEDUPE, "window shared latency claim-timeout", .action = SCALE_KEEP},
    {IN_REJECT, "probability requeue method poison-every", .action = SCALE_KEEP},
    {IN_JOB_RETRY, "attempts backoff jitter wait-in", .action = SCALE_KEEP},
    {IN_DEPENDENCY, "service max-wait", .action = SCALE_KEEP},
    {IN_DEPENDENCY, "concurrency", .action = SCALE_PARTS},
    {IN_DEPENDENCY, "max-length", .action = SCALE_DIVIDE},
    {IN_DEPENDENCY, "rate-limit burst", SCALE_REJECT, .reason = "a smaller burst runs out more often",
     .unset = SCALE_DEFAULT_INERT},

    {IN_FAULT, "name at every when after from until for restart alarm chaos clock-drift clock-jump by corrupt damage "
               "record file cut degrade latency disconnect seen-by disk-error fails failures full-disk isolate kill "
               "disk in-flight overload factor partition pause power-off rolling-restart how gap wait slow-cpu "
               "slow-disk stall stop grace overlap unbind delay of promote force", .action = SCALE_KEEP},
    {IN_FAULT, "loss packet-loss", SCALE_REJECT, .reason = SLOW_REPAIR},
    {IN_WHEN, "event of times", .action = SCALE_KEEP},
    {IN_WHEN, "nth", SCALE_REJECT, .reason = "a smaller system reaches this number of events at another time"},
    {IN_FAILURES, "of mtbf mttr kind wipe together", .action = SCALE_KEEP},
    {IN_CHAOS, "rate duration quiet keep-majority swarm", .action = SCALE_KEEP},
    {IN_CHAOS, "weights", .action = SCALE_KEEP_ALL},
};
/* clang-format on */

static bool names_include(const char *names, const char *name)
{
    size_t length = strlen(name);
    for (const char *at = names; (at = strstr(at, name)) != NULL; at++)
        if ((at == names || at[-1] == ' ') && (at[length] == '\0' || at[length] == ' '))
            return true;
    return false;
}

const struct scale_rule *scale_rule_find(enum key_place place, const char *name)
{
    for (const struct scale_rule *rule = rules; rule < rules + G_N_ELEMENTS(rules); rule++)
        if (rule->place == place && names_include(rule->names, name))
            return rule;
    return NULL;
}
