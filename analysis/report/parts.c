#include "analysis/report/parts.h"

#include <math.h>

#include "analysis/figure/door.h"
#include "analysis/report/conclusion.h"
#include "models/oracle/oracle.h"

/* ---- figures ---- */

enum { NARROW_PX = 333, WIDE_PX = 720, SVG_BYTES_MAX = 700000, DOTS_MAX = 1000 };

/* The description names the patch level of gnuplot. */
static void description_remove(GString *svg)
{
    const char *begin = strstr(svg->str, "<desc>"), *end = begin != NULL ? strstr(begin, "</desc>") : NULL;
    if (end != NULL)
        g_string_erase(svg, begin - svg->str, end + strlen("</desc>") - begin);
}

/* NULL: `refusal` has the reason, or the subject has failed. */
static GString *svg_draw(const struct subject *subject, const struct figure_wish *wish, double width_px,
                         GString *caption, GString *refusal)
{
    const struct figure_kind *kind = figure_kind_find(wish->kind);
    char *measures[] = {(char *)wish->measure, NULL};
    g_autoptr(GString) script = g_string_new(NULL), table = g_string_new(NULL);
    struct drawing drawing = {.size.width_px = width_px,
                              .measures = wish->measure != NULL ? measures : NULL,
                              .coarse = true,
                              .script = script,
                              .table = table,
                              .caption = g_string_truncate(caption, 0),
                              .refusal = g_string_truncate(refusal, 0)};
    int status = kind->draw(&drawing, subject->results);
    if (status != EXIT_HELD) {
        subject_fail(subject, refusal->len > 0 ? EXIT_HELD : status);
        return NULL;
    }
    g_autofree char *whole = figure_script_whole(&drawing, kind, "svg", GNUPLOT_OUTPUT);
    g_autoptr(GString) svg = whole != NULL ? gnuplot_draw(whole) : NULL;
    if (svg == NULL) {
        subject_fail(subject, EXIT_IO);
        return NULL;
    }
    description_remove(svg);
    if (svg->len <= SVG_BYTES_MAX)
        return g_steal_pointer(&svg);
    g_string_assign(refusal, "it has too many marks for a page");
    return NULL;
}

void figure_add(const struct subject *subject, struct figure_wish wish)
{
    g_autoptr(GString) caption = g_string_new(NULL), refusal = g_string_new(NULL);
    if (!subject->wishes.figures || *subject->status != EXIT_HELD)
        return;
    GString *narrow = svg_draw(subject, &wish, NARROW_PX, caption, refusal);
    if (narrow == NULL) {
        chapter_add(subject->chapter, BLOCK_NOTE, "The figure of 'crashq plot --kind %s' is left out: %s.", wish.kind,
                    refusal->str);
        return;
    }
    struct page_block *block = chapter_add(subject->chapter, BLOCK_FIGURE, "%s %s", wish.lead, caption->str);
    block->figure.narrow = narrow;
    block->figure.wide = wish.wide ? svg_draw(subject, &wish, WIDE_PX, caption, refusal) : NULL;
    block->figure.about = figure_kind_find(wish.kind)->line;
}

void seeds_figure_add(const struct subject *subject)
{
    size_t seeds = results_seeds(subject->results);
    if (seeds > 1 && seeds * subject->results->variants->len <= DOTS_MAX)
        figure_add(subject, (struct figure_wish){.kind = "seeds", .lead = "The spread over the runs."});
}

/* ---- measures ---- */

char *measure_cell(const char *path)
{
    g_autofree char *name = measure_name(path);
    return g_str_equal(name, path) ? g_strdup(path) : g_strconcat(name, "\n", path, NULL);
}

void definitions_add(const struct subject *subject, const GPtrArray *paths)
{
    struct page_table *table =
        chapter_table(subject->chapter, "Definitions of the measures.", "t:measure|d:definition");
    chapter_last(subject->chapter)->detail = true;
    for (guint i = 0; i < paths->len; i++) {
        cell_take(table, measure_cell(paths->pdata[i]));
        cell_take(table, measure_definition(paths->pdata[i]));
    }
}

void intervals_note_add(const struct subject *subject, struct json_object *measures)
{
    bool medians = field_interval(measures, "latency.confirm.p50").of_median;
    chapter_add(subject->chapter, BLOCK_NOTE,
                "A value is the mean over the runs%s, with its 95 %% confidence interval. An interval ends at 0 if the "
                "measure cannot be negative. It is left out if its ends are equal, or if there are too few runs.",
                medians ? " (the median for percentiles)" : "");
}

