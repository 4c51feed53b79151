/* Chooses the moves of a random walk.
 *
 * With fixed probabilities, all walks would look alike, and most faults would hit a node that has nothing to lose. So
 * each walk has a style of its own (swarm testing, Groce et al. 2012):
 *
 * - It has its own weight for each class of actions, and omits about half of the kinds of faults.
 * - It slows some nodes, disks and connections for a while, because many bugs need a message that is very late.
 * - It often crashes a node right after one class of actions has changed its disk, before the others know of that.
 * - It may keep a bare majority up. Consecutive majorities then share a single node, on which all safety depends. */
#include "models/base/draw.h"
#include "sim/check/random_walks/random_walk.h"

#define CALM_MOVES 100u /* at the end, without faults, so that liveness can be judged */
#define USUAL_SPEED 16u /* a slow part has the speed 1 */
#define SLOW_ONE_IN 4u
#define MOVES_AT_SAME_SPEEDS 50u /* on average */
#define INSIDE_STEP_ONE_IN 4u    /* of the crashes */
#define NO_TARGET UINT32_MAX

enum move_class {
    MOVE_WORK,
    MOVE_DISK,
    MOVE_CLIENT_FRAME,
    MOVE_PEER_FRAME,
    MOVE_NODE_TIMER,
    MOVE_CLIENT_TIMER,
    MOVE_REPAIR,
    MOVE_EARLY_TIMEOUT,
    MOVE_KILL,
    MOVE_POWER_OFF,
    MOVE_PEER_BREAK,
    MOVE_CLIENT_BREAK,
    MOVE_SUSPICION,
    MOVE_OTHER_FAULT,
    MOVE_CLASSES,
    MOVE_FIRST_FAULT = MOVE_EARLY_TIMEOUT,
};

/* A walk multiplies each by 1, 3 or 9. */
static const uint32_t usual_weights[MOVE_CLASSES] = {
    [MOVE_WORK] = 300,      [MOVE_DISK] = 100,        [MOVE_CLIENT_FRAME] = 100, [MOVE_PEER_FRAME] = 100,
    [MOVE_NODE_TIMER] = 30, [MOVE_CLIENT_TIMER] = 10, [MOVE_REPAIR] = 5,         [MOVE_EARLY_TIMEOUT] = 3,
    [MOVE_KILL] = 3,        [MOVE_POWER_OFF] = 3,     [MOVE_PEER_BREAK] = 3,     [MOVE_CLIENT_BREAK] = 1,
    [MOVE_SUSPICION] = 3,   [MOVE_OTHER_FAULT] = 3,
};

struct walk_style {
    struct stream random;
    uint32_t weights[MOVE_CLASSES];
    uint32_t *speeds;        /* by part */
    uint32_t faulty_moves;   /* before the calm ones */
    enum move_class trigger; /* after such a move has changed a disk, its node crashes ... */
    uint32_t trigger_one_in; /* ... so often */
    bool only_triggered;     /* there are no other faults */
    bool bare_majority;      /* a node restarts only if no majority is up */
    uint32_t last_crashed;   /* this node then stays down, if another one can restart */
};

/* The options among which one move is chosen. */
struct option_range {
    enum move_class first, end;
    uint32_t target; /* the node that must crash, or NO_TARGET */
};

static enum move_class fault_class(const struct world_shape *shape, const struct action *action)
{
    if (action->kind == ACTION_CRASH && shape_is_node(shape, action->actor))
        return action->power ? MOVE_POWER_OFF : MOVE_KILL;
    if (action->kind == ACTION_BREAK && shape_joins_nodes(shape, action->connection))
        return MOVE_PEER_BREAK;
    if (action->kind == ACTION_BREAK || action->kind == ACTION_CRASH)
        return MOVE_CLIENT_BREAK;
    if (action->kind == ACTION_HAND_OVER || action->kind == ACTION_DISK_ERROR || action->kind == ACTION_PROMOTE)
        return MOVE_OTHER_FAULT;
    return MOVE_SUSPICION;
}

