/* Builds the report of an estimate of long-term availability (the scenario key `horizon`): the verdict, the summary and
 * the assumptions. In result.json, `estimates` has one entry for a run, and several for a comparison, a parameter sweep
 * or `crashq tune`. */
#include <json-c/json.h>
#include <math.h>

#include "analysis/report/sections.h"
#include "analysis/report/tables/period_tables.h"
#include "sim/scenario/loss_chance.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/yaml/path.h"

static struct json_object *estimate_at(const struct subject *subject, guint index)
{
    return field_item(subject->result, "estimates", index);
}

/* `tune` excludes the candidates that the real broker refuses. Only the tables and a note show them. */
static struct json_object *eligible_at(const struct subject *subject, guint index)
{
    struct json_object *estimate;
    for (guint i = 0; (estimate = estimate_at(subject, i)) != NULL; i++)
        if (field(estimate, "excluded") == NULL && index-- == 0)
            break;
    return estimate;
}

static bool is_single(const struct subject *subject)
{
    return estimate_at(subject, 1) == NULL;
}

/* "quorum", or "cluster.nodes = 5" */
static char *estimate_words(struct json_object *estimate)
{
    g_autoptr(GPtrArray) paths = field_keys(estimate, "values");
    bool unnamed = paths->len > 0 && field_is(estimate, "variant", "base");
    GString *text = g_string_new(unnamed ? "" : field_text(estimate, "variant"));
    for (guint i = 0; i < paths->len; i++)
        g_string_append_printf(text, "%s%s = %s", text->len > 0 ? ", " : "", (const char *)paths->pdata[i],
                               field_text(field_member(field(estimate, "values"), paths->pdata[i]), ""));
    return g_string_free(text, FALSE);
}

/* ---- the verdict ---- */

static enum period_id expectation_row(struct json_object *expectation)
{
    enum period_id row = 0;
    while (row + 1 < PERIOD_ROWS && !field_is(expectation, "row", period_rows[row].key))
        row++;
    return row;
}

static char *expectation_words(struct json_object *estimate, struct json_object *expectation)
{
    const char *text = field_text(expectation, "text"), *condition = text + strcspn(text, " ");
    g_autofree char *value = period_cell(estimate, expectation_row(expectation));
    return g_strdup_printf("%.*s: %s, expected %s", (int)(condition - text), text, value,
                           condition + strspn(condition, " ="));
}

/* The first expectation with the outcome of its estimate. */
static struct json_object *deciding_expectation(struct json_object *estimate)
{
    struct json_object *expectation;
    for (guint i = 0; (expectation = field_item(estimate, "expectations", i)) != NULL; i++)
        if (result_outcome(expectation) == result_outcome(estimate))
            break;
    return expectation;
}

/* The winner, or else the first estimate with the outcome of the result. */
static struct json_object *deciding_estimate(const struct subject *subject)
{
    struct json_object *estimate;
    guint64 winner;
    if (field_whole(subject->result, "winner", 0, G_MAXUINT, &winner))
        return estimate_at(subject, (guint)winner);
    for (guint i = 0; (estimate = eligible_at(subject, i)) != NULL; i++)
        if (result_outcome(estimate) == result_outcome(subject->result))
            break;
    return estimate;
}

static void verdict_add(const struct subject *subject)
{
    struct json_object *deciding = deciding_estimate(subject), *estimate, *expectation;
    guint all = 0, alike = 0, expectations = 0;
    for (; (estimate = eligible_at(subject, all)) != NULL; all++) {
        alike += result_outcome(estimate) == result_outcome(subject->result);
        for (guint i = 0; (expectation = field_item(estimate, "expectations", i)) != NULL; i++, expectations++) {
            g_autofree char *words = expectation_words(estimate, expectation);
            if (!field_is(subject->result, "command", "tune"))
                report_case(subject->report, result_outcome(expectation), words, "%s: %s", field_text(estimate, "name"),
                            field_text(expectation, "text"));
        }
    }
    expectation = deciding_expectation(deciding);
    g_autofree char *words = expectation_words(deciding, expectation);
    enum outcome_kind outcome = result_outcome(subject->result);
    if (all == 0)
        report_labelled(subject->report, BLOCK_TEXT, "verdict",
                        "no candidate qualifies: all are excluded. Try other values");
    else if (is_single(subject) && field(deciding, "no_figure") != NULL)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "the period cannot be estimated");
    else if (is_single(subject) && expectation != NULL)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%s", words);
    else if (outcome == OUTCOME_HELD && expectations > 0)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%u of %u meet the expectations", alike, all);
    else if (outcome != OUTCOME_HELD)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%u of %u, first '%s': %s", alike, all,
                        field_text(deciding, "name"), field(deciding, "no_figure") != NULL ? "no figure" : words);
}

/* ---- the sentences ---- */

