/* The parts of a chapter that need the events of a run, which a result does not store. They repeat its reproducer, and
 * use the repetition only if its fingerprint is the stored one. A real run has its events in history.csv. */
#ifndef CRASHQ_RETELL_H
#define CRASHQ_RETELL_H

#include "analysis/report/door.h"

extern const struct reteller reteller;

#endif
