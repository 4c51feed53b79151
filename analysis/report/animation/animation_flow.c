/* Collects the stations of a run's flow, and samples their numbers. See animation_flow.h. */
#include "analysis/report/animation/animation_flow.h"

#include "analysis/measures/recorder.h"
#include "sim/scenario/job_settings.h"

enum { SAMPLES_MAX = 500, VALUES_MAX = 40000 };
enum station_kind { STATION_PRODUCER, STATION_QUEUE, STATION_CONSUMER, STATION_DEPENDENCY, STATION_KINDS };

struct flow {
    const struct world_shape *shape;
    const struct recorder *recorder;
    uint32_t first[STATION_KINDS + 1]; /* the stations are numbered by kind, and then as in the scenario */
    uint64_t (*now)[2];                /* by station */
    GArray *times, *samples;           /* double; copies of `now` */
    double spacing_s;
};

/* The publishers of a pipeline's stages come after the user's producers, and belong to their workers. */
static uint32_t source_count(const struct scenario *scenario)
{
    uint32_t count = 0;
    while (count < scenario->producer_count && scenario->producers[count].stage == 0)
        count++;
    return count;
}

struct flow *flow_new(const struct world_shape *shape, const struct recorder *recorder, double simulated_s)
{
    const struct scenario *scenario = shape->scenario;
    uint32_t counts[] = {source_count(scenario), scenario->queue_count, scenario->consumer_count,
                         scenario->dependency_count};
    struct flow flow = {.shape = shape, .recorder = recorder};
    for (int kind = 0; kind < STATION_KINDS; kind++)
        flow.first[kind + 1] = flow.first[kind] + counts[kind];
    uint32_t stations = flow.first[STATION_KINDS];
    if (stations == 0 || stations > FLOW_STATIONS_MAX)
        return NULL;
    flow.now = g_malloc0_n(stations, sizeof *flow.now);
    flow.times = g_array_new(FALSE, FALSE, sizeof(double));
    flow.samples = g_array_new(FALSE, FALSE, stations * sizeof *flow.now);
    flow.spacing_s = simulated_s / MIN(SAMPLES_MAX, VALUES_MAX / (2 * stations));
    return g_memdup2(&flow, sizeof flow);
}

void flow_free(struct flow *flow)
{
    g_array_unref(flow->times);
    g_array_unref(flow->samples);
    g_free(flow->now);
    g_free(flow);
}

/* NULL: the actor is in no group of this kind. */
static uint64_t *group_values(const struct flow *flow, enum station_kind kind, uint32_t actor)
{
    const struct shape_actor *self = &flow->shape->actors[actor];
    uint32_t station = flow->first[kind] + self->group;
    bool of_kind = !self->is_node && (self->kind == CLIENT_CONSUMER) == (kind == STATION_CONSUMER);
    return of_kind && station < flow->first[kind + 1] ? flow->now[station] : NULL;
}

static void observation_count(struct flow *flow, const struct observation *seen)
{
    bool answers = seen->kind == OBSERVE_ANSWERED || seen->kind == OBSERVE_ABANDONED;
    bool produces = answers || seen->kind == OBSERVE_ATTEMPTED;
    if (!produces && seen->kind != OBSERVE_COMPLETED)
        return;
    uint64_t *values = group_values(flow, produces ? STATION_PRODUCER : STATION_CONSUMER, seen->actor);
    if (values == NULL)
        return;
    values[0] += !answers;
    if (produces && flow->shape->scenario->producers[flow->shape->actors[seen->actor].group].confirms)
        values[1] = answers ? values[1] - (values[1] > 0) : values[1] + 1;
}

void flow_record(struct flow *flow, const struct history_event *event)
{
    const struct transition *step = event->kind == HISTORY_TRANSITION ? event->transition : NULL;
    if (event->kind == HISTORY_OBSERVED)
        observation_count(flow, event->observation);
    if (step != NULL &&
        (step->kind == TRANSITION_FAILURE || step->kind == TRANSITION_DISCARD || step->kind == TRANSITION_BACKOFF))
        flow->now[flow->first[STATION_CONSUMER] + flow->shape->actors[step->actor].group][1]++;
    if (event->kind == HISTORY_CALL) {
        uint64_t *values = flow->now[flow->first[STATION_DEPENDENCY] + event->call->dependency];
        values[0] = event->call->waiting;
        values[1] = event->call->running;
    }
}

void flow_sample(struct flow *flow, double time_s)
{
    for (uint32_t queue = 0; queue < flow->shape->scenario->queue_count; queue++) {
        const struct queue_length *length = &flow->recorder->queues[queue];
        uint64_t *values = flow->now[flow->first[STATION_QUEUE] + queue];
        values[0] = length->ready;
        values[1] = (length->is_log ? 0 : length->held - MIN(length->held, length->ready)) + length->buffered;
    }
    guint kept = flow->times->len;
    const double *times = (const double *)(const void *)flow->times->data;
    if (kept >= 2 && times[kept - 1] - times[kept - 2] < flow->spacing_s)
        kept--;
    g_array_append_val(g_array_set_size(flow->times, kept), time_s);
    g_array_append_vals(g_array_set_size(flow->samples, kept), flow->now, 1);
}

