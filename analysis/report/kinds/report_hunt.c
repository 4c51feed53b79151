/* Builds the report of `crashq hunt`, which searches many random seeds for failing runs. It lists the causes of the
 * failures with their reduced scenarios. `subject` holds the result and the report. */
#include <math.h>

#include "analysis/report/report.h"
#include "analysis/report/sections.h"
#include "analysis/report/sentences/fix_sentence.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

enum { REDUCED_MAX = 10, NAMED_MAX = 3 };

static bool hunt_is_swarm(const struct subject *subject)
{
    return field(subject->result, "marks_before_round") != NULL;
}

/* Drawn rounds always disturb the scenario's clients. That matters little if there is a finding, or if the user's own
 * program runs. */
static bool load_is_aside(const struct subject *subject)
{
    return field(subject->result, "rounds") != NULL &&
           (result_outcome(subject->result) == OUTCOME_FAILED || workload_is_command(subject));
}

static void reduced_add(const struct subject *subject, const char *cause, guint number)
{
    g_autofree char *folder = hunt_cause_folder(cause, hunt_is_swarm(subject));
    g_autofree char *file = g_build_filename(folder, "repro.yaml", NULL), *of = g_strdup_printf(" of cause %u", number);
    if (!subject_has(subject, file))
        return;
    struct subject run = subject_inside(subject, folder);
    bool checked = g_str_has_suffix(cause, HUNT_IN_CHECKER);
    g_autofree char *failures =
        checked ? g_strdup("'crashq check' finds the failure in it.") : run_failures(run.result);
    g_autoptr(GString) line = g_string_new("crashq replay");
    command_add(line, "", folder);
    report_add(run.report, BLOCK_SECTION, "Cause %u: %s", number, cause);
    report_add(run.report, BLOCK_TEXT, "The hunt reduced the first failing seed to this scenario. %s", failures);
    if (run.source != NULL)
        report_add(run.report, BLOCK_CODE, "%s", run.source);
    report_add(run.report, BLOCK_CODE, "%s", line->str);
    run.wishes.slider = false;
    if (checked)
        check_story_add(&run);
    else
        outages_fill(report_table(run.report, "Outages of the reduced run.", OUTAGE_COLUMNS), run.result, NULL);
    if (!checked && subject->wishes.replayer != NULL)
        subject->wishes.replayer->run(&run, of);
    subject_close(&run);
}

static bool has_expectations(const struct subject *subject)
{
    if (subject->wishes.scenario != NULL)
        return subject->wishes.scenario->expectation_count > 0;
    const struct tree_node *expect = subject->tree != NULL ? tree_get(subject->tree, "expect") : NULL;
    return expect != NULL && expect->items != NULL && expect->items->len > 0;
}

static void reason_add(const struct subject *subject, double failed, double undecided, const GPtrArray *causes)
{
    struct report *report = subject->report;
    g_autofree char *list = list_words(causes);
    g_autofree char *count = g_strdup_printf("%.0f of %s seeds failed", failed, field_text(subject->result, "runs"));
    if (causes->len > NAMED_MAX)
        report_labelled(report, BLOCK_TEXT, "verdict", "%s, with %u causes", count, causes->len);
    else if (failed > 0)
        report_labelled(report, BLOCK_TEXT, "verdict", "%s: %s", count, list);
    else if (result_outcome(subject->result) == OUTCOME_HELD && has_expectations(subject))
        report_labelled(report, BLOCK_TEXT, "verdict", "%s", count);
    else if (result_outcome(subject->result) == OUTCOME_HELD)
        pass_reason_add(report, count);
    else
        report_add(report, BLOCK_ANSWER, "%s.", count);
    if (undecided > 0 && failed == 0 && field(subject->result, "vacuous") == NULL)
        report_labelled(report, BLOCK_TEXT, "verdict", "%.0f seed%s gave no verdict; the table shows why", undecided,
                        plural_ending(undecided));
    else if (undecided > 0)
        report_add(report, BLOCK_ANSWER, "%.0f seed%s gave no verdict.", undecided, plural_ending(undecided));
}

static void answers_add(const struct subject *subject)
{
    struct report *report = subject->report;
    seeds_origin_add(subject, "seed");
    if (field(subject->result, "rounds") != NULL)
        origin_add(subject, "%s round%s of faults in each", field_text(subject->result, "rounds"),
                   plural_ending(field_number(subject->result, "rounds")));
    struct json_object *group;
    for (guint i = 0; (group = field_item(subject->result, "causes", i)) != NULL && i < REDUCED_MAX; i++) {
        g_autofree char *mismatch = mismatch_words(group);
        if (*mismatch != '\0')
            report_add(report, BLOCK_ANSWER, "Seed %s: %s. %s", field_text(group, "first"), field_text(group, "cause"),
                       mismatch);
    }
    double testing = field_number(subject->result, "runs_testing_all");
    if (testing > 0 && testing < field_number(subject->result, "struck.of_runs") && !hunt_is_swarm(subject) &&
        !(load_is_aside(subject) && result_outcome(subject->result) == OUTCOME_FAILED))
        report_add(report, BLOCK_ANSWER, "Only %.0f of %s seeds tested all guarantees and expectations.", testing,
                   field_text(subject->result, "struck.of_runs"));
}

