/* The result of a finished tune_search(), as text and as result.json. */
#ifndef CRASHQ_TUNE_TUNE_REPORT_H
#define CRASHQ_TUNE_TUNE_REPORT_H

#include "commands/tune/tune.h"

void tune_print_answer(const struct tune *tune);
void tune_print_details(const struct tune *tune, const char *file);
char *tune_json(const struct tune *tune); /* free it with g_free() */

#endif
