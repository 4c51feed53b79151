/* The chapter of `crashq audit`. */
#include "analysis/report/parts.h"

enum { RISKS_SAID = 5 };

static const struct harm {
    const char *key, *head, *words;
    enum measure_unit unit;
    const char *definition;
} harms[] = {
    {"lost", "lost", "lost", MEASURE_COUNT,
     "confirmed messages that are gone and were never processed; without confirms, all such messages"},
    {"expired", "expired", "expired", MEASURE_COUNT, "messages that a rule of the queue removed for good"},
    {"rejected", "rejected", "rejected", MEASURE_COUNT, "publishes with a negative answer, or with none"},
    {"duplicated", "duplicated", "processed twice", MEASURE_COUNT, "messages that were processed again"},
    {"stuck", "stuck", "stuck", MEASURE_COUNT, "messages that the hanging consumer held"},
    {"publish_outage", "publish outage", "without publishing", MEASURE_SECONDS,
     "the longest period in which publishes failed or were late"},
    {"delivery_outage", "delivery outage", "without delivery", MEASURE_SECONDS, "the same for deliveries"},
};

static char *figure_words(struct json_object *figures, const struct harm *harm)
{
    struct json_object *figure = field(figures, harm->key);
    g_autofree char *value = value_words(harm->unit, field_number(figure, "value"));
    return g_strconcat(field_is(figure, "at_least", "true") ? "≥ " : "", value, NULL);
}

/* The entry of a list with the same queue and failure; NULL: there is none. */
static struct json_object *partner_find(const struct subject *subject, const char *list, struct json_object *entry)
{
    struct json_object *other;
    for (guint i = 0; (other = field_item(subject->result, list, i)) != NULL; i++)
        if (field_is(other, "queue", field_text(entry, "queue")) &&
            field_is(other, "failure", field_text(entry, "failure")))
            break;
    return other;
}

/* "3 messages lost" */
static char *harm_words(struct json_object *figures, const struct harm *harm)
{
    g_autofree char *value = figure_words(figures, harm);
    const char *noun = harm->unit != MEASURE_COUNT ? "" : g_str_equal(value, "1") ? " message" : " messages";
    return g_strdup_printf("%s%s %s", value, noun, harm->words);
}

/* A remedy can bring a risk that the cell did not have. */
static char *remedy_words(const struct subject *subject, struct json_object *remedy, struct json_object *cell,
                          const struct harm *harm)
{
    struct json_object *after = field(remedy, "after");
    if (remedy == NULL)
        return g_strdup("none found");
    g_autofree char *rest = figure_words(after, harm);
    GString *text = g_string_new(field_text(remedy, "text"));
    g_string_append_printf(text, " (then %s%s", field_is(remedy, "removes", "true") ? "" : "still ", rest);
    for (size_t i = 0; i < G_N_ELEMENTS(harms); i++) {
        double limit = harms[i].unit == MEASURE_SECONDS ? field_number(subject->result, "tolerated_outage") : 0;
        g_autofree char *words = harm_words(after, &harms[i]);
        if (field_number(field(after, harms[i].key), "value") > limit &&
            !(field_number(field(cell, harms[i].key), "value") > limit))
            g_string_append_printf(text, "; new risk: %s", words);
    }
    return g_string_free(g_string_append_c(text, ')'), FALSE);
}

