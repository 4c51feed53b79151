/* Writes the text for a broker's maintainers about a run that has broken a promise: the version, the configuration, the
 * steps, the expected and the actual result, and log lines of the nodes. crashq only stores it in the result. */
#include "analysis/story/story.h"
#include "commands/study/experiment/experiment.h"
#include "models/base/bits.h"
#include "real/brokers/virtual/internal.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum { STEPS_MAX = 40, FAULTS_TOLD = 8, QUOTED_FAULTS = 4, OUTPUT_LINES = 20 };

struct step {
    int64_t time_ns;
    char *text;
};

static void step_clear(void *step)
{
    g_free(((struct step *)step)->text);
}

static gint steps_compare(gconstpointer a, gconstpointer b)
{
    const struct step *one = a, *other = b;
    return one->time_ns < other->time_ns ? -1 : one->time_ns > other->time_ns;
}

static const struct fault_kind *injection_kind(const struct world_shape *shape, const struct history_event *injection)
{
    return fault_applied(&shape->scenario->faults[injection->fault]);
}

/* Links that change together share a line. */
static void injections_add(GArray *steps, const struct world_shape *shape, const GArray *injections, int64_t until_ns)
{
    const struct history_event *last = NULL;
    for (guint i = 0; i < injections->len; i++) {
        const struct history_event *injection = &g_array_index(injections, struct history_event, i);
        bool begins = injection->kind == HISTORY_FAULT_BEGINS;
        const struct fault_kind *kind = injection_kind(shape, injection);
        if (injection->time_ns > until_ns || MAX(injection->actor, injection->value) >= shape->actor_count ||
            !(begins || (injection->kind == HISTORY_FAULT_ENDS && kind->ends_with != NULL)))
            continue;
        bool of_link = injection->value != injection->actor;
        bool restarts = (fault_effects(&shape->scenario->faults[injection->fault]) & FAULT_CRASHES) != 0;
        g_autofree char *action = begins     ? g_strdup(kind->keys[0].name)
                                  : restarts ? g_strdup("restart")
                                             : g_strconcat("end of ", kind->keys[0].name, NULL);
        g_autofree char *target = g_strconcat(shape->actors[injection->actor].name, of_link ? "-" : NULL,
                                              shape->actors[injection->value].name, NULL);
        bool joins = last != NULL && last->fault == injection->fault && last->time_ns == injection->time_ns &&
                     last->kind == injection->kind;
        const char *before = joins ? g_array_index(steps, struct step, steps->len - 1).text : action;
        const char *when = kind == &fault_corrupt ? " just before its next start" : NULL;
        struct step step = {injection->time_ns, g_strconcat(before, joins ? ", " : " ", target, when, NULL)};
        g_array_append_val(g_array_set_size(steps, steps->len - joins), step);
        last = injection;
    }
}

static void operations_add(GArray *steps, const struct workload_history *history)
{
    for (uint32_t i = 0; i < history->count; i++) {
        const struct workload_record *record = &history->records[i];
        if (record->operation.kind == VERB_READ && i + 1 < history->count)
            continue;
        g_autofree char *text = workload_record_text(record);
        struct step step = {record->operation.at_ns, g_strconcat(text, record->is_wrong ? " (wrong)" : "", NULL)};
        g_array_append_val(steps, step);
    }
}

/* Indented lines stay text in Markdown. */
static void block_append(GString *report, const char *title, const char *text)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    if (*text != '\0')
        g_string_append_printf(report, "\n## %s\n\n", title);
    for (char **line = lines; *line != NULL; line++) {
        g_autofree char *shown = text_escaped(*line, "");
        if (*shown != '\0')
            g_string_append_printf(report, "    %s\n", shown);
    }
}

