/* The reader of JSON files that crashq wrote. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include <math.h>

#include "analysis/result/stored_json.h"

static GHashTable *json_values(const char *text)
{
    g_autofree char *problem = NULL;
    GHashTable *values = stored_json_parse(text, &problem);
    assert_true((values == NULL) == (problem != NULL));
    return values;
}

static void each_value_has_the_path_of_its_keys_and_list_entries(void **state)
{
    (void)state;
    GHashTable *values =
        json_values("{\"a\": {\"b.c\": 1.5, \"d\": null}, \"e\": [{\"f\": true}, {\"f\": false}], \"g\": []}");
    assert_non_null(values);
    assert_int_equal(g_hash_table_size(values), 3);
    assert_float_equal(json_number_at(values, "a.b.c"), 1.5, 0);
    assert_string_equal(json_value_at(values, "e.%d.f", 1), "false");
    assert_true(isnan(json_number_at(values, "a.d")));
    g_hash_table_unref(values);
}

static void strings_are_read_without_their_escapes(void **state)
{
    (void)state;
    GHashTable *values = json_values("{\"name\": \"gr\u00f6\u00dfer \\\"x\\\" \\\\ \\u0009\\n.\"}");
    assert_non_null(values);
    assert_string_equal(json_value_at(values, "name"), "gr\u00f6\u00dfer \"x\" \\ \t\n.");
    g_hash_table_unref(values);
}

static void incomplete_texts_are_refused(void **state)
{
    (void)state;
    static const char *const texts[] = {"",      "{",      "{\"a\"", "{\"a\": ", "{\"a\": \"b", "{\"a\": \"\\",
                                        "[1, 2", "{a: 1}", "[1 2]",  "{} {}"};
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++)
        assert_null(json_values(texts[i]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_value_has_the_path_of_its_keys_and_list_entries),
        cmocka_unit_test(strings_are_read_without_their_escapes),
        cmocka_unit_test(incomplete_texts_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