static enum period_id worse_side(struct json_object *estimate)
{
    return period_number(estimate, PERIOD_DELIVERY_DOWNTIME, "value") >
                   period_number(estimate, PERIOD_PUBLISH_DOWNTIME, "value")
               ? PERIOD_DELIVERY_DOWNTIME
               : PERIOD_PUBLISH_DOWNTIME;
}

static double cause_share(struct json_object *estimate, struct json_object *cause)
{
    enum period_id side = worse_side(estimate);
    return field_number(field(cause, period_rows[side].key), "value") / period_number(estimate, side, "value");
}

/* NULL: there is no downtime. */
static struct json_object *main_cause(struct json_object *estimate)
{
    struct json_object *largest = NULL, *cause;
    for (guint i = 0; (cause = field_item(estimate, "causes", i)) != NULL; i++)
        if (cause_share(estimate, cause) > fmax(0, cause_share(estimate, largest)))
            largest = cause;
    return largest;
}

/* "With quorum, ", or "" if there is no other. */
static char *opening_words(const struct subject *subject, struct json_object *estimate)
{
    g_autofree char *name = estimate_words(estimate);
    return is_single(subject) ? g_strdup("") : g_strdup_printf("With %s, ", name);
}

G_GNUC_PRINTF(3, 4)
static void sentence_add(const struct subject *subject, struct json_object *estimate, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments), *opening = opening_words(subject, estimate);
    va_end(arguments);
    char *sentence = report_add(subject->report, BLOCK_ANSWER, "%s%s.", opening, text)->text;
    *sentence = g_ascii_toupper(*sentence);
}

static const char *downtime_clause(struct json_object *cause)
{
    static const char *const clauses[][2] = {{"overlap", "when failures overlap"},
                                             {"majority-down", "because a majority is down"},
                                             {"all-down", "because all replicas are down"},
                                             {"maintenance-overlap", "because maintenance overlaps"},
                                             {"no-failure", "without any failure"}};
    for (size_t i = 0; i < G_N_ELEMENTS(clauses); i++)
        if (field_is(cause, "key", clauses[i][0]))
            return clauses[i][1];
    return "from one fault at a time";
}

/* A frequent fault is in each long episode by chance. So of those in most of the downtime, the rarest ranks highest. */
static double fault_rank(struct json_object *estimate, struct json_object *fault)
{
    double share = cause_share(estimate, fault);
    return share > 0.5 ? 1 + 1 / field_number(fault, "times") : share;
}

static struct json_object *main_fault(struct json_object *estimate, const struct json_object *except)
{
    struct json_object *best = NULL, *fault;
    for (guint i = 0; (fault = field_item(estimate, "faults", i)) != NULL; i++)
        if (fault != except && fault_rank(estimate, fault) > fmax(0, fault_rank(estimate, best)))
            best = fault;
    return best;
}

static char *blame_words(struct json_object *estimate, struct json_object *cause)
{
    if (field_item(estimate, "faults", 1) == NULL || field_is(cause, "key", "no-failure"))
        return g_strdup_printf("%.0f %% of that %s", 100 * cause_share(estimate, cause), downtime_clause(cause));
    struct json_object *first = main_fault(estimate, NULL), *second = main_fault(estimate, first);
    GString *text = g_string_new(NULL);
    g_string_printf(text, "%.0f %% of that in episodes with %s", 100 * cause_share(estimate, first),
                    field_text(first, "text"));
    if (cause_share(estimate, second) > 0.5)
        g_string_append_printf(text, ", and %.0f %% with %s", 100 * cause_share(estimate, second),
                               field_text(second, "text"));
    return g_string_free(text, FALSE);
}

static void downtime_report(const struct subject *subject, struct json_object *estimate)
{
    enum period_id side = worse_side(estimate);
    struct json_object *cause = main_cause(estimate);
    g_autofree char *time = period_number_words(side, period_number(estimate, side, "value"));
    g_autofree char *span = horizon_words(estimate), *blame = blame_words(estimate, cause);
    if (cause == NULL)
        sentence_add(subject, estimate, "no episode%s had an outage",
                     period_number(estimate, PERIOD_OPERATOR, "hits") > 0 ? " that recovered" : "");
    else
        sentence_add(subject, estimate, "%s for %s in %s, %s",
                     side == PERIOD_PUBLISH_DOWNTIME ? "publishing stops" : "delivery stops or lags", time, span,
                     blame);
}

/* The estimate with the highest value of `sign` times the row. NULL: none has figures. */
static struct json_object *extreme_estimate(const struct subject *subject, enum period_id row, double sign)
{
    struct json_object *best = NULL, *estimate;
    for (guint i = 0; (estimate = eligible_at(subject, i)) != NULL; i++)
        if (sign * period_number(estimate, row, "value") > fmax(-DBL_MAX, sign * period_number(best, row, "value")))
            best = estimate;
    return best;
}

