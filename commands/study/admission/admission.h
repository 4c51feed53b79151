/* Decides whether a scenario may run on a real broker: finds the broker, rejects the keys that it cannot apply, and
 * starts only programs that the user trusts. */
#ifndef CRASHQ_STUDY_ADMISSION_H
#define CRASHQ_STUDY_ADMISSION_H

#include "commands/study/runs/runs.h"

/* ---- real_prepare.c ---- */

/* Before the runs of a command: finds the broker, refuses what it cannot run, and names it. It accepts any scenario of
 * the simulator. Returns the exit status; an error was printed.
 *
 * A scenario without `profile` needs that of the broker's version, so *ret_changed can be a replacement, which the
 * caller frees. `source` is that of its file. */
int real_prepare(const struct scenario *scenario, const struct tree_node *source, const struct request *request,
                 struct scenario **ret_changed);
/* The same for a scenario that has its `source`, and is replaced in place. If it `previews`, no program starts. */
int real_adopt(struct scenario **scenario, const struct request *request, bool previews);
/* The same for the scenario of a reproducer, which has all its values. If this version refuses them, those of the
 * stored profile give way to its own. */
int real_readmit(struct scenario **scenario, bool quiet);
/* The first step of real_prepare(), after which real_engine.find() is allowed for the scenario and its points. */
int real_brokers_find(const struct scenario *scenario);
/* Whether these functions would refuse a key or a fault. It prints nothing. */
bool real_refuses(const struct world_shape *shape);
/* Writes the member `ask`, with which a report words the command that runs this simulated scenario on the broker of
 * its profile. `file` is its name in the result. False: that broker would refuse it, and nothing was written. */
bool ask_json(struct json *json, const struct world_shape *shape, const char *file, guint64 seed);

/* Such as "Kafka 4.4.0 with Java 17.0.9"; NULL: the scenario is simulated. The caller frees it. */
char *real_identity(const struct scenario *scenario);
/* The server binary's hash, or NULL. */
const char *real_sha256(const struct scenario *scenario);
/* Like real_identity(), but it also tells two builds of one version apart. */
char *real_build_identity(const struct scenario *scenario);
/* Writes the member `evidence`, and for a real broker also `real`. A reproducer has all keys written, so its
 * `notes` would list each key that the broker ignores. */
void engine_json(struct json *json, const struct world_shape *shape, bool notes);

/* ---- real_trust.c, real_paths.c and real_command.c: checks of real_prepare(), which print their errors ---- */

bool file_is_of_result(const char *file);
/* Call it before a program of the scenario's `broker.dir` or recipe starts. It remembers the paths that the user has
 * passed, and rejects all others if they come from a result. `is_stored`: from a reproducer. Returns the exit code. */
int real_paths_admit(const struct scenario *scenario, bool is_stored);
/* Lets results name this absolute path from now on. If that cannot be saved, the user must pass the path again. */
void real_path_remember(const char *path);
/* Rejects a result's broker configuration if it could start a program or would run unconfined. `broker` is a name, or
 * the path of a recipe. Returns the exit status. */
int real_config_admit(const struct scenario *scenario, const char *broker, bool is_stored);
/* The line for the shell in broker.workload, or NULL. */
const char *real_workload_command(const struct scenario *scenario);
/* False: that command comes from a result. */
bool real_command_is_trusted(const struct scenario *scenario, bool is_stored);
bool real_command_exists(const struct scenario *scenario);

/* ---- real_listing.c ---- */

/* Adds a printable line (char*) for each program that the file's tree would start, unless `lines` already has it. */
void real_commands_list(GPtrArray *lines, const char *file, const struct tree_node *tree);
void real_commands_print(const GPtrArray *lines, const char *file);

#endif
