/* The result of a check as text, as JSON and as the files of its directory. */
#include <stdio.h>
#include <string.h>

#include "analysis/result/json.h"
#include "commands/cli/door.h"
#include "commands/terminal/checked.h"

uint32_t properties_expected(const struct scenario *scenario)
{
    uint32_t expected = 0;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *expectation = &scenario->expectations[i];
        bool none = expectation->condition == CONDITION_EQUAL && expectation->low == 0;
        if (none && g_str_equal(expectation->path, "messages.lost"))
            expected |= UINT32_C(1) << PROPERTY_DURABILITY;
    }
    return expected;
}

uint32_t properties_without_faults(const struct scenario *scenario)
{
    struct scenario calm = *scenario;
    calm.check.kills = calm.check.power_offs = calm.check.stops = calm.check.disconnects = calm.check.suspicions = 0;
    struct world_shape *shape = shape_new(&calm, SHAPE_CHECK);
    uint32_t promised = shape->promised;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        promised &= shape->oracle_queue[queue].promised | shape->oracle.promised;
    shape_free(shape);
    return promised;
}

const char *trace_name(const struct check_trace *trace)
{
    return trace->property == PROPERTY_COUNT ? "check" : property_name((enum property)trace->property);
}

GPtrArray *trace_texts(const struct world_shape *shape, const struct check_trace *trace)
{
    GPtrArray *actions = g_ptr_array_new_with_free_func(g_free);
    for (uint32_t i = 0; i < trace->length; i++) {
        char text[ACTION_TEXT_MAX];
        action_text(shape, &trace->actions[i], text);
        g_ptr_array_add(actions, g_strdup(text));
    }
    return actions;
}

/* ---- the covered schedules ---- */

/* The kinds of faults that the check uses: "kill, power-off, disconnect or suspicion". */
static char *faults_text(const struct checked *checked)
{
    const struct scenario_check *bounds = &checked->scenario->check;
    const char *const names[] = {"kill", "power-off", "stop", "disconnect", "suspicion"};
    bool peers = checked->shape->pair_count > 0;
    const uint32_t limits[] = {bounds->kills, bounds->power_offs, peers ? bounds->stops : 0, bounds->disconnects,
                               peers ? bounds->suspicions : 0};
    const char *used[6] = {NULL};
    size_t count = 0;
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++)
        if (limits[i] > 0)
            used[count++] = names[i];
    if (count <= 1)
        return g_strdup(count == 1 ? used[0] : "none is allowed");
    const char *last = used[count - 1];
    used[count - 1] = NULL;
    g_autofree char *first = g_strjoinv(", ", (char **)used);
    return g_strdup_printf("%s or %s", first, last);
}

static char *schedules_text(const struct checked *checked, const struct check_round *round)
{
    g_autofree char *kinds = faults_text(checked), *faults = NULL, *order = NULL;
    if (round->faults == 0)
        faults = g_strdup("every schedule without faults");
    else if (round->faults >= CHECK_IN_ROUNDS)
        faults = g_strdup_printf("every schedule with any number of faults (%s)", kinds);
    else
        faults = g_strdup_printf("every schedule with %u fault%s (%s) at any moment", round->faults,
                                 round->faults == 1 ? "" : "s", kinds);
    if (round->slow_disks)
        order = g_strdup("slow disks, everything else in its usual order");
    else if (round->reorderings == CHECK_UNLIMITED)
        order = g_strdup(round->reduced ? "any other actions out of order, but after the last fault only those of the "
                                          "same node or client"
                                        : "everything else in any order");
    else if (round->reorderings == 0)
        order = g_strdup("everything else in its usual order");
    else
        order = g_strdup_printf("%u action%s out of order", round->reorderings, round->reorderings == 1 ? "" : "s");
    return g_strdup_printf("%s, %s", faults, order);
}

static double checked_elapsed(const struct checked *checked)
{
    return (double)(g_get_monotonic_time() - checked->began_us) / 1e6;
}

