/* The note that names a setting which a design needs as the cause of its bad result. */
#ifndef CRASHQ_REPORT_DESIGN_COST_NOTE_H
#define CRASHQ_REPORT_DESIGN_COST_NOTE_H

struct subject;

/* Adds one note for each setting in the fields `design_costs`, with the first configuration that has it. */
void design_cost_notes_add(const struct subject *subject);

#endif
