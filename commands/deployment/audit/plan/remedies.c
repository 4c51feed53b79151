/* Defines the configuration changes (remedies) that `crashq audit` tries, such as more replicas, as rows of a table.
 * With a profile, a row applies only if the real broker has such a setting. */
#include "commands/deployment/audit/remedies.h"

#include <string.h>

#include "analysis/measures/measures.h"
#include "commands/deployment/audit/audit.h"
#include "models/base/check.h"
#include "models/base/units.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define SHORT_TIMEOUT_NS (5 * NS_PER_S)
#define LONG_DEADLINE_NS (86400 * NS_PER_S) /* Kafka's Java producer has no value for never */

static const struct scenario_queue *queue_of(const struct remedy_target *target)
{
    return &target->scenario->queues[target->queue];
}

static bool is_rabbitmq(const struct remedy_target *target)
{
    return target->scenario->profile != NULL && g_str_equal(target->scenario->profile->title, "RabbitMQ");
}

static bool is_passive(const struct remedy_target *target)
{
    return queue_of(target)->replication == REPLICATION_PASSIVE && !queue_of(target)->quorum;
}

static bool confirms_before_fsync(const struct remedy_target *target)
{
    return queue_of(target)->fsync == FSYNC_NEVER || queue_of(target)->fsync == FSYNC_BACKGROUND;
}

static bool has_few_replicas(const struct remedy_target *target)
{
    return bits_count(queue_of(target)->replicas) < 3;
}

/* In RabbitMQ, replicas come with another type of queue. The other brokers only count them. */
static bool changes_type(const struct remedy_target *target)
{
    return target->scenario->profile == NULL || is_rabbitmq(target);
}

static bool lacks_quorum(const struct remedy_target *target)
{
    bool stream = is_rabbitmq(target) && confirms_before_fsync(target);
    return changes_type(target) && (!queue_of(target)->quorum || has_few_replicas(target) || stream);
}

static bool lacks_followers(const struct remedy_target *target)
{
    return !changes_type(target) && has_few_replicas(target);
}

static bool has_few_offset_replicas(const struct remedy_target *target)
{
    const struct scenario *scenario = target->scenario;
    return queue_of(target)->is_log && scenario_brokers(scenario) >= 3 && scenario->offset_replicas < 3;
}

static void set_add(GPtrArray *sets, const char *section, const char *name, const char *setting)
{
    g_autofree char *path = measures_subject(section, name);
    g_ptr_array_add(sets, g_strconcat(path, ".", setting, NULL));
}

/* Adds the further settings that new replicas need. Each is a separate change, so that the plan lists it. */
static void implied_sets(const struct remedy_target *target, GPtrArray *sets)
{
    const struct scenario_queue *queue = queue_of(target);
    if (is_rabbitmq(target) && !queue->durable)
        set_add(sets, "queues", queue->name, "durable=true");
    if (is_rabbitmq(target) && queue->quorum && has_few_replicas(target))
        set_add(sets, "queues", queue->name, "replicas=3");
    if (queue->is_log && scenario_brokers(target->scenario) < 3)
        g_ptr_array_add(sets, g_strdup("cluster.offset-replicas=3"));
    /* The scenario of a topic with one replica does not show its elections and its min.insync.replicas. */
    if (target->scenario->profile == NULL || !g_str_equal(target->scenario->profile->title, "Kafka") ||
        queue->replication == REPLICATION_PASSIVE)
        return;
    set_add(sets, "queues", queue->name, "election.kind=clean");
    set_add(sets, "queues", queue->name, "min-in-sync=2");
}

