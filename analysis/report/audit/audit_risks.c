/* Writes the part of the `crashq audit` report that lists the individual risks. A remedy is a proposed configuration
 * change, and the plan combines such changes. */

#include "analysis/report/audit/audit_figures.h"

static bool figure_is_risk(const struct subject *subject, struct json_object *cell, const struct audit_harm *harm)
{
    return figure_read(subject, cell, harm).finding == FIGURE_RISK;
}

struct risk {
    struct json_object *stored, *cell, *remedy;
    const char *queue;
    const struct audit_harm *harm;
    struct audit_figure before, after;
    struct audit_figure brings[AUDIT_HARMS]; /* the risks that only the remedy has; the others are 0 */
};

static char *cell_key(struct json_object *entry)
{
    return g_strconcat(field_text(entry, "queue"), "\n", field_text(entry, "failure"), NULL);
}

static gint worse_risk_first(gconstpointer a, gconstpointer b)
{
    return (gint)audit_severity(((const struct risk *)b)->harm) - (gint)audit_severity(((const struct risk *)a)->harm);
}

static GArray *risks_read(const struct subject *subject)
{
    GArray *risks = g_array_new(FALSE, FALSE, sizeof(struct risk));
    g_autoptr(GHashTable) cells = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct json_object *item;
    for (guint i = 0; (item = field_item(subject->result, "cells", i)) != NULL; i++)
        g_hash_table_insert(cells, cell_key(item), item);
    for (guint i = 0; (item = field_item(subject->result, "risks", i)) != NULL; i++) {
        if (field(item, "same_as") != NULL)
            continue;
        g_autofree char *key = cell_key(item);
        struct json_object *after = field(item, "remedy.after");
        struct risk risk = {item, g_hash_table_lookup(cells, key), field(item, "remedy"),
                            .queue = field_text(item, "queue")};
        for (size_t harm = 0; harm < AUDIT_HARMS; harm++) {
            if (field_is(item, "harm", audit_harms[harm].key))
                risk.harm = &audit_harms[harm];
            if (figure_is_risk(subject, after, &audit_harms[harm]) &&
                !figure_is_risk(subject, risk.cell, &audit_harms[harm]))
                risk.brings[harm] = figure_read(subject, after, &audit_harms[harm]);
        }
        if (risk.harm == NULL)
            continue;
        risk.before = figure_read(subject, risk.cell, risk.harm);
        risk.after = figure_read(subject, after, risk.harm);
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
    return g_strdup(field_is(risk->stored, "searched", "false") ? "The search for a fix did not finish"
                                                                : "No fix was found");
}

/* "To remove it, make the queue durable (then 0; new risk: 2 messages processed twice)." */
static char *remedy_words(const struct risk *risk)
{
    g_autofree char *advice = advice_words(risk), *after = figure_words(risk->after, risk->harm);
    GString *text = g_string_new(advice);
    if (risk->remedy != NULL)
        g_string_append_printf(text, " (then %s", after);
    for (size_t i = 0; i < AUDIT_HARMS; i++) {
        g_autofree char *words = harm_words(risk->brings[i], &audit_harms[i], audit_harms[i].words);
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

/* The options for an imported file name crashq's example clients, and the plan has better words for them. */
static void risk_row_add(const struct subject *subject, struct page_table *table, const struct risk *risk)
{
    g_autofree char *harm = harm_words(risk->before, risk->harm, risk->harm->words), *run = run_words(risk, NULL);
    g_autofree char *remedy = remedy_words(risk);
    g_autofree char *sets = field(subject->result, "imported") == NULL ? sets_words(risk) : g_strdup("");
    cell_add(table, risk->queue);
    cell_add(table, field_text(risk->stored, "failure"));
    cell_take(table, g_strconcat(harm, "\n", run, NULL));
    cell_take(table, g_strconcat(remedy, *sets != '\0' ? "\n" : "", sets, NULL));
}

void audit_risks_add(const struct subject *subject)
{
    g_autoptr(GArray) risks = risks_read(subject);
    if (risks->len == 0)
        return;
    bool has_plan = field(subject->result, "planned") != NULL; /* otherwise only this table has the remedies */
    report_add(subject->report, has_plan ? BLOCK_FOLDED : BLOCK_SECTION, "Each risk, and the run that shows it");
    struct page_table *table =
        report_table(subject->report, "Risks, the worst first.", "k:queue|k:failure|t:harm|t:remedy");
    for (guint i = 0; i < risks->len; i++)
        risk_row_add(subject, table, &g_array_index(risks, struct risk, i));
    if (subject->wishes.directory != NULL) {
        g_autofree char *run = run_words(&g_array_index(risks, struct risk, 0), subject->wishes.directory);
        report_labelled(subject->report, BLOCK_CODE, "next", "%s", run);
    }
}
