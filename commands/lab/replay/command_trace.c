/* crashq trace: prints what happened in a run or in a counterexample, or the story of one message. */
#include <stdio.h>
#include <string.h>

#include "analysis/story/story.h"
#include "commands/cli/cli.h"
#include "commands/lab/protocol/protocol.h"
#include "commands/lab/replay/job_table.h"
#include "commands/lab/replay/replay.h"
#include "commands/study/trace/trace.h"
#include "models/base/units.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/value.h"

#define AROUND_NS (100 * NS_PER_MS)
#define AROUND_ACTIONS 5

struct trace_options {
    GPtrArray *files;
    const char *around, *only, *as;
    bool all;
    struct seed_options seeds;
};

struct trace_request {
    const struct trace_options *options;
    const struct repro *repro;
    const struct scenario *scenario;
    struct world_shape *shape;
    bool listed; /* a counterexample: the time is the number of the action */
    enum trace_format format;
    struct trace_filter filter;
    bool is_compared; /* the reader knows whether its events are the stored ones */
};

/* ---- the command line ---- */

static bool format_read(const char *name, enum trace_format *ret_format)
{
    struct nearest nearest = {.text = name};
    nearest_offer(&nearest, "csv");
    for (enum trace_format format = 0; format < TRACE_FORMATS; format++) {
        nearest_offer(&nearest, trace_format_names[format]);
        if (strcmp(name, trace_format_names[format]) == 0) {
            *ret_format = format;
            return true;
        }
    }
    cli_say(stderr, "crashq: --as takes text, jsonl, svg, perfetto or csv, not '%s'%s%s%s\n", name,
            nearest.best != NULL ? "; did you mean '" : "", nearest.best != NULL ? nearest.best : "",
            nearest.best != NULL ? "'?" : "");
    return false;
}

static bool around_read(struct trace_request *request, const char *text)
{
    guint64 action;
    int64_t time_ns;
    struct trace_filter *filter = &request->filter;
    filter->scope = TRACE_PERIOD;
    if (request->listed) {
        if (!g_ascii_string_to_unsigned(text, 10, 1, G_MAXUINT32, &action, NULL)) {
            cli_say(stderr, "crashq: in a counterexample, --around takes the number of an action, not '%s'\n", text);
            return false;
        }
        filter->from_ns = (int64_t)action - AROUND_ACTIONS;
        filter->to_ns = (int64_t)action + AROUND_ACTIONS + 1;
        return true;
    }
    g_autofree char *problem = value_duration(text, &time_ns);
    if (problem != NULL) {
        cli_say(stderr, "crashq: --around takes a time in the run, such as 10s: %s\n", problem);
        return false;
    }
    filter->from_ns = time_ns - AROUND_NS;
    filter->to_ns = time_ns + AROUND_NS;
    return true;
}

/* The group of a client; the name of a node. */
static const char *group_name(const struct world_shape *shape, uint32_t actor)
{
    const struct shape_actor *client = &shape->actors[actor];
    if (shape_is_node(shape, actor))
        return client->name;
    return client->kind == CLIENT_PRODUCER ? shape->scenario->producers[client->group].name
                                           : shape->scenario->consumers[client->group].name;
}

static bool name_is_known(const struct world_shape *shape, const char *name)
{
    struct nearest nearest = {.text = name};
    for (uint32_t i = 0; i < shape->scenario->dependency_count; i++)
        if (strcmp(name, shape->scenario->dependencies[i].name) == 0)
            return true;
    for (uint32_t actor = 0; actor < shape->actor_count; actor++) {
        const char *group = group_name(shape, actor);
        if (strcmp(name, shape->actors[actor].name) == 0 || strcmp(name, group) == 0)
            return true;
        nearest_offer(&nearest, shape->actors[actor].name);
        if (!shape_is_node(shape, actor) && shape->actors[actor].member == 0)
            nearest_offer(&nearest, group);
    }
    cli_say(stderr, "crashq: --only: there is no node or client '%s'%s%s%s\n", name,
            nearest.best != NULL ? ", did you mean '" : "", nearest.best != NULL ? nearest.best : "",
            nearest.best != NULL ? "'?" : "");
    return false;
}

static bool only_read(struct trace_request *request, const char *names)
{
    bool known = true;
    request->filter.only = g_strsplit(names, ",", -1);
    for (guint i = 0; request->filter.only[i] != NULL; i++)
        known &= name_is_known(request->shape, request->filter.only[i]);
    return known;
}