void checked_print_round(const struct checked *checked, const struct check_round *round)
{
    g_autofree char *text = NULL;
    const struct check_result *result = &checked->result;
    const struct check_round *before = result->round_count > 1 ? &result->rounds[result->round_count - 2] : NULL;
    if (before != NULL && before->faults == round->faults && before->reorderings < round->reorderings &&
        round->reorderings < CHECK_IN_ROUNDS)
        text =
            g_strdup_printf("... and %u action%s out of order", round->reorderings, round->reorderings == 1 ? "" : "s");
    else
        text = schedules_text(checked, round);
    printf("covered     %s   %.1f s\n", text, checked_elapsed(checked));
    fflush(stdout);
}

/* A check has no schedule of faults: it tries each fault at each moment. */
void checked_print_begin(const struct checked *checked)
{
    enum { SHOWN_MAX = 5 };
    const struct scenario *scenario = checked->scenario;
    printf("%s\n\n", scenario->name);
    for (uint32_t i = 0; i < MIN(scenario->fault_count, SHOWN_MAX); i++)
        printf("%s%s", i == 0 ? "note        faults strike at any moment, not at the times of " : ", ",
               scenario->faults[i].name);
    if (scenario->fault_count > SHOWN_MAX)
        printf(" and %u more", scenario->fault_count - SHOWN_MAX);
    printf(scenario->fault_count > 0 ? "\n" : "");
    fflush(stdout);
}

/* ---- broken properties ---- */

void checked_print_found(const struct checked *checked, const struct check_trace *trace)
{
    bool promised = trace->property < PROPERTY_COUNT && (checked->shape->promised >> trace->property & 1) != 0;
    if (trace->property == PROPERTY_COUNT)
        printf("BUG         a check in the code fails at %s:%d: '%s'", trace->file, trace->line, trace->fact);
    else
        printf("%s %s can break", trace->stops ? "VIOLATED   " : "finding    ", trace_name(trace));
    if (promised && !trace->stops)
        printf(" in a queue that does not promise it");
    if (trace->property < PROPERTY_COUNT && !promised)
        printf(!trace->stops ? ", which this configuration does not promise"
               : (checked->expected >> trace->property & 1) != 0 ? ", although the scenario expects it"
                                                                 : " without any fault");
    printf("   %.1f s\n", checked_elapsed(checked));
    fflush(stdout);
}

enum { LINE_WIDTH = 110 };

/* Prints the properties with this state, after a label; nothing if there is none. */
static void properties_print(const char *label, const struct checked *checked, bool broken, bool tested)
{
    const struct check_result *result = &checked->result;
    int column = 0;
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++) {
        if ((result->found >> property & 1) != broken || (broken || result->exercised[property] > 0) != tested)
            continue;
        const char *name = property_name((enum property)property);
        bool next_line = column + (int)strlen(name) + 2 > LINE_WIDTH;
        if (column == 0 || next_line)
            column = printf("%s%-11s %s", column == 0 ? "" : ",\n", column == 0 ? label : "", name);
        else
            column += printf(", %s", name);
    }
    printf(column > 0 ? "\n" : "");
}

char *checked_vacuous(const struct checked *checked)
{
    const struct scenario_check *asked = &checked->scenario->check;
    const struct check_result *result = &checked->result;
    if (result->verdict == CHECK_VIOLATION)
        return NULL;
    if (result->verdict == CHECK_TRUNCATED && result->round_count == 0)
        return g_strdup_printf("no round was finished (reason: %s)", result->truncated_by);
    uint32_t wanted = asked->properties == PROPERTIES_ALL ? 0 : asked->properties;
    if (asked->messages > 0)
        wanted |= asked->properties & checked->expected;
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        if ((wanted >> property & 1) != 0 && result->exercised[property] == 0)
            return g_strdup_printf("'%s' was not tested", property_name((enum property)property));
    return NULL;
}

/* ---- the end ---- */

static void unfinished_print(const struct checked *checked)
{
    struct check_round round = checked->result.unfinished;
    round.faults = round.faults == 0 && checked->scenario->check.faults > 0 ? 1 : round.faults;
    g_autofree char *text = schedules_text(checked, &round);
    printf("unfinished  %s (reason: %s)\n", text, checked->result.truncated_by);
}

