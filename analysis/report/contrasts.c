/* Puts a finding of score_ranking.h into words: which configurations (entries) are behind, by how much, and why. */
#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/reasons.h"
#include "analysis/report/report.h"
#include "analysis/text/setting_effects.h"

/* The words around the value of a row. */
static const struct {
    const char *before, *after;
} phrases[SCORE_ROWS] = {
    [SCORE_LOST] = {"", "lost"},
    [SCORE_DROPPED] = {"", "dropped by a consumer"},
    [SCORE_DUPLICATED] = {"", "duplicated"},
    [SCORE_FAILED] = {"", "rejected or never answered"},
    [SCORE_UNFINISHED] = {"", "unfinished at the end"},
    [SCORE_PUBLISH_AVAILABILITY] = {"publishing was available ", " of the time"},
    [SCORE_DELIVERY_AVAILABILITY] = {"delivery was available ", " of the time"},
    [SCORE_PUBLISH_OUTAGE] = {"publishing had an outage of ", ""},
    [SCORE_DELIVERY_OUTAGE] = {"delivery had an outage of ", ""},
    [SCORE_CONFIRM_MEDIAN] = {"the median confirm took ", ""},
    [SCORE_CONFIRM_P99] = {"the p99 of confirms was ", ""},
    [SCORE_END_TO_END_MEDIAN] = {"the median from end to end was ", ""},
    [SCORE_END_TO_END_P99] = {"the p99 from end to end was ", ""},
    [SCORE_THROUGHPUT] = {"the throughput was ", " messages/s"},
    [SCORE_FRAMES] = {"a message cost ", " frames"},
};

struct contrast {
    const GPtrArray *all;
    GPtrArray *behind, *ahead; /* none is ahead in a harm that all share */
    struct json_object *worst, *best;
    enum score_id row;
};

/* Combinations that form no grid have no short name, so one of them speaks for all. */
static void group_narrow(GPtrArray *group, struct json_object *speaker)
{
    if (entries_form_grid(group))
        return;
    g_ptr_array_set_size(group, 0);
    g_ptr_array_add(group, speaker);
}

/* Entries join the worst or the best one if they are nearly as far from the other. No loss may look safe. */
static void groups_fill(struct contrast *contrast, const struct scorecard *cards, const struct score_finding *finding)
{
    enum score_id row = finding->row;
    double whole = score_gap(&cards[finding->worse], &cards[finding->better], row);
    for (guint i = 0; i < contrast->all->len; i++) {
        double behind = score_gap(&cards[i], &cards[finding->better], row);
        if (whole == 0 ? cards[i].scores[row].value.centre > 0 : behind > (row == SCORE_LOST ? 0 : 0.7 * whole))
            g_ptr_array_add(contrast->behind, contrast->all->pdata[i]);
        else if (score_gap(&cards[finding->worse], &cards[i], row) > SCORE_AHEAD * whole && whole > 0)
            g_ptr_array_add(contrast->ahead, contrast->all->pdata[i]);
    }
    if (row != SCORE_LOST)
        group_narrow(contrast->behind, contrast->worst);
    group_narrow(contrast->ahead, contrast->best);
}

/* ---- how much ---- */

/* "3.9 s", or "3.9 s to 4.2 s" */
static char *entries_score_words(const GPtrArray *entries, enum score_id row)
{
    struct scorecard least = scorecard_read(entries_extreme(entries, score_rows[row].path, -1));
    struct scorecard most = scorecard_read(entries_extreme(entries, score_rows[row].path, +1));
    g_autofree char *low = score_words(&least, row), *high = score_words(&most, row);
    if (g_str_equal(low, high))
        return g_steal_pointer(&low);
    double top = 0, centre = most.scores[row].value.centre;
    for (guint i = 0; i < entries->len; i++) {
        struct interval value = entry_interval(entries->pdata[i], score_rows[row].path);
        top = fmax(top, range_high(value.centre, value.range));
    }
    if (top == centre && least.scores[row].value.range.censored == 0)
        return g_strconcat(low, " to ", high, NULL);
    g_autofree char *from = rounded_words(score_rows[row].unit, least.scores[row].value.centre);
    g_autofree char *to = rounded_words(score_rows[row].unit, isinf(top) ? centre : top);
    return g_strconcat(from, " to ", to, isinf(top) ? " or more" : "", NULL);
}

