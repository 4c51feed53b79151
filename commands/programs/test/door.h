/* `crashq test`: a real program under every failure. It learns the program (traits.h), makes a plan for each run
 * (plan.h), judges and reduces it (attempt.h), and sums up all runs (campaign.h, test_result.h). */
#ifndef CRASHQ_TEST_DOOR_H
#define CRASHQ_TEST_DOOR_H

#include "commands/programs/test/campaign.h"

#endif
