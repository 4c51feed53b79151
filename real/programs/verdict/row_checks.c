/* Exports the checks of verdict.h as a table of callbacks, `guest_judge`. Commands that replay a recorded run use it to
 * decide whether the real client program in that run (the guest) coped with the faults. */
#include "real/programs/verdict/verdict.h"

static const GArray *verdict_reach(struct program_verdict *verdict, bool complete)
{
    verdict_end(verdict, complete);
    return verdict->remarks;
}

const struct guest_judge guest_judge = {
    .begin = verdict_new,
    .recorded = verdict_recorded,
    .end = verdict_reach,
    .measures = verdict_measures,
    .json = verdict_json,
    .free = verdict_free,
};
