/* promtool prints the result of a query only if a test expects another one. So the tests here expect nothing. A query
 * for each scrape returns the alerts that begin to fire, and one more query proves that the tests ran. One query for
 * the whole run would exceed promtool's limit of 10,000 samples. */
#include "commands/monitor/alerts.h"

#include <math.h>
#include <string.h>

#include "analysis/result/door.h"
#include "commands/folder/door.h"
#include "commands/monitor/exposition.h"
#include "models/base/units.h"
#include "sim/scenario/text_file.h"

#define FIRING "ALERTS{alertstate=\"firing\"}"
#define GOT "\n        got: "

static GString *test_text(const struct series *series, guint files)
{
    gint64 every_ms = series->every_ns / NS_PER_MS;
    g_autofree char *every = g_strdup_printf("%" G_GINT64_FORMAT "ms", every_ms);
    GString *text = g_string_new("rule_files:\n");
    for (guint i = 0; i < files; i++)
        g_string_append_printf(text, "- rules-%u.yml\n", i);
    g_string_append_printf(text, "evaluation_interval: %s\ntests:\n- interval: %s\n  promql_expr_test:\n", every,
                           every);
    g_string_append(text, "  - {eval_time: 0s, expr: vector(0)}\n");
    for (guint scrape = 0; scrape < series->scrapes; scrape++)
        g_string_append_printf(text,
                               "  - {eval_time: %" G_GINT64_FORMAT "ms, expr: 'count_values without () "
                               "(\"crashq_fired\", timestamp(" FIRING " unless " FIRING " offset %s))'}\n",
                               every_ms * scrape, every);
    g_string_append(text, "  input_series:\n");
    series_put_inputs(series, text);
    return text;
}

static int file_write(const char *folder, const char *name, const char *text, gsize length)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    g_autoptr(GError) error = NULL;
    if (g_file_set_contents(path, text, (gssize)length, &error))
        return EXIT_HELD;
    cli_say(stderr, "crashq: %s\n", error->message);
    return EXIT_IO;
}

/* Both of its outputs. NULL: an error was printed. */
static char *promtool_run(const char *folder, const char *verb, const char *file, bool *ret_passed)
{
    const char *argv[] = {"promtool", verb, "rules", file, NULL};
    g_autofree char *out = NULL, *err = NULL;
    g_autoptr(GError) error = NULL;
    int status;
    if (!g_spawn_sync(folder, (char **)argv, NULL, G_SPAWN_SEARCH_PATH, NULL, NULL, &out, &err, &status, &error)) {
        cli_say(stderr, "crashq: alerts needs promtool, a part of Prometheus: %s\n", error->message);
        return NULL;
    }
    *ret_passed = status == 0;
    return g_strconcat(out, err, NULL);
}

static void complaint_print(const char *output)
{
    enum { LINES_MAX = 20 };
    g_auto(GStrv) lines = g_strsplit(output, "\n", -1);
    for (guint i = 0, shown = 0; lines[i] != NULL && shown < LINES_MAX; i++)
        if (*g_strchomp(lines[i]) != '\0') {
            cli_say(stderr, "%s\n", lines[i]);
            shown++;
        }
}

static bool metric_exists(const char *name)
{
    for (enum metric metric = 0; metric < METRICS; metric++)
        if (metric_rows[metric].type == METRIC_HISTOGRAM ? g_str_has_prefix(name, metric_rows[metric].name)
                                                         : strcmp(name, metric_rows[metric].name) == 0)
            return true;
    return false;
}

/* Otherwise a rule that cannot fire here would look like one that has missed the fault. */
static void absent_series_note(const char *file, const char *text)
{
    g_autoptr(GRegex) selector = g_regex_new("^\\s*(?:#|-?\\s*(?:name|alert):).*$(*SKIP)(*FAIL)|"
                                             "(?<![\\w:./])(?!rabbitmq_(?:node|cluster|endpoint))"
                                             "(?:rabbitmq|crashq|erlang|node|kube|kubelet|container)_\\w++(?!:)|"
                                             "\\bjob *= *\"(?!rabbitmq\")[^\"\\n]*\"",
                                             G_REGEX_RAW | G_REGEX_MULTILINE, 0, NULL);
    g_autoptr(GPtrArray) absent = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GMatchInfo) match = NULL;
    for (g_regex_match(selector, text, 0, &match); g_match_info_matches(match); g_match_info_next(match, NULL)) {
        g_autofree char *name = g_match_info_fetch(match, 0);
        if (!metric_exists(name) && !g_ptr_array_find_with_equal_func(absent, name, g_str_equal, NULL))
            g_ptr_array_add(absent, g_steal_pointer(&name));
    }
    g_autofree char *list = list_words(absent);
    if (absent->len > 0)
        cli_say(stderr, "crashq: note: %s uses %s. The nodes have no such series, and their job is \"rabbitmq\"\n",
                file, list);
}

