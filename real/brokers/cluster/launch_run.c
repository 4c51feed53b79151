/* Starts one run on a real broker in its sandbox, in real or virtual time, and collects its log and its errors. */
#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#include "commands/study/experiment/experiment.h"
#include "real/brokers/cluster/internal.h"
#include "real/brokers/cluster/run.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/text_file.h"

#define LOOK_EVERY_MS 100
#define LAST_LINES 8
#define ERROR_LINES 3    /* from the first error on */
#define ERROR_WITHIN 200 /* lines before the last ones */
#define LINE_CHARACTERS 300

struct inside {
    const struct live_plan *plan;
    struct live_log *log;
};

static void run_inside(void *context)
{
    const struct inside *inside = context;
    live_run(inside->plan, inside->log);
}

static void probe_inside(void *context)
{
    const struct inside *inside = context;
    g_autofree struct lan *lan = g_new0(struct lan, 1);
    if (lan_create(lan, inside->log, 2, false))
        lan_probe(lan);
}

static void run_spec_write(struct live_run_spec *spec, const struct live_plan *plan, bool probes)
{
    const struct installation *installation = &plan->installation;
    g_autofree char *file = g_canonicalize_filename(plan->shape->scenario->file, NULL),
                    *directory = g_get_current_dir();
    struct stat tmp = {0};
    stat("/tmp", &tmp);
    *spec = (struct live_run_spec){.seed = plan->seed, .probes = probes, .host_tmp_device = tmp.st_dev};
    spec->has_program = plan->program != NULL;
    spec->program_host = plan->shape->node_count;
    spec->has_command = plan->program == NULL && real_workload_command(plan->shape->scenario) != NULL;
    spec->discards_writes = spec->has_command || (plan->program != NULL && plan->program->discards_writes);
    g_strlcpy(spec->directory, directory, sizeof spec->directory);
    g_strlcpy(spec->path, g_getenv("PATH") != NULL ? g_getenv("PATH") : "/usr/bin:/bin", sizeof spec->path);
    g_strlcpy(spec->home, g_get_home_dir(), sizeof spec->home);
    g_strlcpy(spec->broker, plan->broker->name, sizeof spec->broker);
    g_strlcpy(spec->recipe, plan->broker->recipe != NULL ? plan->broker->recipe_text : "", sizeof spec->recipe);
    g_strlcpy(spec->file, file, sizeof spec->file);
    g_strlcpy(spec->server, installation->server, sizeof spec->server);
    g_strlcpy(spec->version, installation->version, sizeof spec->version);
    g_strlcpy(spec->runtime, installation->runtime != NULL ? installation->runtime : "", sizeof spec->runtime);
}

/* Always sets *ret_log. */
static bool sandbox_begin(const struct live_plan *plan, bool probes, struct sandbox *sandbox, struct live_log **ret_log)
{
    if (!plan->is_virtual) {
        *ret_log = live_log_new();
        return sandbox_open(sandbox, *ret_log, probes ? probe_inside : run_inside, &(struct inside){plan, *ret_log});
    }
    g_autofree char *text =
        plan->program != NULL ? live_program_text(plan->program) : scenario_explain(plan->shape->scenario, plan->seed);
    int file = live_log_create(text);
    struct live_log *log = *ret_log = file < 0 ? NULL : live_log_map(file);
    bool begun = false;
    if (log != NULL) {
        run_spec_write(&log->spec, plan, probes);
        begun = sandbox_launch(sandbox, log, file);
    } else {
        const char *reason = g_strerror(errno);
        *ret_log = live_log_new();
        live_fail(*ret_log, "cannot reserve memory for the history: %s. Raise the limits of 'ulimit -f -v'", reason);
    }
    if (file >= 0)
        close(file);
    return begun;
}

char *live_probe(struct live_plan *plan)
{
    struct live_log *log = NULL;
    struct sandbox sandbox;
    if (sandbox_begin(plan, true, &sandbox, &log)) {
        while (!sandbox_wait(&sandbox, -1))
            continue;
        sandbox_close(&sandbox);
    }
    char *problem = log->failure[0] != '\0' ? g_strdup(log->failure) : NULL;
    plan->delays = plan->is_virtual || log->delays;
    plan->resets = plan->is_virtual || log->resets;
    live_log_free(log);
    return problem;
}

