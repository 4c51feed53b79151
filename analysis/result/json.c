#include "analysis/result/json.h"

#include <math.h>
#include <string.h>

#include "analysis/result/result.h"
#include "analysis/text/digits.h"
#include "models/base/check.h"
#include "sim/scenario/version.h"
#include "sim/scenario/yaml/path_patterns.h"

/* Makes the text longer, and returns the new part. Most calls need no call into glib. */
static char *json_extend(struct json *json, gsize length)
{
    GString *text = json->text;
    if (text->len + length < text->allocated_len)
        text->str[text->len += length] = '\0';
    else
        g_string_set_size(text, text->len + length);
    return text->str + text->len - length;
}

static void json_append(struct json *json, const char *text, gsize length)
{
    memcpy(json_extend(json, length), text, length);
}

static void json_quote(struct json *json, const char *text)
{
    g_string_append_c(json->text, '"');
    const char *at = text;
    while ((guchar)*at >= 0x20 && *at != '"' && *at != '\\')
        at++;
    json_append(json, text, (gsize)(at - text));
    for (; *at != '\0'; at++) {
        guchar byte = (guchar)*at;
        if (byte == '"' || byte == '\\')
            g_string_append_printf(json->text, "\\%c", byte);
        else if (byte < 0x20)
            g_string_append_printf(json->text, "\\u%04x", byte);
        else
            g_string_append_c(json->text, *at);
    }
    g_string_append_c(json->text, '"');
}

static void json_new_line(struct json *json)
{
    char *line = json_extend(json, 1 + 2 * json->depth);
    line[0] = '\n';
    memset(line + 1, ' ', 2 * json->depth);
}

static void json_member(struct json *json, const char *key)
{
    if (json->depth > 0 && !json->first)
        json_append(json, ", ", json->one_line ? 2 : 1);
    if (json->depth > 0 && !json->one_line)
        json_new_line(json);
    json->first = FALSE;
    if (key == NULL)
        return;
    json_quote(json, key);
    json_append(json, ": ", 2);
}

void json_open(struct json *json, const char *key, char bracket)
{
    json_member(json, key);
    g_string_append_c(json->text, bracket);
    json->depth++;
    json->first = TRUE;
}

void json_close(struct json *json, char bracket)
{
    gboolean empty = json->first;
    json->depth--;
    json->first = FALSE;
    if (!empty && !json->one_line)
        json_new_line(json);
    g_string_append_c(json->text, bracket);
    if (json->depth == 0)
        g_string_append_c(json->text, '\n');
}

struct json json_reopen(char *text)
{
    g_autofree char *taken = text;
    CHECK(g_str_has_suffix(taken, "\n}\n"));
    return (struct json){.text = g_string_new_len(taken, (gssize)(strlen(taken) - strlen("\n}\n"))), .depth = 1};
}

void json_string(struct json *json, const char *key, const char *value)
{
    json_member(json, key);
    if (value != NULL)
        json_quote(json, value);
    else
        json_append(json, "null", 4);
}

void json_unsigned(struct json *json, const char *key, guint64 value)
{
    json_member(json, key);
    if (value < 999999999)
        digits_append(json->text, (double)value);
    else
        g_string_append_printf(json->text, "%" G_GUINT64_FORMAT, value);
}

void json_number(struct json *json, const char *key, double value)
{
    json_member(json, key);
    if (isfinite(value))
        digits_append(json->text, value);
    else
        json_append(json, "null", 4);
}

void json_decimal(struct json *json, const char *key, gint64 value, guint digits)
{
    guint64 size = value < 0 ? -(guint64)value : (guint64)value, unit = 1;
    for (guint i = 0; i < digits; i++)
        unit *= 10;
    json_member(json, key);
    g_string_append_printf(json->text, "%s%" G_GUINT64_FORMAT ".%0*" G_GUINT64_FORMAT, value < 0 ? "-" : "",
                           size / unit, (int)digits, size % unit);
}

static void json_range_open(struct json *json, const char *key, struct value_range range)
{
    json_open(json, key, '{');
    json_number(json, "at_least", range.at_least);
    json_number(json, "at_most", range.at_most);
}

void json_range(struct json *json, const char *key, struct value_range range)
{
    if (range.censored == 0)
        return;
    json_range_open(json, key, range);
    json_close(json, '}');
}

void json_interval_range(struct json *json, const struct interval *interval)
{
    if (interval->range.censored == 0)
        return;
    json_range_open(json, "bounds", interval->range);
    json_number(json, "low", interval->low);
    json_number(json, "high", interval->high);
    json_close(json, '}');
}

