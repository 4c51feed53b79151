/* Declares the steps that upgrade the result of an earlier release in memory. Only the readers of this folder run them,
 * so reports and figures see the current fields. A fact that no step can derive stays absent, like any optional field.
 *
 * result_migrate() runs the steps that need only result.json and the scenario. runs_migrate() runs those that need the
 * values of each run. marks_migration.c completes a timeline.csv. */
#ifndef CRASHQ_RESULT_MIGRATION_H
#define CRASHQ_RESULT_MIGRATION_H

#include "analysis/result/result.h"

/* ---- migration.c ---- */

/* The variants of the result are those of `results` from number `first` on. */
void runs_migrate(struct json_object *result, const struct results *results, guint first);
/* Adds a member to an object, or with the key NULL an item to a list. Returns `value`, which the parent then owns. */
struct json_object *member_put(struct json_object *parent, const char *key, struct json_object *value);
void member_copy(struct json_object *object, const char *key, struct json_object *from, const char *path);
void flag_put(struct json_object *object, const char *key);

/* ---- expect_migration.c ---- */

/* `entry` is the result, a variant or a point. `scenario` is the one that the result has stored, or NULL. */
void expectations_migrate(struct json_object *result, struct json_object *entry, const struct tree_node *scenario);

/* ---- scorecard_migration.c ---- */

/* Derives the scorecard of a run, a variant or a point, and adds its measures to `variant`. */
void scorecard_migrate(struct json_object *entry, struct result_variant *variant);
/* The same for the winner of a tuning and for the present settings, which have only the means of their harms. */
void scorecard_migrate_harms(struct json_object *entry, double runs);

/* ---- summary_migration.c ---- */

/* Gives a run without a `summary` one that covers the stored run, the list `broken`, and `outage`. `directory` can
 * be NULL. */
void summary_migrate(struct json_object *result, const char *directory);
/* Extends such a summary to all runs in runs.csv. */
void summary_migrate_runs(struct json_object *result, const struct result_variant *runs);

/* ---- verdict_migration.c ---- */

void verdict_migrate(struct json_object *result);
/* Revises the verdict of an entry that has its scorecard, and with it the verdict of the result. The entry is a
 * variant, a point or the result itself. `run` is the result.json in the folder of a variant. */
void verdict_migrate_entry(struct json_object *result, struct json_object *entry, struct json_object *run);

#endif