void outages_note_add(const struct subject *subject)
{
    g_autofree char *window = subject_yardstick(subject, "window"), *deadline = subject_yardstick(subject, "deadline");
    g_autofree char *threshold = subject_yardstick(subject, "threshold");
    chapter_add(subject->chapter, BLOCK_NOTE,
                "An outage is a series of windows (%s) in which less than the required share (%s) of the messages "
                "was confirmed, or delivered, within the deadline (%s).",
                window, threshold, deadline);
}

static void queue_outages_fill(struct page_table *table, struct json_object *queue, const char *name, const char *first)
{
    static const char *const sides[][2] = {{"availability.publish.outages", "publishing"},
                                           {"availability.delivery.outages", "delivery"}};
    struct json_object *outage;
    for (size_t side = 0; side < G_N_ELEMENTS(sides); side++)
        for (guint i = 0; (outage = field_item(queue, sides[side][0], i)) != NULL; i++) {
            if (first != NULL)
                cell_add(table, first);
            cell_add(table, name);
            cell_add(table, sides[side][1]);
            cell_take(table, g_strconcat(field_text(outage, "start"), " s", NULL));
            double length = field_number(outage, "end") - field_number(outage, "start");
            cell_take(table, value_words(MEASURE_SECONDS, round(length * 1e9) / 1e9));
            cell_add(table, field_text(outage, "cause"));
        }
}

/* Format 1 has outages only for all queues together. */
void outages_fill(struct page_table *table, struct json_object *run, const char *first)
{
    g_autoptr(GPtrArray) names = field_keys(run, "queues");
    bool each = false;
    for (guint i = 0; i < names->len; i++) {
        struct json_object *queue = field(field(run, "queues"), names->pdata[i]);
        each = each || field(queue, "availability") != NULL;
        queue_outages_fill(table, queue, names->pdata[i], first);
    }
    if (!each)
        queue_outages_fill(table, run, "all", first);
}

/* ---- expectations and properties ---- */

static enum case_outcome expectation_outcome(struct json_object *expectation)
{
    return field_is(expectation, "held", "true")     ? CASE_PASSED
           : field_is(expectation, "tested", "true") ? CASE_FAILED
                                                     : CASE_UNDECIDED;
}

/* The text of an expectation begins with its measure. That of a list may count entries, so it gets no unit. */
static char *expectation_actual(struct json_object *expectation)
{
    const char *text = field_text(expectation, "text");
    const struct measure_row *row = NULL;
    g_autofree char *written = g_strndup(text, strcspn(text, " :")), *problem = NULL;
    g_autofree char *path = measure_find(written, &row, &problem);
    bool single = path != NULL && row != NULL && measure_list(row) == MEASURE_ONE;
    g_autofree char *value = value_words(single ? row->unit : MEASURE_NUMBER, field_number(expectation, "actual"));
    const char *seed = field_text(expectation, "seed");
    return g_strconcat(value, *seed != '\0' ? " in seed " : "", seed, NULL);
}

void expectations_add(const struct subject *subject)
{
    static const char *const words[] = {
        [CASE_PASSED] = "held", [CASE_FAILED] = "failed", [CASE_UNDECIDED] = "untested"};
    struct page_table *table =
        chapter_table(subject->chapter, "Expectations: the conditions under 'expect' in the scenario.",
                      "t:expectation|k:outcome|n:value");
    struct json_object *expectation;
    for (guint i = 0; (expectation = field_item(subject->result, "expectations", i)) != NULL; i++) {
        enum case_outcome outcome = expectation_outcome(expectation);
        g_autofree char *actual = expectation_actual(expectation);
        g_autofree char *message = g_strdup_printf("%s, got %s", words[outcome], actual);
        cell_add(table, field_text(expectation, "text"));
        cell_add(table, words[outcome]);
        cell_add(table, actual);
        row_mark(table, outcome != CASE_PASSED);
        chapter_case(subject->chapter, outcome, message, "expect %s", field_text(expectation, "text"));
    }
}

static bool property_is_broken(struct json_object *property)
{
    return field_number(property, "breaches") > 0 || field_is(property, "broken", "true");
}

