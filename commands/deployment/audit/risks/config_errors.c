/* Finds errors in the policies and queue arguments of a broker's definitions, for `crashq audit`. RabbitMQ 4.2.5 has
 * refused each key that counts as refused here. */
#include "commands/deployment/audit/internal.h"

#include <string.h>

#include "models/base/bits.h"

const char *mistake_kind_name(enum mistake_kind kind)
{
    static const char *const names[] = {"dead_end", "loop", "replicas", "binding", "ignored", "dropped"};
    return names[kind];
}

static bool is_among(const char *key, const char *keys)
{
    g_autofree char *word = g_strconcat(" ", key, " ", NULL);
    return strchr(key, ' ') == NULL && strstr(keys, word) != NULL;
}

#define QUEUE_SETTINGS                                                                                                 \
    " message-ttl expires max-length max-length-bytes overflow dead-letter-exchange dead-letter-routing-key "          \
    "dead-letter-strategy delivery-limit consumer-timeout queue-type max-priority single-active-consumer "

static bool is_mirroring(const struct profile *profile, const char *key)
{
    return profile->from[0] >= 4 && g_str_has_prefix(key, "ha-");
}

bool policy_key_is_refused(const struct profile *profile, const char *key)
{
    return is_mirroring(profile, key) || is_among(key, " queue-type max-priority single-active-consumer ") ||
           (g_str_has_prefix(key, "x-") && is_among(key + strlen("x-"), QUEUE_SETTINGS));
}

bool argument_is_refused(const char *type, const char *key)
{
    if (g_str_equal(type, "quorum"))
        return is_among(key, " x-max-priority x-queue-mode x-queue-version x-queue-master-locator x-max-age ");
    return g_str_equal(type, "classic") && is_among(key, " x-delivery-limit x-dead-letter-strategy x-max-age "
                                                         "x-quorum-initial-group-size x-max-in-memory-length ");
}

static void mistake_free(void *data)
{
    struct mistake *mistake = data;
    g_free(mistake->identity);
    g_free(mistake->place);
    g_free(mistake->text);
    g_free(mistake->remedy);
    g_free(mistake);
}

struct mistake *mistake_add(struct inspection *inspection, enum mistake_kind kind, const struct tree_node *entry,
                            const char *subject, const char *detail, char *text, char *remedy)
{
    struct mistake *mistake = g_new(struct mistake, 1);
    *mistake = (struct mistake){.kind = kind, .queue = G_MAXUINT32, .text = text, .remedy = remedy};
    mistake->identity = g_strjoin("\n", mistake_kind_name(kind),
                                  entry != NULL ? rulebook_host(inspection->book, entry) : "", subject, detail, NULL);
    if (g_hash_table_contains(inspection->identities, mistake->identity)) {
        mistake_free(mistake);
        return NULL;
    }
    if (entry != NULL && entry->at.line > 0) {
        struct place at = entry->at;
        g_autofree char *file = g_path_get_basename(imported_place(inspection->imported, &at));
        mistake->place = g_strdup_printf("%s:%u", file, at.line);
    }
    g_hash_table_add(inspection->identities, mistake->identity);
    g_ptr_array_add(inspection->mistakes, mistake);
    return mistake;
}

/* ---- policies ---- */

static bool lacks_lazy_mode(const struct inspection *inspection)
{
    const char *version = inspection->imported->version;
    return inspection->scenario->profile->from[0] >= 4 ||
           (version != NULL && (g_str_has_prefix(version, "3.12") || g_str_has_prefix(version, "3.13")));
}

static void policy_inspect(struct inspection *inspection, const struct tree_node *policy)
{
    const struct profile *profile = inspection->scenario->profile;
    const struct tree_node *definition = entry_member(policy, "definition");
    const char *name = text_of(policy, "name", ""), *key;
    for (guint i = 0; (key = entry_key(definition, i)) != NULL; i++) {
        if (is_mirroring(profile, key))
            mistake_add(inspection, MISTAKE_DROPPED, policy, name, "ha-",
                        g_strdup_printf("The policy '%s' mirrors no queue: RabbitMQ 4 has dropped '%s'", name, key),
                        g_strdup("remove its keys 'ha-*', and use quorum queues"));
        else if (policy_key_is_refused(profile, key))
            mistake_add(inspection, MISTAKE_IGNORED, policy, name, key,
                        g_strdup_printf("The policy '%s' has '%s', which is not a policy key", name, key),
                        g_str_has_prefix(key, "x-") && !policy_key_is_refused(profile, key + strlen("x-"))
                            ? g_strdup_printf("write '%s'", key + strlen("x-"))
                            : g_strdup("set it as an argument of the queue"));
        else if (g_str_equal(key, "queue-mode") && lacks_lazy_mode(inspection))
            mistake_add(inspection, MISTAKE_DROPPED, policy, name, key,
                        g_strdup_printf("The policy '%s' has 'queue-mode', which RabbitMQ ignores since 3.12", name),
                        g_strdup("remove it, because quorum queues skip a policy with this key"));
    }
}

