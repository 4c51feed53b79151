/* Counts the runs in which the faults of a scenario took effect. Reports compute confidence bounds from this
 * number, such as for the chance of a loss. A run counts only if each listed fault occurred and the run did not stop
 * early. The parts of a random fault are one fault. */
#include "commands/study/runs/runs.h"

#include <string.h>

#include "analysis/measures/series/timeline.h"
#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "sim/scenario/keys/keys.h"

static bool fault_is_further_part(const struct scenario *scenario, guint fault)
{
    const struct scenario_fault *faults = scenario->faults;
    return fault > 0 && faults[fault].random != NULL && faults[fault].entry == faults[fault - 1].entry;
}

void fault_outcomes_note(struct fault_outcome *outcomes, const struct history_event *event)
{
    if (event->kind == HISTORY_FAULT_BEGINS)
        outcomes[event->fault].injected = 1;
    if (event->kind == HISTORY_FAULT_SKIPPED && outcomes[event->fault].reason == 0)
        outcomes[event->fault] = (struct fault_outcome){outcomes[event->fault].injected, (uint16_t)event->value,
                                                        event->actor, event->time_ns};
}

char *injected_word(const struct scenario *scenario, const struct run_result *result)
{
    bool has_any = false;
    for (guint fault = 0; fault < scenario->fault_count; fault++)
        has_any |= result->faults[fault].injected != 0;
    char *word = g_malloc0(scenario->fault_count + 1);
    for (guint fault = 0, listed = 0; fault < scenario->fault_count; fault++) {
        if (!fault_is_further_part(scenario, fault))
            word[listed++] = '0';
        /* A design without a standby has nothing to promote, and still meets the other faults of a comparison. */
        if (result->faults[fault].injected || (has_any && result->faults[fault].reason == SKIP_ONE_SITE))
            word[listed - 1] = '1';
    }
    return word;
}

bool run_counts(const struct scenario *scenario, const struct run_result *result)
{
    g_autofree char *word = injected_word(scenario, result);
    return strchr(word, '0') == NULL && result->failure == NULL;
}

static guint64 *injected_count_at(struct injected_faults *injected, guint listed)
{
    if (injected->by_fault == NULL)
        injected->by_fault = g_array_new(FALSE, TRUE, sizeof(guint64));
    g_array_set_size(injected->by_fault, MAX(injected->by_fault->len, listed + 1));
    return &g_array_index(injected->by_fault, guint64, listed);
}

static guint64 injected_count(const struct injected_faults *injected, guint listed)
{
    const GArray *counts = injected->by_fault;
    return counts != NULL && listed < counts->len ? g_array_index(counts, guint64, listed) : 0;
}

void injected_add(struct injected_faults *injected, const char *word, bool counts)
{
    injected->runs++;
    injected->any += strchr(word, '1') != NULL;
    injected->counted += counts;
    for (guint listed = 0; word[listed] != '\0'; listed++)
        *injected_count_at(injected, listed) += word[listed] == '1';
}

void injected_clear(struct injected_faults *injected)
{
    g_clear_pointer(&injected->by_fault, g_array_unref);
}

struct injected_faults injected_of(const struct experiment *experiment)
{
    struct injected_faults injected = {0};
    for (guint i = 0; i < experiment->results->len; i++) {
        g_autofree char *word = injected_word(experiment->scenario, experiment->results->pdata[i]);
        injected_add(&injected, word, run_counts(experiment->scenario, experiment->results->pdata[i]));
    }
    return injected;
}

int injected_never(const struct scenario *scenario, const struct injected_faults *injected)
{
    for (guint fault = 0, listed = 0; scenario != NULL && fault < scenario->fault_count; fault++)
        if (!fault_is_further_part(scenario, fault) && injected_count(injected, listed++) == 0)
            return (int)fault;
    return -1;
}

int experiment_missed_fault(const struct experiment *experiment)
{
    struct injected_faults injected = injected_of(experiment);
    int fault = injected_never(experiment->scenario, &injected);
    injected_clear(&injected);
    return fault;
}

/* A brief fault can also meet jobs through the outage that follows it. */
static bool run_met_job(const struct run_result *result)
{
    const GArray *spans = result->measures->fault_spans;
    for (guint i = 0; i < spans->len; i++)
        if (g_array_index(spans, struct fault_span, i).met_job)
            return true;
    return result_value(result, "outage.publish.longest") > 0 || result_value(result, "outage.processing") > 0;
}

bool experiment_met_no_job(const struct experiment *experiment)
{
    if (!experiment->scenario->has_fault_set || experiment->scenario->fault_count == 0)
        return false;
    for (guint i = 0; i < experiment->results->len; i++)
        if (run_met_job(experiment->results->pdata[i]))
            return false;
    return true;
}

void injected_json(struct json *json, const struct scenario *scenario, const struct injected_faults *injected)
{
    json_open(json, "struck", '{');
    json_unsigned(json, "of_runs", injected->runs);
    json_unsigned(json, "in_runs", injected->any);
    json_unsigned(json, "counted", injected->counted);
    if (scenario != NULL) {
        json_open(json, "faults", '[');
        for (guint fault = 0, listed = 0; fault < scenario->fault_count; fault++) {
            if (fault_is_further_part(scenario, fault))
                continue;
            json_open(json, NULL, '{');
            json_string(json, "fault", scenario->faults[fault].name);
            json_string(json, "action", scenario->faults[fault].kind->keys[0].name);
            json_unsigned(json, "in_runs", injected_count(injected, listed++));
            json_close(json, '}');
        }
        json_close(json, ']');
    }
    json_close(json, '}');
}

void experiment_injected_json(struct json *json, const struct experiment *experiment)
{
    struct injected_faults injected = injected_of(experiment);
    injected_json(json, experiment->scenario, &injected);
    injected_clear(&injected);
}

bool injected_read(struct json_object *result, const struct scenario *scenario, struct injected_faults *ret)
{
    struct json_object *stored = field(result, "struck");
    struct injected_faults injected = {0};
    bool whole = field_whole(stored, "of_runs", 0, G_MAXINT64, &injected.runs) &&
                 field_whole(stored, "in_runs", 0, injected.runs, &injected.any) &&
                 field_whole(stored, "counted", 0, injected.runs, &injected.counted);
    for (guint fault = 0, listed = 0; whole && scenario != NULL && fault < scenario->fault_count; fault++) {
        if (fault_is_further_part(scenario, fault))
            continue;
        guint64 *count = injected_count_at(&injected, listed);
        whole = field_whole(field_item(stored, "faults", listed++), "in_runs", 0, injected.any, count);
    }
    if (whole)
        *ret = injected;
    else
        injected_clear(&injected);
    return whole;
}
