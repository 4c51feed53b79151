/* crashq trial: runs a command as `serve --virtual-time` does, and answers `crashq test` (door.h). */
#include <fcntl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "commands/study/experiment/door.h"
#include "real/programs/conduct/door.h"
#include "real/programs/trial/door.h"
#include "real/programs/trial/parts.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml_tree.h"

#define AFTER_EXPECTATION "'crashq list measures' explains the measure."
#define AFTER_BREACH "This is a bug of crashq, and not of the program. Please report it with the folder of this run."

struct trial_options {
    struct serve_options serve;
    bool learns;
};

struct trial {
    bool learns, too_busy;
    struct tree_node *tree;
    struct survey *survey;
    struct run_story *story;
    const struct protocol *protocol; /* another one that the program has tried, or NULL */
    struct json json;                /* the answer; without a text until the run is judged */
};

/* ---- during the run ---- */

static void trial_recorded(void *context, const struct stage *stage, const struct history_event *event)
{
    struct trial *trial = context;
    survey_recorded(trial->survey, stage, event);
    run_story_recorded(trial->story, stage, event);
}

static void trial_published(void *context, const struct publication *publication, uint32_t queues)
{
    survey_published(((struct trial *)context)->survey, publication, queues);
}

static void trial_missed(void *context, const char *virtual_host, const char *name, bool is_exchange)
{
    survey_missed(((struct trial *)context)->survey, virtual_host, name, is_exchange);
}

static void trial_noted(void *context, int64_t time_ns, const char *text, bool of_fault)
{
    struct trial *trial = context;
    run_story_noted(trial->story, time_ns, text, of_fault);
    protocol_noted(&trial->protocol, text);
}

static void trial_heard(void *context, const struct news *news, const char *bytes)
{
    struct trial *trial = context;
    struct traffic_news traffic;
    run_story_hear(trial->story, news, bytes);
    if (news->kind != NEWS_TRAFFIC)
        return;
    memcpy(&traffic, bytes, sizeof traffic);
    if (traffic.port != SERVER_PORT)
        protocol_dialled(&trial->protocol, traffic.port);
}

static bool trial_turned(void *context, const struct stage *stage, struct gateway *gateway)
{
    struct trial *trial = context;
    run_story_listen(trial->story, stage->now_ns);
    if (trial->learns)
        survey_turned(trial->survey, stage, gateway);
    trial->too_busy = survey_events(trial->survey) >= TRIAL_EVENTS_MAX / (trial->learns ? 4 : 1);
    return !trial->too_busy && !(trial->learns && survey_suffices(trial->survey, stage));
}

/* ---- problems ---- */

/* A finding of the verdict has better words than its expectation. */
static void expectation_take(GArray *problems, const struct conduct *conduct, const struct expectation_result *result)
{
    const char *path = result->expectation->path;
    const struct judgement *remark =
        g_str_has_prefix(path, "program.") ? judgements_find(conduct->remarks, path + strlen("program.")) : NULL;
    g_autofree char *text =
        g_strdup_printf("the expectation '%s' failed with %s", result->expectation->text, result->actual);
    if (remark != NULL)
        problems_add(problems, OUTCOME_FAILED, remark->key, remark->text, remark->remedy);
    else
        problems_add(problems, OUTCOME_FAILED, path, text, AFTER_EXPECTATION);
}

