/* The hidden command `crashq trial` performs one run for `crashq test`. It runs the user's program as `serve
 * --virtual-time` does, and writes a JSON result (the answer, test_run.h). */
#include <fcntl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "commands/study/experiment/experiment.h"
#include "real/programs/test_run/internal.h"
#include "real/programs/test_run/test_run.h"
#include "real/programs/verdict/verdict.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/path_patterns.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define EVENT_BYTES_MAX (32U << 20) /* more than the tracer's excerpts */
#define AFTER_EXPECTATION "'crashq list measures' explains the measure."
#define AFTER_BREACH "This is a bug in crashq, not in the program. Please report it with this run's folder."

struct test_run_options {
    struct serve_options serve;
    bool learns;
};

struct test_run {
    bool learns, too_busy;
    struct tree_node *tree;
    struct survey *survey;
    struct run_story *story;
    GByteArray *events;              /* the first ones; see struct event_bytes */
    const struct protocol *protocol; /* another one that the program has tried, or NULL */
    struct json json;                /* the answer; without a text until the run is judged */
};

/* ---- during the run ---- */

static void test_run_recorded(void *context, const struct stage *stage, const struct history_event *event)
{
    struct test_run *test_run = context;
    survey_recorded(test_run->survey, stage, event);
    run_story_recorded(test_run->story, stage, event);
}

static void test_run_published(void *context, const struct publication *publication, uint32_t queues)
{
    survey_published(((struct test_run *)context)->survey, publication, queues);
}

static void test_run_missed(void *context, const char *virtual_host, const char *name, bool is_exchange)
{
    survey_missed(((struct test_run *)context)->survey, virtual_host, name, is_exchange);
}

static void test_run_noted(void *context, int64_t time_ns, const char *text, bool of_fault)
{
    struct test_run *test_run = context;
    run_story_noted(test_run->story, time_ns, text, of_fault);
}

static void test_run_recognised(void *context, const char *protocol)
{
    protocol_recognised(&((struct test_run *)context)->protocol, protocol);
}

static void test_run_heard(void *context, const struct tracer_event *event, const char *bytes)
{
    struct test_run *test_run = context;
    struct traffic_event traffic;
    run_story_hear(test_run->story, event, bytes);
    if (test_run->events->len < EVENT_BYTES_MAX)
        g_byte_array_append(g_byte_array_append(test_run->events, (const guint8 *)event, sizeof *event),
                            (const guint8 *)bytes, event->bytes);
    if (event->kind != TRACER_EVENT_TRAFFIC)
        return;
    memcpy(&traffic, bytes, sizeof traffic);
    if (traffic.port != SERVER_PORT)
        protocol_dialled(&test_run->protocol, traffic.port);
}

static bool test_run_turned(void *context, const struct stage *stage, struct gateway *gateway)
{
    struct test_run *test_run = context;
    run_story_listen(test_run->story, stage->now_ns);
    if (test_run->learns)
        survey_turned(test_run->survey, stage, gateway);
    test_run->too_busy = survey_events(test_run->survey) >= TEST_RUN_EVENTS_MAX / (test_run->learns ? 4 : 1);
    return !test_run->too_busy && !(test_run->learns && survey_suffices(test_run->survey, stage));
}

/* ---- problems ---- */

/* A finding of the verdict has better words than its expectation. */
static void expectation_take(GArray *problems, const struct program_verdict *verdict,
                             const struct expectation_result *result)
{
    const char *path = result->expectation->path;
    const struct judgement *remark =
        path_matches(path, "program.**") ? judgements_find(verdict->remarks, path + strlen("program.")) : NULL;
    g_autofree char *text =
        g_strdup_printf("the expectation '%s' failed with %s", result->expectation->text, result->actual);
    if (remark != NULL)
        problems_add(problems, OUTCOME_FAILED, remark->key, remark->text, remark->remedy);
    else
        problems_add(problems, OUTCOME_FAILED, path, text, AFTER_EXPECTATION);
}

