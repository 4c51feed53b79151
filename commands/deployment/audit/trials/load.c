/* Rewrites the producers and consumers of a scenario to give `crashq audit` a light, steady workload. This load must be
 * dense enough to meet each failure, and light enough that outages show the failure and not the capacity of the
 * consumers. It also removes the scenario's own faults and expectations, and `reject` and `double-ack` of consumers. If
 * the audit simulates only some of the queues, the memory and disk limits shrink in proportion. */
#include "commands/deployment/audit/internal.h"

#include <math.h>

#include "commands/deployment/audit/audit.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"

enum {
    GROUP_CLIENTS_MAX = 3,
    RATE_MIN = 2,          /* messages per second of one client */
    RATE_USUAL = 10,       /* in place of a recording or a closed loop */
    RATE_SUM = 50,         /* the clients share it, so that an audit takes seconds */
    BUSY_PERCENT_MAX = 10, /* of the time of a consumer */
    NAMES_SHOWN_MAX = 5,
    BACKLOG_S = 60,            /* for so long, the consumers of all queues hang */
    USUAL_MESSAGE_BYTES = 256, /* of an added producer */
};

enum change { CHANGE_RATE, CHANGE_SERVICE, CHANGE_COUNT, CHANGE_ERRORS, CHANGE_ADDED, CHANGE_UNROUTED, CHANGES };

static const char *const change_notes[CHANGES] = {
    [CHANGE_RATE] = "counts depend on the rate of each client, which is changed",
    [CHANGE_SERVICE] = "the service time is shortened, so long tasks and capacity are not tested",
    [CHANGE_COUNT] = "only 3 clients of a group are simulated",
    [CHANGE_ERRORS] = "'reject' and 'double-ack' are left out",
    [CHANGE_ADDED] = "queues without a producer or a consumer get one",
    [CHANGE_UNROUTED] = "warning: the messages of these producers reach no queue",
};

struct load {
    struct tree_node *tree;
    double *rates;               /* by queue: messages per second */
    uint32_t *sizes;             /* by queue: the bytes of its largest messages */
    GPtrArray *changed[CHANGES]; /* names */
    guint added;
    double rate_max;
};

/* Random, so that faults meet messages at each stage, but without the long gaps of a Poisson process. */
static void arrivals_put(struct tree_node *group, double rate)
{
    edit_remove(group, "rate rate-unit rate-column arrivals closed-loop messages");
    tree_put(group, "every", edit_value("uniform(%.0fms..%.0fms)", 500 / rate, 1500 / rate));
}

static uint32_t count_limit(struct load *load, struct tree_node *group, const char *name, uint32_t count)
{
    if (count <= GROUP_CLIENTS_MAX)
        return count;
    tree_put(group, "count", edit_value("%d", GROUP_CLIENTS_MAX));
    g_ptr_array_add(load->changed[CHANGE_COUNT], g_strdup(name));
    return GROUP_CLIENTS_MAX;
}

static double rate_max_of(const struct scenario *scenario)
{
    double streams = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        streams += MIN(scenario->producers[i].count, GROUP_CLIENTS_MAX) * (1 + scenario->producers[i].further_count);
    return fmax(floor(RATE_SUM / fmax(streams, 1)), RATE_MIN);
}

static void producer_steady(struct load *load, const struct scenario_producer *producer)
{
    struct tree_node *group = edit_map(edit_map(load->tree, "producers"), producer->name);
    uint32_t count = count_limit(load, group, producer->name, producer->count);
    bool has_rate = producer->arrivals == ARRIVALS_POISSON || producer->arrivals == ARRIVALS_PERIODIC;
    double own = has_rate ? (double)NS_PER_S / (double)MAX(variate_mean(&producer->interval), 1) : RATE_USUAL;
    double wanted = own * producer->count / count, rate = CLAMP(wanted, RATE_MIN, load->rate_max);
    arrivals_put(group, rate);
    if (!has_rate || fabs(rate - wanted) > rate / 100)
        g_ptr_array_add(load->changed[CHANGE_RATE], g_strdup_printf("%s (%.3g/s)", producer->name, rate));
    if (producer->queue == SCENARIO_UNROUTABLE)
        g_ptr_array_add(load->changed[CHANGE_UNROUTED], g_strdup(producer->name));
    for (uint32_t i = 0; producer->queue != SCENARIO_UNROUTABLE && i <= producer->further_count; i++) {
        uint32_t queue = i == 0 ? producer->queue : producer->further[i - 1];
        load->rates[queue] += rate * count;
        load->sizes[queue] = MAX(load->sizes[queue], producer->size_bytes);
    }
}

static void consumer_steady(struct load *load, const struct scenario_consumer *consumer)
{
    struct tree_node *group = edit_map(edit_map(load->tree, "consumers"), consumer->name);
    count_limit(load, group, consumer->name, consumer->count);
    double service_us_max = 1e4 * BUSY_PERCENT_MAX / MAX(load->rates[consumer->queue], RATE_MIN);
    if ((double)variate_mean(&consumer->service) > 1e3 * service_us_max) {
        tree_put(group, "service", edit_value("%.0fus", CLAMP(service_us_max, 1, 1000)));
        g_ptr_array_add(load->changed[CHANGE_SERVICE], g_strdup(consumer->name));
    }
    if (consumer->reject_ppm > 0 || consumer->poison_every > 0 || consumer->ack_again_ppm > 0)
        g_ptr_array_add(load->changed[CHANGE_ERRORS], g_strdup(consumer->name));
    edit_remove(group, "reject double-ack");
}

