/* Performs one run of `crashq test --broker`, in which the user's program runs with a real broker, and writes the
 * JSON result (the answer, test_run.h). Several scenarios can share the run, one after the other; each is a turn. */
#include "real/programs/test_run/internal.h"
#include "real/programs/test_run/test_run.h"

#include <math.h>

#include "models/base/units.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define HEARTBEAT_BYTES_MAX 32     /* of the usual protocols; any message is longer */
#define PROMPT_NS (20 * NS_PER_MS) /* a transfer so close to a line belongs to it */
#define STARTING_NS (8 * NS_PER_S) /* after its first connection, a program may still create its queues */
#define STEADY_NS (10 * NS_PER_S)  /* a steady program has worked so shortly before the end */
#define LEARNT_TRANSFERS 20000U    /* a survey needs no more */
#define LOOK_NS (120 * NS_PER_S)   /* between two looks at the awaited jobs */
#define LOG_BYTES_MAX (256U << 10)
#define STARTS_EMPTY "A real broker starts empty: the command must create any stream, topic or queue that it needs."
#define AFTER_IDLE                                                                                                     \
    "crashq does not publish to a real broker. Start a sender as a second command, which sends for minutes: crashq "   \
    "test --broker "                                                                                                   \
    "NAME -- ./worker " COMMAND_SEPARATOR " ./sender"
#define AFTER_NO_CONNECTION                                                                                            \
    "Read its output in the trace. It must connect to the usual port of its broker on localhost; it reaches no other " \
    "host."
#define AFTER_DEATH "The broker is at fault, not the program. Its log is in this run's folder."

struct run {
    bool learns;
    GPtrArray *trees, *scenarios; /* of each turn */
    bool shares;
    GPtrArray *answers;              /* char*: of the turns that have held */
    const struct tree_node *awaited; /* ids of jobs, or NULL */
    int64_t looked_ns;               /* of the tracer: the last look at them */
    /* The present turn, as far as its events are read */
    size_t from, read;
    int64_t began_ns; /* of the tracer */
    uint64_t transfers;
    bool is_over; /* nothing more is read */
    bool is_done; /* the last turn has ended, so the tree ends by itself */
    bool too_busy;
    struct live_census census, earlier; /* at its end, and at the end of the turn before it */
};

struct scenario *real_trial_scenario_load(const char *file, const struct tree_node *tree, const char *const *sets)
{
    struct tree_node *root = tree_copy(tree);
    g_autoptr(GPtrArray) problems = NULL;
    g_free(served_prepare(root));
    struct scenario *scenario = scenario_load_served(file != NULL ? file : "crashq", root, sets, &problems);
    if (scenario == NULL)
        cli_problems_print(problems);
    else if (!cli_has_runs(scenario))
        g_clear_pointer(&scenario, scenario_free);
    tree_free(root);
    return scenario;
}

/* ---- the work of the program ---- */

struct activity {
    int64_t settled_ns, worked_ns; /* the end of its start-up; its last line, or without a ledger its last message */
    int64_t wanted_ns;             /* its last line `want` */
    uint64_t counts[SEEN_LINE + 1];
    uint32_t node; /* of its first connection */
};

static struct activity activity_of(const struct observations *observed)
{
    struct activity activity = {0};
    int64_t opened_ns = 0, listed_ns = 0, moved_ns = 0;
    for (guint i = 0; i < observed->sightings->len; i++) {
        const struct blackbox_event *it = &g_array_index(observed->sightings, struct blackbox_event, i);
        if (activity.counts[it->kind]++ == 0 && it->kind == SEEN_OPENED) {
            opened_ns = it->time_ns;
            activity.node = it->node;
        }
        listed_ns = it->kind == SEEN_LINE ? it->time_ns : listed_ns;
        if (it->kind == SEEN_LINE && it->flags == SIGN_WANT)
            activity.wanted_ns = it->time_ns;
        if ((it->kind == SEEN_SENT || it->kind == SEEN_RECEIVED) && it->value > HEARTBEAT_BYTES_MAX)
            moved_ns = it->time_ns;
    }
    activity.worked_ns = activity.counts[SEEN_LINE] > 0 ? listed_ns : moved_ns;
    activity.settled_ns = opened_ns + CLAMP((activity.worked_ns - opened_ns) / 3, 0, STARTING_NS);
    if (activity.counts[SEEN_LINE] == 0 && moved_ns < opened_ns + STARTING_NS && observed->end.how != GUEST_EXITED)
        activity.worked_ns = 0;
    return activity;
}

