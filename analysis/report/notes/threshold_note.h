/* Tells the reader which outage thresholds decided the verdict of a run, a comparison or a sweep. */
#ifndef CRASHQ_THRESHOLD_NOTE_H
#define CRASHQ_THRESHOLD_NOTE_H

#include "analysis/report/report.h"

/* Adds nothing if no threshold mattered. */
void threshold_note_add(const struct subject *subject);

#endif
