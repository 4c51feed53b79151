/* Writes a sentence for the summary of a comparison or a parameter sweep: which configurations (entries) are worse in
 * one measure, by how much, and why. score_ranking.h chooses these differences (findings). */
#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/reasons.h"
#include "analysis/report/report.h"
#include "analysis/text/sentence.h"

struct contrast {
    const GPtrArray *all;
    GPtrArray *behind, *ahead; /* none is ahead in a harm that all share */
    struct json_object *worst, *best;
    enum score_id row;
    bool lossy; /* those ahead lost more messages */
};

/* Combinations that form no grid have no short name, so one of them speaks for all. */
static void group_narrow(GPtrArray *group, struct json_object *speaker)
{
    if (entries_form_grid(group))
        return;
    g_ptr_array_set_size(group, 0);
    g_ptr_array_add(group, speaker);
}

/* Entries join the worst or the best one if they are nearly as far from the other. */
static void groups_fill(struct contrast *contrast, const struct scorecard *cards, const struct score_finding *finding)
{
    enum score_id row = finding->row;
    double whole = score_gap(&cards[finding->worse], &cards[finding->better], row);
    for (guint i = 0; i < contrast->all->len; i++) {
        if (score_is_behind(cards, finding, i))
            g_ptr_array_add(contrast->behind, contrast->all->pdata[i]);
        else if (score_gap(&cards[finding->worse], &cards[i], row) > SCORE_AHEAD * whole && whole > 0)
            g_ptr_array_add(contrast->ahead, contrast->all->pdata[i]);
    }
    for (guint i = contrast->ahead->len; i-- > 0;) {
        struct scorecard card = scorecard_read(contrast->ahead->pdata[i]);
        bool lossy = score_gap(&card, &cards[finding->worse], SCORE_LOST) > 0;
        contrast->lossy = lossy && contrast->ahead->len == 1;
        if (lossy && !contrast->lossy)
            g_ptr_array_remove_index(contrast->ahead, i);
    }
    for (guint i = 0; contrast->lossy && i < contrast->all->len; i++) /* a fairer one, although it leads by less */
        if (score_gap(&cards[finding->worse], &cards[i], row) > whole / 2 &&
            score_gap(&cards[i], &cards[finding->worse], SCORE_LOST) == 0) {
            contrast->ahead->pdata[0] = contrast->all->pdata[i];
            contrast->lossy = false;
        }
    if (contrast->ahead->len > 0 && !g_ptr_array_find(contrast->ahead, contrast->best, NULL))
        contrast->best = contrast->ahead->pdata[0];
    if (row != SCORE_LOST)
        group_narrow(contrast->behind, contrast->worst);
    group_narrow(contrast->ahead, contrast->best);
}

/* ---- how much ---- */

static char *entries_score_words(const GPtrArray *entries, enum score_id row)
{
    g_autofree struct scorecard *cards = entries_cards(entries);
    return scores_span_words(cards, entries->len, row);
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
    const char *slow = row == SCORE_PUBLISH_OUTAGE ? "confirms came late for " : "deliveries came late for ";
    bool late = group_was_slow(contrast->behind, row);
    amount_append(text, late ? slow : score_phrases[row].before, contrast->behind, row);
    if (late) {
        amount_append(text, " at a stretch (p99: ", contrast->behind,
                      row == SCORE_PUBLISH_OUTAGE ? SCORE_CONFIRM_P99 : SCORE_END_TO_END_P99);
        g_string_append_c(text, ')');
    }
    if (score_rows[row].unit == MEASURE_COUNT)
        g_string_append_printf(text, " message%s%s %s ", plural_ending(score->value.centre),
                               worst->runs > 1 ? " per run" : "", score->value.centre == 1 ? "was" : "were");
    bool rejected = row == SCORE_FAILED;
    for (guint i = 0; i < contrast->behind->len; i++)
        rejected &= !(field_number(contrast->behind->pdata[i], "harm.unanswered.hits") > 0);
    g_string_append(text, rejected ? "rejected" : score_phrases[row].after);
    if (contrast->behind->len > 1 || !(score->hits < worst->runs))
        return;
    if (score_rows[row].unit == MEASURE_COUNT)
        g_string_append_printf(text, " (in %.0f of %.0f runs)", score->hits, worst->runs);
    else if (row == SCORE_PUBLISH_OUTAGE || row == SCORE_DELIVERY_OUTAGE)
        g_string_append_printf(text, " on average, but none in %.0f of %.0f runs", worst->runs - score->hits,
                               worst->runs);
}

