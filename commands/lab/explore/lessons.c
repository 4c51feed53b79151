/* Loads the tutorial lessons of the web page of `crashq explore`. Each is a scenario in scenarios/lessons: its name
 * asks a question, the user injects its faults with a click, and its description gives the answer. Its expectations
 * test that answer. The page also offers the scenarios in scenarios/questions, which keep their faults. */
#include "commands/lab/explore/internal.h"

#include "analysis/text/data_files.h"
#include "sim/scenario/stored_tree.h"

static const struct lesson {
    const char *name, *title, *click;
} lessons[] = {
    {"active-or-passive", "Active or passive", "Kill n1"},
    {"confirm-lies", "A confirm can lie", "Cut power to n1"},
    {"split-brain", "Split brain", "Split the network"},
    {"short-heartbeat", "Short heartbeat", "Pause n1 for a second"},
    {"slow-consumer", "Slow consumer", "Slow down worker.1"},
    {"retry-storm", "Retry storm", "Slow down the database"},
};

bool lesson_exists(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(lessons); i++)
        if (g_str_equal(lessons[i].name, name))
            return true;
    return false;
}

/* NULL: there is no such lesson. */
static char *lesson_text(const char *name)
{
    g_autofree char *file = g_strconcat("scenarios/lessons/", name, ".yaml", NULL);
    g_autofree char *path = lesson_exists(name) ? shipped_path(file) : NULL;
    char *text = NULL;
    if (path != NULL)
        g_file_get_contents(path, &text, NULL, NULL);
    return text;
}

struct tree_node *lesson_tree(const char *name)
{
    g_autofree char *text = lesson_text(name);
    return text != NULL ? yaml_map_read(text, NULL) : NULL;
}

char *lesson_start(const char *name)
{
    g_autofree char *text = lesson_text(name);
    struct tree_node *whole = text != NULL ? yaml_map_read(text, NULL) : NULL;
    if (whole == NULL)
        return NULL;
    struct tree_node *start = tree_copy(whole), *variant;
    tree_remove(start, "faults");
    for (guint i = 0; (variant = tree_entry(start, "variants", i)) != NULL; i++)
        tree_remove(variant, "expect");
    char *rewritten = yaml_rewritten(text, whole, start);
    tree_free(start);
    tree_free(whole);
    return rewritten;
}

void lessons_write(struct json *json)
{
    json_open(json, "lessons", '[');
    for (size_t i = 0; i < G_N_ELEMENTS(lessons); i++) {
        g_autofree char *start = lesson_start(lessons[i].name);
        json_open(json, NULL, '{');
        json_string(json, "name", lessons[i].name);
        json_string(json, "title", lessons[i].title);
        json_string(json, "click", lessons[i].click);
        json_string(json, "text", start);
        json_close(json, '}');
    }
    json_close(json, ']');
}

void questions_write(struct json *json)
{
    g_autofree char *folder = shipped_path("scenarios/questions");
    g_autoptr(GDir) directory = folder != NULL ? g_dir_open(folder, 0, NULL) : NULL;
    json_open(json, "questions", '{'); /* by file name, because a directory has no order */
    for (const char *entry; directory != NULL && (entry = g_dir_read_name(directory)) != NULL;) {
        g_autofree char *path = g_build_filename(folder, entry, NULL), *text = NULL;
        if (!g_str_has_suffix(entry, ".yaml") || !g_file_get_contents(path, &text, NULL, NULL))
            continue;
        struct tree_node *tree = yaml_map_read(text, NULL);
        json_open(json, entry, '{');
        json_string(json, "question", stored_tree_text(tree, "name"));
        json_string(json, "profile", stored_tree_text(tree, "profile"));
        json_string(json, "text", text);
        json_close(json, '}');
        tree_free(tree);
    }
    json_close(json, '}');
}
