/* Says why the cells of a table of failures are as they are (report_matrix.h). Each reason was measured in the runs of
 * a cell, or proved by reruns with other settings (commands/study/explain/causes/wait_cause.c). */
#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/matrix/report_matrix.h"
#include "analysis/report/sentences/reasons.h"
#include "sim/scenario/keys/settings.h"

/* ---- the reason of a row ---- */

/* A cause is named by the first row whose text occurs in its key. */
static const struct cause_words {
    const char *key_part;
    const char *noun;      /* if several variants wait that long */
    const char *predicate; /* after the name of the only one */
} causes[] = {
    {"detector.", "heartbeats", " waits for heartbeats"},
    {"promote-after", "the delay of the failover", " waits for its failover"},
    {"heartbeat", "heartbeats", " waits for heartbeats"},
    {"election.", "election delay", "'s election"},
    {"prefetch", "round trips", " needs a round trip per job"},
    {"max-in-flight", "round trips", " limits its unconfirmed messages"},
    {"confirm-after", "every replica must confirm", " waits for every replica"},
    {"claim-timeout", "a dead worker's claim", " waits for a dead worker's claim"},
    {"connect-timeout", "reconnecting", " reconnects late"},
    {"backoff", "reconnecting", " reconnects late"},
    {"", "a timeout", " waits for a timeout"},
};

static const char *first_key(struct json_object *setting)
{
    return field_text(field_item(setting, "keys", 0), "");
}