static GArray *problems_find(const struct test_run *test_run, const struct experiment *experiment)
{
    const struct run_result *result = experiment->results->pdata[0];
    GArray *list = problems_of_verdict(result->program_verdict);
    if (result->program_verdict->connections == 0)
        return list;
    for (guint i = 0; i < experiment->expectations->len; i++)
        if (g_array_index(experiment->expectations, struct expectation_result, i).verdict == OUTCOME_FAILED)
            expectation_take(list, result->program_verdict,
                             &g_array_index(experiment->expectations, struct expectation_result, i));
    if (properties_any(run_violated(experiment, result))) {
        const char *property = run_broken_property(experiment, result);
        g_autofree char *text = g_strdup_printf("the broker violated its %s guarantee", property);
        problems_add(list, OUTCOME_FAILED, property, text, AFTER_BREACH);
    }
    if (test_run->too_busy)
        problems_add_too_busy(list);
    if (result->failure != NULL)
        problems_add(list, OUTCOME_UNTESTED, "stopped", result->failure, result->broken ? AFTER_BREACH : NULL);
    return list;
}

/* ---- the answer ---- */

static void file_json(struct json *json, const struct result_file *file)
{
    char *bytes = NULL;
    size_t count = 0;
    FILE *to = open_memstream(&bytes, &count);
    if (file->write != NULL)
        file->write(to, file->content);
    else if (file->text != NULL)
        fputs(file->text, to);
    fclose(to);
    g_autofree char *encoded = g_base64_encode((const guchar *)bytes, count);
    json_string(json, file->name, encoded);
    free(bytes);
}

static bool files_json(const void *context, const struct result_file *files, size_t count, const GPtrArray *recordings)
{
    struct json *json = *(struct json *const *)context;
    for (size_t i = 0; i < count; i++)
        file_json(json, &files[i]);
    for (guint i = 0; i < recordings->len; i++) {
        const struct recording *recording = recordings->pdata[i];
        file_json(json, &(struct result_file){.name = recording->name, .text = recording->text});
    }
    return true;
}

static void evidence_json(struct test_run *test_run, const struct experiment *experiment)
{
    struct json *json = &test_run->json;
    g_autoptr(GPtrArray) recordings = recordings_new();
    recordings_take(recordings, experiment->scenario, test_run->tree);
    g_autofree char *scenario = tree_yaml_short(test_run->tree);
    run_story_judged(test_run->story, ((const struct run_result *)experiment->results->pdata[0])->program_verdict);
    run_story_json(json, test_run->story, &experiment->scenario->guest->end);
    json_open(json, "files", '{');
    serve_files_give(experiment, recordings, files_json, &json);
    file_json(json, &(struct result_file){.name = TEST_RUN_SCENARIO_FILE, .text = scenario});
    file_json(json, &(struct result_file){.name = "output.txt", .text = run_story_output(test_run->story)});
    json_close(json, '}');
}

static void numbers_json(struct json *json, const struct experiment *experiment)
{
    const struct run_result *result = experiment->results->pdata[0];
    const struct program_verdict *verdict = result->program_verdict;
    verdict_numbers_json(json, verdict);
    json_bool(json, "drained", verdict->end->time_ns >= experiment->scenario->duration_ns);
    json_unsigned(json, "published", verdict->messages);
    json_unsigned(json, "deliveries", verdict->deliveries);
    json_number(json, "lost",
                MAX(result_value(result, "messages.lost"), (double)verdict->symptoms[SYMPTOM_BROKER].count));
}

static void outcomes_json(struct json *json, const char *key, const struct experiment *experiment, bool held)
{
    json_open(json, key, '[');
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *it = &g_array_index(experiment->expectations, struct expectation_result, i);
        if (it->verdict != OUTCOME_FAILED && (it->verdict == OUTCOME_HELD) == held)
            json_string(json, NULL, it->expectation->text);
    }
    json_close(json, ']');
}

static void run_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    const struct run_result *result = experiment->results->pdata[0];
    const GPtrArray *limits = served_of(scenario)->virtual_time.limits;
    char fingerprint[33];
    digest_text(virtual_run_outcome(scenario, scenario->guest->fingerprint), fingerprint);
    json_string(json, "fingerprint", fingerprint);
    json_bool(json, "kept_writes", served_of(scenario)->virtual_time.keeps_writes);
    json_open(json, "struck", '[');
    for (uint32_t fault = 0; fault < scenario->guest->own_faults; fault++)
        json_bool(json, NULL, result->faults[fault].injected);
    json_close(json, ']');
    json_texts(json, "limits", limits);
    outcomes_json(json, "held", experiment, true);
    outcomes_json(json, "untested", experiment, false);
    numbers_json(json, experiment);
}

