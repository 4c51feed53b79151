/* Judges each node and each replica of a real broker in virtual time. The clients see only the leader, so a follower
 * can lack confirmed messages for a long time before they notice it.
 *
 * A node must survive all that the scenario does to it, except for the loss of its disk. It may refuse damaged files,
 * if it says so. After the last fault, each replica must catch up, and have the same messages as the others. */
#include <sys/wait.h>

#include "models/base/bits.h"
#include "real/brokers/cluster/internal.h"
#include "real/brokers/cluster/triage.h"

#define DAMAGE_WORDS "\\b(corrupt|damaged|checksums?\\b|crc\\b)"
#define LAST_BYTES 4000 /* of a node's output, in which it gives the reason for its end */

void inspect_found(struct live_log *log, const struct real_finding *finding)
{
    if (log->finding.seen[0] == '\0' || (finding->violated && !log->finding.violated))
        log->finding = *finding;
}

/* A defect in the repair of damage is another one than a defect without damage. */
static struct real_finding finding_of(const struct cluster *cluster, enum property property, uint32_t nodes,
                                      const char *expected, const char *seen)
{
    struct real_finding finding = {.property = property, .violated = true, .time_ns = live_now_ns(cluster->log)};
    g_strlcpy(finding.expected, expected, sizeof finding.expected);
    g_strlcpy(finding.seen, seen, sizeof finding.seen);
    g_strlcpy(finding.detail, (cluster->met_damage & nodes) != 0 ? "damage" : "", sizeof finding.detail);
    return finding;
}

bool inspect_is_demanded(const struct cluster *cluster, uint32_t queue)
{
    const struct live_plan *plan = cluster->plan;
    g_autofree bool *exposed = exposure_find(plan->shape, cluster->log);
    return live_is_promised(plan->shape, plan->broker->unpromised, queue, PROPERTY_DURABILITY) && !exposed[queue];
}

/* ---- nodes ---- */

static void node_failure_add(const struct cluster *cluster, uint32_t node, const char *expected, const char *seen)
{
    struct real_finding finding = finding_of(cluster, PROPERTY_RECOVERY, 1U << node, expected, seen);
    triage_node(cluster, &finding, node);
    inspect_found(cluster->log, &finding);
}

bool output_refuses_damage(const char *output, bool has_ended)
{
    const GRegexCompileFlags flags = G_REGEX_RAW | G_REGEX_MULTILINE | G_REGEX_CASELESS;
    const char *end = output + strlen(output) - MIN(strlen(output), LAST_BYTES);
    return g_regex_match_simple(has_ended ? "(\\[FTL]|\\[error]| ERROR | FATAL ).*" DAMAGE_WORDS
                                          : "\\b(failed|cannot|could not)\\b.*" DAMAGE_WORDS,
                                has_ended ? end : output, flags, 0) &&
           !g_regex_match_simple("^(panic|fatal error):", output, flags, 0);
}

/* If its last process has refused damaged files, that becomes the doubt of the run. */
static bool refusal_note(const struct cluster *cluster, uint32_t node, bool has_ended)
{
    g_autofree char *path = g_strdup_printf(CLUSTER_LOG, node + 1), *output = NULL;
    gsize bytes = 0;
    bool refuses = (cluster->met_damage >> node & 1) != 0 && g_file_get_contents(path, &output, &bytes, NULL) &&
                   output_refuses_damage(output + MIN(cluster->members[node].output_from, bytes), has_ended);
    cluster->log->refuses_damage |= refuses;
    if (refuses)
        live_inconclusive(cluster->log, "%s has refused its damaged files, and needs an operator. That is not a bug",
                          cluster->scenario->nodes[node].name);
    return refuses;
}

bool inspect_lacks_node(const struct cluster *cluster)
{
    bool lacks = cluster->log->death.node != 0;
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++)
        lacks = lacks || refusal_note(cluster, node, false);
    return lacks;
}

/* A node with an empty disk may need an operator. */
static bool node_is_judged(const struct cluster *cluster, uint32_t node)
{
    return cluster->plan->is_virtual && cluster->plan->program == NULL && (cluster->wiped >> node & 1) == 0;
}

/* SIGKILL can come from the machine's lack of memory. */
void inspect_end(const struct cluster *cluster, uint32_t node, int status, const char *text)
{
    const char *name = cluster->scenario->nodes[node].name;
    bool damaged = (cluster->met_damage >> node & 1) != 0;
    g_autofree char *expected =
        g_strdup_printf(damaged ? "%s repairs its damaged files, or refuses them with a clear message"
                                : "%s runs until a fault ends it",
                        name);
    if (!node_is_judged(cluster, node) || (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL))
        live_inconclusive(cluster->log, "%s", text);
    else if (!WIFEXITED(status) || !refusal_note(cluster, node, true))
        node_failure_add(cluster, node, expected, text);
}