static void replication_sets(const struct remedy_target *target, GPtrArray *sets)
{
    const struct tree_node *own = tree_get(tree_get(target->tree, "queues"), queue_of(target)->name);
    struct tree_node *queue = own->kind == TREE_MAP ? tree_copy(own) : edit_value("{}");
    edit_remove(queue, "replicas");
    if (scenario_brokers(target->scenario) > 3) /* the default is all nodes */
        tree_put(queue, "replicas", edit_value("3"));
    if (changes_type(target)) {
        edit_remove(queue, "confirm-after ship election recovery catch-up min-in-sync unavailable durable fsync");
        edit_remove(queue, "fsync-for fsync-below ack-buffer fall-back-after deliver-after failover");
    }
    if (is_rabbitmq(target)) /* its quorum queues have their own */
        edit_remove(queue, "priorities");
    if (changes_type(target) && queue_of(target)->rules.overflow == OVERFLOW_REJECT_DEAD_LETTER)
        tree_put(queue, "overflow", edit_value("reject"));
    bool has_quorum = profile_has_design(target->scenario->profile, DESIGN_QUORUM);
    tree_put(queue, "replication", edit_value("%s", has_quorum ? "quorum" : "passive"));
    g_autofree char *path = measures_subject("queues", queue_of(target)->name), *value = tree_inline(queue);
    if (scenario_brokers(target->scenario) < 3)
        g_ptr_array_add(sets, g_strdup("cluster.nodes=3"));
    g_ptr_array_add(sets, g_strconcat(path, "=", value, NULL));
    implied_sets(target, sets);
    tree_free(queue);
}

static bool lacks_all_confirms(const struct remedy_target *target)
{
    return is_passive(target) && queue_of(target)->confirm_after != CONFIRM_AFTER_ALL;
}

static bool lacks_second_copy(const struct remedy_target *target)
{
    return is_passive(target) && !has_few_replicas(target) && queue_of(target)->min_in_sync < 2;
}

static bool needs_all_replicas(const struct remedy_target *target)
{
    return is_passive(target) && !has_few_replicas(target) &&
           queue_of(target)->min_in_sync >= (unsigned)bits_count(queue_of(target)->replicas);
}

static void spare_sets(const struct remedy_target *target, GPtrArray *sets)
{
    g_autofree char *setting = g_strdup_printf("min-in-sync=%u", bits_count(queue_of(target)->replicas) - 1);
    set_add(sets, "queues", queue_of(target)->name, setting);
}

static bool elects_any(const struct remedy_target *target)
{
    return is_passive(target) && queue_of(target)->unclean;
}

static bool lacks_catch_up(const struct remedy_target *target)
{
    return is_passive(target) && !queue_of(target)->catch_up;
}

static bool lacks_pause(const struct remedy_target *target)
{
    const struct scenario *scenario = target->scenario;
    return (is_passive(target) || (scenario->stops_minority && scenario->node_count > 2)) &&
           scenario->partition_handling == PARTITION_IGNORE;
}

static bool lacks_durability(const struct remedy_target *target)
{
    return !queue_of(target)->durable || queue_of(target)->in_memory;
}

static bool lacks_buffer(const struct remedy_target *target)
{
    return queue_of(target)->unavailable != UNAVAILABLE_BUFFER;
}

static bool lacks_deliveries(const struct remedy_target *target)
{
    return queue_of(target)->delivery_limit > 0 && queue_of(target)->delivery_limit < 20;
}

static bool has_ttl(const struct remedy_target *target)
{
    return queue_of(target)->rules.has_ttl;
}

static bool has_limit(const struct remedy_target *target)
{
    return queue_of(target)->rules.has_max_length || queue_of(target)->rules.has_max_bytes;
}

static bool falls_back(const struct remedy_target *target)
{
    return queue_of(target)->fall_back_ns > 0;
}

static bool sends_letters_once(const struct remedy_target *target)
{
    return queue_of(target)->rules.dead_letters == DEAD_LETTERS_AT_MOST_ONCE;
}

static void limit_sets(const struct remedy_target *target, GPtrArray *sets)
{
    if (queue_of(target)->rules.has_max_length)
        set_add(sets, "queues", queue_of(target)->name, "max-length=unlimited");
    if (queue_of(target)->rules.has_max_bytes)
        set_add(sets, "queues", queue_of(target)->name, "max-bytes=unlimited");
}

/* RabbitMQ demands this overflow even without a limit. */
static void letter_sets(const struct remedy_target *target, GPtrArray *sets)
{
    set_add(sets, "queues", queue_of(target)->name, "dead-letter.strategy=at-least-once");
    if (has_limit(target) || is_rabbitmq(target))
        set_add(sets, "queues", queue_of(target)->name, "overflow=reject");
}

