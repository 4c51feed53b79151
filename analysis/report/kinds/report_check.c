/* Builds the report of `crashq check`, the model checker. A trace is a counterexample: a list of actions that breaks a
 * property. A round is one stage of the search.
 *
 * A running check prints the line of each round and of each trace at once, from the report of its result so far. So
 * these lines must not depend on how the search ends. */
#include <math.h>

#include <json-c/json.h>

#include "analysis/report/sections.h"
#include "analysis/report/tables/period_tables.h"
#include "analysis/text/assertion.h"

static bool trace_is_violation(struct json_object *trace)
{
    return field_is(trace, "violation", "true");
}

static bool trace_is_bug(struct json_object *trace)
{
    return field_is(trace, "property", "check");
}

/* NULL: the trace does not end in a failed assertion of the model. */
static char *model_assertion_words(struct json_object *trace)
{
    const struct host_failure failure = {.file = field_text(trace, "failed_check.file"),
                                         .fact = field_text(trace, "failed_check.fact"),
                                         .line =
                                             (int)CLAMP(fmax(field_number(trace, "failed_check.line"), 0), 0, INT_MAX),
                                         .of_model = field_is(trace, "failed_check.of_model", "true")};
    return failure.of_model ? assertion_words(&failure, 0) : NULL;
}

/* A permitted finding is no answer to a question of the scenario. An undecided fate is the reason for UNSURE. */
static bool trace_is_aside(struct json_object *result, struct json_object *trace)
{
    return field_count(result, "asked") > 0 && !trace_is_violation(trace) && !trace_is_bug(trace) &&
           !properties_any(properties_and(properties_named(field_text(trace, "property")), PROPERTIES_OF_FATES));
}

/* The violation, or else the finding with the worst harm. */
static struct json_object *trace_leading(struct json_object *result)
{
    struct json_object *leading = field_item(result, "traces", 0), *trace;
    for (guint i = 0; (trace = field_item(result, "traces", i)) != NULL; i++)
        if (trace_is_violation(trace) || trace_is_bug(trace) ||
            property_harm(field_text(trace, "property")).severity >
                property_harm(field_text(leading, "property")).severity)
            leading = trace;
    return leading;
}

/* The texts of a list in the result, as words; NULL: it is empty. */
static char *listed_words(struct json_object *result, const char *key, const char *quote)
{
    g_autoptr(GPtrArray) texts = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < field_count(result, key); i++)
        g_ptr_array_add(texts, g_strconcat(quote, field_text(field_item(result, key, i), ""), quote, NULL));
    return texts->len > 0 ? list_words(texts) : NULL;
}

/* ---- counterexamples ---- */

/* The expectation that it fails, or else its property. */
static const char *trace_subject(struct json_object *trace)
{
    return field_text(trace, field(trace, "expectation") != NULL ? "expectation" : "property");
}

/* " after a power loss": the gravest fault among the stored actions, or "". The run before a start can have faults. */
static const char *fault_words(struct json_object *result, struct json_object *trace)
{
    static const char *const faults[][2] = {{" wiped( |$)", " after the loss of a disk"},
                                            {" power( |$)", " after a power loss"},
                                            {"^crash | cut [0-9]", " after a crash"},
                                            {"^break ", " after a broken connection"},
                                            {"^stall ", " while a consumer stalls"}};
    g_autoptr(GPtrArray) actions = field_texts(trace, "actions");
    for (size_t i = 0; i < G_N_ELEMENTS(faults); i++)
        for (guint at = 0; at < actions->len; at++)
            if (g_regex_match_simple(faults[i][0], actions->pdata[at], G_REGEX_RAW, 0))
                return faults[i][1];
    bool calm = field(trace, "faults") != NULL && field_count(trace, "faults") == 0 &&
                !(field_number(trace, "early_timeouts") > 0);
    return calm && isnan(field_number(result, "bounds.from")) ? " without any fault" : "";
}

