/* Compares the ends of two link faults. A role or a random target can be any node, and a zone can contain any
 * client. */
#include "analysis/measures/outages/link_overlap.h"

/* NULL stands for every node and client. */
static bool ends_may_meet(const struct scenario_selector *one, const struct scenario_selector *other)
{
    if (one == NULL || other == NULL)
        return true;
    if (one->zone != 0 && other->zone != 0)
        return one->zone == other->zone;
    if (one->kind < SELECT_PRODUCER && other->kind < SELECT_PRODUCER)
        return one->kind != SELECT_NODES || other->kind != SELECT_NODES || (one->nodes & other->nodes) != 0;
    if (one->zone != 0 || other->zone != 0)
        return true;
    bool same_member = one->member == other->member || one->member == 0 || other->member == 0;
    return one->kind == other->kind && one->client == other->client && same_member;
}

static const struct scenario_selector *far_end(const struct scenario_fault *fault)
{
    return fault->any_peer ? NULL : &fault->other;
}

bool faults_may_share_link(const struct scenario_fault *one, const struct scenario_fault *other)
{
    if (ends_may_meet(&one->target, &other->target) && ends_may_meet(far_end(one), far_end(other)))
        return true;
    if (one->one_way && other->one_way)
        return false;
    return ends_may_meet(&one->target, far_end(other)) && ends_may_meet(far_end(one), &other->target);
}
