/* Decides whether `crashq check` has tested an expectation about lost messages (check_losses.c). */
#ifndef CRASHQ_CHECK_LOSSES_H
#define CRASHQ_CHECK_LOSSES_H

#include "commands/lab/check/check.h"

/* The most faults in a schedule that the search has covered. */
uint32_t faults_covered(const struct checked *checked);
/* Whether the configuration permits a loss that an expectation forbids. */
bool loss_is_permitted(const struct world_shape *shape);
/* Why an expectation about losses was not tested; NULL: all were. Free it with g_free(). */
char *losses_undecided(const struct checked *checked);

#endif