/* Polls look like messages, so the count of the broker is better evidence. */
static bool program_is_idle(const struct run *run, const struct activity *activity)
{
    if (activity->counts[SEEN_LINE] > 0)
        return false;
    return run->census.counted ? run->census.messages <= run->earlier.messages : activity->worked_ns == 0;
}

/* Whether a later fault would meet the same work. */
static bool program_is_steady(const struct run *run, const struct observations *observed,
                              const struct activity *activity)
{
    return observed->end.how != GUEST_EXITED && !program_is_idle(run, activity) &&
           activity->worked_ns >= observed->end.time_ns - STEADY_NS;
}

static bool any_process_has_ended(const struct observations *observed, int64_t from_ns)
{
    for (guint i = 0; i < observed->processes->len; i++) {
        int64_t ended_ns = g_array_index(observed->processes, struct served_process, i).ended_ns;
        if (ended_ns != NS_NEVER && ended_ns > from_ns)
            return true;
    }
    return false;
}

static void times_json(struct json *json, const char *event, const GArray *sightings, enum blackbox_event_kind kind)
{
    json_open(json, event, '[');
    for (guint i = 0; i < sightings->len; i++) {
        const struct blackbox_event *it = &g_array_index(sightings, struct blackbox_event, i);
        if (it->kind == kind && (kind != SEEN_LINE || it->flags == SIGN_DONE || it->flags == SIGN_ONCE))
            json_decimal(json, NULL, it->time_ns, 9);
    }
    json_close(json, ']');
}

/* How long a sender holds the job of its line `want` at this index before it sends any bytes. 0: it does not. */
static int64_t job_buffered_ns(const GArray *sightings, guint index)
{
    const struct blackbox_event *want = &g_array_index(sightings, struct blackbox_event, index);
    while (index > 0 && g_array_index(sightings, struct blackbox_event, index - 1).time_ns >= want->time_ns - PROMPT_NS)
        index--;
    for (; index < sightings->len; index++) {
        const struct blackbox_event *it = &g_array_index(sightings, struct blackbox_event, index);
        if ((it->kind == SEEN_SENT || it->kind == SEEN_RECEIVED) && it->process == want->process)
            return it->time_ns > want->time_ns + PROMPT_NS ? it->time_ns - want->time_ns : 0;
    }
    return 0;
}

/* The time of the early job that stays longest in the buffer of its sender, or null. */
static void buffered_json(struct json *json, const GArray *sightings, int64_t from_ns)
{
    int64_t longest_ns = 0, wanted_ns = 0;
    for (guint i = 0; i < sightings->len; i++) {
        const struct blackbox_event *it = &g_array_index(sightings, struct blackbox_event, i);
        bool is_early = it->time_ns >= from_ns && it->time_ns < from_ns + STARTING_NS;
        int64_t held_ns =
            is_early && it->kind == SEEN_LINE && it->flags == SIGN_WANT ? job_buffered_ns(sightings, i) : 0;
        wanted_ns = held_ns > longest_ns ? it->time_ns : wanted_ns;
        longest_ns = MAX(longest_ns, held_ns);
    }
    json_number(json, "buffered", longest_ns > 0 ? in_seconds(wanted_ns) : NAN);
}

/* The members of survey.c that need no protocol, and five others. */
static void work_json(struct json *json, const struct run *run, const struct observations *observed,
                      const struct activity *activity)
{
    json_open(json, "survey", '{');
    json_unsigned(json, "node", activity->node);
    json_unsigned(json, "heartbeat", 0);
    json_unsigned(json, "events", run->transfers);
    json_decimal(json, "worked", activity->worked_ns, 9);
    json_decimal(json, "wanted", activity->wanted_ns, 9);
    json_decimal(json, "settled", activity->settled_ns, 9);
    json_bool(json, "steady",
              program_is_steady(run, observed, activity) && !any_process_has_ended(observed, activity->settled_ns));
    json_bool(json, "leader", run->census.leader != LIVE_NO_NODE);
    buffered_json(json, observed->sightings, activity->settled_ns);
    json_open(json, "times", '{');
    times_json(json, "connected", observed->sightings, SEEN_OPENED);
    times_json(json, "published", observed->sightings, SEEN_SENT);
    times_json(json, "delivered", observed->sightings, SEEN_RECEIVED);
    times_json(json, "acknowledged", observed->sightings, SEEN_LINE);
    json_close(json, '}');
    json_close(json, '}');
}

