/* Words each result once, for the terminal, HTML, Markdown and JUnit XML. */
#ifndef CRASHQ_PAGE_DOOR_H
#define CRASHQ_PAGE_DOOR_H

#include "analysis/report/bounds.h"
#include "analysis/report/causes.h"
#include "analysis/report/chapters.h"
#include "analysis/report/conclusion.h"
#include "analysis/report/film.h"
#include "analysis/report/formats.h"
#include "analysis/report/outcomes.h"
#include "analysis/report/page.h"

#endif
