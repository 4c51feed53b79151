/* The first stage of loading a scenario: it decodes the file, parses its YAML into a tree, applies the overrides of
 * --set, and escapes control characters. */
#include "sim/scenario/source.h"

#include <string.h>

#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/spellings/letter_case.h"
#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/variants/scale.h"
#include "sim/scenario/version.h"
#include "sim/scenario/yaml/paste_repair.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/typing_repair.h"

/* Reports print names as they are loaded. A refusal would lock users out of stored results with such names. Routing
 * keys keep their bytes, which decide where messages go. `key` is the key or the path above the node. */
static void controls_escape(struct tree_node *node, const char *key)
{
    if (node->kind == TREE_TEXT && !g_str_has_suffix(key, "routing-key") && !g_str_has_suffix(key, "routing_key")) {
        g_autofree char *written = node->text;
        bool has_lines = g_strv_contains((const char *const[]){"description", "config", "broker.config", NULL}, key);
        node->text = text_escaped(written, has_lines ? "\n\t" : "");
    }
    for (guint i = 0; node->kind == TREE_LIST && i < node->items->len; i++)
        controls_escape(node->items->pdata[i], key);
    for (guint i = 0; node->kind == TREE_MAP && i < node->items->len; i += 2)
        controls_escape(node->items->pdata[i + 1], ((const struct tree_node *)node->items->pdata[i])->text);
}

void source_escape(struct tree_node *root)
{
    controls_escape(root, "");
}

struct tree_node *source_read(const char *bytes, gsize length, const char *const *sets, struct problems *problems)
{
    return source_read_scoped(bytes, length, sets, NULL, NULL, problems);
}

struct tree_node *source_read_scoped(const char *bytes, gsize length, const char *const *sets, set_scope *scope,
                                     void *context, struct problems *problems)
{
    struct place start = {0, 1, 1};
    g_autoptr(GError) error = NULL;
    g_autofree char *text = text_decode(bytes, length, &length, &error);
    if (!text) {
        problem_add(problems, start, "%s", error->message);
        return NULL;
    }
    pasted_fence_blank(text);
    struct tree_node *root = typed_read(text, length, problems);
    fault_sets_normalize(root);
    if (root)
        case_fold_scenario(root, problems);
    guint64 format = format_take(root, text, problems);
    if (format > CRASHQ_FORMAT)
        g_clear_pointer(&root, tree_free);
    if (!root && !problems_any(problems))
        problem_add(problems, start, "the file is empty: a scenario needs at least queues and producers");
    if (!root || root->kind != TREE_MAP)
        return root;
    if (tree_get(root, "scheduler") && tree_get(root, "scenario")) {
        problem_add(problems, start, "this file is a reproducer, not a scenario: give it to 'crashq replay'");
        tree_free(root);
        return NULL;
    }
    format_translate_file(root, problems);
    uint32_t factor = scale_factor(root);
    for (uint32_t i = 0; sets && sets[i]; i++)
        if (g_str_has_prefix(sets[i], SCENARIO_VARY))
            vary_lay(root, sets[i] + strlen(SCENARIO_VARY), i + 1, problems);
        else if (!scope || !scope(context, root, i))
            set_lay(root, sets[i], i + 1, problems);
    fault_sets_normalize(root);
    fault_sets_override(tree_get(root, "fault-sets"), sets);
    const struct tree_node *scale = tree_get(root, "scale");
    if (factor > 1 && scale && scale->kind == TREE_TEXT && !g_str_equal(scale->text, "1"))
        problem_add(problems, scale->at, "this scenario is already scaled by %u: scale the full one instead", factor);
    if (sets && sets[0])
        format_translate_changes(root, problems);
    if (format <= FORMAT_NARROW)
        format_translate_expect(root, problems);
    format_translate_rates(root, problems);
    source_escape(root);
    return root;
}
