/* Decides the verdict of `crashq check`, the model checker. It passes only if the search has tested each expectation of
 * the scenario. A search has no clock and no counters, so it can test only the expectation that no message is lost. */
#include "analysis/text/judgement.h"
#include "analysis/text/words.h"
#include "commands/lab/check/losses.h"

/* A scenario without a crash cannot test recovery, so a property needs a test only if the scenario lists it by name
 * or expects it. */
static char *property_untested(const struct checked *checked)
{
    const struct scenario_check *asked = &checked->scenario->check;
    struct property_set wanted =
        properties_equal(asked->properties, PROPERTIES_ALL) ? PROPERTIES_NONE : asked->properties;
    if (properties_has(wanted, PROPERTY_DETECTION)) /* a test of the whole is enough */
        properties_drop(&wanted, PROPERTIES_OF_TIMING);
    for (uint32_t i = 0; asked->messages > 0 && i < checked->scenario->expectation_count; i++)
        if (expectation_is_checked(checked->scenario, &checked->scenario->expectations[i]))
            properties_join(&wanted, properties_and(asked->properties, PROPERTIES(PROPERTY_DURABILITY)));
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        if (properties_has(wanted, property) && checked->result.exercised[property] == 0)
            return g_strdup_printf("no step of the search could have broken '%s' (%s). Add the clients or the "
                                   "faults in 'check' that it needs",
                                   property_name(property), property_description(property));
    return NULL;
}

static char *expectations_untested(const struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        if (!expectation_is_checked(scenario, &scenario->expectations[i]))
            g_ptr_array_add(texts, g_strdup_printf("'%s'", scenario->expectations[i].text));
    if (texts->len == 0)
        return NULL;
    g_autofree char *list = list_words(texts);
    return g_strdup_printf("a check cannot test %s. Use 'crashq run' or 'crashq hunt' for %s, and check with "
                           "--set 'expect={%s}'",
                           list, texts->len > 1 ? "these" : "that",
                           properties_has(checked->expected, PROPERTY_DURABILITY) ? "lost: 0" : "");
}

#define OR_SMALLER ", or lower check.messages or check.restarts"

static const char *limit_remedy(const struct check_result *result)
{
    const char *limit = result->truncated_by;
    if (result->world_full)
        return ". A producer may resend without end: limit its retry.attempts" OR_SMALLER;
    return g_str_equal(limit, "states")   ? ". Raise --states" OR_SMALLER
           : g_str_equal(limit, "memory") ? ". Raise --memory" OR_SMALLER
           : g_str_equal(limit, "time")   ? ". Raise --for" OR_SMALLER
                                          : "";
}

static char *checked_untested(const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    struct property_set broken = properties_or(checked->broken_before, result->broken_at_start);
    if (properties_any(broken))
        return g_strdup_printf("the run breaks '%s' before the check starts. See 'crashq run', or lower 'check.from'",
                               property_name(properties_first(broken)));
    if (result->verdict == CHECK_TRUNCATED && result->round_count == 0)
        return g_strdup_printf("no round was finished (reason: %s)%s", result->truncated_by, limit_remedy(result));
    char *reason = property_untested(checked);
    if (reason == NULL)
        reason = losses_undecided(checked);
    return reason != NULL ? reason : expectations_untested(checked);
}

GArray *checked_judgements(const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    bool violated = result->verdict == CHECK_VIOLATION;
    GArray *list = judgements_begin(violated ? NULL : checked_untested(checked));
    if (violated)
        judgement_add(list, OUTCOME_FAILED, NULL, NULL);
    if (result->trace_count > 0 && result->traces[result->trace_count - 1].property == PROPERTY_COUNT)
        judgement_add(list, OUTCOME_BUG, NULL, NULL);
    return list;
}
