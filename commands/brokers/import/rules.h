/* Writes the rules of a queue into the scenario. settings.c calls each function with the value that counts. */
#ifndef CRASHQ_IMPORT_RULES_H
#define CRASHQ_IMPORT_RULES_H

#include "commands/brokers/import/settings.h"

/* The setting becomes the scenario's `key`. */
typedef void rule_write(const struct settings *settings, const char *name, const char *key);

rule_write rule_number_write; /* milliseconds, bytes or a count, as the key demands */
rule_write rule_priorities_write, rule_flag_write, rule_overflow_write, rule_dead_letter_write, rule_timeout_write;
rule_write rule_version_write;

/* After all bindings. Dead letters keep the key that the broker knows, also if their queue has another name here. */
void rules_keep_keys(struct import *import);

#endif
