/* The ledger of a program: a file to which it appends the lines `want ID`, `refused ID`, `done ID` and `once ID`. Each
 * line becomes an input of the stage, in which a number stands for the id. */
#ifndef CRASHQ_SERVE_WORK_LEDGER_H
#define CRASHQ_SERVE_WORK_LEDGER_H

#include "commands/programs/serve/stage.h"

#define WORK_LEDGER_VARIABLE "CRASHQ_LEDGER"
#define WORK_LEDGER_LINES_MAX 4000000U
#define WORK_LEDGER_LINE_BYTES_MAX 1024U

struct work_ledger;

struct work_ledger *work_ledger_new(struct stage *stage);
/* Also removes a temporary file. */
void work_ledger_free(struct work_ledger *ledger);

/* Follows a regular file from its present end, and creates it if necessary. Without a `path`, it is a temporary one.
 * Returns the path, or NULL with errno. */
const char *work_ledger_open(struct work_ledger *ledger, const char *path);
/* Takes the new bytes of the file, unless it has just done so. */
void work_ledger_follow(struct work_ledger *ledger);
/* The next bytes, which can end within a line. */
void work_ledger_take(struct work_ledger *ledger, const char *bytes, size_t count);
/* Takes the rest, and adds the inputs that name the work of each message. Unless the program has `finished`, a last
 * line without its end is incomplete. */
void work_ledger_end(struct work_ledger *ledger, bool finished);

#endif
