/* program: the queues that may lose messages. The program can declare them itself, so their names are not checked. */
#include "sim/scenario/loading.h"

void load_program(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *program = tree_get(root, "program");
    const struct tree_node *names = program != NULL && program->kind == TREE_MAP ? tree_get(program, "may-lose") : NULL;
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
