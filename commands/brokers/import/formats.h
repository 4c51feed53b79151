/* The formats of the files that crashq imports. Each has a row in formats.c, and a file read_NAME.c. The formats that
 * crashq only knows by name have a row in refused.c. */
#ifndef CRASHQ_IMPORT_FORMATS_H
#define CRASHQ_IMPORT_FORMATS_H

#include "sim/scenario/tree.h"

enum import_broker {
    /* bits */
    BROKER_RABBITMQ = 1,
    BROKER_LAVINMQ = 2,
    BROKER_NATS = 4,
    BROKER_KAFKA = 8,
    BROKERS_OF_AMQP = BROKER_RABBITMQ | BROKER_LAVINMQ,
    BROKERS_ALL = BROKERS_OF_AMQP | BROKER_NATS | BROKER_KAFKA,
};

struct import_file {
    const char *name; /* in notes and problems */
    const char *bytes;
    gsize length;
};

struct import;
struct document;

struct import_format {
    const char *name, *title;
    /* The brokers that a file of this format can describe; 0: it has another format. */
    unsigned (*recognize)(const struct document *document);
    /* Adds the facts of the file to an import that knows its broker. */
    void (*read)(struct import *import, const struct document *document);
    const char *signs; /* a regular expression: a file with wrong syntax is meant to have this format; or NULL */
};

/* Ends with NULL. Files are read in this order, so the later formats can complete the earlier ones. */
extern const struct import_format *const import_formats[];
extern const struct import_format format_lavinmq, format_definitions, format_operator, format_api_queues, format_nats,
    format_strimzi, format_kafka_describe, format_compose, format_helm, format_rabbitmq_conf, format_kafka_properties;

/* The first format that recognises the document, with its brokers; or NULL. */
const struct import_format *format_find(const struct document *document, unsigned *ret_brokers);
/* Adds the problem of a document without a format: its syntax, the name of its format, or the list of all formats. */
void format_refuse(const struct document *document, struct problems *problems);

enum file_kind {
    FILE_OF_BROKER, /* it has a format, or one that is refused by name */
    FILE_OTHER_JSON,
    FILE_OTHER, /* the loader of scenarios judges it */
};
enum file_kind file_kind_of(const struct import_file *file);

#endif