/* The caller frees the text. */
static char *file_read(const struct sandbox *sandbox, const char *name)
{
    g_autofree char *path = g_build_filename(sandbox->directory, name, NULL), *bytes = NULL;
    gsize length = 0;
    return g_file_get_contents(path, &bytes, &length, NULL) ? g_utf8_make_valid(bytes, (gssize)length) : g_strdup("");
}

static char *output_read(const struct sandbox *sandbox, uint32_t actor)
{
    g_autofree char *name = g_strdup_printf(CLUSTER_LOG, actor + 1);
    return file_read(sandbox, name);
}

/* Java continues an error with a line for each call. */
static bool line_tells(const char *line)
{
    return *line != '\0' && !g_str_has_prefix(line, "at ") && !g_str_has_prefix(line, "... ");
}

static void lines_append(GString *text, char **lines, guint count)
{
    for (guint i = 0; i < count; i++) {
        g_autofree char *head = g_utf8_substring(lines[i], 0, MIN(g_utf8_strlen(lines[i], -1), LINE_CHARACTERS));
        g_autofree char *shown = text_escaped(g_strstrip(g_strdelimit(head, "\t", ' ')), "");
        if (line_tells(shown))
            g_string_append_printf(text, "\n  %s", shown);
    }
}

/* A runtime ends with long reports of its own, so the error that began them comes first. */
static void last_lines_append(GString *text, const char *name, const char *output)
{
    g_auto(GStrv) lines = g_strsplit(output, "\n", -1);
    guint length = g_strv_length(lines), first = length;
    for (guint count = 0; first > 0 && count < LAST_LINES;)
        count += line_tells(g_strstrip(lines[--first]));
    g_string_append_printf(text, *output != '\0' ? "\nThe last lines of %s:" : "\n%s has written nothing", name);
    guint error = first - MIN(first, ERROR_WITHIN);
    while (error < first &&
           !g_regex_match_simple("\\[error\\]| ERROR |\\[FTL\\]|^panic:|^fatal error:", lines[error], 0, 0))
        error++;
    lines_append(text, lines + error, MIN(first - error, ERROR_LINES));
    if (first - error > ERROR_LINES)
        g_string_append(text, "\n  ...");
    lines_append(text, lines + first, length - first);
}

/* The reason, and the last lines of the node that it is about. */
static char *reason_quoting(const char *reason, uint32_t node, const struct world_shape *shape, char *const *outputs)
{
    g_autofree char *valid = g_utf8_make_valid(reason, -1);
    GString *text = g_string_new(valid);
    if (node < shape->node_count && outputs[node] != NULL)
        last_lines_append(text, shape->actors[node].name, outputs[node]);
    return g_string_free(text, FALSE);
}

struct live_outcome live_perform(const struct live_plan *plan,
                                 bool (*goes_on)(void *context, const struct live_log *log), void *context)
{
    const struct world_shape *shape = plan->shape;
    struct live_outcome outcome = {0};
    struct sandbox sandbox;
    bool wanted = true;
    if (sandbox_begin(plan, false, &sandbox, &outcome.log)) {
        while (wanted && !sandbox_wait(&sandbox, LOOK_EVERY_MS))
            wanted = goes_on == NULL || goes_on(context, outcome.log);
        for (uint32_t actor = 0; actor < (outcome.log->by_library ? shape->actor_count : shape->node_count); actor++)
            outcome.outputs[actor] = shape->actors[actor].lane == 0 ? output_read(&sandbox, actor) : NULL;
        outcome.of_command = outcome.log->spec.has_command ? file_read(&sandbox, WORKLOAD_OUTPUT) : NULL;
        sandbox_close(&sandbox);
    }
    const struct live_log *log = outcome.log;
    if (log->stage != STAGE_DONE && wanted && log->failure[0] != '\0')
        outcome.problem = reason_quoting(log->failure, log->culprit - 1, shape, outcome.outputs);
    else if (log->stage != STAGE_DONE)
        outcome.problem = g_strdup(wanted ? "its processes were killed" : "interrupted");
    if (log->death.node != 0)
        outcome.death = reason_quoting(log->death.text, log->death.node - 1, shape, outcome.outputs);
    return outcome;
}

void live_outcome_clear(struct live_outcome *outcome)
{
    live_log_free(outcome->log);
    for (uint32_t actor = 0; actor < LIVE_ACTORS_MAX; actor++)
        g_free(outcome->outputs[actor]);
    g_free(outcome->of_command);
    g_free(outcome->problem);
    g_free(outcome->death);
}