static GArray *problems_find(const struct trial *trial, const struct experiment *experiment)
{
    const struct run_result *result = experiment->results->pdata[0];
    GArray *list = problems_of_conduct(result->conduct);
    if (result->conduct->connections == 0)
        return list;
    for (guint i = 0; i < experiment->expectations->len; i++)
        if (g_array_index(experiment->expectations, struct expectation_result, i).verdict == OUTCOME_FAILED)
            expectation_take(list, result->conduct,
                             &g_array_index(experiment->expectations, struct expectation_result, i));
    if (properties_any(run_violated(experiment, result))) {
        const char *property = run_broken_property(experiment, result);
        g_autofree char *text = g_strdup_printf("the broker broke its promise %s", property);
        problems_add(list, OUTCOME_FAILED, property, text, AFTER_BREACH);
    }
    if (trial->too_busy)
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

static void evidence_json(struct trial *trial, const struct experiment *experiment)
{
    struct json *json = &trial->json;
    g_autoptr(GPtrArray) recordings = recordings_new();
    recordings_take(recordings, experiment->scenario, trial->tree);
    g_autofree char *scenario = tree_yaml_short(trial->tree);
    run_story_judged(trial->story, ((const struct run_result *)experiment->results->pdata[0])->conduct);
    run_story_json(json, trial->story, &experiment->scenario->guest->end);
    json_open(json, "files", '{');
    serve_files_give(experiment, recordings, files_json, &json);
    file_json(json, &(struct result_file){.name = TRIAL_SCENARIO_FILE, .text = scenario});
    file_json(json, &(struct result_file){.name = "output.txt", .text = run_story_output(trial->story)});
    json_close(json, '}');
}

static void numbers_json(struct json *json, const struct experiment *experiment)
{
    const struct run_result *result = experiment->results->pdata[0];
    const struct conduct *conduct = result->conduct;
    conduct_numbers_json(json, conduct);
    json_bool(json, "drained", conduct->end->time_ns >= experiment->scenario->duration_ns);
    json_unsigned(json, "published", conduct->messages);
    json_unsigned(json, "deliveries", conduct->deliveries);
    json_number(json, "lost", MAX(result_value(result, "messages.lost"), (double)conduct->deeds[DEED_BROKER].count));
}

static void expectations_json(struct json *json, const char *key, const struct experiment *experiment, bool held)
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
        json_bool(json, NULL, result->faults[fault].struck);
    json_close(json, ']');
    json_texts(json, "limits", limits);
    expectations_json(json, "held", experiment, true);
    expectations_json(json, "untested", experiment, false);
    numbers_json(json, experiment);
}

static int trial_judged(void *context, const struct experiment *experiment, int status)
{
    (void)status;
    struct trial *trial = context;
    const struct scenario *scenario = experiment->scenario;
    const struct conduct *conduct = ((const struct run_result *)experiment->results->pdata[0])->conduct;
    g_autoptr(GArray) problems = problems_find(trial, experiment);
    protocol_advise(trial->protocol, problems);
    const char *outcome = problems_outcome(problems, conduct, scenario->guest->own_faults > 0);
    trial->json = (struct json){.text = g_string_new(NULL), .one_line = TRUE};
    json_open(&trial->json, NULL, '{');
    json_string(&trial->json, "outcome", outcome);
    run_json(&trial->json, experiment);
    if (problems->len > 0)
        problems_json(&trial->json, problems, conduct);
    if (trial->learns)
        survey_json(&trial->json, trial->survey, scenario);
    if (problems->len > 0 || trial->learns)
        evidence_json(trial, experiment);
    json_close(&trial->json, '}');
    return EXIT_HELD;
}

static int trial_main(const void *parsed)
{
    const struct trial_options *options = parsed;
    g_autoptr(GPtrArray) problems = NULL;
    FILE *answer = fcntl(TRIAL_DESCRIPTOR, F_SETFD, FD_CLOEXEC) == 0 ? fdopen(TRIAL_DESCRIPTOR, "w") : NULL;
    if (answer == NULL) {
        cli_say(stderr, "crashq: 'trial' is a part of 'crashq test'. Try: crashq test -- python3 worker.py\n");
        return EXIT_USAGE;
    }
    struct trial trial = {.learns = options->learns,
                          .tree = scenario_read_tree("-", NULL, NULL, &problems, &(bool){false}),
                          .survey = survey_new(),
                          .story = run_story_new(STDERR_FILENO)};
    struct watcher watcher = {trial_recorded, trial_published, trial_missed, trial_noted,
                              trial_heard,    trial_turned,    trial_judged, &trial};
    struct serve_options serve = options->serve;
    serve.tree = trial.tree;
    serve.server.watcher = &watcher;
    serve.virtual_run.wanted = true;
    prctl(PR_SET_NAME, "crashq-trial"); /* instead of "exe" */
    g_unsetenv(WORK_LEDGER_VARIABLE);   /* parallel runs cannot share a ledger */
    cli_problems_print(problems);
    int status = trial.tree == NULL             ? EXIT_USAGE
                 : beside_is_wanted(trial.tree) ? beside_perform(&serve, trial.tree, trial.learns, answer)
                                                : serve_perform(&serve);
    if (trial.json.text != NULL) {
        fputs(trial.json.text->str, answer);
        g_string_free(trial.json.text, TRUE);
    }
    g_clear_pointer(&trial.tree, tree_free);
    survey_free(trial.survey);
    run_story_free(trial.story);
    return fclose(answer) == 0 ? status : exit_worst(status, EXIT_IO);
}

#define OPTIONS struct trial_options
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
    .run = trial_main,
};
