/* Divides the partitions of a topic among the consumers (members) of a group, as the assignors of Kafka's clients do.
 * group.c calls it at the end of a rebalance, whose result is a generation. Members are in the order of their ids. Each
 * one gets the same number of partitions, and some get one more.
 *
 * With `cooperative-sticky`, a member keeps the partitions that it reads, up to its share. The others stay without an
 * owner for one generation: their member gives them up and joins again (CooperativeStickyAssignor.java, in 4.1.0). */
#include "models/topic/internal.h"

struct division {
    struct pool *pool;
    struct topic *topic;
    uint32_t each, extra; /* partitions, and members with one more */
    uint32_t next;        /* the partitions below this one are claimed or given */
    struct omap claimed;
};

static void give(const struct division *division, struct group_member *member, uint64_t partition)
{
    pool_put(division->pool, &member->owns, partition, 1);
}

static void claims_keep(struct division *division, struct group_member *member)
{
    struct arena *arena = &division->pool->arena;
    uint32_t most = division->each + (division->extra > 0), claimed;
    for (uint64_t partition = 0; omap_ceiling(arena, &member->claims, partition, &partition, &claimed); partition++) {
        if (member->owns.count < most && omap_get(arena, &division->claimed, partition) == 0)
            give(division, member, partition);
        pool_put(division->pool, &division->claimed, partition, 1);
    }
    division->extra -= member->owns.count > division->each;
    omap_clear(arena, &member->claims);
}

static void unclaimed_give(struct division *division, struct group_member *member, uint32_t count)
{
    for (; member->owns.count < count && division->next < division->topic->config.partitions; division->next++)
        if (omap_get(&division->pool->arena, &division->claimed, division->next) == 0)
            give(division, member, division->next);
}

static void first_share(struct division *division, struct group_member *member, uint32_t rank)
{
    const struct topic *topic = division->topic;
    omap_clear(&division->pool->arena, &member->owns);
    if (topic->config.assignment == ASSIGNMENT_COOPERATIVE)
        claims_keep(division, member);
    else if (topic->config.assignment == ASSIGNMENT_RANGE)
        unclaimed_give(division, member, division->each + (rank < division->extra));
    else
        for (uint32_t partition = rank; partition < topic->config.partitions; partition += topic->group.members.count)
            give(division, member, partition);
}

void group_assign(struct pool *pool, struct topic *topic)
{
    uint32_t members = topic->group.members.count, partitions = topic->config.partitions, rank = 0;
    if (members == 0)
        return;
    struct division division = {
        .pool = pool, .topic = topic, .each = partitions / members, .extra = partitions % members};
    struct group_member *member = group_next(pool, topic, 0);
    for (; member != NULL; member = group_next(pool, topic, member->id + 1))
        first_share(&division, member, rank++);
    for (uint32_t more = 0; more < 2 && topic->config.assignment == ASSIGNMENT_COOPERATIVE; more++)
        for (member = group_next(pool, topic, 0); member != NULL; member = group_next(pool, topic, member->id + 1))
            unclaimed_give(&division, member, division.each + more);
    omap_clear(&pool->arena, &division.claimed);
}
