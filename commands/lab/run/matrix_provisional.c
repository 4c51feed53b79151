/* Shows a provisional table of failures on a terminal, while the further seeds run. */
#include "analysis/report/report.h"
#include "commands/lab/run/internal.h"

/* If another message was printed since, the cursor is no longer at the table's end, so the table stays on the
 * screen. */
void provisional_erase(struct sweep *sweep)
{
    if (sweep->provisional.messages == sweep->resume->runner.messages)
        report_erase(sweep->provisional.lines);
    sweep->provisional.lines = 0;
}

static void provisional_show(void *context, GPtrArray *experiments)
{
    struct sweep *sweep = context;
    sweep->experiments = experiments;
    sweep->paths = estimate_paths(sweep->experiments, &sweep->expected);
    g_autofree char *json = sweep_json(sweep, EXIT_VACUOUS);
    g_clear_pointer(&sweep->paths, g_strfreev);
    struct report *report = report_of_json(json, (struct page_wishes){0});
    provisional_erase(sweep);
    struct runner *runner = &sweep->resume->runner;
    runner->forecast.told_bound = runner->forecast.told_time = true; /* the progress bar below it has the time */
    sweep->provisional = (struct provisional){report_print_provisional(report), runner->messages};
}

/* --precision has its own rounds. */
struct round_watcher provisional_watcher(struct sweep *sweep)
{
    const struct request *request = sweep->request;
    bool is_watched = report_has_terminal() && !request->output.json && !request->output.quiet;
    bool has_rounds = sweep_is_matrix(sweep->base) && sweep->gate == NULL && request->seeds.precision <= 0;
    return (struct round_watcher){is_watched && has_rounds ? provisional_show : NULL, sweep};
}
