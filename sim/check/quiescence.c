/* Recognises and judges the quiet states of a check. They stand for the end of a run. */
#include <string.h>

#include "sim/check/expansion.h"
#include "sim/world/parts/wire_tap.h"

static bool is_reconnection(const struct world_shape *shape, const struct action *action)
{
    return action->kind == ACTION_TIMER && shape->pair_count > 0 && action->actor < shape->node_count &&
           action->argument == BROKER_TIMER_CONNECT;
}

bool content_may_be_quiet(const struct explorer *explorer, uint32_t content)
{
    const struct offers *offers = contents_offers(&explorer->contents, content);
    for (uint32_t i = 0; i < offers->faults; i++)
        if (offers->list[i].progress &&
            !is_reconnection(explorer->shape, &catalogue_at(&explorer->catalogue, offers->list[i].action)->action))
            return false;
    return true;
}

/* A node retries the connection to a lost peer forever. While the peer is down, this is not progress. */
static bool reconnects_to_down_node(const struct expansion *expansion, const struct offer *offer)
{
    const struct explorer *explorer = expansion->explorer;
    const struct world_shape *shape = explorer->shape;
    const struct action *action = &catalogue_at(&explorer->catalogue, offer->action)->action;
    if (!is_reconnection(shape, action))
        return false;
    for (uint32_t peer = 0; peer < action->actor; peer++) {
        uint32_t part = shape_part_connection(shape, shape_connection_between(shape, peer, action->actor, 0));
        bool joined = part_body(expansion, part)->length > 0 || part_body(expansion, part + 1)->length > 0;
        if (part_content(expansion, peer)->up && !joined)
            return false;
    }
    return true;
}

bool state_is_quiet(const struct expansion *expansion)
{
    for (uint32_t at = 0; at < expansion->active_count; at++) {
        const struct offers *content = part_content(expansion, expansion->active[at]);
        for (uint32_t i = 0; i < content->faults; i++)
            if (content->list[i].progress && !reconnects_to_down_node(expansion, &content->list[i]))
                return false;
    }
    return true;
}

static void timeouts_note(const struct explorer *explorer, const struct offers *node, struct observation *seen)
{
    for (uint32_t i = 0; i < node->count; i++) {
        if (node->list[i].timeout != 1)
            continue;
        const struct action *action = &catalogue_at(&explorer->catalogue, node->list[i].action)->action;
        quiet_note_timeout(seen, explorer->shape, action->actor, action->argument);
    }
}

static void quiet_observe(struct expansion *expansion, struct successor *quiet, struct observation seen)
{
    struct explorer *explorer = expansion->explorer;
    struct part_input input;
    memset(&input, 0, sizeof input);
    input.part = shape_part_monitor(explorer->shape);
    input.kind = PART_MONITOR_OBSERVE;
    input.u.observation = seen;
    if (quiet->kind == SUCCESSOR_DONE)
        successor_observe(quiet, &expansion->worker->stepper, catalogue_input(&explorer->catalogue, &input));
}

static struct observation node_log(const struct expansion *expansion, uint32_t node)
{
    const struct explorer *explorer = expansion->explorer;
    uint8_t *block = expansion->worker->stepper.block;
    uint32_t used = contents_read(&explorer->contents, expansion->tuple[shape_part_disk(explorer->shape, node)], block);
    struct disk_view log;
    part_disk_view(block, &log);
    memset(block, 0, used);
    used = contents_read(&explorer->contents, expansion->tuple[node], block);
    struct observation seen = wire_log(explorer->shape, node, block, log.end - log.start);
    memset(block, 0, used);
    return seen;
}

/* The monitor gets the same observations as from world_judge_quiet(). */
void quiet_judge(struct expansion *expansion, struct successor *quiet)
{
    struct observation seen = {.kind = OBSERVE_QUIET};
    for (uint32_t node = 0; node < expansion->explorer->shape->node_count; node++) {
        if (!part_content(expansion, node)->up)
            continue;
        timeouts_note(expansion->explorer, part_content(expansion, node), &seen);
        quiet_observe(expansion, quiet, node_log(expansion, node));
    }
    quiet_observe(expansion, quiet, seen);
}
