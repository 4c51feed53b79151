/* The result of an experiment as text and as JSON. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/result/json.h"
#include "analysis/statistics/statistics.h"
#include "analysis/story/door.h"
#include "analysis/text/text_value.h"
#include "commands/experiment/door.h"
#include "commands/terminal/answers.h"
#include "commands/terminal/report.h"
#include "commands/trace/door.h"
#include "models/base/units.h"
#include "sim/scenario/evidence.h"

/* The mean of a measure over the runs; NAN if it is null in one of them. */
static double report_mean(const struct experiment *experiment, const char *format, const char *name)
{
    gsize count = experiment->results->len;
    g_autofree char *path = g_strdup_printf("%s.%s", format, name);
    g_autofree double *values = g_new(double, count);
    for (gsize i = 0; i < count; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        values[i] = measures_get(result->measures, path).value;
        if (isnan(values[i]))
            return NAN;
    }
    return statistics_mean(values, count, 0.95).centre;
}

static void table_messages(const struct experiment *experiment)
{
    static const char *const names[] = {
        "attempted", "acknowledged", "rejected", "unanswered",  "delivered", "consumed",   "recovered", "returned",
        "lost",      "kept",         "missing",  "unprocessed", "exhausted", "duplicated", "reordered", "unexpected",
        "expired",   "dead_lettered", "overflowed", "timed_out"};
    size_t usual = G_N_ELEMENTS(names) - 4, shown = usual; /* the last line only if a rule had an effect */
    for (size_t i = usual; i < G_N_ELEMENTS(names); i++)
        shown = report_mean(experiment, "messages", names[i]) > 0 ? G_N_ELEMENTS(names) : shown;
    printf("\nmessages\n");
    for (size_t i = 0; i < shown; i++) {
        char text[24];
        text_count(report_mean(experiment, "messages", names[i]), text);
        printf("  %-13s%10s%s", names[i], text, i % 4 == 3 ? "\n" : "");
    }
}

static void table_availability(const struct experiment *experiment)
{
    static const char *const sides[] = {"availability.publish", "availability.delivery"};
    g_autofree char *deadline =
        text_value(MEASURE_SECONDS, (double)experiment->scenario->deadline_ns / (double)NS_PER_S);
    g_autofree char *head = g_strdup_printf("availability within %s", deadline);
    printf("\n%-26s %12s %12s %12s %12s\n", head, "requests", "time", "worst 1 s", "max outage");
    for (size_t i = 0; i < G_N_ELEMENTS(sides); i++) {
        char requests[24], time[24], worst[24], outage[24];
        text_share(report_mean(experiment, sides[i], "requests"), requests);
        text_share(report_mean(experiment, sides[i], "time"), time);
        text_share(report_mean(experiment, sides[i], "windowed.1s"), worst);
        text_seconds(report_mean(experiment, sides[i], "max_outage"), outage);
        printf("  %-24s %12s %12s %12s %12s\n", strchr(sides[i], '.') + 1, requests, time, worst, outage);
    }
}

static void table_latency(const struct experiment *experiment)
{
    static const char *const kinds[] = {"confirm", "delivery", "completion"};
    static const char *const columns[] = {"mean", "p50", "p90", "p99", "p999", "max"};
    printf("\n%-16s", "latency");
    for (size_t i = 0; i < G_N_ELEMENTS(columns); i++)
        printf(" %11s", columns[i]);
    printf("\n");
    for (size_t kind = 0; kind < G_N_ELEMENTS(kinds); kind++) {
        g_autofree char *path = g_strdup_printf("latency.%s", kinds[kind]);
        printf("  %-14s", kinds[kind]);
        for (size_t i = 0; i < G_N_ELEMENTS(columns); i++) {
            char text[24];
            text_seconds(report_mean(experiment, path, columns[i]), text);
            printf(" %11s", text);
        }
        printf("\n");
    }
}

/* Prints, for one run, the duration of each phase of a failover, in seconds since the fault. */
static void table_failovers(const struct experiment *experiment)
{
    static const char *const names[] = {"detected", "elected", "first_confirm", "recovery"};
    const struct run_result *run = experiment->results->pdata[0];
    const GArray *failovers = run->measures->failovers;
    if (experiment->results->len > 1 || failovers->len == 0)
        return;
    int width = (int)strlen("after fault");
    for (guint i = 0; i < failovers->len; i++)
        width = MAX(width, (int)strlen(g_array_index(failovers, struct failover, i).fault));
    printf("\n%-*s %11s", width + 2, "failovers", "at");
    for (size_t name = 0; name < G_N_ELEMENTS(names); name++)
        printf(" %14s", names[name]);
    printf("\n");
    for (guint i = 0; i < failovers->len; i++) {
        const struct failover *failover = &g_array_index(failovers, struct failover, i);
        printf("  %-*s %9.3f s", width, failover->fault, (double)failover->at_ns / (double)NS_PER_S);
        for (size_t name = 0; name < G_N_ELEMENTS(names); name++) {
            char text[24] = "never";
            g_autofree char *path = g_strconcat("failover.", names[name], NULL);
            double seconds = g_array_index(measures_entries(run->measures, path), double, i);
            if (isfinite(seconds))
                text_seconds(seconds, text);
            printf(" %14s", text);
        }
        printf("\n");
    }
}

