/* Annotates each value of a scenario with its origin, for the option `--explain`. The origin is a line of the file, the
 * command line, a default, or a profile: the defaults of a real broker or client library. */
#include "sim/scenario/load.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/yaml/path_patterns.h"
#include "sim/scenario/yaml/yaml_tree.h"

static char *origin_text(const struct tree_node *value)
{
    if (value->supplied)
        return g_strdup_printf(
            "%s %s: %s", profile_find(client_profiles, value->profile->name) == value->profile ? "client" : "profile",
            value->profile->name, value->row->source);
    if (value->at.line == 0)
        return g_strdup("default");
    g_autofree char *place =
        value->at.source > 0 ? g_strdup("command line") : g_strdup_printf("line %u", value->at.line);
    g_autofree char *written = tree_inline(value);
    if (value->row && !g_str_equal(written, value->row->value))
        return g_strdup_printf("%s; %s has %s", place, value->profile->name, value->row->value);
    return g_steal_pointer(&place);
}

/* Whether `vary` chooses other rows of the profiles. */
static bool rows_vary(const struct scenario *scenario)
{
    for (uint32_t i = 0; scenario->point_count > 0 && i < scenario->points[0]->varied_count; i++)
        if (path_list_matches(scenario->points[0]->varied[i].path, "profile *.*.client|replication|kind *.*.*.kind"))
            return scenario->any_has_profile;
    return false;
}

/* explain_fill() and the command have replaced these values, and their places with them. */
static void place_restore(struct tree_node *tree, const struct tree_node *source, const char *key)
{
    struct tree_node *value = tree_get(tree, key);
    const struct tree_node *written = tree_get(source, key);
    if (written->at.source > 0 || written->at.line != source->at.line || written->at.column != source->at.column)
        value->at = written->at;
}

char *scenario_explain_origins(const struct scenario *scenario, uint64_t seed)
{
    if (rows_vary(scenario)) {
        g_autofree char *source = scenario_source(scenario, seed);
        return g_strconcat("# Each combination of 'vary' has other defaults. To see them, choose one with --set.\n",
                           source, NULL);
    }
    g_autofree char *plain = scenario_explain(scenario, seed);
    if (!scenario->has_profile)
        return g_steal_pointer(&plain);
    place_restore(scenario->tree, scenario->source, "name");
    place_restore(scenario->tree, scenario->source, "seed");
    if (seed != scenario->seed)
        tree_get(scenario->tree, "seed")->at = (struct place){.source = 1, .line = 1};
    return tree_yaml_commented(scenario->tree, origin_text);
}
