/* The formats of `crashq report`. */
#ifndef CRASHQ_FORMATS_H
#define CRASHQ_FORMATS_H

#include "analysis/report/page.h"

struct page_format {
    const char *name, *ending; /* for --as; of the file after -o */
    bool (*write)(GString *out, const GPtrArray *chapters);
    bool stories;  /* it shows them, so the command must repeat runs */
    bool pictures; /* it shows figures and the player */
};

extern const struct page_format page_formats[]; /* ends with a NULL name */

#endif
