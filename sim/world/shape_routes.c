/* The routes of a scenario: for each group of producers, the queues that its exchange and routing key lead to. The core
 * computes them from the declarations, once for all messages, because the keys are fixed. */
#include <string.h>

#include "models/base/digest.h"
#include "models/base/host.h"
#include "models/base/omap.h"
#include "models/broker/exchange.h"
#include "sim/world/shape.h"

#define ROUTES_BYTES (UINT64_C(1) << 32) /* committed when it is first used */
#define KEY_WORDS_MAX 256u               /* a routing key has at most 255 bytes */

struct routes {
    struct arena arena; /* all tables, and the map */
    struct omap words;  /* digest of a word -> its number */
    struct exchanges exchanges;
};

static void *table_new(struct routes *routes, uint64_t count, uint64_t each)
{
    uint32_t at = arena_reserve(&routes->arena, (uint32_t)(count * each / UNIT_BYTES + 1));
    CHECK(at != 0);
    return arena_at(&routes->arena, at);
}

/* ---- words ---- */

static uint32_t word_number(struct routes *routes, const char *word, size_t length)
{
    if (length == 1 && (*word == '*' || *word == '#'))
        return *word == '*' ? WORD_ONE : WORD_ANY;
    uint64_t digest = digest_bytes(word, length, 0).low;
    uint32_t number = omap_get(&routes->arena, &routes->words, digest);
    if (number != 0)
        return number;
    number = WORD_FIRST + routes->words.count;
    CHECK(omap_put(&routes->arena, &routes->words, digest, number));
    return number;
}

/* The words between the dots of a key, which can be empty. The empty key has none. `ret_words` has room for one word
 * more than the key has letters. */
static uint32_t key_split(struct routes *routes, const char *key, uint32_t *ret_words)
{
    uint32_t count = 0;
    for (const char *word = *key == '\0' ? NULL : key, *dot; word != NULL; word = dot == NULL ? NULL : dot + 1) {
        dot = strchr(word, '.');
        CHECK(count < KEY_WORDS_MAX);
        ret_words[count++] = word_number(routes, word, dot == NULL ? strlen(word) : (size_t)(dot - word));
    }
    return count;
}

/* ---- declarations ---- */

static void routes_declare(struct routes *routes, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->exchange_count; i++) {
        uint32_t alternate = scenario->exchanges[i].alternate;
        CHECK(exchanges_declare(&routes->arena, &routes->exchanges, i, scenario->exchanges[i].type,
                                alternate == SCENARIO_NO_EXCHANGE ? EXCHANGE_NONE : alternate) == DECLARED);
    }
    for (uint32_t i = 0; i < scenario->binding_count; i++) {
        const struct scenario_binding *from = &scenario->bindings[i];
        uint32_t words[KEY_WORDS_MAX];
        struct binding_config binding = {
            .exchange = from->exchange, .to = from->to, .to_exchange = from->to_exchange, .words = words};
        binding.count = key_split(routes, from->routing_key, words);
        CHECK(exchanges_bind(&routes->arena, &routes->exchanges, &binding) == DECLARED);
    }
}

/* ---- routes ---- */

/* A message for one queue has the number of this queue as its route. */
static void producer_route(struct world_shape *shape, struct routes *routes, uint32_t group)
{
    const struct scenario_producer *producer = &shape->scenario->producers[group];
    const struct route_config *last = shape->route_count == 0 ? NULL : &shape->route[shape->route_count - 1];
    uint32_t words[KEY_WORDS_MAX], first = last == NULL ? 0 : last->first + last->count;
    uint32_t length = producer->routing_key == NULL ? 0 : key_split(routes, producer->routing_key, words);
    uint16_t *queues = shape->route_queue + first;
    uint32_t count = exchanges_route(&routes->arena, &routes->exchanges, producer->exchange, words, length, queues);
    shape->producer_route[group] = count == 1 ? queues[0] : UINT16_MAX;
    if (count < 2)
        return;
    shape->producer_route[group] = (uint16_t)(shape->scenario->queue_count + shape->route_count);
    shape->route[shape->route_count++] = (struct route_config){.first = first, .count = count};
}

void routes_make(struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    if (scenario->exchange_count == 0)
        return;
    struct routes *routes = host_reserve(ROUTES_BYTES);
    arena_init(&routes->arena, sizeof *routes, ROUTES_BYTES);
    routes_declare(routes, scenario);
    shape->routes = routes;
    shape->producer_route = table_new(routes, scenario->producer_count, sizeof *shape->producer_route);
    shape->route = table_new(routes, scenario->producer_count, sizeof *shape->route);
    shape->route_queue =
        table_new(routes, (uint64_t)scenario->producer_count * scenario->queue_count, sizeof *shape->route_queue);
    for (uint32_t group = 0; group < scenario->producer_count; group++)
        if (scenario->producers[group].exchange != SCENARIO_NO_EXCHANGE)
            producer_route(shape, routes, group);
}

void routes_release(struct world_shape *shape)
{
    if (shape->routes != NULL)
        host_release(shape->routes, ROUTES_BYTES);
}

uint16_t route_of(const struct world_shape *shape, uint32_t group)
{
    const struct scenario_producer *producer = &shape->scenario->producers[group];
    uint16_t nowhere = (uint16_t)(shape->scenario->queue_count + shape->route_count), route = nowhere;
    if (producer->exchange != SCENARIO_NO_EXCHANGE)
        route = shape->producer_route[group];
    else if (producer->queue < shape->scenario->queue_count)
        route = (uint16_t)producer->queue;
    return route < nowhere ? route : nowhere;
}