/* `told`: a sentence has described its harm, which this line then follows. */
static void allowed_add(const struct subject *subject, struct json_object *trace, bool told)
{
    const char *property = field_text(trace, "property");
    const char *where = field_is(trace, "promised", "false") ? "" : " in this case";
    enum severity severity = property_harm(property).severity;
    bool plain = told && !properties_any(properties_and(properties_named(property), PROPERTIES_OF_FATES));
    struct page_block *block = report_labelled(subject->report, BLOCK_ANSWER, "allowed",
                                               plain ? "These settings do not promise %s%s."
                                                     : "%s can break, but these settings do not promise it%s",
                                               property, where);
    block->severity = plain ? severity : SEVERITY_NONE;
    block->detail = told ? !plain : trace_is_aside(subject->result, trace) && severity != SEVERITY_LOST;
}

static void found_add(const struct subject *subject, struct json_object *trace)
{
    bool violation = trace_is_violation(trace), unpromised = field_is(trace, "promised", "false");
    struct property_harm harm = property_harm(field_text(trace, "property"));
    bool told = harm.severity != SEVERITY_NONE && !trace_is_aside(subject->result, trace);
    const char *why = field(trace, "promised") != NULL ? ", although the configuration guarantees it" : "";
    if (field_is(trace, "expected", "true") || unpromised)
        why = told ? "" : fault_words(subject->result, trace);
    if (told)
        report_harm(subject->report, harm.severity, "%s%s.", harm.sentence, fault_words(subject->result, trace));
    g_autofree char *place =
        g_strdup_printf(" at %s:%s: '%s'", field_text(trace, "failed_check.file"),
                        field_text(trace, "failed_check.line"), field_text(trace, "failed_check.fact"));
    g_autofree char *assertion = model_assertion_words(trace);
    if (assertion != NULL)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%s", assertion);
    else if (trace_is_bug(trace))
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "a check in the code fails%s",
                        field(trace, "failed_check") != NULL ? place : "");
    else if (violation)
        report_labelled(subject->report, BLOCK_TEXT, "verdict", "%s can break%s", trace_subject(trace), why);
    else
        allowed_add(subject, trace, told);
}

char *actions_words(const char *text)
{
    static const char *const rules[][2] = {
        {" power kept ([1-9][0-9]*)( torn [a-z]+)?", " power, which spares \\1 unsynced"},
        {" cut [0-9]+ power( kept 0)?( torn [a-z]+)?", ", cut short by a power-off"},
        {"spares 1 unsynced", "spares an unsynced record"},
        {"spares ([0-9]+) unsynced", "spares \\1 unsynced records"},
        {" in-flight lost", ", losing its frames in flight"},
        {" cut [0-9]+", ", cut short by a crash"},
        {"( -|->)( \\S+) #2\\b", "\\1\\2"}, /* the slot of a connection */
        {"\\bbreak (\\S+ - \\S+) keep 0 0\\b", "disconnect \\1"},
        {"\\bbreak (\\S+) - (\\S+) keep 0 ([0-9]+)", "disconnect \\1 - \\2, \\3 in flight to \\2"},
        {"\\bbreak (\\S+) - (\\S+) keep ([0-9]+) 0\\b", "disconnect \\1 - \\2, \\3 in flight to \\1"},
        {"\\bbreak (\\S+ - \\S+) keep ([0-9]+) ([0-9]+)", "disconnect \\1, \\2 and \\3 in flight"},
        {"\\b(timer \\S+) topics\\b", "\\1 group or retention"},
        {"\\b(timer \\S+) rules\\b", "\\1 TTL, dead letter or lost node"},
        {"^(stall|resume) (\\S+) -> \\S+?(,|$)", "\\2 \\1s\\3"},
        {"^repeat 1$", "the last action, for ever"},
        {"^repeat ([0-9]+)$", "the last \\1 actions, for ever"},
    };
    char *words = g_utf8_make_valid(text, -1);
    for (size_t i = 0; i < G_N_ELEMENTS(rules); i++) {
        g_autoptr(GRegex) pattern = g_regex_new(rules[i][0], 0, 0, NULL);
        g_autofree char *before = words;
        words = g_regex_replace(pattern, before, -1, 0, rules[i][1], 0, NULL);
    }
    return words;
}

