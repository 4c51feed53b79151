/* The table of scale_rules.c covers every key that a scaled scenario can contain, and its default. */
#include "sim/scenario/keys/scale_rules.h"
#include "tests/sim/scenario/loaded.h"

static void rules_demand(const struct key *table, enum key_place place, GString *missing)
{
    for (const struct key *key = table; key->name != NULL; key++) {
        const struct scale_rule *rule = key->place == place ? scale_rule_find(place, key->name) : NULL;
        if (key->place == place && rule == NULL)
            g_string_append_printf(missing, "%s: %s; ", key_place_name(place), key->name);
        bool changes = rule != NULL && rule->action != SCALE_KEEP && rule->action != SCALE_KEEP_ALL;
        bool has_hidden_default = key->fallback == NULL && strstr(key->line, "(default: ") != NULL;
        if (changes && has_hidden_default && rule->unset == SCALE_DEFAULT_UNDECIDED)
            g_string_append_printf(missing, "%s: the default of %s; ", key_place_name(place), key->name);
        if (rule != NULL && key->inner != IN_SCENARIO && (rule->action == SCALE_KEEP || rule->conditions != 0))
            rules_demand(keys_of(key->inner), key->inner, missing);
    }
}

static void every_key_states_how_it_scales(G_GNUC_UNUSED void **state)
{
    g_autoptr(GString) missing = g_string_new(NULL);
    rules_demand(keys, IN_SCENARIO, missing);
    for (size_t i = 0; fault_kinds[i] != NULL; i++)
        rules_demand(fault_kinds[i]->keys, IN_FAULT, missing);
    assert_string_equal(missing->str, "");
}

static void a_part_of_a_name_has_no_rule(G_GNUC_UNUSED void **state)
{
    assert_non_null(scale_rule_find(IN_QUEUE, "max-length"));
    assert_null(scale_rule_find(IN_QUEUE, "max"));
    assert_null(scale_rule_find(IN_QUEUE, "length"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_key_states_how_it_scales),
        cmocka_unit_test(a_part_of_a_name_has_no_rule),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
