/* Says how a setting acts on a row of the scorecard. The words are the rule of the simulator, not an observation, so
 * they explain a difference only if the setting is known to decide it. */
#ifndef CRASHQ_SETTING_EFFECTS_H
#define CRASHQ_SETTING_EFFECTS_H

#include "analysis/text/score_rows.h"

/* A clause such as "a confirm waits for the slowest replica in sync". NULL: there is none. */
const char *setting_effect(const char *path, const char *value, enum score_id row);

#endif
