/* The reader of JSON files that crashq wrote. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "analysis/result/result.h"

static struct json_object *parsed(const char *text)
{
    g_autofree char *problem = NULL;
    struct json_object *tree = stored_json_parse(text, &problem);
    assert_true((tree == NULL) == (problem != NULL));
    return tree;
}

static void a_path_leads_through_keys_that_can_have_dots(void **state)
{
    (void)state;
    struct json_object *tree = parsed("{\"a\": {\"b.c\": 1.5, \"d\": null}, \"e\": [{\"f\": true}, {\"f\": false}]}");
    assert_float_equal(field_number(tree, "a.b.c"), 1.5, 0);
    assert_string_equal(field_text(field_item(tree, "e", 1), "f"), "false");
    assert_null(field_item(tree, "e", 2));
    assert_true(isnan(field_number(tree, "a.d")));
    assert_null(field_text_or_null(tree, "a.d"));
    assert_null(field_text_or_null(tree, "a"));
    stored_json_free(tree);
}

static void whole_numbers_are_exact_and_within_their_limits(void **state)
{
    (void)state;
    struct json_object *tree = parsed("{\"seed\": 18446744073709551614, \"half\": 1.5, \"minus\": -1}");
    guint64 number = 0;
    assert_true(field_whole(tree, "seed", 0, G_MAXUINT64, &number));
    assert_int_equal(number, G_MAXUINT64 - 1);
    assert_false(field_whole(tree, "seed", 0, G_MAXUINT64 - 2, &number));
    assert_false(field_whole(tree, "half", 0, 9, &number));
    assert_false(field_whole(tree, "minus", 0, G_MAXUINT64, &number));
    assert_false(field_whole(tree, "missing", 0, 9, &number));
    stored_json_free(tree);
}

static void null_is_a_file_without_fields(void **state)
{
    (void)state;
    struct json_object *tree = parsed("null\n");
    assert_non_null(tree);
    assert_null(field(tree, "scenario"));
    stored_json_free(tree);
}

static void strings_are_read_without_their_escapes(void **state)
{
    (void)state;
    struct json_object *tree = parsed("{\"name\": \"gr\u00f6\u00dfer \\\"x\\\" \\\\ \\u0009\\n.\"}");
    assert_non_null(tree);
    assert_string_equal(field_text(tree, "name"), "gr\u00f6\u00dfer \"x\" \\ \t\n.");
    stored_json_free(tree);
}

static void incomplete_texts_are_refused(void **state)
{
    (void)state;
    static const char *const texts[] = {"",      "{",      "{\"a\"", "{\"a\": ", "{\"a\": \"b", "{\"a\": \"\\",
                                        "[1, 2", "{a: 1}", "[1 2]",  "{} {}"};
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++)
        assert_null(parsed(texts[i]));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_path_leads_through_keys_that_can_have_dots),
        cmocka_unit_test(whole_numbers_are_exact_and_within_their_limits),
        cmocka_unit_test(null_is_a_file_without_fields),
        cmocka_unit_test(strings_are_read_without_their_escapes),
        cmocka_unit_test(incomplete_texts_are_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
