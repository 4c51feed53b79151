/* See expect_backstop.h. Each UNSURE verdict comes with the options that would decide it. */
#include "analysis/measures/expect/expect_backstop.h"

#include <math.h>

#include "analysis/measures/censoring/censored_text.h"
#include "analysis/measures/expect_harm.h"
#include "analysis/measures/expect_value.h"
#include "analysis/measures/messages/groups.h"
#include "analysis/measures/series/missed_downtime.h"
#include "analysis/measures/workers/overload.h"
#include "analysis/measures/workers/unserved_jobs.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/numbers.h"

#define WHOLE_RUN UINT32_MAX
enum {
    BURST_PRODUCERS_MAX = 3, /* more options would not fit a line */
    EXAMPLE_JOB_TIMES = 10,  /* the least deadline that the advice suggests */
};

struct question {
    const struct scenario *scenario;
    const struct scenario_expectation *expectation;
    const struct measures *run;
    const struct measures *const *pooled; /* the runs whose mean decides; NULL: each run does */
    size_t count;
    GString *why, *advice;
};

/* The caller frees it. */
static char *queue_path(const struct scenario *scenario, uint32_t queue, const char *name)
{
    if (queue == WHOLE_RUN)
        return g_strdup(name);
    g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
    return g_strconcat(subject, ".", name, NULL);
}

static double queue_value(const struct question *question, uint32_t queue, const char *name)
{
    g_autofree char *path = queue_path(question->scenario, queue, name);
    return measures_get(question->run, path).value;
}

/* Whether the expectation is about this queue or producer group alone. */
static bool is_about(const struct scenario_expectation *expectation, const char *kind, const char *name)
{
    g_autofree char *subject = measures_subject(kind, name);
    size_t length = strlen(subject);
    return strncmp(expectation->path, subject, length) == 0 && expectation->path[length] == '.';
}

static uint32_t own_queue(const struct question *question)
{
    for (uint32_t queue = 0; queue < question->scenario->queue_count; queue++)
        if (is_about(question->expectation, "queues", question->scenario->queues[queue].name))
            return queue;
    return WHOLE_RUN;
}

static bool tests(const struct question *question, const struct scenario_expectation *expectation, uint32_t queue,
                  const char *name)
{
    g_autofree char *path = queue_path(question->scenario, queue, name);
    return g_str_equal(expectation->path, path);
}

/* ---- overload ---- */

/* That includes publishing, because a real broker blocks its producers once a backlog has filled its memory or disk. */
bool expectation_limits_service(const struct scenario_expectation *expectation, const struct measures *run)
{
    if (expectation->list == EXPECT_HARM)
        return isfinite(harm_permitted(expectation, harm_kind_named("delivery_outage")));
    bool is_share = measures_get(run, expectation->path).unit == MEASURE_SHARE;
    trait_set of_service = TRAIT_NEEDS_CAPACITY | TRAIT_LATENCY | TRAIT_OUTAGE | TRAIT_AVAILABILITY;
    return (measure_traits(expectation->path) & of_service) != 0 &&
           !expectation_accepts(expectation, is_share ? 0 : INFINITY);
}

/* Whether the jobs that the expectation is about can wait in this queue. */
static bool depends_on(const struct question *question, uint32_t queue)
{
    const struct scenario *scenario = question->scenario;
    const struct scenario_expectation *expectation = question->expectation;
    uint32_t own = own_queue(question);
    bool is_of_group = group_prefix_length(expectation->path) > 0;
    if (own == queue || (own == WHOLE_RUN && !is_of_group))
        return true;
    if (!is_of_group && !measure_is_on_time(expectation->path))
        return false;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        bool is_theirs =
            is_of_group ? is_about(expectation, "producers", producer->name) : scenario_producer_enters(producer, own);
        if (is_theirs && scenario_producer_enters(producer, queue))
            return true;
    }
    for (uint32_t i = 0; i < scenario->producer_count; i++) /* a later stage, or the end of a delay */
        if (scenario->producers[i].stage != 0 && scenario_producer_enters(&scenario->producers[i], queue))
            return true;
    return scenario->queues[queue].receives_letters;
}

