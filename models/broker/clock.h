/* Reads the clocks of a simulated broker node in milliseconds, and arms its timers for deadlines such as TTLs. A bell
 * is one timer for the earliest of many deadlines, and a step is the handling of one input. Private to this folder. */
#ifndef CRASHQ_BROKER_CLOCK_H
#define CRASHQ_BROKER_CLOCK_H

#include "models/base/units.h"
#include "models/replication/replication.h"

/* A timer for the earliest of many times. Times are above 0. */
struct bell {
    int64_t wanted_ms; /* 0: none */
    int64_t armed_ms;  /* the same between steps */
};

static inline int64_t ms_rounded_up(int64_t ns)
{
    return ns / NS_PER_MS + (ns % NS_PER_MS > 0);
}

static inline int64_t step_ms(const struct step *step)
{
    return step->in->now_ns / NS_PER_MS;
}

/* The wall clock, which only TTLs use: an expiry must mean the same at another node, and after a restart. A clock that
 * was set back can be below 0. */
static inline int64_t step_wall_ms(const struct step *step)
{
    return step->in->wall_ns / NS_PER_MS - (step->in->wall_ns % NS_PER_MS < 0);
}

/* At least `length_ns` from now. */
static inline int64_t step_ms_after(const struct step *step, int64_t length_ns)
{
    return ms_rounded_up(ns_later(step->in->now_ns, length_ns));
}

/* 0 stands for none. */
static inline int64_t ms_earlier(int64_t a_ms, int64_t b_ms)
{
    return a_ms == 0 || (b_ms != 0 && b_ms < a_ms) ? b_ms : a_ms;
}

static inline void bell_want(struct bell *bell, int64_t at_ms)
{
    bell->wanted_ms = ms_earlier(bell->wanted_ms, at_ms);
}

/* Its timer has fired. Returns the time up to which things are due, which in a check is not the present. */
static inline int64_t bell_rung(const struct step *step, struct bell *bell)
{
    int64_t at_ms = bell->armed_ms;
    CHECK(at_ms != 0);
    *bell = (struct bell){0};
    return at_ms > step_ms(step) ? at_ms : step_ms(step);
}

/* At the end of a step; at most one output. */
static inline void bell_arm(struct step *step, struct bell *bell, enum optional_timer timer)
{
    if (bell->wanted_ms == bell->armed_ms)
        return;
    bell->armed_ms = bell->wanted_ms;
    struct broker_output *output = step_output(step, bell->armed_ms == 0 ? OUTPUT_CANCEL : OUTPUT_ARM);
    output->timer = (uint16_t)timer;
    if (bell->armed_ms == 0)
        return;
    int64_t left_ns = bell->armed_ms * NS_PER_MS - step->in->now_ns;
    output->flags = timer == BROKER_TIMER_ALARM ? 0 : OUTPUT_TIMEOUT;
    output->u.arm.min_ns = output->u.arm.max_ns = left_ns > 0 ? left_ns : 0;
}

#endif
