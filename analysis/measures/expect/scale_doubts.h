/* Finds the reasons why a scaled run says nothing about the full system, although each of its keys could be scaled. */
#ifndef CRASHQ_MEASURES_SCALE_DOUBTS_H
#define CRASHQ_MEASURES_SCALE_DOUBTS_H

#include "analysis/measures/measures.h"

/* The first reason, which the caller frees. NULL: there is none. */
char *scale_doubt(const struct scenario *scaled, const struct measures *run);

#endif