/* ---- the answer ---- */

/* After the death of a node, the verdict would blame the program for an outage that it does not know. */
static GArray *problems_find(const struct run *run, const struct observations *observed,
                             const struct program_verdict *verdict, const struct live_log *log, bool is_idle)
{
    bool died = log->death.node != 0;
    GArray *problems = died ? judgements_new() : problems_of_verdict(verdict);
    struct judgement *first = problems->len > 0 ? &g_array_index(problems, struct judgement, 0) : NULL;
    if (died)
        judgement_add(problems, OUTCOME_UNTESTED, "stopped", g_strdup(log->death.text))->remedy = AFTER_DEATH;
    else if (first != NULL && g_str_equal(first->key, TEST_RUN_NO_LOGIN))
        first->remedy = AFTER_NO_CONNECTION;
    else if (first != NULL && first->remedy == NULL && run->learns && verdict->ledger.lines == 0 &&
             run->census.messages == 0)
        first->remedy = STARTS_EMPTY;
    else if (run->too_busy)
        problems_add_too_busy(problems);
    else if (run->learns && is_idle && judgements_first(problems, OUTCOME_FAILED) == NULL)
        judgement_add(g_array_set_size(problems, 0), OUTCOME_UNTESTED, TEST_RUN_IDLE,
                      g_strdup("the program connected and then stayed idle, so a fault would not affect any message"))
            ->remedy = AFTER_IDLE;
    protocol_advise(observed->protocol, problems);
    return problems;
}

static void text_json(struct json *json, const char *name, const char *text)
{
    size_t length = strlen(text), skipped = length - MIN(length, LOG_BYTES_MAX);
    g_autofree char *encoded = g_base64_encode((const guchar *)text + skipped, length - skipped);
    json_string(json, name, encoded);
}

static void evidence_json(struct json *json, const struct run *run, const struct observations *observed,
                          char *const *logs)
{
    const struct scenario *scenario = run->scenarios->pdata[0];
    g_autofree char *yaml = tree_yaml_short(run->trees->pdata[0]);
    run_story_json(json, observed->story, &observed->end);
    json_open(json, "files", '{');
    text_json(json, TEST_RUN_SCENARIO_FILE, yaml);
    text_json(json, "output.txt", run_story_output(observed->story));
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        g_autofree char *name = g_strconcat(scenario->nodes[node].name, ".log", NULL);
        text_json(json, name, logs[node] != NULL ? logs[node] : "");
    }
    json_close(json, '}');
}

static void facts_json(struct json *json, const struct scenario *scenario, const struct observations *observed,
                       const struct live_log *log)
{
    char fingerprint[33];
    digest_text(observations_fingerprint(observed), fingerprint);
    json_string(json, "fingerprint", fingerprint);
    json_bool(json, "kept_writes", log->keeps_writes);
    json_open(json, "struck", '[');
    for (uint32_t fault = 0; fault < scenario->fault_count; fault++)
        json_bool(json, NULL, observed->injected[fault]);
    json_close(json, ']');
    json_open(json, "limits", '[');
    if (log->limit[0] != '\0')
        json_string(json, NULL, log->limit);
    json_close(json, ']');
}