/* ---- properties ---- */

struct broken { /* a property over all runs */
    guint64 breaches;
    guint runs;                     /* runs with a breach */
    const struct run_result *first; /* of these */
};

static guint32 violated_properties(const struct experiment *experiment)
{
    guint32 violated = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        violated |= run_violated(experiment, experiment->results->pdata[i]);
    return violated;
}

/* If a promise is broken, the breaches in queues without this promise do not count. */
static struct broken broken_in(const struct experiment *experiment, enum property property)
{
    struct broken broken = {0};
    bool violated = (violated_properties(experiment) >> property & 1) != 0;
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        if (((violated ? run_violated(experiment, result) : run_findings(experiment, result)) >> property & 1) == 0)
            continue;
        broken.breaches +=
            violated ? violation_first(experiment, result, property).violations : result->totals.breaches[property];
        broken.first = broken.runs++ == 0 ? result : broken.first;
    }
    return broken;
}

/* Such as "durability  in 2 of 30 runs, first in seed 4, at 10.000625 s, message web.1/1988, queue orders". */
static void property_print(const struct experiment *experiment, const char *word, enum property property)
{
    struct broken broken = broken_in(experiment, property);
    struct breach breach = violation_first(experiment, broken.first, property);
    g_autofree char *subject = violation_subject(experiment->shape, &breach.message);
    const char *between = "";
    printf("  %-8s %-22s ", word, property_name(property));
    if (experiment->results->len > 1) {
        printf("in %u of %u runs, first in seed %" G_GUINT64_FORMAT, broken.runs, experiment->results->len,
               broken.first->seed);
        between = ", ";
    }
    if (breach.time_ns != NS_NEVER) {
        printf("%sat %.6f s", between, (double)breach.time_ns / (double)NS_PER_S);
        between = ", ";
    }
    if (subject[0] != '\0')
        printf("%s%s", between, subject);
    if (broken.breaches > 1)
        printf(" (%" G_GUINT64_FORMAT " breaches)", broken.breaches);
    printf("\n");
}

static void table_findings(const struct experiment *experiment)
{
    guint32 violated = violated_properties(experiment);
    bool first = true;
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++) {
        if ((violated >> property & 1) != 0 || broken_in(experiment, (enum property)property).runs == 0)
            continue;
        printf("%s", first ? "\nfindings: broken properties that this configuration does not promise\n" : "");
        property_print(experiment, "finding", (enum property)property);
        first = false;
    }
}

/* The properties that were promised and held, in a paragraph. */
static void table_held(const struct experiment *experiment)
{
    enum { HELD_WIDTH = 110 };
    guint32 violated = violated_properties(experiment);
    const char *between = "";
    int column = printf("\npromised and held, with the number of tests:") - 1;
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++) {
        guint64 tested = 0;
        for (guint i = 0; i < experiment->results->len; i++)
            tested += ((const struct run_result *)experiment->results->pdata[i])->totals.exercised[property];
        if ((experiment->shape->promised >> property & 1) == 0 || (violated >> property & 1) != 0 || tested == 0)
            continue;
        g_autofree char *text =
            g_strdup_printf("%s %" G_GUINT64_FORMAT, property_name((enum property)property), tested);
        column += printf("%s", between);
        if (column + 1 + (int)strlen(text) > HELD_WIDTH)
            column = printf("\n ") - 1;
        column += printf(" %s", text);
        between = ",";
    }
    printf("\n");
}

static void breach_append(GString *text, const struct experiment *experiment, const struct run_result *result,
                          enum property property)
{
    const struct breach *first = run_breach(result, property);
    g_string_append_printf(text, "  seed %" G_GUINT64_FORMAT ": %s first broken at %.6f s", result->seed,
                           property_name(property), (double)first->time_ns / (double)NS_PER_S);
    g_autofree char *subject = violation_subject(experiment->shape, &first->message);
    g_string_append_printf(text, "%s%s\n", subject[0] != '\0' ? ", " : "", subject);
}

char *report_breaches(const struct experiment *experiment, const struct run_result *result)
{
    GString *text = g_string_new(NULL);
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        if (run_breach(result, property)->time_ns != NS_NEVER)
            breach_append(text, experiment, result, (enum property)property);
    if (result->failure != NULL)
        g_string_append_printf(text, "  seed %" G_GUINT64_FORMAT ": stopped at %.6f s: %s\n", result->seed,
                               (double)result->totals.simulated_ns / (double)NS_PER_S, result->failure);
    return g_string_free(text, FALSE);
}

/* ---- expectations ---- */

/* Runs the seed again, because only this run needs a record of its events. */
static void story_print(const struct experiment *experiment, guint64 seed, const struct message *message)
{
    struct trace *trace = trace_message(experiment->scenario, seed, message);
    trace_print(trace, 4);
    trace_free(trace);
}

