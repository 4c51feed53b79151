/* See wait_cause.h. The suspects are the timeouts that are about as long as the wait, and the settings that make a job
 * wait for round trips. A suspect is the cause if relaxing it removes half of the time that the faults have added, in
 * two seeds. Nodes and clients notice a failure independently, so the cause can also be several settings together. */
#include "commands/study/explain/causes/wait_cause.h"

#include "analysis/measures/series/timeline.h"
#include "analysis/result/json.h"
#include "commands/study/explain/explain.h"
#include "sim/scenario/keys/settings.h"
#include "sim/scenario/profiles/setting_names.h"

enum {
    RELAXED = 10,      /* a timeout is divided by this, and a window is multiplied */
    WAITS_MAX = 6,     /* a wait that is this many times as long as a timeout has another reason */
    SUSPECTS_MAX = 12, /* each takes up to two reruns */
};

struct suspect { /* the groups or queues that have the same value for a key change together */
    const struct key *key;
    char *value, *relaxed;
    char *setting, *refusal; /* of a profile: its own name for the value, and why it cannot be relaxed; or NULL */
    GPtrArray *paths;        /* char* */
};

struct wait_cause {
    struct wait_question question;
    GArray *suspects; /* struct suspect */
    guint culprits;   /* bit per suspect */
    double remaining_s;
};

static void suspect_clear(void *data)
{
    struct suspect *suspect = data;
    g_free(suspect->value);
    g_free(suspect->relaxed);
    g_free(suspect->setting);
    g_free(suspect->refusal);
    g_ptr_array_unref(suspect->paths);
}

void wait_cause_free(struct wait_cause *cause)
{
    if (cause != NULL)
        g_array_unref(cause->suspects);
    g_free(cause);
}

/* ---- the suspects ---- */

/* A timeout that is longer than the wait has not expired, so it is no cause, even if a shorter one would help. But a
 * backoff may not reach its end, and a claim begins with the job, before its wait. */
static bool timeout_fits(const struct setting *setting, const char *value, double wait_s, double added_s)
{
    const struct tree_node *misses = tree_get(setting->map, "misses");
    double timeout_s = in_seconds(durations_longest_ns(value));
    bool can_expire = timeout_s <= wait_s || strstr(value, "..") != NULL || setting->key->place == IN_DEDUPE;
    return can_expire && timeout_s * (misses != NULL ? g_ascii_strtod(misses->text, NULL) : 1) * WAITS_MAX >= added_s;
}

/* NULL: the setting is no suspect. */
static char *value_relaxed(const struct setting *setting, const char *value, double wait_s, double added_s)
{
    const char *name = setting->key->name;
    guint64 window = g_ascii_strtoull(value, NULL, 10);
    if (g_str_equal(name, "prefetch") || g_str_equal(name, "max-in-flight"))
        return window > 0 ? g_strdup_printf("%" G_GUINT64_FORMAT, MIN(window * RELAXED, UINT16_MAX)) : NULL;
    if (g_str_equal(name, "confirm-after"))
        return g_str_equal(value, "all") ? g_strdup("one") : NULL;
    bool is_timeout = key_is_timeout(setting->key) || g_str_equal(name, "heartbeat-interval") ||
                      (g_str_equal(setting->section, "cluster") && g_str_equal(name, "interval"));
    if (is_timeout && timeout_fits(setting, value, wait_s, added_s))
        return durations_scaled(value, 1.0 / RELAXED, &(int64_t){0});
    return NULL;
}

static void suspect_add(GArray *suspects, const struct setting *setting, double wait_s, double added_s)
{
    const char *value = setting->node->text;
    for (guint i = 0; i < suspects->len; i++) {
        const struct suspect *known = &g_array_index(suspects, struct suspect, i);
        if (known->key == setting->key && g_str_equal(known->value, value)) {
            g_ptr_array_add(known->paths, g_strdup(setting->path));
            return;
        }
    }
    char *relaxed = suspects->len < SUSPECTS_MAX ? value_relaxed(setting, value, wait_s, added_s) : NULL;
    if (relaxed == NULL)
        return;
    struct suspect suspect = {setting->key, g_strdup(value), relaxed, .paths = g_ptr_array_new_with_free_func(g_free)};
    g_ptr_array_add(suspect.paths, g_strdup(setting->path));
    g_array_append_val(suspects, suspect);
}

