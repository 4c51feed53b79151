/* Loads the section `program` of a scenario, which describes a real client program under test. `ledger` has regular
 * expressions for the lines in which the program reports its wanted and finished work. `may-lose` names the queues that
 * may lose messages; the program can declare these itself, so their names are not checked. */
#include "sim/scenario/loading.h"

static void pattern_check(struct loading *loading, const struct tree_node *word, const struct tree_node *value)
{
    if (!g_strv_contains((const char *const[]){"want", "refused", "done", "once", NULL}, word->text)) {
        problem_add(&loading->problems, word->at, "a ledger has the lines want, refused, done and once, but no '%s'",
                    word->text);
        return;
    }
    const char *text = bind_text(loading, value, word->text);
    g_autoptr(GError) error = NULL;
    g_autoptr(GRegex) regex = text != NULL ? g_regex_new(text, G_REGEX_RAW, 0, &error) : NULL;
    if (error != NULL)
        problem_add(&loading->problems, value->at, "the pattern of '%s' is no regular expression: %s", word->text,
                    error->message);
    else if (regex != NULL && g_regex_get_capture_count(regex) == 0)
        problem_add(&loading->problems, value->at, "the pattern of '%s' needs a group for the id, as in 'got (\\S+)'",
                    word->text);
}

static void patterns_check(struct loading *loading, const struct tree_node *ledger)
{
    if (ledger == NULL || tree_null(ledger) || !bind_is_map(loading, ledger, "ledger"))
        return;
    for (guint i = 0; i < ledger->items->len; i += 2)
        pattern_check(loading, ledger->items->pdata[i], ledger->items->pdata[i + 1]);
}

void load_program(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *program = tree_get(root, "program");
    if (program == NULL || program->kind != TREE_MAP)
        return;
    patterns_check(loading, tree_get(program, "ledger"));
    const struct tree_node *names = tree_get(program, "may-lose");
    if (names == NULL)
        return;
    bool listed = names->kind == TREE_LIST;
    guint count = listed ? names->items->len : 1, kept = 0;
    char **patterns = loading->scenario->program.may_lose = g_new0(char *, count + 1);
    for (guint i = 0; i < count; i++) {
        const char *text = bind_text(loading, listed ? names->items->pdata[i] : names, "may-lose");
        if (text != NULL)
            patterns[kept++] = g_strdup(text);
    }
}
