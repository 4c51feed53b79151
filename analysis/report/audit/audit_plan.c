/* Writes the part of the `crashq audit` report that presents the proposed configuration changes (the plan): their
 * effect, steps and files. */
#include <math.h>
#include <string.h>

#include "analysis/report/audit/audit_figures.h"

enum { LINES_SHOWN_MAX = 8, FILE_BYTES_MAX = 20000 };
#define GROWTH_MIN 1.2

/* ---- the conclusion ---- */

enum effect { EFFECT_NONE, EFFECT_REMOVED, EFFECT_LEFT, EFFECT_ADDED, EFFECTS };

/* By more than the time between two messages, or than chance. */
static bool has_grown(struct audit_figure before, struct audit_figure after, size_t harm)
{
    if (audit_harms[harm].unit == MEASURE_SECONDS)
        return !before.at_least && after.value > GROWTH_MIN * before.value + 1;
    return after.value - before.value > 3 * sqrt(after.value + before.value);
}

/* An outage of the only node counts as a risk if the plan ends that excuse. A harm below the limit of a risk is added
 * if the summary shows its growth. */
static enum effect effect_of(const struct audit_figures *audit, const struct audit_row *row, guint failure, size_t harm)
{
    struct audit_figure before = row->figures[SIDE_NOW][failure][harm], after = row->figures[SIDE_PLAN][failure][harm];
    bool counted = before.finding >= FIGURE_ONLY_NODE;
    if (after.finding == FIGURE_RISK)
        return counted && !has_grown(before, after, harm) ? EFFECT_LEFT : EFFECT_ADDED;
    if (counted && after.finding != before.finding)
        return EFFECT_REMOVED;
    bool shown = after.finding == FIGURE_HARMLESS && has_grown(audit_worst(audit, row, SIDE_NOW, harm), after, harm);
    return shown ? EFFECT_ADDED : EFFECT_NONE;
}

struct balance {
    guint risks, removed;    /* the risks include the outages of the only node that the plan changes */
    GString *words[EFFECTS]; /* the worst figure of each harm */
};

static void balance_add(struct balance *balance, const struct audit_figures *audit, size_t harm)
{
    struct audit_tally worst[EFFECTS] = {0};
    for (guint i = 0; i < audit->rows->len * audit->failures->len; i++) {
        const struct audit_row *row = audit_row(audit, i / audit->failures->len);
        guint failure = i % audit->failures->len;
        enum effect effect = effect_of(audit, row, failure, harm);
        struct audit_figure after = row->figures[SIDE_PLAN][failure][harm];
        if (effect != EFFECT_NONE && row->figures[SIDE_NOW][failure][harm].finding >= FIGURE_ONLY_NODE)
            balance->risks += row->queues->len;
        balance->removed += effect == EFFECT_REMOVED ? row->queues->len : 0;
        if (worst[effect].queue == NULL || after.value > worst[effect].worst.value)
            worst[effect] = (struct audit_tally){
                .worst = after, .queue = row->queues->pdata[0], .failure = audit->failures->pdata[failure]};
    }
    for (enum effect effect = EFFECT_LEFT; effect < EFFECTS; effect++) {
        GString *text = balance->words[effect];
        g_autofree char *words = harm_words(worst[effect].worst, &audit_harms[harm], audit_harms[harm].words);
        if (worst[effect].queue != NULL)
            g_string_append_printf(text, "%s%s%s in %s (%s)", text->len > 0 ? ", " : "",
                                   worst[effect].worst.at_least ? "" : "up to ", words, worst[effect].queue,
                                   worst[effect].failure);
    }
}

/* The first mistake that a step corrects, or NULL. */
static struct json_object *mistake_of(const struct subject *subject, struct json_object *step)
{
    struct json_object *mistake;
    for (guint i = 0; (mistake = field_item(subject->result, "mistakes", i)) != NULL; i++)
        if (field_is(mistake, "step", field_text(step, "name")))
            break;
    return mistake;
}

static void corrections_append(GString *text, const struct subject *subject)
{
    guint corrected = 0, mistakes = field_count(subject->result, "mistakes");
    for (guint i = 0; i < field_count(subject->result, "plan.steps"); i++)
        corrected += mistake_of(subject, field_item(subject->result, "plan.steps", i)) != NULL;
    if (corrected > 0)
        g_string_append_printf(text, " It corrects %u of %u misconfiguration%s.", corrected, mistakes,
                               plural_ending(mistakes));
    else if (mistakes > 0)
        g_string_append(text, " You need to decide how to fix the misconfigurations.");
}

