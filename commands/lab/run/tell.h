/* Shows the result of `crashq run` or `crashq compare`, and stores it. */
#ifndef CRASHQ_RUN_TELL_H
#define CRASHQ_RUN_TELL_H

#include "commands/study/experiment/door.h"
#include "commands/study/folder/door.h"

/* Each function prints result.json itself if the request has --json. */
void run_tell(const struct experiment *experiment, const struct request *request, const char *file,
              const char *directory);
/* Of a comparison or a sweep. `command` and `file` are as on the command line. */
void study_tell(const char *json, const char *command, const struct request *request, const char *file, guint64 seed,
                const char *directory);
/* Calls result_write(), and names the directory. Returns the exit status. */
int files_store(const struct request *request, const char *directory, const struct result_file *files, size_t count,
                const GPtrArray *recordings);

#endif
