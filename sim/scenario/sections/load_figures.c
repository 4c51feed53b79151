/* Validates the section `figures` of a scenario, which has the user's texts for charts, such as labels. A run does not
 * use them: a chart reads them later from the scenario in the result folder (analysis/figure/label_texts.c). */
#include "sim/scenario/loading.h"

void load_figures(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *figures = tree_get(root, "figures");
    for (guint i = 0; figures != NULL && figures->kind == TREE_MAP && i < figures->items->len; i += 2) {
        const struct tree_node *key = figures->items->pdata[i], *value = figures->items->pdata[i + 1];
        if (!g_str_equal(key->text, "labels")) {
            if (key_find(IN_FIGURES, key->text) != NULL)
                bind_text(loading, value, key->text);
        } else if (bind_is_map(loading, value, key->text)) {
            for (guint at = 0; at < value->items->len; at += 2)
                bind_text(loading, value->items->pdata[at + 1],
                          ((const struct tree_node *)value->items->pdata[at])->text);
        }
    }
}