/* A check tells it in its traces. Runs of formats 1 and 2 do not tell it. */
static bool property_is_violated(struct json_object *result, struct json_object *property)
{
    struct json_object *trace;
    if (field(property, "violated") != NULL)
        return field_is(property, "violated", "true");
    for (guint i = 0; (trace = field_item(result, "traces", i)) != NULL; i++)
        if (field_is(trace, "property", field_text(property, "name")) && field_is(trace, "violation", "true"))
            return true;
    return field(result, "traces") == NULL && field_is(result, "verdict", "violated") &&
           field_is(property, "promised", "true") && property_is_broken(property);
}

static const char *property_meaning(const char *name)
{
    for (enum property property = 0; property < PROPERTY_COUNT; property++)
        if (g_str_equal(property_name(property), name))
            return property_description(property);
    return "";
}

void properties_add(const struct subject *subject)
{
    g_autofree char *caption = g_strconcat(
        "Properties of the broker", field(subject->result, "seed") != NULL ? " in seed " : " in the visited states",
        field_text(subject->result, "seed"),
        ". A finding is a breach where the configuration does not promise the property.", NULL);
    struct page_table *table = chapter_table(subject->chapter, caption, "k:property|k:outcome|n:tests|d:definition");
    struct json_object *property;
    for (guint i = 0; (property = field_item(subject->result, "properties", i)) != NULL; i++) {
        const char *name = field_text(property, "name");
        bool violated = property_is_violated(subject->result, property), broken = property_is_broken(property);
        bool promised = field_is(property, "promised", "true"), tested = field_number(property, "steps") > 0;
        if (!promised && !broken && !violated)
            continue;
        cell_add(table, name);
        cell_add(table, violated ? "violated" : broken ? "finding" : tested ? "held" : "untested");
        cell_add(table, field_text(property, "steps"));
        cell_add(table, property_meaning(name));
        row_mark(table, violated || broken);
        g_autofree char *message = g_strconcat(violated ? "violated: " : "untested: ", property_meaning(name), NULL);
        if (promised || violated)
            chapter_case(subject->chapter,
                         violated ? CASE_FAILED
                         : tested ? CASE_PASSED
                                  : CASE_SKIPPED,
                         message, "property %s", name);
    }
}

char *run_failures(struct json_object *run)
{
    GString *text = g_string_new(NULL);
    struct json_object *item;
    for (guint i = 0; (item = field_item(run, "properties", i)) != NULL; i++)
        if (property_is_violated(run, item))
            g_string_append_printf(text, "The promised property %s broke in seed %s. ", field_text(item, "name"),
                                   field_text(run, "seed"));
    for (guint i = 0; (item = field_item(run, "expectations", i)) != NULL; i++) {
        g_autofree char *actual = expectation_actual(item);
        if (expectation_outcome(item) == CASE_FAILED)
            g_string_append_printf(text, "The expectation '%s' failed: got %s. ", field_text(item, "text"), actual);
    }
    return g_strchomp(g_string_free(text, FALSE));
}

/* ---- limits of a conclusion ---- */

void idle_answer_add(const struct subject *subject)
{
    const GPtrArray *variants = subject->results->variants;
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (guint i = 0; i < variants->len; i++) {
        const struct result_variant *variant = variants->pdata[i];
        size_t count, empty = 0;
        g_autofree double *waiting = result_values(variant, "messages.at_risk", &count);
        for (size_t run = 0; run < count; run++)
            empty += waiting[run] == 0;
        if (2 * empty > count && result_interval(variant, "messages.lost").centre == 0 &&
            !(result_interval(variant, "messages.dead_letters_lost").centre > 0))
            g_ptr_array_add(names, variant->name);
    }
    g_autofree char *list = list_words(names);
    g_autofree char *which = names->len == variants->len        ? g_strdup("")
                             : subject->results->varied != NULL ? g_strdup_printf(" of %u combinations", names->len)
                                                                : g_strconcat(" of ", list, NULL);
    if (names->len > 0)
        chapter_add(subject->chapter, BLOCK_ANSWER,
                    "In %s%s, no confirmed message was waiting when the faults struck. Such a run says little about "
                    "losses.",
                    results_seeds(subject->results) > 1 ? "most runs" : "the run", which);
}

void evidence_answers_add(const struct subject *subject, const char *list)
{
    g_autoptr(GPtrArray) lines = conclusion_evidence(field(subject->result, list));
    for (guint i = 0; i < lines->len; i++)
        chapter_add(subject->chapter, BLOCK_ANSWER, "Evidence: %s.", (const char *)lines->pdata[i]);
}