static void step_add(struct page_table *table, double first, double last, const char *action, const char *events)
{
    cell_take(table, last > first ? g_strdup_printf("%.0f-%.0f", first, last) : g_strdup_printf("%.0f", first));
    cell_take(table, actions_words(action));
    if (events != NULL)
        cell_add(table, events);
}

/* The end of a counterexample matters most. Returns the first of `count` rows that fits together with two others. */
static guint steps_skip(guint count)
{
    return count + 2 > TABLE_ROWS_MAX ? count + 2 - TABLE_ROWS_MAX : 0;
}

static void start_add(struct page_table *table, struct json_object *result, struct json_object *story)
{
    g_autoptr(GPtrArray) down = field_texts(story, "down");
    g_autofree char *names = list_words(down);
    cell_add(table, "start");
    cell_take(table, g_strdup_printf("the run at " MOMENT, field_number(result, "bounds.from")));
    cell_take(table, g_strconcat(down->len > 0 ? "without " : "", names, NULL));
}

/* The steps that have one of the key actions, which are in ascending order; or all steps. */
static GPtrArray *steps_choose(struct json_object *story, struct json_object *key_actions)
{
    GPtrArray *steps = g_ptr_array_new();
    struct json_object *step;
    for (guint i = 0, key = 0; (step = field_item(story, "steps", i)) != NULL; i++) {
        guint before = key;
        while (field_number(field_item(key_actions, "", key), "") <= field_number(step, "last"))
            key++;
        if (key_actions == NULL || key > before || field_is(step, "kind", "start"))
            g_ptr_array_add(steps, step);
    }
    return steps;
}

static struct page_table *steps_add(const struct subject *subject, struct json_object *trace, struct json_object *story,
                                    const GPtrArray *steps, const char *caption)
{
    struct page_table *table = report_table(subject->report, caption, "n:step|k:action|t:events");
    guint skipped = steps_skip(steps->len);
    if (!isnan(field_number(subject->result, "bounds.from")))
        start_add(table, subject->result, story);
    if (skipped > 0)
        step_add(table, 1, field_number(steps->pdata[skipped - 1], "last"), "left out", "");
    for (guint i = skipped; i < steps->len; i++) {
        struct json_object *step = steps->pdata[i];
        double first = field_number(step, "first");
        guint index = first >= 1 && first <= G_MAXUINT ? (guint)first - 1 : G_MAXUINT;
        step_add(table, first, field_number(step, "last"),
                 field_is(step, "kind", "start")      ? "the start"
                 : field_is(step, "kind", "election") ? "an election"
                                                      : field_text(field_item(trace, "actions", index), ""),
                 field_text(step, "events"));
    }
    row_mark(table, steps->len > 0);
    return table;
}

/* The key steps come first. All steps are a detail, which replaces them with --verbose. */
static void story_tables_add(const struct subject *subject, struct json_object *trace, struct json_object *story,
                             const char *headline)
{
    g_autoptr(GPtrArray) all = steps_choose(story, NULL);
    g_autoptr(GPtrArray) shown = steps_choose(story, subject->wishes.verbose ? NULL : field(trace, "key_actions"));
    g_autofree char *caption = g_strconcat(
        headline, shown->len < all->len ? ". These are the faults and the steps of the message:" : ":", NULL);
    struct page_table *table = steps_add(subject, trace, story, shown, caption);
    if (subject->wishes.figures && subject->wishes.replayer != NULL)
        subject->wishes.replayer->diagram(subject, trace, table);
    if (shown->len == all->len)
        return;
    report_add(subject->report, BLOCK_FOLDED, "All steps")->detail = true;
    steps_add(subject, trace, story, all, "Each action of the counterexample:");
}

