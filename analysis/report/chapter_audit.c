/* The chapter of `crashq audit`. A cell has the worst figure of each harm for one queue in one failure. A risk is a
 * harmful figure. Many risks have the same remedy, so the chapter tells them in groups. */
#include <math.h>

#include "analysis/report/parts.h"

enum { DETAILED_QUEUES_MAX = 4, NAMES_SHOWN_MAX = 4, FAILURES_MAX = 32 };

/* The columns. Each key is that of a harm_kind. */
static const struct harm {
    const char *key, *head, *words;
    enum measure_unit unit;
    const char *definition;
} harms[] = {
    {"lost", "lost", "lost", MEASURE_COUNT,
     "confirmed messages that are gone and were never processed; without confirms, all such messages"},
    {"expired", "expired", "expired", MEASURE_COUNT, "messages that a rule of the queue removed for good"},
    {"rejected", "rejected", "rejected", MEASURE_COUNT, "publishes with a negative answer, or with none"},
    {"publish_outage", "publish outage", "without publishing", MEASURE_SECONDS,
     "the longest time in which publishes failed or waited for a confirm"},
    {"delivery_outage", "delivery outage", "without delivery", MEASURE_SECONDS, "the same for deliveries"},
    {"duplicated", "duplicated", "processed twice", MEASURE_COUNT, "messages that were processed again"},
    {"stuck", "stuck", "stuck", MEASURE_COUNT, "messages that the hanging consumer held"},
};
#define HARMS G_N_ELEMENTS(harms)

static enum severity harm_severity(const struct harm *harm)
{
    return harm_kind_named(harm->key)->severity;
}

struct figure {
    double value;
    bool at_least; /* the outage lasted to the end of the load */
};

static struct figure figure_read(struct json_object *cell, const struct harm *harm)
{
    return (struct figure){field_number(field(cell, harm->key), "value"),
                           field_is(field(cell, harm->key), "at_least", "true")};
}

static struct figure figure_worst(struct figure one, struct figure other)
{
    return (struct figure){fmax(one.value, other.value), one.at_least || other.at_least};
}

static char *figure_words(struct figure figure, const struct harm *harm)
{
    g_autofree char *value = value_words(harm->unit, figure.value);
    return g_strconcat(figure.at_least ? "≥ " : "", value, NULL);
}

/* "3 messages lost" */
static char *harm_words(struct figure figure, const struct harm *harm, const char *words)
{
    g_autofree char *value = figure_words(figure, harm);
    const char *noun = harm->unit != MEASURE_COUNT ? "" : figure.value == 1 ? " message" : " messages";
    return g_strdup_printf("%s%s %s", value, noun, words);
}

static bool figure_is_risk(const struct subject *subject, struct json_object *cell, const struct harm *harm)
{
    struct figure figure = figure_read(cell, harm);
    return figure.at_least ||
           figure.value > (harm->unit == MEASURE_SECONDS ? field_number(subject->result, "tolerated_outage") : 0);
}

/* ---- the table ---- */

struct row {
    const char *queue, *failure;
    struct figure figures[HARMS];
    bool risky;
};

/* A row for each cell, or one for each queue. The cells of a queue follow each other. */
static GArray *rows_read(const struct subject *subject, bool by_queue)
{
    GArray *rows = g_array_new(FALSE, FALSE, sizeof(struct row));
    struct json_object *cell;
    struct row *row = NULL;
    for (guint i = 0; (cell = field_item(subject->result, "cells", i)) != NULL; i++) {
        bool begins = !by_queue || row == NULL || !field_is(cell, "queue", row->queue), harmless = true;
        struct row own = {field_text(cell, "queue"),
                          .failure = by_queue ? "worst of all" : field_text(cell, "failure")};
        if (begins)
            g_array_append_val(rows, own);
        row = &g_array_index(rows, struct row, rows->len - 1);
        for (size_t harm = 0; harm < HARMS; harm++) {
            struct figure figure = figure_read(cell, &harms[harm]);
            row->figures[harm] = begins ? figure : figure_worst(row->figures[harm], figure);
            row->risky |= figure_is_risk(subject, cell, &harms[harm]);
            harmless &= !(figure.value > 0);
        }
        if (harmless && g_str_equal(row->failure, "none"))
            g_array_set_size(rows, rows->len - 1);
    }
    return rows;
}