static bool sets_ttl(const struct scenario_producer *producer)
{
    return producer->has_ttl;
}

static bool is_long(int64_t timeout_ns)
{
    return timeout_ns == 0 || timeout_ns > SHORT_TIMEOUT_NS;
}

static bool lacks_consumer_timeout(const struct remedy_target *target)
{
    int64_t timeout_ns = queue_of(target)->rules.consumer_timeout_ns;
    return timeout_ns == 0 || timeout_ns > 10 * NS_PER_S;
}

static bool lacks_heartbeats(const struct remedy_target *target)
{
    const struct detector_config *detector = &target->scenario->client_detector;
    return detector->kind == DETECTOR_HEARTBEAT && is_long(detector->timeout_ns);
}

static bool lacks_ticks(const struct remedy_target *target)
{
    return is_rabbitmq(target);
}

static bool lacks_own_heartbeats(const struct scenario_access *access)
{
    return access->has_detector && is_long(access->detector.timeout_ns);
}

static bool lacks_addresses(const struct scenario_access *access)
{
    return access->address_count == 1;
}

static bool lacks_return(const struct scenario_consumer *consumer)
{
    return consumer->after_disconnect == AFTER_DISCONNECT_GIVE_UP;
}

static bool lacks_persistence(const struct scenario_producer *producer)
{
    return !producer->persistent;
}

static bool lacks_all_acks(const struct scenario_producer *producer)
{
    return producer->acks == ACKS_NONE || producer->acks == ACKS_LEADER;
}

static bool lacks_confirms(const struct scenario_producer *producer)
{
    return !producer->confirms;
}

static bool lacks_attempts(const struct scenario_producer *producer)
{
    return producer->attempts_max > 0;
}

static bool lacks_patience(const struct scenario_producer *producer)
{
    return producer->deadline_ns > 0 && producer->deadline_ns < LONG_DEADLINE_NS;
}

static bool lacks_timeout(const struct scenario_producer *producer)
{
    return producer->confirms && is_long(producer->retry_timeout_ns);
}

static bool lacks_acks(const struct scenario_consumer *consumer)
{
    return consumer->auto_ack;
}

static bool lacks_peer(const struct scenario_consumer *consumer)
{
    return consumer->count == 1;
}

static bool lacks_small_prefetch(const struct scenario_consumer *consumer)
{
    return !consumer->auto_ack && consumer->ack_every == 1 && consumer->prefetch != 1;
}

static bool lacks_dedupe(const struct scenario_consumer *consumer)
{
    return consumer->dedupe_window < 100000;
}

enum {
    LOST = 1 << HARM_LOST,
    EXPIRED = 1 << HARM_EXPIRED,
    REJECTED = 1 << HARM_REJECTED,
    DUPLICATED = 1 << HARM_DUPLICATED,
    STUCK = 1 << HARM_STUCK,
    OUTAGES = 1 << HARM_PUBLISH_OUTAGE | 1 << HARM_DELIVERY_OUTAGE,
    OF_NODES = NATURE_CRASH | NATURE_SILENCE,
    OF_ALL = OF_NODES | NATURE_CONSUMER,
};

#define SILENCE_PRICE(who) "a " who " that is silent for 10 to 15 s, for example under load, loses its connections"
#define BACKLOG_PRICE "a backlog can fill the memory or the disk, and the broker then refuses all publishers"