static void actions_add(struct report *report, struct json_object *trace, const char *headline)
{
    g_autofree char *caption = g_strconcat(headline, ":", NULL);
    struct page_table *table = report_table(report, caption, "n:step|t:action");
    guint count = field_count(trace, "actions"), skipped = steps_skip(count);
    if (skipped > 0)
        step_add(table, 1, skipped, "left out", NULL);
    for (guint i = skipped; i < count; i++)
        step_add(table, i + 1, i + 1, field_text(field_item(trace, "actions", i), ""), NULL);
    row_mark(table, count > 0);
    report_add(report, BLOCK_NOTE,
               "These are the stored actions. Their events are left out, because crashq %s "
               "does not reach the stored state with them.",
               CRASHQ_VERSION);
}

/* A trace without a stored story is replayed. The caller puts it. */
static struct json_object *story_get(const struct subject *subject, struct json_object *trace)
{
    if (field(trace, "story") != NULL || subject->wishes.replayer == NULL)
        return json_object_get(field(trace, "story"));
    g_autofree char *json = subject->wishes.replayer->actions(subject, trace);
    return json != NULL ? json_tokener_parse(json) : NULL;
}

static void counterexample_add(const struct subject *subject, struct json_object *trace)
{
    struct report *report = subject->report;
    struct json_object *story = story_get(subject, trace);
    guint count = field_count(trace, "actions");
    g_autofree char *breaks =
        trace_is_bug(trace) ? g_strdup("the assertion fails") : g_strconcat(trace_subject(trace), " breaks", NULL);
    g_autofree char *headline = g_strdup_printf("%s after %u action%s", breaks, count, plural_ending(count));
    report_add(report, BLOCK_SECTION, "How %s", breaks);
    mismatch_add(report, story);
    if (story == NULL)
        actions_add(report, trace, headline);
    else
        story_tables_add(subject, trace, story, headline);
    if (field_number(trace, "replay_differs_at") > 0)
        report_add(report, BLOCK_TEXT,
                   "A replay differs from the search at action %s: a step depends on state that its canonical form "
                   "lacks, or it is not deterministic.",
                   field_text(trace, "replay_differs_at"));
    json_object_put(story);
}

void check_story_add(const struct subject *subject)
{
    if (trace_leading(subject->result) != NULL)
        counterexample_add(subject, trace_leading(subject->result));
}

/* ---- the covered schedules ---- */

/* " (kill, power-off or disconnect)", if the result lists them. */
static void fault_kinds_append(GString *text, struct json_object *result, double faults)
{
    guint count = field_count(result, "fault_kinds");
    if (field(result, "fault_kinds") == NULL)
        return;
    g_string_append(text, count == 0 ? " (none is allowed" : " (");
    for (guint i = 0; i < count; i++) {
        g_string_append(text, i == 0 ? "" : i + 1 < count ? ", " : " or ");
        g_string_append(text, field_text(field_item(result, "fault_kinds", i), ""));
    }
    double damaged = fmin(field_number(field(result, "bounds"), "corruptions"), faults); /* each needs a crash */
    if (field(field(result, "bounds"), "corruptions") != NULL && isnan(damaged))
        g_string_append(text, "; damaged logs: any");
    else if (field(field(result, "bounds"), "corruptions") != NULL)
        g_string_append_printf(text, "; damaged logs: up to %.0f", damaged);
    g_string_append_c(text, ')');
}