/* "detector.timeout" for cluster.detector.timeout, and "prefetch" for consumers.worker.prefetch. */
static const char *key_shortened(const char *path)
{
    g_autoptr(GRegex) entry = g_regex_new("^(cluster|\\w+\\.(\"[^\"]*\"|[^.]*))\\.(election\\.)?", 0, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;
    int end = 0;
    if (g_regex_match(entry, path, 0, &match))
        g_match_info_fetch_pos(match, 0, NULL, &end);
    return path + end;
}

static char *cause_reason(struct json_object *cause, const char *only_variant)
{
    struct json_object *setting = field_item(cause, "settings", 0);
    const struct cause_words *words = causes;
    while (strstr(first_key(setting), words->key_part) == NULL)
        words++;
    const char *value = field_text(setting, "value");
    GString *text = g_string_new(only_variant != NULL ? only_variant : words->noun);
    if (only_variant != NULL)
        g_string_append(text, words->predicate);
    g_string_append_printf(text, " (%s", key_shortened(first_key(setting)));
    if (strchr(value, '(') == NULL) /* a distribution is too long */
        g_string_append_printf(text, ": %s", value);
    return g_string_free(g_string_append_c(text, ')'), FALSE);
}

/* The longest phase of the cell's failovers. NULL: its outage was no failover. */
static const char *failover_reason(struct json_object *point)
{
    double detection_s = field_number(point, "reasons.failover.detection");
    double election_s = field_number(point, "reasons.failover.election");
    double resumption_s = field_number(point, "reasons.failover.resumption");
    if (isnan(detection_s))
        return NULL;
    if (detection_s >= fmax(election_s, resumption_s))
        return "detecting the failure";
    return election_s >= resumption_s ? "electing a new leader" : "clients find the new leader late";
}

/* The state in which the slowest jobs waited longest. NULL: the jobs were not followed. */
static const char *state_reason(struct json_object *cell)
{
    static const char *const reasons[][2] = {{"publishing", "slow publishing"},
                                             {"queued", "a backlog in the queue"},
                                             {"buffered", "a backlog at the workers"},
                                             {"claiming", "claims in the dedupe store"},
                                             {"retrying", "waiting for a redelivery"}};
    for (size_t i = 0; i < G_N_ELEMENTS(reasons); i++)
        if (field_is(cell, "waits_in", reasons[i][0]))
            return reasons[i][1];
    return NULL;
}

/* For a cell without a proved cause. NULL: none was measured. */
static const char *measured_reason(const struct fault_matrix *matrix, guint set, guint variant)
{
    struct json_object *point = matrix_point(matrix, set, variant);
    if (field_is(point, "reasons.publishing", "no-majority"))
        return field_number(point, "reasons.majority.connected") > 0 ? "no majority until the repair"
                                                                     : "no node until the repair";
    if (field_is(point, "reasons.publishing", "promotion"))
        return "waiting for the promotion";
    if (field_is(point, "reasons.publishing", "min-in-sync"))
        return "too few replicas (min-in-sync)";
    if (field_is(point, "reasons.publishing", "follower"))
        return "a follower is down (confirm-after: all)";
    if (field_is(matrix_cell(matrix, set, variant), "until_repair", "true"))
        return "no service until the repair";
    return failover_reason(point) != NULL ? failover_reason(point) : state_reason(matrix_cell(matrix, set, variant));
}

static double worse_time(const struct fault_matrix *matrix, guint set, guint variant)
{
    struct cell_reading reading = matrix_reading(matrix, set, variant);
    return reading_is_time(reading) && reading.is_worse ? reading.value.centre : 0;
}

/* The name of the variant if all others are better off; otherwise NULL. */
static const char *name_if_alone(const struct fault_matrix *matrix, guint set, guint variant)
{
    double own_s = worse_time(matrix, set, variant);
    for (guint other = 0; other < matrix->variants; other++) {
        bool waits_alike = own_s > 0 && MATRIX_MATERIAL * worse_time(matrix, set, other) >= own_s;
        if (other != variant && (waits_alike || !reading_is_time(matrix_reading(matrix, set, other))))
            return NULL;
    }
    return matrix->variants > 1 ? matrix_variant(matrix, variant) : NULL;
}

static char *reason_named(const struct fault_matrix *matrix, guint set, guint variant, const char *reason)
{
    const char *name = name_if_alone(matrix, set, variant);
    return name != NULL ? g_strconcat(name, ": ", reason, NULL) : g_strdup(reason);
}

/* The lines below the table have the whole reason of a loss. */
static char *harm_reason(const struct fault_matrix *matrix, guint set)
{
    static const char *const reasons[][2] = {{"early-confirm", "confirms before copying"},
                                             {"no-fsync", "confirms before the fsync"},
                                             {"wiped", "no copy was left"},
                                             {"unmirrored", "the standby lags (standby.delay)"},
                                             {"one-copy", "one copy (write-to: first)"},
                                             {"auto-ack", "deletes on delivery (ack: auto)"},
                                             {"no-confirms", "no confirms"},
                                             {"two-leaders", "two leaders"}};
    for (guint variant = 0; variant < matrix->variants; variant++) {
        bool is_loss = measure_is_loss(matrix_reading(matrix, set, variant).measure);
        const char *gap = field_text(matrix_point(matrix, set, variant), "reasons.loss");
        if (*gap == '\0' && field_is(matrix_cell(matrix, set, variant), "risk", "wiped"))
            gap = "wiped";
        for (size_t i = 0; is_loss && i < G_N_ELEMENTS(reasons); i++)
            if (g_str_equal(gap, reasons[i][0]))
                return reason_named(matrix, set, variant, reasons[i][1]);
    }
    return g_strdup("");
}

char *matrix_row_reason(const struct fault_matrix *matrix, guint set)
{
    guint longest = 0;
    for (guint variant = 1; variant < matrix->variants; variant++)
        if (worse_time(matrix, set, variant) > worse_time(matrix, set, longest))
            longest = variant;
    g_autofree char *harm = harm_reason(matrix, set);
    if (*harm != '\0' && worse_time(matrix, set, longest) < matrix_rows[MATRIX_ANY_STOP].minor)
        return g_steal_pointer(&harm);
    for (guint variant = 0; variant < matrix->variants; variant++) {
        struct json_object *cause = field(matrix_cell(matrix, set, variant), "cause");
        if (cause != NULL && worse_time(matrix, set, variant) > 0)
            return cause_reason(cause, name_if_alone(matrix, set, variant));
    }
    const char *reason = worse_time(matrix, set, longest) > 0 ? measured_reason(matrix, set, longest) : NULL;
    return reason != NULL ? reason_named(matrix, set, longest, reason) : g_steal_pointer(&harm);
}

char *matrix_prediction_reason(const struct fault_matrix *matrix, guint set)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (size_t i = 0; i < MATRIX_SCORES; i++) {
        bool differs = false;
        for (guint variant = 0; variant < matrix->variants; variant++)
            differs |= field_is(matrix_prediction(matrix, set, variant, matrix_scores[i]), "agrees", "false");
        if (differs)
            g_ptr_array_add(names, (char *)matrix_rows[matrix_scores[i]].words);
    }
    g_autofree char *list = list_words(names);
    return g_strconcat(names->len > 0 ? MATRIX_DIFFERS " " : "", list, NULL);
}

/* ---- the lines below the table ---- */

static void line_begin(GString *text, const char *variant)
{
    g_string_append_printf(text, "%c%s ", g_ascii_toupper(*variant), variant + 1);
}

static double lost_in(const struct fault_matrix *matrix, guint set, guint variant)
{
    return fmax(matrix_estimate(matrix, set, variant, MATRIX_LOST).centre, 0);
}