void audit_plan_answer_add(const struct subject *subject, const struct audit_figures *audit)
{
    guint risks = 0, steps = field_count(subject->result, "plan.steps");
    g_autoptr(GString) left = g_string_new(NULL), added = g_string_new(NULL), text = g_string_new(NULL);
    struct balance balance = {.words = {[EFFECT_LEFT] = left, [EFFECT_ADDED] = added}};
    for (size_t harm = 0; harm < AUDIT_HARMS; harm++) {
        risks += audit_tally(audit, SIDE_NOW, &audit_harms[harm]).risks;
        balance_add(&balance, audit, harm);
    }
    if (steps == 0) {
        if (risks > 0 && field_is(subject->result, "planned", "true") &&
            field_is(field_item(subject->result, "risks", 0), "searched", "true"))
            report_add(subject->report, BLOCK_ANSWER, "The audit has no plan that reduces these risks.");
        return;
    }
    g_string_printf(text, "A plan of %u change%s ", steps, plural_ending(steps));
    if (balance.risks == 0)
        g_string_append(text, "has no risk to remove.");
    else if (risks == 0)
        g_string_append(text, "shortens the outages of the only node.");
    else
        g_string_append_printf(text, "removes %u of %u risk%s%s.", balance.removed, balance.risks,
                               plural_ending(balance.risks),
                               balance.risks > risks ? " and outages of the only node" : "");
    if (left->len > 0)
        g_string_append_printf(text, " It leaves %s.", left->str);
    if (added->len > 0)
        g_string_append_printf(text, " It adds or increases these risks: %s.", added->str);
    corrections_append(text, subject);
    report_add(subject->report, BLOCK_ANSWER, "%s", text->str);
}

void audit_withheld_answers_add(const struct subject *subject)
{
    guint count = field_count(subject->result, "withheld");
    guint shown = subject->wishes.all ? count : MIN(count, LINES_SHOWN_MAX);
    for (guint i = 0; i < shown; i++)
        report_add(subject->report, BLOCK_ANSWER, "Not planned for %s.",
                   field_text(field_item(subject->result, "withheld", i), ""));
    if (shown < count)
        report_add(subject->report, BLOCK_ANSWER, "'crashq audit --all' prints %u more of these.", count - shown);
}

/* ---- steps ---- */

static void lines_append(const struct subject *subject, GString *text, const char *label, struct json_object *lines)
{
    guint count = field_count(lines, ""),
          shown = subject->wishes.all || count <= LINES_SHOWN_MAX ? count : LINES_SHOWN_MAX - 1;
    for (guint i = 0; i < shown; i++)
        g_string_append_printf(text, "\n%-7s%s", i == 0 ? label : "", field_text(field_item(lines, "", i), ""));
    if (shown < count)
        g_string_append_printf(text, "\n%-7sand %u more, which 'crashq audit --all' prints", "", count - shown);
}

static const struct audit_row *row_of(const struct audit_figures *audit, const char *queue)
{
    for (guint i = 0; i < audit->rows->len; i++)
        if (g_ptr_array_find_with_equal_func(audit_row(audit, i)->queues, queue, g_str_equal, NULL))
            return audit_row(audit, i);
    return NULL;
}

/* "770 → 0 messages lost in metrics (power-loss)", with the figures of the table. Other steps can have a share in
 * this gain, or can cause the harm that this one prevents. */
static void gain_append(GString *text, const struct audit_figures *audit, struct json_object *gain)
{
    const struct audit_harm *harm = audit_harm_named(field_text(gain, "harm"));
    const struct audit_row *row = row_of(audit, field_text(gain, "queue"));
    guint failure;
    if (harm == NULL || row == NULL ||
        !g_ptr_array_find_with_equal_func(audit->failures, field_text(gain, "failure"), g_str_equal, &failure))
        return;
    size_t column = (size_t)(harm - audit_harms);
    struct audit_figure before = row->figures[SIDE_NOW][failure][column];
    struct audit_figure after = row->figures[SIDE_PLAN][failure][column];
    struct audit_figure worst = audit_worst(audit, row, SIDE_PLAN, column);
    double without = field_number(gain, "without");
    g_autofree char *from = figure_words(before, harm), *to = harm_words(after, harm, harm->words);
    g_autofree char *lacking = figure_words((struct audit_figure){.value = without}, harm);
    g_autofree char *elsewhere = figure_words(worst, harm);
    const char *queue = field_text(gain, "queue"), *name = field_text(gain, "failure");
    if (before.value <= after.value ||
        (before.value <= GROWTH_MIN * after.value && without > GROWTH_MIN * before.value)) {
        g_autofree char *caused = harm_words((struct audit_figure){.value = without}, harm, harm->words);
        g_autofree char *left = figure_words(after, harm);
        g_string_append_printf(text, "the other changes need it: %s in %s (%s) without it, %s with it", caused, queue,
                               name, left);
    } else if (GROWTH_MIN * without < before.value) {
        g_string_append_printf(text, "%s → %s in %s (%s), after the other steps bring %s → %s", lacking, to, queue,
                               name, from, lacking);
    } else {
        g_string_append_printf(text, "%s → %s in %s (%s)", from, to, queue, name);
        if (without > GROWTH_MIN * before.value)
            g_string_append_printf(text, "; %s if you leave out this step", lacking);
    }
    if (worst.finding == FIGURE_RISK && worst.value > after.value)
        g_string_append_printf(text, "; still %s in another failure", elsewhere);
}