/* A long table continues in further ones, unless it is a detail. */
static void rows_add(const struct subject *subject, const GArray *rows, const char *caption, bool detail)
{
    struct page_table *table = NULL;
    for (guint i = 0; i < rows->len; i++) {
        const struct row *row = &g_array_index(rows, struct row, i);
        if (i == 0 || (!detail && i % TABLE_ROWS_MAX == 0)) {
            table = chapter_table(subject->chapter, i == 0 ? caption : "", "k:queue|k:failure");
            chapter_last(subject->chapter)->detail = detail;
            for (size_t harm = 0; harm < HARMS; harm++)
                column_add(table, 'n', harms[harm].head);
        }
        cell_add(table, row->queue);
        cell_add(table, row->failure);
        for (size_t harm = 0; harm < HARMS; harm++)
            cell_take(table, figure_words(row->figures[harm], &harms[harm]));
        row_mark(table, row->risky);
    }
}

static void cells_add(const struct subject *subject, const GArray *queues)
{
    struct chapter *chapter = subject->chapter;
    g_autoptr(GArray) cells = rows_read(subject, false);
    bool shortened = !subject->wishes.all && queues->len > DETAILED_QUEUES_MAX;
    chapter_add(chapter, BLOCK_SECTION, "Each queue in each failure");
    if (shortened)
        rows_add(subject, queues,
                 "The worst of all failures, nodes and seeds. 'crashq audit --all' prints each failure.", false);
    rows_add(subject, cells, "The worst of all nodes and seeds.", shortened);
    chapter_add(chapter, BLOCK_NOTE,
                "The figures are numbers of messages and lengths of outages. ≥ marks a lower bound.");
    struct page_table *table = chapter_table(chapter, "Definitions of the columns.", "k:column|d:definition");
    chapter_last(chapter)->page_only = true;
    for (size_t i = 0; i < HARMS; i++) {
        cell_add(table, harms[i].head);
        cell_add(table, harms[i].definition);
    }
}

/* ---- risks ---- */

struct risk {
    struct json_object *stored, *cell, *remedy;
    const char *queue;
    const struct harm *harm;
    struct figure before, after;
    struct figure brings[HARMS]; /* the risks that only the remedy has; the others are 0 */
};

static char *cell_key(struct json_object *entry)
{
    return g_strconcat(field_text(entry, "queue"), "\n", field_text(entry, "failure"), NULL);
}

static gint worse_risk_first(gconstpointer a, gconstpointer b)
{
    return (gint)harm_severity(((const struct risk *)b)->harm) - (gint)harm_severity(((const struct risk *)a)->harm);
}

static GArray *risks_read(const struct subject *subject)
{
    GArray *risks = g_array_new(FALSE, FALSE, sizeof(struct risk));
    g_autoptr(GHashTable) cells = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct json_object *item;
    for (guint i = 0; (item = field_item(subject->result, "cells", i)) != NULL; i++)
        g_hash_table_insert(cells, cell_key(item), item);
    for (guint i = 0; (item = field_item(subject->result, "risks", i)) != NULL; i++) {
        g_autofree char *key = cell_key(item);
        struct json_object *after = field(item, "remedy.after");
        struct risk risk = {item, g_hash_table_lookup(cells, key), field(item, "remedy"),
                            .queue = field_text(item, "queue")};
        for (size_t harm = 0; harm < HARMS; harm++) {
            if (field_is(item, "harm", harms[harm].key))
                risk.harm = &harms[harm];
            if (figure_is_risk(subject, after, &harms[harm]) && !figure_is_risk(subject, risk.cell, &harms[harm]))
                risk.brings[harm] = figure_read(after, &harms[harm]);
        }
        if (risk.harm == NULL)
            continue;
        risk.before = figure_read(risk.cell, risk.harm);
        risk.after = figure_read(after, risk.harm);
        g_array_append_val(risks, risk);
    }
    g_array_sort(risks, worse_risk_first);
    return risks;
}

static char *advice_words(const struct risk *risk)
{
    if (risk->remedy != NULL)
        return g_strconcat(field_is(risk->remedy, "removes", "true") ? "To remove it, " : "To reduce it, ",
                           field_text(risk->remedy, "text"), NULL);
    if (field_is(risk->stored, "failure", "alarm") && risk->harm->unit == MEASURE_SECONDS)
        return g_strdup("No setting shortens an alarm; 'max-length' or 'max-bytes' keeps a backlog from raising one");
    return g_strdup(field_is(risk->stored, "searched", "false") ? "The search for a remedy was interrupted"
                                                                : "No remedy was found");
}

