/* The list of outputs that a step fills. The caller provides room for OUTPUTS_MAX. */
#ifndef CRASHQ_OUTPUTS_H
#define CRASHQ_OUTPUTS_H

#include "models/base/check.h"
#include "models/contract/contract.h"

struct outputs {
    struct broker_output *list;
    uint32_t count;
};

static inline struct broker_output *outputs_add(struct outputs *outputs, enum output_kind kind)
{
    CHECK(outputs->count < OUTPUTS_MAX);
    struct broker_output *output = &outputs->list[outputs->count++];
    *output = (struct broker_output){.kind = (uint8_t)kind};
    return output;
}

static inline void outputs_send(struct outputs *outputs, uint16_t connection, const struct frame *frame)
{
    struct broker_output *output = outputs_add(outputs, OUTPUT_SEND);
    output->connection = connection;
    output->u.frame = *frame;
}

#endif
