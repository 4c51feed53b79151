/* Fills in what an active queue needs in order to work. Each replica delivers its own copy of a message, possibly to
 * another worker, so the consumers must recognise duplicates. */
#include "models/base/units.h"
#include "sim/scenario/designs.h"
#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/value.h"

enum { JOBS_PER_CLAIM = 20 };

const char *active_confirm_after(const struct scenario_queue *queue)
{
    /* A majority of two would tolerate no failure. */
    return queue->writes_one || bits_count(queue->replicas) == 2 ? "one" : "majority";
}

/* An invalid number gives the default, and the loader reports it later. */
static uint64_t count_under(const struct tree_node *map, const char *key, uint64_t otherwise)
{
    uint64_t count = otherwise;
    g_autofree char *problem = value_count(stored_tree_text(map, key), &count);
    return problem == NULL ? count : otherwise;
}

static void default_put(struct tree_node *map, const char *key, const char *text)
{
    if (tree_get(map, key) == NULL)
        tree_put(map, key, tree_text(text, (struct place){0}));
}

/* The times that a worker's claim must outlast. An invalid value counts as 0, and the loader reports it later. */
struct claim_needs {
    int64_t mean_job_ns, longest_job_ns;
    int64_t detection_ns; /* of a silent worker, whose job the other designs give to another worker after this time */
};

static struct claim_needs claim_needs_read(const struct loading *loading, const struct tree_node *root,
                                           const struct tree_node *consumer)
{
    const uint64_t one_in_a_million = UINT64_MAX - UINT64_MAX / 1'000'000;
    const struct tree_node *written = tree_get(consumer, "service");
    const struct tree_node *detector = tree_get(tree_get(root, "cluster"), "client-detector");
    struct loading quiet = {.directory = loading->directory};
    problems_init(&quiet.problems, loading->problems.file);
    scenario_begin(&quiet, NULL);
    struct claim_needs needs = {.detection_ns = NS_NEVER};
    struct variate service;
    if (written != NULL && bind_distribution(&quiet, written, "service", &service)) {
        needs.mean_job_ns = variate_mean(&service);
        needs.longest_job_ns = variate_at(&service, one_in_a_million);
    }
    bind_fields(&quiet, IN_CLIENT_DETECTOR, detector, &quiet.scenario->client_detector);
    if (!problems_any(&quiet.problems) && detector_watches(&quiet.scenario->client_detector))
        needs.detection_ns = detector_slowest_ns(&quiet.scenario->client_detector);
    scenario_end(&quiet);
    scenario_free(quiet.scenario);
    problems_clear(&quiet.problems);
    return needs;
}

/* Whether a job can take longer than its `service` says. */
static bool job_time_is_open(const struct tree_node *root, const struct tree_node *consumer)
{
    bool is_open = tree_get(consumer, "calls") != NULL || tree_get(consumer, "publish-to") != NULL;
    const struct tree_node *producer;
    for (guint i = 0; (producer = tree_entry(root, "producers", i)) != NULL; i++)
        is_open |= tree_get(producer, "job") != NULL;
    return is_open;
}

/* If a claim expired during its job, another worker would process its own copy of the message. But the job of a dead
 * worker waits until its claim expires, so rare and unknown times raise the timeout only up to the key's default. */
static void claim_timeout_fill(const struct loading *loading, const struct tree_node *root, struct tree_node *consumer)
{
    const struct key *key = key_find(IN_DEDUPE, "claim-timeout");
    struct claim_needs needs = claim_needs_read(loading, root, consumer);
    int64_t ns = 0;
    g_free(value_duration(key->fallback, &ns));
    if (!job_time_is_open(root, consumer))
        ns = MIN(ns, MAX(needs.detection_ns, needs.longest_job_ns));
    ns = MAX(ns, JOBS_PER_CLAIM * MIN(needs.mean_job_ns, (int64_t)key->max / JOBS_PER_CLAIM));
    g_autofree char *timeout = duration_text((ns + NS_PER_MS - 1) / NS_PER_MS * NS_PER_MS);
    default_put(tree_get(consumer, "dedupe"), key->name, timeout);
}

/* Only the simulator has a shared store. Workers that share one finish messages out of order, which rules out batched
 * acknowledgements. */
static bool can_share_store(const struct loading *loading, const struct tree_node *root,
                            const struct tree_node *consumer)
{
    const char *broker = stored_tree_text(tree_get(root, "broker"), "name");
    bool is_real = loading->served || (*broker != '\0' && !g_str_equal(broker, "none"));
    return !is_real && count_under(consumer, "ack-every", 1) == 1;
}

static void dedupe_fill(const struct loading *loading, const struct tree_node *root, struct tree_node *consumer,
                        bool shares_queue)
{
    if (tree_get(consumer, "dedupe") == NULL)
        tree_put(consumer, "dedupe", tree_collection(TREE_MAP, (struct place){0}));
    struct tree_node *dedupe = tree_get(consumer, "dedupe");
    bool has_rivals = shares_queue || count_under(consumer, "count", 1) > 1 || tree_get(consumer, "autoscale") != NULL;
    if (dedupe->kind != TREE_MAP || count_under(dedupe, "window", 1) == 0)
        return;
    if (has_rivals)
        default_put(dedupe, "shared", can_share_store(loading, root, consumer) ? "true" : "false");
    if (g_str_equal(stored_tree_text(dedupe, "shared"), "true"))
        claim_timeout_fill(loading, root, consumer);
}

/* The name of each active queue that has consumers -> the number of their groups. */
static GHashTable *active_groups_count(const struct tree_node *root)
{
    GHashTable *groups = g_hash_table_new(g_str_hash, g_str_equal);
    const struct tree_node *consumer;
    for (guint i = 0; (consumer = tree_entry(root, "consumers", i)) != NULL; i++) {
        const char *name = stored_tree_text(consumer, "queue");
        const struct tree_node *queue = tree_get(tree_get(root, "queues"), name);
        guint before = GPOINTER_TO_UINT(g_hash_table_lookup(groups, name));
        if (g_str_equal(stored_tree_text(queue, "replication"), design_names[DESIGN_ACTIVE]) &&
            !g_str_equal(stored_tree_text(queue, "write-to"), "first"))
            g_hash_table_insert(groups, (char *)name, GUINT_TO_POINTER(before + 1));
    }
    return groups;
}

struct tree_node *design_defaults_fill(const struct loading *loading, const struct tree_node *root)
{
    g_autoptr(GHashTable) groups = active_groups_count(root);
    bool other_model = tree_get(root, "model") != NULL && !g_str_equal(stored_tree_text(root, "model"), "broker");
    if (g_hash_table_size(groups) == 0 || other_model)
        return NULL;
    struct tree_node *filled = tree_copy(root), *consumer;
    for (guint i = 0; (consumer = tree_entry(filled, "consumers", i)) != NULL; i++) {
        guint count = GPOINTER_TO_UINT(g_hash_table_lookup(groups, stored_tree_text(consumer, "queue")));
        if (count > 0)
            dedupe_fill(loading, filled, consumer, count > 1);
    }
    return filled;
}
