/* Marks the keys of the key table (keys.h) that users can choose, unlike those that describe the load, the hardware or
 * a broker's inner workings. The search for a fix and `crashq tune` change only these keys. */
#ifndef CRASHQ_SCENARIO_CHOICES_H
#define CRASHQ_SCENARIO_CHOICES_H

#include "sim/scenario/keys/keys.h"

enum choice_role {
    CHOICE_GUARANTEE, /* up is the safe direction: going down gives up a guarantee, or discards work */
    CHOICE_DESIGN,    /* neither direction is safer */
    CHOICE_CAPACITY,  /* going up takes more machines */
    CHOICE_REPAIR,    /* it leaves the cause, and limits the damage */
};

struct choice_direction {
    const char *cost; /* a clause that can follow "but". NULL: this direction is never tried */
    /* It can help if a run shows one of these, which have spaces between them: a measure above 0, in which * stands for
     * any name; the key of a loss reason (loss_gaps.h); "other-loss"; or "poison". NULL: it fixes no failure. */
    const char *symptoms;
};

struct choice {
    uint8_t place; /* enum key_place */
    const char *name;
    enum choice_role role;
    const char *order; /* "low|high", in which * is any other value. A move goes to one end. NULL: it is a quantity */
    struct choice_direction up, down;
    const char *finite; /* the value to try if the quantity is "never" or "unlimited"; or NULL */
};

/* In the order of the trials: guarantees, then the causes that a symptom points to, capacity, and repairs. A key can
 * have several rows. Ends with a NULL name. */
extern const struct choice choices[];

#endif
