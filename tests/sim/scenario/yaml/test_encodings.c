/* text_decode() must agree with iconv on UTF-16, for valid and for damaged text, and must reject what is not text. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
/* cmocka.h requires the headers above */
#include <cmocka.h>

#include "sim/scenario/yaml/text_file.h"

#define MARK "\xef\xbb\xbf"

static char *random_file(GRand *random, const char *encoding, gsize *ret_length)
{
    g_autoptr(GString) text = g_string_new(MARK "ab");
    for (int count = g_rand_int_range(random, 1, 20); count > 0; count--) {
        gunichar character = (gunichar)g_rand_int_range(random, 0, 1 << g_rand_int_range(random, 1, 22));
        g_string_append_unichar(text, g_unichar_validate(character) && character != 0 ? character : 0x10ffff);
    }
    return g_convert(text->str, (gssize)text->len, encoding, "UTF-8", NULL, ret_length, NULL);
}

static void random_files_are_decoded_as_iconv_decodes_them(G_GNUC_UNUSED void **state)
{
    static const char *const encodings[] = {"UTF-16LE", "UTF-16BE"};
    enum { FILES = 4000 };
    g_autoptr(GRand) random = g_rand_new_with_seed(1);
    guint rejected = 0;
    for (guint i = 0; i < FILES; i++) {
        const char *encoding = encodings[i % G_N_ELEMENTS(encodings)];
        gsize length, expected_length, decoded_length;
        g_autofree char *file = random_file(random, encoding, &length);
        if (i % 3 == 1) /* often makes a lone surrogate */
            file[g_rand_int_range(random, 4, (int)length)] = (char)g_rand_int_range(random, 0xd7, 0xe1);
        if (i % 3 == 2)
            length -= (gsize)g_rand_int_range(random, 1, 4);
        g_autofree char *expected = g_convert(file, (gssize)length, "UTF-8", encoding, NULL, &expected_length, NULL);
        g_autofree char *decoded = text_decode(file, length, &decoded_length, NULL);
        assert_int_equal(decoded == NULL, expected == NULL);
        if (expected == NULL) {
            rejected++;
            continue;
        }
        assert_int_equal(decoded_length, expected_length - strlen(MARK));
        assert_memory_equal(decoded, expected + strlen(MARK), decoded_length);
    }
    assert_in_range(rejected, FILES / 4, FILES * 2 / 3);
}

static void assert_rejected(const char *bytes, gsize length)
{
    g_autoptr(GError) error = NULL;
    assert_null(text_decode(bytes, length, NULL, &error));
    assert_non_null(strstr(error->message, "not UTF-8 text"));
}

#define ASSERT_REJECTED(literal) assert_rejected(literal, sizeof(literal) - 1)

static void a_zero_character_never_cuts_a_file_short(G_GNUC_UNUSED void **state)
{
    ASSERT_REJECTED("a\0b");
    ASSERT_REJECTED("\xff\xfex\0\0\0y\0");
    ASSERT_REJECTED("\xfe\xff\0x\0\0");
}

static void other_encodings_and_binary_files_are_rejected(G_GNUC_UNUSED void **state)
{
    ASSERT_REJECTED("\xff\xfe\0\0x\0\0\0");          /* UTF-32LE */
    ASSERT_REJECTED("\0\0\xfe\xff\0\0\0x");          /* UTF-32BE */
    ASSERT_REJECTED("x\0y\0");                       /* UTF-16 without a byte order mark */
    ASSERT_REJECTED("\x1f\x8b\x08\0\0\0\0\0\0\x03"); /* gzip */
    ASSERT_REJECTED("PK\3\4\x14\0");                 /* zip, and so a workbook */
}

static void a_byte_order_mark_alone_is_an_empty_text(G_GNUC_UNUSED void **state)
{
    static const char *const marks[] = {MARK, "\xff\xfe", "\xfe\xff"};
    for (size_t i = 0; i < G_N_ELEMENTS(marks); i++) {
        g_autofree char *text = text_decode(marks[i], strlen(marks[i]), NULL, NULL);
        assert_string_equal(text, "");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(random_files_are_decoded_as_iconv_decodes_them),
        cmocka_unit_test(a_zero_character_never_cuts_a_file_short),
        cmocka_unit_test(other_encodings_and_binary_files_are_rejected),
        cmocka_unit_test(a_byte_order_mark_alone_is_an_empty_text),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
