/* The answer of a finished tune_search() in sentences, with its doubts. */
#ifndef CRASHQ_TUNE_CONCLUSION_H
#define CRASHQ_TUNE_CONCLUSION_H

#include "commands/tune/tune.h"

/* A list of char*. Free it with g_ptr_array_unref(). */
GPtrArray *tune_conclusion(const struct tune *tune);
/* The winner less the unchanged scenario, seed by seed. */
struct interval tune_difference(const struct tune *tune);

#endif
