/* Finds the measure that a path in `expect` names. A row of the table is a pattern that matches several paths. If no
 * pattern matches a path, the mistake is in the first part that differs from the pattern with the longest match.
 *
 * Some measures exist for the whole run and for each queue. Their patterns also match the path after `queues.NAME.`. */
#include "sim/scenario/measure.h"

#include <string.h>

#include "sim/scenario/suggestions/key_names.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/yaml/path_patterns.h"
#include "sim/scenario/suggestions/term_suggestions.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/problem.h"
#include "sim/scenario/tables.h"

const struct measure_short measure_shorts[] = {
    {"lost", "messages.lost", "messages.lost_total (accepted, and never processed)"},
    {"missing", "messages.missing", "messages.missing and those that were delivered and never processed"},
    {"expired", "messages.expired", NULL},
    {"dead-lettered", "messages.dead_lettered", NULL},
    {"duplicated", "messages.duplicated", "messages.duplicated or that of the worst stage of a pipeline"},
    {"reordered", "messages.reordered", NULL},
    {"redelivered", "messages.redelivered", NULL},
    {"resent", "messages.resent", NULL},
    {"split-brain", "messages.split_brain", NULL},
    {"availability", "availability.publish.requests",
     "availability.publish.uptime or availability.delivery.uptime, whichever is lower"},
    {"max-outage", "outage.publish.longest", "outage.publish.longest or outage.processing, whichever is longer"},
    {PUBLISH_OUTAGE_KEY, "outage.publish.longest", NULL},
    {"max-stop", "outage.publish.stopped", "outage.publish.stopped or outage.delivery.stopped, whichever is longer"},
    {"rto", "outage.publish.stopped", "outage.publish.stopped or outage.delivery.stopped: the recovery time (RTO)"},
    {"unmirrored", "messages.unmirrored", NULL},
    {"on-time", ON_TIME_PATH, NULL},
    {"backlog", "messages.backlog", NULL},
    {"drain-time", "outage.drain_time", NULL},
    {"confirm.", "latency.confirm.", NULL},
    {"delivery.", "latency.delivery.", NULL},
    {"completion.", "latency.completion.", NULL},
    {NULL, NULL, NULL},
};

enum measure_list measure_list(const struct measure_row *row)
{
    const char *mark = strstr(row->pattern, "[]");
    return !mark ? MEASURE_ONE : mark[2] == '\0' ? MEASURE_ENTRIES : MEASURE_EACH;
}

bool measure_is_on_time(const char *path)
{
    return strcmp(path + path_owner_length(path), ON_TIME_PATH) == 0;
}

/* The number of parts before the measure of a queue that the whole run has, too: 2 in queues.orders.messages.lost. */
static guint queue_parts(const GArray *parts)
{
    return parts->len > 2 && path_names_equal(path_at(parts, 0)->text, "queues") ? 2 : 0;
}

/* The parts of a row's pattern, without the marks of lists. Freed with g_strfreev. */
static char **pattern_split(const struct measure_row *row)
{
    char **parts = g_strsplit(row->pattern, ".", -1);
    for (guint i = 0; parts[i]; i++)
        if (g_str_has_suffix(parts[i], "[]"))
            parts[i][strlen(parts[i]) - 2] = '\0';
    return parts;
}

/* Whether `text` is one of the alternatives. If not, `nearest` receives all of them. */
static bool part_matches(const char *alternatives, const char *text, struct nearest *nearest)
{
    if (g_str_equal(alternatives, "*"))
        return true;
    g_auto(GStrv) names = g_strsplit(alternatives, "|", -1);
    for (guint i = 0; names[i]; i++)
        if (path_names_equal(names[i], text))
            return true;
    for (guint i = 0; nearest && names[i]; i++)
        nearest_offer(nearest, names[i]);
    return false;
}

/* No pattern has alternatives in its first part. */
static bool begins_with(const struct measure_row *row, const char *name)
{
    if (g_ascii_tolower(*name) != *row->pattern) /* most rows end here */
        return false;
    g_autofree char *first = g_strndup(row->pattern, strcspn(row->pattern, ".["));
    return path_names_equal(first, name);
}

/* The number of parts of the path, beginning with part `first`, that match the pattern. `ret_all`: the whole path
 * matches the whole pattern. */
static guint fit_from(const struct measure_row *row, const GArray *parts, guint first, bool *ret_all)
{
    *ret_all = false;
    if (!begins_with(row, path_at(parts, first)->text))
        return 0;
    g_auto(GStrv) pattern = pattern_split(row);
    guint i = 0;
    while (first + i < parts->len && pattern[i] && part_matches(pattern[i], path_at(parts, first + i)->text, NULL))
        i++;
    *ret_all = first + i == parts->len && !pattern[i];
    return i;
}