static GArray *suspects_find(struct trials *trials, const struct wait_question *question)
{
    GArray *suspects = g_array_new(FALSE, FALSE, sizeof(struct suspect));
    g_array_set_clear_func(suspects, suspect_clear);
    g_autoptr(GArray) settings = settings_of(trials_tree(trials));
    double wait_s = result_value(question->typical, question->measure);
    for (guint i = 0; i < settings->len; i++) {
        const struct setting *setting = &g_array_index(settings, struct setting, i);
        if (setting->node != NULL && setting->node->kind == TREE_TEXT)
            suspect_add(suspects, setting, wait_s, wait_s - question->usual_s);
    }
    struct scenario scenario = *trials->scenario;
    scenario.tree = (struct tree_node *)(guintptr)trials_tree(trials); /* it names the client libraries */
    for (guint i = 0; i < suspects->len; i++) {
        struct suspect *suspect = &g_array_index(suspects, struct suspect, i);
        suspect->setting = profile_setting_text(&scenario, suspect->paths->pdata[0], suspect->value);
        suspect->refusal = profile_setting_refusal(&scenario, suspect->paths->pdata[0], suspect->relaxed);
    }
    return suspects;
}

/* ---- the reruns ---- */

/* The arguments of --set that relax the suspects with these bits. */
static char **sets_of(const GArray *suspects, guint chosen)
{
    g_autoptr(GStrvBuilder) sets = g_strv_builder_new();
    for (guint i = 0; i < suspects->len; i++) {
        const struct suspect *suspect = &g_array_index(suspects, struct suspect, i);
        for (guint at = 0; (chosen >> i & 1) != 0 && at < suspect->paths->len; at++) {
            g_autofree char *set = g_strconcat(suspect->paths->pdata[at], "=", suspect->relaxed, NULL);
            g_strv_builder_add(sets, set);
        }
    }
    return g_strv_builder_end(sets);
}

struct reruns {
    const char *measure;
    const struct run_result *like;
    double waits_s[SUSPECTS_MAX]; /* INFINITY: the rerun is invalid, did not end, or gave up more messages */
};

/* A message that is given up waits no longer, but that is no relief. */
static double messages_given_up(const struct run_result *run)
{
    return result_value(run, "messages.lost_total") + result_value(run, "messages.failed") +
           result_value(run, "messages.dropped");
}

static bool rerun_note(void *context, guint index, struct experiment *, const struct run_result *run)
{
    struct reruns *reruns = context;
    if (run != NULL && run->failure == NULL && !(messages_given_up(run) > messages_given_up(reruns->like)))
        reruns->waits_s[index] = result_value(run, reruns->measure);
    return true;
}

/* Reruns one seed for each of these sets of suspects. */
static struct reruns reruns_of(struct trials *trials, const struct wait_cause *cause, const struct run_result *like,
                               const guint *choices, guint count)
{
    struct reruns reruns = {.measure = cause->question.measure, .like = like};
    g_autoptr(GArray) list = g_array_new(FALSE, FALSE, sizeof(struct trial_spec));
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    for (guint i = 0; i < count; i++) {
        reruns.waits_s[i] = INFINITY;
        g_ptr_array_add(sets, sets_of(cause->suspects, choices[i]));
        g_array_append_val(list, ((struct trial_spec){.like = like, .sets = sets->pdata[i]}));
    }
    trials_judge(trials, list, rerun_note, &reruns);
    return reruns;
}

static bool is_relief(const struct wait_question *question, const struct run_result *run, double remaining_s)
{
    return remaining_s <= (result_value(run, question->measure) + question->usual_s) / 2;
}

/* The suspect that helps most by itself. Otherwise, those without which all others together do not help. */
static guint culprits_find(struct trials *trials, const struct wait_cause *cause)
{
    const struct wait_question *question = &cause->question;
    guint count = cause->suspects->len, all = (1U << count) - 1, choices[SUSPECTS_MAX], best = 0;
    for (guint i = 0; i < count; i++)
        choices[i] = 1U << i;
    struct reruns alone = reruns_of(trials, cause, question->typical, choices, count);
    for (guint i = 1; i < count; i++)
        best = alone.waits_s[i] < alone.waits_s[best] ? i : best;
    if (is_relief(question, question->typical, alone.waits_s[best]))
        return 1U << best;
    if (!is_relief(question, question->typical, reruns_of(trials, cause, question->typical, &all, 1).waits_s[0]))
        return 0;
    guint needed = all;
    for (guint i = count; i-- > 0;) {
        guint others = needed & ~(1U << i);
        if (is_relief(question, question->typical, reruns_of(trials, cause, question->typical, &others, 1).waits_s[0]))
            needed = others;
    }
    return needed;
}

