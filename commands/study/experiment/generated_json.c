/* See generated_json.h. */
#include "commands/study/experiment/generated_json.h"

#include "analysis/result/json.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/value.h"

static void texts_json(struct json *json, const char *key, const struct tree_node *texts)
{
    json_open(json, key, '{');
    for (guint i = 0; i < tree_count(texts); i++)
        json_string(json, tree_name_at(texts, i), tree_value_at(texts, i)->text);
    json_close(json, '}');
}

static const char *longest_unit(const struct tree_node *units)
{
    const char *longest = NULL;
    for (int64_t i = 0, ns = 0, longest_ns = -1; i < tree_count(units); i++) {
        g_free(value_duration(tree_value_at(units, (guint)i)->text, &ns));
        longest = ns > longest_ns ? tree_value_at(units, (guint)i)->text : longest;
        longest_ns = MAX(longest_ns, ns);
    }
    return longest;
}

void generated_json(struct json *json, const struct scenario *base)
{
    const struct tree_node *generated = tree_get(base->source, "generated"), *sets = tree_get(generated, "fault-sets");
    if (generated == NULL)
        return;
    json_open(json, "generated", '{');
    texts_json(json, "designs", tree_get(generated, "designs"));
    texts_json(json, "unsupported", tree_get(generated, "unsupported"));
    if (tree_get(generated, "unsupported-by") != NULL)
        texts_json(json, "unsupported_by", tree_get(generated, "unsupported-by"));
    if (tree_count(sets) > 0) {
        json_string(json, "time_unit", longest_unit(sets));
        json_string(json, "leader", stored_tree_text(generated, "leader"));
    }
    if (tree_get(generated, "follower-leads") != NULL)
        json_string(json, "follower_leads", stored_tree_text(generated, "follower-leads"));
    if (tree_get(generated, "shortened-from") != NULL)
        json_string(json, "time_unit_full", stored_tree_text(generated, "shortened-from"));
    if (tree_get(generated, "lengthened") != NULL) {
        json_string(json, "time_unit_for", stored_tree_text(tree_get(generated, "lengthened"), "for"));
        texts_json(json, "time_unit_alone", tree_get(tree_get(generated, "lengthened"), "alone"));
    }
    json_close(json, '}');
}