static void expectation_print(const struct experiment *experiment, const struct expectation_result *result)
{
    static const char *const verdicts[] = {"held", "FAILED", "untested"};
    printf("  %-8s %-44s got %s", verdicts[result->verdict], result->expectation->text, result->actual);
    if (result->verdict == EXPECTATION_FAILED && result->expectation->over == EXPECT_EVERY_RUN)
        printf(" (seed %" G_GUINT64_FORMAT ")", result->seed);
    const struct witness *witness = report_witness(experiment, result);
    if (witness != NULL) {
        g_autofree char *message = report_message(experiment, &witness->message);
        printf(", see %s%s%.6f s", message != NULL ? message : "", message != NULL ? " at " : "",
               (double)witness->time_ns / (double)NS_PER_S);
    }
    printf("\n");
    if (witness != NULL && witness->message.sequence != 0)
        story_print(experiment, result->seed, &witness->message);
}

/* Prints the expectations that failed, or all others. Returns their number. */
static guint expectations_print(const struct experiment *experiment, bool failed, const char *title)
{
    guint count = 0;
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *result =
            &g_array_index(experiment->expectations, struct expectation_result, i);
        if ((result->verdict == EXPECTATION_FAILED) != failed)
            continue;
        printf("%s", count++ == 0 ? title : "");
        expectation_print(experiment, result);
    }
    return count;
}

/* The one of these properties that broke first. The others may be its consequences. */
static enum property violated_first(const struct experiment *experiment, guint32 violated)
{
    const struct run_result *result = experiment->results->pdata[0];
    for (guint i = 1; (run_violated(experiment, result) & violated) == 0; i++)
        result = experiment->results->pdata[i];
    guint32 timed = result->totals.violated & violated;
    return timed != 0 ? (enum property)__builtin_ctz(timed) : PROPERTY_DURABILITY;
}

/* Broken promises and failed expectations, each with its own story. */
static void table_failures(const struct experiment *experiment)
{
    guint32 violated = violated_properties(experiment);
    printf("%s", violated != 0 ? "\nfailed\n" : "");
    for (guint32 left = violated; left != 0;) {
        enum property property = violated_first(experiment, left);
        const struct run_result *first = broken_in(experiment, property).first;
        struct breach breach = violation_first(experiment, first, property);
        property_print(experiment, "VIOLATED", property);
        violation_print_story(experiment->scenario, first->seed, property, &breach.message);
        left &= ~(1u << property);
    }
    expectations_print(experiment, true, violated != 0 ? "" : "\nfailed\n");
}

/* ---- the last lines ---- */

static void table_head(const struct experiment *experiment)
{
    const struct run_result *first = experiment->results->pdata[0];
    char fingerprint[33];
    digest_text(first->totals.fingerprint, fingerprint);
    if (experiment->results->len == 1)
        printf("%s\nseed %" G_GUINT64_FORMAT ", fingerprint %s\n", experiment->scenario->name, first->seed,
               fingerprint);
    else
        printf("%s\nmeans over %u runs, seeds %" G_GUINT64_FORMAT " to %" G_GUINT64_FORMAT "; +- is a 95 %% interval\n",
               experiment->scenario->name, experiment->results->len, first->seed,
               first->seed + experiment->results->len - 1);
    if (experiment->results->len < experiment->asked)
        printf("INTERRUPTED after %u of %" G_GUINT64_FORMAT " runs: the results cover only these\n",
               experiment->results->len, experiment->asked);
}

void report_table(const struct experiment *experiment, const struct request *request, const char *file)
{
    g_autofree char *vacuous = NULL;
    int status = experiment_status(experiment, &vacuous);
    table_head(experiment);
    printf("\n");
    bool harmed =
        status == EXIT_VIOLATED || (status == EXIT_VACUOUS && report_mean(experiment, "messages", "lost") > 0);
    if (vacuous != NULL && !harmed)
        printf("%s: %s\n", status == EXIT_INTERNAL ? "BUG" : "VACUOUS", vacuous);
    answers_print(experiment);
    table_failures(experiment);
    if (vacuous != NULL && harmed)
        printf("\n%s: %s\n", status == EXIT_VACUOUS ? "VACUOUS" : "note", vacuous);
    outages_print(experiment);
    faults_print(experiment);
    table_messages(experiment);
    table_availability(experiment);
    table_latency(experiment);
    queues_print(experiment);
    table_failovers(experiment);
    table_findings(experiment);
    table_held(experiment);
    expectations_print(experiment, false, "\nexpectations\n");
    if (experiment->scenario->guest != NULL)
        return; /* the verdict on the program follows */
    g_autofree char *failed = g_ascii_strup(status_verdict(status), -1);
    printf("\nverdict  %s\n", status == EXIT_HELD ? "held" : failed);
    g_autofree char *evidence = evidence_text(experiment->scenario);
    printf("evidence %s\n", evidence);
    (void)request, (void)file;
}
