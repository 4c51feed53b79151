/* Tests whether the user's Prometheus alert rules would report each failure of `crashq audit`. The scenarios without
 * a backlog run again, for as long as the rules need, and promtool evaluates the rules on their metrics.
 *
 * A short failure can fall between two scrapes. So a failure is reported only if an alert fires for each of its nodes,
 * and for each of three timings of the scrapes. A rule with an obstacle (alert_rules.c) counts neither way: it makes
 * the verdict on a failure that the others miss "unknown". */
#include "commands/deployment/audit/internal.h"

#include <math.h>

#include "models/base/units.h"

#define EVERY_NS (15 * NS_PER_S)
#define EVERY_NS_MAX (240 * NS_PER_S) /* Prometheus forgets a sample after five minutes */
#define LOOKBACK_NS_MAX (1800 * NS_PER_S)
#define FOR_NS_MAX (3600 * NS_PER_S)

/* The alerts of one case. */
struct hearing {
    const struct audit_case *one;
    uint32_t queue;                         /* see watched_run() */
    struct evaluation evaluations[TIMINGS]; /* those after a timing without a report are left out */
    int64_t inject_ns[TIMINGS];
    guint timings;
    char *problem;
    int status;
};

struct notices {
    GPtrArray *rules; /* struct alert_rule */
    struct watching watching;
    const struct table *table; /* NULL before notices_run() */
    GArray *hearings;          /* struct hearing, in the order of the trials */
    struct hearing calm;
    guint first; /* the hearings from this one on are running */
};

static struct alert_rule *rule_at(const struct notices *notices, guint index)
{
    return notices->rules->pdata[index];
}

/* ---- the rules ---- */

static void limit_check(struct alert_rule *rule, const char *words, int64_t length_ns, int64_t limit_ns)
{
    if (length_ns > limit_ns)
        alert_rule_obstruct(rule, g_strdup_printf("%s more than %.0f minutes", words, in_seconds(limit_ns) / 60));
}

static void limits_check(const struct notices *notices)
{
    for (guint i = 0; i < notices->rules->len; i++) {
        struct alert_rule *rule = rule_at(notices, i);
        limit_check(rule, "it looks back for", rule->lookback_ns, LOOKBACK_NS_MAX);
        limit_check(rule, "it waits for", rule->for_ns, FOR_NS_MAX);
        if (rule->every_ns > notices->watching.every_ns)
            alert_rule_obstruct(rule, g_strdup_printf("its group has a longer interval: add --every %.0fs",
                                                      ceil(in_seconds(rule->every_ns))));
    }
    alert_rules_spread(notices->rules);
}

/* A rule sees only calm samples until the failure. It can begin to hold as long as it looks back at the failure. */
static void times_choose(struct notices *notices)
{
    int64_t lead_ns = 0, tail_ns = 0, every_ns = notices->watching.every_ns;
    for (guint i = 0; i < notices->rules->len; i++) {
        const struct alert_rule *rule = rule_at(notices, i);
        if (rule->obstacle != NULL || rule->records)
            continue;
        lead_ns = MAX(lead_ns, rule->lookback_ns);
        tail_ns = MAX(tail_ns, rule->lookback_ns + rule->for_ns);
    }
    notices->watching.lead_ns = (lead_ns + 3 * every_ns + NS_PER_S - 1) / NS_PER_S * NS_PER_S;
    notices->watching.tail_ns = (tail_ns + 2 * every_ns + NS_PER_S - 1) / NS_PER_S * NS_PER_S;
}

static guint usable_count(const struct notices *notices)
{
    guint count = 0;
    for (guint i = 0; i < notices->rules->len; i++)
        count += !rule_at(notices, i)->records && rule_at(notices, i)->obstacle == NULL;
    return count;
}

static void hearing_clear(void *element)
{
    struct hearing *hearing = element;
    for (guint timing = 0; timing < TIMINGS; timing++)
        evaluation_clear(&hearing->evaluations[timing]);
    g_free(hearing->problem);
}

static bool options_check(const struct notices_options *options)
{
    int64_t every_ns = options->every_ns;
    if (options->files[0] == NULL && (options->labels[0] != NULL || every_ns != 0))
        cli_say(stderr, "crashq: --label and --every describe your Prometheus: add its rules with --rules FILE\n");
    else if (every_ns != 0 && (every_ns < NS_PER_S || every_ns > EVERY_NS_MAX || every_ns % NS_PER_MS != 0))
        cli_say(stderr, "crashq: --every takes whole milliseconds from 1s to 4m, such as 30s\n");
    else
        return true;
    return false;
}