static bool overload_is_accepted(const struct question *question, uint32_t queue)
{
    for (uint32_t i = 0; i < question->scenario->expectation_count; i++) {
        const struct scenario_expectation *other = &question->scenario->expectations[i];
        bool names_it =
            tests(question, other, WHOLE_RUN, "jobs.overload") || tests(question, other, queue, "jobs.overload");
        if (names_it && (!expectation_accepts(other, 0) || expectation_accepts(other, DBL_MIN)))
            return true;
    }
    return false;
}

static bool never_ends(const struct scenario_producer *producer)
{
    return producer->stage == 0 && producer->messages == 0 && producer->arrivals != ARRIVALS_TRACE;
}

static void burst_advise(const struct question *question)
{
    const struct scenario *scenario = question->scenario;
    guint producers = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        producers += never_ends(&scenario->producers[i]);
    if (producers > BURST_PRODUCERS_MAX) {
        g_string_append(
            question->advice,
            ". If you meant a burst, give the producers a number of 'messages', or add --set expect.jobs.overload=any");
        return;
    }
    g_string_append(question->advice, ". If you meant a burst, add");
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (!never_ends(producer))
            continue;
        g_autofree char *subject = measures_subject("producers", producer->name);
        double messages = producer_steady_rate(producer) * in_seconds(scenario->duration_ns);
        if (producer->curve != NULL || producer->arrivals == ARRIVALS_CLOSED_LOOP)
            messages = producer_attempts(question->run, producer);
        g_string_append_printf(question->advice, " --set %s.messages=%.0f", subject,
                               fmax(1, round(messages / producer->count)));
    }
}

/* The duration that would show the overload. To stand out from random variation, the unfinished jobs must number ten
 * times the square root of all jobs. */
static double duration_to_show_s(const struct question *question, uint32_t queue)
{
    double share = 1 - 1 / queue_value(question, queue, "jobs.load");
    double needed = 100 / (share * share), jobs = fmax(1, queue_value(question, queue, "jobs.count"));
    return ceil(in_seconds(question->scenario->duration_ns) * fmax(2, needed / jobs));
}

static bool overload_explain(const struct question *question)
{
    const struct scenario *scenario = question->scenario;
    if (!(queue_value(question, WHOLE_RUN, "jobs.load") > FULL_LOAD) ||
        !expectation_limits_service(question->expectation, question->run))
        return false;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        double load = queue_value(question, queue, "jobs.load");
        if (!(load > FULL_LOAD) || !depends_on(question, queue) || overload_is_accepted(question, queue))
            continue;
        bool is_certain = queue_value(question, queue, "jobs.overload") > 0;
        g_string_printf(question->why, "the steady load of queue %s %s %.0f %% of its capacity",
                        scenario->queues[queue].name, is_certain ? "is" : "seems to be", ceil(100 * load - 0.01));
        if (is_certain)
            g_string_assign(question->advice, ". To make that a failure, add --set expect.jobs.overload=0");
        else if (overload_is_observable(scenario))
            g_string_printf(question->advice, ". To confirm it, add --set duration=%.0fs --set expect.jobs.overload=0",
                            duration_to_show_s(question, queue) +
                                (scenario->fault_count > 0 ? 2 * in_seconds(OVERLOAD_RECOVERY_NS) : 0));
        burst_advise(question);
        return true;
    }
    return false;
}

static const char *unknown_overload_reason(const struct scenario *scenario)
{
    if (scenario->broker.name != NULL || scenario->guest != NULL)
        return "a real broker or program does not report when each job starts";
    if (scenario->has_autoscaling)
        return "the workers autoscale";
    return overload_is_observable(scenario) ? "jobs were removed or never started" : "there is no steady load";
}

