/* Puts a finding of score_ranking.h into words: which configurations (entries) are behind, by how much, and why. All
 * entries ran with the same seeds, so the settings that separate two groups of them are always a true reason. */
#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/reasons.h"

enum { SETTINGS_MAX = 3, VALUE_BYTES_MAX = 40 };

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
    bool leads;      /* it is the first one */
    bool has_reason; /* one that makes a list of settings unnecessary */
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
        else if (score_gap(&cards[finding->worse], &cards[i], row) > 0.9 * whole && whole > 0)
            g_ptr_array_add(contrast->ahead, contrast->all->pdata[i]);
    }
    if (row != SCORE_LOST)
        group_narrow(contrast->behind, contrast->worst);
    group_narrow(contrast->ahead, contrast->best);
}

/* ---- who ---- */

/* "orders.fsync" for "queues.orders.fsync" */
static const char *setting_short(const char *path)
{
    const char *dot = strchr(path, '.');
    return dot != NULL && strchr(dot + 1, '.') != NULL && !g_str_has_prefix(path, "faults") ? dot + 1 : path;
}

static GPtrArray *setting_values(const GPtrArray *group, const char *path)
{
    GPtrArray *values = g_ptr_array_new();
    for (guint i = 0; i < group->len; i++) {
        const char *value = field_text(field_member(field(group->pdata[i], "settings"), path), "");
        if (!g_ptr_array_find_with_equal_func(values, value, g_str_equal, NULL))
            g_ptr_array_add(values, (char *)value);
    }
    return values;
}

/* "sync or quorum". NULL: the setting does not separate the groups, or an entry of this group lacks it. */
static char *separating_values(const GPtrArray *group, const GPtrArray *others, const char *path)
{
    g_autoptr(GPtrArray) own = setting_values(group, path), other = setting_values(others, path);
    for (guint i = 0; i < own->len; i++)
        if (*(char *)own->pdata[i] == '\0' || g_ptr_array_find_with_equal_func(other, own->pdata[i], g_str_equal, NULL))
            return NULL;
    g_ptr_array_add(own, NULL);
    return g_strjoinv(" or ", (char **)own->pdata);
}

/* "orders.fsync = never" for each. A key that the others lack mostly comes with another one: `brief` omits it. */
static GPtrArray *separating_settings(const GPtrArray *group, const GPtrArray *others, bool brief)
{
    g_autoptr(GPtrArray) paths = field_keys(group->pdata[0], "settings");
    GPtrArray *settings = g_ptr_array_new_with_free_func(g_free);
    bool shared = false; /* a value that the whole group has says more than alternatives */
    for (guint i = 0; i < paths->len && others->len > 0; i++) {
        g_autofree char *values = separating_values(group, others, paths->pdata[i]);
        g_autofree char *opposite = separating_values(others, group, paths->pdata[i]);
        const char *key = setting_short(paths->pdata[i]);
        g_autoptr(GPtrArray) own = setting_values(group, paths->pdata[i]);
        if (values == NULL || (shared && own->len > 1))
            continue;
        if (!shared && own->len == 1)
            g_ptr_array_set_size(settings, 0);
        shared |= own->len == 1;
        if (!(brief && opposite == NULL && settings->len > 0))
            g_ptr_array_add(settings, strlen(values) > VALUE_BYTES_MAX ? g_strconcat("its own ", key, NULL)
                                                                       : g_strconcat(key, " = ", values, NULL));
    }
    return settings;
}

/* No single setting separates the groups if the harm needs several together. Then it takes the others one by one. */
static void joint_settings_add(GPtrArray *settings, const GPtrArray *group, const GPtrArray *others)
{
    for (guint i = 0; i < others->len; i++) {
        g_autoptr(GPtrArray) own = separating_settings(group, &(GPtrArray){&others->pdata[i], 1}, false);
        for (guint at = 0; at < own->len; at++)
            if (!g_ptr_array_find_with_equal_func(settings, own->pdata[at], g_str_equal, NULL))
                g_ptr_array_add(settings, g_strdup(own->pdata[at]));
    }
}