/* ---- why ---- */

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

/* Two entries may have a reason each. */
static char *each_reason(const struct contrast *contrast, char *(*reason_of)(struct json_object *entry))
{
    const GPtrArray *two = contrast->behind;
    g_autofree char *first = reason_of(two->pdata[0]), *second = two->len == 2 ? reason_of(two->pdata[1]) : NULL;
    if (first == NULL || second == NULL || g_str_equal(first, second))
        return common_reason(two, reason_of);
    g_autofree char *one = entry_words(contrast->all, two->pdata[0]),
                    *other = entry_words(contrast->all, two->pdata[1]);
    return g_strdup_printf("%s (%s) or %s (%s)", first, one, second, other);
}

static char *failover_reason(struct json_object *entry)
{
    return field(entry, "reasons.failover") != NULL ? g_strdup("clients had to find a new leader")
                                                    : publishing_reason_words(entry);
}

/* Stuck messages explain the p99 if they are over 1 % of all. */
static char *stuck_reason(struct json_object *entry)
{
    double all = entry_interval(entry, score_rows[SCORE_MESSAGES].path).centre;
    bool many = entry_harm(entry_summary(entry), harm_kind_named("stuck")).centre > 0.01 * all;
    return many ? g_strdup("more messages went to a consumer that had stopped working") : NULL;
}

/* The reason for a wait must not also apply to the best entry, or to one that waits far less. */
static char *wait_reason(const struct contrast *contrast, char *(*reason_of)(struct json_object *entry))
{
    const char *path = score_rows[contrast->row].path;
    for (guint i = 0; i < contrast->all->len && contrast->ahead->len > 0; i++) {
        struct json_object *entry = contrast->all->pdata[i];
        g_autofree char *own = reason_of(entry);
        if (own != NULL && (entry == contrast->best ||
                            4 * entry_interval(entry, path).centre < entry_interval(contrast->worst, path).centre))
            return NULL;
    }
    return common_reason(contrast->behind, reason_of);
}

static char *reason_words(const struct contrast *contrast, bool both_outages)
{
    enum score_id row = contrast->row;
    for (guint i = 0; both_outages && i < contrast->behind->len; i++)
        if (delivery_outlasts_failover(contrast->behind->pdata[i]))
            return NULL; /* the two outages have different reasons */
    if (row == SCORE_LOST && contrast->ahead->len == 0 && field(contrast->worst, "reasons.capacity") != NULL &&
        (field_is(contrast->worst, "reasons.loss", "ttl") || field_is(contrast->worst, "reasons.loss", "max-length")))
        return common_reason(contrast->behind, backlog_reason);
    bool split = field_number(contrast->best, "runs_with.two_primaries.hits") > 0;
    const char *of_best = split ? "deposed" : field_text(contrast->best, "reasons.duplicates");
    if (row == SCORE_DUPLICATED && contrast->ahead->len > 0 && field_is(contrast->worst, "reasons.duplicates", of_best))
        return NULL;
    if (row == SCORE_LOST || row == SCORE_DUPLICATED)
        return each_reason(contrast, row == SCORE_LOST ? loss_reason_words : duplicate_reason_words);
    bool deposed = field_is(entry_summary(contrast->worst), "reasons.publishing", "false-suspicion");
    if (row == SCORE_PUBLISH_OUTAGE || (row == SCORE_DELIVERY_OUTAGE && deposed))
        return wait_reason(contrast, contrast->behind->len > 1 && !deposed ? failover_reason : publishing_reason_words);
    if (row == SCORE_END_TO_END_P99)
        return wait_reason(contrast, stuck_reason);
    bool slow = row == SCORE_DELIVERY_OUTAGE && group_was_slow(contrast->behind, row);
    return slow || row == SCORE_END_TO_END_MEDIAN || row == SCORE_THROUGHPUT || row == SCORE_UNFINISHED
               ? wait_reason(contrast, backlog_reason)
               : NULL;
}