/* `faults` is NAN for any number. `before` is the round that was covered last, or NULL. */
static char *round_words(struct json_object *result, struct json_object *round, double faults,
                         struct json_object *before)
{
    double reorderings = field_number(round, "reorderings");
    if (field_is(before, "faults", field_text(round, "faults")) && field_number(before, "reorderings") < reorderings)
        return g_strdup_printf("... and %.0f action%s out of order", reorderings, plural_ending(reorderings));
    GString *text = g_string_new("every schedule ");
    if (faults == 0) {
        g_string_append(text, "without faults");
    } else if (isnan(faults)) {
        fault_kinds_append(g_string_append(text, "with any number of faults"), result, faults);
    } else {
        g_string_append_printf(text, "with %.0f fault%s", faults, plural_ending(faults));
        fault_kinds_append(text, result, faults);
        g_string_append(text, " at any moment");
    }
    if (field_is(round, "slow_disks", "true"))
        g_string_append(text, ", slow disks, everything else in its usual order");
    else if (reorderings == 0)
        g_string_append(text, ", everything else in its usual order");
    else if (!isnan(reorderings))
        g_string_append_printf(text, ", %.0f action%s out of order", reorderings, plural_ending(reorderings));
    else if (field_is(round, "reduced", "false"))
        g_string_append(text, ", everything else in any order");
    else
        g_string_append_printf(text,
                               ", any other actions out of order, but %safter the last fault only those of the same "
                               "node or client",
                               field_is(round, "reduced", "true") ? "" : "with check.reduced ");
    return g_string_free(text, FALSE);
}

static void rounds_add(const struct subject *subject)
{
    struct json_object *result = subject->result, *round, *before = NULL;
    for (guint i = 0; (round = field_item(result, "covered", i)) != NULL; i++, before = round) {
        g_autofree char *words = round_words(result, round, field_number(round, "faults"), before);
        report_labelled(subject->report, BLOCK_TEXT, "covered", "%s; %s states", words, field_text(round, "states"))
            ->detail = field_is(result, "complete", "true") || result_outcome(result) != OUTCOME_UNTESTED;
    }
    if (before != NULL)
        report_add(subject->report, BLOCK_NOTE,
                   "Each line is a finished round, with the states of its search so far. With check.reduced, an "
                   "action out of order after the last fault concerns the same node or client as the usual one.");
    round = field(result, "unfinished");
    if (field(result, "truncated_by") == NULL)
        return;
    /* The round without faults is never listed as covered, so the first one that is missing has a fault. */
    double faults = field_number(round, "faults");
    faults = faults == 0 && !field_is(result, "bounds.faults", "0") ? 1 : faults;
    g_autofree char *words = round != NULL ? round_words(result, round, faults, NULL) : NULL;
    report_labelled(subject->report, BLOCK_ANSWER, "unfinished", "the search ended early (reason: %s)%s%s",
                    field_text(result, "truncated_by"), words != NULL ? ", in the round for " : "",
                    words != NULL ? words : "")
        ->detail = result_outcome(result) == OUTCOME_HELD && !field_is(result, "truncated_by", "interruption") &&
                   !field_is(result, "truncated_by", "memory");
    if (field_is(result, "truncated_by", "interruption"))
        report_case(subject->report, OUTCOME_UNTESTED, "the search was interrupted", "the search finished");
}

static void bounds_add(const struct subject *subject)
{
    struct json_object *bounds = field(subject->result, "bounds");
    g_autoptr(GPtrArray) keys = field_keys(bounds, "");
    g_autoptr(GString) text = g_string_new(NULL);
    for (guint i = 0; i < keys->len; i++) {
        const char *key = keys->pdata[i];
        bool alias =
            field(bounds, "kills") != NULL && (g_str_equal(key, "crashes") || g_str_equal(key, "power_losses"));
        if (!alias)
            g_string_append_printf(text, "%s%s: %s", text->len > 0 ? ", " : "", key, field_text(bounds, key));
    }
    report_add(subject->report, BLOCK_TEXT, "The bounds of the search were %s.", text->str);
}

