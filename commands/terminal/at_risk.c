#include "commands/terminal/at_risk.h"

#include <stdio.h>

static struct risk *runs_count(const struct experiment *experiment)
{
    struct risk *risk = risk_new(experiment->scenario);
    for (guint i = 0; i < experiment->results->len; i++) {
        g_autofree char *word = risk_word(experiment->scenario, experiment->results->pdata[i]);
        risk_add(risk, word);
    }
    return risk;
}

/* Returns the number of queues that were empty in most runs. */
static guint idle_queues_find(const struct risk *risk, uint32_t *ret_first)
{
    guint count = 0;
    for (uint32_t queue = 0; queue < risk->queue_count && risk->runs_with_loss == 0; queue++)
        if (2 * risk->queues[queue].empty > risk->queues[queue].struck && count++ == 0)
            *ret_first = queue;
    return count;
}

static void remedy_print(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        if (scenario->consumers[i].queue != queue)
            continue;
        printf("  To test with a backlog, give the consumers a prefetch and stall them from before the fault until "
               "after it:\n  {at: TIME, stall: consumer %s, for: DURATION}\n",
               scenario->consumers[i].name);
        return;
    }
    printf("  To test with a backlog, let the fault strike after the first confirms.\n");
}

void at_risk_print(const struct experiment *experiment)
{
    g_autofree struct risk *risk = runs_count(experiment);
    at_risk_print_counted(experiment->scenario, risk);
}

void at_risk_print_counted(const struct scenario *scenario, const struct risk *risk)
{
    uint32_t idle = 0;
    guint queues = idle_queues_find(risk, &idle);
    if (queues == 0)
        return;
    printf("Note: no confirmed message was waiting in %s when a fault struck", scenario->queues[idle].name);
    if (risk->runs > 1)
        printf(", in %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " runs", risk->queues[idle].empty, risk->runs);
    if (queues > 1)
        printf(" (likewise in %u more queue%s)", queues - 1, queues == 2 ? "" : "s");
    printf(".\n");
    remedy_print(scenario, idle);
}