bool inspect_boots(struct cluster *cluster)
{
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++) {
        if (!cluster->members[node].wanted || cluster->members[node].serves)
            continue;
        if (cluster->log->failure[0] != '\0' || !node_is_judged(cluster, node) || cluster->wiped != 0 ||
            cluster->log->death.node != 0) /* it may wait for that other node */
            return false;
        const char *name = cluster->scenario->nodes[node].name;
        g_autofree char *expected = g_strdup_printf("%s boots after the last fault", name);
        g_autofree char *seen = g_strdup_printf("it accepts no connection after %d s", CLUSTER_PATIENCE_S);
        node_failure_add(cluster, node, expected, seen);
        cluster_end(cluster, node, SIGKILL);
    }
    return true;
}

/* ---- replicas ---- */

static const struct live_copy *copy_at(const GArray *copies, guint index)
{
    static const struct live_copy none = {.position = UINT64_MAX};
    return index < copies->len ? &g_array_index(copies, struct live_copy, index) : &none;
}

static char *copy_name(const struct world_shape *shape, const struct live_copy *copy)
{
    if (copy->message.sequence == 0)
        return g_strdup("a damaged message");
    return copy->message.producer < shape->actor_count
               ? message_name(shape, &copy->message)
               : g_strdup_printf("message %" G_GUINT64_FORMAT, (uint64_t)copy->message.sequence);
}

static char *difference_words(const struct world_shape *shape, const struct live_copy *const both[2],
                              const uint32_t nodes[2])
{
    bool has = both[1]->position < both[0]->position;
    g_autofree char *own = copy_name(shape, both[has]);
    g_autofree char *other =
        both[0]->position == both[1]->position ? copy_name(shape, both[!has]) : g_strdup("no message");
    return g_strdup_printf("at position %" G_GUINT64_FORMAT ", %s has %s and %s has %s", both[has]->position,
                           shape->actors[nodes[has]].name, own, shape->actors[nodes[!has]].name, other);
}

char *replicas_difference(const struct world_shape *shape, const GArray *const copies[2], const uint32_t nodes[2])
{
    g_autofree char *first = NULL;
    guint count = 0;
    for (guint at[2] = {0}; at[0] < copies[0]->len || at[1] < copies[1]->len;) {
        const struct live_copy *both[] = {copy_at(copies[0], at[0]), copy_at(copies[1], at[1])};
        bool same = both[0]->position == both[1]->position && message_same(&both[0]->message, &both[1]->message);
        if (!same && count++ == 0)
            first = difference_words(shape, both, nodes);
        at[0] += both[0]->position <= both[1]->position;
        at[1] += both[1]->position <= both[0]->position;
    }
    return count > 1 ? g_strdup_printf("%s; they differ at %u positions", first, count) : g_steal_pointer(&first);
}

struct inspection { /* of one queue, or of a stream of the workload on its nodes */
    struct cluster *cluster;
    uint32_t queue, partition, stream;
    node_set nodes; /* bit per replica that runs */
    guint messages; /* of the first one */
    /* Of the first problem. */
    enum property property;
    uint32_t culprits; /* bit per node */
    char *seen;
    GArray *symptoms; /* struct known_symptom, of a difference */
};

/* For a workload's stream, the model decides which of the two replicas is wrong. */
static void symptoms_add(const struct inspection *inspection, const GArray *const copies[2])
{
    for (guint at[2] = {0}; at[0] < copies[0]->len || at[1] < copies[1]->len;) {
        const struct live_copy *both[] = {copy_at(copies[0], at[0]), copy_at(copies[1], at[1])};
        struct known_symptom symptom = {property_name(PROPERTY_REPLICAS_AGREE),
                                        MIN(both[0]->position, both[1]->position)};
        const struct message_lifecycle *trail =
            lifecycle_message(&inspection->cluster->log->workload, inspection->stream, symptom.sequence);
        bool is_missing = both[0]->position != both[1]->position;
        if (is_missing)
            symptom.name = trail != NULL && trail->removed_at != 0 ? KNOWN_RETURNED : KNOWN_LOST;
        if (is_missing || !message_same(&both[0]->message, &both[1]->message))
            g_array_append_val(inspection->symptoms, symptom);
        at[0] += both[0]->position <= both[1]->position;
        at[1] += both[1]->position <= both[0]->position;
    }
}

/* Each attempt can cost an election, so they become rare. */
static bool attempt_await(struct cluster *cluster, int64_t since_ns)
{
    g_usleep((gulong)((live_clock_ns() - since_ns) / 16 / NS_PER_US));
    return cluster_has_patience(cluster, since_ns);
}

/* A node that refuses its damaged replica is left out from then on. */
static bool replica_read(struct inspection *inspection, uint32_t node, struct live_replica *replica)
{
    struct cluster *cluster = inspection->cluster;
    g_autofree char *problem = NULL;
    int64_t since_ns = live_clock_ns();
    do {
        g_free(problem);
        g_array_set_size(replica->copies, 0);
        problem = cluster->plan->broker->replica_read(cluster, inspection->queue, node, replica);
    } while (problem != NULL && attempt_await(cluster, since_ns));
    if (problem == NULL)
        return true;
    inspection->nodes &= ~node_bit(node);
    inspection->property = PROPERTY_REDUNDANCY_RETURNS;
    inspection->culprits = 1U << node;
    if (!refusal_note(cluster, node, false))
        inspection->seen = g_strdup_printf("%s cannot be read for %d s: %s", cluster->scenario->nodes[node].name,
                                           CLUSTER_PATIENCE_S, problem);
    return false;
}