/* "To remove it, make the queue durable (then 0; new risk: 2 messages processed twice)." */
static char *remedy_words(const struct risk *risk)
{
    g_autofree char *advice = advice_words(risk), *after = figure_words(risk->after, risk->harm);
    GString *text = g_string_new(advice);
    if (risk->remedy != NULL)
        g_string_append_printf(text, " (then %s", after);
    for (size_t i = 0; i < HARMS; i++) {
        g_autofree char *words = harm_words(risk->brings[i], &harms[i], harms[i].words);
        if (risk->brings[i].value > 0)
            g_string_append_printf(text, "; new risk: %s", words);
    }
    return g_string_free(g_string_append(text, risk->remedy != NULL ? ")." : "."), FALSE);
}

static char *sets_words(const struct risk *risk)
{
    GString *sets = g_string_new(NULL);
    for (guint i = 0; i < field_count(risk->remedy, "set"); i++)
        command_add(sets, "--set", field_text(field_item(risk->remedy, "set", i), ""));
    return g_strchug(g_string_free(sets, FALSE));
}

/* The command that repeats the run with the figure of a risk. `directory` can be NULL. */
static char *run_words(const struct risk *risk, const char *directory)
{
    struct json_object *figure = field(risk->cell, risk->harm->key);
    g_autofree char *path = g_build_filename(directory != NULL ? directory : "", field_text(figure, "scenario"), NULL);
    GString *line = g_string_new("crashq run");
    command_add(line, "", path);
    command_add(line, "--seed", field_text(figure, "seed"));
    return g_string_free(line, FALSE);
}

static void risk_row_add(struct page_table *table, const struct risk *risk)
{
    g_autofree char *harm = harm_words(risk->before, risk->harm, risk->harm->words), *run = run_words(risk, NULL);
    g_autofree char *remedy = remedy_words(risk), *sets = sets_words(risk);
    cell_add(table, risk->queue);
    cell_add(table, field_text(risk->stored, "failure"));
    cell_take(table, g_strconcat(harm, "\n", run, NULL));
    cell_take(table, g_strconcat(remedy, *sets != '\0' ? "\n" : "", sets, NULL));
}

/* ---- groups: risks of one harm, or of both outages, with the same advice ---- */

/* The risks of one queue in a group. */
struct member {
    const char *queue;
    struct figure worst;
    unsigned failures, harms; /* bits: entries of `failures` in the result, and of harms[] */
};

struct group {
    char *key;
    struct risk worst; /* with `after` and `brings` of the whole group */
    GArray *members;
};

static void group_clear(void *group)
{
    g_free(((struct group *)group)->key);
    g_array_unref(((struct group *)group)->members);
}

static void members_add(const struct subject *subject, GArray *members, const struct risk *risk)
{
    guint i = 0;
    while (i < members->len && !g_str_equal(g_array_index(members, struct member, i).queue, risk->queue))
        i++;
    if (i == members->len)
        g_array_append_vals(members, &(struct member){risk->queue, .worst = risk->before}, 1);
    struct member *member = &g_array_index(members, struct member, i);
    member->worst = figure_worst(member->worst, risk->before);
    member->harms |= 1u << (risk->harm - harms);
    for (i = 0; i < MIN(field_count(subject->result, "failures"), FAILURES_MAX); i++)
        if (field_is(field_item(subject->result, "failures", i), "name", field_text(risk->stored, "failure")))
            member->failures |= 1u << i;
}

static void groups_add(const struct subject *subject, GArray *groups, const struct risk *risk)
{
    g_autofree char *advice = advice_words(risk);
    g_autofree char *key = g_strconcat(risk->harm->unit == MEASURE_SECONDS ? "" : risk->harm->key, advice, NULL);
    guint i = 0;
    while (i < groups->len && !g_str_equal(g_array_index(groups, struct group, i).key, key))
        i++;
    if (i == groups->len)
        g_array_append_vals(groups,
                            &(struct group){g_strdup(key), *risk, g_array_new(FALSE, FALSE, sizeof(struct member))}, 1);
    struct group *group = &g_array_index(groups, struct group, i);
    struct risk worst = risk->before.value > group->worst.before.value ? *risk : group->worst;
    worst.after = figure_worst(group->worst.after, risk->after);
    for (size_t harm = 0; harm < HARMS; harm++)
        worst.brings[harm] = figure_worst(group->worst.brings[harm], risk->brings[harm]);
    group->worst = worst;
    members_add(subject, group->members, risk);
}

