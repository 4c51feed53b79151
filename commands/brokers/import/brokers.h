/* The brokers of an import: which one the files describe, its profile and its nodes. */
#ifndef CRASHQ_IMPORT_BROKERS_H
#define CRASHQ_IMPORT_BROKERS_H

#include "commands/brokers/import/importing.h"

struct broker_row {
    enum import_broker broker;
    const char *title; /* that of its profiles */
    /* Fills the queues, the clients and the cluster of an import that has read all files, and has a profile. */
    void (*convert)(struct import *import);
};

/* The first of these brokers. */
const struct broker_row *broker_row_of(unsigned brokers);
/* "RabbitMQ and Kafka". The caller frees it. */
char *brokers_named(unsigned brokers);
/* The broker of --set profile=NAME, or 0. */
unsigned broker_wanted(const struct import *import);

/* Sets `profile`, `version` and `version_guessed`. */
void profile_choose(struct import *import);
/* Sets `nodes` and `nodes_known`, from --set, the files and the settings. */
void nodes_choose(struct import *import);
/* The replicas that a stream or a topic gets. A cluster of unknown size grows to hold them. */
uint32_t replicas_fit(struct import *import, gint64 wanted, const char *kind, const char *name);
/* After the queues: says how the number of nodes was chosen, unless a file or --set names it. */
void nodes_note(struct import *import);
/* Whether a scenario has room for so many streams or topics, and the import has no problem. */
bool queues_fit(struct import *import, guint count, const char *kinds);

#endif
