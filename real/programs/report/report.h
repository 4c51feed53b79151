/* Declares the parts of the reports about programs that `crashq serve`, `crashq test` and `crashq replay` share. */
#ifndef CRASHQ_PROGRAMS_REPORT_H
#define CRASHQ_PROGRAMS_REPORT_H

#include <glib.h>

#define TEST_REPLAY_NAME "replay" /* of the only run in the result of `crashq replay RESULT -- COMMAND` */

struct json_object;
struct subject;

/* Adds a reason for UNSURE, or a note if something else has failed. */
void undecided_add(const struct subject *subject, const char *text);

/* The finding, open question or cell that the result of a test stores in this subfolder, and its number in its list.
 * NULL: there is none. */
struct json_object *test_entry_of_folder(struct json_object *result, const char *folder, guint *ret_number);

#endif
