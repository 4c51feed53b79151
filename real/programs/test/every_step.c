/* Aims faults at the steps of one job, which the run without faults has recorded (real/programs/test_run/job_steps.c).
 * The standard failures use only the step at which the worker picks the job up. `--only every-step` makes a table with
 * a row for each step and a column for each fault. Each cell is an ordinary plan.
 *
 * A real broker does not show whether it still has a job, so only waiting can tell a late job from a lost one. That is
 * expensive. If several cells in a row of one column are still open after a short wait, only the first and the last one
 * get the long wait. The others say how long they waited, and stay undecided. */
#include "real/programs/test/internal.h"

#include <json-c/json.h>

#include "models/base/units.h"
#include "real/programs/test_run/test_run.h"
#include "real/programs/verdict/verdict.h"

#define SHORT_WAIT_NS (100 * NS_PER_S) /* in addition to the usual half minute */
#define LONG_WAIT_NS (630 * NS_PER_S)  /* ... which outlasts a cleanup that runs every ten minutes */
#define LATE_S 10                      /* a shorter delay is the usual time to restart */
#define NOT_WAITED "not_waited"

static const char *const columns[] = {"kill", "stop", "disconnect"};
enum { COLUMNS = G_N_ELEMENTS(columns) };

struct cell {
    struct plan plan;
    GMutex mutex; /* protects the next three members */
    bool has_run, is_open;
    struct json_object *answer; /* of the short wait, until the cell's own attempt takes it */
};

void plan_aim(struct plan *plan, const struct test_setup *setup, const struct traits *traits, struct json_object *step)
{
    struct scenario_selector worker =
        role_part_target(&setup->scenario->program, (uint32_t)field_number(traits->answer, "job.part"));
    struct planned_fault *fault = plan->faults;
    fault->moment =
        (struct moment){.event = MOMENT_FIXED, .time_ns = (int64_t)field_number(step, "at"), .is_exact = true};
    fault->role = worker.role;
    fault->copy = worker.copy;
    plan->timing = field_text(step, "timing");
    plan->quorum = false; /* as in the run without faults */
}

void answer_check_timing(struct json_object *answer, const char *timing)
{
    if (answer == NULL || timing == NULL || field_is(answer, "timing", timing))
        return;
    json_object_object_add(answer, "missed", json_object_new_boolean(true));
    if (answer_is(answer, OUTCOME_HELD))
        answer_put(answer, "outcome", TEST_RUN_UNTOUCHED);
}

/* ---- the cells ---- */

static void cell_free(gpointer pointer)
{
    struct cell *cell = pointer;
    g_mutex_clear(&cell->mutex);
    json_object_put(cell->answer);
    g_free(cell);
}

void cells_add(GArray *plans, struct plan plan, struct test_setup *setup, const struct traits *traits)
{
    struct json_object *step;
    setup->cells = g_ptr_array_new_with_free_func(cell_free);
    for (guint i = 0; (step = field_item(traits->answer, "job.steps", i / COLUMNS)) != NULL; i++) {
        g_autofree char *description = g_strdup_printf("%s at step %u", columns[i % COLUMNS], i / COLUMNS + 1);
        plan.description = g_intern_string(description);
        plan.count = 1;
        plan.faults[0] = (struct planned_fault){.action = columns[i % COLUMNS]};
        plan.faults[0].length_ns = fault_ends_program(plan.faults) ? NS_PER_S : 0;
        plan.watched_ns = setup->broker != NULL ? SHORT_WAIT_NS : 0;
        plan.cell = i + 1;
        plan_aim(&plan, setup, traits, step);
        struct cell *cell = g_new0(struct cell, 1);
        cell->plan = plan;
        g_mutex_init(&cell->mutex);
        g_ptr_array_add(setup->cells, cell);
        g_array_append_val(plans, plan);
    }
}

