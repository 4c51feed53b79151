/* Counts the runs with harm, such as a loss, and the runs that prove little because a fault found no confirmed message
 * to lose.
 *
 * Each run is encoded as a string (word): one letter for the run, one for each queue, a colon, and the bits of its
 * harm_kinds in hexadecimal. The next bit stands for forgotten messages. */
#include "commands/study/experiment/experiment.h"

#include <string.h>

#include "analysis/result/json.h"
#include "commands/study/runs/runs.h"

enum { LOSS = 'L', NO_LOSS = 'N', SPARED = '-', EMPTY = 'e', WAITING = 'w' };
enum { FORGOTTEN_BIT = HARM_KINDS };
G_STATIC_ASSERT(FORGOTTEN_BIT < 32);

struct risk *risk_new(uint32_t queue_count)
{
    struct risk *risk = g_malloc0(sizeof *risk + queue_count * sizeof *risk->queues);
    risk->queue_count = queue_count;
    return risk;
}

static char queue_letter(const struct world_shape *shape, uint32_t queue, const struct measures *measures)
{
    if (!queue_is_exposed(shape, queue))
        return SPARED;
    return run_meets_messages(shape, measures, queue) ? WAITING : EMPTY;
}

char *risk_word(const struct world_shape *shape, const struct run_result *result)
{
    const struct scenario *scenario = shape->scenario;
    g_autofree char *word = g_malloc0(scenario->queue_count + 2);
    unsigned harms = 0;
    word[0] = measures_get(result->measures, "messages.lost").value > 0 ? LOSS : NO_LOSS;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        word[queue + 1] = queue_letter(shape, queue, result->measures);
    for (size_t kind = 0; kind < HARM_KINDS; kind++)
        harms |= run_harm(scenario, result, kind) > 0 ? 1u << kind : 0;
    if (measures_get(result->measures, "messages.forgotten").value > 0)
        harms |= 1u << FORGOTTEN_BIT;
    return g_strdup_printf("%s:%x", word, harms);
}

void risk_add(struct risk *risk, const char *word)
{
    const char *colon = strchr(word, ':');
    guint64 harms = colon != NULL ? g_ascii_strtoull(colon + 1, NULL, 16) : 0;
    risk->runs++;
    for (size_t kind = 0; kind < HARM_KINDS; kind++)
        risk->runs_with_harm[kind] += harms >> kind & 1;
    risk->runs_with_forgotten += harms >> FORGOTTEN_BIT & 1;
    risk->runs_with_loss += word[0] == LOSS;
    for (uint32_t queue = 0; queue < risk->queue_count && word[queue] != '\0'; queue++) {
        risk->queues[queue].injected += word[queue + 1] == EMPTY || word[queue + 1] == WAITING;
        risk->queues[queue].empty += word[queue + 1] == EMPTY;
    }
}

static bool risk_has_loss(const struct risk *risk)
{
    for (size_t kind = 0; harm_kinds[kind].severity == SEVERITY_LOST; kind++)
        if (risk->runs_with_harm[kind] > 0)
            return true;
    return risk->runs_with_loss > 0;
}

void risk_json(struct json *json, const struct scenario *scenario, const struct risk *risk)
{
    uint32_t first = 0, count = 0;
    for (uint32_t queue = 0; queue < risk->queue_count && !risk_has_loss(risk); queue++)
        if (2 * risk->queues[queue].empty > risk->queues[queue].injected && count++ == 0)
            first = queue;
    const char *consumer = NULL;
    for (uint32_t i = scenario->consumer_count; i-- > 0;)
        consumer = scenario->consumers[i].queue == first ? scenario->consumers[i].name : consumer;
    json_open(json, "idle", '{');
    json_unsigned(json, "queue_count", count);
    if (count > 0) {
        json_string(json, "queue", scenario->queues[first].name);
        json_string(json, "consumer", consumer);
        if (scenario->queues[first].is_log)
            json_bool(json, "log", true);
        json_unsigned(json, "in_runs", risk->queues[first].empty);
        json_unsigned(json, "of_runs", risk->runs);
    }
    json_close(json, '}');
}

void idle_json(struct json *json, const struct experiment *experiment)
{
    g_autofree struct risk *risk = risk_new(experiment->scenario->queue_count);
    for (guint i = 0; i < experiment->results->len; i++) {
        g_autofree char *word = risk_word(experiment->shape, experiment->results->pdata[i]);
        risk_add(risk, word);
    }
    risk_json(json, experiment->scenario, risk);
}