static bool group_has_none(const GPtrArray *group, enum score_id row)
{
    bool none = !score_rows[row].more_is_better;
    for (guint i = 0; i < group->len; i++) {
        struct interval value = entry_interval(group->pdata[i], score_rows[row].path);
        none &= range_high(value.centre, value.range) == 0;
    }
    return none;
}

static void amount_append(GString *text, const char *before, const GPtrArray *group, enum score_id row)
{
    g_autofree char *amount = entries_score_words(group, row);
    g_string_append_printf(text, "%s%s", before, group_has_none(group, row) ? "none" : amount);
}

/* An outage in which messages kept flowing, but late. */
static bool group_was_slow(const GPtrArray *group, enum score_id row)
{
    bool slow = true;
    for (guint i = 0; i < group->len; i++)
        slow &= outage_was_slow(group->pdata[i], row);
    return slow;
}

static void harm_append(GString *text, const struct contrast *contrast, const struct scorecard *worst)
{
    enum score_id row = contrast->row;
    const struct score *score = &worst->scores[row];
    const char *slow = row == SCORE_PUBLISH_OUTAGE ? "publishing was too slow for " : "delivery was too slow for ";
    amount_append(text, group_was_slow(contrast->behind, row) ? slow : phrases[row].before, contrast->behind, row);
    if (score_rows[row].unit == MEASURE_COUNT)
        g_string_append_printf(text, " message%s%s %s ", plural_ending(score->value.centre),
                               worst->runs > 1 ? " per run" : "", score->value.centre == 1 ? "was" : "were");
    g_string_append(text, phrases[row].after);
    if (score_rows[row].unit == MEASURE_COUNT && contrast->behind->len == 1 && score->hits < worst->runs)
        g_string_append_printf(text, " (in %.0f of %.0f runs)", score->hits, worst->runs);
}

/* ---- why ---- */

static void parts_append(GString *text, const struct contrast *contrast)
{
    struct json_object *entry = contrast->worst;
    g_autofree char *parts = failover_parts_words(entry);
    for (guint i = 0; parts == NULL && i < contrast->behind->len; i++)
        parts = failover_parts_words(entry = contrast->behind->pdata[i]);
    g_autofree char *name = entry_words(contrast->all, entry);
    bool several = contrast->behind->len > 1;
    if (parts != NULL)
        g_string_append_printf(text, " (%s%s%s)", several ? name : "", several ? ": " : "", parts);
}

/* NULL: the entries have no reason in common. */
static char *common_reason(const GPtrArray *group, char *(*reason_of)(struct json_object *entry))
{
    g_autofree char *first = reason_of(group->pdata[0]);
    for (guint i = 1; i < group->len; i++) {
        g_autofree char *reason = reason_of(group->pdata[i]);
        if (g_strcmp0(first, reason) != 0)
            return NULL;
    }
    return g_steal_pointer(&first);
}

/* Stuck messages explain the p99 if they are over 1 % of all. */
static char *stuck_reason(struct json_object *entry)
{
    double all = entry_interval(entry, score_rows[SCORE_MESSAGES].path).centre;
    bool many = entry_harm(entry_summary(entry), harm_kind_named("stuck")).centre > 0.01 * all;
    return many ? g_strdup("more messages went to a consumer that had stopped working") : NULL;
}

