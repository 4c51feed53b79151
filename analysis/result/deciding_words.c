/* Words the differences between compared configurations for reports and figures: the values of a measure, the settings
 * that cause (decide) the difference, and the faults that all share. commands/lab/run/deciding.c finds these
 * settings. */
#include "analysis/result/score_ranking.h"

#include <math.h>

#include "analysis/result/result.h"
#include "analysis/text/sentence.h"
#include "analysis/text/setting_effects.h"
#include "analysis/text/words.h"

enum { SETTINGS_MAX = 3, VALUE_BYTES_MAX = 40 };

const struct score_phrase score_phrases[SCORE_ROWS] = {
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

char *scores_span_words(const struct scorecard *cards, size_t count, enum score_id row)
{
    const struct scorecard *least = cards, *most = cards;
    double top = 0;
    for (const struct scorecard *card = cards; card < cards + count; card++) {
        struct interval value = card->scores[row].value;
        bool first = isnan(least->scores[row].value.centre);
        least = first || value.centre < least->scores[row].value.centre ? card : least;
        most = first || value.centre > most->scores[row].value.centre ? card : most;
        top = fmax(top, range_high(value.centre, value.range));
    }
    g_autofree char *low = score_words(least, row), *high = score_words(most, row);
    if (g_str_equal(low, high))
        return g_steal_pointer(&low);
    double centre = most->scores[row].value.centre;
    if (count == 2 && top == centre && least->scores[row].value.range.censored == 0) /* in the order of their names */
        return g_strconcat(least == cards ? low : high, " or ", least == cards ? high : low, NULL);
    if (top == centre && least->scores[row].value.range.censored == 0)
        return g_strconcat(low, " to ", high, NULL);
    g_autofree char *from = rounded_words(score_rows[row].unit, least->scores[row].value.centre);
    g_autofree char *to = rounded_words(score_rows[row].unit, isinf(top) ? centre : top);
    return g_strconcat(from, " to ", to, isinf(top) ? " or more" : "", NULL);
}

char *backlog_reason(struct json_object *entry)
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

/* "orders.fsync = never" for the key queues.orders.fsync */
static char *setting_words(struct json_object *setting)
{
    const char *path = field_text(setting, "key"), *value = field_text(setting, "value"), *dot = strchr(path, '.');
    const char *key = dot != NULL && strchr(dot + 1, '.') != NULL && !g_str_has_prefix(path, "faults") ? dot + 1 : path;
    if (field(setting, "other_fault") != NULL && dot != NULL && strlen(value) <= VALUE_BYTES_MAX)
        return g_strconcat(strrchr(path, '.') + 1, " ", value, NULL);
    if (*value == '\0' || strlen(value) > VALUE_BYTES_MAX)
        return g_strconcat(*value == '\0' ? "the lack of " : "its ", key, NULL);
    return g_strconcat(key, " = ", value, NULL);
}

static bool entry_lags(struct json_object *entry)
{
    return field_is(entry, "reasons.delivery", "backlog");
}

bool delivery_outlasts_failover(struct json_object *entry)
{
    struct scorecard card = scorecard_read(entry);
    return entry_lags(entry) ||
           card.scores[SCORE_DELIVERY_OUTAGE].value.centre > 4 * card.scores[SCORE_PUBLISH_OUTAGE].value.centre;
}

struct json_object *deciding_of(struct json_object *entry, enum score_id row)
{
    return field(field(entry, "deciding"), score_rows[row].key);
}

char *deciding_settings(struct json_object *entry, enum score_id row)
{
    struct json_object *setting;
    g_autoptr(GPtrArray) settings = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; (setting = field_item(deciding_of(entry, row), "settings", i)) != NULL; i++)
        if (!field_is(setting, "key", "faults") || strlen(field_text(setting, "value")) <= VALUE_BYTES_MAX)
            g_ptr_array_add(settings, setting_words(setting));
    return settings->len > 0 ? names_words(settings, SETTINGS_MAX) : NULL;
}

