/* Writes one configuration's estimate of long-term availability (the scenario key `horizon`) into result.json. It also
 * saves examples of the simulated failure sequences (episodes) as ordinary scenarios, which the user can run. */
#include "commands/study/horizon/internal.h"

#include <math.h>

#include "analysis/result/json.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/yaml/yaml_tree.h"

static const struct {
    const char *key, *text;
} flaws[FLAWS] = {
    [FLAW_OVERLOADED] = {"overloaded", "the consumers are too slow even without a failure: raise their 'count'"},
    [FLAW_GAPS_MATTER] = {"gaps_matter", "a failure's impact keeps changing while it lasts: give the consumers more "
                                         "spare capacity, or measure a long 'duration' without 'horizon'"},
    [FLAW_STOPPED] = {"stopped", "an episode exceeds a limit of the simulator"},
    [FLAW_VIOLATED] = {"violated", "a guarantee was violated in an episode"},
    [FLAW_BUG] = {"bug", "an assertion in crashq failed in an episode"},
};

struct writing {
    struct json *json;
    const struct period *period;
    const struct example_files *examples;
};

/* Moves all else behind what tells the episode. */
static void settings_move_last(struct tree_node *tree)
{
    static const char *const first[] = {"name", "description", "faults", NULL};
    struct tree_node *before = tree_copy(tree);
    for (guint i = 0; i < before->items->len; i += 2) {
        const struct tree_node *key = before->items->pdata[i];
        if (!g_strv_contains(first, key->text))
            tree_put(tree, key->text, tree_take(tree, key->text));
    }
    tree_free(before);
}

/* The journal has only costs, so the episode runs again for the lengths of its gaps. */
static void example_json(const struct writing *writing, struct pick pick, const char *key)
{
    struct episode episode;
    struct script script;
    period_run(writing->period, pick, &episode, &script);
    struct tree_node *tree = script_tree(&script, true);
    char *file = g_strconcat(writing->examples->prefix, key, ".yaml", NULL);
    g_autofree char *name = g_strdup_printf("%s, %s", writing->period->design.scenario->name, key);
    g_autofree char *about = g_strdup_printf(
        "An episode of %.0f s from the first failure to the last repair, with its quiet gaps cut.%s",
        script.moments_s[script.gaps - 2],
        script.earlier_count > 0
            ? " crashq added the faults named 'earlier' to move leaders and clients, as past failures would. "
              "A run of this file counts the messages that they lose or duplicate, but the estimate does not."
            : "");
    tree_put(tree, "name", tree_text(name, tree->at));
    tree_put(tree, "description", tree_text(about, tree->at));
    settings_move_last(tree);
    recordings_take(writing->examples->recordings, writing->period->design.scenario, tree);
    json_string(writing->json, "example", file);
    result_files_add(writing->examples->files, file, tree_yaml_short(tree));
    tree_free(tree);
}

/* The worst episode of the stratum that adds most to one of these costs. Nothing if none has any. */
static void worst_json(const struct writing *writing, guint first, guint count, enum period_id cost,
                       enum period_id last_cost, const char *key)
{
    struct pick worst = {0};
    double most = 0;
    for (; cost <= last_cost; cost++) {
        for (guint i = first; i < first + count; i++) {
            const struct sample *sample = &writing->period->samples[i];
            double part = samples_total(sample, 1, cost).value;
            if (part > most)
                worst = (struct pick){i, sample->worst_number[cost]};
            most = fmax(most, part);
        }
    }
    if (most > 0)
        example_json(writing, worst, key);
}

static void total_open(struct json *json, enum period_id row, struct total total)
{
    json_open(json, period_rows[row].key, '{');
    json_number(json, "value", total.value);
    json_number(json, "low", total.low);
    json_number(json, "high", total.high);
}

static void rows_json(const struct writing *writing)
{
    static const char *const examples[PERIOD_ROWS] = {[PERIOD_LONG_OUTAGE] = "long-outage",
                                                      [PERIOD_LOST] = "lost",
                                                      [PERIOD_DUPLICATED] = "duplicated",
                                                      [PERIOD_FAILED] = "failed-publishes",
                                                      [PERIOD_OPERATOR] = "needs-operator"};
    const struct period *period = writing->period;
    json_open(writing->json, "period", '{');
    for (enum period_id row = 0; row < PERIOD_ROWS; row++) {
        if (row == PERIOD_ON_TIME && period->design.scenario->on_time_ns == 0)
            continue;
        total_open(writing->json, row, period_total(period, row));
        json_unsigned(writing->json, "hits", period_hits(period, row));
        json_number(writing->json, "sampled_low", period_sampled(period, row).low);
        json_number(writing->json, "sampled_high", period_sampled(period, row).high);
        if (examples[row] != NULL)
            worst_json(writing, 0, period->sample_count, row, row, examples[row]);
        json_close(writing->json, '}');
    }
    json_close(writing->json, '}');
}

