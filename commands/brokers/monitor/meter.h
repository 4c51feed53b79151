/* The counters of each node of a run. A node reports only things that it can know itself: the frames of its own
 * clients, and the queues that it serves. Its counters begin at 0 after a restart. */
#ifndef CRASHQ_MONITOR_METER_H
#define CRASHQ_MONITOR_METER_H

#include "commands/brokers/monitor/metric.h"
#include "sim/world/world.h"

struct meter;
struct meter *meter_new(const struct world_shape *shape);
void meter_free(struct meter *meter);
const struct world_shape *meter_shape(const struct meter *meter);
/* The uptime of nodes ends at *now_ns, which is borrowed, instead of the last action. When the run begins, they have
 * been up for `age_ns`. */
void meter_use_clock(struct meter *meter, const int64_t *now_ns, int64_t age_ns);
/* The labels of a queue, instead of "/" and its name in the scenario. */
void meter_name_queue(struct meter *meter, uint32_t queue, const char *host, const char *name);

/* The listeners `applied` and `sink` of a simulator, with the meter as their context. It keeps the pointer `world`. */
void meter_applied(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                   const struct world_effects *effects);
void meter_recorded(void *context, const struct history_event *event);

enum meter_reach {
    METER_ANSWERS,
    METER_REFUSES, /* its process is dead, or boots */
    METER_SILENT,  /* its machine is off or isolated, or its process is paused */
};
enum meter_reach meter_reach(const struct meter *meter, uint32_t node);

/* Bits: the paths of RabbitMQ's plugin. */
enum meter_page { METER_PER_OBJECT = 1, METER_DETAILED = 2 };
/* Of a node that answers. */
void meter_read(const struct meter *meter, uint32_t node, unsigned pages, metric_sink sink, void *context);

#endif