/* Also compares the measure of a queue with the pattern of the whole run. */
static guint fit(const struct measure_row *row, const GArray *parts, bool *ret_all)
{
    guint queue = queue_parts(parts), best = fit_from(row, parts, 0, ret_all);
    if (best > 0 || queue == 0 || !measure_is_of_queues(row))
        return best;
    return queue + fit_from(row, parts, queue, ret_all);
}

/* The names that can follow the first `best` parts of the path, each once. */
static GPtrArray *names_after(const GArray *parts, guint best)
{
    GPtrArray *names = g_ptr_array_new_with_free_func(g_free);
    for (const struct measure_row *row = scenario_tables.measures; row->pattern; row++) {
        bool all;
        guint before = measure_is_of_queues(row) ? queue_parts(parts) : 0; /* parts that the pattern lacks */
        g_auto(GStrv) pattern = pattern_split(row);
        g_auto(GStrv) alternatives =
            g_strsplit(fit(row, parts, &all) == best && pattern[best - before] ? pattern[best - before] : "", "|", -1);
        for (guint i = 0; alternatives[i]; i++)
            if (!g_ptr_array_find_with_equal_func(names, alternatives[i], g_str_equal, NULL))
                g_ptr_array_add(names, g_strdup(alternatives[i]));
    }
    return names;
}

static char *names_listed(const GPtrArray *names)
{
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < names->len; i++)
        g_string_append_printf(text, "%s%s", i == 0 ? "" : i + 1 < names->len ? ", " : " and ",
                               (const char *)g_ptr_array_index(names, i));
    return g_string_free(text, FALSE);
}

static bool is_measure(const char *path)
{
    uint32_t offset;
    bool all = false;
    g_autofree char *problem = NULL;
    g_autoptr(GArray) parts = path_split(path, &offset, &problem);
    for (const struct measure_row *row = scenario_tables.measures; parts && !all && row->pattern; row++)
        fit(row, parts, &all);
    return all;
}

/* The measure that a path means if it only lacks its group, as `delivered` does, or misspells a short beginning, as
 * `delivry.p99` does; otherwise NULL. */
static char *short_way(const char *written, const GArray *parts)
{
    const struct path_part *name = path_at(parts, queue_parts(parts));
    const char *rest = g_utf8_offset_to_pointer(written, name->offset), *dot = strchr(rest, '.');
    g_autofree char *counted = g_strdup_printf("%.*smessages.%s", (int)(rest - written), written, rest);
    if (is_measure(counted))
        return g_steal_pointer(&counted);
    g_autofree char *beginning = g_strconcat(name->text, ".", NULL);
    struct nearest nearest = {.text = beginning};
    for (const struct measure_short *row = measure_shorts; row->name; row++)
        if (g_str_has_suffix(row->name, "."))
            nearest_offer(&nearest, row->name);
    return nearest.best
               ? g_strdup_printf("%.*s%s%s", (int)(rest - written), written, nearest.best, dot ? dot + 1 : "p99")
               : NULL;
}

struct correction {
    char *old, *now;
};

/* If several names are equally near, such as p90 and p99 to p95, the message lists all possible names. */
static char *unknown(const char *written, const GArray *parts, struct correction *ret)
{
    guint best = 0;
    bool all;
    for (const struct measure_row *row = scenario_tables.measures; row->pattern; row++)
        best = MAX(best, fit(row, parts, &all));
    g_autofree char *shown = problem_shown(written);
    if (other_measure_renamed(written))
        *ret = (struct correction){g_strdup(written), g_strdup(other_measure_renamed(written))};
    if (other_measure_advice(written))
        return g_strdup_printf("'%s' is not a measure: %s", shown, other_measure_advice(written));
    if (g_str_equal(path_at(parts, queue_parts(parts))->text, EXPECT_HARM_KEY))
        return g_strdup_printf("'%s' is not a measure: 'harm' is a key of 'expect' for all queues together, such as "
                               "'harm: {duplicates: any, outage: 10s}'",
                               shown);
    if (best == 2 && path_names_equal(path_at(parts, 0)->text, "producers"))
        return g_strdup_printf("'%s' is not measured for a producer group: use on-time, lost, duplicated, "
                               "messages.failed, or a latency such as completion.p99",
                               shown);
    if (best == parts->len)
        return g_strdup_printf("'%s' is a group of measures: choose one of them (see 'crashq list measures')", shown);
    struct nearest nearest = {.text = path_at(parts, best)->text};
    g_autoptr(GPtrArray) names = names_after(parts, best);
    bool first = best == queue_parts(parts); /* a short name is possible */
    for (const struct measure_short *row = measure_shorts; first && row->name; row++)
        if (!g_str_has_suffix(row->name, "."))
            nearest_offer(&nearest, row->name);
    if (best == 0)
        nearest_offer(&nearest, EXPECT_HARM_KEY);
    for (guint i = 0; i < names->len; i++)
        nearest_offer(&nearest, g_ptr_array_index(names, i));
    g_autofree char *meant = first ? short_way(written, parts) : NULL;
    if (meant)
        *ret = (struct correction){g_strdup(written), g_steal_pointer(&meant)};
    else if (nearest.best && (!nearest.tied || first))
        *ret = (struct correction){g_strdup(nearest.text), g_strdup(nearest.best)};
    if (ret->now)
        return g_strdup_printf("unknown measure '%s', did you mean '%s'?", shown, ret->now);
    g_autofree char *listed = names_listed(names);
    return best > 0 && names->len > 0 && !g_str_equal(listed, "*")
               ? g_strdup_printf("unknown measure '%s'; possible here: %s", shown, listed)
               : g_strdup_printf("unknown measure '%s'; the most common ones: lost, duplicated, availability, "
                                 "max-outage, on-time, completion.p99, harm",
                                 shown);
}

