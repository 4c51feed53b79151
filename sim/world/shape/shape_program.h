/* The parts of a world's shape that follow from the declaration of a model that is a program. */
#ifndef CRASHQ_WORLD_SHAPE_PROGRAM_H
#define CRASHQ_WORLD_SHAPE_PROGRAM_H

#include "sim/world/shape/shape.h"

struct program_setup program_setup_of(const struct world_shape *shape);
/* Removes each property that the program does not guarantee under all the faults of the question. */
void program_limit_promises(const struct program *program, const struct promise_question *question,
                            struct property_set *promised);

#endif
