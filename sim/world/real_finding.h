/* A defect that crashq has found in the nodes of a real broker, such as a replica that differs from the others. It
 * breaks one of the usual properties, so results, hunts and reductions treat it like any other breach. */
#ifndef CRASHQ_WORLD_REAL_FINDING_H
#define CRASHQ_WORLD_REAL_FINDING_H

#include <stdbool.h>
#include <stdint.h>

#include "models/oracle/properties.h"

struct real_finding {
    enum property property;
    bool violated; /* false: the settings or the faults of the scenario permit it */
    bool is_late;  /* the data was still right after the last restart, so no single fault is its cause */
    int64_t time_ns;
    char detail[16];               /* tells defects apart that break the same property, such as "purge"; or empty */
    char expected[240], seen[240]; /* clauses without a full stop; empty: nothing was found */
};

#endif