const struct remedy remedies[] = {
    {"quorum", "use a quorum queue", "each message takes disk space and network traffic on each replica",
     LOST | REJECTED | OUTAGES, OF_NODES, .queue_lacks = lacks_quorum, .sets_add = replication_sets, .slows = true,
     .standing = STANDING_RECOMMENDED},
    {"durable", "make the queue durable", "its messages take disk space", LOST, NATURE_CRASH, "durable=true",
     .queue_lacks = lacks_durability, .slows = true, .standing = STANDING_RECOMMENDED},
    {"followers", "keep three replicas", "each message takes disk space and network traffic on each replica",
     LOST | REJECTED | OUTAGES, OF_NODES, .queue_lacks = lacks_followers, .sets_add = replication_sets, .slows = true,
     .standing = STANDING_RECOMMENDED},
    {"offsets", "keep three replicas of the offsets of the groups", "each commit waits for the replicas in sync",
     1 << HARM_DELIVERY_OUTAGE | DUPLICATED, OF_NODES, "offset-replicas=3", .cluster_lacks = has_few_offset_replicas,
     .standing = STANDING_RECOMMENDED},
    {"ticktime", "set net_ticktime = 10", SILENCE_PRICE("node") "; all nodes need the same value and a restart",
     OUTAGES, NATURE_SILENCE, "detector.timeout=2500ms", .cluster_lacks = lacks_ticks},
    {"pause-minority", "pause the minority", "a node that is cut off from the majority serves no client",
     LOST | OUTAGES, NATURE_SILENCE, "partition-handling=pause-minority", .cluster_lacks = lacks_pause,
     .standing = STANDING_RECOMMENDED},
    {"fsync", "sync the disk before each confirm",
     "replicas on separate machines need it only if all lose power at once", LOST, NATURE_CRASH, "fsync=each",
     .queue_lacks = confirms_before_fsync, .slows = true, .standing = STANDING_LAST_RESORT},
    {"confirm-all", "confirm after all replicas", "the slowest replica delays each confirm", LOST, OF_NODES,
     "confirm-after=all", .queue_lacks = lacks_all_confirms, .slows = true, .standing = STANDING_RECOMMENDED},
    {"min-in-sync", "demand two replicas in sync", "publishes fail while only one replica is in sync", LOST, OF_NODES,
     "min-in-sync=2", .queue_lacks = lacks_second_copy, .standing = STANDING_RECOMMENDED},
    {"spare", "accept publishes while one replica is away", "a confirmed message can have one copy less",
     REJECTED | OUTAGES, OF_NODES, .queue_lacks = needs_all_replicas, .sets_add = spare_sets},
    {"clean", "elect only replicas that are in sync", "the queue has no leader until such a replica returns", LOST,
     OF_NODES, "election.kind=clean", .queue_lacks = elects_any, .standing = STANDING_RECOMMENDED},
    {"catch-up", "synchronise returning replicas", "a returning replica copies the whole backlog",
     LOST | REJECTED | OUTAGES, OF_NODES, "catch-up=true", .queue_lacks = lacks_catch_up},
    {"buffer", "let publishes wait for the queue", "producers wait instead of getting an error", LOST | REJECTED,
     OF_NODES, "unavailable=buffer", .queue_lacks = lacks_buffer},
    {"deliveries", "raise each lower delivery limit to 20", "a message that always fails is processed more often",
     EXPIRED, OF_ALL, "delivery-limit=20", .queue_lacks = lacks_deliveries},
    {"no-fall-back", "always wait for the followers", "a slow follower delays each confirm", LOST, OF_NODES,
     "fall-back-after=never", .queue_lacks = falls_back},
    {"letters", "send dead letters at least once", "dead letters can arrive twice, and a full queue rejects publishes",
     LOST, OF_NODES, .queue_lacks = sends_letters_once, .sets_add = letter_sets},
    {"no-limit", "lift the length limit", BACKLOG_PRICE, EXPIRED | REJECTED, OF_ALL | NATURE_ALARM,
     .queue_lacks = has_limit, .sets_add = limit_sets},
    {"no-ttl", "lift the TTL", "consumers get old messages; " BACKLOG_PRICE, EXPIRED, OF_ALL | NATURE_ALARM,
     "ttl=never", .queue_lacks = has_ttl, .producer_lacks = sets_ttl},
    {"persistent", "publish persistent messages", "the messages take disk space", LOST, NATURE_CRASH, "persistent=true",
     .producer_lacks = lacks_persistence, .slows = true, .standing = STANDING_RECOMMENDED},
    {"acks-all", "let publishes wait for all replicas in sync", "the slowest replica delays each confirm", LOST,
     OF_NODES, "acks=all", .producer_lacks = lacks_all_acks, .slows = true, .standing = STANDING_RECOMMENDED},
    {"confirms", "publish with confirms", "producers must keep and resend unconfirmed messages, which can arrive twice",
     LOST, OF_NODES, "confirms=true", .producer_lacks = lacks_confirms, .in_code = true,
     .standing = STANDING_RECOMMENDED},
    {"attempts", "resend without a limit", "producers keep their messages through an outage", REJECTED, OF_NODES,
     "retry.attempts=unlimited", .producer_lacks = lacks_attempts, .in_code = true},
    {"deadline", "give a message up only after a day", "producers keep their messages through an outage", REJECTED,
     OF_NODES | NATURE_ALARM, "deadline=24h", .producer_lacks = lacks_patience, .in_code = true},
    {"timeout", "reconnect after 5 s without a confirm",
     "a slow confirm causes a resend, and so a duplicate unless the producer is idempotent", 1 << HARM_PUBLISH_OUTAGE,
     NATURE_SILENCE, "retry.timeout=5s", .producer_lacks = lacks_timeout, .in_code = true},
    {"heartbeat", "set the heartbeat to 5 s", SILENCE_PRICE("client"), OUTAGES, NATURE_SILENCE,
     "client-detector.timeout=5s", .cluster_lacks = lacks_heartbeats},
    {"client-heartbeat", "set the clients' heartbeat to 5 s", SILENCE_PRICE("client"), OUTAGES, NATURE_SILENCE,
     "heartbeat-timeout=5s", .client_lacks = lacks_own_heartbeats},
    {"balancer", "connect through a load balancer", "a load balancer, which can fail too", OUTAGES, OF_NODES,
     "connect=balancer", .client_lacks = lacks_addresses, .in_code = true},
    {"subscribe", "subscribe again after a failure", "consumers need code for it", 1 << HARM_DELIVERY_OUTAGE, OF_ALL,
     "after-disconnect=abandon", .consumer_lacks = lacks_return, .in_code = true},
    {"acks", "acknowledge after processing", "a message can be processed twice", LOST | STUCK, OF_ALL, "ack=manual",
     .consumer_lacks = lacks_acks, .in_code = true, .standing = STANDING_RECOMMENDED},
    {"consumer-timeout", "take messages back after 10 s", "a task that takes longer is processed again", OUTAGES,
     NATURE_CONSUMER, "consumer-timeout=10s", .queue_lacks = lacks_consumer_timeout},
    {"two-consumers", "run a second consumer", "messages are no longer processed in their order", OUTAGES,
     NATURE_CONSUMER, "count=2", .consumer_lacks = lacks_peer, .in_code = true},
    {"prefetch", "lower the prefetch to 1", "a consumer waits a round trip for each message, so its throughput falls",
     DUPLICATED | STUCK, OF_ALL, "prefetch=1", .consumer_lacks = lacks_small_prefetch},
    {"dedupe", "let consumers skip messages that they have processed",
     "each consumer must remember the identifiers of its messages, and does not know which ones the others have seen",
     DUPLICATED, OF_ALL, "dedupe.window=100000", .consumer_lacks = lacks_dedupe, .in_code = true},
    {.name = NULL},
};

