/* Computes the routes of all dead letters when a scenario is loaded. A dead letter is a message that a queue passes on,
 * for example because it expired or was rejected.
 *
 * It searches from the queues of each producer through all dead-letter exchanges.
 *
 * The way of a dead letter depends on its trail: its key, its headers, and the queues in which it has died since
 * a consumer last rejected it. As in RabbitMQ, it skips those queues, so only a consumer keeps a cycle going. */
#include <string.h>

#include "sim/scenario/load_limits.h"
#include "sim/scenario/loading.h"

enum { TURNS_MAX = 40000, TRAILS_MAX = 32000, TARGETS_MAX = 4000000 };
G_STATIC_ASSERT(QUEUES_MAX + CLIENTS_MAX + TURNS_MAX < UINT16_MAX); /* routes and trails have 16 bits */

struct trail {
    const char *key;
    uint32_t producer; /* whose headers it has */
    uint16_t origin;   /* see scenario.trail_origin */
    GArray *died_in;   /* queues, ascending */
};

struct stay {
    uint16_t trail, queue;
};

struct search {
    struct loading *loading;
    const struct tree_node *root;
    GArray *trails, *stays, *turns;
    GHashTable *numbers; /* a trail as text -> its number, from 1 */
    GHashTable *seen;    /* stays as text */
    uint64_t targets;
};

static void trail_clear(void *trail)
{
    g_array_unref(((struct trail *)trail)->died_in);
}

static GArray *queues_new(void)
{
    return g_array_new(FALSE, FALSE, sizeof(uint32_t));
}

/* Takes ownership of `died_in`. */
static uint16_t trail_number(struct search *search, struct trail trail)
{
    g_autoptr(GString) text = g_string_new(NULL);
    if (search->loading->scenario->producers[trail.producer].headers.count > 0)
        g_string_printf(text, "%u", trail.producer);
    for (guint i = 0; i < trail.died_in->len; i++)
        g_string_append_printf(text, " %u", g_array_index(trail.died_in, uint32_t, i));
    g_string_append_printf(text, ":%u:%s", trail.origin, trail.key);
    if (g_hash_table_contains(search->numbers, text->str)) {
        trail_clear(&trail);
    } else {
        g_array_append_val(search->trails, trail);
        g_hash_table_insert(search->numbers, g_strdup(text->str), g_memdup2(&search->trails->len, sizeof(guint)));
    }
    const guint *number = g_hash_table_lookup(search->numbers, text->str);
    return (uint16_t)*number;
}

static void stay_add(struct search *search, uint16_t trail, uint32_t queue)
{
    if (search->loading->scenario->queues[queue].rules.dead_letters != DEAD_LETTERS_NONE &&
        g_hash_table_add(search->seen, g_strdup_printf("%u %u", trail, queue)))
        g_array_append_vals(search->stays, &(struct stay){trail, (uint16_t)queue}, 1);
}

static void producer_begin(struct search *search, uint32_t index)
{
    const struct scenario *scenario = search->loading->scenario;
    struct scenario_producer *producer = &scenario->producers[index];
    if (producer->queue == SCENARIO_UNROUTABLE)
        return;
    const char *key =
        producer->exchange == SCENARIO_NO_EXCHANGE ? scenario->queues[producer->queue].name : producer->routing_key;
    producer->trail = trail_number(search, (struct trail){key ? key : "", index, UINT16_MAX, queues_new()});
    stay_add(search, producer->trail, producer->queue);
    for (uint32_t i = 0; i < producer->further_count; i++)
        stay_add(search, producer->trail, producer->further[i]);
}

static struct place rule_place(const struct search *search, uint32_t queue)
{
    return tree_get(tree_entry(search->root, "queues", queue), "dead-letter")->at;
}

static void target_add(struct search *search, struct scenario_turn *turn, uint32_t target)
{
    struct scenario_queue *queue = &search->loading->scenario->queues[target];
    if (queue->replication == REPLICATION_ACTIVE && !queue->receives_letters) {
        g_autofree char *shown = problem_shown(queue->name);
        problem_add(&search->loading->problems, rule_place(search, turn->queue),
                    "dead letters cannot enter the active queue '%s': use replication: passive or quorum", shown);
    }
    queue->receives_letters = true;
    turn->targets[turn->target_count++] = target;
    stay_add(search, turn->next_trail, target);
}