static void loss_tell(const struct subject *subject, struct json_object *estimate)
{
    double chance = period_number(estimate, PERIOD_LOSS, "value");
    g_autofree char *words = period_number_words(PERIOD_LOSS, chance), *span = horizon_words(estimate);
    const char *example = field_text_or_null(estimate, "period.lost.example");
    g_autofree char *source = example != NULL ? g_strconcat("see ", example, NULL) : g_strdup("from exposure");
    g_autofree char *bound = period_number_words(PERIOD_LOSS, period_number(estimate, PERIOD_LOSS, "high"));
    bool vague = period_number(estimate, PERIOD_LOSS, "high") > 3 * chance;
    bool bounded = period_number(estimate, PERIOD_LOSS, "high") < 0.995; /* or it would read "at most 100 %" */
    const char *key = period_unknown_loss_key(estimate), *hedge = bounded ? "at most " : "roughly ";
    if (key != NULL)
        sentence_add(subject, estimate, "the chance of losing messages is unknown, because '%s' permits a loss (%s)",
                     key, example != NULL ? source : "no episode had one");
    else if (chance > 0)
        sentence_add(subject, estimate, "the chance of losing messages in %s is %s%s (%s)", span, vague ? hedge : "",
                     vague && bounded ? bound : words, source);
}

static void winner_report(const struct subject *subject, struct json_object *winner)
{
    g_autofree char *name = estimate_words(winner);
    const char *goal = field_text_or_null(subject->result, "goal");
    const char *extreme = field_is(subject->result, "maximize", "true") ? "highest" : "lowest";
    bool by_bound = goal != NULL && path_names_equal(goal, EXPECT_LOSS_CHANCE_KEY);
    report_add(subject->report, BLOCK_ANSWER, "Choose %s: of those that pass, it has the %s %s%s%s.", name, extreme,
               by_bound ? "upper bound of " : "", goal != NULL ? goal : "number of nodes",
               g_strcmp0(goal, "availability") != 0 ? ", and among equals the highest availability" : "");
}

/* Proposes a limit that these episodes prove, with room for its rounding. */
static void provable_report(const struct subject *subject, struct json_object *estimate,
                            struct json_object *expectation)
{
    const double room = 1.1;
    const char *text = field_text(expectation, "text");
    enum period_id row = expectation_row(expectation);
    bool rises = row >= PERIOD_COSTS, loss = row == PERIOD_LOST || row == PERIOD_LOSS;
    double bound = rises ? fmax(0, 1 - room * (1 - period_number(estimate, row, "low")))
                         : room * period_number(estimate, row, "high");
    g_autofree char *limit = period_limit_words(row, row == PERIOD_LOSS ? fmin(1, bound) : bound);
    limit[strcspn(limit, " ")] = '\0';
    sentence_add(subject, estimate,
                 "no sample can rule out a rare %s: expect a mean instead, such as '%.*s: at %s %s%s'",
                 rises ? "outage" : (loss ? "loss" : "case"), (int)strcspn(text, " "), text, rises ? "least" : "most",
                 limit, period_rows[row].unit == MEASURE_SHARE ? "%" : "");
}

/* Says what would decide the first estimate that is open. Returns it, or NULL. */
static struct json_object *open_report(const struct subject *subject)
{
    struct json_object *estimate;
    for (guint i = 0; (estimate = eligible_at(subject, i)) != NULL; i++) {
        struct json_object *expectation = deciding_expectation(estimate);
        if (field(estimate, "no_figure") != NULL)
            sentence_add(subject, estimate, "there is no estimate, because %s", field_text(estimate, "no_figure"));
        else if (result_outcome(estimate) != OUTCOME_UNTESTED)
            continue;
        else if (field_is(expectation, "needs_operator", "true"))
            sentence_add(subject, estimate, "'%s' depends on an operator, because the system may not recover (see %s)",
                         field_text(expectation, "text"), field_text(estimate, "period.operator_chance.example"));
        else if (field_is(expectation, "needs_rate", "true"))
            sentence_add(subject, estimate, "short outages can hide between two messages: raise the producers' 'rate'");
        else if (field_is(expectation, "provable", "true"))
            sentence_add(
                subject, estimate, "the limit of %s episodes leaves '%s' open: --runs %s allows 20 times as many",
                field_text(estimate, "episodes"), field_text(expectation, "text"), field_text(estimate, "episodes"));
        else
            provable_report(subject, estimate, expectation);
        break;
    }
    return estimate;
}

