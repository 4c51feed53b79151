/* Records the wait of each job in one run of a table's main failure, for the default plot. */
#include "analysis/jobs/jobs.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/result/json.h"
#include "commands/lab/run/matrix_cells.h"
#include "commands/study/runs/runs.h"

enum { DOTS_MAX = 1000 }; /* of each variant; a plot is about that many pixels wide */

/* The jobs that were sent in one short period. The one that waited longest stands for them. */
struct dot {
    bool exists, lost;
    int64_t sent_ns, wait_ns;
};

struct dots {
    int64_t from_ns, period_ns;
    struct dot all[DOTS_MAX];
};

static void job_note(void *context, const struct job_summary *job)
{
    struct dots *dots = context;
    if (job->due_ns < dots->from_ns)
        return;
    struct dot *dot = &dots->all[MIN((job->due_ns - dots->from_ns) / dots->period_ns, DOTS_MAX - 1)];
    struct dot own = {true, job->fate == JOB_LOST, job->due_ns, job_wait_ns(job)};
    if (!dot->exists || own.lost > dot->lost || (own.lost == dot->lost && own.wait_ns > dot->wait_ns))
        *dot = own;
}

static void waits_append(GString *csv, const struct cell *cell, guint64 seed)
{
    const struct scenario *scenario = cell->experiment->scenario;
    g_autofree struct dots *dots = g_new0(struct dots, 1);
    dots->from_ns = scenario_publish_warm_up_ns(scenario);
    dots->period_ns = (scenario->duration_ns - dots->from_ns) / DOTS_MAX + 1;
    run_visit_jobs(cell->experiment->shape, seed, job_note, dots);
    for (const struct dot *dot = dots->all; dot < dots->all + DOTS_MAX; dot++) {
        if (!dot->exists)
            continue;
        char sent[G_ASCII_DTOSTR_BUF_SIZE], wait[G_ASCII_DTOSTR_BUF_SIZE];
        csv_append(csv, cell->variant);
        g_string_append_printf(csv, ",%s,%s,%d\n", g_ascii_formatd(sent, sizeof sent, "%.3f", in_seconds(dot->sent_ns)),
                               g_ascii_formatd(wait, sizeof wait, "%.4f", in_seconds(dot->wait_ns)), dot->lost);
    }
}

/* The cell with the longest stop in the main failure, or in any other if that one did not run. NULL: none ran. */
static const struct cell *main_cell(const struct cells *cells)
{
    const struct cell *chosen = NULL;
    double chosen_rank = -1;
    for (const struct cell *cell = cells->all; cell < cells->all + cells->sets * cells->variants; cell++) {
        guint set = (guint)(cell - cells->all) / cells->variants;
        if (set == cells->calm || cell->untested != NULL || scenario_is_real(cell->experiment->scenario))
            continue;
        double rank = matrix_main_rank(set_name(cells, set), cell_interval(cell, NULL, MATRIX_ANY_STOP, NULL).centre);
        if (rank > chosen_rank) {
            chosen = cell;
            chosen_rank = rank;
        }
    }
    return chosen;
}

void example_run(struct sweep *sweep)
{
    if (!sweep_is_matrix(sweep->base) || cli_interrupted())
        return;
    struct cells cells = cells_of(sweep);
    const struct cell *chosen = main_cell(&cells);
    if (chosen != NULL) {
        guint set = (guint)(chosen - cells.all) / cells.variants;
        const struct run_result *typical = cell_typical_run(chosen, MATRIX_ANY_STOP);
        sweep->example = (struct example_run){set_name(&cells, set), typical, g_string_new("variant,sent,wait,lost\n")};
        for (guint variant = 0; variant < cells.variants; variant++) {
            const struct cell *cell = cell_at(&cells, set, variant);
            if (cell->experiment != NULL && !scenario_is_real(cell->experiment->scenario))
                waits_append(sweep->example.waits, cell, typical->seed);
        }
    }
    cells_clear(&cells);
}

void example_json(struct json *json, const struct sweep *sweep)
{
    if (sweep->example.waits == NULL)
        return;
    const GArray *spans = sweep->example.run->measures->fault_spans;
    int64_t begin_ns = NS_NEVER, end_ns = 0;
    for (guint i = 0; i < spans->len; i++) {
        begin_ns = MIN(begin_ns, g_array_index(spans, struct fault_span, i).begin_ns);
        end_ns = MAX(end_ns, g_array_index(spans, struct fault_span, i).end_ns);
    }
    json_open(json, "example", '{');
    json_string(json, "fault_set", sweep->example.fault_set);
    json_unsigned(json, "seed", sweep->example.run->seed);
    json_number(json, "begin", spans->len > 0 ? in_seconds(begin_ns) : NAN);
    json_number(json, "end", spans->len > 0 && end_ns != NS_NEVER ? in_seconds(end_ns) : NAN);
    json_close(json, '}');
}
