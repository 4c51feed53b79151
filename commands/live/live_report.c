/* The report of real runs. Unlike that of a simulation, it never repeats a run to tell a story. */
#include <math.h>

#include <json.h>

#include "analysis/story/door.h"
#include "analysis/text/text_value.h"
#include "commands/live/live_runs.h"
#include "commands/terminal/door.h"
#include "sim/scenario/text_file.h"

#define LINE_COLUMNS 110

static const struct run_result *run_at(const struct experiment *experiment, guint index)
{
    return experiment->results->pdata[index];
}

static double measure_mean(const struct experiment *experiment, const char *path)
{
    double sum = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        sum += result_value(run_at(experiment, i), path);
    return sum / experiment->results->len;
}

static void measures_print(const struct experiment *experiment, const char *group, const char *names,
                           void (*format)(double value, char text[24]))
{
    g_auto(GStrv) each = g_strsplit(names, " ", -1);
    printf("%-18s", group);
    for (guint i = 0; each[i] != NULL; i++) {
        g_autofree char *path = g_strconcat(group, ".", each[i], NULL);
        char text[24];
        format(measure_mean(experiment, path), text);
        printf("%s %s%s", each[i], text, each[i + 1] != NULL ? ", " : "\n");
    }
}

static void trace_suggest(const struct experiment *experiment, const char *directory, guint64 seed,
                          const struct message *message)
{
    g_autofree char *name = report_message(experiment, message);
    g_autofree char *run = g_strdup_printf("%s/" LIVE_RUN_DIRECTORY, directory, seed), *quoted = text_shell_quoted(run);
    if (name != NULL)
        printf("           crashq trace %s %s\n", quoted, name);
}

/* Prints the first run that violated the property, or else the first with a finding. False: there is none. */
static bool breach_print(const struct experiment *experiment, enum property property, const char *directory)
{
    guint count = experiment->results->len;
    for (guint i = 0; i < 2 * count; i++) {
        const struct run_result *run = run_at(experiment, i % count);
        if (((i < count ? run_violated(experiment, run) : run_findings(experiment, run)) >> property & 1) == 0)
            continue;
        struct breach first = violation_first(experiment, run, property);
        g_autofree char *subject = violation_subject(experiment->shape, &first.message);
        printf("  %-8s %s%s: %" G_GUINT64_FORMAT " in seed %" G_GUINT64_FORMAT ", first %s\n",
               i < count ? "VIOLATED" : "finding", property_name(property), i < count ? "" : " (not promised)",
               i < count ? first.violations : run->totals.breaches[property], run->seed, subject);
        trace_suggest(experiment, directory, run->seed, &first.message);
        return true;
    }
    return false;
}

static void names_print(const char *title, uint32_t properties)
{
    int column = properties != 0 ? printf("  %-8s", title) : 0;
    for (; properties != 0; properties &= properties - 1) {
        const char *name = property_name((enum property)__builtin_ctz(properties));
        if (column + (int)strlen(name) > LINE_COLUMNS)
            column = printf("\n%10s", "");
        column += printf(" %s%s", name, (properties & (properties - 1)) != 0 ? "," : "\n");
    }
}

static void properties_print(const struct live_runs *runs, const char *directory)
{
    const struct experiment *experiment = runs->experiment;
    uint32_t unbroken = runs->promised, untested = 0;
    printf("\nproperties\n");
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++) {
        if (breach_print(experiment, (enum property)property, directory))
            unbroken &= ~(1u << property);
        for (guint i = 0; i < experiment->results->len; i++)
            untested |= (uint32_t)(run_at(experiment, i)->totals.exercised[property] == 0) << property;
    }
    names_print("held", unbroken & ~untested);
    names_print("not tested:", unbroken & untested);
}

static void expectations_print(const struct experiment *experiment, const char *directory)
{
    static const char *const verdicts[] = {"held", "FAILED", "untested"};
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *result =
            &g_array_index(experiment->expectations, struct expectation_result, i);
        const struct witness *witness = report_witness(experiment, result);
        printf("%s  %-8s %-44s got %s\n", i == 0 ? "\nexpectations\n" : "", verdicts[result->verdict],
               result->expectation->text, result->actual);
        if (witness != NULL)
            trace_suggest(experiment, directory, result->seed, &witness->message);
    }
}

void live_report_print(const struct live_runs *runs, const struct prediction *prediction, const char *directory)
{
    const struct experiment *experiment = runs->experiment;
    g_autofree char *vacuous = NULL;
    int status = experiment_status(experiment, &vacuous);
    prediction_print(prediction);
    printf("\nAll that follows is measured%s. A real run cannot be replayed exactly.\n",
           experiment->results->len > 1 ? ", as means over the runs" : "");
    if (experiment->results->len < experiment->asked)
        printf("INCOMPLETE: only %u of %" G_GUINT64_FORMAT " runs have a result\n", experiment->results->len,
               experiment->asked);
    if (vacuous != NULL)
        printf("%s: %s\n", status == EXIT_VACUOUS ? "VACUOUS" : "Note", vacuous);
    if (!isnan(measure_mean(experiment, "messages.lost")))
        answers_print(experiment);
    for (guint i = 0; i < runs->notes->len; i++)
        printf("Note: %s.\n", (const char *)runs->notes->pdata[i]);
    outages_print(experiment);
    faults_print(experiment);
    printf("\n");
    measures_print(experiment, "messages", "attempted acknowledged rejected unanswered delivered kept reordered",
                   text_count);
    measures_print(experiment, "latency.confirm", "p50 p90 p99 max", text_seconds);
    measures_print(experiment, "latency.delivery", "p50 p90 p99 max", text_seconds);
    properties_print(runs, directory);
    expectations_print(experiment, directory);
    g_autofree char *failed = g_ascii_strup(status_verdict(status), -1);
    printf("\nverdict  %s\n", status == EXIT_HELD ? "held" : failed);
}

static json_object *live_object(const struct live_runs *runs, const struct prediction *prediction)
{
    g_autofree char *text = prediction_json(prediction, runs->notes);
    json_object *whole = json_tokener_parse(text), *live = json_object_get(json_object_object_get(whole, "live"));
    json_object_put(whole);
    return live;
}

char *live_report_json(const struct live_runs *runs, const struct prediction *prediction)
{
    const struct run_result *run = experiment_telling_run(runs->experiment);
    g_autofree char *usual = report_json(runs->experiment, run, FALSE);
    json_object *result = json_tokener_parse(usual);
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++) {
        json_object *entry = json_object_array_get_idx(json_object_object_get(result, "properties"), property);
        json_object_object_add(entry, "promised", json_object_new_boolean((runs->promised >> property & 1) != 0));
        json_object_object_add(entry, "tested", json_object_new_boolean(run->totals.exercised[property] > 0));
    }
    json_object_object_add(result, "fingerprint", NULL);
    g_autofree char *evidence =
        g_strdup_printf("measured on %s %s in this run", runs->plan.broker->title, runs->plan.installation.version);
    json_object_object_add(result, "evidence", json_object_new_string(evidence));
    json_object_object_add(result, "live", live_object(runs, prediction));
    int style = JSON_C_TO_STRING_PRETTY | JSON_C_TO_STRING_SPACED | JSON_C_TO_STRING_NOSLASHESCAPE;
    char *text = g_strconcat(json_object_to_json_string_ext(result, style), "\n", NULL);
    json_object_put(result);
    return text;
}
