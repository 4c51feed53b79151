/* Words the causes that result.json establishes for a claim. The member `reasons` holds what every affected run showed,
 * and `deciding` holds what reruns with other settings proved (commands/lab/run/decisive_settings.c). */
#include <math.h>

#include "analysis/report/sentences/claim_text.h"
#include "analysis/report/sentences/overload_words.h"
#include "analysis/report/sentences/reasons.h"
#include "analysis/text/setting_effects.h"
#include "sim/scenario/yaml/path_patterns.h"
#include "sim/scenario/yaml/value.h"

enum { SETTINGS_MAX = 3, VALUE_BYTES_MAX = 40 };

static char *capacity_reason(struct json_object *entry)
{
    struct json_object *capacity = field(entry, "reasons.capacity");
    if (capacity == NULL)
        return NULL;
    g_autofree char *rates =
        rate_words(field_number(capacity, "rate"), field_number(entry, "scorecard.offered.value"), "messages");
    if (field(capacity, "round_trip") == NULL)
        return g_strdup_printf("the consumers can process only %s", rates);
    g_autofree char *trip = rounded_words(MEASURE_SECONDS, field_number(capacity, "round_trip"));
    return g_strdup_printf("the prefetch and a round trip of %s allow only %s", trip, rates);
}

static char *observed_reason(struct json_object *entry, enum score_id row)
{
    if (row == SCORE_LOST)
        return loss_reason_words(entry);
    if (row == SCORE_DUPLICATED)
        return duplicate_reason_words(entry);
    if (row == SCORE_PUBLISH_OUTAGE)
        return publishing_reason_words(entry);
    bool backlog = score_topic(row) == SCORE_END_TO_END_MEDIAN || row == SCORE_THROUGHPUT || row == SCORE_UNFINISHED ||
                   row == SCORE_ON_TIME || (row == SCORE_DELIVERY_OUTAGE && outage_was_slow(entry, row));
    char *group = backlog ? overloaded_group_words(entry) : NULL;
    return backlog && group == NULL ? capacity_reason(entry) : group;
}

/* A reason that also applies to the best entry does not explain the difference. It still explains a loss. */
char *claim_reason(const struct compared_entries *compared, const struct claim *claim)
{
    enum score_id row = claim->finding.row;
    g_autofree char *reason = observed_reason(compared->entries->pdata[claim->finding.worse], row);
    for (guint i = 0; i < claim->worst->len; i++) {
        g_autofree char *own = observed_reason(compared->entries->pdata[entry_at(claim->worst, i)], row);
        if (g_strcmp0(own, reason) != 0)
            return NULL;
    }
    struct json_object *best = compared->entries->pdata[claim->finding.better];
    g_autofree char *of_best = observed_reason(best, row);
    bool both_deposed = row == SCORE_DUPLICATED && field_number(best, "runs_with.two_primaries.hits") > 0 &&
                        field_is(compared->entries->pdata[claim->finding.worse], "reasons.duplicates", "deposed");
    if (claim->finding.gap > 0 && row != SCORE_LOST && (both_deposed || g_strcmp0(of_best, reason) == 0))
        return NULL;
    return g_steal_pointer(&reason);
}

struct json_object *deciding_of(struct json_object *entry, enum score_id row)
{
    return field(field(entry, "deciding"), score_rows[row].key);
}

/* "orders.fsync" for queues.orders.fsync */
static const char *short_key(struct json_object *setting)
{
    const char *path = field_text(setting, "key"), *dot = strchr(path, '.');
    return dot != NULL && strchr(dot + 1, '.') != NULL && !path_matches(path, "faults.**") ? dot + 1 : path;
}

static const char *last_key(struct json_object *setting)
{
    const char *path = field_text(setting, "key"), *dot = strrchr(path, '.');
    return dot != NULL ? dot + 1 : path;
}

/* "orders.fsync = never" or "power-off leader". NULL: the key has no value, or one that is too long for a sentence. */
static char *setting_words(struct json_object *setting)
{
    const char *value = field_text(setting, "value");
    if (*value == '\0' || strlen(value) > VALUE_BYTES_MAX)
        return NULL;
    if (field(setting, "other_fault") != NULL)
        return g_strconcat(last_key(setting), " ", value, NULL);
    return g_strconcat(short_key(setting), " = ", value, NULL);
}

static bool is_named_after(struct json_object *variant, struct json_object *setting)
{
    const char *value = field_text(setting, "value");
    bool by_key = field(setting, "other_fault") != NULL;
    g_autofree char *name = g_strconcat("-", entry_name(variant), "-", NULL);
    g_autofree char *word = g_strconcat("-", by_key ? last_key(setting) : value, "-", NULL);
    return strstr(g_strdelimit(name, "_ ", '-'), word) != NULL;
}

char *claim_settings(const struct compared_entries *compared, const struct claim *claim)
{
    struct json_object *entry = compared->entries->pdata[claim->finding.worse];
    struct json_object *deciding = deciding_of(entry, claim->finding.row);
    g_autoptr(GPtrArray) settings = entries_of(field(deciding, "settings"));
    g_autoptr(GPtrArray) words = g_ptr_array_new_with_free_func(g_free);
    if (field(deciding, "only_with") != NULL)
        g_ptr_array_add(settings, field(deciding, "only_with"));
    bool obvious = settings->len == 0;
    for (guint i = 0; i < settings->len; i++) {
        g_ptr_array_add(words, setting_words(settings->pdata[i]));
        if (words->pdata[i] == NULL)
            return NULL;
        obvious |= is_named_after(entry, settings->pdata[i]);
    }
    if (settings->len == 1 && claim->best->len > 1) /* it is proved against one rival, and the others may share it */
        return NULL;
    return obvious || claim->axis > 0 || claim->worst->len > 1 ? NULL : names_words(words, SETTINGS_MAX);
}

