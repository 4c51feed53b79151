/* The parts of an address behind its key: headers, further keys, and queues to leave out. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "models/broker/routing/exchange.h"

enum { BYTES = 1 << 16, QUEUES = 8 };
enum { HEADERS, TOPIC, DIRECT, REST };                   /* exchanges */
enum { A, B, C, D };                                     /* queues */
enum { FORMAT = WORD_FIRST, PDF, ZIP, TYPE, LOG, NOTE }; /* words */

#define X_TYPE (HEADER_X + TYPE)
#define WORDS(...) (const uint32_t[]){__VA_ARGS__}, sizeof((const uint32_t[]){__VA_ARGS__}) / sizeof(uint32_t)

struct table {
    struct arena arena;
    struct exchanges exchanges;
};

static void bind(struct table *table, uint32_t exchange, uint32_t queue, const uint32_t *words, uint32_t count)
{
    struct binding_config binding = {.exchange = exchange, .to = queue, .words = words, .count = count};
    assert_int_equal(exchanges_bind(&table->arena, &table->exchanges, &binding), DECLARED);
}

/* The queues of a message as letters. */
static const char *route(struct table *table, uint32_t exchange, const uint32_t *words, uint32_t count)
{
    static char text[QUEUES + 1];
    uint16_t queues[QUEUES];
    uint32_t found = exchanges_route(&table->arena, &table->exchanges, exchange, words, count, queues);
    for (uint32_t i = 0; i < found; i++)
        text[i] = (char)('A' + queues[i]);
    text[found] = '\0';
    return text;
}

static int setup(void **state)
{
    static const enum exchange_type types[] = {EXCHANGE_HEADERS, EXCHANGE_TOPIC, EXCHANGE_DIRECT, EXCHANGE_FANOUT};
    struct table *table = *state = calloc(1, BYTES);
    arena_init(&table->arena, sizeof *table, BYTES);
    for (uint32_t i = HEADERS; i <= REST; i++)
        assert_int_equal(exchanges_declare(&table->arena, &table->exchanges, i, types[i], REST), DECLARED);
    return 0;
}

static int teardown(void **state)
{
    free(*state);
    return 0;
}

static void all_needs_each_header_and_any_needs_one(void **state)
{
    bind(*state, HEADERS, A, WORDS(WORD_MATCH + MATCH_ALL, FORMAT, PDF, TYPE, LOG));
    bind(*state, HEADERS, B, WORDS(WORD_MATCH + MATCH_ANY, FORMAT, PDF, TYPE, LOG));
    bind(*state, HEADERS, C, WORDS(NOTE, WORD_MATCH + MATCH_ALL, FORMAT, PDF));
    bind(*state, REST, D, NULL, 0);
    assert_string_equal(route(*state, HEADERS, WORDS(WORD_HEADERS, TYPE, LOG, NOTE, ZIP, FORMAT, PDF)), "ABC");
    assert_string_equal(route(*state, HEADERS, WORDS(ZIP, WORD_HEADERS, FORMAT, PDF)), "BC");
    assert_string_equal(route(*state, HEADERS, WORDS(WORD_HEADERS, FORMAT, ZIP, TYPE, LOG)), "B");
    assert_string_equal(route(*state, HEADERS, WORDS(WORD_HEADERS, NOTE, FORMAT, PDF, NOTE)), "D");
    assert_string_equal(route(*state, HEADERS, WORDS(FORMAT, PDF)), "D");
}

static void without_headers_all_matches_everything_and_any_nothing(void **state)
{
    bind(*state, HEADERS, A, WORDS(WORD_MATCH + MATCH_ALL));
    bind(*state, HEADERS, B, WORDS(WORD_MATCH + MATCH_ANY));
    bind(*state, HEADERS, C, WORDS(FORMAT, ZIP));
    assert_string_equal(route(*state, HEADERS, NULL, 0), "AC");
    assert_string_equal(route(*state, HEADERS, WORDS(WORD_HEADERS, FORMAT, PDF)), "AC");
}

static void names_with_x_count_only_if_the_binding_asks_for_it(void **state)
{
    for (uint32_t match = MATCH_ALL; match <= MATCH_ANY_WITH_X; match++)
        bind(*state, HEADERS, A + match, WORDS(WORD_MATCH + match, FORMAT, PDF, X_TYPE, LOG));
    assert_string_equal(route(*state, HEADERS, WORDS(WORD_HEADERS, FORMAT, PDF, X_TYPE, LOG)), "ABCD");
    assert_string_equal(route(*state, HEADERS, WORDS(WORD_HEADERS, FORMAT, PDF)), "ABD");
    assert_string_equal(route(*state, HEADERS, WORDS(WORD_HEADERS, X_TYPE, LOG)), "D");
}

