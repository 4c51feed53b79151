/* Adds up the time (a spell) in which a condition holds for at least one of several nodes or queues (the holders).
 * rules.c uses it to measure, for example, how long any node had a memory or disk alarm. */
#ifndef CRASHQ_SPELL_H
#define CRASHQ_SPELL_H

#include <stdint.h>

struct spell {
    int holders;
    int64_t since_ns, before_ns;
};

static inline int64_t spell_ns(const struct spell *spell, int64_t now_ns)
{
    return spell->before_ns + (spell->holders > 0 ? now_ns - spell->since_ns : 0);
}

static inline void spell_change(struct spell *spell, int64_t now_ns, int more)
{
    *spell = (struct spell){spell->holders + more, now_ns, spell_ns(spell, now_ns)};
}

#endif
