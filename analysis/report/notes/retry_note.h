/* The notes about what a simulated producer's retries do not show. */
#ifndef CRASHQ_REPORT_RETRY_NOTE_H
#define CRASHQ_REPORT_RETRY_NOTE_H

struct subject;

void retry_notes_add(const struct subject *subject);

#endif