char *effect_sentence(struct json_object *entry, enum score_id row)
{
    struct json_object *settings = field(deciding_of(entry, row), "settings"), *only = field_item(settings, "", 0);
    if (field_count(settings, "") != 1 || field(entry, "real") != NULL)
        return NULL;
    struct scorecard card = scorecard_read(entry);
    bool delivery = score_topic(row) == SCORE_DELIVERY_OUTAGE || score_topic(row) == SCORE_END_TO_END_MEDIAN;
    unsigned seen = 0;
    if (field_number(entry, "struck.in_runs") > 0 && field_count(entry, "struck.faults") > 0)
        seen |= SEEN_FAULT;
    if (field(entry, "reasons.failover") != NULL && !(delivery && score_delivery_lags(&card)))
        seen |= SEEN_FAILOVER;
    if (field_is(entry, "reasons.publishing", "false-suspicion"))
        seen |= SEEN_DEPOSED;
    if (delivery && field_is(entry, "reasons.delivery", "backlog"))
        seen = SEEN_BACKLOG;
    const char *effect =
        setting_effect(field_text(only, "key"), field_text(only, "value"), field_text(only, "other"), row, seen);
    const char *key = field_text(only, "key"), *swept = entry_value(entry, key);
    g_autofree char *name = *swept != '\0' ? setting_name(NULL, entry, key) : g_strdup(last_key(only));
    const char *value = *swept != '\0' ? swept : field_text(only, "value");
    bool natural = *swept != '\0' || (*value != '\0' && setting_takes_adjectives(name, value));
    g_autofree char *setting = natural ? setting_phrase(name, value) : setting_words(only);
    if (effect != NULL && field(only, "other_fault") != NULL)
        return g_strconcat(effect, ".", NULL);
    return effect != NULL && setting != NULL ? g_strdup_printf("With %s, %s.", setting, effect) : NULL;
}

struct json_object *separating_timeout(struct json_object *entry, enum score_id row)
{
    bool publishing = row == SCORE_PUBLISH_OUTAGE || row == SCORE_PUBLISH_STOP;
    enum score_id outage = publishing ? SCORE_PUBLISH_OUTAGE : SCORE_DELIVERY_OUTAGE;
    struct json_object *groups = field(entry, "run_groups");
    enum score_id searched = field(groups, score_rows[outage].key) != NULL ? outage : score_stop_of(outage);
    struct json_object *slow = field_item(groups, score_rows[searched].key, 1);
    bool same_runs = field_number(slow, "runs") == field_number(field_item(groups, score_rows[row].key, 1), "runs");
    return same_runs ? field(slow, "timeout") : NULL;
}

char *waiting_words(struct json_object *timeout)
{
    if (timeout == NULL || field_is(timeout, "faster_heartbeats", "true") || field_is(timeout, "value", "never"))
        return NULL;
    const char *value = field_text(timeout, "value");
    const char *path = field_text(timeout, "key"); /* such as producers.web.retry.timeout */
    g_autofree char *words = g_strdelimit(g_strdup(path + path_owner_length(path)), ".-", ' ');
    if (path_matches(path, "producers|consumers.*.*.**") && g_str_has_suffix(words, "timeout"))
        return g_strdup_printf("%.*s waited for their %s %s", (int)strcspn(path, "."), path, value, words);
    return g_strdup_printf("recovery waited for %s (%s)", short_key(timeout), value);
}

/* Reruns must have proved the same timeout at both ends, or proved one that is as long as the outage. */
char *plateau_timeout(struct json_object *first, struct json_object *last, enum score_id row)
{
    struct json_object *ends[] = {first, last};
    for (int i = 0; i < 2; i++) {
        g_autofree char *own = waiting_words(field(deciding_of(ends[i], row), "timeout")),
                        *other = waiting_words(field(deciding_of(ends[1 - i], row), "timeout"));
        int64_t timeout_ns = 0;
        g_free(value_duration(field_text(deciding_of(ends[i], row), "timeout.value"), &timeout_ns));
        double outage_s = entry_interval(ends[i], score_rows[row].path).centre;
        if (own != NULL && (g_strcmp0(own, other) == 0 || fabs(in_seconds(timeout_ns) - outage_s) < 0.1 * outage_s))
            return g_steal_pointer(&own);
    }
    return NULL;
}

char *rerun_sentence(struct json_object *entry, enum score_id row, const char *name)
{
    struct json_object *timeout = field(deciding_of(entry, row), "timeout"), *setting;
    if (timeout == NULL)
        return NULL;
    for (guint i = 0; (setting = field_item(deciding_of(entry, row), "settings", i)) != NULL; i++)
        if (field_is(setting, "key", field_text(timeout, "key")))
            return NULL; /* the comparison itself shows that */
    g_autofree char *before = rounded_words(MEASURE_SECONDS, field_number(timeout, "amount"));
    g_autofree char *after = rounded_words(MEASURE_SECONDS, field_number(timeout, "remaining"));
    return g_strdup_printf("In the worst run with %s, changing %s from %s to %s%s cut the outage from %s to %s.", name,
                           short_key(timeout), field_text(timeout, "value"), field_text(timeout, "tried"),
                           field_is(timeout, "faster_heartbeats", "true") ? " with faster heartbeats" : "", before,
                           after);
}
