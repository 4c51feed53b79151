/* Maps the names of a broker's queues or exchanges to valid scenario names, for `crashq import`. Different names stay
 * different. */
#ifndef CRASHQ_IMPORT_NAMES_H
#define CRASHQ_IMPORT_NAMES_H

#include "sim/scenario/yaml/problem.h"

enum names_kind { NAMES_OF_QUEUES, NAMES_OF_EXCHANGES };

/* `with_hosts`: all names begin with their virtual host. `served_hosts`: see struct import_request. `problems` receives
 * a note for each changed name. */
struct names *names_new(enum names_kind kind, bool with_hosts, const char *const *served_hosts,
                        struct problems *problems);
void names_free(struct names *names);

/* A text that only this name in this virtual host has. The caller frees it. */
char *names_identity(const char *host, const char *name);

/* Reserves a name that needs no change, so that no changed name takes it. Call it for all names first. */
void names_reserve(struct names *names, const char *host, const char *name);
/* Returns the name in the scenario, which `names` owns. */
const char *names_declare(struct names *names, const char *host, const char *name, struct place at);
/* The same, but NULL if the name is neither reserved nor declared. */
const char *names_find(const struct names *names, const char *host, const char *name);

#endif
