/* Decides the verdict of `crashq check`, the model checker. It passes only if the search has tested each expectation of
 * the scenario. A search has no clock and no counters, so it can test only that no message meets a certain fate. */
#include <string.h>

#include "analysis/text/judgement.h"
#include "analysis/text/measure_names.h"
#include "commands/cli/cli.h"
#include "commands/lab/check/check.h"

static const char *property_remedy(const struct checked *checked, enum property property)
{
    struct world_shape *of_run = shape_new(checked->scenario, SHAPE_RUN);
    bool only_runs = properties_has(properties_without(of_run->promised, checked->shape->promised), property);
    shape_free(of_run);
    return only_runs ? "Only 'crashq run' and 'crashq hunt' test it here"
                     : "Add the clients or the faults in 'check' that it needs";
}

/* A scenario without a crash cannot test recovery, so a property needs a test only if the scenario lists it by name. */
static char *property_untested(const struct checked *checked)
{
    struct property_set wanted = scenario_named_properties(checked->scenario);
    if (properties_has(wanted, PROPERTY_DETECTION)) /* a test of the whole is enough */
        properties_drop(&wanted, PROPERTIES_OF_TIMING);
    if (checked->shape->client_count > 0 && (checked->shape->goals.fates & fate_bit(PROPERTY_NONE_VANISHED)))
        properties_add(&wanted, PROPERTY_DURABILITY); /* both are about confirmed messages */
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        if (properties_has(wanted, property) &&
            (checked->result.exercised[property] == 0 || properties_has(PROPERTIES_OF_JOBS, property)))
            return g_strdup_printf("no step of the search could have broken '%s' (%s). %s", property_name(property),
                                   property_description(property), property_remedy(checked, property));
    return NULL;
}

static char *fate_undecided(const struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const char *text = scenario->expectations[i].text;
        enum property fate = scenario->expectations[i].fate;
        if (fate == 0)
            continue;
        if (properties_has(checked->result.found, fate))
            return g_strdup_printf("'%s' was not tested: the scenario permits some such messages, and a check does not "
                                   "count them. Use 'crashq hunt'",
                                   text);
        if (checked->result.exercised[fate] == 0)
            return g_strdup_printf("'%s' was not tested, because %s", text,
                                   checked->shape->client_count == 0
                                       ? "the search has no messages. Raise check.messages"
                                       : "no schedule reaches an idle state. Use 'crashq hunt'");
    }
    return NULL;
}

static char *expectations_untested(const struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    bool timed = false;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        timed |= measure_is_on_time(scenario->expectations[i].path);
        if (scenario->expectations[i].fate == 0)
            g_ptr_array_add(texts, g_strdup_printf("'%s'", scenario->expectations[i].text));
    }
    if (texts->len == 0)
        return NULL;
    g_autofree char *list = list_words(texts);
    const char *them = texts->len > 1 ? "these" : "that";
    return g_strdup_printf("a check %scannot test %s. Use 'crashq run' or 'crashq hunt' for %s, and check without %s",
                           timed ? "has no clock, and " : "", list, them, them);
}

#define OR_SMALLER ", or lower check.messages or check.restarts"

static const char *limit_remedy(const struct check_result *result)
{
    const char *limit = result->truncated_by != NULL ? result->truncated_by : "";
    if (g_str_equal(limit, "no settled start"))
        return ". The nodes never become idle, as with a periodic timer: add --set check.from=boot";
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
    if (result->untraced && result->truncated_by != NULL)
        return g_strdup_printf("the search found a violation, but stopped before it had a counterexample "
                               "(reason: %s)%s",
                               result->truncated_by, limit_remedy(result));
    if (result->verdict == CHECK_TRUNCATED && result->round_count == 0)
        return g_strdup_printf("no round was finished (reason: %s)%s", result->truncated_by, limit_remedy(result));
    /* The same command would search further on another machine, so the user has not chosen these bounds. */
    if (g_strcmp0(result->truncated_by, "memory") == 0 && !checked->has_memory_budget)
        return g_strdup("the machine's memory ended the search early. To accept the bounds that it has covered, give "
                        "its memory with --memory");
    char *reason = property_untested(checked);
    reason = reason != NULL ? reason : expectations_untested(checked);
    reason = reason != NULL ? reason : fate_undecided(checked);
    return reason != NULL ? reason : checked_unexercised(checked);
}

void checked_confirm(struct checked *checked, uint64_t events_max)
{
    g_autofree char *untested = checked_untested(checked);
    if (checked->result.verdict == CHECK_VIOLATION || !checked->shape->goals.asked)
        return;
    if (untested == NULL) {
        checked->sample = sample_take(checked->shape, events_max);
    } else if (!cli_interrupted() && checked_lacks_bounds(checked)) {
        struct sample counted = sample_take(checked->shape, events_max);
        memcpy(checked->sample.most, counted.most, sizeof counted.most);
        g_free(counted.repro);
    }
}

GArray *checked_judgements(const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    bool violated = result->verdict == CHECK_VIOLATION || checked->sample.failed != NULL;
    GArray *list = judgements_begin(violated ? NULL : checked_untested(checked));
    if (violated)
        judgement_add(list, OUTCOME_FAILED, NULL, NULL);
    const struct check_trace *last = result->trace_count > 0 ? &result->traces[result->trace_count - 1] : NULL;
    if (checked->sample.is_bug || (last != NULL && last->property == PROPERTY_COUNT && !last->of_model))
        judgement_add(list, OUTCOME_BUG, NULL, NULL);
    return list;
}
