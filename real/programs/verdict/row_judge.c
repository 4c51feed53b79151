/* Defines `guest_judge`, the table of functions through which the commands of the simulator get the verdict on a real
 * program. */
#include "real/programs/verdict/verdict.h"

static struct guest_verdict verdict_reach(struct program_verdict *verdict, bool complete)
{
    verdict_end(verdict, complete);
    return (struct guest_verdict){.remarks = verdict->remarks, .detailed = verdict->detailed};
}

const struct guest_judge guest_judge = {
    .begin = verdict_new,
    .recorded = verdict_recorded,
    .end = verdict_reach,
    .measures = verdict_measures,
    .json = verdict_json,
    .free = verdict_free,
};
