/* Gives `crashq serve` the interface of the AMQP 0-9-1 server (the gateway), through which real clients use the
 * simulated cluster. Also declares the functions that generate the message bodies of simulated producers. */
#ifndef CRASHQ_PROGRAMS_AMQP_H
#define CRASHQ_PROGRAMS_AMQP_H

#include <glib.h>

#include "real/programs/amqp/admin.h"
#include "real/programs/amqp/encoding/protocol_names.h"
#include "real/programs/amqp/gateway.h"
#include "sim/scenario/scenario.h"

/* ---- bodies.c ---- */

#define BODIES_FILE_MIB 64
#define BODIES_LINE_MIB 1
#define BODIES_MARKS_MAX 1000 /* of a line, so that its body stays below the limit of a message */

struct bodies;

/* Takes the text. NULL: the caller frees *ret_problem, which follows the name of the file, as in ":3: too long". */
struct bodies *bodies_parse(char *text, gsize length, const char *content_type, char **ret_problem);
void bodies_free(struct bodies *bodies);

/* The body of message `number`, from 1. After the last line, the first one follows. {{id}} becomes `id`, and {{n}}
 * becomes the number. */
GBytes *bodies_make(const struct bodies *bodies, const char *id, uint64_t number);

/* An entry for each group of producers, which is NULL without `bodies` and `body`.
 * NULL: the caller frees *ret_problem. */
GPtrArray *bodies_load(const struct scenario *scenario, char **ret_problem);
/* Returns only that problem, or NULL. */
char *bodies_problem(const struct scenario *scenario);

#endif
