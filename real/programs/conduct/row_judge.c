/* The verdict on a real program, as the lab calls it. */
#include "real/programs/conduct/conduct.h"

static struct guest_verdict verdict_reach(struct conduct *conduct, bool complete)
{
    conduct_end(conduct, complete);
    return (struct guest_verdict){.remarks = conduct->remarks, .detailed = conduct->detailed};
}

const struct guest_judge guest_judge = {
    .begin = conduct_new,
    .recorded = conduct_recorded,
    .end = verdict_reach,
    .measures = conduct_measures,
    .json = conduct_json,
    .free = conduct_free,
};