static enum move_class option_class(const struct random_walker *walker, const struct walk_option *option)
{
    const struct world_shape *shape = walker->worker->explorer->shape;
    const struct action *action = walk_action(walker, option->offer->action);
    if (option->early || action->early)
        return MOVE_EARLY_TIMEOUT;
    switch ((enum action_order)option->offer->order) {
    case ORDER_OWN_WORK:
        return MOVE_WORK;
    case ORDER_DISK:
        return MOVE_DISK;
    case ORDER_MESSAGE:
        return MOVE_CLIENT_FRAME;
    case ORDER_PEER_MESSAGE:
        return MOVE_PEER_FRAME;
    case ORDER_DELAY:
    case ORDER_TIMER:
        return shape_is_node(shape, action->actor) ? MOVE_NODE_TIMER : MOVE_CLIENT_TIMER;
    case ORDER_ANY_TIME:
    case ORDER_NEVER:
        return MOVE_REPAIR;
    case ORDER_FAULT:
        break;
    }
    return fault_class(shape, action);
}

/* The index at which the running sum of the weights exceeds a random number. `count`: all weights are 0. */
static uint32_t weighted_index(const uint32_t *weights, uint32_t count, struct stream *random)
{
    uint64_t total = 0;
    for (uint32_t i = 0; i < count; i++)
        total += weights[i];
    uint32_t index = 0;
    for (uint64_t at = draw_below(stream_next(random), total); index < count && at >= weights[index]; index++)
        at -= weights[index];
    return index;
}

/* A fault that loses all frames in flight differs most from a mere delay, so it is preferred to its other variants. */
static uint32_t fault_weight(const struct action *action, uint32_t target)
{
    if (target != NO_TARGET && action->actor != target)
        return 0;
    bool spares_frames = action->kind == ACTION_CRASH ? action->argument == ACTION_IN_FLIGHT_DELIVERED
                                                      : action->keep[0] + action->keep[1] > 0;
    return spares_frames ? USUAL_SPEED / 4 : USUAL_SPEED;
}

static uint32_t nodes_up(const struct random_walker *walker)
{
    const struct explorer *explorer = walker->worker->explorer;
    uint32_t count = 0;
    for (uint32_t node = 0; node < explorer->shape->node_count; node++)
        count += contents_offers(&explorer->contents, walker->tuple[node])->up;
    return count;
}

static uint32_t option_weight(const struct random_walker *walker, const struct walk_style *style,
                              const struct walk_option *option)
{
    uint32_t nodes = walker->worker->explorer->shape->node_count;
    if (!style->bare_majority || option->part >= nodes ||
        walk_action(walker, option->offer->action)->kind != ACTION_RESTART)
        return style->speeds[option->part];
    if (2 * nodes_up(walker) > nodes)
        return 0;
    return option->part == style->last_crashed ? 1 : USUAL_SPEED * USUAL_SPEED;
}

/* Chooses a class, and then an option in it, so that a fault with many variants is not more likely. NULL: none. */
static const struct walk_option *option_choose(const struct random_walker *walker, struct walk_style *style,
                                               struct option_range range)
{
    uint32_t count = walker->option_count, weights[count + 1], by_class[MOVE_CLASSES] = {0};
    enum move_class classes[count + 1];
    for (uint32_t i = 0; i < count; i++) {
        const struct walk_option *option = &walker->options[i];
        enum move_class class = classes[i] = option_class(walker, option);
        if (class < range.first || class >= range.end)
            continue;
        weights[i] = class < MOVE_FIRST_FAULT ? option_weight(walker, style, option)
                                              : fault_weight(walk_action(walker, option->offer->action), range.target);
        if (by_class[class] < weights[i] * style->weights[class])
            by_class[class] = weights[i] * style->weights[class];
    }
    uint32_t chosen = weighted_index(by_class, MOVE_CLASSES, &style->random);
    if (chosen == MOVE_CLASSES)
        return NULL;
    for (uint32_t i = 0; i < count; i++)
        if (classes[i] != chosen)
            weights[i] = 0;
    return &walker->options[weighted_index(weights, count, &style->random)];
}

static uint32_t random_below(struct walk_style *style, uint32_t count)
{
    return (uint32_t)draw_below(stream_next(&style->random), count);
}

