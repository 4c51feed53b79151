/* Derives the guarantees (properties) that a scenario demands, such as durability for `lost: 0`, and names
 * counterexamples (traces) and their actions. The model checker (`crashq check`) and `crashq replay` share this
 * file. */
#include "commands/lab/replay/replay.h"

#include "analysis/measures/expect/expect.h"
#include "analysis/measures/expect_harm.h"
#include "analysis/measures/expect_value.h"
#include "analysis/text/measure_traits.h"

/* A search has too few messages for a percentage to mean anything. */
static bool permits_one(const struct scenario_expectation *expectation)
{
    return expectation->percentages != 0 || expectation_accepts(expectation, 1);
}

static bool expectation_forbids_loss(const struct scenario_expectation *expectation)
{
    return measure_is(expectation->path, "messages.lost|lost_total|missing") && expectation->over != EXPECT_MEAN &&
           expectation_accepts(expectation, 0) && !permits_one(expectation);
}

static bool forbids_any_loss(const struct scenario *scenario, const struct scenario_expectation *expectation)
{
    bool of_harm = expectation->list == EXPECT_HARM;
    for (size_t i = 0; of_harm && i < HARM_KINDS; i++)
        of_harm = harm_kinds[i].severity != SEVERITY_LOST || harm_permitted(expectation, &harm_kinds[i]) == 0;
    return of_harm || (expectation_forbids_loss(expectation) &&
                       (scenario->queue_count == 1 || path_owner_length(expectation->path) == 0));
}

/* Whether one message with this fate fails an expectation, in whichever queue the fate is watched. */
static bool fate_is_forbidden(const struct scenario *scenario, enum property fate)
{
    bool forbidden = false, permitted = false;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *expectation = &scenario->expectations[i];
        if (expectation->fate != fate)
            continue;
        bool permits = permits_one(expectation) || expectation_leaves_losses(scenario, expectation);
        if (!permits && expectation->fate_queue == ALL_QUEUES)
            return true;
        forbidden |= !permits;
        permitted |= permits;
    }
    return forbidden && !permitted;
}

struct property_set properties_expected(const struct scenario *scenario)
{
    struct property_set expected = scenario_named_properties(scenario);
    for (enum property fate = PROPERTY_NONE_LOST; fate < PROPERTY_FATES_END; fate++)
        if (fate_is_forbidden(scenario, fate))
            properties_add(&expected, fate);
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        if (forbids_any_loss(scenario, &scenario->expectations[i]))
            properties_add(&expected, PROPERTY_DURABILITY);
    return expected;
}

const char *expectation_failed_by(const struct scenario *scenario, enum property property)
{
    const char *text = NULL;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *expectation = &scenario->expectations[i];
        if (property == PROPERTY_DURABILITY && forbids_any_loss(scenario, expectation))
            return expectation->text;
        if (expectation->fate == 0 || expectation->fate != property || permits_one(expectation) ||
            !fate_is_forbidden(scenario, property))
            continue;
        if (expectation->fate_queue == ALL_QUEUES)
            return expectation->text;
        if (text != NULL) /* the property does not tell the queue */
            return NULL;
        text = expectation->text;
    }
    return text;
}

struct property_set properties_without_faults(const struct scenario *scenario)
{
    struct scenario calm = *scenario;
    calm.check.promotions = 0;
    calm.check.kills = calm.check.power_offs = calm.check.stops = calm.check.disconnects = calm.check.suspicions = 0;
    calm.check.disk_errors = calm.check.corruptions = 0;
    struct world_shape *shape = shape_new(&calm, SHAPE_CHECK);
    struct property_set promised = shape->promised;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        promised = properties_and(promised, properties_or(shape->oracle_queue[queue].promised, shape->oracle.promised));
    for (uint32_t i = 0; i < scenario->consumer_count; i++) /* a rebalance is enough to make it skip records */
        if (scenario->consumers[i].member.new_group && scenario->consumers[i].member.resets_to_latest)
            properties_remove(&promised, PROPERTY_DURABILITY);
    shape_free(shape);
    return promised;
}

const char *trace_name(const struct check_trace *trace)
{
    return trace->property == PROPERTY_COUNT ? "check" : property_name((enum property)trace->property);
}

GPtrArray *trace_texts(const struct world_shape *shape, const struct check_trace *trace)
{
    GPtrArray *actions = g_ptr_array_new_with_free_func(g_free);
    for (uint32_t i = 0; i < trace->length; i++) {
        char text[ACTION_TEXT_MAX];
        action_text(shape, &trace->actions[i], text);
        g_ptr_array_add(actions, g_strdup(text));
    }
    return actions;
}
