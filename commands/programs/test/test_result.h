/* The result of `crashq test`, from its records (attempt.h). docs/reference/results.md describes its files. */
#ifndef CRASHQ_TEST_TEST_RESULT_H
#define CRASHQ_TEST_TEST_RESULT_H

#include "commands/programs/test/traits.h"

/* The member `program` of the first record. `standard` is the number of the standard failures. */
struct json_object *program_described(const struct rig *rig, const struct traits *traits, guint standard);
/* NULL: the text is no record. */
struct json_object *record_parse(const char *text);
/* The same for runs that belong to one finding. The caller frees it. */
char *record_key(struct json_object *record);

/* Returns the text of result.json, which the caller frees. Records can be NULL, except for the first. */
char *test_result_json(const GPtrArray *records, bool unfinished, int *ret_status);
/* Prints and writes the result, and returns the exit status. `command` is NULL if it is not known. */
int test_result_present(const GPtrArray *records, const struct request *request, const char *directory, char **command);

#endif
