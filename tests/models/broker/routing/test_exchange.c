/* Exchanges: the queues that each type selects, and a comparison with a matcher that tries every binding. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "models/base/draw.h"
#include "models/broker/routing/exchange.h"

enum { WORDS = 8, QUEUES = 20, BYTES = 1 << 16 };

/* Keys are texts; each letter between dots is a word. */
struct topology {
    struct arena arena;
    struct exchanges exchanges;
};

/* All letters collide in the cache of a trie node. */
static uint32_t word_number(char letter)
{
    return letter == '*' ? WORD_ONE : letter == '#' ? WORD_ANY : WORD_FIRST + 32 * (uint32_t)(letter - 'a');
}

/* "a.b" has two words, and "" has none. */
static uint32_t key_words(const char *key, uint32_t *ret_words)
{
    uint32_t count = 0;
    for (; *key != '\0'; key++)
        if (*key != '.')
            ret_words[count++] = word_number(*key);
    return count;
}

static struct topology *topology_new(uint64_t bytes)
{
    struct topology *topology = calloc(1, bytes);
    arena_init(&topology->arena, sizeof *topology, bytes);
    return topology;
}

#define TABLE(topology) &(topology)->arena, &(topology)->exchanges

static uint32_t declare_with(struct topology *topology, enum exchange_type type, uint32_t alternate)
{
    uint32_t number = topology->exchanges.declared.count;
    assert_int_equal(exchanges_declare(TABLE(topology), number, type, alternate), DECLARED);
    return number;
}

static uint32_t declare(struct topology *topology, enum exchange_type type)
{
    return declare_with(topology, type, EXCHANGE_NONE);
}

/* Valid until the next call. */
static const struct binding_config *binding_of(uint32_t exchange, const char *key, uint32_t to, bool to_exchange)
{
    static uint32_t words[WORDS];
    static struct binding_config binding;
    binding = (struct binding_config){exchange, to, to_exchange, key_words(key, words), words};
    return &binding;
}

static void bind(struct topology *topology, uint32_t exchange, const char *key, uint32_t queue)
{
    assert_int_equal(exchanges_bind(TABLE(topology), binding_of(exchange, key, queue, false)), DECLARED);
}

static void bind_exchange(struct topology *topology, uint32_t exchange, const char *key, uint32_t to)
{
    assert_int_equal(exchanges_bind(TABLE(topology), binding_of(exchange, key, to, true)), DECLARED);
}

static void unbind(struct topology *topology, uint32_t exchange, const char *key, uint32_t queue)
{
    exchanges_unbind(TABLE(topology), binding_of(exchange, key, queue, false));
}

/* The queues of a message as letters, from A. */
static const char *route(struct topology *topology, uint32_t exchange, const char *key)
{
    static char text[QUEUES + 1];
    uint32_t words[WORDS], count = key_words(key, words);
    uint16_t queues[QUEUES];
    uint32_t found = exchanges_route(TABLE(topology), exchange, words, count, queues);
    for (uint32_t i = 0; i < found; i++)
        text[i] = (char)('A' + queues[i]);
    text[found] = '\0';
    return text;
}

static int setup(void **state)
{
    *state = topology_new(BYTES);
    return *state == NULL;
}

static int teardown(void **state)
{
    struct topology *topology = *state;
    free(topology);
    return 0;
}

/* ---- the types ---- */

/* AMQP 0-9-1, 3.1.3.1 */
static void a_direct_exchange_selects_the_queues_with_the_same_key(void **state)
{
    uint32_t direct = declare(*state, EXCHANGE_DIRECT);
    bind(*state, direct, "a", 2);
    bind(*state, direct, "a", 1);
    bind(*state, direct, "a.b", 3);
    bind(*state, direct, "", 4);
    assert_string_equal(route(*state, direct, "a"), "BC");
    assert_string_equal(route(*state, direct, "a.b"), "D");
    assert_string_equal(route(*state, direct, ""), "E");
    assert_string_equal(route(*state, direct, "b"), "");
}

static void a_direct_exchange_has_no_wildcards(void **state)
{
    uint32_t direct = declare(*state, EXCHANGE_DIRECT);
    bind(*state, direct, "*", 0);
    bind(*state, direct, "#", 1);
    assert_string_equal(route(*state, direct, "a"), "");
    assert_string_equal(route(*state, direct, "*"), "A");
    assert_string_equal(route(*state, direct, "#"), "B");
}

/* AMQP 0-9-1, 3.1.3.2 */
static void a_fanout_exchange_selects_all_its_queues(void **state)
{
    uint32_t fanout = declare(*state, EXCHANGE_FANOUT), other = declare(*state, EXCHANGE_FANOUT);
    bind(*state, fanout, "a", 0);
    bind(*state, fanout, "", 1);
    bind(*state, other, "", 2);
    assert_string_equal(route(*state, fanout, "b.c"), "AB");
    assert_string_equal(route(*state, fanout, ""), "AB");
}

