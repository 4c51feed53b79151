/* The plan of an audit: its sentence in the conclusion, its steps, and its files. */
#include <string.h>

#include "analysis/report/audit_sheet.h"

enum { LINES_SHOWN_MAX = 5, FILE_BYTES_MAX = 20000 };

/* ---- the conclusion ---- */

/* The risks of a harm with the plan that exist now, or those that are `new`. Returns their number. */
static guint risks_append(GString *text, const struct sheet *sheet, const struct sheet_harm *harm, bool new)
{
    struct sheet_figure worst = {0};
    guint count = 0;
    for (guint i = 0; i < sheet->rows->len * sheet->failures->len; i++) {
        const struct sheet_row *row = sheet_row(sheet, i / sheet->failures->len);
        guint failure = i % sheet->failures->len;
        struct sheet_figure after = row->figures[SIDE_PLAN][failure][harm - sheet_harms];
        enum sheet_finding now = row->figures[SIDE_NOW][failure][harm - sheet_harms].finding;
        if (after.finding != SHEET_RISK || (now < SHEET_ONLY_NODE) != new)
            continue;
        worst = figure_worst(worst, after);
        count += now == SHEET_RISK ? row->queues->len : 0;
    }
    g_autofree char *words = harm_words(worst, harm, harm->words);
    if (worst.finding == SHEET_RISK)
        g_string_append_printf(text, "%s%s%s", text->len > 0 ? ", " : "", worst.at_least ? "" : "up to ", words);
    return count;
}

void audit_plan_answer_add(const struct subject *subject, const struct sheet *sheet)
{
    guint risks = 0, remaining = 0, steps = field_count(subject->result, "plan.steps");
    g_autoptr(GString) left = g_string_new(NULL), new = g_string_new(NULL), text = g_string_new(NULL);
    for (const struct sheet_harm *harm = sheet_harms; harm < sheet_harms + SHEET_HARMS; harm++) {
        risks += sheet_tally(sheet, SIDE_NOW, harm).risks;
        remaining += risks_append(left, sheet, harm, false);
        risks_append(new, sheet, harm, true);
    }
    if (steps == 0) {
        if (risks > 0 && field_is(subject->result, "planned", "true") &&
            field_is(field_item(subject->result, "risks", 0), "searched", "true"))
            chapter_add(subject->chapter, BLOCK_ANSWER, "The audit has no plan that reduces these risks.");
        return;
    }
    g_string_printf(text, "A plan of %u change%s ", steps, plural_ending(steps));
    if (risks == 0)
        g_string_append(text, "shortens the outages of the only node.");
    else
        g_string_append_printf(text, "removes %u of %u risk%s.", risks - remaining, risks, plural_ending(risks));
    if (left->len > 0)
        g_string_append_printf(text, " It leaves %s.", left->str);
    if (new->len > 0)
        g_string_append_printf(text, " It brings new risks: %s.", new->str);
    if (field_count(subject->result, "mistakes") > 0)
        g_string_append(text, " The mistakes need your own decision.");
    chapter_add(subject->chapter, BLOCK_ANSWER, "%s", text->str);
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

/* "770 → 0 messages lost in metrics (power-loss)". Other steps can have a share in this gain. */
static void gain_append(GString *text, struct json_object *gain)
{
    const struct sheet_harm *harm = sheet_harm_named(field_text(gain, "harm"));
    if (harm == NULL)
        return;
    double before = field_number(gain, "before"), without = field_number(gain, "without");
    g_autofree char *from = figure_words((struct sheet_figure){.value = before}, harm);
    g_autofree char *to = harm_words((struct sheet_figure){.value = field_number(gain, "after")}, harm, harm->words);
    g_autofree char *lacking = figure_words((struct sheet_figure){.value = without}, harm);
    g_string_append_printf(text, "%s → %s in %s (%s)", from, to, field_text(gain, "queue"),
                           field_text(gain, "failure"));
    if (2 * without < before || without > 2 * before)
        g_string_append_printf(text, "; %s with only the other changes", lacking);
}

static void step_add(const struct subject *subject, struct json_object *step, guint number)
{
    g_autoptr(GPtrArray) queues = field_texts(step, "queues");
    g_autofree char *names = names_words(queues, 4);
    const char *advice = field_text(step, "text");
    chapter_add(subject->chapter, BLOCK_TEXT, "%u. %c%s%s%s.", number, *advice != '\0' ? g_ascii_toupper(*advice) : '?',
                advice + (*advice != '\0'), queues->len > 0 ? ": " : "", names);
    g_autoptr(GString) text = g_string_new("gain   ");
    gain_append(text, field(step, "gain"));
    lines_append(subject, text, "price", field(step, "price"));
    lines_append(subject, text, "change", field(step, "broker"));
    if (field(subject->result, "imported") == NULL)
        lines_append(subject, text, "--set", field(step, "set"));
    chapter_add(subject->chapter, BLOCK_CODE, "%s", text->str);
}

/* ---- files ---- */

static void files_tell(const struct subject *subject, struct json_object *plan)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new(), corrections = g_ptr_array_new();
    bool definitions = false;
    for (guint i = 0; i < field_count(plan, "files"); i++) {
        const char *name = field_text(field_item(plan, "files", i), "name");
        definitions |= g_str_equal(name, "definitions.json");
        if (!g_str_equal(name, "definitions.before.json"))
            g_ptr_array_add(names, (char *)name);
    }
    for (guint i = 0; definitions && i < field_count(plan, "corrections"); i++)
        g_ptr_array_add(corrections, (char *)field_text(field_item(plan, "corrections", i), ""));
    g_autofree char *files = list_words(names), *removed = names_words(corrections, 3);
    g_autoptr(GString) text = g_string_new("crashq changes nothing on your broker.");
    if (names->len > 0)
        g_string_append_printf(text, " Review %s in the folder 'plan' of the results.", files);
    if (definitions)
        g_string_append(text, " These definitions have no users, permissions, shovels or upstreams: an import keeps "
                              "those of a running broker, but do not start a new one from this file alone.");
    if (corrections->len > 0)
        g_string_append_printf(text, " They also lack settings that the broker refuses: %s.", removed);
    if (definitions && field_number(plan, "masked") > 0)
        g_string_append(text, " Replace each *** in them by your secret before you import them.");
    chapter_add(subject->chapter, BLOCK_TEXT, "%s", text->str);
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
        chapter_add(subject->chapter, BLOCK_FOLDED, "plan/%s", field_text(file, "name"));
        chapter_add(subject->chapter, BLOCK_CODE, "%.*s", (int)length, text);
        if (text[length] != '\0')
            chapter_add(subject->chapter, BLOCK_NOTE, "The file has further lines.");
    }
}

void audit_plan_add(const struct subject *subject)
{
    struct json_object *plan = field(subject->result, "plan"), *step;
    if (field_count(plan, "steps") == 0)
        return;
    chapter_add(subject->chapter, BLOCK_SECTION, "The plan");
    chapter_add(subject->chapter, BLOCK_TEXT, "The plan, the largest gain first. Its changes were simulated together.");
    for (guint i = 0; (step = field_item(plan, "steps", i)) != NULL; i++)
        step_add(subject, step, i + 1);
    files_tell(subject, plan);
    files_add(subject, plan);
}