static void unknown_overload_advise(const struct question *question)
{
    const struct scenario *scenario = question->scenario;
    uint32_t queue = own_queue(question);
    double load = queue_value(question, queue, "jobs.load");
    g_autofree char *path = queue_path(scenario, queue, "jobs.overload");
    if (!overload_is_observable(scenario) || (load <= FULL_LOAD && scenario->fault_count == 0)) {
        g_string_assign(question->why, unknown_overload_reason(scenario));
        g_autofree char *setting = g_strconcat("expect.", path, "=off", NULL), *quoted = g_shell_quote(setting);
        g_string_printf(question->advice, ". To do without it, add --set %s", queue == WHOLE_RUN ? setting : quoted);
        return;
    }
    g_string_assign(question->why, load > FULL_LOAD ? "the run has too few jobs to confirm the estimated overload"
                                                    : "the faults leave too little time without them");
    g_string_assign(question->advice, ". To decide, add");
    if (scenario->fault_count > 0)
        g_string_append(question->advice, " --set 'faults=[]'");
    if (load > FULL_LOAD)
        g_string_append_printf(question->advice, " --set duration=%.0fs", duration_to_show_s(question, queue));
}

/* ---- doubtful jobs ---- */

static double deciding_value(const struct question *question, uint32_t queue, const char *name)
{
    if (question->pooled == NULL)
        return queue_value(question, queue, name);
    double sum = 0;
    struct question each = *question;
    for (size_t run = 0; run < question->count; run++) {
        each.run = question->pooled[run];
        sum += queue_value(&each, queue, name);
    }
    return sum / (double)question->count;
}

/* Whether the expectation would fail if this kind of doubtful job counted as unserved. */
static bool doubt_decides(const struct question *question, uint32_t queue, const char *doubt)
{
    const struct scenario_expectation *expectation = question->expectation;
    g_autofree char *outage = g_strconcat("outage.doubtful.", doubt, NULL);
    g_autofree char *share = g_strconcat("availability.doubtful.", doubt, NULL);
    if (!(queue_value(question, queue, share) > 0))
        return false;
    if (expectation->list == EXPECT_HARM)
        return queue_value(question, queue, outage) > harm_permitted(expectation, harm_kind_named("delivery_outage"));
    g_autoptr(GPtrArray) paths = expectation_paths(question->scenario, expectation);
    g_autofree char *uptime = queue_path(question->scenario, queue, "availability.delivery.uptime");
    g_autofree char *processing = queue_path(question->scenario, queue, "outage.processing");
    for (guint i = 1; i < paths->len; i++) { /* only a short name with a limit has more than one */
        if (g_str_equal(paths->pdata[i], uptime))
            return !expectation_accepts(expectation, 1 - deciding_value(question, queue, share));
        if (g_str_equal(paths->pdata[i], processing))
            return !expectation_accepts(expectation, queue_value(question, queue, outage));
    }
    return false;
}

/* A limit on single delays says how long a job may take, as a deadline does. */
static bool waits_are_permitted(const struct question *question)
{
    struct measure slowest = measures_get(question->run, "jobs.time_to_success.max");
    double longest_s = range_high(slowest.value, slowest.range);
    for (uint32_t i = 0; i < question->scenario->expectation_count; i++) {
        const struct scenario_expectation *other = &question->scenario->expectations[i];
        bool limits_waits =
            measure_own_name(other->path) == other->path &&
            measure_is(other->path,
                       "outage.delivery.longest_delay latency.delivery|completion.max jobs.time_to_success.max");
        if (other->list == EXPECT_HARM ? longest_s <= harm_permitted(other, harm_kind_named("delivery_delay"))
                                       : limits_waits && expectation_accepts(other, longest_s))
            return true;
    }
    return false;
}

