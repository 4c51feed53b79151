/* Adds the animation and the event tables to a report. The tables come from excerpts.json. For the pictures, and
 * for a result without that file, this simulates the stored run again, and uses it only if its hash (fingerprint)
 * equals the stored one. A run on a real broker has its events in history.csv. */
#include "commands/lab/report/report.h"

#include <math.h>

#include "analysis/measures/measures.h"
#include "analysis/report/report.h"
#include "analysis/result/result.h"
#include "analysis/story/story.h"
#include "commands/cli/cli.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/trace/trace.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"

#define SLIDER_HEADING "The cluster over time"

/* ---- simulated runs ---- */

struct replay {
    struct recorder *recorder;
    struct animation *animation;
    struct animation_tape tape;
    int64_t step_ns;              /* between samples of the queues */
    struct property_set violated; /* the properties whose promise broke first */
    struct message message;       /* the first lost one, or else that of this violation */
};

static void replay_event(void *context, const struct event *event)
{
    struct replay *replay = context;
    animation_event(replay->animation, event);
    tape_event(&replay->tape, event);
}

static void replay_transfer(void *context, const struct transfer *transfer)
{
    tape_transfer(&((struct replay *)context)->tape, transfer);
}

static void replay_recorded(void *context, const struct history_event *event)
{
    struct replay *replay = context;
    animation_recorded(replay->animation, event);
    if (event->kind == HISTORY_BREACH && !properties_any(replay->violated)) {
        replay->violated = event->verdict->violated;
        replay->message = event->verdict->violation;
    }
}

static bool replay_paused(void *context, struct repetition *repetition)
{
    const struct replay *replay = context;
    animation_sample(replay->animation,
                     repetition->status == SIMULATOR_RUNNING ? repetition->until_ns : repetition->now_ns);
    repetition->until_ns += replay->step_ns;
    return !cli_interrupted();
}

/* A power of ten that gives the load 200 to 2000 samples, unless the drain is much longer. */
static int64_t sample_step(const struct subject *subject)
{
    double seconds =
        fmax(field_number(subject->result, "time.load"), field_number(subject->result, "time.simulated") / 10);
    int64_t step_ns = NS_PER_MS;
    while ((double)step_ns * 2000 < fmin(seconds, 1e9) * (double)NS_PER_S)
        step_ns *= 10;
    return step_ns;
}

/* Returns whether it had the stored events, and counted the stored losses. */
static bool replay_record(struct replay *replay, const struct subject *subject, const struct trace_source *source)
{
    struct repetition repetition = {.recorder = replay->recorder,
                                    .story = story_new(source->shape, replay_event, replay),
                                    .transfer = subject->wishes.slider ? replay_transfer : NULL,
                                    .followed = &replay->tape.followed,
                                    .recorded = replay_recorded,
                                    .context = replay,
                                    .paused = replay_paused};
    g_free(repetition_run(&repetition, source));
    story_free(repetition.story);
    if (repetition.status != SIMULATOR_DONE) {
        repetition.totals.simulated_ns = repetition.now_ns;
        recorder_sink(replay->recorder,
                      &(struct history_event){.time_ns = repetition.now_ns, .kind = HISTORY_PHASE, .value = PHASE_END});
    }
    struct measures *measures = recorder_measures(replay->recorder, &repetition.totals);
    const struct witness *witness = measures_witness(measures, "messages.lost");
    double lost = fmax(0, measures_get(measures, "messages.lost").value);
    if (lost > 0 && witness != NULL)
        replay->message = witness->message;
    measures_free(measures);
    return field_is(subject->result, "fingerprint", repetition.fingerprint) &&
           lost == fmax(0, field_number(subject->result, "messages.lost"));
}

/* Another release can judge the same events differently. */
static bool violation_is_stored(const struct subject *subject, struct property_set violated)
{
    struct json_object *property;
    for (guint i = 0; properties_any(violated) && (property = field_item(subject->result, "properties", i)) != NULL;
         i++)
        if (properties_has(properties_named(field_text(property, "name")), properties_first(violated)))
            return field_number(property, "breaches") > 0;
    return false;
}