static void promise_json(struct json *json, const struct period *period)
{
    double all = 0, promised = 0;
    bool exposure = false;
    for (guint i = 0; i + 1 < period->sample_count; i++) {
        all += period->samples[i].stratum.episodes;
        promised += period->samples[i].safety == SAFE_AS_PROMISED ? period->samples[i].stratum.episodes : 0;
        exposure |= period->samples[i].safety != SAFE_AS_PROMISED && period->samples[i].safety != SAFE_NEVER;
    }
    json_open(json, "loss_promise", '{');
    json_bool(json, "complete", period_is_promised(period));
    json_number(json, "share", promised / all);
    json_bool(json, "exposure", exposure && period->design.measures_exposure);
    json_number(json, "chance_without", period_loss_by_samples(period));
    g_autofree char *key = period_is_promised(period) ? NULL : loss_risk_key(period->design.scenario);
    json_string(json, "prevented_by", key);
    json_close(json, '}');
}

static char *cause_key(const struct period *period, guint index)
{
    static const char *const depths[] = {"overlap", "majority-down", "all-down"};
    const struct stratum *stratum = &period->samples[index].stratum;
    if (index + 1 == period->sample_count)
        return g_strdup("no-failure");
    if (stratum->overlaps && stratum->planned)
        return g_strdup("maintenance-overlap");
    return stratum->overlaps ? g_strdup(depths[stratum->depth]) : g_strdup_printf("fault%u", stratum->entry + 1);
}

/* The user's name of an entry of `faults`, or else what it does. A sentence has its number too. */
static char *entry_words(const struct scenario *scenario, guint entry, bool in_sentence)
{
    const struct tree_node *written = fault_written(scenario, entry), *name = tree_get(written, "name");
    const struct scenario_fault *fault = scenario->faults;
    while (fault->entry != entry)
        fault++;
    const char *action = fault->kind->keys[0].name;
    g_autofree char *usual = g_strdup_printf("%s%u", fault->renews ? "failures" : action, entry + 1);
    if (!g_str_equal(name->text, usual))
        return in_sentence ? g_strdup_printf("the fault '%s'", name->text) : g_strdup(name->text);
    if (in_sentence)
        return g_strdup_printf("fault %u (%s)", entry + 1, action);
    if (!fault->renews)
        return g_strconcat("regular ", action, NULL);
    g_autofree char *of = tree_inline(tree_get(tree_get(written, "failures"), "of"));
    if (fault->together)
        return g_strdup_printf("common %s of %s", action, of);
    return g_str_equal(of, "all") ? g_strconcat("single ", action, NULL) : g_strdup_printf("%s of %s", action, of);
}

static char *cause_words(const struct period *period, guint index)
{
    static const char *const depths[] = {"overlap, majority up", "majority down", "all replicas down"};
    const struct stratum *stratum = &period->samples[index].stratum;
    if (index + 1 == period->sample_count)
        return g_strdup("no failure");
    if (stratum->overlaps && stratum->planned)
        return g_strdup("overlapping maintenance");
    guint64 nodes = 0;
    for (guint i = 0; i < period->design.model.source_count; i++)
        nodes |= period->design.model.sources[i].units;
    if (stratum->overlaps && (nodes == 0 || period->design.scenario->node_count == 1))
        return g_strdup("overlapping failures");
    return stratum->overlaps ? g_strdup(depths[stratum->depth])
                             : entry_words(period->design.scenario, stratum->entry, false);
}

/* Returns the number of its strata, which follow each other. */
static guint cause_json(const struct writing *writing, guint first)
{
    const struct period *period = writing->period;
    g_autofree char *key = cause_key(period, first), *name = cause_words(period, first);
    double episodes = 0;
    guint count = 0;
    for (; first + count < period->sample_count; count++) {
        g_autofree char *next = cause_key(period, first + count);
        if (!g_str_equal(next, key))
            break;
        episodes += period->samples[first + count].stratum.episodes;
    }
    json_open(writing->json, NULL, '{');
    json_string(writing->json, "key", key);
    json_string(writing->json, "name", name);
    json_number(writing->json, "episodes", first + count < period->sample_count ? episodes : NAN);
    for (enum period_id row = PERIOD_PUBLISH_DOWNTIME; row <= PERIOD_DELIVERY_DOWNTIME; row++) {
        total_open(writing->json, row, samples_total(&period->samples[first], count, row));
        json_close(writing->json, '}');
    }
    worst_json(writing, first, count, PERIOD_PUBLISH_DOWNTIME, PERIOD_DELIVERY_DOWNTIME, key);
    json_close(writing->json, '}');
    return count;
}

