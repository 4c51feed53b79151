#include "commands/replay/check_terms.h"

bool expectation_is_checked(const struct scenario_expectation *expectation)
{
    bool none = expectation->condition == CONDITION_EQUAL && expectation->low == 0;
    return none && g_str_equal(expectation->path, "messages.lost");
}

uint32_t properties_expected(const struct scenario *scenario)
{
    uint32_t expected = 0;
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        if (expectation_is_checked(&scenario->expectations[i]))
            expected |= UINT32_C(1) << PROPERTY_DURABILITY;
    return expected;
}

uint32_t properties_without_faults(const struct scenario *scenario)
{
    struct scenario calm = *scenario;
    calm.check.kills = calm.check.power_offs = calm.check.stops = calm.check.disconnects = calm.check.suspicions = 0;
    calm.check.disk_errors = calm.check.corruptions = 0;
    struct world_shape *shape = shape_new(&calm, SHAPE_CHECK);
    uint32_t promised = shape->promised;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        promised &= shape->oracle_queue[queue].promised | shape->oracle.promised;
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