const char *deciding_effect(struct json_object *entry, enum score_id row)
{
    struct json_object *settings = field(deciding_of(entry, row), "settings"), *only = field_item(settings, "", 0);
    if (field_count(settings, "") != 1 || field(entry, "real") != NULL)
        return NULL;
    bool deposed = field_is(entry, "reasons.publishing", "false-suspicion");
    unsigned seen =
        (field_number(entry, "struck.in_runs") > 0 && field_count(entry, "struck.faults") > 0 ? SEEN_FAULT : 0U) |
        (field(entry, "reasons.failover") != NULL ? SEEN_FAILOVER : 0U) | (deposed ? SEEN_DEPOSED : 0U);
    if ((row == SCORE_DELIVERY_OUTAGE || row == SCORE_DELIVERY_AVAILABILITY) && delivery_outlasts_failover(entry))
        seen = entry_lags(entry) ? SEEN_BACKLOG : seen & ~(unsigned)SEEN_FAILOVER;
    return setting_effect(field_text(only, "key"), field_text(only, "value"), field_text(only, "other"), row, seen);
}

char *deciding_timeout(struct json_object *entry, enum score_id row)
{
    struct json_object *timeout = field(deciding_of(entry, row), "timeout"), *setting;
    for (guint i = 0; (setting = field_item(deciding_of(entry, row), "settings", i)) != NULL; i++)
        if (field_is(setting, "key", field_text(timeout, "key")))
            return NULL;
    return field(timeout, "key") != NULL ? setting_words(timeout) : NULL;
}

char *deciding_sentence(struct json_object *entry, enum score_id row, const char *name, bool with_effect)
{
    struct json_object *deciding = deciding_of(entry, row);
    g_autofree char *list = deciding_settings(entry, row), *timeout = deciding_timeout(entry, row);
    const char *other = field_text(field_item(deciding, "settings", 0), "other"), *effect = deciding_effect(entry, row);
    bool several = field_count(deciding, "settings") > 1;
    struct sentence sentence = {0};
    if (name != NULL)
        g_string_printf(clause_add(&sentence, 0), "For %s, ", name);
    g_string_printf(clause_add(&sentence, 0), "%s cause %s %s", name != NULL ? "the" : "The",
                    several ? "lies in" : "is", list);
    if (!several && *other != '\0' && strchr(other, ' ') == NULL && strstr(list, " = ") != NULL)
        g_string_printf(clause_add(&sentence, 3), " instead of %s", other);
    const char *fault = field_text(field_item(deciding, "settings", 0), "other_fault");
    if (!several && *fault != '\0')
        g_string_printf(clause_add(&sentence, 1), " instead of %s", fault);
    g_autofree char *partner = setting_words(field(deciding, "only_with"));
    if (field(deciding, "only_with") != NULL)
        g_string_printf(clause_add(&sentence, 0), ", together with %s", partner);
    if (with_effect && effect != NULL)
        g_string_printf(clause_add(&sentence, 1), ": %s", effect);
    if (timeout != NULL)
        g_string_printf(clause_add(&sentence, 2), ", and %s prolongs the outage", timeout);
    return sentence_finish(&sentence);
}

/* "With q.fsync = each, each confirm waits for the disk, and with ..., ..." NULL: an effect is unknown. */
static char *effects_sentence(const GPtrArray *variants, GPtrArray *causes, enum score_id row)
{
    GString *text = g_string_new(NULL);
    const char *first_effect = deciding_effect(variants->pdata[0], row), *first_cause = causes->pdata[0];
    int key_length = (int)strcspn(first_cause, " ");
    bool alike = strstr(first_cause, " = ") != NULL;
    for (guint i = 0, first = 0; i < causes->len; i++) {
        const char *effect = deciding_effect(variants->pdata[i], row);
        if (effect == NULL)
            return g_string_free(text, TRUE);
        alike &= effect == first_effect && strncmp(causes->pdata[i], first_cause, (size_t)key_length + 1) == 0;
        if (g_ptr_array_find_with_equal_func(causes, causes->pdata[i], g_str_equal, &first) && first == i)
            g_string_append_printf(text, "%s %s, %s", i > 0 ? ", and with" : "With", (char *)causes->pdata[i], effect);
    }
    if (alike)
        g_string_printf(text, "The cause is %.*s: %s", key_length, first_cause, first_effect);
    g_string_append_c(text, '.');
    return g_string_free(text, text->len > SENTENCE_BYTES_MAX);
}