static struct tree_node *client_add(struct load *load, const char *section, const char *queue)
{
    char name[32];
    do
        g_snprintf(name, sizeof name, "audit%u", ++load->added);
    while (tree_get(edit_map(load->tree, "producers"), name) || tree_get(edit_map(load->tree, "consumers"), name));
    g_autofree char *quoted = scenario_quoted(queue);
    struct tree_node *group = edit_value("{queue: %s}", quoted);
    tree_put(edit_map(load->tree, section), name, group);
    return group;
}

static char *note_new(enum change change, const GPtrArray *names)
{
    GString *note = g_string_new(change_notes[change]);
    for (guint i = 0; i < MIN(names->len, NAMES_SHOWN_MAX); i++)
        g_string_append_printf(note, "%s%s", i == 0 ? ": " : ", ", (const char *)names->pdata[i]);
    if (names->len > NAMES_SHOWN_MAX)
        g_string_append_printf(note, " and %u more", names->len - NAMES_SHOWN_MAX);
    return g_string_free(note, FALSE);
}

/* ---- the queues that are left out ----
 *
 * Queues share the memory and the disk of their node, so many small backlogs can raise an alarm together. The
 * simulated queues therefore get only their share of each limit. */

static double backlog_bytes(const struct load *load, const struct scenario_queue *queue, uint32_t like, bool on_disk)
{
    const struct queue_rules *rules = &queue->rules;
    double size_bytes = load->sizes[like] > 0 ? load->sizes[like] : USUAL_MESSAGE_BYTES;
    double seconds = rules->has_ttl ? fmin(BACKLOG_S, (double)rules->ttl_ns / (double)NS_PER_S) : BACKLOG_S;
    double messages = (load->rates[like] > 0 ? load->rates[like] : RATE_MIN) * seconds;
    messages = rules->has_max_length ? fmin(messages, (double)rules->max_length) : messages;
    messages = rules->has_max_bytes ? fmin(messages, (double)rules->max_bytes / size_bytes) : messages;
    if (on_disk)
        return queue->durable ? messages * (size_bytes + RECORD_MESSAGE_BYTES) : 0;
    return messages * (rules->memory_bytes != 0 ? (double)rules->memory_bytes : size_bytes);
}

/* The backlog of the fullest node. `stand_ins` is NULL for the reduced scenario. */
static double fullest_bytes(const struct load *load, const struct scenario *scenario, const uint32_t *stand_ins,
                            bool on_disk)
{
    double fullest = 0;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        double bytes = 0;
        for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
            if ((scenario->queues[queue].replicas >> node & 1) != 0)
                bytes += backlog_bytes(load, &scenario->queues[queue], stand_ins != NULL ? stand_ins[queue] : queue,
                                       on_disk);
        fullest = fmax(fullest, bytes);
    }
    return fullest;
}

static void limit_share(const struct load *load, const struct scenario *scenario, const struct load_others *others,
                        bool on_disk, GPtrArray *notes)
{
    uint64_t limit_bytes = on_disk ? scenario->alarms.disk_bytes : scenario->alarms.memory_bytes;
    double own = fullest_bytes(load, scenario, NULL, on_disk);
    double all = fullest_bytes(load, others->whole, others->stand_ins, on_disk);
    if (limit_bytes == 0 || own == 0 || own >= all)
        return;
    uint64_t share_bytes = (uint64_t)ceil((double)limit_bytes * own / all);
    struct tree_node *cluster = edit_map(load->tree, "cluster");
    tree_put(on_disk ? edit_map(cluster, "disk") : cluster, on_disk ? "capacity" : "memory",
             edit_value("%" G_GUINT64_FORMAT "B", share_bytes + (on_disk ? scenario->disk_free_bytes : 0)));
    g_ptr_array_add(notes, g_strdup_printf("the simulated queues get %.3g %% of the %s, and the equal ones the rest",
                                           100 * own / all, on_disk ? "disk" : "memory"));
}

void audit_load_put(struct tree_node *tree, const struct scenario *scenario, const struct load_others *others,
                    GPtrArray *notes)
{
    g_autofree uint32_t *sizes = g_new0(uint32_t, scenario->queue_count);
    g_autofree double *rates = g_new0(double, scenario->queue_count);
    g_autofree bool *consumed = g_new0(bool, scenario->queue_count);
    struct load load = {.tree = tree, .rates = rates, .sizes = sizes, .rate_max = rate_max_of(scenario)};
    for (enum change change = 0; change < CHANGES; change++)
        load.changed[change] = g_ptr_array_new_with_free_func(g_free);
    edit_remove(tree, "description duration warm-up delivery-warm-up drain faults check variants vary expect");
    tree_put(tree, "measures", edit_value("{window: 100ms, deadline: 1s}"));
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        producer_steady(&load, &scenario->producers[i]);
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        consumer_steady(&load, &scenario->consumers[i]);
        consumed[scenario->consumers[i].queue] = true;
    }
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        const char *name = scenario->queues[queue].name;
        if (rates[queue] == 0)
            arrivals_put(client_add(&load, "producers", name), RATE_MIN);
        if (!consumed[queue])
            client_add(&load, "consumers", name);
        if (rates[queue] == 0 || !consumed[queue])
            g_ptr_array_add(load.changed[CHANGE_ADDED], g_strdup(name));
    }
    for (int on_disk = 0; others != NULL && on_disk < 2; on_disk++)
        limit_share(&load, scenario, others, on_disk, notes);
    for (enum change change = 0; change < CHANGES; change++) {
        if (load.changed[change]->len > 0)
            g_ptr_array_add(notes, note_new(change, load.changed[change]));
        g_ptr_array_unref(load.changed[change]);
    }
}