static void turn_add(struct search *search, struct stay stay, bool rejected)
{
    const struct scenario *scenario = search->loading->scenario;
    const struct scenario_queue *queue = &scenario->queues[stay.queue];
    struct trail next = g_array_index(search->trails, struct trail, stay.trail - 1);
    next.key = queue->dead_letter_key ? queue->dead_letter_key : next.key;
    next.origin = next.origin == UINT16_MAX ? stay.queue : next.origin;
    next.died_in =
        rejected ? queues_new() : g_array_append_vals(g_array_copy(next.died_in), &(uint32_t){stay.queue}, 1);
    g_array_sort(next.died_in, routes_compare);
    g_autoptr(GArray) skipped = g_array_ref(next.died_in);
    g_autoptr(GArray) routed = routes_queues(search->loading, queue->dead_letter_exchange, next.key,
                                             &scenario->producers[next.producer].headers);
    struct scenario_turn turn = {.trail = stay.trail,
                                 .queue = stay.queue,
                                 .rejected = rejected,
                                 .next_trail = trail_number(search, next),
                                 .targets = g_new(uint32_t, routed->len)};
    for (guint i = 0; i < routed->len; i++) {
        uint32_t target = g_array_index(routed, uint32_t, i);
        if (g_array_binary_search(skipped, &target, routes_compare, NULL))
            turn.cycles = true;
        else
            target_add(search, &turn, target);
    }
    search->targets += routed->len + skipped->len;
    g_array_append_val(search->turns, turn);
}

static uint64_t turn_rank(const struct scenario_turn *turn)
{
    return (uint64_t)turn->trail << 17 | (uint64_t)turn->queue << 1 | turn->rejected;
}

static int turn_compare(const void *one, const void *other)
{
    return (turn_rank(one) > turn_rank(other)) - (turn_rank(one) < turn_rank(other));
}

void dead_letters_trace(struct loading *loading, const struct tree_node *root)
{
    struct scenario *scenario = loading->scenario;
    g_autoptr(GArray) trails = g_array_new(FALSE, FALSE, sizeof(struct trail));
    g_autoptr(GArray) stays = g_array_new(FALSE, FALSE, sizeof(struct stay));
    g_autoptr(GArray) turns = g_array_new(FALSE, FALSE, sizeof(struct scenario_turn));
    g_autoptr(GHashTable) numbers = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct search search = {loading, root, trails, stays, turns, numbers, seen, 0};
    g_array_set_clear_func(trails, trail_clear);
    for (uint32_t i = 0; i < scenario->producer_count && stays->len <= TURNS_MAX; i++)
        producer_begin(&search, i);
    for (guint i = 0; i < stays->len; i++) {
        struct stay stay = g_array_index(stays, struct stay, i);
        const struct scenario_queue *queue = &scenario->queues[stay.queue];
        if (turns->len >= TURNS_MAX || trails->len >= TRAILS_MAX || search.targets > TARGETS_MAX) {
            problem_add(&loading->problems, rule_place(&search, stay.queue),
                        "dead letters can take too many ways: remove 'dead-letter' from queues that receive them");
            break;
        }
        turn_add(&search, stay, true);
        if (scenario_queue_expires(queue) || queue->delivery_limit > 0)
            turn_add(&search, stay, false);
    }
    g_array_sort(turns, turn_compare);
    scenario->trail_count = trails->len + 1;
    scenario->trail_origin = g_new(uint16_t, scenario->trail_count);
    for (guint i = 0; i < scenario->trail_count; i++)
        scenario->trail_origin[i] = i == 0 ? UINT16_MAX : g_array_index(trails, struct trail, i - 1).origin;
    scenario->turn_count = turns->len;
    scenario->turns = g_array_steal(turns, NULL);
}