static bool message_read(struct trace_request *request, const char *name)
{
    const struct world_shape *shape = request->shape;
    if (message_parse(shape, name, &request->filter.message)) {
        request->filter.scope = TRACE_MESSAGE;
        return true;
    }
    cli_say(stderr, "crashq: '%s' is not a message: write PRODUCER.NUMBER/MESSAGE, such as %s/1\n", name,
            shape->client_count > 0 ? shape->actors[shape->node_count].name : "web.1");
    return false;
}

/* False: an error was printed. */
static bool request_read(struct trace_request *request)
{
    const struct trace_options *options = request->options;
    request->filter.scope = options->all ? TRACE_ALL : request->listed ? TRACE_SETTLED : TRACE_CLUSTER;
    if (options->as != NULL && !format_read(options->as, &request->format))
        return false;
    request->filter.waits = options->all && request->format == TRACE_JSONL && !request->listed;
    bool follows = options->files->len > 1 && request->format != TRACE_SVG; /* a diagram would show all messages */
    bool detailed = options->all || options->around != NULL || (request->listed && options->files->len < 2);
    request->filter.protocol = request->shape->model->program != NULL && (detailed || follows);
    request->filter.changes = request->filter.protocol && detailed && request->format != TRACE_SVG;
    return (options->files->len < 2 || message_read(request, options->files->pdata[1])) &&
           (options->around == NULL || around_read(request, options->around)) &&
           (options->only == NULL || only_read(request, options->only));
}

/* ---- the trace ---- */

struct printer {
    struct trace_output *output;
    guint64 events;
    int64_t first_ns, last_ns; /* of these */
};

static void printer_event(void *context, const struct event *event)
{
    struct printer *printer = context;
    printer->first_ns = printer->events++ == 0 ? event->time_ns : printer->first_ns;
    printer->last_ns = event->time_ns;
    trace_output_event(printer->output, event);
}

static void printer_transfer(void *context, const struct transfer *transfer)
{
    struct printer *printer = context;
    trace_output_transfer(printer->output, transfer);
}

static void quotes_print(const struct trace_source *source, int64_t from_ns, int64_t to_ns)
{
    g_autoptr(GArray) quotes = real_history_quotes(source->history, source->shape, from_ns, to_ns);
    if (quotes->len > 0)
        cli_print("\n"
                  "Excerpts from the node logs; the full logs are in logs/:\n");
    for (guint i = 0; i < quotes->len; i++) {
        const struct quote *quote = &g_array_index(quotes, struct quote, i);
        cli_print_line("%11.6f s  %s  %s", (double)quote->time_ns / (double)NS_PER_S,
                       source->shape->actors[quote->node].name, quote->text);
    }
}

static void event_hold(void *events, const struct event *event)
{
    g_array_append_val((GArray *)events, *event);
}

static void fingerprint_compare(const struct trace_request *request, const char *fingerprint)
{
    if (!g_str_equal(request->repro->fingerprint, fingerprint))
        new_run_say(request->repro, request->format == TRACE_TEXT);
}

/* Only the end of a run shows whether it is the stored one, but a text must say so in its first line. So a text waits
 * for that end. All events could exhaust the memory, and following a message changes the last state of a
 * counterexample, so in these cases a separate run comes first. Returns as trace_play(). */
static char *trace_play_compared(const struct trace_request *request, const struct trace_source *source,
                                 struct trace_listener listener)
{
    struct repetition first = {0};
    if (request->listed || (request->format == TRACE_TEXT && request->options->all)) {
        g_free(repetition_run(&first, source));
        fingerprint_compare(request, first.fingerprint);
        return trace_play(source, &request->filter, &listener);
    }
    g_autoptr(GArray) held = g_array_new(FALSE, FALSE, sizeof(struct event));
    struct trace_listener own = listener;
    if (request->format == TRACE_TEXT)
        own = (struct trace_listener){.event = event_hold, .context = held};
    own.ret_fingerprint = first.fingerprint;
    char *failure = trace_play(source, &request->filter, &own);
    fingerprint_compare(request, first.fingerprint);
    for (guint i = 0; i < held->len; i++)
        listener.event(listener.context, &g_array_index(held, struct event, i));
    return failure;
}