int notices_open(const struct notices_options *options, struct notices **ret_notices)
{
    *ret_notices = NULL;
    if (!options_check(options))
        return EXIT_USAGE;
    if (options->files[0] == NULL)
        return EXIT_HELD;
    g_autoptr(GPtrArray) rules = alert_rules_load(options->files);
    int status = rules != NULL ? alerts_check(rules) : EXIT_USAGE;
    if (status != EXIT_HELD)
        return status;
    struct notices *notices = *ret_notices = g_new(struct notices, 1);
    *notices = (struct notices){
        .rules = g_steal_pointer(&rules),
        .watching = {.every_ns = options->every_ns != 0 ? options->every_ns : EVERY_NS, .labels = options->labels},
        .hearings = g_array_new(FALSE, FALSE, sizeof(struct hearing))};
    g_array_set_clear_func(notices->hearings, hearing_clear);
    limits_check(notices);
    return EXIT_HELD;
}

void notices_free(struct notices *notices)
{
    if (notices == NULL)
        return;
    hearing_clear(&notices->calm);
    g_array_unref(notices->hearings);
    g_ptr_array_unref(notices->rules);
    g_free(notices);
}

guint64 notices_mark(const struct notices *notices, const struct imported *imported, const char *queue)
{
    if (notices == NULL)
        return 0;
    struct queue_labels labels = watched_queue(imported, queue);
    return alert_rules_queue_mark(notices->rules, labels.host, labels.name);
}

/* ---- the verdict on a case ---- */

static bool alert_counts(const struct notices *notices, const struct hearing *hearing, guint timing,
                         const struct alert *alert)
{
    return rule_at(notices, alert->rule)->obstacle == NULL && alert->fired_ns > hearing->inject_ns[timing];
}

/* The time from the failure to the first alert that names this queue, or any if it is NULL. NS_NEVER: none does. */
static int64_t first_alert_ns(const struct notices *notices, const struct hearing *hearing, guint timing,
                              const struct queue_labels *queue)
{
    const GArray *alerts = hearing->evaluations[timing].alerts;
    for (guint i = 0; i < alerts->len; i++) {
        const struct alert *alert = &g_array_index(alerts, struct alert, i);
        if (alert_counts(notices, hearing, timing, alert) &&
            (queue == NULL || (g_strcmp0(alert->queue, queue->name) == 0 &&
                               alert_rule_covers(rule_at(notices, alert->rule), queue->host, queue->name))))
            return alert->fired_ns - hearing->inject_ns[timing];
    }
    return NS_NEVER;
}

static bool hears_all_consumers(const struct hearing *hearing)
{
    return hearing->one->trial->failure->reach == REACH_CONSUMERS && hearing->queue == EACH_QUEUE;
}

static void name_offer(GPtrArray *names, const char *name)
{
    if (names != NULL && !g_ptr_array_find_with_equal_func(names, name, g_str_equal, NULL))
        g_ptr_array_add(names, (char *)name);
}

/* The time until the failure is reported; NS_NEVER: never. The consumers of all queues hang at once, but in production
 * those of one queue do, so each queue needs an alert. `missed` gets the nodes or queues without one, or is NULL. */
static int64_t report_ns(const struct notices *notices, const struct hearing *hearing, guint timing, GPtrArray *missed)
{
    const struct trial *trial = hearing->one->trial;
    const struct scenario *scenario = trial->setup->scenario;
    int64_t latest_ns = first_alert_ns(notices, hearing, timing, NULL);
    if (latest_ns == NS_NEVER && (trial->failure->reach == REACH_NODE || trial->failure->reach == REACH_SPLIT))
        name_offer(missed, scenario->nodes[hearing->one->node].name);
    if (latest_ns == NS_NEVER && hearing->queue < scenario->queue_count)
        name_offer(missed, scenario->queues[hearing->queue].name);
    for (uint32_t queue = 0; hears_all_consumers(hearing) && queue < scenario->queue_count; queue++) {
        struct queue_labels labels = watched_queue(notices->watching.imported, scenario->queues[queue].name);
        int64_t after_ns = first_alert_ns(notices, hearing, timing, &labels);
        if (after_ns == NS_NEVER)
            name_offer(missed, scenario->queues[queue].name);
        latest_ns = MAX(latest_ns, after_ns);
    }
    return latest_ns;
}

/* ---- running ---- */

