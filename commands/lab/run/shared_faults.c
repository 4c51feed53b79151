/* Writes the faults that all variants share into result.json. */
#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "commands/lab/run/internal.h"
#include "sim/scenario/keys.h"
#include "sim/scenario/stored_tree.h"
#include "sim/scenario/yaml_tree.h"

/* "kill leader" for each fault. */
static GStrv faults_words(const struct scenario *scenario)
{
    const struct tree_node *faults = tree_get(scenario->tree, "faults");
    GStrv words = g_new0(char *, scenario->fault_count + 1);
    for (guint i = 0; faults != NULL && faults->kind == TREE_LIST && i < MIN(faults->items->len, scenario->fault_count);
         i++) {
        const char *action = scenario->faults[i].kind->keys[0].name;
        const struct tree_node *target = stored_tree_member(faults->items->pdata[i], action);
        g_autofree char *text = target != NULL ? tree_inline(target) : NULL;
        words[i] = g_strjoin(" ", action, text, NULL);
    }
    return words;
}

void shared_faults_json(struct json *json, const GPtrArray *variants)
{
    g_auto(GStrv) first = faults_words(variants->pdata[0]);
    for (guint i = 1; i < variants->len; i++) {
        g_auto(GStrv) own = faults_words(variants->pdata[i]);
        if (!g_strv_equal((const char *const *)first, (const char *const *)own))
            return;
    }
    json_open(json, "shared_faults", '[');
    for (char **fault = first; *fault != NULL; fault++)
        json_string(json, NULL, *fault);
    json_close(json, ']');
}
