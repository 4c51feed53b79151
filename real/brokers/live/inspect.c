/* Judges each node and each replica of a real broker in virtual time. The clients see only the leader, so a follower
 * can lack confirmed messages for a long time before they notice it.
 *
 * A node must survive all that the scenario does to it, except for the loss of its disk. It may refuse damaged files,
 * if it says so. After the last fault, each replica must catch up, and have the same messages as the others. */
#include <sys/wait.h>

#include "models/base/bits.h"
#include "real/brokers/live/internal.h"

#define LAST_BYTES 4000 /* of a node's output, in which it gives the reason for its end */

void inspect_found(struct live_log *log, const struct real_finding *finding)
{
    if (log->finding.seen[0] == '\0' || (finding->violated && !log->finding.violated))
        log->finding = *finding;
}

static void finding_add(const struct cluster *cluster, enum property property, bool violated, const char *expected,
                        const char *seen)
{
    struct real_finding finding = {.property = property, .violated = violated, .time_ns = live_now_ns(cluster->log)};
    g_strlcpy(finding.expected, expected, sizeof finding.expected);
    g_strlcpy(finding.seen, seen, sizeof finding.seen);
    inspect_found(cluster->log, &finding);
}

bool inspect_is_demanded(const struct cluster *cluster, uint32_t queue)
{
    const struct live_plan *plan = cluster->plan;
    g_autofree bool *exposed = exposure_find(plan->shape, cluster->log);
    return live_is_promised(plan->shape, plan->broker->unpromised, queue, PROPERTY_DURABILITY) && !exposed[queue];
}

/* ---- nodes ---- */

bool output_refuses_damage(const char *output)
{
    const char *end = output + strlen(output) - MIN(strlen(output), LAST_BYTES);
    const GRegexCompileFlags flags = G_REGEX_RAW | G_REGEX_MULTILINE | G_REGEX_CASELESS;
    return g_regex_match_simple("(\\[FTL]|\\[error]| ERROR | FATAL ).*\\b(corrupt|damaged|checksum\\b|crc\\b)", end,
                                flags, 0) &&
           !g_regex_match_simple("^(panic|fatal error):", output, flags, 0);
}

