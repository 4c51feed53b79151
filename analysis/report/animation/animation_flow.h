/* The way of the messages through a scenario, for the player: a station for each group of clients, each queue and each
 * dependency, with two numbers over time.
 *
 *   producer     messages that came due    those that await a confirm
 *   queue        waiting messages          messages that workers hold, or that await a retry
 *   consumer     processed messages        failed attempts
 *   dependency   waiting calls             running calls
 *
 * Its member in the JSON of the animation is `flow`: {times, stations}. A station is {kind, name, count, scales,
 * actors, next, values}. `actors` is the first actor and the one after the last. `next` lists stations, and `values`
 * has both numbers for each time. */
#ifndef CRASHQ_REPORT_ANIMATION_FLOW_H
#define CRASHQ_REPORT_ANIMATION_FLOW_H

#include "analysis/result/json.h"
#include "sim/world/history.h"
#include "sim/world/shape/shape.h"

enum { FLOW_STATIONS_MAX = 200 };

struct flow;
struct recorder;

/* NULL: the scenario has too many stations. */
struct flow *flow_new(const struct world_shape *shape, const struct recorder *recorder, double simulated_s);
void flow_free(struct flow *flow);
void flow_record(struct flow *flow, const struct history_event *event);
/* It keeps a bounded number of samples, and always the last one. */
void flow_sample(struct flow *flow, double time_s);
void flow_write(const struct flow *flow, struct json *json);

#endif