/* AMQP 0-9-1, 3.1.3.3 */
static void a_star_matches_exactly_one_word(void **state)
{
    uint32_t topic = declare(*state, EXCHANGE_TOPIC);
    bind(*state, topic, "*.b", 0);
    assert_string_equal(route(*state, topic, "a.b"), "A");
    assert_string_equal(route(*state, topic, "b"), "");
    assert_string_equal(route(*state, topic, "a.a.b"), "");
    assert_string_equal(route(*state, topic, "a.c"), "");
}

static void a_hash_matches_any_number_of_words_even_none(void **state)
{
    uint32_t topic = declare(*state, EXCHANGE_TOPIC);
    bind(*state, topic, "a.#", 0);
    bind(*state, topic, "#.b", 1);
    bind(*state, topic, "a.#.b", 2);
    bind(*state, topic, "#", 3);
    assert_string_equal(route(*state, topic, "a"), "AD");
    assert_string_equal(route(*state, topic, "b"), "BD");
    assert_string_equal(route(*state, topic, "a.b"), "ABCD");
    assert_string_equal(route(*state, topic, "a.c.c.b"), "ABCD");
    assert_string_equal(route(*state, topic, ""), "D");
}

/* AMQP 0-9-1, 3.1.3.1: each queue is bound to the default exchange by its name. */
static void the_default_exchange_is_a_direct_exchange_that_binds_each_queue_by_its_name(void **state)
{
    uint32_t direct = declare(*state, EXCHANGE_DIRECT);
    const char *const names[] = {"a", "b.c", "*"};
    for (uint32_t queue = 0; queue < 3; queue++)
        bind(*state, direct, names[queue], queue);
    assert_string_equal(route(*state, direct, "b.c"), "B");
    assert_string_equal(route(*state, direct, "*"), "C");
}

/* ---- several bindings and exchanges ---- */

static void a_message_enters_a_queue_once_although_several_bindings_match(void **state)
{
    uint32_t topic = declare(*state, EXCHANGE_TOPIC), fanout = declare(*state, EXCHANGE_FANOUT);
    bind(*state, topic, "a", 5);
    bind(*state, topic, "*", 5);
    bind(*state, topic, "#", 5);
    bind_exchange(*state, topic, "a", fanout);
    bind(*state, fanout, "", 5);
    bind(*state, fanout, "", 4);
    assert_string_equal(route(*state, topic, "a"), "EF");
    assert_string_equal(route(*state, topic, "a"), "EF");
}

static void exchanges_bound_in_a_circle_route_a_message_once(void **state)
{
    uint32_t one = declare(*state, EXCHANGE_FANOUT), other = declare(*state, EXCHANGE_FANOUT);
    bind_exchange(*state, one, "", other);
    bind_exchange(*state, other, "", one);
    bind(*state, one, "", 0);
    bind(*state, other, "", 1);
    assert_string_equal(route(*state, one, ""), "AB");
    assert_string_equal(route(*state, other, ""), "AB");
}

static void the_alternate_exchange_receives_messages_that_match_no_binding(void **state)
{
    struct topology *topology = *state;
    uint32_t last = declare(topology, EXCHANGE_FANOUT), middle = declare_with(topology, EXCHANGE_TOPIC, last),
             direct = declare_with(topology, EXCHANGE_DIRECT, middle);
    bind(topology, direct, "a", 0);
    bind(topology, middle, "b.#", 1);
    bind(topology, last, "", 2);
    assert_string_equal(route(topology, direct, "a"), "A");
    assert_string_equal(route(topology, direct, "b"), "B");
    assert_string_equal(route(topology, direct, "c"), "C");
}

/* As in RabbitMQ: the binding to an exchange matched, although that exchange drops the message. */
static void a_binding_to_an_exchange_without_queues_counts_as_a_match(void **state)
{
    struct topology *topology = *state;
    uint32_t alternate = declare(topology, EXCHANGE_FANOUT), empty = declare(topology, EXCHANGE_FANOUT),
             direct = declare_with(topology, EXCHANGE_DIRECT, alternate);
    bind_exchange(topology, direct, "a", empty);
    bind(topology, alternate, "", 0);
    assert_string_equal(route(topology, direct, "a"), "");
    assert_string_equal(route(topology, direct, "b"), "A");
}

/* ---- all patterns ---- */

