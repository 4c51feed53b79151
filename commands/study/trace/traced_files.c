/* Completes the files of a run with the trace excerpts of its report, so that every later release can show them. Each
 * excerpt takes a rerun, because only the finished run tells which message to follow, and the oracle follows one at a
 * time. loss_split.h and message_family.h can each add another. */
#include "commands/study/trace/trace.h"

#include "commands/cli/cli.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/folder/folder.h"

static bool has_excerpts(const struct experiment *experiment, const struct run_result *run)
{
    if (scenario_is_real(experiment->scenario)) /* history.csv has its events */
        return false;
    return result_value(run, "messages.lost") > 0 || experiment_status(experiment) == EXIT_VIOLATED;
}

GArray *result_files_traced(const struct experiment *experiment, const struct run_result *run)
{
    GArray *files = result_files_of_run(experiment, run);
    if (!has_excerpts(experiment, run) || cli_interrupted())
        return files;
    int status = EXIT_HELD;
    g_autofree char *problem = NULL;
    struct subject subject = {.report = report_new(), .status = &status};
    subject.result = stored_json_parse(g_array_index(files, struct result_file, 0).text, &problem);
    excerpts_simulate(&subject, experiment->scenario);
    if (!cli_interrupted()) /* the last excerpt would be incomplete */
        result_files_add(files, g_strdup(EXCERPTS_FILE), stored_excerpts_json(subject.report));
    report_free(subject.report);
    subject_close(&subject);
    return files;
}
