/* Reports of stored results, as HTML, Markdown or JUnit XML. */
#ifndef CRASHQ_PAGE_DOOR_H
#define CRASHQ_PAGE_DOOR_H

#include "analysis/page/chapters.h"
#include "analysis/page/page.h"

#endif