static void steps_append(GString *report, const struct world_shape *shape, const struct live_log *log,
                         const struct real_history *history, int64_t until_ns)
{
    g_autoptr(GArray) steps = g_array_new(FALSE, FALSE, sizeof(struct step));
    g_autoptr(GString) text = g_string_new(NULL);
    g_array_set_clear_func(steps, step_clear);
    injections_add(steps, shape, history->injections, until_ns);
    if (log->workload.finding.seen[0] != '\0' || log->workload.count < STEPS_MAX) /* or they would hide the faults */
        operations_add(steps, &log->workload);
    else
        g_string_printf(text,
                        "(the workload's %u operations are left out; 'crashq shrink' finds those that are needed)\n",
                        log->workload.count);
    for (uint32_t node = 0; node < shape->node_count; node++)
        if (log->slowed_ns[node] != 0 && log->slowed_ns[node] <= until_ns)
            g_array_append_vals(
                steps,
                &(struct step){log->slowed_ns[node],
                               g_strdup_printf("%s is CPU-bound, so crashq throttles it", shape->actors[node].name)},
                1);
    g_array_sort(steps, steps_compare);
    guint first = steps->len - MIN(steps->len, STEPS_MAX);
    if (first > 0)
        g_string_append_printf(text, "(%u earlier steps; 'crashq shrink' removes those that are not needed)\n", first);
    for (const struct step *step = &g_array_index(steps, struct step, first); first < steps->len; first++, step++)
        g_string_append_printf(text, "%8.3f s  %s\n", (double)step->time_ns / 1e9, step->text);
    block_append(report, "Steps", text->str);
}

/* A maintainer knows neither the scenario nor crashq's names. */
static void load_append(GString *report, const struct live_plan *plan, const struct live_log *log)
{
    const struct scenario *scenario = plan->shape->scenario;
    g_autoptr(GString) text = g_string_new(NULL);
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        uint32_t replicas = bits_count(scenario->queues[i].replicas);
        g_string_append_printf(text, "the queue %s has %u replica%s", scenario->queues[i].name, replicas,
                               replicas == 1 ? "" : "s");
        if (plan->broker != &live_rabbitmq)
            g_string_append_printf(text, ", and the name q%u on the server", i + 1);
        g_string_append(text, i == 0 && log->workload.count > 0 ? "; w1, w2, ... begin with as many replicas\n" : "\n");
    }
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->queue != SCENARIO_UNROUTABLE)
            g_string_append_printf(text, "%s publishes to %s; its first message is %s.1/1\n", producer->name,
                                   scenario->queues[producer->queue].name, producer->name);
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        g_string_append_printf(text, "%s consumes from %s\n", scenario->consumers[i].name,
                               scenario->queues[scenario->consumers[i].queue].name);
    block_append(report, "Load during these steps", text->str);
}

/* A defect can need any of them, such as a slow disk. Many faults would only repeat the steps. */
static void settings_append(GString *report, const struct scenario *scenario)
{
    static const char *const others[] = {"name", "description", "seed", "broker", "expect", "variants", NULL};
    const GPtrArray *entries =
        (scenario->variant == NULL && scenario->source != NULL ? scenario->source : scenario->tree)->items;
    g_autoptr(GString) text = g_string_new(NULL);
    for (guint i = 0; i < entries->len; i += 2) {
        const char *key = ((const struct tree_node *)entries->pdata[i])->text;
        if (g_strv_contains(others, key) || (g_str_equal(key, "faults") && scenario->fault_count > FAULTS_TOLD))
            continue;
        g_autofree char *value = tree_inline(entries->pdata[i + 1]);
        g_string_append_printf(text, "%s: %s\n", key, value);
    }
    block_append(report, "Settings of crashq", text->str);
}

static void quotes_append(GString *report, const struct world_shape *shape, const struct real_history *history,
                          int64_t until_ns)
{
    int64_t from_ns = 0;
    for (guint i = history->injections->len, count = 0; i-- > 0 && count < QUOTED_FAULTS;) {
        const struct history_event *injection = &g_array_index(history->injections, struct history_event, i);
        count += injection->time_ns <= until_ns && injection->kind == HISTORY_FAULT_BEGINS;
        from_ns = injection->time_ns;
    }
    g_autoptr(GArray) quotes = real_history_quotes(history, shape, from_ns, until_ns);
    g_autoptr(GString) text = g_string_new(NULL);
    for (guint i = 0; i < quotes->len; i++) {
        const struct quote *quote = &g_array_index(quotes, struct quote, i);
        g_string_append_printf(text, "%8.3f s  %s  %s\n", (double)quote->time_ns / 1e9, shape->actors[quote->node].name,
                               quote->text);
    }
    block_append(report, "Lines of the nodes",
                 g_string_append(text, history->death != NULL ? history->death : "")->str);
}