static void risk_add(const struct subject *subject, struct page_table *table, struct json_object *risk, bool said)
{
    struct harm harm = {.key = field_text(risk, "harm"), .words = field_text(risk, "harm"), .unit = MEASURE_NUMBER};
    for (size_t i = 0; i < G_N_ELEMENTS(harms); i++)
        if (g_str_equal(harms[i].key, harm.key))
            harm = harms[i];
    struct json_object *cell = table->omitted == 0 ? partner_find(subject, "cells", risk) : NULL;
    g_autofree char *words = harm_words(cell, &harm),
                    *remedy = remedy_words(subject, field(risk, "remedy"), cell, &harm);
    g_autoptr(GString) run = g_string_new("\ncrashq run"), sets = g_string_new(NULL);
    command_add(run, "", field_text(field(cell, harm.key), "scenario"));
    command_add(run, "--seed", field_text(field(cell, harm.key), "seed"));
    for (guint i = 0; i < field_count(risk, "remedy.set"); i++)
        command_add(sets, "--set", field_text(field_item(risk, "remedy.set", i), ""));
    cell_add(table, field_text(risk, "queue"));
    cell_add(table, field_text(risk, "failure"));
    cell_take(table, g_strconcat(words, run->str, NULL));
    cell_take(table, g_strconcat(remedy, sets->len > 0 ? "\n" : "", sets->str, NULL));
    if (said)
        chapter_add(subject->chapter, BLOCK_ANSWER, "Queue %s, failure %s: %s. Remedy: %s.", field_text(risk, "queue"),
                    field_text(risk, "failure"), words, remedy);
}

static void cells_add(const struct subject *subject)
{
    struct json_object *cell;
    struct page_table *table =
        chapter_table(subject->chapter,
                      "The worst case of each queue and failure: numbers of messages, and lengths of outages. "
                      "≥ marks a lower bound.",
                      "k:queue|k:failure");
    for (size_t i = 0; i < G_N_ELEMENTS(harms); i++)
        column_add(table, 'n', harms[i].head);
    for (guint row = 0; (cell = field_item(subject->result, "cells", row)) != NULL; row++) {
        cell_add(table, field_text(cell, "queue"));
        cell_add(table, field_text(cell, "failure"));
        for (size_t i = 0; i < G_N_ELEMENTS(harms); i++)
            cell_take(table, figure_words(cell, &harms[i]));
        row_mark(table, table->omitted == 0 && partner_find(subject, "risks", cell) != NULL);
    }
    table = chapter_table(subject->chapter, "Definitions of the columns.", "k:column|d:definition");
    for (size_t i = 0; i < G_N_ELEMENTS(harms); i++) {
        cell_add(table, harms[i].head);
        cell_add(table, harms[i].definition);
    }
}

static void failures_add(const struct subject *subject)
{
    struct json_object *failure;
    struct page_table *table = chapter_table(subject->chapter, "The failures.", "k:failure|d:definition|k:simulated");
    for (guint i = 0; (failure = field_item(subject->result, "failures", i)) != NULL; i++) {
        bool simulated = field_is(failure, "simulated", "true");
        cell_add(table, field_text(failure, "name"));
        cell_add(table, field_text(failure, "description"));
        cell_add(table, simulated ? "yes" : "no");
        if (!simulated)
            chapter_case(subject->chapter, CASE_SKIPPED, "not simulated", "failure %s", field_text(failure, "name"));
    }
}

void chapter_of_audit(struct subject *subject)
{
    struct chapter *chapter = subject->chapter;
    guint risks = field_count(subject->result, "risks");
    answers_copy(subject, "problems", "Problem: ");
    chapter_add(chapter, BLOCK_ANSWER, "The audit found %u risk%s in %u pairs of a queue and a failure.%s", risks,
                plural_ending(risks), field_count(subject->result, "cells"),
                risks > 0 ? " Risks do not change the verdict, even if 'expect' forbids them." : "");
    if (risks > 0)
        chapter_add(chapter, BLOCK_SECTION, "Risks and remedies");
    struct page_table *table = chapter_table(chapter, "Risks, the worst first. Each remedy was simulated.",
                                             "k:queue|k:failure|t:harm|t:remedy");
    for (guint i = 0; i < risks; i++)
        risk_add(subject, table, field_item(subject->result, "risks", i), i < RISKS_SAID);
    answers_copy(subject, "notes", "Note: ");
    evidence_answers_add(subject, "failures");
    chapter_add(chapter, BLOCK_SECTION, "Each queue in each failure");
    cells_add(subject);
    chapter_add(chapter, BLOCK_NOTE, "An outage of up to %s s does not count as a risk.",
                field_text(subject->result, "tolerated_outage"));
    failures_add(subject);
    repeat_add(subject, command_begin(subject, "audit", subject_variant(subject)));
}