static void step_add(const struct subject *subject, const struct audit_figures *audit, struct json_object *step,
                     guint number)
{
    g_autoptr(GPtrArray) queues = field_texts(step, "queues");
    g_autofree char *names = names_words(queues, 4);
    const char *advice = field_text(step, "text");
    report_add(subject->report, BLOCK_TEXT, "%u. %c%s%s%s.", number, *advice != '\0' ? g_ascii_toupper(*advice) : '?',
               advice + (*advice != '\0'), queues->len > 0 ? ": " : "", names);
    g_autoptr(GString) text = g_string_new("gain   ");
    gain_append(text, audit, field(step, "gain"));
    if (mistake_of(subject, step) != NULL)
        g_string_append_printf(text, "%sit corrects the misconfiguration above",
                               field(step, "gain") != NULL ? "; " : "");
    lines_append(subject, text, "price", field(step, "price"));
    lines_append(subject, text, "change", field(step, "broker"));
    if (field(subject->result, "imported") == NULL)
        lines_append(subject, text, "--set", field(step, "set"));
    report_add(subject->report, BLOCK_CODE, "%s", text->str);
}

static void remaining_outages_add(const struct subject *subject)
{
    struct json_object *outage;
    for (guint i = 0; (outage = field_item(subject->result, "remaining_outages", i)) != NULL; i++) {
        const struct audit_harm *harm = audit_harm_named(field_text(outage, "harm"));
        if (harm == NULL)
            continue;
        struct audit_figure figure = {field_number(outage, "value"), field_is(outage, "at_least", "true"), FIGURE_RISK};
        g_autofree char *words = harm_words(figure, harm, harm->words);
        g_autofree char *setting = field(outage, "timeout") != NULL ? timeout_words(field(outage, "timeout")) : NULL;
        report_add(subject->report, BLOCK_TEXT, "An outage remains: %s in %s (%s).%s %s", words,
                   field_text(outage, "queue"), field_text(outage, "failure"),
                   field_is(outage, "outlasts", "true") ? " It lasts for the whole failure." : "",
                   setting != NULL ? setting : "The audit found no timeout that shortens it.");
    }
}

/* ---- files ---- */

static void files_report(const struct subject *subject, struct json_object *plan)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new(), corrections = g_ptr_array_new();
    bool definitions = false;
    for (guint i = 0; i < field_count(plan, "files"); i++) {
        const char *name = field_text(field_item(plan, "files", i), "name");
        definitions |= g_str_equal(name, "definitions.json");
        if (!g_str_equal(name, "definitions.before.json") && !g_str_equal(name, "steps.bash"))
            g_ptr_array_add(names, (char *)name);
    }
    for (guint i = 0; definitions && i < field_count(plan, "corrections"); i++)
        g_ptr_array_add(corrections, (char *)field_text(field_item(plan, "corrections", i), ""));
    g_autofree char *files = list_words(names), *removed = names_words(corrections, 3);
    g_autoptr(GString) text = g_string_new("crashq changes nothing on your broker.");
    if (names->len > 0)
        g_string_append_printf(text, " Review %s in the folder 'plan' of the results.", files);
    if (definitions)
        g_string_append(text,
                        " These definitions have no users, permissions, shovels or upstreams: importing them leaves "
                        "these intact on a running broker, but do not start a new broker from this file alone.");
    if (corrections->len > 0)
        g_string_append_printf(text, " They also lack settings that the broker rejects: %s.", removed);
    if (definitions && field_number(plan, "masked") > 0)
        g_string_append(text, " Replace each *** in them by your secret before you import them.");
    report_add(subject->report, BLOCK_TEXT, "%s", text->str);
}

static void files_add(const struct subject *subject, struct json_object *plan)
{
    struct json_object *file;
    for (guint i = 0; (file = field_item(plan, "files", i)) != NULL; i++) {
        const char *text = field_text(file, "text");
        size_t length = strlen(text);
        if (length == 0)
            continue;
        while (length > FILE_BYTES_MAX || (length > 0 && text[length] != '\0' && text[length] != '\n'))
            length--;
        report_add(subject->report, BLOCK_FOLDED, "plan/%s", field_text(file, "name"));
        report_add(subject->report, BLOCK_CODE, "%.*s", (int)length, text);
        if (text[length] != '\0')
            report_add(subject->report, BLOCK_NOTE, "The file has further lines.");
    }
}

void audit_plan_add(const struct subject *subject, const struct audit_figures *audit)
{
    struct json_object *plan = field(subject->result, "plan"), *step;
    guint steps = field_count(plan, "steps");
    bool recommended = field_is(field_item(plan, "steps", 0), "recommended", "true");
    if (steps + field_count(subject->result, "remaining_outages") > 0)
        report_add(subject->report, BLOCK_SECTION, "The plan");
    if (steps > 0)
        report_add(subject->report, BLOCK_TEXT, "The plan%s. Its changes were simulated together.",
                   recommended ? " begins with what the broker's makers recommend" : "");
    for (guint i = 0; (step = field_item(plan, "steps", i)) != NULL; i++)
        step_add(subject, audit, step, i + 1);
    remaining_outages_add(subject);
    if (steps == 0)
        return;
    files_report(subject, plan);
    files_add(subject, plan);
}