static bool tables_are_equal(const struct page_table *one, const struct page_table *other)
{
    bool equal = one->cells->len == other->cells->len;
    for (guint i = 0; equal && i < one->cells->len; i++)
        equal = g_str_equal(one->cells->pdata[i], other->cells->pdata[i]);
    return equal;
}

/* The stored excerpts begin at block `first`. Each gets a diagram if today's simulation has the same lines. */
static void diagrams_add(const struct subject *subject, const struct scenario *scenario, guint first)
{
    struct subject fresh = *subject;
    fresh.report = report_new();
    excerpts_simulate(&fresh, scenario);
    for (guint i = 0; i < fresh.report->blocks->len && first + i < subject->report->blocks->len; i++) {
        struct page_block *drawn = fresh.report->blocks->pdata[i], *stored = subject->report->blocks->pdata[first + i];
        if (drawn->kind != BLOCK_TABLE || stored->kind != BLOCK_TABLE ||
            !tables_are_equal(&drawn->table, &stored->table))
            continue;
        stored->table.diagram = g_steal_pointer(&drawn->table.diagram);
        stored->table.narrow_diagram = g_steal_pointer(&drawn->table.narrow_diagram);
    }
    report_free(fresh.report);
}

/* `first` is the first block of the stored excerpts, or else the next block of the report. */
static bool stored_replay(const struct subject *subject, struct stored_run *run, guint first, const char *of)
{
    struct trace_source source = stored_run_source(run);
    struct replay replay = {.recorder = recorder_new(run->scenario, run->shape->node_count, run->shape->client_count),
                            .tape = subject->wishes.slider ? tape_new(subject, run->shape) : (struct animation_tape){0},
                            .step_ns = sample_step(subject)};
    replay.animation = animation_new(subject, run->shape, replay.recorder);
    bool same = replay_record(&replay, subject, &source);
    bool lost = field_number(subject->result, "messages.lost") > 0;
    bool has_excerpts = subject->report->blocks->len > first, tells = same && subject->wishes.stories && !has_excerpts;
    if (same && has_excerpts && subject->wishes.figures)
        diagrams_add(subject, run->scenario, first);
    bool loss_told = tells && failure_stories_add(subject, run->scenario, of);
    bool told = subject->report->blocks->len > first;
    if (tells && (lost ? !loss_told : !told && violation_is_stored(subject, replay.violated))) {
        report_add(subject->report, BLOCK_SECTION, "The first %s%s", lost ? "lost message" : "violated guarantee", of)
            ->detail = lost;
        story_add(subject, &source, &replay.message);
    }
    if (same && subject->wishes.slider) {
        g_autofree char *step = value_words(MEASURE_SECONDS, (double)replay.step_ns / (double)NS_PER_S);
        logs_replay(replay.animation, &replay.tape, &source, replay.recorder,
                    lost ? &replay.message : &(struct message){0});
        report_add(subject->report, BLOCK_SECTION, SLIDER_HEADING "%s", of);
        animation_add(replay.animation, subject, of);
        report_add(subject->report, BLOCK_NOTE,
                   "Seed %" G_GUINT64_FORMAT ", simulated again with the stored fingerprint. Each node that considers "
                   "itself a leader is shown as one. Lengths are those that the newest leader, or the fullest active "
                   "replica, reported last; they are sampled every %s and at each event. The "
                   "log of a quorum queue shows the entries that the replica has applied.",
                   source.seed, step);
    }
    tape_clear(&replay.tape);
    animation_free(replay.animation);
    recorder_free(replay.recorder);
    return same;
}

bool reproducer_open(struct stored_run *run, const struct subject *subject, enum repro_scheduler scheduler)
{
    *run = (struct stored_run){0};
    return subject_has(subject, "repro.yaml") && stored_run_open(run, subject->directory) == EXIT_HELD &&
           run->repro->scheduler == scheduler && scenario_is_real(run->scenario) == result_is_real(subject->result);
}

static void report_replay_real(const struct subject *subject, const char *of);