static void fix_add(const struct subject *subject)
{
    g_autofree char *fix = fix_sentence(subject->result);
    if (fix != NULL)
        report_labelled(subject->report, BLOCK_ANSWER, "fix", "%c%s.", g_ascii_toupper(*fix), fix + 1);
    untested_fixes_add(subject->report, subject->result, "crashq run ");
}

static void branches_add(const struct subject *subject)
{
    struct json_object *branches = field(subject->result, "branches");
    double seeds = field_number(branches, "seeds");
    if (seeds > 0)
        report_add(subject->report, BLOCK_ANSWER, "%.0f seed%s also tried %s short branches from rare states.", seeds,
                   plural_ending(seeds), field_text(branches, "futures"));
}

static void checks_add(const struct subject *subject)
{
    struct json_object *checks = field(subject->result, "checks");
    double seeds = field_number(checks, "seeds"), skipped = field_number(checks, "skipped");
    if (seeds > 0)
        report_add(subject->report, BLOCK_ANSWER,
                   "%.0f seed%s also model-checked a small scenario. They explored %s states, and %s finished a round.",
                   seeds, plural_ending(seeds), field_text(checks, "states"), field_text(checks, "with_a_round"));
    if (skipped > 0)
        report_add(subject->report, BLOCK_ANSWER, "The fixed keys did not suit the model checker in %.0f seed%s.",
                   skipped, plural_ending(skipped));
}

static double harm_seeds(struct json_object *risk, const struct harm_kind *kind)
{
    return field_number(field(risk, "runs_with_harm"), kind->key);
}

static void harms_add(const struct subject *subject)
{
    struct json_object *risk = field(subject->result, "at_risk");
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++)
        if (harm_seeds(risk, kind) > 0) {
            report_harm(subject->report, kind->severity, "%s in %.0f of %s seeds.", kind->sentence,
                        harm_seeds(risk, kind), field_text(risk, "runs"));
            report_last(subject->report)->detail = kind->severity < SEVERITY_STUCK && load_is_aside(subject);
        }
    if (field_number(risk, "runs_with_forgotten") > 0)
        report_add(subject->report, BLOCK_ANSWER,
                   "Confirmed messages were forgotten, but reached a worker, in %s of %s seeds.",
                   field_text(risk, "runs_with_forgotten"), field_text(risk, "runs"));
}

/* The settings of a swarm are drawn, so its harm says little: it takes one line, behind the findings. */
static void drawn_harms_add(const struct subject *subject)
{
    struct report *report = subject->report;
    struct json_object *risk = field(subject->result, "at_risk");
    const struct harm_kind *worst = NULL;
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++) {
        if (!(harm_seeds(risk, kind) > 0))
            continue;
        if (worst == NULL)
            report_add(report, BLOCK_SECTION, "Impact of the generated settings")->detail = true;
        worst = worst == NULL || kind->severity > worst->severity ? kind : worst;
        report_add(report, BLOCK_TEXT, "%s in %.0f of %s seeds.", kind->sentence, harm_seeds(risk, kind),
                   field_text(risk, "runs"));
    }
    g_autofree char *harm = worst == NULL ? g_strdup(risk == NULL ? " This result does not record the harm." : "")
                                          : g_strdup_printf(" %s in %.0f of %s seeds.", worst->sentence,
                                                            harm_seeds(risk, worst), field_text(risk, "runs"));
    report_add(
        report, BLOCK_ANSWER,
        "A swarm also generates unsafe settings, so a seed fails only if it violates a guarantee or an expectation.%s",
        worst != NULL && result_outcome(subject->result) == OUTCOME_FAILED ? "" : harm);
}

static void missed_add(const struct subject *subject, const GPtrArray *marks)
{
    guint reached = 0, missed = field_count(subject->result, "marks_missed");
    g_autoptr(GString) names = g_string_new(NULL);
    for (guint i = 0; i < marks->len; i++)
        reached += field_number(field(field(subject->result, "marks"), marks->pdata[i]), "seeds") > 0;
    for (guint i = 0; i < missed; i++) {
        g_string_append(names, i > 0 ? ", " : " They never reached these (see 'crashq list marks'): ");
        g_string_append(names, field_text(field_item(subject->result, "marks_missed", i), ""));
    }
    if (reached + missed == 0) /* the model has no marks */
        return;
    report_add(subject->report, BLOCK_SECTION, "Marks")->detail = true;
    report_add(subject->report, BLOCK_TEXT, "The seeds reached %u of %u coverage points.%s%s", reached,
               reached + missed, names->str, missed > 0 ? "." : "");
}

