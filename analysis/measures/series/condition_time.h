/* Adds up the time (a spell) in which a condition holds for at least one of several nodes or queues (the holders).
 * rules.c uses it to measure, for example, how long any node had a memory or disk alarm. */
#ifndef CRASHQ_CONDITION_TIME_H
#define CRASHQ_CONDITION_TIME_H

#include <stdint.h>

struct condition_time {
    int holders;
    int64_t since_ns, before_ns;
};

static inline int64_t condition_time_ns(const struct condition_time *spell, int64_t now_ns)
{
    return spell->before_ns + (spell->holders > 0 ? now_ns - spell->since_ns : 0);
}

static inline void condition_time_change(struct condition_time *spell, int64_t now_ns, int more)
{
    *spell = (struct condition_time){spell->holders + more, now_ns, condition_time_ns(spell, now_ns)};
}

#endif