static int trace_source_print(const struct trace_request *request, const struct trace_source *source)
{
    struct printer printer = {.output = trace_output_new(stdout, request->shape, request->format, request->listed)};
    const char *result = request->options->files->pdata[0];
    bool arrows = request->format == TRACE_SVG || request->format == TRACE_PERFETTO;
    struct trace_listener listener = {
        .event = printer_event, .transfer = arrows ? printer_transfer : NULL, .context = &printer};
    g_autofree char *failure = request->is_compared || source->recorded != NULL
                                   ? trace_play(source, &request->filter, &listener)
                                   : trace_play_compared(request, source, listener);
    bool complete = trace_output_end(printer.output);
    if (source->history != NULL && request->format == TRACE_TEXT && printer.events > 0)
        quotes_print(source, printer.first_ns, request->filter.scope == TRACE_CLUSTER ? NS_NEVER : printer.last_ns);
    if (failure != NULL)
        cli_say(stderr, "crashq: the trace ends early: %s\n", failure);
    if (printer.events == 0 && request->options->files->len > 1) {
        cli_say(stderr, "crashq: nothing happened to '%s'%s\n", (const char *)request->options->files->pdata[1],
                request->options->around != NULL || request->options->only != NULL ? " there" : " in this run");
        return EXIT_USAGE;
    }
    if (printer.events == 0 && request->options->around != NULL)
        cli_say(stderr, "crashq: nothing happened at that time\n");
    else if (source->history != NULL && request->format == TRACE_TEXT && directory_has(result, REAL_REPORT_FILE))
        cli_say(stderr, "crashq: the steps of the finding are in %s/" REAL_REPORT_FILE "\n", result);
    else if (printer.events == 0)
        cli_say(stderr, "crashq: there were no faults, and no message was lost in a crash; --all prints all events\n");
    if (!complete)
        cli_say(stderr, "crashq: there are too many events for a diagram. Choose a message, or a time with --around\n");
    return complete ? EXIT_HELD : EXIT_USAGE;
}

static void failure_note(void *context, const struct event *event)
{
    struct message *message = context;
    if ((event->kind == EVENT_LOST || event->kind == EVENT_BROKEN) && message->sequence == 0)
        *message = event->message;
}

static int trace_counterexample(struct trace_request *request, const struct action *actions, guint count,
                                const char *property)
{
    struct world_snapshot *start = NULL;
    if (!check_start(request->scenario, &start, NULL))
        return EXIT_USAGE;
    struct trace_source source = {.shape = request->shape, .actions = actions, .action_count = count, .start = start};
    source.property = property;
    if (request->filter.scope == TRACE_SETTLED && start != NULL) /* its messages were published before */
        request->filter.scope = TRACE_ALL;
    if (request->filter.scope == TRACE_SETTLED) /* which message is it about? */
        g_free(trace_play(&source, &(struct trace_filter){.scope = TRACE_ALL},
                          &(struct trace_listener){.event = failure_note, .context = &request->filter.message}));
    int status = trace_source_print(request, &source);
    if (start != NULL)
        world_snapshot_free(start);
    return status;
}

static int trace_stored(struct trace_request *request)
{
    const struct repro *repro = request->repro;
    if (!request->listed)
        return trace_source_print(request, &(struct trace_source){.shape = request->shape, .seed = repro->seed});
    g_autofree struct action *actions = repro_actions(repro, request->shape);
    return actions != NULL ? trace_counterexample(request, actions, repro->actions->len, repro->property) : EXIT_USAGE;
}

/* The reader also learns whether the failure that another release has stored still occurs. */
static int trace_foreign(struct trace_request *request)
{
    struct replay replay;
    int status = replay_run(&replay, request->repro, request->scenario, FALSE);
    if (status == EXIT_HELD) {
        if (!replay_identical(&replay))
            new_run_say(request->repro, request->format == TRACE_TEXT);
        request->is_compared = true;
        replay_change_say(&replay);
        if (replay.outdated == NULL)
            status = trace_stored(request);
        else if (replay.steps > 0)
            status = trace_counterexample(request, replay.actions, (guint)replay.steps, replay.property);
        else
            status = EXIT_VACUOUS;
    }
    replay_clear(&replay);
    return status;
}

static int trace_result(const struct trace_options *options, struct stored_run *run)
{
    struct trace_request request = {.options = options,
                                    .repro = run->repro,
                                    .scenario = run->scenario,
                                    .shape = stored_run_source(run).shape,
                                    .listed = run->repro->scheduler == REPRO_LISTED};
    int status = EXIT_USAGE;
    struct trace_source source = stored_run_source(run);
    if (request_read(&request))
        status = source.history != NULL        ? trace_source_print(&request, &source)
                 : repro_is_foreign(run->repro) ? trace_foreign(&request)
                                                : trace_stored(&request);
    g_strfreev(request.filter.only);
    return status;
}

