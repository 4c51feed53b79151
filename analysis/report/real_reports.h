/* Declares the report builders for results about real brokers and real client programs, so that result_report.c and
 * report_run.c can call them. real/brokers/report and real/programs/report define them. The references are weak: in a
 * build without real/, each of these functions is NULL. */
#ifndef CRASHQ_REAL_REPORTS_H
#define CRASHQ_REAL_REPORTS_H

#define FROM_REAL __attribute__((weak))

struct report;
struct subject;

FROM_REAL void report_of_live_variants(struct subject *subject);
/* For `crashq live --against`, whose JSON has only the member `live`. */
FROM_REAL struct report *report_of_prediction(const char *json);
/* The prediction next to the measurement; the commands that show more of wishes.directory. */
FROM_REAL void prediction_add(const struct subject *subject);
FROM_REAL void live_commands_add(const struct subject *subject);

FROM_REAL void report_of_test(struct subject *subject);
/* The verdict on the member `program` of a result, and the other things that the program did. */
FROM_REAL void program_failures_add(const struct subject *subject);
FROM_REAL void program_notes_add(const struct subject *subject);
/* Both need a directory for which real_finding_is() holds. NULL: an error was printed, and *ret_status is the exit
 * status. The caller frees the command line that repeats the finding; it ends with the word COMMAND. */
FROM_REAL struct report *report_of_finding(const char *directory, int *ret_status);
FROM_REAL char *finding_command(const char *directory, int *ret_status);

#endif