static void report_replay_run(const struct subject *subject, const char *of)
{
    bool lost = field_number(subject->result, "messages.lost") > 0;
    bool needed = subject->wishes.slider || lost || result_outcome(subject->result) == OUTCOME_FAILED;
    if (!(subject->wishes.stories || subject->wishes.slider) || !needed || *subject->status != EXIT_HELD)
        return;
    if (result_is_real(subject->result)) {
        report_replay_real(subject, of);
        return;
    }
    guint first = subject->report->blocks->len;
    bool has_excerpts = subject->wishes.stories && stored_excerpts_add(subject, of);
    bool needs_cause = cli_explains() && lost && *of != '\0' && field(subject->result, "summary.proof") == NULL;
    if (has_excerpts && !subject->wishes.slider && !subject->wishes.figures && !needs_cause)
        return;
    struct stored_run run;
    bool usable = reproducer_open(&run, subject, REPRO_TIMED), told = usable && stored_replay(subject, &run, first, of);
    g_clear_pointer(&run.shape, shape_free); /* the search for the cause builds its own */
    if (told && needs_cause && run.scenario->guest == NULL)
        report_replay_loss_cause(subject, run.scenario, run.repro->seed);
    stored_run_close(&run);
    const char *reason = !usable ? "The folder has no usable repro.yaml"
                                 : "With this repro.yaml, crashq " CRASHQ_VERSION
                                   " simulates different events than the stored run";
    if (!told && subject->wishes.slider && subject->results != NULL) { /* not for a variant inside a comparison */
        report_add(subject->report, BLOCK_SECTION, SLIDER_HEADING);
        animation_add_stored(subject);
        report_add(subject->report, BLOCK_NOTE,
                   "%s. So the player shows only the stored faults, and the stored length at the end of each window.",
                   reason);
    }
    if (!told && lost && !has_excerpts) {
        report_add(subject->report, BLOCK_SECTION, "The first lost message%s", of);
        report_add(subject->report, BLOCK_TEXT, "%s. So this report cannot trace the message.", reason);
    }
}

/* ---- real runs ---- */

/* `told`: the report has the story of a loss already. */
static void history_replay(const struct subject *subject, const struct trace_source *source, bool told, const char *of)
{
    const GArray *events = source->recorded;
    struct animation *animation = animation_new(subject, source->shape, NULL);
    const struct event *loss = NULL;
    for (guint i = 0; i < events->len; i++) {
        const struct event *event = &g_array_index(events, struct event, i);
        animation_event(animation, event);
        loss = loss == NULL && event->kind == EVENT_LOST ? event : loss;
    }
    if (subject->wishes.slider) {
        report_add(subject->report, BLOCK_SECTION, SLIDER_HEADING "%s", of);
        animation_add(animation, subject, of);
        report_add(subject->report, BLOCK_NOTE,
                   "The recorded events of seed %s. They do not include leaders and the lengths of queues.",
                   field_text(subject->result, "seed"));
    }
    if (loss != NULL && !told) {
        report_add(subject->report, BLOCK_SECTION, "The first lost message%s", of);
        story_add(subject, source, &loss->message);
    }
    animation_free(animation);
}

static void report_replay_real(const struct subject *subject, const char *of)
{
    struct stored_run run;
    if (reproducer_open(&run, subject, REPRO_TIMED)) {
        subject_fail(subject, stored_run_recall(&run));
        struct trace_source source = stored_run_source(&run);
        if (source.history != NULL)
            history_replay(subject, &source, failure_stories_add(subject, run.scenario, of), of);
    }
    stored_run_close(&run);
}

static void report_replay_live(const struct subject *subject)
{
    g_autofree char *run = NULL;
    if (!subject->wishes.stories || *subject->status != EXIT_HELD)
        return;
    struct scenario *scenario = live_result_open(subject->directory, &run, subject->status);
    if (scenario == NULL)
        return;
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    g_autoptr(GArray) events = g_array_new(FALSE, FALSE, sizeof(struct event));
    subject_fail(subject, live_history_read(run, shape, events));
    if (*subject->status == EXIT_HELD)
        history_replay(subject, &(struct trace_source){.shape = shape, .recorded = events}, false, "");
    shape_free(shape);
    scenario_free(scenario);
}

const struct replayer replayer = {.run = report_replay_run,
                                  .live = report_replay_live,
                                  .actions = report_replay_actions,
                                  .diagram = report_replay_diagram};