G_STATIC_ASSERT(G_N_ELEMENTS(remedies) <= REMEDIES_MAX);

unsigned remedy_named(const char *name)
{
    unsigned remedy = 0;
    for (; !g_str_equal(remedies[remedy].name, name); remedy++)
        CHECK(remedies[remedy + 1].name != NULL);
    return remedy;
}

remedy_set remedies_named(const char *names)
{
    g_auto(GStrv) each = g_strsplit(names, " ", -1);
    remedy_set set = 0;
    for (char **name = each; *name != NULL; name++)
        set |= remedy_bit(remedy_named(*name));
    return set;
}

remedy_set remedies_against(enum harm harm, const struct audit_failure *failure)
{
    remedy_set set = 0;
    for (unsigned i = 0; remedies[i].name != NULL; i++)
        if ((remedies[i].harms >> harm & 1) != 0 && (remedies[i].natures & failure->nature) != 0)
            set |= remedy_bit(i);
    return set;
}

static bool client_lacks(const struct remedy *remedy, const struct scenario_access *access)
{
    return remedy->client_lacks != NULL && remedy->client_lacks(access);
}

static void sets_find(const struct remedy *remedy, const struct remedy_target *target, GPtrArray *sets)
{
    const struct scenario *scenario = target->scenario;
    bool queue_lacks = remedy->queue_lacks != NULL && remedy->queue_lacks(target);
    if (queue_lacks && remedy->sets_add != NULL)
        remedy->sets_add(target, sets);
    else if (queue_lacks)
        set_add(sets, "queues", queue_of(target)->name, remedy->setting);
    if (remedy->cluster_lacks != NULL && remedy->cluster_lacks(target))
        g_ptr_array_add(sets, g_strconcat("cluster.", remedy->setting, NULL));
    if (remedy->client_lacks == NULL && remedy->producer_lacks == NULL && remedy->consumer_lacks == NULL)
        return;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        bool lacks =
            remedy->producer_lacks != NULL ? remedy->producer_lacks(producer) : client_lacks(remedy, &producer->access);
        if (lacks && scenario_producer_enters(producer, target->queue))
            set_add(sets, "producers", producer->name, remedy->setting);
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        bool lacks =
            remedy->consumer_lacks != NULL ? remedy->consumer_lacks(consumer) : client_lacks(remedy, &consumer->access);
        if (lacks && consumer->queue == target->queue)
            set_add(sets, "consumers", consumer->name, remedy->setting);
    }
}