static void verdict_print(const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    const struct scenario_check *bounds = &checked->scenario->check;
    const struct check_trace *last = result->trace_count > 0 ? &result->traces[result->trace_count - 1] : NULL;
    const char *others = result->found != 0 ? "; other properties can break" : "";
    g_autofree char *vacuous = checked_vacuous(checked);
    bool rounds = bounds->faults == CHECK_IN_ROUNDS || bounds->reorderings == CHECK_IN_ROUNDS;
    if (result->verdict == CHECK_TRUNCATED && result->truncated_by != NULL)
        unfinished_print(checked);
    if (last != NULL && last->property == PROPERTY_COUNT)
        printf("verdict     BUG in crashq: please report it with repro.yaml\n");
    else if (result->verdict == CHECK_VIOLATION)
        printf("verdict     VIOLATED: %s is %s\n", trace_name(last),
               (checked->expected >> last->property & 1) != 0 ? "expected by the scenario" : "promised");
    else if (vacuous != NULL)
        printf("verdict     VACUOUS: %s\n", vacuous);
    else if (result->verdict == CHECK_COMPLETE)
        printf("verdict     complete: no %sschedule breaks a promised property%s\n", rounds ? "" : "allowed ", others);
    else
        printf("verdict     nothing promised is broken in the covered schedules; others are not ruled out%s\n", others);
}

void checked_print_end(const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    for (uint32_t i = 0; i < result->trace_count; i++)
        counterexample_print(checked, &result->traces[i]);
    printf("\n");
    properties_print("broken", checked, true, true);
    properties_print("held", checked, false, true);
    properties_print("not tested", checked, false, false);
    printf("explored    %" G_GUINT64_FORMAT " states, %" G_GUINT64_FORMAT
           " transitions, %.2f million/s, %.1f MB; a state was missed with a probability of %.1g\n",
           result->states, result->transitions, (double)result->transitions / checked->seconds / 1e6,
           (double)result->bytes / 1e6, result->omission_probability);
    verdict_print(checked);
}

/* ---- JSON ---- */

static void json_bound(struct json *json, const char *name, uint32_t bound)
{
    if (bound == CHECK_UNLIMITED)
        json_string(json, name, "any");
    else if (bound == CHECK_IN_ROUNDS)
        json_string(json, name, "in rounds");
    else
        json_unsigned(json, name, bound);
}

static void json_bounds(struct json *json, const struct scenario_check *bounds)
{
    json_open(json, "bounds", '{');
    json_unsigned(json, "messages", bounds->messages);
    json_bound(json, "clients", bounds->clients);
    json_bound(json, "kills", bounds->kills);
    json_bound(json, "power_offs", bounds->power_offs);
    json_bound(json, "crashes", bounds->kills); /* the names of format 1 */
    json_bound(json, "power_losses", bounds->power_offs);
    json_bound(json, "stops", bounds->stops);
    json_bound(json, "disconnects", bounds->disconnects);
    json_bound(json, "suspicions", bounds->suspicions);
    json_bound(json, "restarts", bounds->restarts);
    json_bound(json, "timeouts", bounds->timeouts);
    json_bound(json, "reconnects", bounds->reconnects);
    json_bound(json, "ticks", bounds->ticks);
    json_bound(json, "faults", bounds->faults);
    json_bound(json, "reorderings", bounds->reorderings);
    if (bounds->from == CHECK_FROM_RUN)
        json_number(json, "from", (double)bounds->from_ns / 1e9);
    else
        json_string(json, "from", bounds->from == CHECK_FROM_SETTLED ? "settled" : "boot");
    json_close(json, '}');
}

static void json_round(struct json *json, const char *name, const struct check_round *round)
{
    json_open(json, name, '{');
    json_bound(json, "faults", round->faults < CHECK_IN_ROUNDS ? round->faults : CHECK_UNLIMITED);
    json_bound(json, "reorderings", round->reorderings);
    json_bool(json, "slow_disks", round->slow_disks);
    json_unsigned(json, "states", round->states);
    json_unsigned(json, "transitions", round->transitions);
    json_close(json, '}');
}