/* Whether a longer wait could change the outcome of the cell's short run, which any thread can make first. */
static bool cell_is_open(struct test_setup *setup, const struct traits *traits, guint index)
{
    struct cell *cell = setup->cells->pdata[index];
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&cell->mutex);
    if (cell->has_run)
        return cell->is_open;
    struct json_object *answer = cell->answer = plan_run(setup, traits, &cell->plan);
    const char *key = field_text(answer, "key");
    cell->has_run = true;
    cell->is_open =
        !field_is(answer, "exited", "true") && !g_str_equal(key, TEST_RUN_TOO_BUSY) &&
        (answer_is(answer, OUTCOME_UNTESTED) || verdict_may_mend(key) || field_number(answer, "scorecard.lost") > 0);
    return cell->is_open;
}

struct json_object *cell_run(struct test_setup *setup, const struct traits *traits, struct plan *plan)
{
    guint index = plan->cell - 1;
    bool is_open = cell_is_open(setup, traits, index);
    g_autoptr(json_object) answer = g_steal_pointer(&((struct cell *)setup->cells->pdata[index])->answer);
    if (!is_open || SHORT_WAIT_NS + setup->scenario->program.patience_ns >= LONG_WAIT_NS)
        return g_steal_pointer(&answer);
    if (index < COLUMNS || index + COLUMNS >= setup->cells->len || !cell_is_open(setup, traits, index - COLUMNS) ||
        !cell_is_open(setup, traits, index + COLUMNS)) {
        plan->watched_ns = LONG_WAIT_NS;
        return plan_run(setup, traits, plan);
    }
    answer_undecide(answer, NOT_WAITED,
                    "a job was not done about two minutes after a fault at several steps in a row, and crashq waited "
                    "longer only at the first and the last of them",
                    "To wait as long at every step, add --set program.patience=9m.");
    return g_steal_pointer(&answer);
}

/* ---- the outcome of a cell ---- */

/* The caller frees the text. */
static char *outcome_text(const struct test_setup *setup, const struct traits *traits, struct json_object *answer,
                          double waited_s)
{
    const char *key = field_text(answer, "key");
    bool is_loss = g_str_has_prefix(key, "lost_") || g_str_has_suffix(key, "_not_done");
    if (field_is(answer, "missed", "true"))
        return g_strdup("missed the step");
    if (setup->broker != NULL && (is_loss || g_str_equal(key, NOT_WAITED)))
        return g_strdup_printf("not done in %.0f s", waited_s);
    if (*key != '\0')
        return g_strdup(is_loss && answer_is(answer, OUTCOME_FAILED) ? "lost" : key);
    if (!answer_is(answer, OUTCOME_HELD))
        return g_strdup(test_run_row_of(answer)->shown);
    double late_s =
        field_number(answer, "scorecard.longest_delay") - field_number(traits->answer, "scorecard.longest_delay");
    bool has_score = field(answer, "scorecard") != NULL;
    const char *repeat = field_number(answer, has_score ? "scorecard.duplicated" : "twice") > 0
                             ? (has_score ? "twice" : "redelivered")
                             : NULL;
    if (late_s > LATE_S)
        return g_strdup_printf("%.0f s late%s%s", late_s, repeat != NULL ? ", " : "", repeat != NULL ? repeat : "");
    return g_strdup(repeat != NULL ? repeat : "ok");
}

void cell_describe(struct json_object *answer, const struct test_setup *setup, const struct traits *traits,
                   const struct plan *plan)
{
    guint row = (plan->cell - 1) / COLUMNS;
    int waited_s = (int)(field_number(answer, "ended") - in_seconds(plan->faults[0].moment.time_ns));
    g_autofree char *outcome = outcome_text(setup, traits, answer, waited_s);
    struct json_object *step = json_object_new_object();
    json_object_object_add(step, "number", json_object_new_int((int)row + 1));
    json_object_object_add(step, "of", json_object_new_int((int)field_number(traits->answer, "job.count")));
    answer_put(step, "text", field_text(field_item(traits->answer, "job.steps", row), "text"));
    answer_put(step, "fault", plan->faults[0].action);
    answer_put(step, "outcome", outcome);
    json_object_object_add(step, "waited", json_object_new_int(waited_s));
    json_object_object_add(answer, "step", step);
}
