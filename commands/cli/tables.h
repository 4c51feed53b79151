/* Gives the scenario language the faults, measures, events and models of crashq. */
#ifndef CRASHQ_PROGRAM_TABLES_H
#define CRASHQ_PROGRAM_TABLES_H

void tables_install(void);

#endif