static int trace_live(const struct trace_options *options)
{
    int status = EXIT_USAGE;
    g_autofree char *run = NULL;
    struct scenario *scenario = live_result_open(options->files->pdata[0], &run, &status);
    if (scenario == NULL)
        return status;
    struct trace_request request = {.options = options, .scenario = scenario, .shape = shape_new(scenario, SHAPE_RUN)};
    g_autoptr(GArray) events = g_array_new(FALSE, FALSE, sizeof(struct event));
    status = request_read(&request) ? live_history_read(run, request.shape, events) : EXIT_USAGE;
    if (status == EXIT_HELD)
        status = trace_source_print(&request, &(struct trace_source){.shape = request.shape, .recorded = events});
    g_strfreev(request.filter.only);
    shape_free(request.shape);
    scenario_free(scenario);
    return status;
}

static int trace_finding(const struct trace_options *options)
{
    const char *directory = options->files->pdata[0];
    if (options->files->len > 1 || options->around != NULL || options->only != NULL || options->all ||
        (options->as != NULL && !g_str_equal(options->as, trace_format_names[TRACE_TEXT]))) {
        cli_say(stderr,
                "crashq: %s is a finding from a real broker, so only a trace excerpt was saved. Remove the message "
                "name and options. For more, see its output.txt and node logs\n",
                directory);
        return EXIT_USAGE;
    }
    int status = EXIT_HELD;
    struct report *report = report_of_finding(directory, &status);
    if (report != NULL)
        report_print(report);
    return status;
}

static int trace_jobs(const struct trace_options *options)
{
    if (options->files->len > 1 || options->around != NULL || options->only != NULL || options->all) {
        cli_say(stderr, "crashq: --as csv lists whole jobs, so it takes no message, --around, --only or --all. To "
                        "narrow it, pass a variant's folder or --seed\n");
        return EXIT_USAGE;
    }
    return job_table_print(options->files->pdata[0], options->seeds.seed_given ? &options->seeds.seed : NULL);
}

static int trace_main(const void *parsed)
{
    const struct trace_options *options = parsed;
    if (options->files->len < 1 || options->files->len > 2) {
        cli_say(stderr, "crashq: trace takes a result and at most one message. Try: crashq trace out/latest\n");
        return EXIT_USAGE;
    }
    if (g_strcmp0(options->as, "csv") == 0)
        return trace_jobs(options);
    if (options->seeds.seed_given) {
        cli_say(stderr,
                "crashq: --seed needs --as csv. To trace another seed, first store it with 'crashq run --seed'\n");
        return EXIT_USAGE;
    }
    if (live_result_is(options->files->pdata[0]))
        return trace_live(options);
    if (report_of_finding != NULL && real_finding_is(options->files->pdata[0]))
        return trace_finding(options);
    struct stored_run run;
    int status = stored_run_open(&run, options->files->pdata[0]);
    if (status == EXIT_HELD)
        status = stored_run_recall(&run);
    if (status == EXIT_HELD)
        status = trace_result(options, &run);
    stored_run_close(&run);
    return status;
}

static const char about[] =
    "Reruns a saved run or counterexample, and prints its faults, elections, lost messages and property violations.\n"
    "Given a message name such as web.1/1988, it prints that message's events, along with what happened to the\n"
    "nodes. A trace that starts mid-run first lists the current leaders, failed nodes and active faults.\n"
    "'crashq list events' describes the events.\n"
    "\n"
    "--as svg draws a sequence diagram: crashq trace out/latest web.1/1988 --as svg >story.svg\n"
    "--as csv reruns all variants and seeds, and prints a row for each job with its time in each state.\n"
    "\n"
    "In a counterexample from 'crashq check', time is counted in actions, so --around 12 shows actions 7 to 17.";

#define OPTIONS struct trace_options
static const struct option_row rows[] = {
    {ARGUMENTS("RESULT [MESSAGE]", files)},
    {"around", "TIME", "show every event within 100 ms of this time", STRING(around)},
    {"only", "NAME,NAME,...", "show only events from these nodes and clients", STRING(only)},
    {"all", NULL, "show every event, including each message's events", FLAG(all)},
    {"as", "FORMAT", "text (default), jsonl (events), svg (a diagram), perfetto (for ui.perfetto.dev) or csv (jobs)",
     STRING(as)},
    {"seed", "N", "with --as csv, list only the jobs of this seed", PARSED(option_seed, struct seed_options, seeds)},
    OPTION_MODEL,
};

const struct command command_trace = {
    .name = "trace",
    .line = "print what happened in a run, or to one message",
    .about = about,
    OPTION_TABLE(rows),
    .run = trace_main,
    .only_prints = true,
};