static char *backlog_reason(struct json_object *entry)
{
    struct json_object *capacity = field(entry, "reasons.capacity");
    if (capacity == NULL)
        return NULL;
    g_autofree char *rate = rounded_words(MEASURE_NUMBER, field_number(capacity, "rate"));
    g_autofree char *load = rounded_words(MEASURE_NUMBER, field_number(entry, "scorecard.offered.value"));
    if (field(capacity, "round_trip") == NULL)
        return g_strdup_printf("the consumers can process only %s of %s messages/s", rate, load);
    g_autofree char *trip = rounded_words(MEASURE_SECONDS, field_number(capacity, "round_trip"));
    return g_strdup_printf("the prefetch and a round trip of %s allow only %s of %s messages/s", trip, rate, load);
}

/* The reason for a wait must not also apply to the best entry. */
static char *wait_reason(const struct contrast *contrast, char *(*reason_of)(struct json_object *entry))
{
    g_autofree char *of_best = contrast->ahead->len > 0 ? reason_of(contrast->best) : NULL;
    return of_best == NULL ? common_reason(contrast->behind, reason_of) : NULL;
}

static char *reason_words(const struct contrast *contrast)
{
    enum score_id row = contrast->row;
    if (row == SCORE_LOST && contrast->ahead->len == 0 && field(contrast->worst, "reasons.capacity") != NULL &&
        (field_is(contrast->worst, "reasons.loss", "ttl") || field_is(contrast->worst, "reasons.loss", "max-length")))
        return common_reason(contrast->behind, backlog_reason);
    if (row == SCORE_LOST || row == SCORE_DUPLICATED)
        return common_reason(contrast->behind, row == SCORE_LOST ? loss_reason_words : duplicate_reason_words);
    bool deposed = field_is(entry_summary(contrast->worst), "reasons.publishing", "false-suspicion");
    if (row == SCORE_PUBLISH_OUTAGE || (row == SCORE_DELIVERY_OUTAGE && deposed))
        return wait_reason(contrast, publishing_reason_words);
    if (row == SCORE_END_TO_END_P99)
        return wait_reason(contrast, stuck_reason);
    bool slow = row == SCORE_DELIVERY_OUTAGE && group_was_slow(contrast->behind, row);
    return slow || row == SCORE_END_TO_END_MEDIAN || row == SCORE_THROUGHPUT || row == SCORE_UNFINISHED
               ? wait_reason(contrast, backlog_reason)
               : NULL;
}

/* The deciding settings were found for one entry of the group. */
static void deciding_append(GString *text, const struct contrast *contrast, bool explained, GHashTable *told)
{
    g_autoptr(GPtrArray) names = entries_values(contrast->behind, NULL);
    for (guint i = 0; i < contrast->behind->len; i++) {
        g_autofree char *words = deciding_words(contrast->behind->pdata[i], contrast->row, !explained, told);
        if (*words != '\0' && names->len > 1)
            g_string_append_printf(text, "for %s, ", entry_name(contrast->behind->pdata[i]));
        g_string_append(text, words);
    }
}

/* ---- the sentences ---- */

