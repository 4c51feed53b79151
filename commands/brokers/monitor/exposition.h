/* Reads the text format in which Prometheus scrapes metrics. */
#ifndef CRASHQ_MONITOR_EXPOSITION_H
#define CRASHQ_MONITOR_EXPOSITION_H

#include <glib.h>

struct exposed {
    char *name;
    GPtrArray *labels; /* char*: names and values in turn */
    double value;
};

/* Each struct exposed of a text. NULL: line *ret_line, from 1, is no sample. */
GPtrArray *exposition_read(const char *text, gsize length, guint *ret_line);
/* Reads a sample, which needs no name, and moves *at behind its value. NULL: there is none. */
struct exposed *exposed_read(const char **at);
void exposed_free(void *exposed);
const char *exposed_label(const struct exposed *sample, const char *name); /* NULL: it has none */

#endif
