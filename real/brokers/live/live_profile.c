/* Chooses the simulator's settings (the profile) that match the installed broker version. `crashq live` uses them to
 * predict its measurement. */
#include "real/brokers/live/live.h"

#include "sim/scenario/load.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/yaml/tree.h"

bool live_profile_choose(const struct scenario *scenario, const char *title, const char *version,
                         struct scenario **ret_changed)
{
    const struct profile *profile = profile_of_version(title, version);
    const struct tree_node *written = tree_get(scenario->tree, "profile");
    if (profile == NULL || profile == scenario->profile)
        return true;
    if (written != NULL) {
        cli_say(stderr, "crashq: note: the scenario has 'profile: %s'. To predict %s %s, add --set profile=%s\n",
                written->text, title, version, profile->name);
        return true;
    }
    g_autofree char *set = g_strconcat("profile=", profile->name, NULL);
    g_autoptr(GPtrArray) problems = NULL;
    *ret_changed = scenario_load_changed(scenario, set, &problems);
    for (guint i = 0; *ret_changed == NULL && i < problems->len; i++)
        cli_say(stderr, "%s: with 'profile: %s': %s\n", scenario->file, profile->name,
                ((const struct scenario_problem *)problems->pdata[i])->message);
    return *ret_changed != NULL;
}
