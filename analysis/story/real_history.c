/* Loads the stored events and log files of a run on a real broker. It also selects the log lines (quotes) that are
 * shown to the user next to the events of that run.
 *
 * All three brokers begin a line with its date and time, and name the same few things with the same words. So one
 * pattern serves them all. */
#include "analysis/story/story.h"

#include "analysis/result/result.h"
#include "models/base/units.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/tree.h"

enum { QUOTES_MAX = 12, GRAVE_QUOTES_MAX = 7, QUOTE_CHARACTERS_MAX = 200 };

#define STAMP "^.{0,40}?(\\d{4})[-/](\\d\\d)[-/](\\d\\d)[ T](\\d\\d):(\\d\\d):(\\d\\d)[.,]?(\\d{0,6})\\S* *(.*)"
#define GRAVE "truncat|corrupt|unclean|discard|restored|recover(ed|ing) |panic|fatal|\\[FTL]|\\[ERR]|\\[error]|^ERROR"
#define NOTABLE                                                                                                        \
    "leader|elect|\\bISR\\b|fenc|partition|catchup|snapshot|node \\S+ (is )?(up|down)|\\[WRN]|\\[warning]|^WARN"

struct real_history *real_history_new(GArray *events)
{
    struct real_history *history = g_new(struct real_history, 1);
    *history = (struct real_history){.events = events,
                                     .logs = g_ptr_array_new_with_free_func(g_free),
                                     .injections = g_array_new(FALSE, FALSE, sizeof(struct history_event))};
    return history;
}

void real_history_free(struct real_history *history)
{
    if (history == NULL)
        return;
    g_array_unref(history->events);
    g_ptr_array_unref(history->logs);
    g_array_unref(history->injections);
    g_free(history->death);
    tree_free(history->operations);
    g_free(history->first_unanswered);
    g_free(history->report);
    g_free(history->script);
    g_free(history->draft);
    g_free(history->excused);
    g_free(history);
}

char *real_log_name(const struct world_shape *shape, uint32_t actor)
{
    if (actor == shape->actor_count) /* a command that is the workload */
        return g_strdup("output.txt");
    g_autofree char *name = g_uri_escape_string(shape->actors[actor].name, NULL, TRUE);
    return g_strdup_printf("logs/%s.log", name);
}

/* Users delete large logs, so a missing one is no error. */
struct real_history *real_history_read(const char *directory, const struct world_shape *shape, int *ret_status)
{
    struct real_history *history = real_history_new(g_array_new(FALSE, FALSE, sizeof(struct event)));
    int status = live_history_read(directory, shape, history->events);
    if (status != EXIT_HELD) {
        *ret_status = status;
        real_history_free(history);
        return NULL;
    }
    for (uint32_t node = 0; node < shape->node_count; node++) {
        g_autofree char *name = real_log_name(shape, node), *path = g_build_filename(directory, name, NULL);
        g_autofree char *bytes = NULL;
        bool found = g_file_test(path, G_FILE_TEST_IS_REGULAR) && g_file_get_contents(path, &bytes, NULL, NULL);
        g_ptr_array_add(history->logs, found ? g_utf8_make_valid(bytes, -1) : NULL);
    }
    return history;
}

/* ---- quotes ---- */

struct quoting {
    GRegex *stamp, *grave, *notable;
    int64_t from_ns, to_ns;
    GArray *graves, *others; /* struct quote */
};

/* False: the line has no date and time. *ret_text is the rest of the line, and the caller frees it. */
static bool line_read(const struct quoting *quoting, const char *line, int64_t *ret_us, char **ret_text)
{
    g_autoptr(GMatchInfo) match = NULL;
    if (!g_regex_match(quoting->stamp, line, 0, &match))
        return false;
    g_auto(GStrv) parts = g_match_info_fetch_all(match);
    int numbers[6];
    for (int i = 0; i < 6; i++)
        numbers[i] = (int)g_ascii_strtoll(parts[i + 1], NULL, 10);
    g_autoptr(GDateTime) date =
        g_date_time_new_utc(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4], numbers[5]);
    if (date == NULL)
        return false;
    char micro[] = "000000";
    memcpy(micro, parts[7], strlen(parts[7]));
    *ret_us = g_date_time_to_unix(date) * G_USEC_PER_SEC + g_ascii_strtoll(micro, NULL, 10);
    *ret_text = g_strdup(parts[8]);
    return true;
}