/* One sentence for the queues with the same harms and failures as member `first`, unless an earlier one has them. */
static void members_tell(const struct subject *subject, GString *text, const GArray *members, guint first)
{
    struct member all = g_array_index(members, struct member, first);
    g_autoptr(GString) names = g_string_new(NULL);
    guint count = 0, shown = subject->wishes.all ? G_MAXUINT : NAMES_SHOWN_MAX;
    for (guint i = 0; i < members->len; i++) {
        const struct member *member = &g_array_index(members, struct member, i);
        if (member->failures != all.failures || member->harms != all.harms)
            continue;
        if (i < first)
            return;
        all.worst = figure_worst(all.worst, member->worst);
        if (count++ < shown)
            g_string_append_printf(names, "%s%s", count > 1 ? ", " : "", member->queue);
    }
    if (count > shown)
        g_string_append_printf(names, " and %u more", count - shown);
    const struct harm *harm = &harms[__builtin_ctz(all.harms)];
    struct figure plain = {.value = all.worst.value};
    g_autofree char *words =
        harm_words(plain, harm, __builtin_popcount(all.harms) > 1 ? "without publishing or delivery" : harm->words);
    bool several = count > 1 || __builtin_popcount(all.failures) > 1;
    g_string_append_printf(text, "%s%s in %s (",
                           all.worst.at_least ? "At least "
                           : several          ? "Up to "
                                              : "",
                           words, names->str);
    for (unsigned rest = all.failures; rest != 0; rest &= rest - 1)
        g_string_append_printf(text, "%s%s", rest != all.failures ? ", " : "",
                               field_text(field_item(subject->result, "failures", (guint)__builtin_ctz(rest)), "name"));
    g_string_append(text, "). ");
}

/* The conclusion has the worst group. */
static void group_add(const struct subject *subject, const struct group *group, bool worst)
{
    const struct risk *risk = &group->worst;
    g_autofree char *remedy = remedy_words(risk), *sets = sets_words(risk);
    g_autoptr(GString) text = g_string_new(NULL), code = g_string_new(sets);
    for (guint i = 0; i < group->members->len; i++)
        members_tell(subject, text, group->members, i);
    if (worst)
        chapter_harm(subject->chapter, harm_severity(risk->harm), "The worst risk: %c%s%s", g_ascii_tolower(*text->str),
                     text->str + 1, remedy);
    bool example = risk->remedy != NULL && group->members->len > 1;
    chapter_add(subject->chapter, BLOCK_TEXT, "%s%s%s%s%s", text->str, remedy, example ? " For " : "",
                example ? risk->queue : "", example ? ":" : "");
    for (guint i = 0; i < field_count(risk->remedy, "broker"); i++)
        g_string_append_printf(code, "\n# %s: %s", field_text(subject->result, "broker"),
                               field_text(field_item(risk->remedy, "broker", i), ""));
    if (code->len > 0)
        chapter_add(subject->chapter, BLOCK_CODE, "%s", code->str);
}

static void risks_add(const struct subject *subject, const GArray *risks)
{
    struct chapter *chapter = subject->chapter;
    g_autoptr(GArray) groups = g_array_new(FALSE, FALSE, sizeof(struct group));
    g_array_set_clear_func(groups, group_clear);
    for (guint i = 0; i < risks->len; i++)
        groups_add(subject, groups, &g_array_index(risks, struct risk, i));
    chapter_add(chapter, BLOCK_SECTION, "Risks and remedies");
    chapter_add(chapter, BLOCK_TEXT, "Risks, the worst first. Each remedy was simulated.");
    for (guint i = 0; i < groups->len; i++)
        group_add(subject, &g_array_index(groups, struct group, i), i == 0);
    chapter_add(chapter, BLOCK_FOLDED, "Each risk, and the run that shows it");
    struct page_table *table = chapter_table(chapter, "Risks, the worst first.", "k:queue|k:failure|t:harm|t:remedy");
    for (guint i = 0; i < risks->len; i++)
        risk_row_add(table, &g_array_index(risks, struct risk, i));
}

/* ---- the rest ---- */

static void limits_add(const struct subject *subject)
{
    struct chapter *chapter = subject->chapter;
    struct json_object *item;
    chapter_add(chapter, BLOCK_SECTION, "Failures and notes");
    struct page_table *table = chapter_table(chapter, "", "k:failure|t:what happens");
    for (guint i = 0; (item = field_item(subject->result, "failures", i)) != NULL; i++) {
        if (!field_is(item, "simulated", "true")) {
            chapter_case(chapter, CASE_SKIPPED, "not simulated", "failure %s", field_text(item, "name"));
        } else if (!field_is(item, "name", "none")) {
            cell_add(table, field_text(item, "name"));
            cell_add(table, field_text(item, "description"));
        }
    }
    table = chapter_table(chapter, "", "t:notes");
    for (guint i = 0; (item = field_item(subject->result, "notes", i)) != NULL; i++)
        cell_add(table, field_text(item, ""));
    evidence_answers_add(subject, "failures");
}

