/* Describes each configuration change that `crashq audit` proposes (the plan): its broker settings, and its
 * drawbacks (prices), such as slower confirms. A price that depends on the input comes from a comparison of the
 * scenarios before and after the plan, so it also names side effects. */

#include <math.h>

#include "analysis/text/measure_names.h"
#include "commands/deployment/audit/internal.h"
#include "commands/deployment/audit/plan/plan.h"
#include "models/base/bits.h"
#include "models/base/units.h"

#define SLOWER_MIN 1.1

/* ---- texts that hold for some queues of a step ---- */

struct remarks {
    GPtrArray *texts;   /* in the order of their first use */
    GHashTable *queues; /* text -> names */
};

static struct remarks remarks_new(void)
{
    return (struct remarks){g_ptr_array_new(),
                            g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_ptr_array_unref)};
}

/* Empties `texts`. */
static void remarks_take(struct remarks *remarks, GPtrArray *texts, const char *queue)
{
    for (guint i = 0; i < texts->len; i++) {
        GPtrArray *names = g_hash_table_lookup(remarks->queues, texts->pdata[i]);
        if (names == NULL) {
            char *text = g_strdup(texts->pdata[i]);
            g_ptr_array_add(remarks->texts, text);
            g_hash_table_insert(remarks->queues, text, names = g_ptr_array_new());
        }
        if (names->len == 0 || names->pdata[names->len - 1] != queue)
            g_ptr_array_add(names, (char *)queue);
    }
    g_ptr_array_set_size(texts, 0);
}

/* A text that does not hold for all `queues` begins with their names. */
static void remarks_finish(struct remarks *remarks, guint queues, GPtrArray *lines)
{
    for (guint i = 0; i < remarks->texts->len; i++) {
        const GPtrArray *names = g_hash_table_lookup(remarks->queues, remarks->texts->pdata[i]);
        g_autofree char *some = names->len < queues ? names_words(names, 3) : NULL;
        g_ptr_array_add(lines, some != NULL ? g_strconcat(some, ": ", remarks->texts->pdata[i], NULL)
                                            : g_strdup(remarks->texts->pdata[i]));
    }
    g_ptr_array_unref(remarks->texts);
    g_hash_table_unref(remarks->queues);
}

/* ---- settings ---- */

static bool is_of_broker(const struct scenario *scenario, const char *title)
{
    return scenario->profile != NULL && g_str_equal(scenario->profile->title, title);
}

static void text_take(GPtrArray *texts, char *text)
{
    if (g_ptr_array_find_with_equal_func(texts, text, g_str_equal, NULL))
        g_free(text);
    else
        g_ptr_array_add(texts, text);
}

/* New nodes also change what no step names: they vote, and a queue that lives on all nodes gets replicas on them. */
static void growth_add(GPtrArray *texts, const struct plan *plan, const struct scenario *before)
{
    const struct scenario *after = plan_setup(plan)->scenario;
    uint32_t brokers = scenario_brokers(after);
    if (is_of_broker(after, "Kafka") && after->controllers == 0)
        text_take(texts, g_strdup_printf("%u brokers, and %u controllers on their machines (each new controller is a "
                                         "process of its own)",
                                         brokers, brokers));
    else if (is_of_broker(after, "Kafka"))
        text_take(texts, g_strdup_printf("%u brokers that are not controllers; the current controllers stay", brokers));
    else
        text_take(texts,
                  g_strdup_printf(is_of_broker(after, "NATS") ? "a new cluster of %u servers" : "a cluster of %u nodes",
                                  brokers));
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (uint32_t queue = 0; queue < before->queue_count; queue++)
        if (bits_count(after->queues[queue].replicas) > bits_count(before->queues[queue].replicas) &&
            (setup_remedies(plan->intended, queue) & remedies_named("quorum followers")) == 0)
            g_ptr_array_add(names, before->queues[queue].name);
    g_autofree char *others = names_words(names, 3);
    if (names->len > 0)
        text_take(texts, g_strdup_printf("replicas of %s on the new nodes", others));
}

static bool adds_nodes(const struct setup_change *change)
{
    return g_str_has_prefix(change->set, "cluster.nodes=");
}

/* Each change has words. The broker has a setting for it, or else the code of a client must do it. */
static void change_add(GPtrArray *texts, const struct audit *audit, const struct setup_change *change, uint32_t queue)
{
    const struct scenario *scenario = audit->plan->intended->scenario;
    const struct imported *imported = audit->input.imported;
    const struct imported_queue *origin = plan_origin(audit, queue);
    char *text = imported_setting_text(imported, change->set, remedy_setting_text(scenario, change->set));
    if (text == NULL && scenario->profile != NULL)
        text = g_strdup_printf("%s (the code of the %s)", remedies[change->remedy].advice,
                               g_str_has_prefix(change->set, "producers.") ? "producers" : "consumers");
    if (text != NULL)
        text_take(texts, text);
    if (origin != NULL && origin->consumer != NULL && g_str_has_suffix(change->set, "}"))
        text_take(texts, g_strdup_printf("num_replicas = 3 (the consumer %s)", origin->consumer));
}

