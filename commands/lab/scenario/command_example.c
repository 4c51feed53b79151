/* crashq example: lists and prints the shipped scenarios. An example's name is its path below scenarios/ without
 * ".yaml". The folder can be left out. */
#include <string.h>

#include "analysis/report/report.h"
#include "analysis/text/data_files.h"
#include "commands/cli/cli.h"
#include "commands/lab/scenario/examples.h"
#include "sim/scenario/broker_names.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/load.h"
#include "sim/scenario/suggestions/word_search.h"
#include "sim/scenario/yaml/stored_tree.h"

#define SUFFIX ".yaml"
#define FIRST_FOLDER "start-here/"
#define QUESTIONS_FOLDER "questions/"
#define RECORDINGS_FOLDER "fidelity/"
enum { SIMILAR_MAX = 5 };

struct example_options {
    GPtrArray *files;
    bool all;
};

/* `folder` is empty or ends with a slash. */
static void names_collect(const char *root, const char *folder, GPtrArray *names)
{
    g_autofree char *path = g_build_filename(root, folder, NULL);
    g_autoptr(GDir) directory = g_dir_open(path, 0, NULL);
    for (const char *entry; directory != NULL && (entry = g_dir_read_name(directory)) != NULL;) {
        g_autofree char *inner = g_strconcat(folder, entry, "/", NULL);
        if (g_str_has_suffix(entry, SUFFIX))
            g_ptr_array_add(names, g_strndup(inner, strlen(inner) - strlen(SUFFIX "/")));
        else
            names_collect(root, inner, names);
    }
}

static int name_rank(const char *name)
{
    return g_str_has_prefix(name, FIRST_FOLDER) ? 0 : strchr(name, '/') == NULL ? 1 : 2;
}

static int names_order(gconstpointer left, gconstpointer right)
{
    const char *a = *(const char *const *)left, *b = *(const char *const *)right;
    return name_rank(a) != name_rank(b) ? name_rank(a) - name_rank(b) : strcmp(a, b);
}

static const char *name_short(const char *name)
{
    const char *slash = strrchr(name, '/');
    return slash != NULL ? slash + 1 : name;
}

/* The first example with this name, with or without its folder. NULL: there is none. */
static const char *name_find(const GPtrArray *names, const char *wanted)
{
    for (guint i = 0; i < names->len; i++)
        if (g_str_equal(names->pdata[i], wanted) || g_str_equal(name_short(names->pdata[i]), wanted))
            return names->pdata[i];
    return NULL;
}

/* `folder` NULL: the starter scenarios and the questions. */
static bool name_is_listed(const char *name, const char *folder)
{
    if (folder != NULL)
        return g_str_has_prefix(name, folder);
    return name_rank(name) < 2 || g_str_has_prefix(name, QUESTIONS_FOLDER);
}

static GPtrArray *names_all(const char *root)
{
    GPtrArray *names = g_ptr_array_new_with_free_func(g_free);
    names_collect(root, "", names);
    g_ptr_array_sort(names, names_order);
    return names;
}

/* The name of the entry includes the title, as a comment for the shell. */
static void entry_add(GArray *entries, const char *root, const char *name)
{
    g_autofree char *file = g_strconcat(root, "/", name, SUFFIX, NULL);
    g_autoptr(GPtrArray) problems = NULL;
    bool unreadable = false;
    struct tree_node *tree = scenario_read_tree(file, NULL, NULL, &problems, &unreadable);
    if (tree == NULL)
        return;
    const char *title = stored_tree_text(tree, "name");
    struct search_entry entry = {g_strconcat(name, "  # ", title, NULL),
                                 .description = g_strdup(stored_tree_text(tree, "description")),
                                 .weight = name_is_listed(name, NULL) ? 1.2 : 1};
    g_array_append_val(entries, entry);
    tree_free(tree);
}

char *examples_search(const char *words, guint most)
{
    g_autofree char *root = shipped_path("scenarios");
    if (root == NULL)
        return NULL;
    g_autoptr(GPtrArray) names = names_all(root);
    g_autoptr(GArray) entries = search_entries_new();
    for (guint i = 0; i < names->len; i++)
        if (!g_str_has_prefix(names->pdata[i], RECORDINGS_FOLDER))
            entry_add(entries, root, names->pdata[i]);
    search_rank(entries, words);
    GString *lines = g_string_new(NULL);
    for (guint i = 0; i < MIN(entries->len, most); i++)
        if (g_array_index(entries, struct search_entry, i).has_all)
            g_string_append_printf(lines, "      crashq example %s\n",
                                   g_array_index(entries, struct search_entry, i).name);
    return g_string_free(lines, FALSE);
}

static int name_refuse(const GPtrArray *names, const char *written, const char *wanted)
{
    struct nearest nearest = {.text = name_short(wanted)};
    for (guint i = 0; i < names->len; i++)
        nearest_offer(&nearest, name_short(names->pdata[i]));
    g_autofree char *shown = g_strescape(written, NULL), *similar = examples_search(wanted, SIMILAR_MAX);
    if (nearest.best != NULL)
        cli_say(stderr, "crashq: there is no example '%s', did you mean '%s'?\n", shown, nearest.best);
    else
        cli_say(stderr, "crashq: there is no example '%s'; 'crashq example --all' lists them\n", shown);
    g_auto(GStrv) lines = g_strsplit(nearest.best == NULL && similar != NULL ? similar : "", "\n", -1);
    for (char **line = lines; *line != NULL && **line != '\0'; line++)
        cli_say(stderr, "%s\n", *line);
    return EXIT_USAGE;
}