/* Replaces a short name by its path. */
static char *spell_out(const char *written, bool windowed)
{
    if (windowed && path_names_equal("max-outage", written))
        return g_strdup(FORMAT_WINDOWED_OUTAGE);
    for (const struct measure_short *row = measure_shorts; row->name; row++) {
        if (path_names_equal(row->name, written))
            return g_strdup(row->path);
        if (g_str_has_suffix(row->name, ".") && g_str_has_prefix(written, row->name))
            return g_strconcat(row->path, written + strlen(row->name), NULL);
    }
    return g_strdup(written);
}

char *measure_spelled_out(const char *written, bool windowed)
{
    uint32_t offset;
    g_autofree char *problem = NULL;
    g_autoptr(GArray) parts = path_split(written, &offset, &problem);
    bool of_queue = parts && queue_parts(parts) > 0;
    bool of_group = parts && parts->len > 2 && path_names_equal(path_at(parts, 0)->text, "producers");
    const char *name = of_queue || of_group ? g_utf8_offset_to_pointer(written, path_at(parts, 2)->offset) : written;
    g_autofree char *full = spell_out(of_group && g_str_equal(name, "lost") ? "messages.lost_total" : name, windowed);
    return g_str_equal(full, name) ? NULL : g_strdup_printf("%.*s%s", (int)(name - written), written, full);
}

static GArray *measure_split(const char *written, bool windowed, char **ret_problem)
{
    uint32_t offset;
    g_autofree char *full = measure_spelled_out(written, windowed);
    return path_split(full ? full : written, &offset, ret_problem);
}

/* The path as in result.json: with `_` instead of `-`, except in names, and with quotes only if a name needs them. */
static char *canonical(const GArray *parts)
{
    g_autoptr(GString) path = g_string_new(NULL);
    static const char *const kinds[] = {"queues", "consumers", "producers", "partitions", "dependencies"};
    bool named = false;
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++)
        named |= path_names_equal(path_at(parts, 0)->text, kinds[i]);
    for (guint i = 0; i < parts->len; i++) {
        g_autofree char *text = g_strdup(path_at(parts, i)->text);
        if (!(named && i == 1))
            g_strdelimit(text, "-", '_');
        g_string_append_printf(path, path_name_is_plain(text) ? "%s%s" : "%s\"%s\"", i > 0 ? "." : "", text);
    }
    return g_string_free(g_steal_pointer(&path), FALSE);
}

char *measure_find(const char *written, const struct measure_row **ret_row, char **ret_problem)
{
    return measure_find_as(written, false, ret_row, ret_problem);
}

char *measure_find_as(const char *written, bool windowed, const struct measure_row **ret_row, char **ret_problem)
{
    g_autofree char *path = spell_out(written, windowed);
    const char *own = path + path_owner_length(path);
    if (strstr(own, "[]")) {
        g_auto(GStrv) around = g_strsplit(own, "[]", -1);
        g_autofree char *joined = g_strjoinv("", around);
        g_autofree char *plain = g_strdup_printf("%.*s%s", (int)(own - path), path, joined);
        g_autofree char *shown = problem_shown(plain);
        *ret_problem =
            g_str_has_suffix(own, "[]")
                ? g_strdup_printf("remove '[]', and write 'count %s'", shown)
                : g_strdup_printf("remove '[]', and write 'all %s', 'any %s' or 'count %s'", shown, shown, shown);
        return NULL;
    }
    g_autoptr(GArray) parts = measure_split(written, windowed, ret_problem);
    if (!parts)
        return NULL;
    for (const struct measure_row *row = scenario_tables.measures; row->pattern; row++) {
        bool all;
        fit(row, parts, &all);
        if (!all)
            continue;
        *ret_row = row;
        return canonical(parts);
    }
    struct correction correction = {0};
    *ret_problem = unknown(written, parts, &correction);
    g_free(correction.old);
    g_free(correction.now);
    return NULL;
}

char *measure_meant(const char *written, char **ret_old)
{
    struct correction correction = {0};
    g_autofree char *problem = NULL;
    g_autoptr(GArray) parts = measure_split(written, false, &problem);
    if (parts)
        g_free(unknown(written, parts, &correction));
    *ret_old = correction.old;
    return correction.now;
}