static void outcome_add(const struct subject *subject, const char *outcome)
{
    g_autoptr(GString) names = g_string_new(NULL);
    struct json_object *property;
    for (guint i = 0; (property = field_item(subject->result, "properties", i)) != NULL; i++)
        if (g_str_equal(outcome, field_is(property, "broken", "true")  ? "broken"
                                 : field_number(property, "steps") > 0 ? "passed"
                                                                       : "untested"))
            g_string_append_printf(names, "%s%s", names->len > 0 ? ", " : "", field_text(property, "name"));
    if (names->len > 0)
        report_labelled(subject->report, BLOCK_TEXT, outcome, "%s", names->str)->detail = true;
}

/* ---- the conclusion ---- */

static void count_append(GString *text, double count, const char *noun)
{
    if (isnan(count))
        g_string_append_printf(text, "any number of %ss", noun);
    else
        g_string_append_printf(text, "%.0f %s%s", count, noun, plural_ending(count));
}

/* The most faults in a schedule of a complete search; NAN: any number. */
static double faults_allowed(struct json_object *result)
{
    double sum = field(result, "fault_kinds") != NULL ? 0 : NAN;
    for (guint i = 0; i < field_count(result, "fault_kinds"); i++) {
        g_autofree char *key = g_strconcat("bounds.", field_text(field_item(result, "fault_kinds", i), ""), "s", NULL);
        sum += field_number(result, g_strdelimit(key, "-", '_'));
    }
    return fmin(sum, field_number(result, "bounds.faults"));
}

/* "2 messages and 1 fault, in any order": the whole search, or else this round. */
static char *round_scope_words(struct json_object *result, struct json_object *round)
{
    bool complete = field_is(result, "complete", "true");
    double reorderings = field_number(round, "reorderings");
    GString *text = g_string_new(NULL);
    count_append(text, field_number(result, "bounds.messages"),
                 isnan(field_number(result, "bounds.from")) ? "message" : "further message");
    if (field(result, "bounds.elections") != NULL)
        count_append(g_string_append(text, ", "), field_number(result, "bounds.elections"), "election");
    g_string_append(text, " and ");
    count_append(text, complete ? faults_allowed(result) : field_number(round, "faults"), "fault");
    if (complete || (isnan(reorderings) && field_is(round, "reduced", "false")))
        g_string_append(text, ", in any order");
    else if (isnan(reorderings))
        g_string_append(text, ", in any order until the last fault");
    else if (reorderings == 0)
        g_string_append(text, ", in the usual order");
    else
        g_string_append_printf(text, ", and %.0f action%s out of order", reorderings, plural_ending(reorderings));
    return g_string_free(text, FALSE);
}

/* The last round. The symbolic search starts again with one fault, so an earlier round can have more faults. */
static char *scope_words(struct json_object *result)
{
    struct json_object *last = NULL, *widest = NULL, *round;
    for (guint i = 0; (round = field_item(result, "covered", i)) != NULL; i++, last = round)
        widest = field_number(round, "faults") < field_number(widest, "faults") ? widest : round;
    if (widest == last || field_is(result, "complete", "true"))
        return round_scope_words(result, last);
    g_autofree char *first = round_scope_words(result, last), *second = round_scope_words(result, widest);
    return g_strconcat(first, "; also ", second, NULL);
}

/* The one line that says how far a PASS reaches. */
static void scope_add(const struct subject *subject)
{
    struct json_object *result = subject->result;
    g_autofree char *scope = scope_words(result);
    g_autoptr(GString) text = g_string_new(scope);
    double runs = field_number(result, "sample.runs"), walks = field_number(result, "walks");
    if (!isnan(field_number(result, "bounds.from")))
        g_string_append_printf(text, ", after one run's first " MOMENT, field_number(result, "bounds.from"));
    if (walks > 0)
        count_append(g_string_append(text, "; no violation in "), walks, "random walk");
    if (runs > 0)
        count_append(g_string_append(text, walks > 0 ? " and " : "; no violation in "), runs, "sample run");
    report_labelled(subject->report, BLOCK_TEXT, "bounds", "%s", text->str);
}