/* ---- the sentences ---- */

/* The clauses of a sentence, the most useful first. */
enum { HARM, AGAINST, REASON, TIMEOUT, SETTINGS, FAILURES, PARTS, DELIVERY };

/* Serving through a fault is no merit if that loses the messages. */
static void against_add(struct sentence *sentence, const struct contrast *contrast, bool both_outages, bool aside)
{
    const GPtrArray *ahead = contrast->ahead;
    enum score_id row = contrast->row;
    bool none = group_has_none(ahead, row) && (!both_outages || group_has_none(ahead, SCORE_DELIVERY_OUTAGE));
    bool only =
        none && contrast->behind->len + ahead->len == contrast->all->len && score_rows[row].unit == MEASURE_COUNT;
    if (ahead->len == 0 || only || (contrast->lossy && row <= SCORE_DELIVERY_OUTAGE))
        return;
    GString *text = g_string_append(clause_add(sentence, AGAINST), aside ? " (" : ", ");
    if (none && group_was_slow(contrast->behind, row))
        g_string_append(text, "but on time");
    else
        amount_append(text, "against ", ahead, row);
    g_autofree char *first = entries_score_words(ahead, row),
                    *second = entries_score_words(ahead, SCORE_DELIVERY_OUTAGE);
    if (both_outages && !none && !g_str_equal(first, second))
        amount_append(clause_add(sentence, DELIVERY), " and ", ahead, SCORE_DELIVERY_OUTAGE);
    g_autofree char *others = entries_words(contrast->all, ahead, "or");
    g_string_printf(clause_add(sentence, AGAINST), " with %s%s%s", others,
                    contrast->lossy ? ", which lost messages" : "", aside ? ")" : "");
}