/* The different pairs of a queue and a failure in a list. The case without a failure is only the yardstick. */
static guint pairs_count(struct json_object *result, const char *list)
{
    g_autoptr(GHashTable) pairs = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct json_object *item;
    for (guint i = 0; (item = field_item(result, list, i)) != NULL; i++)
        if (!field_is(item, "failure", "none"))
            g_hash_table_add(pairs, g_strconcat(field_text(item, "failure"), "\n", field_text(item, "queue"), NULL));
    return g_hash_table_size(pairs);
}

static void answers_add(const struct subject *subject, const GArray *queues)
{
    struct json_object *result = subject->result, *problem;
    const char *note = field_text(field_item(result, "notes", 0), "");
    guint losing = 0, risks = field_count(result, "risks");
    for (guint i = 0; (problem = field_item(result, "problems", i)) != NULL; i++) {
        g_autofree char *verdict = g_ascii_strup(field_text(field_item(result, "problem_verdicts", i), ""), -1);
        chapter_add(subject->chapter, BLOCK_ANSWER, "%s: %s.", *verdict != '\0' ? verdict : "Problem",
                    field_text(problem, ""));
    }
    for (guint i = 0; i < queues->len; i++)
        losing += g_array_index(queues, struct row, i).figures[0].value > 0;
    g_autofree char *lost = losing == 0 ? g_strdup("No queue lost a message in these runs")
                                        : g_strdup_printf("%u of %u queue%s lost messages", losing, queues->len,
                                                          plural_ending(queues->len));
    g_autofree char *tolerated = value_words(MEASURE_SECONDS, field_number(result, "tolerated_outage"));
    chapter_harm(subject->chapter, losing > 0 ? SEVERITY_LOST : SEVERITY_NONE, "%s.%s", lost,
                 *note != '\0' ? " The notes list the limits of this audit." : "");
    chapter_add(subject->chapter, BLOCK_ANSWER,
                "The audit found %u risk%s, in %u of %u pairs of a queue and a failure. An outage counts above %s.",
                risks, plural_ending(risks), pairs_count(result, "risks"), pairs_count(result, "cells"), tolerated);
    if (g_str_has_prefix(note, "INTERRUPTED"))
        chapter_add(subject->chapter, BLOCK_ANSWER, "%s.", note);
    if (risks > 0 && field_is(result, "verdict", "held"))
        chapter_add(subject->chapter, BLOCK_ANSWER, "Risks do not change the verdict, even if 'expect' forbids them.");
}

/* Each harm other than losses, also an outage that is tolerated. */
static void harms_add(const struct subject *subject, const GArray *queues)
{
    for (size_t harm = 1; harm < HARMS; harm++) {
        struct figure worst = {0};
        guint harmed = 0;
        for (guint i = 0; i < queues->len; i++) {
            worst = figure_worst(worst, g_array_index(queues, struct row, i).figures[harm]);
            harmed += g_array_index(queues, struct row, i).figures[harm].value > 0;
        }
        g_autofree char *words = figure_words(worst, &harms[harm]);
        if (harmed > 0)
            chapter_harm(subject->chapter, harm_severity(&harms[harm]), "%s in %u of %u queue%s, at worst %s.",
                         harm_kind_named(harms[harm].key)->sentence, harmed, queues->len, plural_ending(queues->len),
                         words);
    }
}

void chapter_of_audit(struct subject *subject)
{
    g_autoptr(GArray) queues = rows_read(subject, true), risks = risks_read(subject);
    double nodes = field_number(subject->result, "nodes");
    origin_add(subject, "%s",
               field(subject->result, "profile") != NULL ? field_text(subject->result, "profile") : "no profile");
    if (!isnan(nodes))
        origin_add(subject, "%.0f node%s", nodes, plural_ending(nodes));
    answers_add(subject, queues);
    cells_add(subject, queues);
    if (risks->len > 0)
        risks_add(subject, risks);
    harms_add(subject, queues);
    limits_add(subject);
    if (risks->len > 0 && subject->wishes.directory != NULL) {
        g_autofree char *run = run_words(&g_array_index(risks, struct risk, 0), subject->wishes.directory);
        chapter_labelled(subject->chapter, BLOCK_CODE, "next", "%s", run);
    }
    repeat_add(subject, command_begin(subject, "audit", subject_variant(subject)));
}
