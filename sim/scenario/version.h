/* Defines the version numbers of crashq and of its file format, which it writes into scenarios and results. */
#ifndef CRASHQ_SCENARIO_VERSION_H
#define CRASHQ_SCENARIO_VERSION_H

/* Of the program. Each release has its own. */
#define CRASHQ_VERSION "0.11.0"

/* Of scenarios, reproducers and result folders, in their field `schema`. Formats 1 and 2 both wrote `schema: 1`. */
#define CRASHQ_FORMAT 4

#endif