void plan_settings_add(const struct audit *audit, unsigned remedy, uint32_t queue, GPtrArray *texts)
{
    const struct plan *plan = audit->plan;
    const GArray *changes = plan->intended->changes[queue];
    bool rewritten = plan->rewrite != NULL && remedy_is_in(plan->rewrite->remedies, remedy);
    for (guint i = 0; i < changes->len; i++) {
        const struct setup_change *change = &g_array_index(changes, struct setup_change, i);
        if (change->remedy == remedy && !rewritten && !adds_nodes(change))
            change_add(texts, audit, change, queue);
    }
    const GArray *lines = rewritten ? plan->rewrite->queues[queue].lines : NULL;
    for (guint i = 0; lines != NULL && i < lines->len; i++)
        if (g_array_index(lines, struct rewrite_line, i).remedy == remedy)
            text_take(texts, g_strdup(g_array_index(lines, struct rewrite_line, i).text));
}

/* ---- prices ---- */

static bool replicates(unsigned remedy)
{
    return remedy_is_in(remedies_named("quorum followers"), remedy);
}

static void text_add(GPtrArray *texts, bool holds, const char *text)
{
    if (holds)
        g_ptr_array_add(texts, g_strdup(text));
}

/* The features that a queue loses with its type. `own`: all its remedies. */
static void side_effects_add(GPtrArray *texts, const struct scenario_queue *before, const struct scenario_queue *after,
                             remedy_set own)
{
    if (before->priorities > 1 && before->priorities != UINT32_MAX && after->priorities == UINT32_MAX)
        g_ptr_array_add(texts, g_strdup_printf("its %u priorities become two: up to 4, and above", before->priorities));
    else if (before->priorities > 1 && after->priorities <= 1)
        g_ptr_array_add(texts, g_strdup_printf("it loses its %u priorities", before->priorities));
    if (after->delivery_limit > 0 && (before->delivery_limit == 0 || after->delivery_limit < before->delivery_limit))
        g_ptr_array_add(texts,
                        g_strdup_printf("a message is %s after %u failed deliveries",
                                        after->rules.dead_letters != DEAD_LETTERS_NONE ? "dead-lettered" : "dropped",
                                        after->delivery_limit));
    text_add(texts, !before->durable && after->durable && !after->in_memory && (own & remedies_named("durable")) == 0,
             "it becomes durable, and stays after a restart");
    text_add(texts,
             before->rules.overflow == OVERFLOW_REJECT_DEAD_LETTER && after->rules.overflow != before->rules.overflow,
             "a full queue rejects a publish without a dead letter");
    text_add(texts, before->rules.dead_letters != DEAD_LETTERS_NONE && after->rules.dead_letters == DEAD_LETTERS_NONE,
             "it loses its dead letters");
    if (before->rules.has_ttl != after->rules.has_ttl && (own & remedies_named("no-ttl")) == 0)
        text_add(texts, true, after->rules.has_ttl ? "another policy gives it a TTL" : "it loses its TTL");
    bool limited = after->rules.has_max_length || after->rules.has_max_bytes;
    if ((before->rules.has_max_length || before->rules.has_max_bytes) != limited &&
        (own & remedies_named("no-limit")) == 0)
        text_add(texts, true, limited ? "another policy gives it a length limit" : "it loses its length limit");
}

static bool needs_declaration(const struct plan *plan, const struct audit *audit, unsigned remedy, uint32_t queue)
{
    const struct scenario *scenario = audit->input.scenario;
    const struct scenario_queue *before = &scenario->queues[queue], *after = &plan->intended->scenario->queues[queue];
    for (guint i = 0; plan->rewrite != NULL && i < plan->rewrite->queues[queue].lines->len; i++) {
        const struct rewrite_line *line = &g_array_index(plan->rewrite->queues[queue].lines, struct rewrite_line, i);
        if (line->remedy == remedy && line->declares)
            return true;
    }
    if (plan->rewrite != NULL || scenario->profile == NULL || !remedy_is_in(remedies_named("quorum durable"), remedy))
        return false;
    return before->durable != after->durable || before->in_memory != after->in_memory ||
           (is_of_broker(scenario, "RabbitMQ") && before->quorum != after->quorum);
}

/* The figure is that of all changes together, so only the first step that has it names it. */
static bool is_priced_earlier(const struct plan *plan, const struct plan_step *step, const char *price)
{
    for (const struct plan_step *other = (void *)plan->steps->data; other != step; other++)
        if (g_ptr_array_find_with_equal_func(other->prices, price, g_str_equal, NULL))
            return true;
    return false;
}