static void replicas_compare(struct inspection *inspection)
{
    g_autoptr(GArray) first = g_array_new(FALSE, FALSE, sizeof(struct live_copy)), other = g_array_copy(first);
    struct live_replica replica = {.stream = inspection->stream, .partition = inspection->partition, .copies = first};
    uint32_t pair[2] = {0};
    g_array_set_size(inspection->symptoms, 0);
    for (node_set nodes = inspection->nodes; nodes != 0 && inspection->seen == NULL; nodes &= nodes - 1) {
        pair[1] = nodes_first(nodes);
        if (!replica_read(inspection, pair[1], &replica))
            continue;
        pair[0] = replica.copies == first ? pair[1] : pair[0];
        inspection->property = PROPERTY_REPLICAS_AGREE;
        inspection->culprits = 1U << pair[0] | 1U << pair[1];
        inspection->seen =
            replicas_difference(inspection->cluster->plan->shape, (const GArray *[]){first, replica.copies}, pair);
        symptoms_add(inspection, (const GArray *[]){first, replica.copies});
        replica.copies = other;
    }
    inspection->messages = first->len;
}

/* The caller frees it. */
static char *inspection_name(const struct inspection *inspection)
{
    const struct scenario_queue *queue = &inspection->cluster->scenario->queues[inspection->queue];
    if (inspection->stream != 0 && workload_has_transactions(inspection->cluster->plan))
        return g_strdup_printf("the topic " TRANSACTION_TOPIC, inspection->stream);
    if (inspection->stream != 0)
        return g_strdup_printf("the stream " JETSTREAM_NAME, inspection->stream);
    return queue_partitions(queue) > 1 ? g_strdup_printf("partition %u of %s", inspection->partition, queue->name)
                                       : g_strdup(queue->name);
}

/* A new leader can commit a message that was under way, so only a difference that a second reading shows counts. */
static void queue_inspect(struct cluster *cluster, uint32_t queue, uint32_t partition, uint32_t stream)
{
    const struct scenario *scenario = cluster->scenario;
    node_set replicas = scenario->queues[scenario_partition(scenario, queue, partition)].replicas;
    uint32_t death = cluster->log->death.node;
    g_autoptr(GArray) symptoms = g_array_new(FALSE, FALSE, sizeof(struct known_symptom));
    struct inspection inspection = {
        .cluster = cluster, .queue = queue, .partition = partition, .stream = stream, .symptoms = symptoms};
    for (uint32_t node = 0; node < scenario->node_count; node++)
        inspection.nodes |= replicas & (node_set)cluster->members[node].serves << node;
    if (!cluster->log->finding.violated && 2 * bits_count(inspection.nodes) > bits_count(replicas))
        replicas_compare(&inspection);
    if (inspection.seen != NULL && inspection.property == PROPERTY_REPLICAS_AGREE) {
        g_clear_pointer(&inspection.seen, g_free);
        replicas_compare(&inspection);
    }
    g_autofree char *seen = inspection.seen;
    if (seen == NULL && inspection.nodes == replicas && !cluster->log->finding.violated) {
        cluster->log->inspected.queues++;
        cluster->log->inspected.messages += inspection.messages;
    }
    if (seen == NULL || cluster->log->death.node != death)
        return;
    g_autofree char *name = inspection_name(&inspection);
    g_autofree char *expected =
        g_strdup_printf("all replicas of %s %s after the last fault", name,
                        inspection.property == PROPERTY_REPLICAS_AGREE ? "have the same messages" : "work again");
    struct real_finding finding = finding_of(cluster, inspection.property, inspection.culprits, expected, seen);
    finding.violated = inspect_is_demanded(cluster, queue);
    if (!triage_replicas(cluster, &finding, stream, symptoms))
        inspect_found(cluster->log, &finding);
}

/* A mirror of RabbitMQ 3 need not catch up, and a replica on an empty disk may need an operator. */
void inspect_replicas(struct cluster *cluster)
{
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++)
        cluster->log->inspected.nodes +=
            node_is_judged(cluster, node) && cluster->members[node].serves && cluster->log->starts[node] > 1;
    for (uint32_t queue = 0; queue < cluster->scenario->queue_count; queue++) {
        const struct scenario_queue *declared = &cluster->scenario->queues[queue];
        bool catches_up = declared->replication == REPLICATION_PASSIVE &&
                          (declared->quorum || cluster->plan->broker->mirrors == NULL);
        if (!catches_up || bits_count(declared->replicas) == 1 || cluster->wiped != 0 || cluster->log->uncounted)
            continue;
        for (uint32_t stream = queue == 0 ? cluster->log->workload.streams : 0; stream > 0; stream--)
            if (cluster->log->workload.is_whole[stream])
                queue_inspect(cluster, queue, 0, stream);
        for (uint32_t partition = 0; partition < queue_partitions(declared); partition++)
            queue_inspect(cluster, queue, partition, 0);
    }
}