static void style_choose(struct walk_style *style)
{
    static const uint32_t factors[] = {1, 3, 9};
    static const enum move_class triggers[] = {MOVE_DISK, MOVE_CLIENT_FRAME, MOVE_PEER_FRAME, MOVE_CLASSES};
    for (uint32_t class = 0; class < MOVE_CLASSES; class++) {
        style->weights[class] = usual_weights[class] * factors[random_below(style, 3)];
        if (class >= MOVE_FIRST_FAULT && random_below(style, 2) == 0)
            style->weights[class] = 0;
    }
    style->faulty_moves = (WALK_MOVES_MAX - CALM_MOVES) >> random_below(style, 2);
    style->trigger = triggers[random_below(style, 4)];
    /* Clients send few frames, and the other classes many. */
    style->trigger_one_in = (style->trigger == MOVE_CLIENT_FRAME ? 1u : 4u) << random_below(style, 2);
    style->only_triggered = style->trigger != MOVE_CLASSES && random_below(style, 2) == 0;
    style->bare_majority = random_below(style, 2) == 0;
}

static void style_calm(struct walk_style *style)
{
    for (uint32_t class = MOVE_FIRST_FAULT; class < MOVE_CLASSES; class++)
        style->weights[class] = 0;
    style->bare_majority = false;
}

/* NULL: nothing can happen. `target` is the node that should crash now, or NO_TARGET. */
static const struct walk_option *move_choose(const struct random_walker *walker, struct walk_style *style,
                                             uint32_t target, uint32_t *ret_crash)
{
    const struct option_range calm = {0, MOVE_FIRST_FAULT, NO_TARGET};
    const struct walk_option *option = NULL;
    if (target != NO_TARGET)
        option = option_choose(walker, style, (struct option_range){MOVE_KILL, MOVE_POWER_OFF + 1, target});
    if (option != NULL)
        return option;
    if (style->only_triggered)
        return option_choose(walker, style, calm);
    option = option_choose(walker, style, (struct option_range){0, MOVE_CLASSES, NO_TARGET});
    enum move_class class = option != NULL ? option_class(walker, option) : MOVE_CLASSES;
    if ((class != MOVE_KILL && class != MOVE_POWER_OFF) || random_below(style, INSIDE_STEP_ONE_IN) != 0)
        return option;
    const struct walk_option *step = option_choose(walker, style, calm);
    if (step == NULL)
        return option;
    *ret_crash = option->offer->action;
    return step;
}

/* Applies the next move, and sets *target for the one after it. Returns whether the path continues. */
static bool move_take(struct random_walker *walker, struct walk_style *style, struct walk_path *path, uint32_t *target)
{
    const struct explorer *explorer = walker->worker->explorer;
    struct walk_move move = {.seed = stream_next(&style->random)};
    const struct walk_option *option = move_choose(walker, style, *target, &move.crash);
    if (option == NULL)
        return false;
    move.offered = option->offer->action;
    move.early = option->early;
    enum move_class class = option_class(walker, option);
    if (class == MOVE_KILL || class == MOVE_POWER_OFF)
        style->last_crashed = walk_action(walker, move.offered)->actor;
    uint32_t actor = catalogue_at(&explorer->catalogue, move.offered)->actor;
    *target = NO_TARGET;
    if (class != style->trigger || actor >= explorer->shape->node_count)
        return random_walker_move(walker, path, move);
    const uint32_t *disk = &walker->tuple[shape_part_disk(explorer->shape, actor)], before = *disk;
    bool continues = random_walker_move(walker, path, move);
    if (*disk != before && random_below(style, style->trigger_one_in) == 0)
        *target = actor;
    return continues;
}

void random_walk_take(struct random_walker *walker, uint64_t number, struct walk_path *ret_path)
{
    const struct world_shape *shape = walker->worker->explorer->shape;
    uint32_t speeds[shape->part_count], target = NO_TARGET;
    struct walk_style style = {.speeds = speeds};
    stream_seed(&style.random, shape->scenario->seed, DRAW_FAULT, number);
    style_choose(&style);
    bool continues = random_walker_begin(walker, ret_path);
    while (continues && ret_path->length < style.faulty_moves + CALM_MOVES) {
        if (ret_path->length == 0 || random_below(&style, MOVES_AT_SAME_SPEEDS) == 0)
            for (uint32_t part = 0; part < shape->part_count; part++)
                speeds[part] = random_below(&style, SLOW_ONE_IN) == 0 ? 1 : USUAL_SPEED;
        if (ret_path->length == style.faulty_moves)
            style_calm(&style);
        continues = move_take(walker, &style, ret_path, &target);
    }
}
