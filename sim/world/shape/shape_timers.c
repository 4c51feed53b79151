/* Names the timers of simulated nodes and clients (actors) for traces. It also tells the simulator and the model
 * checker which timers are time-outs, such as an election timer, rather than ordinary delays. The shape is the fixed
 * configuration that is derived from the scenario. */
#include <stddef.h>
#include <string.h>

#include "sim/world/shape/shape.h"

static const char *const client_timers[] = {
    [TIMER_ARRIVAL] = "arrival",
    [TIMER_SERVICE] = "service",
    [TIMER_RETRY] = "retry",
    [TIMER_DEADLINE] = "deadline",
    [TIMER_RECONNECT] = "reconnect",
    [TIMER_RECONNECT + 1] = "reconnect-2",
    [TIMER_RECONNECT + 2] = "reconnect-3",
    [TIMER_RECONNECT + 3] = "reconnect-4",
    [TIMER_RECONNECT + 4] = "reconnect-5",
    [TIMER_CONNECT] = "connect",
    [TIMER_CONNECT + 1] = "connect-2",
    [TIMER_CONNECT + 2] = "connect-3",
    [TIMER_CONNECT + 3] = "connect-4",
    [TIMER_CONNECT + 4] = "connect-5",
    [TIMER_BATCH] = "batch",
    [TIMER_TASK] = "task",
};

static const char *const member_timers[CLIENT_TIMERS] = {[TIMER_POLL] = "poll",
                                                         [TIMER_SESSION] = "session",
                                                         [TIMER_HEARTBEAT] = "heartbeat",
                                                         [TIMER_COMMIT] = "commit",
                                                         [TIMER_TICK] = "tick"};

static const char *const node_timers[] = {
    [BROKER_TIMER_FSYNC] = "fsync",
    [BROKER_TIMER_CONNECT] = "connect",
    [BROKER_TIMER_ELECTION] = "election",
    [BROKER_TIMER_SHIP] = "ship",
    [BROKER_TIMER_ATTEMPT] = "attempt",
    [BROKER_TIMER_SUSPICION] = "suspicion",
    [BROKER_TIMER_FALL_BACK] = "fall-back",
    [BROKER_TIMER_RULES] = "rules",
    [BROKER_TIMER_CONSUMER] = "consumer",
    [BROKER_TIMER_ALARM] = "alarm",
    [BROKER_TIMER_LAG] = "lag",
    [BROKER_TIMER_SESSIONS] = "sessions",
    [BROKER_TIMER_TOPICS] = "topics",
    [BROKER_TIMER_WRITE_BACK] = "write-back",
};

/* Another model uses the numbers of the optional timers in its own way. */
static bool is_foreign(const struct world_shape *shape, uint32_t actor, uint32_t timer)
{
    return shape_is_node(shape, actor) && timer >= BROKER_TIMERS && shape->scenario->model != MODEL_BROKER;
}

static bool name_is_taken(const struct model *model, const char *name)
{
    for (uint32_t i = 0; i < MODEL_TIMERS_MAX; i++)
        if (model->timers[i].name != NULL && strcmp(model->timers[i].name, name) == 0)
            return true;
    return false;
}

const char *shape_timer_name(const struct world_shape *shape, uint32_t actor, uint32_t timer)
{
    bool is_node = shape_is_node(shape, actor);
    uint32_t named = is_node ? sizeof node_timers / sizeof *node_timers : sizeof client_timers / sizeof *client_timers;
    if (is_foreign(shape, actor, timer))
        return timer < TIMERS_MAX ? shape->model->timers[timer - BROKER_TIMERS].name : NULL;
    if (timer >= named || (is_node && name_is_taken(shape->model, node_timers[timer])))
        return NULL;
    if (!is_node && client_is_member(&shape->client[actor - shape->node_count]) && member_timers[timer] != NULL)
        return member_timers[timer];
    if (!is_node && timer == TIMER_RELEASE && shape->client[actor - shape->node_count].withholds)
        return "release";
    return is_node ? node_timers[timer] : client_timers[timer];
}

bool shape_timer_is_timeout(const struct world_shape *shape, uint32_t actor, uint32_t timer)
{
    if (is_foreign(shape, actor, timer))
        return shape->model->timers[timer - BROKER_TIMERS].is_timeout;
    if (shape_is_node(shape, actor))
        return timer == BROKER_TIMER_ELECTION || timer == BROKER_TIMER_ATTEMPT || timer == BROKER_TIMER_SUSPICION ||
               timer == BROKER_TIMER_FALL_BACK || timer == BROKER_TIMER_RULES || timer == BROKER_TIMER_CONSUMER ||
               timer == BROKER_TIMER_LAG || timer == BROKER_TIMER_SESSIONS || timer == BROKER_TIMER_TOPICS ||
               timer == BROKER_TIMER_WRITE_BACK;
    return timer == TIMER_RETRY || timer == TIMER_DEADLINE || (timer >= TIMER_CONNECT && timer < TIMER_BATCH);
}

bool shape_timer_elects(const struct world_shape *shape, uint32_t actor, uint32_t timer)
{
    if (is_foreign(shape, actor, timer))
        return shape_timer_is_timeout(shape, actor, timer);
    return shape_is_node(shape, actor) &&
           (timer == BROKER_TIMER_ELECTION || timer == BROKER_TIMER_ATTEMPT || timer == BROKER_TIMER_SUSPICION);
}

bool shape_timeout_prevents_rest(const struct world_shape *shape, uint32_t actor, uint32_t timer)
{
    return shape->scenario->model != MODEL_BROKER && shape_is_node(shape, actor) && timer != BROKER_TIMER_ATTEMPT;
}
