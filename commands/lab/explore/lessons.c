/* Loads the tutorial lessons of the web page of `crashq explore`. Each is a scenario in scenarios/lessons: its name
 * asks a question, the user injects its faults with a click, and its description gives the answer. Its expectations
 * test that answer. The page also offers the scenarios in scenarios/questions, which keep their faults. */
#include "commands/lab/explore/internal.h"

#include "analysis/text/data_files.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/yaml_tree.h"

static const struct lesson {
    const char *name, *title, *click;
} lessons[] = {
    {"active-or-passive", "Active or passive", "Kill n1"},
    {"confirm-lies", "A confirm can lie", "Cut power to n1"},
    {"split-brain", "Split brain", "Split the network"},
    {"short-heartbeat", "Short heartbeat", "Pause n1 for a second"},
    {"slow-consumer", "Slow consumer", "Slow down worker.1"},
    {"retry-storm", "Retry storm", "Slow down the database"},
    {"lost-site", "A lost site", "Destroy zone east"},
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

/* Leaves what is there before the reader's click. */
static void answer_remove(struct tree_node *lesson)
{
    struct tree_node *variant;
    tree_remove(lesson, "faults");
    for (guint i = 0; (variant = tree_entry(lesson, "variants", i)) != NULL; i++)
        tree_remove(variant, "expect");
}

char *lesson_start(const char *name)
{
    g_autofree char *text = lesson_text(name);
    struct tree_node *whole = text != NULL ? yaml_map_read(text, NULL) : NULL;
    if (whole == NULL)
        return NULL;
    struct tree_node *start = tree_copy(whole);
    answer_remove(start);
    char *rewritten = yaml_rewritten(text, whole, start);
    tree_free(start);
    tree_free(whole);
    return rewritten;
}

/* A click on the picture gives a fault another name than the lesson does. The caller frees the text. */
static char *unnamed_faults(struct tree_node *root)
{
    const struct tree_node *faults = tree_get(root, "faults");
    if (faults == NULL || faults->kind != TREE_LIST)
        return g_strdup("");
    for (guint i = 0; i < faults->items->len; i++)
        if (tree_count(faults->items->pdata[i]) > 0)
            tree_remove(faults->items->pdata[i], "name");
    return tree_inline(faults);
}

/* Changes both trees. */
static enum lesson_match trees_match(struct tree_node *own, struct tree_node *lesson)
{
    g_autofree char *own_faults = unnamed_faults(own), *lesson_faults = unnamed_faults(lesson);
    if (!g_str_equal(own_faults, lesson_faults))
        return LESSON_OTHER_FAULTS;
    answer_remove(own);
    answer_remove(lesson);
    g_autofree char *own_rest = tree_inline(own), *lesson_rest = tree_inline(lesson);
    return g_str_equal(own_rest, lesson_rest) ? LESSON_SAME : LESSON_OTHER_SETTINGS;
}

/* The description identifies a lesson also in a shared link or a downloaded file. */
const char *lesson_compare(const char *text, enum lesson_match *ret_match)
{
    struct tree_node *own = yaml_map_read(text, NULL);
    const char *found = NULL;
    for (size_t i = 0; i < G_N_ELEMENTS(lessons) && own != NULL && found == NULL; i++) {
        struct tree_node *lesson = lesson_tree(lessons[i].name);
        if (lesson != NULL &&
            g_str_equal(stored_tree_text(own, "description"), stored_tree_text(lesson, "description"))) {
            found = lessons[i].name;
            *ret_match = trees_match(own, lesson);
        }
        g_clear_pointer(&lesson, tree_free);
    }
    g_clear_pointer(&own, tree_free);
    return found;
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