/* The first trial of a table is that without a failure. */
static void latency_price_add(struct plan_step *step, const struct plan *plan, const struct audit *audit)
{
    double before_s = 1, after_s = SLOWER_MIN;
    bool slower = false;
    for (guint i = 0; i < step->queues->len; i++) {
        uint32_t queue = g_array_index(step->queues, uint32_t, i);
        double from_s = table_cell(audit->table, 0, queue)->confirm_s,
               to_s = table_cell(plan->table, 0, queue)->confirm_s;
        if (!(from_s > 0 && to_s / from_s > after_s / before_s))
            continue;
        before_s = from_s;
        after_s = to_s;
        slower = true;
    }
    g_autofree char *price =
        g_strdup_printf("simulated%s: a confirm takes %.2g ms instead of %.2g ms, so a producer that waits "
                        "for each one sends %.0f %% fewer messages",
                        plan->steps->len > 1 ? ", with all changes" : "", 1e3 * after_s, 1e3 * before_s,
                        100 - 100 * before_s / after_s);
    text_add(step->prices, slower && !is_priced_earlier(plan, step, price), price);
}

/* A real disk can be a hundred times slower than the simulated one, so the text tells how to simulate it. */
static void fsync_price_add(struct plan_step *step, const struct scenario *scenario)
{
    double fsync_ms = (double)MAX(variate_mean(&scenario->disk_fsync), 1) / NS_PER_MS;
    double writes = 1e3 / fsync_ms, unit = pow(10, floor(log10(writes)));
    g_ptr_array_add(
        step->prices,
        g_strdup_printf("each write waits for an fsync. The simulated disk takes %.2g ms, which allows about %.0f "
                        "writes a second; give yours with --set cluster.disk.fsync=5ms",
                        fsync_ms, unit * round(writes / unit)));
    if (is_of_broker(scenario, "Kafka")) /* docs/ops.html in 3.8.0: Application vs. OS Flush Management */
        g_ptr_array_add(step->prices, g_strdup("Kafka's makers advise against it, and rely on replicas"));
}

static void step_describe(struct plan_step *step, const struct plan *plan, const struct audit *audit)
{
    const struct scenario *before = audit->input.scenario, *after = plan_setup(plan)->scenario;
    struct remarks prices = remarks_new(), settings = remarks_new();
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    if (replicates(step->remedy) && after->node_count > before->node_count) {
        uint32_t more = after->node_count - before->node_count;
        if (audit->input.imported != NULL && before->controllers == 0) /* the import has left them out */
            more -= audit->input.imported->pool_controllers;
        growth_add(step->settings, plan, before);
        g_ptr_array_add(step->prices,
                        g_strdup_printf("%u more node%s, %u in all", more, plural_ending(more), after->node_count));
    } else if (plan_assumes_nodes(audit) &&
               (plan_adds_replicas(plan) ? replicates(step->remedy) : (void *)step == plan->steps->data)) {
        g_ptr_array_add(step->prices,
                        g_strdup_printf("%u nodes in all, which the audit assumed that you have", after->node_count));
    }
    for (guint i = 0; i < step->queues->len; i++) {
        uint32_t queue = g_array_index(step->queues, uint32_t, i);
        bool anew = needs_declaration(plan, audit, step->remedy, queue), nats = is_of_broker(before, "NATS");
        text_add(texts, anew && !nats,
                 "the queue must be emptied, deleted and declared again, also by the clients that declare it");
        text_add(texts, anew && is_of_broker(before, "RabbitMQ"),
                 "its virtual host is closed to clients for some seconds");
        text_add(texts, nats && (anew || (replicates(step->remedy) && before->node_count == 1)),
                 "the stream rejects publishes during its backup and restore, and forgets the Nats-Msg-Id of removed "
                 "messages, such as the acknowledged ones of a work queue");
        if (replicates(step->remedy))
            side_effects_add(texts, &before->queues[queue], &after->queues[queue],
                             setup_remedies(plan->intended, queue));
        remarks_take(&prices, texts, before->queues[queue].name);
        plan_settings_add(audit, step->remedy, queue, texts);
        remarks_take(&settings, texts, before->queues[queue].name);
    }
    remarks_finish(&prices, step->queues->len, step->prices);
    remarks_finish(&settings, step->queues->len, step->settings);
    if (remedies[step->remedy].slows)
        latency_price_add(step, plan, audit);
    if (step->remedy == remedy_named("fsync"))
        fsync_price_add(step, after);
    g_ptr_array_add(step->prices, g_strdup(remedies[step->remedy].price));
}

void plan_describe(struct plan *plan, const struct audit *audit)
{
    for (guint i = 0; i < plan->steps->len; i++)
        step_describe(&g_array_index(plan->steps, struct plan_step, i), plan, audit);
    plan_files_add(plan, audit);
}