static void folders_report(struct report *report, const GPtrArray *names)
{
    g_autoptr(GPtrArray) folders = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < names->len; i++) {
        g_autofree char *folder = g_strndup(names->pdata[i], strcspn(names->pdata[i], "/"));
        if (!name_is_listed(names->pdata[i], NULL) &&
            !g_ptr_array_find_with_equal_func(folders, folder, g_str_equal, NULL))
            g_ptr_array_add(folders, g_steal_pointer(&folder));
    }
    g_autofree char *list = names_words(folders, G_MAXUINT);
    report_add(report, BLOCK_TEXT, "'crashq example NAME' prints one, or lists one of the folders %s.", list);
}

/* The first screen leaves out a folder that the name does not need. */
static int examples_list(const char *root, const GPtrArray *names, const char *folder)
{
    int status = EXIT_HELD;
    struct report *report = report_new();
    struct page_table *table = report_table(report, "", "k:|t:");
    table->flush = table->whole = true; /* the completion reads the first word of each line */
    for (guint i = 0; i < names->len; i++) {
        const char *name = names->pdata[i];
        if (!name_is_listed(name, folder))
            continue;
        g_autofree char *file = g_strconcat(root, "/", name, SUFFIX, NULL);
        g_autoptr(GPtrArray) problems = NULL;
        bool unreadable = false;
        struct scenario *scenario = scenario_load(file, NULL, &problems, &unreadable);
        if (scenario == NULL) {
            cli_problems_print(problems);
            status = exit_worst(status, unreadable ? EXIT_IO : EXIT_USAGE);
            continue;
        }
        cell_add(table, folder == NULL && name_find(names, name_short(name)) == name ? name_short(name) : name);
        cell_add(table, scenario->name);
        scenario_free(scenario);
    }
    if (folder == NULL)
        folders_report(report, names);
    report_print(report);
    return status;
}

static gboolean recording_locate(const GMatchInfo *match, GString *text, gpointer folder)
{
    g_autofree char *relative = g_match_info_fetch(match, 0);
    g_autofree char *absolute = g_canonicalize_filename(relative, folder);
    g_autofree char *quoted = scenario_quoted(absolute);
    g_string_append(text, quoted);
    return FALSE;
}

/* Keeps the comments of the file. Recorded traffic gets its absolute path, so that the text runs in any directory. */
static int file_print(const char *file)
{
    g_autofree char *folder = g_path_get_dirname(file), *text = NULL, *located = NULL;
    g_autoptr(GRegex) recording = g_regex_new("(?<=arrivals: )[\\w./-]+\\.csv", G_REGEX_RAW, 0, NULL);
    g_autoptr(GError) error = NULL;
    if (g_file_get_contents(file, &text, NULL, &error))
        located = g_regex_replace_eval(recording, text, -1, 0, 0, recording_locate, folder, &error);
    if (located == NULL) {
        cli_say(stderr, "crashq: %s\n", error->message);
        return EXIT_IO;
    }
    cli_print(located);
    return EXIT_HELD;
}

static int example_print(const char *root, const char *name)
{
    g_autofree char *file = g_strconcat(root, "/", name, SUFFIX, NULL);
    return file_print(file);
}

static int example_show(const char *root, const GPtrArray *names, const char *written)
{
    g_autofree char *wanted = g_strdup(written + (g_str_has_prefix(written, "scenarios/") ? strlen("scenarios/") : 0));
    if (g_str_has_suffix(wanted, SUFFIX))
        wanted[strlen(wanted) - strlen(SUFFIX)] = '\0';
    const char *name = name_find(names, wanted);
    if (name != NULL)
        return example_print(root, name);
    g_autofree char *folder = g_strconcat(wanted, g_str_has_suffix(wanted, "/") ? "" : "/", NULL);
    for (guint i = 0; i < names->len; i++)
        if (name_is_listed(names->pdata[i], folder))
            return examples_list(root, names, folder);
    return name_refuse(names, written, wanted);
}

static int example_main(const void *parsed)
{
    const struct example_options *options = parsed;
    const GPtrArray *asked = options->files;
    if (asked->len > 1) {
        cli_say(stderr, "crashq: example takes one name; to save an example: crashq example NAME >FILE\n");
        return EXIT_USAGE;
    }
    const char *name = asked->len == 1 ? asked->pdata[0] : "";
    g_autofree char *other = broker_is_shipped(name)                ? g_strdup_printf(SHIPPED_RECIPE, name)
                             : g_str_equal(name, "standard-faults") ? g_strdup(SHIPPED_FAULTS)
                                                                    : NULL;
    g_autofree char *root = shipped_path(other != NULL ? other : "scenarios");
    if (root == NULL)
        return EXIT_IO;
    if (other != NULL)
        return file_print(root);
    g_autoptr(GPtrArray) names = names_all(root);
    if (asked->len == 0)
        return examples_list(root, names, options->all ? "" : NULL);
    return example_show(root, names, asked->pdata[0]);
}

static const char about[] =
    "Lists the starter scenarios and the scenarios that answer common questions. Pass a folder to list its\n"
    "scenarios, or a scenario's name (the folder is optional) to print it:\n"
    "\n"
    "  crashq example machine-dies >crash.yaml\n"
    "  crashq compare crash.yaml --runs 30\n"
    "\n"
    "The names redis, valkey, mosquitto, artemis and postgres print recipes for 'crashq test --broker FILE'.\n"
    "The name standard-faults prints the failures of 'crashq compare --faults standard'.";

#define OPTIONS struct example_options
static const struct option_row rows[] = {
    {ARGUMENTS("[NAME]", files)},
    {"all", NULL, "list every bundled scenario, including the recordings and the studies", FLAG(all)},
};

const struct command command_example = {
    .name = "example",
    .line = "list the bundled scenarios, or print one",
    .about = about,
    OPTION_TABLE(rows),
    .run = example_main,
};