static char *text_shortened(const char *text)
{
    bool is_long = g_utf8_strlen(text, -1) > QUOTE_CHARACTERS_MAX;
    g_autofree char *head = is_long ? g_utf8_substring(text, 0, QUOTE_CHARACTERS_MAX) : g_strdup(text);
    g_autofree char *shown = text_escaped(g_strchomp(head), "");
    return g_strconcat(shown, is_long ? "…" : "", NULL);
}

static void log_scan(struct quoting *quoting, uint32_t node, const char *log)
{
    g_auto(GStrv) lines = g_strsplit(log, "\n", -1);
    g_autofree char *rest = NULL;
    int64_t began_us, line_us;
    if (!g_str_has_prefix(log, REAL_LOG_BEGAN) || !line_read(quoting, lines[0], &began_us, &rest))
        return;
    for (char **line = lines + 1; *line != NULL; line++) {
        g_autofree char *text = NULL;
        if (!line_read(quoting, *line, &line_us, &text) || line_us - began_us < quoting->from_ns / NS_PER_US ||
            line_us - began_us > quoting->to_ns / NS_PER_US)
            continue;
        bool grave = g_regex_match(quoting->grave, text, 0, NULL);
        if (!grave && !g_regex_match(quoting->notable, text, 0, NULL))
            continue;
        struct quote quote = {(line_us - began_us) * NS_PER_US, node, text_shortened(text)};
        g_array_append_val(grave ? quoting->graves : quoting->others, quote);
    }
}

static gint quotes_compare(gconstpointer a, gconstpointer b)
{
    const struct quote *one = a, *other = b;
    return one->time_ns < other->time_ns ? -1 : one->time_ns > other->time_ns;
}

static void quote_clear(void *quote)
{
    g_free(((struct quote *)quote)->text);
}

static GArray *quotes_new(void)
{
    GArray *quotes = g_array_new(FALSE, FALSE, sizeof(struct quote));
    g_array_set_clear_func(quotes, quote_clear);
    return quotes;
}

/* Moves the earliest candidates until there are `most` quotes, and frees the others. Nodes repeat a line with other
 * numbers, and only the first one counts, unless it tells which data a node has. */
static void quotes_fill(GArray *quotes, GArray *candidates, guint most)
{
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GRegex) numbers = g_regex_new("\\b\\d+", 0, 0, NULL); /* those in names stay */
    g_array_sort(candidates, quotes_compare);
    for (guint i = 0; i < candidates->len && quotes->len < most; i++) {
        struct quote *quote = &g_array_index(candidates, struct quote, i);
        g_autofree char *form = g_regex_replace_literal(numbers, quote->text, -1, 0, "0", 0, NULL);
        bool of_data = g_regex_match_simple("restored|truncat", quote->text, G_REGEX_CASELESS, 0);
        if (!g_hash_table_add(seen, g_strdup_printf("%u %s", of_data ? quote->node : 0, form)))
            continue;
        g_array_append_val(quotes, *quote);
        quote->text = NULL;
    }
    g_array_unref(candidates);
}

GArray *real_history_quotes(const struct real_history *history, const struct world_shape *shape, int64_t from_ns,
                            int64_t to_ns)
{
    g_autoptr(GRegex) stamp = g_regex_new(STAMP, G_REGEX_OPTIMIZE, 0, NULL);
    g_autoptr(GRegex) grave = g_regex_new(GRAVE, G_REGEX_CASELESS, 0, NULL);
    g_autoptr(GRegex) notable = g_regex_new(NOTABLE, G_REGEX_CASELESS, 0, NULL);
    struct quoting quoting = {stamp, grave, notable, from_ns, to_ns, quotes_new(), quotes_new()};
    for (uint32_t node = 0; node < MIN(shape->node_count, history->logs->len); node++)
        if (history->logs->pdata[node] != NULL)
            log_scan(&quoting, node, history->logs->pdata[node]);
    GArray *quotes = quotes_new();
    quotes_fill(quotes, quoting.graves, GRAVE_QUOTES_MAX);
    quotes_fill(quotes, quoting.others, QUOTES_MAX);
    g_array_sort(quotes, quotes_compare);
    return quotes;
}