static bool matches(const uint32_t *pattern, uint32_t patterns, const uint32_t *words, uint32_t count)
{
    if (patterns == 0)
        return count == 0;
    if (pattern[0] == WORD_ANY)
        return matches(pattern + 1, patterns - 1, words, count) ||
               (count > 0 && matches(pattern, patterns, words + 1, count - 1));
    return count > 0 && (pattern[0] == WORD_ONE || pattern[0] == words[0]) &&
           matches(pattern + 1, patterns - 1, words + 1, count - 1);
}

static void key_draw(uint64_t stream, uint64_t index, const char *letters, char *ret_key)
{
    uint64_t bits = draw_keyed(stream, DRAW_PICK, 0, index);
    uint32_t length = (uint32_t)(bits % 6);
    for (uint32_t i = 0; i < length; i++) {
        bits >>= 8;
        *ret_key++ = letters[bits % strlen(letters)];
        *ret_key++ = '.';
    }
    *ret_key = '\0';
}

static void a_topic_exchange_agrees_with_a_matcher_that_tries_every_binding(void **state)
{
    (void)state;
    for (uint64_t round = 0; round < 300; round++) {
        struct topology *topology = topology_new(BYTES);
        uint32_t pattern[QUEUES][WORDS], length[QUEUES];
        uint32_t topic = declare(topology, EXCHANGE_TOPIC);
        char key[16];
        for (uint32_t queue = 0; queue < QUEUES; queue++) {
            key_draw(round, queue, "ab*#", key);
            bind(topology, topic, key, queue);
            length[queue] = key_words(key, pattern[queue]);
        }
        for (uint64_t message = 0; message < 50; message++) {
            char expected[QUEUES + 1] = "", *end = expected;
            uint32_t words[8];
            key_draw(round, 1000 + message, round % 2 ? "abc" : "ab*#", key);
            uint32_t count = key_words(key, words);
            for (uint32_t queue = 0; queue < QUEUES; queue++) {
                if (matches(pattern[queue], length[queue], words, count))
                    *end++ = (char)('A' + queue);
            }
            *end = '\0';
            assert_string_equal(route(topology, topic, key), expected);
        }
        free(topology);
    }
}

/* ---- changes ---- */

static uint32_t units_used(const struct topology *topology)
{
    return topology->arena.top - topology->arena.freed_units;
}

static void a_repeated_declaration_must_be_equal(void **state)
{
    struct topology *topology = *state;
    bind(topology, declare(topology, EXCHANGE_TOPIC), "*", 0);
    assert_int_equal(exchanges_declare(TABLE(topology), 0, EXCHANGE_TOPIC, EXCHANGE_NONE), DECLARED);
    assert_int_equal(exchanges_declare(TABLE(topology), 0, EXCHANGE_DIRECT, EXCHANGE_NONE), DECLARED_DIFFERS);
    assert_int_equal(exchanges_declare(TABLE(topology), 0, EXCHANGE_TOPIC, 1), DECLARED_DIFFERS);
    assert_string_equal(route(topology, 0, "a"), "A");
}

static void a_fanout_exchange_feeds_a_queue_until_its_last_key_is_unbound(void **state)
{
    uint32_t fanout = declare(*state, EXCHANGE_FANOUT);
    bind(*state, fanout, "a", 0);
    bind(*state, fanout, "b", 0);
    bind(*state, fanout, "b", 0);
    unbind(*state, fanout, "a", 0);
    assert_string_equal(route(*state, fanout, "a"), "A");
    unbind(*state, fanout, "b", 0);
    assert_string_equal(route(*state, fanout, "a"), "");
}

static void a_deleted_exchange_loses_the_bindings_from_it_and_to_it(void **state)
{
    struct topology *topology = *state;
    uint32_t first = declare(topology, EXCHANGE_FANOUT), second = declare(topology, EXCHANGE_FANOUT);
    bind_exchange(topology, first, "", second);
    bind(topology, second, "", 0);
    exchanges_delete(TABLE(topology), second);
    assert_string_equal(route(topology, second, ""), "");
    assert_int_equal(exchanges_bind(TABLE(topology), binding_of(second, "", 0, false)), DECLARED_UNKNOWN);
    assert_int_equal(exchanges_bind(TABLE(topology), binding_of(first, "", second, true)), DECLARED_UNKNOWN);
    bind(topology, declare(topology, EXCHANGE_FANOUT), "", 1);
    assert_string_equal(route(topology, second, ""), "B");
    assert_string_equal(route(topology, first, ""), "");
}

