/* Errands: observations and dead letters that arise in any number, deep inside other work. They wait in one list, so
 * that a step keeps to its outputs and a chain of dead letters needs no recursion. */
#include "models/broker/duty.h"

#define ERRAND_OUTPUTS 3

void errand_observe(struct step *step, const struct observation *seen)
{
    struct node *node = step->node;
    if (step_has_room(step, 1)) {
        step_output(step, OUTPUT_OBSERVE)->u.observation = *seen;
        return;
    }
    struct letter *letter = letter_push(node, &broker_of(node)->errands, &(struct frame){0});
    letter->node = ERRAND_OBSERVATION;
    letter->observation = *seen;
}

void errands_run(struct step *step)
{
    struct list *errands = &broker_of(step->node)->errands;
    while (errands->first != 0 && step_afford(step, ERRAND_OUTPUTS)) {
        struct letter letter = letter_pop(step->node, errands);
        if (letter.node == ERRAND_OBSERVATION)
            errand_observe(step, &letter.observation);
        else
            dead_letter_publish(step, &letter.frame);
    }
}