/* NULL: a fault is more than the restart of a single server. */
static char *script_new(const struct world_shape *shape, const struct live_log *log, const GArray *injections)
{
    g_autoptr(GArray) restarts = g_array_new(FALSE, FALSE, sizeof(struct script_restart));
    for (guint i = 0; i < injections->len; i++) {
        const struct history_event *injection = &g_array_index(injections, struct history_event, i);
        const struct fault_kind *kind = injection_kind(shape, injection);
        if (injection->kind != HISTORY_FAULT_BEGINS || MAX(injection->actor, injection->value) >= shape->node_count)
            continue;
        if (kind != &fault_kill && kind != &fault_stop)
            return NULL;
        g_array_append_vals(restarts, &(struct script_restart){injection->time_ns, kind == &fault_kill}, 1);
    }
    return shape->node_count == 1 ? workload_script(&log->workload, restarts, log->config) : NULL;
}

static char *outcome_text(const struct world_shape *shape, const struct run_result *result, enum property property)
{
    const struct real_finding *found = &result->history->finding;
    const struct message *message = &run_breach(result, property)->message;
    if (found->violated)
        return g_strdup_printf("Expected: %s.\nSeen: %s.\n", found->expected, found->seen);
    g_autofree char *name = message->sequence != 0 ? message_name(shape, message) : g_strdup("a message");
    return g_strdup_printf("Expected: %s.\nSeen: not so for %s. 'crashq trace' shows what happened.\n",
                           property_description(property), name);
}

static const char *last_lines(const char *output)
{
    const char *from = output + strlen(output);
    for (int ends = 0; from > output && (from[-1] != '\n' || ends++ < OUTPUT_LINES);)
        from--;
    return from;
}

void finding_report_add(const struct live_plan *plan, const struct live_outcome *live, struct run_result *result)
{
    const struct live_log *log = live->log;
    const struct world_shape *shape = plan->shape;
    struct real_history *history = result->history;
    const struct real_finding *found = &history->finding;
    if (!properties_any(result->totals.violated))
        return;
    enum property property = found->violated ? found->property : properties_first(result->totals.violated);
    int64_t until_ns = MAX(run_breach(result, property)->time_ns, result->totals.simulated_ns);
    g_autofree char *outcome = outcome_text(shape, result, property);
    GString *report = g_string_new(NULL);
    const char *title = plan->broker->title, *version = plan->installation.version;
    if (found->violated && property == PROPERTY_STATE_MACHINE && live->of_command != NULL)
        g_string_printf(report, "# A command fails against %s %s\n\n", title, version); /* the mistake can be its own */
    else
        g_string_printf(report, "# %s %s violates the %s guarantee\n\n", title, version, property_name(property));
    g_string_append_printf(report,
                           "crashq ran %u server%s in virtual time, with seed %" G_GUINT64_FORMAT
                           ". `crashq replay` reproduces the run in this folder,\n"
                           "and `logs/` contains the server logs.\n",
                           shape->node_count, shape->node_count == 1 ? "" : "s", plan->seed);
    history->script = found->violated && live->of_command == NULL ? script_new(shape, log, history->injections) : NULL;
    if (history->script != NULL)
        g_string_append(report,
                        "`python3 " REAL_SCRIPT_FILE " PATH/TO/nats-server` tries the same steps without crashq.\n");
    if (real_sha256(shape->scenario) != NULL)
        g_string_append_printf(report, "The server binary's SHA-256 hash is %s.\n", real_sha256(shape->scenario));
    if (history->known != NULL)
        g_string_append_printf(report, "This matches the known defect `%s`.\n", history->known);
    block_append(report, "Expected and seen", outcome);
    block_append(report, "Draft entry for a list of known defects", history->draft != NULL ? history->draft : "");
    if (live->of_command != NULL) {
        block_append(report, "Command, which `crashq replay` needs as `--workload`",
                     real_workload_command(shape->scenario));
        block_append(report, "Its last output", last_lines(live->of_command));
    }
    steps_append(report, shape, log, history, until_ns);
    block_append(report, "Damaged files", log->damages);
    load_append(report, plan, log);
    settings_append(report, shape->scenario);
    block_append(report, "Configuration of the first node", log->config);
    quotes_append(report, shape, history, until_ns);
    history->report = g_string_free(report, FALSE);
}