static int test_run_judged(void *context, const struct experiment *experiment, int status)
{
    (void)status;
    struct test_run *test_run = context;
    const struct scenario *scenario = experiment->scenario;
    const struct program_verdict *verdict = ((const struct run_result *)experiment->results->pdata[0])->program_verdict;
    g_autoptr(GArray) problems = problems_find(test_run, experiment);
    protocol_advise(test_run->protocol, problems);
    const char *outcome = problems_outcome(problems, verdict, scenario->guest->own_faults > 0);
    test_run->json = (struct json){.text = g_string_new(NULL), .one_line = TRUE};
    json_open(&test_run->json, NULL, '{');
    json_string(&test_run->json, "outcome", outcome);
    run_json(&test_run->json, experiment);
    if (problems->len > 0)
        problems_json(&test_run->json, problems, verdict, test_run->learns);
    if (test_run->learns)
        survey_json(&test_run->json, test_run->survey, scenario);
    struct event_bytes events = {(const char *)test_run->events->data, test_run->events->len, 0};
    if (job_steps_json(&test_run->json, scenario, events, test_run->learns) || problems->len > 0 || test_run->learns)
        evidence_json(test_run, experiment);
    json_close(&test_run->json, '}');
    return EXIT_HELD;
}

static int test_run_main(const void *parsed)
{
    const struct test_run_options *options = parsed;
    g_autoptr(GPtrArray) problems = NULL;
    FILE *answer = fcntl(TEST_RUN_DESCRIPTOR, F_SETFD, FD_CLOEXEC) == 0 ? fdopen(TEST_RUN_DESCRIPTOR, "w") : NULL;
    if (answer == NULL) {
        cli_say(stderr, "crashq: 'trial' is a part of 'crashq test'. Try: crashq test -- python3 worker.py\n");
        return EXIT_USAGE;
    }
    struct test_run test_run = {.learns = options->learns,
                                .tree = scenario_read_tree("-", NULL, NULL, &problems, &(bool){false}),
                                .survey = survey_new(),
                                .events = g_byte_array_new(),
                                .story = run_story_new(STDERR_FILENO)};
    struct watcher watcher = {test_run_recorded,   test_run_published, test_run_missed,
                              test_run_recognised, test_run_noted,     test_run_heard,
                              test_run_turned,     test_run_judged,    &test_run};
    struct serve_options serve = options->serve;
    serve.tree = test_run.tree;
    serve.server.watcher = &watcher;
    serve.virtual_run.wanted = true;
    prctl(PR_SET_NAME, "crashq-trial"); /* instead of "exe" */
    g_unsetenv(WORK_LEDGER_VARIABLE);   /* parallel runs cannot share a ledger */
    cli_problems_print(problems);
    int status = test_run.tree == NULL ? EXIT_USAGE
                 : real_trial_is_wanted(test_run.tree)
                     ? real_trial_perform(&serve, test_run.tree, test_run.learns, answer)
                     : serve_perform(&serve);
    if (test_run.json.text != NULL) {
        fputs(test_run.json.text->str, answer);
        g_string_free(test_run.json.text, TRUE);
    }
    g_clear_pointer(&test_run.tree, tree_free);
    survey_free(test_run.survey);
    g_byte_array_unref(test_run.events);
    run_story_free(test_run.story);
    return fclose(answer) == 0 ? status : exit_worst(status, EXIT_IO);
}

#define OPTIONS struct test_run_options
static const struct option_row rows[] = {
    {ARGUMENTS("FILE -- COMMAND...", serve.request.input.files)},
    {REST(serve.server.command)},
    {"learn", NULL, "add a survey of the program, and end the run when it is complete", FLAG(learns)},
    {"port", "N", "as in serve", OPTION_SERVICE(serve.server.services, SERVICE_AMQP)},
    {"share-network", NULL, "as in serve", FLAG(serve.virtual_run.shares_network)},
    {"discard-writes", NULL, "as in serve", FLAG(serve.virtual_run.isolation.discards_writes)},
    OPTIONS_LOGINS(serve.logins),
    OPTIONS_SERVICES(serve.server.services),
};

const struct command command_trial = {
    .name = "trial",
    .about = "Makes one run for 'crashq test'. Its input and output can change in any release.",
    OPTION_TABLE(rows),
    .defaults = &(const OPTIONS){.serve.server.services.ports[SERVICE_AMQP] = {true, SERVER_PORT}},
    .run = test_run_main,
};