void json_bool(struct json *json, const char *key, gboolean value)
{
    json_member(json, key);
    g_string_append(json->text, value ? "true" : "false");
}

void json_texts(struct json *json, const char *key, const GPtrArray *texts)
{
    json_open(json, key, '[');
    for (guint i = 0; texts != NULL && i < texts->len; i++)
        json_string(json, NULL, texts->pdata[i]);
    json_close(json, ']');
}

struct json json_stored(const char *scenario)
{
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_unsigned(&json, "schema", CRASHQ_FORMAT);
    json_string(&json, "crashq", CRASHQ_VERSION);
    if (scenario != NULL)
        json_string(&json, "scenario", scenario);
    return json;
}

struct json json_result(enum result_kind kind, const char *scenario)
{
    struct json json = json_stored(scenario);
    json_string(&json, "kind", result_kind_name(kind));
    return json;
}

char *json_finish(struct json *json)
{
    CHECK(json->depth == 1);
    json_close(json, '}');
    return g_string_free(g_steal_pointer(&json->text), FALSE);
}

void json_copy(struct json *json, const char *key, struct json_object *value)
{
    enum field_type type = field_type(value);
    guint64 whole;
    if (type == FIELD_OBJECT) {
        g_autoptr(GPtrArray) keys = field_keys(value, "");
        json_open(json, key, '{');
        for (guint i = 0; i < keys->len; i++)
            json_copy(json, keys->pdata[i], field_member(value, keys->pdata[i]));
        json_close(json, '}');
    } else if (type == FIELD_LIST) {
        json_open(json, key, '[');
        for (guint i = 0; i < field_count(value, ""); i++)
            json_copy(json, NULL, field_item(value, "", i));
        json_close(json, ']');
    } else if (type == FIELD_BOOL) {
        json_bool(json, key, field_is(value, "", "true"));
    } else if (type == FIELD_NUMBER && field_whole(value, "", 0, G_MAXUINT64, &whole)) {
        json_unsigned(json, key, whole);
    } else if (type == FIELD_NUMBER) {
        json_number(json, key, field_number(value, ""));
    } else {
        json_string(json, key, field_text_or_null(value, ""));
    }
}

/* The causes of `periods` are in the summary. */
static void json_outages(struct json *json, const char *key, const GArray *outages, bool windows)
{
    json_open(json, key, '[');
    for (guint i = 0; i < outages->len; i++) {
        const struct outage *outage = &g_array_index(outages, struct outage, i);
        json_open(json, NULL, '{');
        json_number(json, "start", in_seconds(outage->start_ns));
        json_number(json, "end", in_seconds(outage->end_ns));
        if (windows)
            json_string(json, "cause", outage->cause);
        json_close(json, '}');
    }
    json_close(json, ']');
}

/* The lists such as failover.recovery, with a value for each failover. */
static GPtrArray *failover_lists(const struct measures *measures)
{
    GPtrArray *lists = g_ptr_array_new();
    for (guint i = 0; i < measures->lists->len; i++) {
        struct measure_entries *entries = &g_array_index(measures->lists, struct measure_entries, i);
        if (path_matches(entries->path, "failover.*"))
            g_ptr_array_add(lists, entries);
    }
    return lists;
}

static void json_failover_bounds(struct json *json, const GPtrArray *lists, guint index)
{
    bool open = false;
    for (guint list = 0; list < lists->len; list++) {
        const struct measure_entries *entries = lists->pdata[list];
        struct value_range range = measure_entry_range(entries, index);
        if (range.censored != 0 && !open)
            json_open(json, "bounds", '{');
        open = open || range.censored != 0;
        json_range(json, entries->path + strlen("failover."), range);
    }
    if (open)
        json_close(json, '}');
}