/* Says first whether a message can be lost, and then what else holds. `last` is the last trace, or NULL. */
static char *pass_words(struct json_object *result, struct json_object *last)
{
    bool all_safe = field_is(result, "safe_messages", "all"), held = result_outcome(result) == OUTCOME_HELD;
    g_autoptr(GPtrArray) asked = field_texts(result, "asked");
    guint implied;
    if (all_safe && g_ptr_array_find_with_equal_func(asked, "lost = 0", g_str_equal, &implied))
        g_ptr_array_remove_index(asked, implied);
    GString *text = g_string_new("within the bounds, ");
    if (held && field(result, "safe_messages") != NULL) {
        g_string_append(text, all_safe ? "no message can be lost" : "the broker cannot lose a confirmed message");
        if (asked->len == 0 && (all_safe || last == NULL))
            return g_string_free(text, FALSE);
        g_string_append(text, ", and ");
    }
    g_autofree char *list = list_words(asked);
    if (held && asked->len > 0)
        g_string_append_printf(text, "%s %s", list, asked->len > 1 ? "hold" : "holds");
    else
        g_string_append(text, last != NULL ? "what these settings do promise holds" : "no guarantee breaks");
    return g_string_free(text, FALSE);
}

/* found_add() has given the reason of a failure. */
static void conclusion_add(const struct subject *subject, struct json_object *last)
{
    struct report *report = subject->report;
    enum outcome_kind outcome = result_outcome(subject->result);
    bool has_covered = field_is(subject->result, "complete", "true") || field_count(subject->result, "covered") > 0;
    if (trace_is_bug(last) && !field_is(last, "failed_check.of_model", "true"))
        report_add(report, BLOCK_ANSWER, "The search found a bug in crashq. Please report it with repro.yaml.");
    if (outcome >= OUTCOME_FAILED || (outcome == OUTCOME_UNTESTED && !has_covered))
        return;
    g_autofree char *words = pass_words(subject->result, last);
    if (outcome == OUTCOME_HELD)
        pass_reason_add(report, words);
    else
        report_labelled(report, BLOCK_ANSWER, "note", "%s", words);
    scope_add(subject);
}

/* Where a violation was found, unless the rounds found it in the whole scenario. */
static void finder_add(const struct subject *subject, struct json_object *trace)
{
    if (field(subject->result, "queue_alone") != NULL)
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "The queue %s fails alone, so this result omits the other queues and their clients.",
                        field_text(subject->result, "queue_alone"));
    if (field(trace, "walk") == NULL)
        return;
    g_autoptr(GString) text = g_string_new("A random walk found it. The reduced counterexample has ");
    count_append(text, field_number(trace, "fault_count"), "fault");
    if (field_number(trace, "early_timeouts") > 0)
        count_append(g_string_append(text, " and "), field_number(trace, "early_timeouts"), "early election timeout");
    report_add(subject->report, BLOCK_ANSWER, "%s.", text->str);
}

static void failed_run_add(const struct subject *subject)
{
    report_labelled(subject->report, BLOCK_TEXT, "verdict", "%s fails in a run with seed %s",
                    field_text(subject->result, "sample.failed"), field_text(subject->result, "sample.seed"));
    report_add(subject->report, BLOCK_ANSWER,
               "The search found no failure within its bounds. The run uses the scenario's timing, load and faults.");
    report_case(subject->report, OUTCOME_FAILED, field_text(subject->result, "sample.failed"), "the sample runs pass");
    next_command_add(subject, "trace", "", "");
}