/* ---- JSON ---- */

static bool queue_dead_letters_to(const struct scenario *scenario, uint32_t queue, uint32_t target)
{
    for (const struct scenario_turn *turn = scenario->turns; turn < scenario->turns + scenario->turn_count; turn++)
        for (uint32_t i = 0; turn->queue == queue && i < turn->target_count; i++)
            if (turn->targets[i] == target)
                return true;
    return false;
}

/* Whether messages or calls go from one station to another. Both have their numbers in the scenario. */
static bool station_feeds(const struct scenario *scenario, enum station_kind kind, uint32_t from,
                          enum station_kind next_kind, uint32_t to)
{
    const struct scenario_consumer *consumer = kind == STATION_CONSUMER ? &scenario->consumers[from] : NULL;
    if (kind == STATION_PRODUCER && next_kind == STATION_QUEUE)
        return scenario_producer_enters(&scenario->producers[from], to);
    if (kind == STATION_QUEUE && next_kind == STATION_QUEUE)
        return queue_dead_letters_to(scenario, from, to);
    if (kind == STATION_QUEUE && next_kind == STATION_CONSUMER)
        return scenario->consumers[to].queue == from;
    if (consumer != NULL && next_kind == STATION_QUEUE)
        return consumer->publisher != 0 && scenario_producer_enters(&scenario->producers[consumer->publisher - 1], to);
    return consumer != NULL && next_kind == STATION_DEPENDENCY && consumer_calls(scenario, consumer, to);
}

static void actors_write(const struct flow *flow, struct json *json, enum station_kind kind, uint32_t index)
{
    const struct world_shape *shape = flow->shape;
    uint32_t end = kind == STATION_DEPENDENCY ? shape->actor_count + index + 1 : 0, count = end > 0;
    for (uint32_t actor = 0; (kind == STATION_PRODUCER || kind == STATION_CONSUMER) && actor < shape->actor_count;
         actor++)
        if (group_values(flow, kind, actor) == flow->now[flow->first[kind] + index]) {
            end = actor + 1;
            count++;
        }
    json_open(json, "actors", '[');
    json_unsigned(json, NULL, end - count);
    json_unsigned(json, NULL, end);
    json_close(json, ']');
}

static void station_write(const struct flow *flow, struct json *json, enum station_kind kind, uint32_t index)
{
    static const char *const kinds[] = {"producer", "queue", "consumer", "dependency"};
    const struct scenario *scenario = flow->shape->scenario;
    json_open(json, NULL, '{');
    json_string(json, "kind", kinds[kind]);
    if (kind == STATION_PRODUCER) {
        json_string(json, "name", scenario->producers[index].name);
        json_unsigned(json, "count", scenario->producers[index].count);
    } else if (kind == STATION_CONSUMER) {
        json_string(json, "name", scenario->consumers[index].name);
        json_unsigned(json, "count", scenario->consumers[index].count);
        json_bool(json, "scales", scenario->consumers[index].autoscale != NULL);
    } else {
        json_string(json, "name",
                    kind == STATION_QUEUE ? scenario->queues[index].name : scenario->dependencies[index].name);
    }
    actors_write(flow, json, kind, index);
    json_open(json, "next", '[');
    for (enum station_kind next_kind = 0; next_kind < STATION_KINDS; next_kind++)
        for (uint32_t next = flow->first[next_kind]; next < flow->first[next_kind + 1]; next++)
            if (station_feeds(scenario, kind, index, next_kind, next - flow->first[next_kind]))
                json_unsigned(json, NULL, next);
    json_close(json, ']');
    const uint64_t *values = (const uint64_t *)(const void *)flow->samples->data;
    json_open(json, "values", '[');
    for (guint sample = 0; sample < flow->times->len; sample++)
        for (guint which = 0; which < 2; which++)
            json_unsigned(json, NULL,
                          values[2 * (sample * flow->first[STATION_KINDS] + flow->first[kind] + index) + which]);
    json_close(json, ']');
    json_close(json, '}');
}

void flow_write(const struct flow *flow, struct json *json)
{
    json_open(json, "flow", '{');
    json_open(json, "times", '[');
    for (guint i = 0; i < flow->times->len; i++)
        json_number(json, NULL, g_array_index(flow->times, double, i));
    json_close(json, ']');
    json_open(json, "stations", '[');
    for (enum station_kind kind = 0; kind < STATION_KINDS; kind++)
        for (uint32_t station = flow->first[kind]; station < flow->first[kind + 1]; station++)
            station_write(flow, json, kind, station - flow->first[kind]);
    json_close(json, ']');
    json_close(json, '}');
}