/* Judges the present turn. The caller frees the text. NULL: the turn shares its run, and does not count. */
static char *turn_answer(const struct run *run, const struct live_log *log, char *const *logs)
{
    const struct scenario *scenario = run->scenarios->pdata[run->answers->len];
    struct observations observed = observations_read(scenario, log, run->from, run->read);
    struct activity activity = activity_of(&observed);
    struct program_verdict *verdict = verdict_of_blackbox_events(
        &(struct blackbox_run){scenario, observed.sightings, observed.processes, observed.work, &observed.end});
    g_autoptr(GArray) problems = problems_find(run, &observed, verdict, log, program_is_idle(run, &activity));
    const char *outcome = problems_outcome(problems, verdict, scenario->fault_count > 0);
    struct json json = {.text = g_string_new(NULL), .one_line = TRUE};
    json_open(&json, NULL, '{');
    json_string(&json, "outcome", outcome);
    facts_json(&json, scenario, &observed, log);
    verdict_numbers_json(&json, verdict);
    losses_overdue_json(&json, verdict);
    json_bool(&json, "drained", observed.end.time_ns >= scenario->duration_ns);
    json_unsigned(&json, "published", activity.counts[SEEN_SENT]);
    json_unsigned(&json, "deliveries", activity.counts[SEEN_RECEIVED]);
    if (problems->len > 0)
        problems_json(&json, problems, verdict, run->learns);
    if (run->learns)
        work_json(&json, run, &observed, &activity);
    run_story_judged(observed.story, verdict);
    struct event_bytes events = {log->tracer_events + run->from, run->read - run->from, run->began_ns};
    if (!run->shares && (job_steps_json(&json, scenario, events, run->learns) || problems->len > 0 || run->learns))
        evidence_json(&json, run, &observed, logs);
    json_close(&json, '}');
    bool counts = !run->shares || (g_str_equal(outcome, test_run_word(OUTCOME_HELD)) && log->limit[0] == '\0' &&
                                   program_is_steady(run, &observed, &activity));
    verdict_free(verdict);
    observations_clear(&observed);
    return g_string_free(json.text, !counts);
}

/* ---- the run ---- */

static void turn_end(struct run *run, const struct live_log *log, struct live_census census)
{
    run->earlier = run->census;
    run->census = census;
    run->is_done = run->answers->len + 1 == run->scenarios->len;
    char *answer = run->shares ? turn_answer(run, log, NULL) : NULL;
    run->is_over = answer == NULL;
    if (answer != NULL)
        g_ptr_array_add(run->answers, answer);
}

/* An hour in real time would be too long. */
static bool wait_is_over(const struct run *run, const struct live_log *log)
{
    struct observations observed = observations_read(run->scenarios->pdata[0], log, run->from, run->read);
    bool is_over = awaited_are_done(&observed, run->awaited) || log->limit[0] != '\0';
    observations_clear(&observed);
    return is_over;
}

/* The caller frees the text. */
static char *wait_answer(const struct run *run, const struct live_log *log)
{
    struct observations observed = observations_read(run->scenarios->pdata[0], log, run->from, run->read);
    char *text = awaited_answer(&observed, run->awaited);
    observations_clear(&observed);
    return text;
}

/* The events alone decide where the reading ends, and not the moment of this call. A tree that is done is not killed,
 * because the kernel would then give its processor time to no parent. */
static bool run_goes_on(void *context, const struct live_log *log)
{
    struct run *run = context;
    struct tracer_event event;
    struct live_note note;
    while (!run->is_over && run->read < log->event_bytes) {
        size_t at = run->read;
        run->read = tracer_event_at(log, at, &event, &note);
        if (event.kind == TRACER_EVENT_TOLD && note.kind == NOTE_BEGINS) {
            run->from = at;
            run->began_ns = run->looked_ns = event.time_ns;
            run->transfers = 0;
        } else if (event.kind == TRACER_EVENT_TOLD && note.kind == NOTE_ENDS) {
            turn_end(run, log, note.census);
        } else if (event.kind == TRACER_EVENT_TRAFFIC) {
            run->too_busy = ++run->transfers >= TEST_RUN_EVENTS_MAX;
            run->is_over = run->too_busy || (run->learns && run->transfers >= LEARNT_TRANSFERS);
        } else if (run->awaited != NULL && run->looked_ns != 0 && event.time_ns >= run->looked_ns + LOOK_NS) {
            run->looked_ns = event.time_ns;
            run->is_over = wait_is_over(run, log);
        }
    }
    run->too_busy |= !run->is_over && log->event_overflow && run->read == log->event_bytes;
    run->is_over |= run->too_busy;
    return (!run->is_over || run->is_done) && !cli_interrupted();
}

