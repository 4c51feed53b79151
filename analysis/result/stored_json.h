/* The reader of all JSON files that crashq stores. It gives a tree, which fields.h reads. */
#ifndef CRASHQ_STORED_JSON_H
#define CRASHQ_STORED_JSON_H

#include "analysis/result/fields.h"
#include "analysis/text/judgement.h"

typedef struct json_object json_object;
void stored_json_free(struct json_object *tree);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(json_object, stored_json_free)

/* NULL: the text is not JSON, and the caller frees *ret_problem. */
struct json_object *stored_json_parse(const char *text, char **ret_problem);
/* The result.json of a directory. NULL: an error was printed, and *ret_status is the exit status. */
struct json_object *stored_json_tree(const char *directory, int *ret_status);
/* The format of the file. Formats 1 and 2 both give 1. 0: the field is invalid. */
guint64 stored_json_format(struct json_object *tree);
/* The message that refuses a file of a newer format, which the caller frees. NULL: this program reads the format. */
char *stored_json_too_new(struct json_object *tree);

/* The stored verdict of a result, a variant, a point or a gate. */
enum outcome_kind result_outcome(struct json_object *result);
/* The stored outcome of a run of `crashq test`, or of one of its problems. */
const struct trial_row *trial_row_of(struct json_object *run);

#endif