/* "async (orders.confirm-after = primary)", or "jobs.dispatch = random" for a variant with the name of its value. */
static void group_append(GString *text, const struct contrast *contrast, bool behind, GHashTable *told)
{
    const GPtrArray *group = behind ? contrast->behind : contrast->ahead;
    g_autoptr(GPtrArray) settings = separating_settings(group, behind ? contrast->ahead : contrast->behind, !behind);
    if (behind && settings->len == 0)
        joint_settings_add(settings, group, contrast->ahead);
    g_autofree char *names = entries_words(contrast->all, group, "or"), *list = names_words(settings, SETTINGS_MAX);
    g_autofree char *as_value = g_strconcat(" = ", names, NULL);
    bool explains = behind ? settings->len == 1 || !contrast->has_reason
                           : settings->len == 1 && contrast->leads && !contrast->has_reason;
    bool news = settings->len > 0 && explains && (contrast->leads || contrast->row != SCORE_FRAMES) &&
                g_hash_table_add(told, g_strdup(names));
    if (settings->len == 1 && g_str_has_suffix(list, as_value))
        g_string_append(text, news && behind ? list : names);
    else
        g_string_append_printf(text, news ? "%s (%s)" : "%s", names, list);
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
    struct scorecard card = scorecard_read(entry);
    bool behind = card.scores[SCORE_THROUGHPUT].value.centre < 0.9 * card.scores[SCORE_OFFERED].value.centre;
    behind &= card.scores[SCORE_LOST].hits + card.scores[SCORE_DROPPED].hits + card.scores[SCORE_FAILED].hits == 0;
    return behind && card.scores[SCORE_PUBLISH_OUTAGE].hits == 0
               ? g_strdup("messages arrived faster than the consumers took them")
               : NULL;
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
    if (row == SCORE_LOST || row == SCORE_DUPLICATED)
        return common_reason(contrast->behind, row == SCORE_LOST ? loss_reason_words : duplicate_reason_words);
    bool deposed = field_is(entry_summary(contrast->worst), "reasons.publishing", "false-suspicion");
    if (row == SCORE_PUBLISH_OUTAGE || (row == SCORE_DELIVERY_OUTAGE && deposed))
        return wait_reason(contrast, publishing_reason_words);
    if (row == SCORE_END_TO_END_P99)
        return wait_reason(contrast, stuck_reason);
    bool slow = row == SCORE_DELIVERY_OUTAGE && group_was_slow(contrast->behind, row);
    return slow || row == SCORE_END_TO_END_MEDIAN ? wait_reason(contrast, backlog_reason) : NULL;
}

/* ---- the sentences ---- */

/* What follows "with". `told` has the groups and reasons that earlier findings have explained. */
static void finding_append(GString *text, const GPtrArray *entries, const struct scorecard *cards,
                           const struct score_finding *finding, GHashTable *told)
{
    g_autoptr(GPtrArray) behind = g_ptr_array_new(), ahead = g_ptr_array_new();
    struct contrast contrast = {entries,
                                behind,
                                ahead,
                                entries->pdata[finding->worse],
                                entries->pdata[finding->better],
                                finding->row,
                                .leads = g_hash_table_size(told) == 0};
    groups_fill(&contrast, cards, finding);
    char *reason = reason_words(&contrast);
    contrast.has_reason = reason != NULL && score_rows[finding->row].unit == MEASURE_COUNT;
    group_append(text, &contrast, true, told);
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
    group_append(g_string_append(text, " with "), &contrast, false, told);
    char *other = finding->row == SCORE_LOST ? common_reason(ahead, loss_reason_words) : NULL;
    if (other != NULL && g_hash_table_add(told, other))
        g_string_append_printf(text, ", where %s", other);
}

void contrasts_add(struct report *report, const GPtrArray *entries, const struct score_finding *findings, size_t count)
{
    g_autofree struct scorecard *cards = entries_cards(entries);
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (size_t i = 0; i < count; i++) {
        g_autoptr(GString) text = g_string_new(findings[i].drawback && i > 0 ? "But with " : "With ");
        finding_append(text, entries, cards, &findings[i], told);
        if (count > SENTENCES_MAX && i == 1) /* the largest difference and the drawback share a sentence */
            finding_append(g_string_append(text, "; but with "), entries, cards, &findings[++i], told);
        report_add(report, BLOCK_ANSWER, "%s.", text->str);
    }
}