static bool node_has_refused(const struct cluster *cluster, uint32_t node, int status)
{
    g_autofree char *path = g_strdup_printf(CLUSTER_LOG, node + 1), *output = NULL;
    gsize bytes = 0;
    return (cluster->met_damage >> node & 1) != 0 && WIFEXITED(status) &&
           g_file_get_contents(path, &output, &bytes, NULL) &&
           output_refuses_damage(output + MIN(cluster->members[node].output_from, bytes));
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
        live_doubt(cluster->log, "%s", text);
    else if (node_has_refused(cluster, node, status))
        live_doubt(cluster->log, "%s has refused its damaged files, and needs an operator. That is no bug", name);
    else
        finding_add(cluster, PROPERTY_RECOVERY, true, expected, text);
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
        finding_add(cluster, PROPERTY_RECOVERY, true, expected, seen);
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

char *replicas_difference(const struct world_shape *shape, const GArray *const copies[2], const uint32_t nodes[2])
{
    for (guint i = 0; i < MAX(copies[0]->len, copies[1]->len); i++) {
        const struct live_copy *both[] = {copy_at(copies[0], i), copy_at(copies[1], i)};
        if (both[0]->position == both[1]->position && message_same(&both[0]->message, &both[1]->message))
            continue;
        bool has = both[1]->position < both[0]->position;
        g_autofree char *own = copy_name(shape, both[has]);
        g_autofree char *other =
            both[0]->position == both[1]->position ? copy_name(shape, both[!has]) : g_strdup("no message");
        return g_strdup_printf("at position %" G_GUINT64_FORMAT ", %s has %s and %s has %s", both[has]->position,
                               shape->actors[nodes[has]].name, own, shape->actors[nodes[!has]].name, other);
    }
    return NULL;
}

static char *replica_read(struct cluster *cluster, uint32_t queue, uint32_t node, struct live_replica *replica)
{
    for (int64_t since_ns = live_clock_ns();;) {
        g_array_set_size(replica->copies, 0);
        g_autofree char *problem = cluster->plan->broker->replica_read(cluster, queue, node, replica);
        if (problem == NULL)
            return NULL;
        if (!cluster_has_patience(cluster, since_ns))
            return g_strdup_printf("%s cannot be read for %d s: %s", cluster->scenario->nodes[node].name,
                                   CLUSTER_PATIENCE_S, problem);
    }
}

/* Returns the first problem or difference, and sets the property that it breaks. */
static char *replicas_compare(struct cluster *cluster, uint32_t queue, uint32_t stream, uint32_t nodes,
                              enum property *ret_property)
{
    g_autoptr(GArray) first = g_array_new(FALSE, FALSE, sizeof(struct live_copy)), other = g_array_copy(first);
    struct live_replica replica = {.stream = stream, .copies = first};
    uint32_t pair[] = {(uint32_t)__builtin_ctz(nodes), 0};
    char *seen = NULL;
    for (; nodes != 0 && seen == NULL; nodes &= nodes - 1, replica.copies = other) {
        pair[1] = (uint32_t)__builtin_ctz(nodes);
        seen = replica_read(cluster, queue, pair[1], &replica);
        *ret_property = seen != NULL ? PROPERTY_REDUNDANCY_RETURNS : PROPERTY_REPLICAS_AGREE;
        if (seen == NULL)
            seen = replicas_difference(cluster->plan->shape, (const GArray *[]){first, replica.copies}, pair);
    }
    return seen;
}

static char *replicas_await(struct cluster *cluster, uint32_t queue)
{
    for (int64_t since_ns = live_clock_ns();; g_usleep(G_USEC_PER_SEC)) {
        uint32_t leader = cluster_leader(cluster, queue);
        if (leader != LIVE_NO_NODE && cluster->plan->broker->in_sync(cluster, leader, queue))
            return NULL;
        if (!cluster_has_patience(cluster, since_ns))
            return g_strdup_printf(leader == LIVE_NO_NODE ? "the queue has no leader for %d s"
                                                          : "a replica has not caught up with its leader after %d s",
                                   CLUSTER_PATIENCE_S);
    }
}

/* A new leader can commit a message that was under way, so only a difference that a second reading shows counts. */
static void queue_inspect(struct cluster *cluster, uint32_t queue, uint32_t stream, uint32_t serving)
{
    const struct scenario_queue *declared = &cluster->scenario->queues[queue];
    uint32_t nodes = declared->replicas & serving, deaths = cluster->log->death.node;
    enum property property = PROPERTY_REDUNDANCY_RETURNS;
    g_autofree char *seen = NULL;
    if (cluster->plan->broker->replica_read == NULL) {
        seen = nodes == declared->replicas ? replicas_await(cluster, queue) : NULL;
    } else if (2 * bits_count(nodes) > bits_count(declared->replicas)) {
        seen = replicas_compare(cluster, queue, stream, nodes, &property);
        if (seen != NULL && property == PROPERTY_REPLICAS_AGREE) {
            g_free(seen);
            seen = replicas_compare(cluster, queue, stream, nodes, &property);
        }
    }
    g_autofree char *name =
        stream != 0 ? g_strdup_printf("the stream " JETSTREAM_NAME, stream) : g_strdup(declared->name);
    g_autofree char *expected = g_strdup_printf(property == PROPERTY_REPLICAS_AGREE
                                                    ? "all replicas of %s have the same messages after the last fault"
                                                    : "all replicas of %s work again after the last fault",
                                                name);
    if (seen != NULL && cluster->log->death.node == deaths)
        finding_add(cluster, property, inspect_is_demanded(cluster, queue), expected, seen);
}

/* A mirror of RabbitMQ 3 need not catch up, and a replica on an empty disk may need an operator. */
void inspect_replicas(struct cluster *cluster)
{
    uint32_t serving = 0;
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++)
        serving |= (uint32_t)cluster->members[node].serves << node;
    for (uint32_t queue = 0; queue < cluster->scenario->queue_count && !cluster->log->finding.violated; queue++) {
        const struct scenario_queue *declared = &cluster->scenario->queues[queue];
        bool catches_up = declared->replication == REPLICATION_PASSIVE &&
                          (declared->quorum || cluster->plan->broker->mirrors == NULL);
        if (!catches_up || bits_count(declared->replicas) == 1 || cluster->wiped != 0 || cluster->log->uncounted)
            continue;
        for (uint32_t stream = queue == 0 ? cluster->log->workload.streams + 1 : 1; stream-- > 0;)
            if ((stream == 0 || cluster->log->workload.is_whole[stream]) && !cluster->log->finding.violated)
                queue_inspect(cluster, queue, stream, serving);
    }
}