/* ---- the terms of the broker ---- */

bool remedy_setting_find(const struct scenario *scenario, const char *set, struct real_setting *ret_setting)
{
    if (g_str_has_suffix(set, "}")) /* a whole queue, with its new type or its new replicas */
        return is_rabbitmq(&(struct remedy_target){.scenario = scenario})
                   ? profile_setting_find(scenario, "queues.any.replication", "quorum", ret_setting)
                   : profile_setting_find(scenario, "queues.any.replicas", "3", ret_setting);
    const char *value = strrchr(set, '=') + 1;
    g_autofree char *path = g_strndup(set, (gsize)(value - set - 1));
    return profile_setting_find(scenario, path, value, ret_setting) && ret_setting->value != NULL;
}

char *remedy_setting_text(const struct scenario *scenario, const char *set)
{
    if (g_str_has_suffix(set, "}")) {
        struct real_setting real = {0};
        bool found = remedy_setting_find(scenario, set, &real);
        g_autofree char *theirs = real.value;
        return found ? g_strdup_printf("%s = %s (%s)", real.name, theirs, real.place) : NULL;
    }
    const char *value = strrchr(set, '=') + 1;
    g_autofree char *path = g_strndup(set, (gsize)(value - set - 1));
    return profile_setting_text(scenario, path, value);
}

static bool set_is_real(const struct remedy *remedy, const struct scenario *scenario, const char *set)
{
    if (g_str_has_suffix(set, "}") || g_str_has_prefix(set, "cluster.nodes=")) /* see replication_sets() */
        return true;
    const char *value = strrchr(set, '=') + 1;
    g_autofree char *path = g_strndup(set, (gsize)(value - set - 1));
    enum setting_support support = profile_setting_support(scenario, path, value);
    return support == SUPPORT_SETTING || (support == SUPPORT_USERS_OWN && remedy->in_code);
}

void remedy_sets(const struct remedy *remedy, const struct remedy_target *target, GPtrArray *sets)
{
    g_autoptr(GPtrArray) found = g_ptr_array_new_with_free_func(g_free);
    sets_find(remedy, target, found);
    for (guint i = 0; i < found->len; i++)
        if (!set_is_real(remedy, target->scenario, found->pdata[i]))
            return;
    for (guint i = 0; i < found->len; i++)
        g_ptr_array_add(sets, g_strdup(found->pdata[i]));
}
