/* Connects an ordinary producer to a pipeline worker, whose results it publishes. The worker wakes it for each result,
 * and it wakes the worker when that result is confirmed. After a rejection or a deadline it publishes the result again,
 * as a new message, unless it drops it (client_config.acks_first). */
#include "models/client/client_block.h"

void publisher_attempt(struct step *step)
{
    CHECK(step->client->wanted == 0);
    step->client->wanted = 1;
    step->client->arrival_armed = 1;
    producer_arrival(step);
}

/* The step's report that the result was confirmed, rejected or given up. NULL: there is none. */
static const struct observation *result_outcome(const struct step *step)
{
    for (uint32_t i = 0; i < step->count; i++) {
        const struct observation *seen = &step->outputs[i].u.observation;
        if (step->outputs[i].kind == OUTPUT_OBSERVE &&
            (seen->kind == OBSERVE_ANSWERED || seen->kind == OBSERVE_ABANDONED))
            return seen;
    }
    return NULL;
}

/* Without confirms, the worker only waits until its results have left the client, or are in the open batch. */
static bool results_are_handed_over(struct client *client)
{
    return client->first.at == 0 || outgoing_at(client, client->first)->sequence == client->batch_first;
}

void publisher_report(struct step *step)
{
    struct client *client = step->client;
    if (client->wanted == 0)
        return;
    const struct observation *outcome = client->config.confirms ? result_outcome(step) : NULL;
    if (outcome == NULL && (client->config.confirms || !results_are_handed_over(client)))
        return;
    client->wanted = 0;
    bool failed = outcome != NULL && (outcome->kind == OBSERVE_ABANDONED || (outcome->flags & FRAME_NEGATIVE) != 0);
    if (failed && !client->config.acks_first)
        client_arm(step, TIMER_TASK, 0, client->config.backoff_min_ns);
    else
        client_wake(step, client->config.worker);
}

/* The publisher keeps only its sequence number, so that messages after the restart have new names. */
void publisher_crash(struct step *step)
{
    struct client *client = step->client;
    client_cancel(step, TIMER_TASK);
    client_cancel(step, TIMER_BATCH);
    batch_close(client);
    uint64_t awaited = client->wanted != 0 ? client->attempted : 0;
    client->wanted = 0;
    for (uint32_t link = 0; link < client->links; link++)
        if (link_at(client, link)->state == LINK_OPEN)
            connect_abandon(step, link);
    while (client->first.at != 0) {
        struct outgoing_copy *copy = outgoing_at(client, client->first);
        copy->reported |= copy->sequence != awaited; /* a batch vanishes without a report */
        producer_give_up_copy(step, client->first, ABANDONED_BY_CRASH);
    }
}