static void waiting_explain(const struct question *question, uint32_t queue)
{
    double slowest_s = measures_get(question->run, "jobs.time_to_success.max").value;
    double wait_s = queue_value(question, queue, "outage.doubtful.waiting");
    if (measures_get(question->run, "jobs.open").value == 0) /* overlapping waits form one longer period */
        wait_s = fmin(wait_s, slowest_s);
    g_autofree char *wait = value_words(MEASURE_SECONDS, wait_s);
    g_string_printf(question->why, "jobs waited for up to %s behind busy workers or for a retry", wait);
    g_string_assign(question->advice, ". Say how long a job may take, for example with");
    double job_s = queue_value(question, WHOLE_RUN, "jobs.typical.working") +
                   queue_value(question, WHOLE_RUN, "jobs.typical.calling");
    double deadline_s = fmax(in_seconds(question->scenario->deadline_ns), EXAMPLE_JOB_TIMES * job_s);
    if (measures_get(question->run, question->expectation->path).unit == MEASURE_SECONDS)
        deadline_s = fmax(deadline_s, question->expectation->low);
    g_string_append_printf(question->advice, " --set measures.deadline=%.0fs", ceil(deadline_s));
}

static void dead_letters_explain(const struct question *question, uint32_t queue)
{
    double count = queue_value(question, queue, "messages.dead_lettered");
    g_string_printf(question->why, "%.0f message%s dead-lettered", count, count == 1 ? " was" : "s were");
    g_string_assign(question->advice, ". If that is intended, add --set expect.messages.dead_lettered=any");
}

static void unconsumed_explain(const struct question *question, uint32_t queue)
{
    const struct scenario *scenario = question->scenario;
    for (uint32_t i = scenario->queue_count; i-- > 0;)
        if ((queue == WHOLE_RUN || queue == i) && queue_value(question, i, "availability.doubtful.unconsumed") > 0)
            g_string_printf(question->why, "nothing consumes queue %s", scenario->queues[i].name);
    g_string_assign(question->advice, ". To test only publishing, expect 'availability.publish.uptime' or "
                                      "'outage.publish.longest' instead, or add --set expect.messages.pending=any");
}

static bool doubts_explain(const struct question *question)
{
    static const struct {
        const char *name; /* of DOUBT_NAMES */
        void (*explain)(const struct question *question, uint32_t queue);
    } doubts[] = {
        {"unconsumed", unconsumed_explain}, {"dead_lettered", dead_letters_explain}, {"waiting", waiting_explain}};
    uint32_t queue = own_queue(question);
    for (size_t i = 0; i < G_N_ELEMENTS(doubts); i++)
        if (doubt_decides(question, queue, doubts[i].name) &&
            !(doubts[i].explain == waiting_explain && waits_are_permitted(question))) {
            doubts[i].explain(question, queue);
            return true;
        }
    return false;
}

/* ---- the verdict ---- */

void backstop_judge(const struct scenario *scenario, struct expectation_result *result,
                    const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    g_autoptr(GString) why = g_string_new(NULL), advice = g_string_new(NULL);
    struct question question = {scenario, result->expectation, NULL, result->pooled ? runs : NULL, count, why, advice};
    bool lacks_overload = result->verdict == OUTCOME_UNTESTED && result->gap == NULL &&
                          tests(&question, result->expectation, own_queue(&question), "jobs.overload");
    for (size_t run = 0; run < count && why->len == 0; run++) {
        question.run = runs[run];
        if (lacks_overload && seeds[run] == result->seed)
            unknown_overload_advise(&question);
        else if (result->verdict != OUTCOME_HELD || !(overload_explain(&question) || doubts_explain(&question)))
            continue;
        result->verdict = OUTCOME_UNTESTED;
        result->seed = seeds[run];
        result->gap = reason_of_run(why->str, seeds[run], count);
        result->advice = g_strdup(advice->str);
    }
}
