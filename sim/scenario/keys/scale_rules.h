/* States how each key of a scenario changes under `scale` (scale.h). A key without a rule cannot be scaled. */
#ifndef CRASHQ_SCENARIO_SCALE_RULES_H
#define CRASHQ_SCENARIO_SCALE_RULES_H

#include "sim/scenario/keys/keys.h"

enum scale_action {
    SCALE_KEEP,     /* the value stays; the keys below it have their own rules */
    SCALE_KEEP_ALL, /* it stays with all that is below it */
    SCALE_PARTS,    /* a number of identical parts, which the factor must divide */
    SCALE_DIVIDE,   /* a rate or a limit, which may be rounded */
    SCALE_STRETCH,  /* a time, which is multiplied */
    SCALE_REJECT,   /* unless it has its default */
};

/* A key's `fallback` is scaled like a written value. A default that only the simulator knows needs a decision. */
enum scale_default {
    SCALE_DEFAULT_UNDECIDED,
    SCALE_DEFAULT_INERT,   /* no limit, and no work */
    SCALE_DEFAULT_DOUBTED, /* it stays, and scale_doubts.c finds the runs in which the full load could reach it */
};

/* Bits. */
enum scale_condition {
    IF_FEWER_QUEUES = 1,     /* whole queues are left out, with their clients */
    IF_SMALLER_QUEUES = 2,   /* otherwise: each queue gets fewer messages */
    IF_FEWER_PRODUCERS = 4,  /* ... because each group has fewer producers */
    IF_SLOWER_PRODUCERS = 8, /* ... or because each producer sends less */
    IF_LOG = 16,             /* the key belongs to a log, or to one of its clients */
    IF_NO_LOG = 32,
};

struct scale_rule {
    enum key_place place;
    const char *names; /* separated by spaces */
    enum scale_action action;
    unsigned conditions; /* unless all of them hold, the action is SCALE_KEEP */
    const char *reason;  /* SCALE_REJECT */
    enum scale_default unset;
};

/* NULL: the key has none. */
const struct scale_rule *scale_rule_find(enum key_place place, const char *name);

#endif
