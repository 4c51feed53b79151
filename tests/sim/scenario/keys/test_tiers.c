/* The tier of each key is true: newcomers need the basic keys, and profiles set theirs. */
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "tests/sim/scenario/loaded.h"

/* Adds the keys on a path of a profile, such as "detector.1.kind". */
static void path_add(GPtrArray *found, enum key_place place, const char *path)
{
    g_auto(GStrv) names = g_strsplit(path, ".", -1);
    for (char **name = names; *name != NULL; name++) {
        if (g_ascii_isdigit(**name))
            continue;
        const struct key *key = key_find(place, *name);
        assert_non_null(key);
        g_ptr_array_add(found, (gpointer)key);
        place = key->inner;
    }
}

static void profile_add(GPtrArray *found, const struct profile *profile)
{
    static const unsigned scopes[KEY_PLACES] = {
        [IN_CLUSTER] = FOR_CLUSTER | FOR_PASSIVE_CLUSTER | FOR_OTHER_CLUSTER,
        [IN_QUEUE] = FOR_QUEUES | FOR_REPLICATION,
        [IN_PRODUCER] = FOR_PRODUCERS | FOR_CLIENT,
        [IN_CONSUMER] = FOR_CONSUMERS | FOR_AUTO_COMMIT | FOR_CLIENT,
    };
    for (const struct profile_row *row = profile->rows; row->path != NULL; row++)
        for (enum key_place place = 0; place < KEY_PLACES; place++)
            if ((row->scope & scopes[place]) != 0 && profile_has_row(profile, row))
                path_add(found, place, row->path);
}

static void a_profile_sets_each_key_of_its_tier(void **state)
{
    (void)state;
    g_autoptr(GPtrArray) set = g_ptr_array_new();
    for (size_t i = 0; broker_profiles[i] != NULL; i++)
        profile_add(set, broker_profiles[i]);
    for (size_t i = 0; client_profiles[i] != NULL; i++)
        profile_add(set, client_profiles[i]);
    unsigned count = 0;
    for (const struct key *key = keys; key->name != NULL; key++) {
        count += key->tier == TIER_PROFILED;
        if (key->tier == TIER_PROFILED && !g_ptr_array_find(set, key, NULL))
            fail_msg("no profile sets '%s' of %s", key->name, key_place_name(key->place));
    }
    assert_true(count > 0);
}

static void basic_keys_demand(const struct tree_node *map, enum key_place place)
{
    for (guint i = 0; i < map->items->len; i += 2) {
        const struct tree_node *name = map->items->pdata[i], *value = map->items->pdata[i + 1];
        const struct key *key = key_find(place, name->text);
        assert_non_null(key);
        if (key->tier != TIER_BASIC)
            fail_msg("'%s' of %s is not basic", key->name, key_place_name(place));
        if (key->shape == KEY_MAP)
            basic_keys_demand(value, key->inner);
        guint step = key->shape == KEY_NAMED ? 2 : 1;
        if ((key->shape == KEY_NAMED || key->shape == KEY_LIST) && key->inner != IN_EXPECT)
            for (guint entry = step - 1; entry < value->items->len; entry += step)
                basic_keys_demand(value->items->pdata[entry], key->inner);
    }
}

static void file_demand(const char *path)
{
    g_autofree char *text = NULL;
    gsize length;
    assert_true(g_file_get_contents(path, &text, &length, NULL));
    struct problems problems;
    problems_init(&problems, path);
    struct tree_node *root = tree_read(text, length, (struct place){0, 1, 1}, &problems);
    assert_non_null(root);
    basic_keys_demand(root, IN_SCENARIO);
    tree_free(root);
    problems_clear(&problems);
}

static void the_first_scenarios_need_only_basic_keys(void **state)
{
    (void)state;
    file_demand("scenarios/one-node.yaml");
    g_autoptr(GDir) folder = g_dir_open("scenarios/start-here", 0, NULL);
    assert_non_null(folder);
    for (const char *name; (name = g_dir_read_name(folder)) != NULL;) {
        g_autofree char *path = g_build_filename("scenarios/start-here", name, NULL);
        if (g_str_has_suffix(name, ".yaml"))
            file_demand(path);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_profile_sets_each_key_of_its_tier),
        cmocka_unit_test(the_first_scenarios_need_only_basic_keys),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