/* `told` has what earlier findings explained. With a `spare` sentence, the cause gets its own. Returns their number. */
static size_t finding_tell(struct report *report, const GPtrArray *entries, const struct score_finding *finding,
                           GHashTable *told, bool spare)
{
    enum score_id row = finding->row;
    struct json_object *worst = entries->pdata[finding->worse];
    g_autofree struct scorecard *cards = entries_cards(entries);
    g_autoptr(GPtrArray) behind = g_ptr_array_new(), ahead = g_ptr_array_new();
    struct contrast contrast = {entries, behind, ahead, worst, entries->pdata[finding->better], row, false};
    groups_fill(&contrast, cards, finding);
    g_autoptr(GPtrArray) variants = entries_values(behind, NULL);
    g_autofree char *names = entries_words(entries, behind, "or"), *parts = failover_parts_words(worst);
    g_autofree char *observed = reason_words(&contrast, finding->both_outages),
                    *settings = deciding_settings(worst, row);
    bool alone = variants->len == 1;
    bool news = settings != NULL && strstr(names, settings) == NULL && (alone || spare) &&
                g_hash_table_add(told, g_strdup(settings));
    const char *reason = observed == NULL && (parts == NULL || row != SCORE_PUBLISH_OUTAGE || contrast.lossy) &&
                                 alone && !(news && spare)
                             ? deciding_effect(worst, row)
                             : observed;
    bool single = field_count(deciding_of(worst, row), "settings") == 1;
    struct sentence sentence = {0};
    g_string_printf(clause_add(&sentence, HARM), "%s %s", finding->drawback ? "But with" : "With", names);
    g_autofree char *timeout = behind->len == 1 && !(news && spare) ? deciding_timeout(worst, row) : NULL;
    if (news && !spare && timeout == NULL && single && field(worst, "values") == NULL &&
        !g_str_equal(strrchr(settings, ' ') + 1, names))
        g_string_printf(clause_add(&sentence, SETTINGS), " (%s)", settings);
    harm_append(g_string_append(clause_add(&sentence, HARM), ", "), &contrast, &cards[finding->worse]);
    if (row == SCORE_PUBLISH_OUTAGE && behind->len == 1 && parts != NULL && reason == NULL)
        g_string_printf(clause_add(&sentence, PARTS), " (%s)", parts);
    g_autofree char *failed = finding->with_failures ? entries_score_words(behind, SCORE_FAILED) : NULL;
    if (failed != NULL)
        g_string_printf(clause_add(&sentence, FAILURES), " (failed publishes: %s)", failed);
    if (finding->both_outages)
        amount_append(clause_add(&sentence, DELIVERY),
                      group_was_slow(behind, row) ? " and deliveries for " : " and delivery one of ", behind,
                      SCORE_DELIVERY_OUTAGE);
    bool explained = reason != NULL && g_hash_table_add(told, g_strdup(reason));
    against_add(&sentence, &contrast, finding->both_outages, explained);
    if (explained)
        g_string_printf(clause_add(&sentence, REASON), " because %s", reason);
    if (timeout != NULL)
        g_string_printf(clause_add(&sentence, TIMEOUT), ", and %s prolongs it", timeout);
    if (behind->len == 1 && field(deciding_of(worst, row), "needs_faults") != NULL)
        g_string_append(clause_add(&sentence, AGAINST), " (a run without faults shows no such gap)");
    g_autofree char *text = sentence_finish(&sentence);
    report_add(report, BLOCK_ANSWER, "%s", text);
    if (!news || !spare)
        return 1;
    g_autofree char *cause = deciding_sentence(worst, row, alone ? NULL : entry_name(worst), observed == NULL);
    g_autofree char *causes = alone ? NULL : causes_sentence(behind, row, observed == NULL);
    if (g_strcmp0(causes, "") == 0)
        return 1;
    report_add(report, BLOCK_ANSWER, "%s", causes != NULL ? causes : cause);
    if (deciding_effect(worst, row) != NULL)
        g_hash_table_add(told, g_strdup(deciding_effect(worst, row)));
    return 2;
}

size_t contrasts_add(struct report *report, const GPtrArray *entries, const struct score_finding *findings,
                     size_t count, size_t sentences)
{
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    size_t used = 0, needed = count - (count > 2 && findings[count - 1].gap > 0 && !findings[count - 1].drawback);
    for (size_t i = 0; i < count && used < sentences; i++)
        if (i == 0 || findings[i].row != SCORE_FRAMES || (sentences == SENTENCES_MAX && count - i <= sentences - used))
            used += finding_tell(report, entries, &findings[i], told, used + MAX(needed - i, 1) < sentences);
    return used;
}

char *trend_words(const GPtrArray *entries, const char *key, guint step, guint length)
{
    g_autofree struct scorecard *cards = entries_cards(entries);
    struct score_finding widest = score_trend(cards, entries->len, step, length);
    if (widest.gap == 0)
        return g_strdup_printf("%s makes no clear difference", key);
    struct json_object *worst = entries->pdata[widest.worse];
    g_autofree char *from = score_words(&cards[widest.better], widest.row),
                    *to = score_words(&cards[widest.worse], widest.row);
    g_autofree char *rest = sweep_setting(worst, key), *row = measure_name(score_rows[widest.row].path);
    const char *name = field_is(worst, "variant", "base") && *rest != '\0' ? "" : entry_name(worst);
    return g_strdup_printf("%s from %s to %s takes the %s from %s to %s (with %s%s%s)", key,
                           entry_value(entries->pdata[widest.better], key), entry_value(worst, key), row, from, to,
                           name, *name != '\0' && *rest != '\0' ? " at " : "", rest);
}