static void only_a_void_value_of_a_binding_is_a_wildcard(void **state)
{
    bind(*state, HEADERS, A, WORDS(WORD_MATCH + MATCH_ALL, FORMAT, HEADER_VOID));
    bind(*state, HEADERS, B, WORDS(WORD_MATCH + MATCH_ALL, FORMAT, WORD_ANY));
    assert_string_equal(route(*state, HEADERS, WORDS(WORD_HEADERS, FORMAT, ZIP)), "A");
    assert_string_equal(route(*state, HEADERS, WORDS(WORD_HEADERS, FORMAT, HEADER_VOID)), "A");
    assert_string_equal(route(*state, HEADERS, WORDS(WORD_HEADERS, TYPE, ZIP)), "");
}

static void bindings_that_differ_only_in_their_headers_are_removed_one_by_one(void **state)
{
    struct table *table = *state;
    const uint32_t pdf[] = {WORD_MATCH + MATCH_ANY_WITH_X, FORMAT, PDF};
    bind(table, HEADERS, A, pdf, 3);
    bind(table, HEADERS, A, WORDS(WORD_MATCH + MATCH_ANY_WITH_X, FORMAT, ZIP));
    exchanges_unbind(&table->arena, &table->exchanges, &(struct binding_config){.words = pdf, .count = 3});
    assert_string_equal(route(table, HEADERS, WORDS(WORD_HEADERS, FORMAT, PDF)), "");
    assert_string_equal(route(table, HEADERS, WORDS(WORD_HEADERS, FORMAT, ZIP)), "A");
}

static void a_message_passes_a_topic_exchange_by_its_key_and_keeps_its_headers(void **state)
{
    struct table *table = *state;
    struct binding_config further = {
        .exchange = TOPIC, .to = HEADERS, .to_exchange = true, .words = (const uint32_t[]){LOG}, .count = 1};
    assert_int_equal(exchanges_bind(&table->arena, &table->exchanges, &further), DECLARED);
    bind(table, HEADERS, A, WORDS(WORD_MATCH + MATCH_ALL, FORMAT, PDF));
    assert_string_equal(route(table, TOPIC, WORDS(LOG, WORD_HEADERS, FORMAT, PDF)), "A");
    assert_string_equal(route(table, TOPIC, WORDS(NOTE, WORD_HEADERS, FORMAT, PDF)), "");
}

static void further_keys_add_queues_and_exceptions_remove_them(void **state)
{
    bind(*state, REST, D, NULL, 0);
    for (uint32_t exchange = TOPIC; exchange <= DIRECT; exchange++) {
        bind(*state, exchange, A, WORDS(PDF));
        bind(*state, exchange, B, WORDS(ZIP, LOG));
        bind(*state, exchange, C, NULL, 0);
        assert_string_equal(route(*state, exchange, WORDS(PDF, WORD_OR, ZIP, LOG, WORD_OR, NOTE)), "AB");
        assert_string_equal(route(*state, exchange, WORDS(PDF, WORD_OR)), "AC");
        assert_string_equal(route(*state, exchange, WORDS(WORD_OR, PDF, WORD_HEADERS, WORD_EXCEPT, B, C)), "A");
        assert_string_equal(route(*state, exchange, WORDS(PDF, WORD_EXCEPT, A)), "");
    }
}

static void many_values_of_one_header_come_and_go(void **state)
{
    enum { VALUES = 20, STRIDE = 16 }; /* so they collide in the caches of the trie */
    struct table *table = *state;
    uint32_t used = table->arena.top;
    for (uint32_t step = 0; step < 2 * VALUES; step++) {
        const uint32_t words[] = {WORD_MATCH + MATCH_ALL, FORMAT, PDF + step % VALUES * STRIDE};
        if (step < VALUES)
            bind(table, HEADERS, A, words, 3);
        else
            exchanges_unbind(&table->arena, &table->exchanges, &(struct binding_config){.words = words, .count = 3});
        for (uint32_t i = 0; i < VALUES; i++)
            assert_string_equal(route(table, HEADERS, WORDS(WORD_HEADERS, FORMAT, PDF + i * STRIDE)),
                                i <= step && i + VALUES > step ? "A" : "");
    }
    assert_int_equal(table->arena.top - table->arena.freed_units, used);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(all_needs_each_header_and_any_needs_one),
        TEST(without_headers_all_matches_everything_and_any_nothing),
        TEST(names_with_x_count_only_if_the_binding_asks_for_it),
        TEST(only_a_void_value_of_a_binding_is_a_wildcard),
        TEST(bindings_that_differ_only_in_their_headers_are_removed_one_by_one),
        TEST(a_message_passes_a_topic_exchange_by_its_key_and_keeps_its_headers),
        TEST(further_keys_add_queues_and_exceptions_remove_them),
        TEST(many_values_of_one_header_come_and_go),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