/* Only a setting that the queue could have, and gets nowhere else, is missed. */
static void skipped_inspect(struct inspection *inspection, const struct imported_queue *queue, const char *name)
{
    const struct tree_node *policy = rulebook_skipped(inspection->book, queue->entry, queue->type);
    const char *cause = NULL, *missed = NULL, *key;
    for (guint i = 0; (key = entry_key(entry_member(policy, "definition"), i)) != NULL; i++) {
        if (!rulebook_key_applies(inspection->book, queue->type, key))
            cause = cause != NULL ? cause : key;
        else if (missed == NULL && is_among(key, QUEUE_SETTINGS) &&
                 rulebook_value(inspection->book, queue->entry, queue->type, key) == NULL)
            missed = key;
    }
    if (cause == NULL || missed == NULL)
        return;
    const char *own = text_of(policy, "name", "");
    mistake_add(inspection, MISTAKE_IGNORED, policy, queue->name, own,
                g_strdup_printf("The %s queue %s gets no '%s': it skips the whole policy '%s' because of '%s'",
                                queue->type, name, missed, own, cause),
                g_strdup_printf("give the queue a policy without '%s'", cause));
}

/* ---- queues ---- */

static void argument_inspect(struct inspection *inspection, const struct imported_queue *queue, const char *name,
                             const char *key)
{
    g_autofree char *prefixed = g_strconcat("x-", key, NULL);
    if (argument_is_refused(queue->type, key))
        mistake_add(
            inspection, MISTAKE_IGNORED, queue->entry, queue->name, key,
            g_strdup_printf("The %s queue %s has '%s', which its type does not support", queue->type, name, key),
            g_strdup("remove the argument, or choose another type"));
    else if (is_among(key, QUEUE_SETTINGS) && entry_member(entry_member(queue->entry, "arguments"), prefixed) == NULL)
        mistake_add(inspection, MISTAKE_IGNORED, queue->entry, queue->name, key,
                    g_strdup_printf("The argument '%s' of %s has no effect", key, name),
                    g_strdup_printf("write '%s'", prefixed));
    else if (is_among(key, " x-ha-policy x-ha-mode ha-mode "))
        mistake_add(inspection, MISTAKE_DROPPED, queue->entry, queue->name, key,
                    g_strdup_printf("The argument '%s' does not mirror %s", key, name),
                    g_strdup("remove it, and use a quorum queue"));
    else if (g_str_equal(key, "x-queue-mode") && lacks_lazy_mode(inspection))
        mistake_add(inspection, MISTAKE_DROPPED, queue->entry, queue->name, key,
                    g_strdup_printf("The queue %s has 'x-queue-mode', which RabbitMQ ignores since 3.12", name),
                    g_strdup("remove it"));
}

static void queue_inspect(struct inspection *inspection, const struct imported_queue *queue, const char *name)
{
    const char *key;
    for (guint i = 0; (key = entry_key(entry_member(queue->entry, "arguments"), i)) != NULL; i++)
        argument_inspect(inspection, queue, name, key);
    skipped_inspect(inspection, queue, name);
    if (!g_str_equal(queue->type, "quorum"))
        return;
    const char *overflow = rulebook_value(inspection->book, queue->entry, queue->type, "overflow");
    const char *strategy = rulebook_value(inspection->book, queue->entry, queue->type, "dead-letter-strategy");
    if (g_strcmp0(overflow, "reject-publish-dlx") == 0)
        mistake_add(inspection, MISTAKE_IGNORED, queue->entry, queue->name, "overflow",
                    g_strdup_printf("The quorum queue %s ignores 'reject-publish-dlx', and drops its oldest message "
                                    "when it is full",
                                    name),
                    g_strdup("set 'overflow' to 'reject-publish'"));
    else if (g_strcmp0(strategy, "at-least-once") == 0 && g_strcmp0(overflow, "reject-publish") != 0)
        mistake_add(inspection, MISTAKE_IGNORED, queue->entry, queue->name, "dead-letter-strategy",
                    g_strdup_printf("The quorum queue %s ignores 'at-least-once', and can lose dead letters", name),
                    g_strdup("set 'overflow' to 'reject-publish'"));
}

