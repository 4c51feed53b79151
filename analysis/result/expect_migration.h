/* Renames the expectations of an older result in memory, because short names such as `lost` now cover more measures. */
#ifndef CRASHQ_EXPECT_MIGRATION_H
#define CRASHQ_EXPECT_MIGRATION_H

struct json_object;
struct tree_node;

/* Replaces their short names by the full names. `scenario` is the one that the result has stored, or NULL. */
void expectations_migrate(struct json_object *result, const struct tree_node *scenario);

#endif
