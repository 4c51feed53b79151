/* The formats that crashq knows by name, but does not read. */
#ifndef CRASHQ_IMPORT_REFUSED_H
#define CRASHQ_IMPORT_REFUSED_H

#include "commands/brokers/import/document.h"

struct refusal {
    const char *title;
    const char *signs;  /* a regular expression for document_matches() */
    const char *remedy; /* the way to a file that crashq reads */
    bool is_source;     /* a tool makes a readable file from it, so it has wrong syntax and the signs of that format */
};

/* NULL: the format is unknown. */
const struct refusal *refusal_find(const struct document *document, bool only_sources);

#endif