static void settings_inspect(struct inspection *inspection)
{
    const struct tree_node *policy;
    for (guint i = 0; (policy = entry_at(inspection->imported->definitions, "policies", i)) != NULL; i++)
        policy_inspect(inspection, policy);
    for (uint32_t i = 0; i < inspection->scenario->queue_count; i++) {
        const char *name = inspection->scenario->queues[i].name;
        const struct imported_queue *queue = imported_queue(inspection->imported, name);
        if (queue != NULL)
            queue_inspect(inspection, queue, name);
    }
}

/* ---- scenarios ---- */

/* A dead letter that would only return to a queue in which it has expired is dropped on purpose. */
static void turns_inspect(struct inspection *inspection)
{
    const struct scenario *scenario = inspection->scenario;
    for (uint32_t i = 0; i < scenario->turn_count; i++) {
        const struct scenario_turn *turn = &scenario->turns[i];
        const char *name = scenario->queues[turn->queue].name;
        struct mistake *mistake =
            turn->target_count > 0 || turn->cycles
                ? NULL
                : mistake_add(inspection, MISTAKE_DEAD_END, NULL, name, "",
                              g_strdup_printf("Dead letters of %s reach no queue: no binding matches their key", name),
                              g_strdup("bind a queue with this key, or set 'dead-letter.routing-key'"));
        if (mistake != NULL)
            mistake->queue = turn->queue;
    }
}

/* A replicated queue is of no use while the only copy of its readers' positions is down. */
static void positions_inspect(struct inspection *inspection)
{
    const struct scenario *scenario = inspection->scenario;
    uint32_t brokers = scenario_brokers(scenario);
    if (scenario->has_logs && scenario->offset_replicas == 1 && brokers > 1)
        mistake_add(inspection, MISTAKE_REPLICAS, NULL, "__consumer_offsets", "",
                    g_strdup_printf("__consumer_offsets has one replica on %u brokers, so a group can neither commit "
                                    "nor rebalance while its broker is down",
                                    brokers),
                    g_strdup_printf("reassign this topic to %s, and raise offsets.topic.replication.factor",
                                    brokers > 2 ? "3 replicas" : "2 replicas, or to 3 with a third broker"))
            ->step = "offsets";
    for (uint32_t i = 0; inspection->imported != NULL && i < scenario->queue_count; i++) {
        const struct imported_queue *queue = imported_queue(inspection->imported, scenario->queues[i].name);
        if (queue != NULL && queue->consumer_replicas == 1 && bits_count(scenario->queues[i].replicas) > 1)
            mistake_add(inspection, MISTAKE_REPLICAS, NULL, scenario->queues[i].name, queue->consumer,
                        g_strdup_printf("The consumer '%s' of the replicated stream %s has one replica, so it gets no "
                                        "message while its server is down",
                                        queue->consumer, scenario->queues[i].name),
                        g_strdup_printf("set its 'num_replicas' to %u", bits_count(scenario->queues[i].replicas)));
    }
}

static gint worse_first(gconstpointer a, gconstpointer b)
{
    return (gint)(*(struct mistake *const *)a)->kind - (gint)(*(struct mistake *const *)b)->kind;
}

GPtrArray *mistakes_find(const struct scenario *scenario, const struct imported *imported)
{
    g_autoptr(GHashTable) identities = g_hash_table_new(g_str_hash, g_str_equal);
    struct inspection inspection = {scenario, imported, NULL, g_ptr_array_new_with_free_func(mistake_free), identities};
    if (imported == NULL || imported->definitions == NULL || scenario->profile == NULL) {
        turns_inspect(&inspection);
        positions_inspect(&inspection);
        return inspection.mistakes;
    }
    inspection.book = rulebook_new(imported->definitions, scenario->profile);
    routes_inspect(&inspection);
    if (imported->broker == BROKER_RABBITMQ)
        settings_inspect(&inspection);
    rulebook_free(inspection.book);
    g_ptr_array_sort(inspection.mistakes, worse_first);
    return inspection.mistakes;
}