/* The longest wait among the other seeds. */
static const struct run_result *second_run(const struct experiment *experiment, const struct wait_question *question)
{
    const struct run_result *longest = question->typical;
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        bool is_longer = result_value(run, question->measure) > result_value(longest, question->measure);
        if (run != question->typical && (longest == question->typical || is_longer))
            longest = run;
    }
    return longest;
}

/* Whether a fault lasted through most of the run's longest outage, and service returned only after its end. */
static bool waited_for_repair(const struct scenario *scenario, const struct run_result *run)
{
    struct outage longest = {0};
    for (uint32_t list = 0; list < 2 * scenario->queue_count; list++) {
        const GArray *outages = measures_outages(run->measures, list / 2, list % 2 == 1);
        for (guint i = 0; outages != NULL && i < outages->len; i++) {
            struct outage outage = g_array_index(outages, struct outage, i);
            longest = outage.end_ns - outage.start_ns > longest.end_ns - longest.start_ns ? outage : longest;
        }
    }
    int64_t stop_ns = (int64_t)(result_value(run, "system.longest_stop") * (double)NS_PER_S);
    for (guint i = 0; i < run->measures->fault_spans->len; i++) {
        const struct fault_span *span = &g_array_index(run->measures->fault_spans, struct fault_span, i);
        int64_t shared_ns = span->end_ns - MAX(span->begin_ns, longest.start_ns);
        if (span->end_ns <= longest.end_ns && shared_ns > stop_ns / 2 && shared_ns < 2 * stop_ns)
            return true;
    }
    return false;
}

void experiment_find_wait_cause(struct experiment *experiment, struct wait_question question)
{
    if (scenario_is_real(experiment->scenario))
        return;
    struct explanation *explanation = explanation_open(experiment);
    struct trials *trials = &explanation->trials;
    struct wait_cause cause = {.question = question, .suspects = suspects_find(trials, &question)};
    if (cause.suspects->len > 0)
        cause.culprits = culprits_find(trials, &cause);
    const struct run_result *second = second_run(experiment, &question);
    if (cause.culprits != 0 &&
        is_relief(&question, second, reruns_of(trials, &cause, second, &cause.culprits, 1).waits_s[0])) {
        cause.remaining_s = reruns_of(trials, &cause, question.typical, &cause.culprits, 1).waits_s[0];
        explanation->wait_cause = g_memdup2(&cause, sizeof cause);
    } else {
        g_array_unref(cause.suspects);
    }
    trials_clear(trials);
}

/* ---- result.json ---- */

static void cause_json(struct json *json, const struct wait_cause *cause)
{
    json_open(json, "cause", '{');
    json_string(json, "measure", cause->question.measure);
    json_unsigned(json, "seed", cause->question.typical->seed);
    json_number(json, "value", result_value(cause->question.typical, cause->question.measure));
    json_number(json, "remaining", cause->remaining_s);
    json_open(json, "settings", '[');
    for (guint i = 0; i < cause->suspects->len; i++) {
        const struct suspect *suspect = &g_array_index(cause->suspects, struct suspect, i);
        if ((cause->culprits >> i & 1) == 0)
            continue;
        json_open(json, NULL, '{');
        json_texts(json, "keys", suspect->paths);
        json_string(json, "value", suspect->value);
        json_string(json, "tried", suspect->relaxed);
        json_string(json, "setting", suspect->setting);
        json_string(json, "refusal", suspect->refusal);
        json_close(json, '}');
    }
    json_close(json, ']');
    json_close(json, '}');
}

/* NULL: the jobs were not followed. */
static const char *longest_state(const struct experiment *experiment)
{
    static const char *const states[] = {"publishing", "queued", "buffered", "claiming", "retrying"};
    const char *longest = NULL;
    double longest_s = 0;
    for (size_t i = 0; i < G_N_ELEMENTS(states); i++) {
        g_autofree char *path = g_strconcat("jobs.slowest.", states[i], NULL);
        double mean_s = estimate_interval(experiment, path).centre;
        if (mean_s > longest_s) {
            longest = states[i];
            longest_s = mean_s;
        }
    }
    return longest;
}

void wait_cause_json(struct json *json, const struct experiment *experiment)
{
    guint waited = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        waited += waited_for_repair(experiment->scenario, experiment->results->pdata[i]);
    if (2 * waited > experiment->results->len)
        json_bool(json, "until_repair", true);
    json_string(json, "waits_in", longest_state(experiment));
    if (explanation_of(experiment)->wait_cause != NULL)
        cause_json(json, explanation_of(experiment)->wait_cause);
}