/* The check has already looked for a counterexample with the scenario's own faults. */
static void unlisted_faults_add(const struct subject *subject, struct json_object *trace)
{
    g_autoptr(GPtrArray) kinds = g_ptr_array_new();
    g_autoptr(GString) sets = g_string_new(NULL);
    struct json_object *fault;
    for (guint i = 0; (fault = field_item(trace, "faults", i)) != NULL; i++)
        if (field_is(fault, "listed", "false")) {
            g_ptr_array_add(kinds, (gpointer)field_text(fault, "kind"));
            g_string_append_printf(sets, " --set check.%ss=0", field_text(fault, "kind"));
        }
    g_autofree char *list = list_words(kinds);
    if (kinds->len > 0)
        report_labelled(
            subject->report, BLOCK_ANSWER, "note",
            "The check added a %s, because a short search with only the scenario's own faults found no such "
            "failure. To search without it, use%s.",
            list, sets->str);
}

static void left_out_add(const struct subject *subject)
{
    g_autofree char *faults = listed_words(subject->result, "faults_left_out", "");
    g_autofree char *expectations = listed_words(subject->result, "expectations_left_out", "'");
    bool decides = result_outcome(subject->result) == OUTCOME_UNTESTED;
    bool failed = result_outcome(subject->result) >= OUTCOME_FAILED;
    if (faults != NULL)
        report_labelled(subject->report, BLOCK_ANSWER, "note",
                        "In place of %s, the check tries the kinds of faults in its bounds, at any moment. "
                        "Each node that fails counts as one fault.",
                        faults)
            ->detail = !decides;
    if (result_outcome(subject->result) == OUTCOME_FAILED && field(subject->result, "sample.failed") == NULL)
        unlisted_faults_add(subject, field(subject->result, "trace"));
    if (expectations != NULL && strstr(field_text(subject->result, "vacuous"), expectations) == NULL)
        report_add(subject->report, BLOCK_ANSWER, "Not tested: %s. A check has no clock and counts nothing.",
                   expectations)
            ->detail = failed;
    for (guint i = 0; i < field_count(subject->result, "expectations_left_out"); i++)
        report_case(subject->report, decides ? OUTCOME_UNTESTED : OUTCOME_SKIPPED,
                    "untested, because a check has no clock and counts nothing", "expect %s",
                    field_text(field_item(subject->result, "expectations_left_out", i), ""));
}

void report_of_check(struct subject *subject)
{
    struct report *report = subject->report;
    struct json_object *result = subject->result, *trace, *last = NULL;
    for (guint i = 0; (trace = field_item(result, "traces", i)) != NULL; i++, last = trace) {
        found_add(subject, trace);
        guint first = report->blocks->len;
        counterexample_add(subject, trace);
        if (trace != trace_leading(result) || trace_is_aside(result, trace))
            report_details_from(report, first);
    }
    bool run_failed = field(result, "sample.failed") != NULL;
    if (run_failed)
        failed_run_add(subject);
    conclusion_add(subject, last);
    finder_add(subject, last);
    left_out_add(subject);
    report_add(report, BLOCK_SECTION, "Coverage")->page_only = true;
    rounds_add(subject);
    if (result_outcome(result) >= OUTCOME_FAILED) /* otherwise the lines with the label "allowed" name them */
        outcome_add(subject, "broken");
    outcome_add(subject, "passed");
    outcome_add(subject, "untested");
    g_autofree char *odds = odds_words(field_number(result, "omission_probability"));
    report_labelled(report, BLOCK_TEXT, "explored", "%s states, %s transitions; the chance of a missed state is %s",
                    field_text(result, "states"), field_text(result, "transitions"), odds)
        ->detail = true;
    bounds_add(subject);
    property_results_add(subject);
    g_autofree char *file = g_strconcat(field_text(trace_leading(result), "property"), ".yaml", NULL);
    bool is_main =
        trace_leading(result) == (result_outcome(result) >= OUTCOME_FAILED ? last : field_item(result, "traces", 0));
    if (last != NULL && !run_failed && !trace_is_aside(result, trace_leading(result)))
        next_command_add(subject, "trace", is_main ? "" : file, "");
    repeat_add(subject, subject->source != NULL ? command_begin(subject, "check", subject_variant(subject))
                                                : g_string_new("crashq replay ."));
}