/* `text` gets what follows "with", and `cause` the deciding settings. `told` has what earlier findings explained. */
static void finding_append(GString *text, GString *cause, const GPtrArray *entries, const struct score_finding *finding,
                           GHashTable *told)
{
    g_autofree struct scorecard *cards = entries_cards(entries);
    g_autoptr(GPtrArray) behind = g_ptr_array_new(), ahead = g_ptr_array_new();
    struct contrast contrast = {
        entries, behind, ahead, entries->pdata[finding->worse], entries->pdata[finding->better], finding->row};
    groups_fill(&contrast, cards, finding);
    char *reason = reason_words(&contrast);
    deciding_append(cause, &contrast, reason != NULL && finding->row == SCORE_LOST, told);
    g_autofree char *names = entries_words(entries, behind, "or"), *others = entries_words(entries, ahead, "or");
    g_string_append(text, names);
    harm_append(g_string_append(text, ", "), &contrast, &cards[finding->worse]);
    if (finding->row == SCORE_PUBLISH_OUTAGE)
        parts_append(text, &contrast);
    if (finding->with_failures) {
        amount_append(text, " (failed publishes: ", behind, SCORE_FAILED);
        g_string_append_c(text, ')');
    }
    if (finding->both_outages)
        amount_append(text, group_was_slow(behind, finding->row) ? " and delivery for " : " and delivery one of ",
                      behind, SCORE_DELIVERY_OUTAGE);
    if (reason != NULL && g_hash_table_add(told, reason))
        g_string_append_printf(text, " because %s", reason);
    bool only = behind->len + ahead->len == entries->len && score_rows[finding->row].unit == MEASURE_COUNT &&
                group_has_none(ahead, finding->row);
    if (ahead->len == 0 || only)
        return;
    amount_append(text, ", against ", ahead, finding->row);
    if (finding->both_outages && !(group_has_none(ahead, finding->row) && group_has_none(ahead, SCORE_DELIVERY_OUTAGE)))
        amount_append(text, " and ", ahead, SCORE_DELIVERY_OUTAGE);
    g_string_append_printf(text, " with %s", others);
    char *other = finding->row == SCORE_LOST ? common_reason(ahead, loss_reason_words) : NULL;
    if (other != NULL && g_hash_table_add(told, other))
        g_string_append_printf(text, ", where %s", other);
}

void contrasts_add(struct report *report, const GPtrArray *entries, const struct score_finding *findings, size_t count,
                   size_t sentences)
{
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GString) text = g_string_new(NULL), cause = g_string_new(NULL);
    for (size_t i = 0; i < count; i++) {
        g_string_append_printf(text, "%s%swith ", text->len > 0 ? "; " : "",
                               findings[i].drawback && i > 0 ? "but " : "");
        finding_append(text, g_string_truncate(cause, 0), entries, &findings[i], told);
        bool apart =
            cause->len > 0 && sentences > (i == 0 && findings[i].row != SCORE_LOST ? MIN(count, 2) : count - i);
        if (cause->len > 0 && !apart)
            g_string_append_printf(text, "; %s", cause->str);
        if (sentences == 1 && i + 1 < count) /* the last sentence takes all that remains */
            continue;
        report_add(report, BLOCK_ANSWER, "%c%s.", g_ascii_toupper(*text->str), text->str + 1);
        if (apart)
            report_add(report, BLOCK_ANSWER, "%c%s.", g_ascii_toupper(*cause->str), cause->str + 1);
        sentences -= apart ? 2 : 1;
        g_string_truncate(text, 0);
    }
}

void trend_append(GString *text, const GPtrArray *entries, const char *key, guint step, guint length)
{
    g_autofree struct scorecard *cards = entries_cards(entries);
    struct score_finding widest = score_trend(cards, entries->len, step, length);
    if (widest.gap == 0) {
        g_string_append_printf(text, "%s makes no clear difference", key);
        return;
    }
    struct json_object *worst = entries->pdata[widest.worse];
    g_autofree char *from = score_words(&cards[widest.better], widest.row),
                    *to = score_words(&cards[widest.worse], widest.row);
    g_autofree char *rest = sweep_setting(worst, key), *row = measure_name(score_rows[widest.row].path);
    const char *name = field_is(worst, "variant", "base") && *rest != '\0' ? "" : entry_name(worst);
    g_string_append_printf(text, "%s from %s to %s takes the %s from %s to %s (with %s%s%s)", key,
                           entry_value(entries->pdata[widest.better], key), entry_value(worst, key), row, from, to,
                           name, *name != '\0' && *rest != '\0' ? " at " : "", rest);
    const char *effect = setting_effect(key, entry_value(worst, key), widest.row);
    if (effect != NULL && *rest == '\0' && field(worst, "real") == NULL)
        g_string_append_printf(text, ": %s", effect);
}