static void hearing_run(const struct notices *notices, struct hearing *hearing)
{
    bool calm = hearing->queue == NO_QUEUE;
    struct watched watched = watched_run(hearing->one, &notices->watching, hearing->queue);
    g_free(hearing->problem);
    hearing->problem = g_steal_pointer(&watched.problem);
    hearing->status = hearing->problem != NULL ? EXIT_VACUOUS : EXIT_HELD;
    for (guint timing = 0; timing < (calm ? 1 : TIMINGS) && hearing->problem == NULL; timing++) {
        struct evaluation *evaluation = &hearing->evaluations[timing];
        *evaluation = (struct evaluation){.series = &watched.series[timing],
                                          .rules = notices->rules,
                                          .first = watched.before[timing],
                                          .finds_series = calm};
        hearing->inject_ns[timing] = watched.inject_ns[timing];
        hearing->status = alerts_evaluate(evaluation);
        evaluation->series = NULL;
        if (hearing->status != EXIT_HELD) {
            hearing->problem = g_strdup(cli_interrupted() ? "interrupted" : "promtool has failed");
            break;
        }
        hearing->timings++;
        if (report_ns(notices, hearing, timing, NULL) == NS_NEVER)
            break;
    }
    watched_clear(&watched);
}

static void *task_perform(void *context, const struct task *task)
{
    const struct notices *notices = context;
    struct hearing *hearing = &g_array_index(notices->hearings, struct hearing, notices->first + task->number);
    hearing_run(notices, hearing);
    return hearing;
}

