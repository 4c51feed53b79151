/* The note about a limit that held work back. */
#ifndef CRASHQ_REPORT_LIMIT_NOTE_H
#define CRASHQ_REPORT_LIMIT_NOTE_H

struct subject;

/* Adds one note for each limit that explains a measure, and for each artefact of the simulator that acted. */
void limit_notes_add(const struct subject *subject);

#endif
