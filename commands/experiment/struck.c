#include "commands/experiment/struck.h"

#include "analysis/result/door.h"
#include "analysis/result/json.h"

static bool fault_is_further_part(const struct scenario *scenario, guint fault)
{
    const struct scenario_fault *faults = scenario->faults;
    return fault > 0 && faults[fault].random != NULL && faults[fault].entry == faults[fault - 1].entry;
}

/* The bits that run_struck.faults has if all faults struck. */
static guint64 faults_listed(const struct scenario *scenario)
{
    guint64 listed = 0;
    for (guint fault = 0; scenario != NULL && fault < MIN(scenario->fault_count, STRUCK_FAULTS_MAX); fault++)
        listed |= (guint64)!fault_is_further_part(scenario, fault) << fault;
    return listed;
}

struct run_struck run_struck(const struct scenario *scenario, const struct run_result *result)
{
    guint64 faults = 0;
    for (guint fault = 0, first = 0; fault < MIN(scenario->fault_count, STRUCK_FAULTS_MAX); fault++) {
        first = fault_is_further_part(scenario, fault) ? first : fault;
        faults |= (guint64)(result->totals.fault_fired[fault] > 0) << first;
    }
    return (struct run_struck){faults, faults == faults_listed(scenario) && result->failure == NULL};
}

void struck_add(struct struck *struck, struct run_struck run)
{
    struck->runs++;
    struck->any += run.faults != 0;
    struck->counted += run.counts;
    for (guint64 left = run.faults; left != 0; left &= left - 1)
        struck->by_fault[__builtin_ctzll(left)]++;
}

struct struck struck_of(const struct experiment *experiment)
{
    struct struck struck = {0};
    for (guint i = 0; i < experiment->results->len; i++)
        struck_add(&struck, run_struck(experiment->scenario, experiment->results->pdata[i]));
    return struck;
}

int struck_never(const struct scenario *scenario, const struct struck *struck)
{
    for (guint64 left = faults_listed(scenario); left != 0; left &= left - 1)
        if (struck->by_fault[__builtin_ctzll(left)] == 0)
            return __builtin_ctzll(left);
    return -1;
}

void struck_json(struct json *json, const struct scenario *scenario, const struct struck *struck)
{
    json_open(json, "struck", '{');
    json_unsigned(json, "of_runs", struck->runs);
    json_unsigned(json, "in_runs", struck->any);
    json_unsigned(json, "counted", struck->counted);
    if (scenario != NULL) {
        json_open(json, "faults", '[');
        for (guint64 left = faults_listed(scenario); left != 0; left &= left - 1) {
            json_open(json, NULL, '{');
            json_string(json, "fault", scenario->faults[__builtin_ctzll(left)].name);
            json_unsigned(json, "in_runs", struck->by_fault[__builtin_ctzll(left)]);
            json_close(json, '}');
        }
        json_close(json, ']');
    }
    json_close(json, '}');
}

void experiment_struck_json(struct json *json, const struct experiment *experiment)
{
    struct struck struck = struck_of(experiment);
    struck_json(json, experiment->scenario, &struck);
}

bool struck_read(struct json_object *result, const struct scenario *scenario, struct struck *ret)
{
    struct json_object *stored = field(result, "struck");
    struct struck struck = {0};
    bool whole = field_whole(stored, "of_runs", 0, G_MAXINT64, &struck.runs) &&
                 field_whole(stored, "in_runs", 0, struck.runs, &struck.any) &&
                 field_whole(stored, "counted", 0, struck.runs, &struck.counted);
    guint index = 0;
    for (guint64 left = faults_listed(scenario); whole && left != 0; left &= left - 1)
        whole = field_whole(field_item(stored, "faults", index++), "in_runs", 0, struck.any,
                            &struck.by_fault[__builtin_ctzll(left)]);
    if (whole)
        *ret = struck;
    return whole || stored == NULL;
}