static char *tasks_progress(G_GNUC_UNUSED void *notices, guint64 done, guint64 whole)
{
    return g_strdup_printf("alerts: %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " runs", done, whole);
}

static unsigned case_length_s(const struct audit_case *one)
{
    const struct audit_failure *failure = one->trial->failure;
    unsigned turns = failure->reach == REACH_IN_TURN ? one->trial->setup->scenario->node_count : 1;
    return turns * failure->length_s + failure->recovery_s;
}

static void hearings_list(struct notices *notices)
{
    for (guint failure = 0; failure < notices->table->trials->len; failure++) {
        const struct trial *trial = table_trial(notices->table, failure);
        for (guint i = 0; trial->failure->reach != REACH_NOTHING && i < trial->case_count; i++) {
            const struct audit_case *one = &trial->cases[i];
            if (one->backlog)
                continue;
            g_array_append_vals(notices->hearings, &(struct hearing){.one = one, .queue = EACH_QUEUE}, 1);
            if (notices->calm.one == NULL || case_length_s(one) > case_length_s(notices->calm.one))
                notices->calm.one = one;
        }
    }
}

/* The longest case without its failure shows which rules find their series, and which ones fire anyway. */
static void calm_run(struct notices *notices)
{
    notices->calm.queue = NO_QUEUE;
    hearing_run(notices, &notices->calm);
    const struct evaluation *evaluation = &notices->calm.evaluations[0];
    for (guint i = 0; notices->calm.problem != NULL && i < notices->rules->len; i++)
        alert_rule_obstruct(rule_at(notices, i), g_strdup(notices->calm.problem));
    if (notices->calm.problem != NULL)
        return;
    evaluation_mark(evaluation, notices->rules);
    for (guint i = 0; i < evaluation->alerts->len; i++)
        alert_rule_obstruct(rule_at(notices, g_array_index(evaluation->alerts, struct alert, i).rule),
                            g_strdup("it also fires when nothing fails"));
}

static void hearings_run(struct notices *notices, guint first, struct runner *runner)
{
    notices->first = first;
    for (guint i = first; i < notices->hearings->len; i++)
        g_array_index(notices->hearings, struct hearing, i).problem = g_strdup("interrupted");
    runner_run(runner, &(struct work){.context = notices,
                                      .tasks = notices->hearings->len - first,
                                      .perform = task_perform,
                                      .progress = tasks_progress});
    progress_end(&runner->progress);
    for (guint i = first; i < notices->hearings->len; i++) {
        const struct hearing *hearing = &g_array_index(notices->hearings, struct hearing, i);
        for (guint timing = 0; timing < hearing->timings; timing++)
            evaluation_mark(&hearing->evaluations[timing], notices->rules);
    }
}

/* Whether a queue has no alert of its own, and one without a queue has fired. Any queue can have caused that. */
static bool cause_is_open(const struct notices *notices, const struct hearing *hearing)
{
    if (!hears_all_consumers(hearing) || hearing->problem != NULL)
        return false;
    guint last = hearing->timings - 1;
    const GArray *alerts = hearing->evaluations[last].alerts;
    for (guint i = 0; i < alerts->len; i++) {
        const struct alert *alert = &g_array_index(alerts, struct alert, i);
        if (alert->queue == NULL && alert_counts(notices, hearing, last, alert))
            return report_ns(notices, hearing, last, NULL) == NS_NEVER;
    }
    return false;
}

/* Replaces such a hearing by one for each queue. Returns the position of the first new one. */
static guint consumers_separate(struct notices *notices)
{
    for (guint i = 0; i < notices->hearings->len; i++) {
        const struct audit_case *one = g_array_index(notices->hearings, struct hearing, i).one;
        if (!cause_is_open(notices, &g_array_index(notices->hearings, struct hearing, i)))
            continue;
        guint first = g_array_remove_index(notices->hearings, i)->len;
        for (uint32_t queue = 0; queue < one->trial->setup->scenario->queue_count; queue++)
            g_array_append_vals(notices->hearings, &(struct hearing){.one = one, .queue = queue}, 1);
        return first;
    }
    return notices->hearings->len;
}

void notices_run(struct notices *notices, const struct table *table, const struct imported *imported,
                 const struct request *request)
{
    if (notices == NULL)
        return;
    notices->table = table;
    notices->watching.imported = imported;
    hearings_list(notices);
    struct runner runner = runner_new(request->jobs, request->output.quiet);
    times_choose(notices);
    if (usable_count(notices) > 0)
        calm_run(notices);
    if (usable_count(notices) == 0)
        return;
    times_choose(notices);
    hearings_run(notices, 0, &runner);
    hearings_run(notices, consumers_separate(notices), &runner);
}

int notices_status(const struct notices *notices)
{
    int status = notices != NULL ? notices->calm.status : EXIT_HELD;
    for (guint i = 0; notices != NULL && i < notices->hearings->len; i++)
        status = exit_worst(status, g_array_index(notices->hearings, struct hearing, i).status);
    return status;
}

/* ---- the result ---- */

/* An alert without a selector, such as a watchdog, reports nothing in production either. */
static bool rules_are_inconclusive(const struct notices *notices)
{
    for (guint i = 0; i < notices->rules->len; i++) {
        const struct alert_rule *rule = rule_at(notices, i);
        if (!rule->records && rule->obstacle != NULL && (rule->invalid || rule->reads.selectors->len > 0))
            return true;
    }
    return false;
}

static void json_failure(struct json *json, const struct notices *notices, const struct trial *trial)
{
    g_autoptr(GPtrArray) fired = g_ptr_array_new(), missed = g_ptr_array_new();
    const char *problem = NULL;
    int64_t latest_ns = 0;
    for (guint i = 0; i < notices->hearings->len; i++) {
        const struct hearing *hearing = &g_array_index(notices->hearings, struct hearing, i);
        if (hearing->one->trial != trial)
            continue;
        problem = problem != NULL ? problem : hearing->problem;
        latest_ns = hearing->timings < TIMINGS ? NS_NEVER : latest_ns;
        for (guint timing = 0; timing < hearing->timings; timing++) {
            int64_t after_ns = report_ns(notices, hearing, timing, missed);
            const GArray *alerts = hearing->evaluations[timing].alerts;
            latest_ns = MAX(latest_ns, after_ns);
            for (guint at = 0; at < alerts->len; at++)
                if (alert_counts(notices, hearing, timing, &g_array_index(alerts, struct alert, at)))
                    name_offer(fired, g_array_index(alerts, struct alert, at).name);
        }
    }
    bool is_unknown = problem != NULL || rules_are_inconclusive(notices);
    json_open(json, NULL, '{');
    json_string(json, "name", trial->failure->name);
    json_string(json, "verdict", latest_ns != NS_NEVER ? "reported" : is_unknown ? "unknown" : "missed");
    json_number(json, "after", latest_ns != NS_NEVER ? in_seconds(latest_ns) : NAN);
    json_texts(json, "fired", fired);
    json_texts(json, "missed", missed);
    json_string(json, "problem", problem);
    json_close(json, '}');
}

void notices_json(struct json *json, const struct notices *notices)
{
    if (notices == NULL || notices->table == NULL)
        return;
    json_open(json, "alerts", '{');
    json_number(json, "every", in_seconds(notices->watching.every_ns));
    json_unsigned(json, "evaluated", usable_count(notices));
    json_open(json, "unevaluated", '[');
    for (guint i = 0; i < notices->rules->len; i++) {
        const struct alert_rule *rule = rule_at(notices, i);
        if (rule->records || rule->obstacle == NULL)
            continue;
        json_open(json, NULL, '{');
        json_string(json, "alert", rule->name);
        json_string(json, "file", rule->file);
        json_unsigned(json, "line", rule->line);
        json_string(json, "reason", rule->obstacle);
        json_close(json, '}');
    }
    json_close(json, ']');
    json_open(json, "failures", '[');
    for (guint i = 0; i < notices->table->trials->len; i++)
        if (table_trial(notices->table, i)->failure->reach != REACH_NOTHING)
            json_failure(json, notices, table_trial(notices->table, i));
    json_close(json, ']');
    json_close(json, '}');
}