static void a_full_arena_refuses_an_entry_and_keeps_no_part_of_it(void **state)
{
    (void)state;
    bool bound = false;
    for (uint64_t bytes = 80; !bound; bytes += UNIT_BYTES) {
        struct topology *topology = topology_new(bytes);
        uint32_t before = units_used(topology);
        enum declared result = exchanges_declare(TABLE(topology), 0, EXCHANGE_TOPIC, EXCHANGE_NONE);
        for (int i = 0; i < 2 && result == DECLARED; i++) {
            before = units_used(topology);
            result = exchanges_bind(TABLE(topology), binding_of(0, i == 0 ? "a.c" : "a.*.#", 0, false));
        }
        bound = result != DECLARED_FULL;
        assert_true(bound || units_used(topology) == before);
        assert_string_equal(route(topology, 0, "a.b"), bound ? "A" : "");
        free(topology);
    }
}

enum { TYPES = 3, KEYS = 12, TARGETS = 4 };

struct listed {
    char key[KEYS][16]; /* all different */
    bool bound[TYPES][KEYS][TARGETS];
};

static struct topology *topology_of(const struct listed *listed)
{
    struct topology *topology = topology_new(BYTES);
    for (uint32_t type = 0; type < TYPES; type++) {
        declare(topology, type);
        for (uint32_t i = 0; i < KEYS * TARGETS; i++)
            if (listed->bound[type][i % KEYS][i / KEYS])
                bind(topology, type, listed->key[i % KEYS], i / KEYS);
    }
    return topology;
}

static void change_both(struct topology *topology, struct listed *listed, uint64_t bits)
{
    uint32_t type = (uint32_t)(bits % TYPES), key = (uint32_t)(bits >> 8) % KEYS;
    uint32_t queue = (uint32_t)(bits >> 24) % TARGETS, percent = (uint32_t)(bits >> 32) % 100;
    if (percent < 2) {
        exchanges_delete(TABLE(topology), type);
        assert_int_equal(exchanges_declare(TABLE(topology), type, type, EXCHANGE_NONE), DECLARED);
        memset(listed->bound[type], 0, sizeof listed->bound[type]);
    } else if (percent < 5) {
        exchanges_forget_queue(TABLE(topology), queue);
        for (uint32_t i = 0; i < TYPES * KEYS; i++)
            listed->bound[i / KEYS][i % KEYS][queue] = false;
    } else {
        (percent < 50 ? bind : unbind)(topology, type, listed->key[key], queue);
        listed->bound[type][key][queue] = percent < 50;
    }
}

static void a_table_after_any_changes_equals_one_that_was_built_at_once(void **state)
{
    (void)state;
    struct listed listed = {.key = {"", "a", "b", "*", "#", "a.b", "a.*", "a.#", "#.b", "*.*", "a.b.a", "#.a.#"}};
    struct topology *changed = topology_of(&listed);
    for (uint64_t i = 0; i < 5000; i++) {
        change_both(changed, &listed, draw_keyed(1, DRAW_PICK, 0, i));
        struct topology *built = topology_of(&listed), *copy = topology_new(BYTES), *other = topology_new(BYTES);
        exchanges_copy(TABLE(changed), TABLE(copy));
        exchanges_copy(TABLE(built), TABLE(other));
        assert_memory_equal(copy, other, arena_used_bytes(&copy->arena));
        assert_int_equal(units_used(changed), units_used(built));
        for (uint32_t type = 0; type < TYPES; type++) {
            char expected[QUEUES + 1];
            memcpy(expected, route(built, type, listed.key[i % KEYS]), sizeof expected);
            assert_string_equal(route(changed, type, listed.key[i % KEYS]), expected);
            assert_string_equal(route(copy, type, listed.key[i % KEYS]), expected);
        }
        free(built);
        free(copy);
        free(other);
    }
    free(changed);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_direct_exchange_selects_the_queues_with_the_same_key),
        TEST(a_direct_exchange_has_no_wildcards),
        TEST(a_fanout_exchange_selects_all_its_queues),
        TEST(a_star_matches_exactly_one_word),
        TEST(a_hash_matches_any_number_of_words_even_none),
        TEST(the_default_exchange_is_a_direct_exchange_that_binds_each_queue_by_its_name),
        TEST(a_message_enters_a_queue_once_although_several_bindings_match),
        TEST(exchanges_bound_in_a_circle_route_a_message_once),
        TEST(the_alternate_exchange_receives_messages_that_match_no_binding),
        TEST(a_binding_to_an_exchange_without_queues_counts_as_a_match),
        TEST(a_topic_exchange_agrees_with_a_matcher_that_tries_every_binding),
        TEST(a_repeated_declaration_must_be_equal),
        TEST(a_fanout_exchange_feeds_a_queue_until_its_last_key_is_unbound),
        TEST(a_deleted_exchange_loses_the_bindings_from_it_and_to_it),
        TEST(a_full_arena_refuses_an_entry_and_keeps_no_part_of_it),
        TEST(a_table_after_any_changes_equals_one_that_was_built_at_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
