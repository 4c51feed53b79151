/* Chooses the sizes of buffers and windows for a shape. `timed` is true in a simulation, and in a model check that
 * continues one. */
#ifndef CRASHQ_SHAPE_SIZES_H
#define CRASHQ_SHAPE_SIZES_H

#include "sim/world/shape/shape.h"

/* The model checker needs small buffers of a fixed size: it copies whole states, and a few messages must fill each
 * buffer. A run that leads to the start of a check needs the same buffers. */
static inline bool shape_has_small_buffers(const struct world_shape *shape)
{
    return shape->purpose != SHAPE_RUN;
}

/* A timer for each message's deadline would multiply the model checker's states, so its producers share one. */
static inline bool shape_shares_deadlines(const struct world_shape *shape)
{
    return shape->purpose != SHAPE_RUN;
}

/* Sets window_frames, window_bytes and connection_frames. */
void shape_size_windows(struct world_shape *shape, bool timed);
struct core_sizes shape_core_sizes(const struct world_shape *shape, bool timed);
enum trim_wait shape_trim_wait(const struct world_shape *shape);
/* The records of one partition that a consumer of a log fetches ahead of its work. */
uint16_t shape_fetch_records(const struct world_shape *shape, const struct scenario_consumer *consumer);

#endif