/* A copy, because promtool takes the name of a file for a pattern, and passes over one that does not exist. */
static int rules_copy(const char *folder, guint index, const char *file)
{
    g_autoptr(GError) error = NULL;
    gsize length;
    g_autofree char *text = text_file_read(file, &length, &error), *name = g_strdup_printf("rules-%u.yml", index);
    if (text == NULL) {
        cli_say(stderr, "crashq: %s: %s\n", file, error->message);
        return EXIT_USAGE;
    }
    bool passed = false;
    g_autofree char *output =
        file_write(folder, name, text, length) == EXIT_HELD ? promtool_run(folder, "check", name, &passed) : NULL;
    if (output == NULL)
        return EXIT_IO;
    if (passed && strstr(output, " 0 rules found") == NULL) {
        absent_series_note(file, text);
        return EXIT_HELD;
    }
    g_autoptr(GString) complaint = g_string_new(output);
    g_string_replace(complaint, name, file, 0);
    cli_say(stderr, "crashq: %s has no usable rules. promtool says:\n", file);
    complaint_print(complaint->str);
    return EXIT_USAGE;
}

static void alert_clear(void *element)
{
    struct alert *alert = element;
    g_free(alert->name);
    g_free(alert->subject);
}

static gint alert_compare(gconstpointer a, gconstpointer b)
{
    const struct alert *one = a, *other = b;
    if (one->fired_ns != other->fired_ns)
        return one->fired_ns < other->fired_ns ? -1 : 1;
    return strcmp(one->name, other->name) != 0 ? strcmp(one->name, other->name) : strcmp(one->subject, other->subject);
}

static void alert_add(GArray *alerts, const struct exposed *sample)
{
    const char *name = exposed_label(sample, "alertname"), *fired = exposed_label(sample, "crashq_fired");
    const char *node = exposed_label(sample, "instance"), *queue = exposed_label(sample, "queue");
    if (name == NULL || fired == NULL)
        return;
    struct alert alert = {.name = g_strdup(name),
                          .subject = node != NULL ? g_strjoin(" ", node, queue, NULL) : g_strjoin("", queue, NULL),
                          .fired_ns = llround(g_ascii_strtod(fired, NULL) * 1000) * NS_PER_MS};
    g_array_append_val(alerts, alert);
}

/* The line of the first query that failed, or NULL. Labels in the results of other queries may contain any text. */
static const char *query_error(const char *output)
{
    for (const char *at = output; (at = strstr(at, "\n    expr: ")) != NULL;) {
        at++;
        if (g_strstr_len(at, (gssize)strcspn(at, "\n"), ", err: ") != NULL)
            return at;
    }
    return NULL;
}

static GArray *alerts_read(const char *output)
{
    g_autoptr(GArray) alerts = g_array_new(FALSE, FALSE, sizeof(struct alert));
    g_array_set_clear_func(alerts, alert_clear);
    const char *at = strstr(output, GOT);
    if (at == NULL || query_error(output) != NULL)
        return NULL;
    for (; at != NULL; at = strstr(at - 1, GOT)) {
        at += strlen(GOT);
        do {
            struct exposed *sample = exposed_read(&at);
            if (sample == NULL)
                return NULL;
            alert_add(alerts, sample);
            exposed_free(sample);
        } while (*at++ == ',');
        if (at[-1] != '\n')
            return NULL;
    }
    g_array_sort(alerts, alert_compare);
    return g_steal_pointer(&alerts);
}

static GArray *alerts_in(const char *folder, const struct series *series, const GPtrArray *rules, int *ret_status)
{
    g_autoptr(GString) test = test_text(series, rules->len);
    *ret_status = file_write(folder, "test.yml", test->str, test->len);
    for (guint i = 0; i < rules->len && *ret_status == EXIT_HELD; i++)
        *ret_status = rules_copy(folder, i, rules->pdata[i]);
    if (*ret_status != EXIT_HELD)
        return NULL;
    bool passed;
    g_autofree char *output = promtool_run(folder, "test", "test.yml", &passed);
    GArray *alerts = output != NULL ? alerts_read(output) : NULL;
    *ret_status = output == NULL ? EXIT_IO : alerts == NULL ? EXIT_USAGE : EXIT_HELD;
    if (*ret_status == EXIT_USAGE) {
        cli_say(stderr, "crashq: promtool could not evaluate the rules. It says:\n");
        complaint_print(query_error(output) != NULL ? query_error(output) : output);
    }
    return alerts;
}

GArray *alerts_evaluate(const struct series *series, const GPtrArray *rules, int *ret_status)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *folder = g_dir_make_tmp(NULL, &error);
    if (folder == NULL) {
        cli_say(stderr, "crashq: %s\n", error->message);
        *ret_status = EXIT_IO;
        return NULL;
    }
    GArray *alerts = alerts_in(folder, series, rules, ret_status);
    result_remove_tree(folder);
    return alerts;
}