/* A variant that is named after its value needs no sentence to tell that value. */
static bool is_named_after_cause(struct json_object *variant, enum score_id row)
{
    struct json_object *settings = field(deciding_of(variant, row), "settings");
    return field_count(settings, "") == 1 &&
           field_is(field_item(settings, "", 0), "value", field_text(variant, "name"));
}

char *causes_sentence(const GPtrArray *variants, enum score_id row, bool with_effects)
{
    g_autoptr(GPtrArray) causes = g_ptr_array_new_with_free_func(g_free);
    bool obvious = false;
    for (guint i = 0; i < variants->len; i++) {
        g_ptr_array_add(causes, deciding_settings(variants->pdata[i], row));
        if (causes->pdata[i] == NULL)
            return NULL;
        obvious |= is_named_after_cause(variants->pdata[i], row);
    }
    char *effects = with_effects ? effects_sentence(variants, causes, row) : NULL;
    if (effects != NULL || (obvious && !with_effects))
        return effects != NULL ? effects : g_strdup("");
    GString *text = g_string_new("The cause is ");
    for (guint i = 0, first = 0; i < causes->len; i++) {
        if (g_ptr_array_find_with_equal_func(causes, causes->pdata[i], g_str_equal, &first) && first < i)
            continue;
        g_autoptr(GPtrArray) names = g_ptr_array_new();
        for (guint at = i; at < causes->len; at++)
            if (g_str_equal(causes->pdata[at], causes->pdata[i]) && !is_named_after_cause(variants->pdata[at], row))
                g_ptr_array_add(names, (char *)field_text(variants->pdata[at], "name"));
        g_autofree char *list = list_words(names);
        g_string_append_printf(text, "%s%s%s%s", i > 0 ? ", and " : "", (char *)causes->pdata[i],
                               names->len > 0 ? " for " : "", list);
    }
    g_string_append_c(text, '.');
    return g_string_free(text, text->len > SENTENCE_BYTES_MAX);
}

char *shared_setup_words(struct json_object *result)
{
    g_autoptr(GPtrArray) faults = field_texts(result, "shared_faults"), setup = field_texts(result, "shared_setup");
    GString *text = g_string_new(field(result, "shared_faults") != NULL ? "Without faults." : "");
    if (faults->len > 0) {
        g_autofree char *names = names_words(faults, SETTINGS_MAX);
        g_string_printf(text, "Fault%s: %s.", plural_ending(faults->len), names);
    }
    if (setup->len > 0) {
        g_autofree char *parts = list_words(setup);
        g_string_append_printf(text, "%sSetup: %s.", text->len > 0 ? " " : "", parts);
    }
    bool lags = false, rejects = false;
    struct json_object *variant;
    for (guint i = 0; (variant = field_item(result, "variants", i)) != NULL; i++) {
        struct scorecard card = scorecard_read(variant);
        double failed = card.scores[SCORE_FAILED].value.centre / card.scores[SCORE_MESSAGES].value.centre;
        lags |= entry_lags(variant);
        rejects |= failed > 0.01 + 2 * (1 - card.scores[SCORE_PUBLISH_AVAILABILITY].value.centre);
    }
    if (lags)
        g_string_append_printf(text, "%sLate deliveries count as an outage.", text->len > 0 ? " " : "");
    if (rejects)
        g_string_append_printf(text, "%sA prompt rejection is no outage.", text->len > 0 ? " " : "");
    return g_string_free(text, FALSE);
}
