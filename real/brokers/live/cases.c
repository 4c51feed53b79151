/* Records for each queue of `crashq live` whether the faults affected it, and which settings (facts,
 * sim/scenario/profiles/facts.h) the run covered. Such a record is a case. `make fidelity` turns the cases of all
 * recordings into the table of the evidence. */
#include "analysis/result/json.h"
#include "real/brokers/live/live.h"

#include <math.h>

#include "sim/scenario/profiles/facts.h"
#include "sim/scenario/yaml/value.h"

/* Whether a measured or a predicted value disagrees with the runs without faults. */
static bool queue_has_effect(const struct prediction *prediction, uint32_t queue)
{
    for (guint i = 0; i < prediction->rows->len; i++) {
        const struct prediction_row *row = &g_array_index(prediction->rows, struct prediction_row, i);
        if (row->queue == queue && !isnan(row->calm.median) &&
            (!agreement_holds(row->measure->unit, &row->calm, row->measured.median) ||
             !agreement_holds(row->measure->unit, &row->calm, row->predicted.median)))
            return true;
    }
    return false;
}

static void text_add(GPtrArray *texts, const char *name, const char *value)
{
    g_autofree char *text = g_strconcat(name, "=", value, NULL);
    if (!g_ptr_array_find_with_equal_func(texts, text, g_str_equal, NULL))
        g_ptr_array_add(texts, g_steal_pointer(&text));
}

/* Kafka's real clients are librdkafka, so they have its defaults, and they connect to the leader. */
static bool librdkafka_has(const struct fact *fact, const struct facts *facts)
{
    bool named = false;
    for (guint i = 0; i < facts->list->len; i++) {
        const struct fact *other = &g_array_index(facts->list, struct fact, i);
        if (g_str_has_suffix(other->name, ".*.client") && !(named = g_strcmp0(other->value, "librdkafka") == 0))
            return false;
    }
    if (!named || !(g_str_has_prefix(fact->name, FACT_OF_PRODUCERS) || g_str_has_prefix(fact->name, FACT_OF_CONSUMERS)))
        return false;
    return g_str_has_suffix(fact->name, ".*.connect") ? g_str_has_prefix(fact->value, FACTS_NODE) : !fact->written;
}

/* The value that the real run had; NULL: the usual one. */
static const char *fact_measured(const struct fact *fact, const struct facts *facts, const char *broker)
{
    if (g_str_equal(broker, live_kafka.title) && librdkafka_has(fact, facts))
        return fact->value;
    static const char *const of_library[][2] = {
        {".*.client", "librabbitmq"}, {".*.heartbeat-timers", "idle"}, {".*.after-cancel", "reconnect"}};
    for (size_t i = 0; g_str_equal(broker, live_rabbitmq.title) && i < G_N_ELEMENTS(of_library); i++)
        if (g_str_has_suffix(fact->name, of_library[i][0]))
            return of_library[i][1];
    bool balances = g_str_has_suffix(fact->name, ".*.connect") && g_strcmp0(fact->value, "balancer") == 0;
    return balances || (!live_applies(broker, fact->name) && (fact->written || fact->usual != NULL)) ? NULL
                                                                                                     : fact->value;
}

/* A time of the machine is an input of the prediction, so the case covers the times from the default to this one. */
static void machine_add(GPtrArray *texts, const struct prediction *prediction, const struct fact *fact)
{
    static const char *const keys[][2] = {{"cluster.boot-time", "boot_max"}, {"cluster.disk.fsync", "fsync"}};
    for (size_t i = 0; i < G_N_ELEMENTS(keys); i++) {
        double seconds = field_number(field(prediction->measured, "machine"), keys[i][1]);
        if (!g_str_equal(fact->name, keys[i][0]) || !(seconds >= 0 && seconds <= MACHINE_MAX_S))
            continue;
        g_autofree char *measured = duration_text((int64_t)ceil(seconds * 1e5) * 10000);
        text_add(texts, fact->name, fact->usual);
        text_add(texts, fact->name, measured);
    }
}

/* Leaves out the names whose values are all usual. */
static void facts_json(struct json *json, const struct prediction *prediction, const struct facts *facts)
{
    const char *broker = field_text(prediction->measured, "broker");
    g_autoptr(GHashTable) unusual = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < facts->list->len; i++) {
        const struct fact *fact = &g_array_index(facts->list, struct fact, i);
        const char *value = fact_measured(fact, facts, broker);
        if (value != NULL && g_strcmp0(value, fact->usual) != 0)
            g_hash_table_add(unusual, fact->name);
    }
    for (guint i = 0; i < facts->list->len; i++) {
        const struct fact *fact = &g_array_index(facts->list, struct fact, i);
        const char *value = fact_measured(fact, facts, broker);
        if (value != NULL && g_hash_table_contains(unusual, fact->name))
            text_add(texts, fact->name, value);
        machine_add(texts, prediction, fact);
    }
    json_texts(json, "facts", texts);
}

void cases_json(struct json *json, const struct prediction *prediction)
{
    const struct scenario *scenario = prediction->scenario;
    json_open(json, "cases", '[');
    for (uint32_t queue = 0; scenario->tree != NULL && queue < scenario->queue_count; queue++) {
        struct facts facts;
        facts_init(&facts, scenario, scenario->tree, queue);
        json_open(json, NULL, '{');
        json_string(json, "queue", scenario->queues[queue].name);
        json_bool(json, "effect", queue_has_effect(prediction, queue));
        json_string(json, "replication", facts.replication);
        json_string(json, "faults", facts.faults);
        facts_json(json, prediction, &facts);
        json_close(json, '}');
        facts_clear(&facts);
    }
    json_close(json, ']');
}