/* Returns the file of the most telling example, or "". */
static const char *sentences_add(const struct subject *subject)
{
    bool chosen = field(subject->result, "winner") != NULL;
    struct json_object *best = chosen ? deciding_estimate(subject) : extreme_estimate(subject, PERIOD_AVAILABILITY, 1);
    struct json_object *worst = chosen ? best : extreme_estimate(subject, PERIOD_AVAILABILITY, -1), *open = NULL;
    if (chosen)
        winner_report(subject, best);
    loss_tell(subject, chosen ? best : extreme_estimate(subject, PERIOD_LOSS, 1));
    if (!chosen && best != NULL)
        downtime_report(subject, best);
    if (!chosen || field_number(subject->result, "undecided") > 0)
        open = open_report(subject);
    if (open == NULL &&
        period_number(worst, PERIOD_AVAILABILITY, "high") < period_number(best, PERIOD_AVAILABILITY, "low"))
        downtime_report(subject, worst);
    return field_text(field(open, "example") != NULL ? open : main_cause(worst), "example");
}

static void assumptions_add(const struct subject *subject)
{
    struct json_object *estimate;
    bool independent = false, trusts = false, exposure = false;
    for (guint i = 0; (estimate = estimate_at(subject, i)) != NULL; i++) {
        independent |= field_is(estimate, "independent", "true") && field(estimate, "period") != NULL;
        exposure |= field_is(estimate, "loss_promise.exposure", "true");
        trusts |= field_number(estimate, "loss_promise.share") > 0;
        if (field(estimate, "excluded") != NULL)
            report_labelled(subject->report, BLOCK_ANSWER, "note", "excluded: %s", field_text(estimate, "excluded"));
        if (field(estimate, "evidence") != NULL && !field_is(estimate, "evidence", EVIDENCE_NO_PROFILE))
            report_labelled(subject->report, BLOCK_ANSWER, "evidence", "%s", field_text(estimate, "evidence"));
    }
    if (independent)
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "assumes that nodes fail independently; for a rack or a zone, add 'together: true'");
    if (exposure)
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "assumes that a replicated message survives while any disk has it, unless an episode loses it");
    else if (trusts)
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "assumes no loss in failures that the configuration is guaranteed to survive");
}

static void omissions_add(const struct subject *subject)
{
    struct json_object *estimate, *stuck = extreme_estimate(subject, PERIOD_OPERATOR, 1);
    double resolution_s = 0;
    for (guint i = 0; (estimate = estimate_at(subject, i)) != NULL; i++)
        if (field_number(estimate, "resolution") > period_number(estimate, worse_side(estimate), "value") / 10)
            resolution_s = fmax(resolution_s, field_number(estimate, "resolution"));
    g_autofree char *time = period_number_words(PERIOD_PUBLISH_DOWNTIME, resolution_s);
    if (resolution_s > 0)
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "up to %s more downtime can hide between messages; verdicts allow for it", time);
    double unsimulated = 0;
    for (guint i = 0; (estimate = estimate_at(subject, i)) != NULL; i++)
        unsimulated = fmax(unsimulated, field_number(estimate, "unsimulated_messages"));
    if (unsimulated > 0)
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "the delay queues are too large to fill, so rely only on the intervals of losses and "
                        "duplicates");
    if (period_number(stuck, PERIOD_OPERATOR, "hits") > 0)
        report_labelled(subject->report, BLOCK_ANSWER, "note", "the downtime excludes cases that need an operator (%s)",
                        field_text(stuck, "period.operator_chance.example"));
}

static GString *horizon_command(const struct subject *subject)
{
    struct json_object *result = subject->result;
    const char *command = field_is(result, "command", "tune")      ? "tune"
                          : field_is(result, "command", "compare") ? "compare"
                                                                   : "run";
    GString *line = command_begin(subject, command, field_text_or_null(result, "only"));
    command_add(line, "--runs", field_text(result, "first_episodes"));
    if (field(result, "goal") != NULL)
        command_add(line, field_is(result, "maximize", "true") ? "--maximize" : "--minimize",
                    field_text(result, "goal"));
    if (!g_str_equal(command, "tune"))
        g_string_append_printf(line, " --precision %.7g%%", 100 * field_number(result, "wanted_precision"));
    return line;
}

void report_of_horizon(struct subject *subject)
{
    struct json_object *estimate;
    double episodes = 0;
    for (guint i = 0; (estimate = estimate_at(subject, i)) != NULL; i++)
        episodes += field_number(estimate, "episodes");
    origin_add(subject, "%.0f episode%s", episodes, plural_ending(episodes));
    seeds_origin_add(subject, "seed");
    subject->report->estimates = json_object_get(field(subject->result, "estimates"));
    verdict_add(subject);
    const char *example = sentences_add(subject);
    omissions_add(subject);
    assumptions_add(subject);
    period_tables_add(subject);
    figure_add(subject, (struct figure_wish){.kind = "nines", .lead = "The availability in nines."});
    repeat_add(subject, horizon_command(subject));
    if (*example != '\0')
        next_command_add(subject, "run", example, "");
}