static void loss_line_append(GString *text, const struct fault_matrix *matrix, guint variant)
{
    guint worst = 0, rows = 0;
    for (guint set = 0; set < matrix->sets; set++) {
        rows += lost_in(matrix, set, variant) > 0;
        worst = lost_in(matrix, set, variant) > lost_in(matrix, worst, variant) ? set : worst;
    }
    if (rows == 0)
        return;
    struct json_object *point = matrix_point(matrix, worst, variant);
    g_autofree char *clause = matrix_set_clause(matrix, worst), *reason = loss_reason_words(point);
    line_begin(text, matrix_variant(matrix, variant));
    g_string_append_printf(text, "lost %.0f of %.0f messages", matrix_reading(matrix, worst, variant).value.centre,
                           scorecard_stored(point).scores[SCORE_MESSAGES].value.centre);
    if (rows > 1)
        g_string_append_printf(text, " %s,", clause);
    g_string_append_printf(
        text, " in %.0f of %.0f runs%s%s.\n", field_number(matrix_value(matrix, worst, variant, MATRIX_LOST), "hits"),
        matrix_runs(matrix, worst, variant), reason != NULL ? ": " : "", reason != NULL ? reason : "");
}

static void failure_line_append(GString *text, const struct fault_matrix *matrix, guint variant)
{
    g_autoptr(GPtrArray) failed = g_ptr_array_new(), clauses = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GArray) rows = g_array_new(FALSE, TRUE, sizeof(guint));
    struct json_object *failure;
    for (guint set = 0; set < matrix->sets; set++)
        for (guint i = 0; (failure = matrix_failure(matrix, set, variant, i)) != NULL; i++) {
            guint at = failed->len;
            if (!g_ptr_array_find_with_equal_func(failed, field_text(failure, "text"), g_str_equal, &at))
                g_ptr_array_add(failed, (char *)field_text(failure, "text"));
            g_array_index(g_array_set_size(rows, failed->len), guint, at)++;
        }
    for (guint i = 0; i < failed->len; i++) {
        guint count = g_array_index(rows, guint, i);
        g_ptr_array_add(clauses,
                        g_strdup_printf("'%s' in %u row%s", (char *)failed->pdata[i], count, plural_ending(count)));
    }
    if (failed->len == 0)
        return;
    g_autofree char *list = names_words(clauses, G_MAXUINT);
    line_begin(text, matrix_variant(matrix, variant));
    g_string_append_printf(text, "fails %s.\n", list);
}

/* Otherwise a cell would show a wait of 0.3 s beside a failed limit of 10 s. */
static void threshold_line_append(GString *text, const struct fault_matrix *matrix)
{
    double threshold_s = NAN;
    struct json_object *failure;
    for (guint set = 0; set < matrix->sets; set++)
        for (guint variant = 0; variant < matrix->variants; variant++)
            for (guint i = 0; (failure = matrix_failure(matrix, set, variant, i)) != NULL; i++)
                threshold_s = fmin(threshold_s, field_number(failure, "min_length"));
    g_autofree char *time = rounded_words(MEASURE_SECONDS, threshold_s);
    if (!isnan(threshold_s))
        g_string_append_printf(text,
                               "Short waits fail because a latency above %s counts as an outage for as long as it "
                               "lasts. If that latency is acceptable, raise 'measures.min-outage'.\n",
                               time);
}

char *matrix_harm_lines(const struct fault_matrix *matrix)
{
    GString *text = g_string_new(NULL);
    for (guint variant = 0; variant < matrix->variants; variant++)
        loss_line_append(text, matrix, variant);
    for (guint variant = 0; variant < matrix->variants; variant++)
        failure_line_append(text, matrix, variant);
    threshold_line_append(text, matrix);
    return g_string_free(text, FALSE);
}

/* The much shorter values of the rerun only show the cause, so they are no advice. */
void matrix_timeouts_say(struct report *report, const struct fault_matrix *matrix)
{
    guint set = matrix_main_set(matrix);
    struct json_object *cause = NULL, *setting;
    for (guint variant = 0; variant < matrix->variants && cause == NULL; variant++)
        cause = field(matrix_cell(matrix, set, variant), "cause");
    g_autoptr(GPtrArray) paths = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; (setting = field_item(cause, "settings", i)) != NULL; i++) {
        if (field(setting, "refusal") != NULL || durations_longest_ns(field_text(setting, "value")) == 0)
            return;
        g_autoptr(GPtrArray) own = field_texts(setting, "keys");
        g_autofree char *names = list_words(own);
        const char *real = field_text_or_null(setting, "setting");
        g_ptr_array_add(paths, real != NULL ? g_strdup_printf("%s, now %s", names, real) : g_strdup(names));
    }
    g_autofree char *list = list_words(paths);
    if (paths->len > 0)
        report_labelled(report, BLOCK_TEXT, "try", "for a shorter stop, lower %s%s", paths->len == 2 ? "both " : "",
                        list);
}
