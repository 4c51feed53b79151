/* Draws stored results with gnuplot. */
#ifndef CRASHQ_FIGURE_DOOR_H
#define CRASHQ_FIGURE_DOOR_H

#include "analysis/figure/figure.h"
#include "analysis/figure/figure_files.h"
#include "analysis/figure/figure_timeline.h"

#endif