/* False: an error was printed. */
static bool turns_load(struct run *run, const char *file, struct tree_node *tree, GStrvBuilder *texts)
{
    const struct tree_node *turns = tree_get(tree, TEST_RUN_TURNS);
    run->awaited = tree_get(tree, TEST_RUN_AWAITED);
    run->shares = turns != NULL && run->awaited == NULL;
    for (guint i = 0; i < (turns != NULL ? turns->items->len : 1); i++) {
        struct tree_node *turn = turns != NULL ? turns->items->pdata[i] : tree;
        tree_remove(turn, "expect");
        struct scenario *scenario = real_trial_scenario_load(file, turn, NULL);
        if (scenario == NULL)
            return false;
        g_ptr_array_add(run->trees, turn);
        g_ptr_array_add(run->scenarios, scenario);
        struct tree_node *prepared = tree_copy(turn);
        g_free(served_prepare(prepared));
        g_autofree char *text = tree_yaml(prepared);
        g_strv_builder_add(texts, text);
        tree_free(prepared);
    }
    return true;
}

static int problem_print(const struct live_outcome *outcome)
{
    g_auto(GStrv) lines = g_strsplit(outcome->problem, "\n", -1);
    for (char **line = lines; *line != NULL; line++)
        cli_say(stderr, "%s%s\n", line == lines ? "crashq: " : "", *line);
    return outcome->log->unstarted ? EXIT_USAGE : EXIT_IO;
}

static int run_perform(struct run *run, const struct live_program *program, FILE *answer)
{
    const struct scenario *scenario = run->scenarios->pdata[0];
    int status = EXIT_IO;
    struct live_plan plan = {.broker = live_broker_open(scenario->broker.name, &status),
                             .seed = scenario->seed,
                             .is_virtual = true,
                             .program = program};
    if (plan.broker == NULL || !live_installation_find(plan.broker, scenario->broker.dir, &plan.installation)) {
        installation_clear(&plan.installation);
        return EXIT_IO;
    }
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    plan.shape = shape;
    struct live_outcome outcome = live_perform(&plan, run_goes_on, run);
    run_goes_on(run, outcome.log);
    status = outcome.problem != NULL && !run->is_over ? problem_print(&outcome) : EXIT_HELD;
    if (status == EXIT_HELD && run->shares) {
        g_ptr_array_add(run->answers, NULL);
        g_autofree char *all = g_strjoinv(", ", (char **)run->answers->pdata);
        fprintf(answer, "{\"" TEST_RUN_TURNS "\": [%s]}", all);
    } else if (status == EXIT_HELD) {
        g_autofree char *text =
            run->awaited != NULL ? wait_answer(run, outcome.log) : turn_answer(run, outcome.log, outcome.outputs);
        fputs(text, answer);
    }
    live_outcome_clear(&outcome);
    shape_free(shape);
    installation_clear(&plan.installation);
    return status;
}

bool real_trial_is_wanted(const struct tree_node *tree)
{
    const struct tree_node *section = tree_get(tree, "broker");
    const struct tree_node *name = section != NULL && section->kind == TREE_MAP ? tree_get(section, "name") : NULL;
    return tree_get(tree, TEST_RUN_TURNS) != NULL || (name != NULL && g_strcmp0(name->text, "none") != 0);
}

int real_trial_perform(const struct serve_options *options, struct tree_node *tree, bool learns, FILE *answer)
{
    const GPtrArray *files = options->request.input.files;
    g_autoptr(GPtrArray) trees = g_ptr_array_new(), answers = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) scenarios = g_ptr_array_new_with_free_func((GDestroyNotify)scenario_free);
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    struct run run = {
        .learns = learns, .trees = trees, .scenarios = scenarios, .answers = answers, .census.leader = LIVE_NO_NODE};
    if (!turns_load(&run, files->len > 0 ? files->pdata[0] : NULL, tree, builder))
        return EXIT_USAGE;
    g_auto(GStrv) texts = g_strv_builder_end(builder),
                  command =
                      command_parts(options->server.command, &((const struct scenario *)scenarios->pdata[0])->program);
    g_auto(GStrv) environment = g_get_environ();
    struct live_program program = {.command = command,
                                   .environment = environment,
                                   .scenarios = texts,
                                   .discards_writes = options->virtual_run.isolation.discards_writes};
    return run_perform(&run, &program, answer);
}
