/* Defines the interface between `crashq test` and the hidden command `crashq trial`, which performs one run and returns
 * a JSON result (the answer). Each run needs its own process, because it enters Linux namespaces. */
#ifndef CRASHQ_PROGRAMS_TEST_RUN_H
#define CRASHQ_PROGRAMS_TEST_RUN_H

/* The interface of the hidden command `crashq trial [OPTIONS] FILE -- COMMAND`, which is `serve --virtual-time` with an
 * answer for a program.
 *
 * Standard input has the scenario; FILE only gives the folder of its paths. Standard output and error must be one
 * readable file, which takes the output of COMMAND and the errors of crashq. A run that could be judged exits with 0,
 * and writes one JSON object to TEST_RUN_DESCRIPTOR:
 *
 *     outcome        a word of test_run_rows
 *     key            failed, undecided: the same for runs with the same kind of problem
 *     problems       failed, undecided: sentences with their remedies, that of `key` first
 *     story, files   failed, undecided: see run_story.c; the result of `serve` by the names of its files, in base64
 *     skip_reason    ended_first: what has ended first, unless it is the whole command
 *     struck         whether each fault has occurred
 *     fingerprint    of the run, and of the end of the command
 *     limits         the reasons for the real pace
 *     kept_writes    --discard-writes has not worked
 *     held, untested the expectations that have held, and the others that have not failed
 *     survey         with --learn: see survey.c
 *     job            with --learn, if one has ended: the worker's `part`, the `count` of its steps, first `steps` and
 *                    the `pickup` among them, and the middle of its `work`. A step has its `text`, the time `at` for a
 *                    fault in ns, and a `timing`
 *     path           with `job`: the `count` and first `steps` of all parts that touch one job. Each step has its
 *                    `part`, and says whether it is a `response`, and whether the worker `holds` the unfinished job
 *     timing         if a fault of the program has a fixed time: see job_steps.c. The run then has story and files
 *     and the numbers of numbers_json() in command_trial.c */

#include "real/programs/serve/serve.h"

#define TEST_RUN_DESCRIPTOR 3
#define TEST_RUN_SCENARIO_FILE "scenario.yaml"
#define TEST_RUN_TOO_BUSY "too_busy" /* a key */
#define TEST_RUN_NO_LOGIN "no_login" /* another one */
#define TEST_RUN_IDLE "idle"         /* another one */
#define TEST_RUN_TURNS "turns"
#define TEST_RUN_AWAITED "awaited"
#define TEST_RUN_EVENTS_MAX 400000U /* publishes, confirms, deliveries and acknowledgements in one run */

/* ---- real_trial.c ----
 * If the scenario names a real broker, the command runs alongside its servers. Standard input can then have a list of
 * scenarios in the member TEST_RUN_TURNS, which share one run. The same member of the answer has the answers of the
 * first ones that have held.
 *
 * The member `overdue` of an answer lists the missing jobs that a timer could bring back, by `id` and the `key` of
 * their problem. Such ids can stand in TEST_RUN_AWAITED, next to a single turn. That run ends once they are done,
 * and its answer has only `ended` and the same member, with the times at which each job was `wanted` and `done`. */

bool real_trial_is_wanted(const struct tree_node *tree);
/* The scenario of such a run. `file` can be NULL. NULL: its problems were printed. */
struct scenario *real_trial_scenario_load(const char *file, const struct tree_node *tree, const char *const *sets);

#endif
