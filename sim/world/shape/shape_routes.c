/* The routes of a scenario: for each group of producers, the queues that its exchange and routing key lead to. The core
 * computes them from the declarations, once for all messages, because the keys are fixed. The loader has found those of
 * dead letters. */
#include <string.h>

#include "models/base/block_size_cap.h"
#include "models/base/digest.h"
#include "models/base/host.h"
#include "models/base/omap.h"
#include "models/broker/routing/exchange.h"
#include "sim/world/guest.h"
#include "sim/world/shape/shape.h"

#define ROUTES_BYTES (UINT64_C(1) << 32) /* committed when it is first used */
#define KEY_WORDS_MAX 256u               /* a routing key has at most 255 bytes */
#define WORDS_MAX (KEY_WORDS_MAX + 1 + 2 * SCENARIO_HEADERS_MAX)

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

/* Writes the separator and the headers, and returns the number of these words. */
static uint32_t headers_split(struct routes *routes, uint32_t separator, const struct scenario_headers *headers,
                              uint32_t *ret_words)
{
    uint32_t count = 0;
    ret_words[count++] = separator;
    for (uint32_t i = 0; i < headers->count; i++) {
        const char *name = headers->list[i].name, *value = headers->list[i].value;
        bool is_x = name[0] == 'x' && name[1] == '-';
        ret_words[count++] = word_number(routes, name, strlen(name)) + (is_x ? HEADER_X : 0);
        ret_words[count++] = value == NULL ? HEADER_VOID : word_number(routes, value, strlen(value));
    }
    return count;
}

static enum headers_match match_of(const struct scenario_headers *arguments)
{
    if (arguments->with_x)
        return arguments->any ? MATCH_ANY_WITH_X : MATCH_ALL_WITH_X;
    return arguments->any ? MATCH_ANY : MATCH_ALL;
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
        uint32_t words[WORDS_MAX];
        struct binding_config binding = {
            .exchange = from->exchange, .to = from->to, .to_exchange = from->to_exchange, .words = words};
        binding.count = key_split(routes, from->routing_key, words);
        if (scenario->exchanges[from->exchange].type == EXCHANGE_HEADERS)
            binding.count +=
                headers_split(routes, WORD_MATCH + match_of(&from->arguments), &from->arguments, words + binding.count);
        CHECK(exchanges_bind(&routes->arena, &routes->exchanges, &binding) == DECLARED);
    }
}

/* ---- routes ---- */

/* Where the queues of the next route belong. */
static uint16_t *route_room(const struct world_shape *shape)
{
    const struct route_config *last = shape->route_count == 0 ? NULL : &shape->route[shape->route_count - 1];
    return shape->route_queue + (last == NULL ? 0 : last->first + last->count);
}

/* The route of the queues in route_room(). A message for one queue has the number of this queue as its route. */
static uint16_t route_add(struct world_shape *shape, uint32_t count)
{
    const uint16_t *queues = route_room(shape);
    if (count < 2)
        return count == 1 ? queues[0] : UINT16_MAX;
    shape->route[shape->route_count] =
        (struct route_config){.first = (uint32_t)(queues - shape->route_queue), .count = count};
    return (uint16_t)(scenario_queue_room(shape->scenario) + shape->route_count++);
}

static void producer_route(struct world_shape *shape, struct routes *routes, uint32_t group)
{
    const struct scenario_producer *producer = &shape->scenario->producers[group];
    uint32_t words[WORDS_MAX];
    uint32_t length = producer->routing_key == NULL ? 0 : key_split(routes, producer->routing_key, words);
    if (producer->headers.count > 0)
        length += headers_split(routes, WORD_HEADERS, &producer->headers, words + length);
    uint32_t count =
        exchanges_route(&routes->arena, &routes->exchanges, producer->exchange, words, length, route_room(shape));
    shape->producer_route[group] = route_add(shape, count);
}

static void dead_routes_make(struct world_shape *shape, struct routes *routes)
{
    const struct scenario *scenario = shape->scenario;
    struct dead_turn *turns = table_new(routes, scenario->turn_count, sizeof *turns);
    for (uint32_t i = 0; i < scenario->turn_count; i++) {
        const struct scenario_turn *turn = &scenario->turns[i];
        for (uint32_t target = 0; target < turn->target_count; target++)
            route_room(shape)[target] = (uint16_t)turn->targets[target];
        turns[i] = (struct dead_turn){.trail = turn->trail,
                                      .queue = turn->queue,
                                      .rejected = turn->rejected,
                                      .cycles = turn->cycles,
                                      .route = route_add(shape, turn->target_count),
                                      .next_trail = turn->next_trail};
    }
    shape->producer_trail = table_new(routes, shape->actor_count, sizeof *shape->producer_trail);
    shape->dead_routes = (struct dead_routes){.turns = scenario->turn_count,
                                              .producers = shape->actor_count,
                                              .turn = turns,
                                              .producer_trail = shape->producer_trail};
}

void routes_make(struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    if (scenario->exchange_count == 0 && scenario->turn_count == 0)
        return;
    struct routes *routes = host_reserve(block_capped(ROUTES_BYTES));
    arena_init(&routes->arena, sizeof *routes, ROUTES_BYTES);
    routes_declare(routes, scenario);
    shape->routes = routes;
    shape->producer_route = table_new(routes, scenario->producer_count, sizeof *shape->producer_route);
    uint64_t targets = (uint64_t)scenario->producer_count * scenario->queue_count;
    for (uint32_t i = 0; i < scenario->turn_count; i++)
        targets += scenario->turns[i].target_count;
    shape->route = table_new(routes, scenario->producer_count + scenario->turn_count, sizeof *shape->route);
    shape->route_queue = table_new(routes, targets, sizeof *shape->route_queue);
    for (uint32_t group = 0; group < scenario->producer_count; group++)
        if (scenario->producers[group].exchange != SCENARIO_NO_EXCHANGE)
            producer_route(shape, routes, group);
    if (scenario->turn_count > 0)
        dead_routes_make(shape, routes);
}

void routes_release(struct world_shape *shape)
{
    if (shape->routes != NULL)
        host_release(shape->routes, block_capped(ROUTES_BYTES));
}

uint16_t route_of(const struct world_shape *shape, uint32_t group)
{
    const struct scenario_producer *producer = &shape->scenario->producers[group];
    uint16_t nowhere = (uint16_t)(scenario_queue_room(shape->scenario) + shape->route_count), route = nowhere;
    if (producer->exchange != SCENARIO_NO_EXCHANGE)
        route = shape->producer_route[group];
    else if (producer_filed_queue(shape->scenario, group) < shape->scenario->queue_count)
        route = (uint16_t)producer_filed_queue(shape->scenario, group);
    return route < nowhere ? route : nowhere;
}