static void entry_json(struct json *json, const struct period *period, guint entry)
{
    const struct failure_model *model = &period->design.model;
    double times = 0;
    for (const struct failure_source *source = model->sources; source < model->sources + model->source_count; source++)
        if (source->entry == entry)
            times += source_times(model, source);
    if (times == 0)
        return;
    g_autofree char *text = entry_words(period->design.scenario, entry, true);
    json_open(json, NULL, '{');
    json_string(json, "text", text);
    json_number(json, "times", times);
    for (enum period_id row = PERIOD_PUBLISH_DOWNTIME; row <= PERIOD_DELIVERY_DOWNTIME; row++) {
        double downtime_s = 0;
        for (guint i = 0; i < period->sample_count; i++)
            downtime_s += period->samples[i].involved[entry][row] / period->samples[i].tallies[row].picks;
        json_open(json, period_rows[row].key, '{');
        json_number(json, "value", downtime_s);
        json_close(json, '}');
    }
    json_close(json, '}');
}

static void verdicts_json(struct json *json, const struct period *period)
{
    const struct scenario *scenario = period->design.scenario;
    double target = NAN;
    json_string(json, "verdict", outcome_rows[period_outcome(period)].verdict);
    json_open(json, "expectations", '[');
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *expectation = &scenario->expectations[i];
        enum period_id row = period_row_of(expectation->path, expectation->plain);
        if (row == PERIOD_AVAILABILITY && expectation_accepts(expectation, 1))
            target = expectation->low;
        json_open(json, NULL, '{');
        json_string(json, "text", expectation->text);
        json_string(json, "row", period_rows[row].key);
        json_string(json, "verdict", outcome_rows[period_judge(period, expectation)].verdict);
        json_bool(json, "provable", period_can_show(expectation));
        json_bool(json, "needs_rate", period_needs_rate(period, expectation));
        json_bool(json, "needs_operator", period_needs_operator(period, expectation));
        json_close(json, '}');
    }
    json_close(json, ']');
    json_number(json, "target", target);
}

char *configuration_name(const struct scenario *scenario)
{
    GString *name = g_string_new(scenario->varied_count > 0 ? scenario->variant : scenario_variant(scenario));
    for (uint32_t i = 0; i < scenario->varied_count; i++)
        g_string_append_printf(name, "%s%s", name->len > 0 ? ", " : "", scenario->varied[i].value);
    return g_string_free(name, FALSE);
}

static void configuration_json(struct json *json, const struct scenario *scenario)
{
    g_autofree char *name = configuration_name(scenario), *evidence = evidence_text(scenario);
    bool independent = false;
    json_open(json, "values", '{');
    for (uint32_t i = 0; i < scenario->varied_count; i++)
        json_string(json, scenario->varied[i].path, scenario->varied[i].value);
    json_close(json, '}');
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        independent |=
            scenario->node_count > 1 && scenario->faults[i].renews && scenario->faults[i].target.kind < SELECT_PRODUCER;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        independent &= !scenario->faults[i].together || scenario->faults[i].target.kind >= SELECT_PRODUCER;
    json_string(json, "name", name);
    json_string(json, "variant", scenario_variant(scenario));
    json_string(json, "evidence", evidence);
    json_number(json, "horizon", in_seconds(scenario->horizon_ns));
    json_bool(json, "independent", independent);
}

void period_json(struct json *json, const struct period *period, const struct example_files *examples)
{
    const struct writing writing = {json, period, examples};
    configuration_json(json, period->design.scenario);
    json_unsigned(json, "episodes", period->done);
    verdicts_json(json, period);
    json_string(json, "no_figure", flaws[period->flaw].text);
    if (period->flaw != FLAW_NONE) {
        json_string(json, "flaw", flaws[period->flaw].key);
        example_json(&writing, g_array_index(period->picks, struct pick, period->done - 1), "no-figure");
        return;
    }
    rows_json(&writing);
    json_number(json, "resolution", period->design.unseen_s);
    json_number(json, "unsimulated_messages", period->design.unsimulated);
    promise_json(json, period);
    json_open(json, "faults", '[');
    for (guint entry = 0; entry < fault_entries(period->design.scenario); entry++)
        entry_json(json, period, entry);
    json_close(json, ']');
    json_open(json, "causes", '[');
    for (guint first = 0; first < period->sample_count;)
        first += cause_json(&writing, first);
    json_close(json, ']');
}