void json_failovers(struct json *json, const struct measures *measures)
{
    g_autoptr(GPtrArray) lists = failover_lists(measures);
    json_open(json, "failover", '[');
    for (guint i = 0; i < measures->failovers->len; i++) {
        const struct failover *failover = &g_array_index(measures->failovers, struct failover, i);
        json_open(json, NULL, '{');
        json_string(json, "fault", failover->fault);
        json_number(json, "at", in_seconds(failover->at_ns));
        for (guint list = 0; list < lists->len; list++) {
            const struct measure_entries *entries = lists->pdata[list];
            json_number(json, entries->path + strlen("failover."), g_array_index(entries->values, double, i));
        }
        json_failover_bounds(json, lists, i);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_cuts(struct json *json, const struct measures *measures)
{
    json_open(json, "bounded", '{');
    for (guint i = 0; measures->censoring != NULL && i < measures->censoring->len; i++) {
        struct measure measure =
            measures_at(measures, g_array_index(measures->censoring, struct censored_measure, i).index);
        json_range(json, measure.path, measure.range);
    }
    json_close(json, '}');
}

static void json_wall(struct json *json, const struct measures *measures, double wall_s)
{
    json_number(json, "wall", wall_s);
    json_number(json, "events_per_second", measures_find(measures, "time.events")->value / wall_s);
}

/* `queue` is the number of the queue that the object belongs to, if it is in an object of a queue. */
static void json_close_object(struct json *json, const struct measures *measures, uint32_t queue, double wall_s,
                              GPtrArray *open)
{
    const char *name = open->pdata[open->len - 1];
    bool delivery = strcmp(name, "delivery") == 0;
    if ((open->len == 2 || open->len == 4) && (delivery || strcmp(name, "publish") == 0)) {
        queue = open->len == 2 ? OUTAGES_OF_ALL : queue;
        if (strcmp(open->pdata[open->len - 2], "availability") == 0) {
            json_outages(json, "outages", measures_failed_windows(measures, queue, delivery), true);
        } else if (strcmp(open->pdata[open->len - 2], "outage") == 0) {
            json_outages(json, "periods", measures_outages(measures, queue, delivery), false);
            json_outages(json, "stops", measures_stops(measures, queue, delivery), false);
        }
    }
    if (open->len == 1 && strcmp(name, "time") == 0 && !isnan(wall_s))
        json_wall(json, measures, wall_s);
    json_close(json, '}');
    g_ptr_array_remove_index(open, open->len - 1);
}

#define PATH_PARTS_MAX 8

/* Cuts a path at its dots, except inside double quotes, and removes the quotes. Returns the number of parts. */
static guint path_cut(char *path, char *ret_parts[PATH_PARTS_MAX])
{
    gboolean quoted = FALSE;
    guint count = 0;
    char *to = path;
    ret_parts[count++] = path;
    for (const char *at = path; *at != '\0'; at++) {
        if (*at == '"') {
            quoted = !quoted;
        } else if (*at == '.' && !quoted) {
            CHECK(count < PATH_PARTS_MAX);
            *to++ = '\0';
            ret_parts[count++] = to;
        } else {
            *to++ = *at;
        }
    }
    *to = '\0';
    return count;
}

static void json_measure(struct json *json, const char *name, const struct measure *measure)
{
    if (measure->unit == MEASURE_COUNT)
        json_unsigned(json, name, (guint64)measure->value);
    else
        json_number(json, name, measure->unit == MEASURE_NULL ? NAN : measure->value);
}

/* The last part of a path, if its object is that of the path before, which has this length with its dot. Else NULL. */
static const char *sibling_name(const char *before, size_t object_length, const char *path)
{
    if (object_length == 0 || strncmp(before, path, object_length) != 0)
        return NULL;
    return strpbrk(path + object_length, ".\"") == NULL ? path + object_length : NULL;
}

void json_measures(struct json *json, const struct measures *measures, double wall_s)
{
    g_autoptr(GPtrArray) open = g_ptr_array_new_with_free_func(g_free); /* names of the open objects */
    uint32_t queues = 0;                                                /* opened so far */
    size_t object_length = 0;
    for (guint i = 0; i < measures->list->len; i++) {
        const struct measure *measure = &g_array_index(measures->list, struct measure, i);
        const char *name = sibling_name(i > 0 ? measure[-1].path : NULL, object_length, measure->path);
        if (name != NULL) {
            json_measure(json, name, measure);
            continue;
        }
        g_autofree char *path = g_strdup(measure->path);
        char *parts[PATH_PARTS_MAX];
        guint depth = path_cut(path, parts) - 1, shared = 0;
        while (shared < open->len && shared < depth && strcmp(open->pdata[shared], parts[shared]) == 0)
            shared++;
        while (open->len > shared)
            json_close_object(json, measures, queues - 1, wall_s, open);
        while (open->len < depth) {
            json_open(json, parts[open->len], '{');
            g_ptr_array_add(open, g_strdup(parts[open->len]));
            queues += open->len == 2 && strcmp(parts[0], "queues") == 0;
        }
        json_measure(json, parts[depth], measure);
        object_length = g_str_has_suffix(measure->path, "\"") ? 0 : strlen(measure->path) - strlen(parts[depth]);
    }
    while (open->len > 0)
        json_close_object(json, measures, queues - 1, wall_s, open);
    json_failovers(json, measures);
    json_cuts(json, measures);
}
