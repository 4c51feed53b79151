/* Reports the frames and connections of a simulated node, and the end of its log, to the test oracle
 * (models/oracle/audit.h), like a wire tap. These reports are no outputs, so a faulty node cannot leave them out, and
 * they do not change the fingerprint of a run. */
#ifndef CRASHQ_WIRE_TAP_H
#define CRASHQ_WIRE_TAP_H

#include "sim/world/part.h"

/* Before the outputs of the step that has this input. */
void wire_input(const struct part_context *context, const struct part_input *in, struct part_effects *effects);
/* The same for an input that is a frame. */
void wire_frame(const struct world_shape *shape, uint32_t node, uint16_t slot, const struct frame *frame,
                struct part_effects *effects);
/* After the host has performed outputs[index], one of the `count` outputs of a step of this node. */
void wire_output(const struct part_context *context, uint32_t node, const struct broker_output *outputs, uint32_t index,
                 uint32_t count, struct part_effects *effects);

/* The OBSERVE_LOG of a node that is up. `part`: its block. */
struct observation wire_log(const struct world_shape *shape, uint32_t node, const void *part, uint64_t log_bytes);

#endif
