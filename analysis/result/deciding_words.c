/* Names the settings that decide a difference, and says how they act. */
#include "analysis/result/score_ranking.h"

#include "analysis/result/result.h"
#include "analysis/text/setting_effects.h"
#include "analysis/text/words.h"

enum { SETTINGS_MAX = 3, VALUE_BYTES_MAX = 40 };

static const char *const off[] = {"never", "unlimited", NULL};

static bool is_news(GHashTable *told, const char *text)
{
    return text != NULL && g_hash_table_add(told, g_strdup(text));
}

/* "orders.fsync = never" for the key queues.orders.fsync */
static char *setting_words(struct json_object *setting)
{
    const char *path = field_text(setting, "key"), *value = field_text(setting, "value"), *dot = strchr(path, '.');
    const char *key = dot != NULL && strchr(dot + 1, '.') != NULL && !g_str_has_prefix(path, "faults") ? dot + 1 : path;
    if (*value == '\0' || strlen(value) > VALUE_BYTES_MAX)
        return g_strconcat(*value == '\0' ? "the lack of " : "its ", key, NULL);
    return g_strconcat(key, " = ", value, NULL);
}

/* A limit that is off does not act, so then only the better value is explained. */
static void effects_append(GString *text, struct json_object *settings, enum score_id row, GHashTable *told)
{
    size_t start = text->len, count = field_count(settings, "");
    for (guint i = 0; i < count && count < SETTINGS_MAX; i++) {
        struct json_object *setting = field_item(settings, "", i);
        const char *key = field_text(setting, "key"), *value = field_text(setting, "value");
        const char *other = field_text(setting, "other");
        const char *own = setting_effect(key, value, row), *better = setting_effect(key, other, row);
        bool is_off = own == better && g_strv_contains(off, value);
        if (!is_off && is_news(told, own))
            g_string_append_printf(text, "%s%s", text->len > start ? "; " : ": ", own);
        if ((is_off || (count == 1 && !g_ascii_isdigit(*other))) && is_news(told, better))
            g_string_append_printf(text, "%s with %s, %s", text->len > start ? ", while" : ":", other, better);
    }
}

char *deciding_words(struct json_object *entry, enum score_id row, bool with_effects, GHashTable *told)
{
    struct json_object *deciding = field(field(entry, "deciding"), score_rows[row].key), *setting;
    g_autoptr(GPtrArray) settings = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; (setting = field_item(deciding, "settings", i)) != NULL; i++)
        g_ptr_array_add(settings, setting_words(setting));
    GString *text = g_string_new(NULL);
    g_autofree char *list = names_words(settings, SETTINGS_MAX), *timeout = setting_words(field(deciding, "timeout"));
    if ((with_effects ? settings->len > 0 : settings->len == 1) && is_news(told, list)) {
        setting = field_item(deciding, "settings", 0);
        const char *other = field_text(setting, "other");
        g_string_append_printf(text, "the cause %s %s", settings->len > 1 ? "lies in" : "is", list);
        if (settings->len == 1 && g_ascii_isdigit(*other) && !g_strv_contains(off, field_text(setting, "value")))
            g_string_append_printf(text, " instead of %s", other);
        if (with_effects && field(entry, "real") == NULL)
            effects_append(text, field(deciding, "settings"), row, told);
    }
    const char *key = field_text(deciding, "timeout.key"), *effect = setting_effect(key, "", row);
    if (field_member(field(entry, "values"), key) == NULL && is_news(told, effect))
        g_string_append_printf(text, "%s%s prolongs the outage (%s)", text->len > 0 ? "; " : "", timeout, effect);
    return g_string_free(text, FALSE);
}