static void marks_add(const struct subject *subject)
{
    g_autoptr(GPtrArray) marks = field_keys(subject->result, "marks");
    if (marks->len == 0)
        return;
    if (field(subject->result, "marks_missed") != NULL)
        missed_add(subject, marks);
    report_add(subject->report, BLOCK_FOLDED, "Rare situations");
    struct page_table *table =
        report_table(subject->report, "The seeds that reached each rare situation. 'crashq list marks' explains them.",
                     "t:mark|n:seeds");
    for (guint i = 0; i < marks->len; i++) {
        cell_add(table, marks->pdata[i]);
        cell_add(table, field_text(field(field(subject->result, "marks"), marks->pdata[i]), "seeds"));
    }
}

static void known_add(const struct subject *subject)
{
    struct json_object *item;
    if (field_count(subject->result, "known_defects") > 0)
        report_add(subject->report, BLOCK_SECTION, "Known defects");
    struct page_table *table =
        report_table(subject->report, "Known defects, which do not fail a seed:", "n:seeds|n:first seed|t:defect");
    for (guint i = 0; (item = field_item(subject->result, "known_defects", i)) != NULL; i++) {
        cell_add(table, field_text(item, "seeds"));
        cell_add(table, field_text(item, "first"));
        cell_add(table, field_text(item, "name"));
    }
    for (guint i = 0; (item = field_item(subject->result, "causes", i)) != NULL; i++)
        if (field(item, "draft") != NULL)
            report_labelled(subject->report, BLOCK_CODE, "draft", "%s # seed %s", field_text(item, "draft"),
                            field_text(item, "first"));
}

void report_of_hunt(struct subject *subject)
{
    struct report *report = subject->report;
    struct json_object *group;
    g_autoptr(GPtrArray) causes = g_ptr_array_new();
    double failed = 0, undecided = 0;
    if (field_count(subject->result, "causes") > 0)
        report_add(report, BLOCK_SECTION, "Causes");
    struct page_table *table =
        report_table(report, "Seeds that did not pass, by their cause:", "n:seeds|n:first seed|t:cause");
    for (guint i = 0; (group = field_item(subject->result, "causes", i)) != NULL; i++) {
        const char *cause = field_text(group, "cause");
        bool fails = hunt_cause_outcome(cause) == OUTCOME_FAILED;
        g_autofree char *mismatch = mismatch_words(group);
        g_autofree char *message =
            g_strdup_printf("in %s of the seeds, first in seed %s%s%s", field_text(group, "seeds"),
                            field_text(group, "first"), *mismatch != '\0' ? ". " : "", mismatch);
        *(fails ? &failed : &undecided) += fmax(1, field_number(group, "seeds"));
        cell_add(table, field_text(group, "seeds"));
        cell_add(table, field_text(group, "first"));
        bool is_new = fails && field(subject->result, "known_defects") != NULL && field(group, "known") == NULL;
        cell_take(table, g_strconcat(is_new ? "new: " : "", cause, NULL));
        report_case(report, hunt_cause_outcome(cause), message, "%s", cause);
        if (fails)
            g_ptr_array_add(causes, (char *)cause);
        if (fails && causes->len <= REDUCED_MAX)
            reduced_add(subject, cause, causes->len);
    }
    if (field(subject->result, "known_defects") != NULL)
        known_add(subject);
    answers_add(subject);
    fix_add(subject);
    branches_add(subject);
    checks_add(subject);
    if (hunt_is_swarm(subject))
        drawn_harms_add(subject);
    else
        harms_add(subject);
    reason_add(subject, failed, undecided, causes);
    g_autofree char *bound = bound_sentence(subject->result, "a failure");
    /* The seeds of a swarm are not independent. */
    if (report_verdict(report) == &outcome_rows[OUTCOME_HELD] && !hunt_is_swarm(subject))
        report_add(report, BLOCK_ANSWER, "%s", bound);
    marks_add(subject);
    bool fixed = subject_has(subject, "fixed.yaml");
    GString *line = command_begin(subject, "hunt", subject_variant(subject));
    if (hunt_is_swarm(subject))
        g_string_replace(line, "scenario.yaml", fixed ? "--swarm fixed.yaml" : "--swarm", 1);
    command_add(line, "--seed", field_text(subject->result, "seed"));
    if (field(subject->result, "rounds") != NULL)
        command_add(line, "--rounds", field_text(subject->result, "rounds"));
    if (field(subject->result, "checks.every") != NULL &&
        !field_is(subject->result, "checks.every", G_STRINGIFY(HUNT_CHECK_EVERY)))
        command_add(line, "--check-every", field_text(subject->result, "checks.every"));
    repeat_add(subject, line);
    if (hunt_is_swarm(subject) && !fixed)
        report_add(report, BLOCK_NOTE,
                   "This swarm did not store its fixed keys. Add the file and each --set that it had.");
}