/* The search ends in the middle of a round if it finds a violation or reaches a limit. */
static void json_rounds(struct json *json, const struct check_result *result)
{
    json_open(json, "covered", '[');
    for (uint32_t i = 0; i < result->round_count; i++)
        json_round(json, NULL, &result->rounds[i]);
    json_close(json, ']');
    if (result->verdict == CHECK_VIOLATION || result->truncated_by != NULL)
        json_round(json, "unfinished", &result->unfinished);
}

static void json_faults_left_out(struct json *json, const struct scenario *scenario)
{
    json_open(json, "faults_left_out", '[');
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        json_string(json, NULL, scenario->faults[i].name);
    json_close(json, ']');
}

static void json_check_properties(struct json *json, const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    json_open(json, "properties", '[');
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++) {
        json_open(json, NULL, '{');
        json_string(json, "name", property_name((enum property)property));
        json_bool(json, "promised", (checked->shape->promised >> property & 1) != 0);
        json_unsigned(json, "steps", result->exercised[property]);
        json_bool(json, "broken", (result->found >> property & 1) != 0);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_trace(struct json *json, const char *name, const struct checked *checked,
                       const struct check_trace *trace)
{
    g_autoptr(GPtrArray) actions = trace_texts(checked->shape, trace);
    char fingerprint[33];
    digest_text(trace->fingerprints[trace->length - 1], fingerprint);
    json_open(json, name, '{');
    json_string(json, "property", trace_name(trace));
    json_bool(json, "violation", trace->stops);
    json_string(json, "fingerprint", fingerprint);
    json_open(json, "actions", '[');
    for (guint action = 0; action < actions->len; action++)
        json_string(json, NULL, actions->pdata[action]);
    json_close(json, ']');
    json_close(json, '}');
}

/* "trace" is the one of repro.yaml. */
static void json_traces(struct json *json, const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    json_open(json, "traces", '[');
    for (uint32_t i = 0; i < result->trace_count; i++)
        json_trace(json, NULL, checked, &result->traces[i]);
    json_close(json, ']');
    if (result->trace_count == 0)
        json_string(json, "trace", NULL);
    else
        json_trace(json, "trace", checked,
                   &result->traces[result->verdict == CHECK_VIOLATION ? result->trace_count - 1 : 0]);
}

char *checked_json(const struct checked *checked, gboolean wall)
{
    const struct check_result *result = &checked->result;
    g_autofree char *vacuous = checked_vacuous(checked);
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_unsigned(&json, "schema", CRASHQ_FORMAT);
    json_string(&json, "crashq", CRASHQ_VERSION);
    json_string(&json, "scenario", checked->scenario->name);
    json_string(&json, "verdict",
                result->verdict == CHECK_VIOLATION ? "violated"
                : vacuous != NULL                  ? "vacuous"
                                                   : "held");
    json_bool(&json, "complete", result->verdict == CHECK_COMPLETE);
    json_string(&json, "vacuous", vacuous);
    json_string(&json, "truncated_by", result->truncated_by);
    json_bounds(&json, &checked->scenario->check);
    json_faults_left_out(&json, checked->scenario);
    json_rounds(&json, result);
    json_unsigned(&json, "states", result->states);
    json_unsigned(&json, "transitions", result->transitions);
    json_unsigned(&json, "depth", result->depth);
    json_unsigned(&json, "largest_level", result->largest_level);
    json_number(&json, "omission_probability", result->omission_probability);
    json_check_properties(&json, checked);
    json_traces(&json, checked);
    if (wall) {
        json_open(&json, "time", '{');
        json_number(&json, "wall", checked->seconds);
        json_number(&json, "transitions_per_second", (double)result->transitions / checked->seconds);
        json_unsigned(&json, "bytes", result->bytes);
        json_close(&json, '}');
    }
    json_close(&json, '}');
    return g_string_free(json.text, FALSE);
}
