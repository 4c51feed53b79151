/* Finds the message, client or queue that a report names when a guarantee (property) or an expectation fails. A witness
 * is an example that the run has recorded, such as a lost message. */
#include "commands/study/runs/runs.h"

#include "analysis/measures/expect_value.h"
#include "analysis/text/measure_traits.h"
#include "models/base/units.h"

/* A path quotes a name with unusual characters. */
static const struct witness *queue_witness(const struct measures *measures, const char *queue, const char *measure)
{
    g_autofree char *plain = g_strdup_printf("queues.%s.messages.%s", queue, measure);
    g_autofree char *quoted = g_strdup_printf("queues.\"%s\".messages.%s", queue, measure);
    const struct witness *witness = measures_witness(measures, quoted);
    return witness != NULL ? witness : measures_witness(measures, plain);
}

static struct breach loss_of_analysis(const struct experiment *experiment, const struct measures *measures)
{
    static const char *const measure_names[] = {"lost", "unprocessed"};
    uint16_t queue = 0;
    while (!properties_has(experiment->shape->oracle_queue[queue].promised, PROPERTY_DURABILITY) ||
           measures->lost_from[queue] == 0)
        queue++;
    struct breach breach = {.time_ns = NS_NEVER, .violations = measures->lost_from[queue]};
    for (size_t i = 0; i < G_N_ELEMENTS(measure_names) && measures->witnesses != NULL; i++) {
        const struct witness *witness =
            queue_witness(measures, experiment->scenario->queues[queue].name, measure_names[i]);
        if (witness != NULL && breach.message.sequence == 0)
            breach.message = witness->message;
    }
    breach.message.route = queue;
    bool erased = breach.message.sequence == 0 && measures_get(measures, "messages.erased").value > 0;
    breach.mismatch = (struct mismatch){.kind = erased ? MISMATCH_ERASED : MISMATCH_NEVER_PROCESSED,
                                        .message = message_key(&breach.message),
                                        .queue = queue};
    return breach;
}

struct breach violation_first(const struct experiment *experiment, const struct run_result *result,
                              enum property property)
{
    if (property == PROPERTY_DURABILITY && !properties_has(result->totals.violated, property) &&
        run_lost_promised(experiment, result))
        return loss_of_analysis(experiment, result->measures);
    return *run_breach(result, property);
}

static bool subject_has_client(const struct world_shape *shape, const struct message *subject)
{
    return subject->producer >= shape->node_count && subject->producer < shape->actor_count;
}

char *violation_subject(const struct world_shape *shape, const struct message *subject)
{
    GString *text = g_string_new(NULL);
    if (subject_has_client(shape, subject)) {
        const struct shape_actor *client = &shape->actors[subject->producer];
        if (subject->sequence != 0)
            g_string_printf(text, "message %s/%" G_GUINT64_FORMAT, client->name, subject->sequence);
        else
            g_string_printf(text, "%s %s", client->kind == CLIENT_PRODUCER ? "producer" : "consumer", client->name);
    }
    if (subject->route < shape->scenario->queue_count)
        g_string_append_printf(text, "%squeue %s", text->len > 0 ? ", " : "",
                               shape->scenario->queues[subject->route].name);
    return g_string_free(text, FALSE);
}

/* The oldest message that lacks this latency, because it still waits or is gone; NULL: there is none. */
static const struct witness *open_witness(const struct measures *measures, const char *path)
{
    static const char *const fates[] = {
        "unanswered", "lost", "kept", "undelivered", "in_progress", "unfinished", "lost_after_delivery"};
    if (!measure_is(path, "latency.**"))
        return NULL;
    const char *name = measure_own_name(path);
    bool confirm = measure_has(path, TRAIT_PUBLISHING);
    size_t end = confirm ? 1 : measure_is(path, "latency.delivery.**") ? 4 : G_N_ELEMENTS(fates);
    const struct witness *oldest = NULL;
    for (size_t i = confirm ? 0 : 1; i < end; i++) {
        g_autofree char *fate = g_strdup_printf("%.*smessages.%s", (int)(name - path), path, fates[i]);
        const struct witness *witness = measures_witness(measures, fate);
        oldest = witness != NULL && (oldest == NULL || witness->time_ns < oldest->time_ns) ? witness : oldest;
    }
    return oldest;
}

const struct witness *report_witness(const struct experiment *experiment, const struct expectation_result *result)
{
    const struct run_result *first = experiment->results->pdata[0];
    if (result->verdict != OUTCOME_FAILED || result->expectation->over != EXPECT_EVERY_RUN || result->pooled)
        return NULL;
    const struct run_result *run = experiment->results->pdata[result->seed - first->seed];
    g_autofree char *path = expectation_witness_path(experiment->scenario, result->expectation, run->measures);
    bool censored = (result->range.censored & (CENSORED_BY_RUN_END | CENSORED_BY_LOSS)) != 0;
    const struct witness *open = censored ? open_witness(run->measures, path) : NULL;
    return open != NULL ? open : measures_witness(run->measures, path);
}

char *report_message(const struct experiment *experiment, const struct message *message)
{
    if (message->sequence == 0 || message->producer >= experiment->shape->actor_count)
        return NULL;
    return g_strdup_printf("%s/%" G_GUINT64_FORMAT, experiment->shape->actors[message->producer].name,
                           message->sequence);
}
