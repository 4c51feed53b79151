/* An audit as text. */
#include <math.h>

#include "commands/audit/auditing.h"
#include "sim/scenario/profile.h"
#include "sim/scenario/setting_names.h"
#include "sim/scenario/text_file.h"

enum { DETAILED_QUEUES_MAX = 4, NAMES_SHOWN_MAX = 4, FAILURE_WIDTH = 15, FIGURE_WIDTH_MIN = 6 };

static const char *const harm_titles[HARMS] = {"lost",       "expired", "rejected", "publish outage", "delivery outage",
                                               "duplicated", "stuck"};

static char *figure_text(const struct audit_figure *figure, enum harm harm)
{
    if (isnan(figure->value))
        return g_strdup("-");
    if (!harm_is_outage(harm) || figure->value == 0)
        return g_strdup_printf("%.0f", figure->value);
    return g_strdup_printf("%s%.1f s", figure->at_least ? "> " : "", figure->value);
}

static const char *queue_name(const struct audit *audit, uint32_t queue)
{
    return audit->scenario->queues[queue].name;
}

/* ---- the table ---- */

/* `cell` NULL: the titles. */
static void row_print(const char *queue, int width, const char *failure, const struct cell *cell)
{
    printf("%s%*s  %-*s", queue, width - (int)g_utf8_strlen(queue, -1), "", FAILURE_WIDTH, failure);
    for (enum harm harm = 0; harm < HARMS; harm++) {
        g_autofree char *text = cell != NULL ? figure_text(&cell->figures[harm], harm) : g_strdup(harm_titles[harm]);
        printf("  %*s", MAX((int)strlen(harm_titles[harm]), FIGURE_WIDTH_MIN), text);
    }
    printf("\n");
}

static bool row_is_harmless(const struct audit_row *row)
{
    for (enum harm harm = 0; harm < HARMS; harm++)
        if (figure_of(row->trial, row->queue, harm)->value > 0)
            return false;
    return true;
}

static void table_print(const struct audit *audit)
{
    bool detailed = audit->all || audit->scenario->queue_count <= DETAILED_QUEUES_MAX;
    int width = (int)strlen("queue");
    for (uint32_t queue = 0; queue < audit->scenario->queue_count; queue++)
        width = MAX(width, (int)g_utf8_strlen(queue_name(audit, queue), -1));
    row_print("queue", width, "failure", NULL);
    for (guint i = 0; i < audit->rows->len; i += detailed ? 1 : audit->failures) {
        const struct audit_row *row = &g_array_index(audit->rows, struct audit_row, i);
        struct cell cell = detailed ? row->trial->cells[row->queue] : audit_worst(audit, row->queue);
        if (!detailed || row->trial->failure->reach != REACH_NOTHING || !row_is_harmless(row))
            row_print(queue_name(audit, row->queue), width, detailed ? row->trial->failure->name : "worst of all",
                      &cell);
    }
    if (!detailed)
        printf("--all prints a row for each failure.\n");
}

/* ---- risks ---- */

/* The risks of one queue in a paragraph. */
struct member {
    const struct audit_risk *worst;
    unsigned failures, harms; /* bits */
};

/* Risks of one harm, or of both outages, with the same advice and outcome. */
struct paragraph {
    char *advice;
    const struct audit_risk *worst, *worst_after;
    unsigned new_harms; /* bits */
    GArray *members;
};

static void paragraph_clear(void *paragraph)
{
    g_free(((struct paragraph *)paragraph)->advice);
    g_array_unref(((struct paragraph *)paragraph)->members);
}

static const struct audit_figure *before(const struct audit_risk *risk)
{
    return figure_of(risk->trial, risk->queue, risk->harm);
}

static const struct audit_figure *after(const struct audit_risk *risk)
{
    return figure_of(risk->remedied != NULL ? risk->remedied : risk->trial, risk->queue, risk->harm);
}

static char *advice_text(const struct audit *audit, const struct audit_risk *risk)
{
    if (risk->remedied == NULL && risk->trial->failure->nature == NATURE_ALARM && harm_is_outage(risk->harm))
        return g_strdup("no setting shortens an alarm; 'max-length' or 'max-bytes' keeps a backlog from raising one");
    if (risk->remedied == NULL)
        return g_strdup(risk->searched ? "no remedy found" : "no remedy yet: interrupted");
    g_autofree char *advice = setup_advice(risk->remedied->setup, risk->queue);
    return g_strconcat(audit_is_risk(audit, risk->remedied, risk->queue, risk->harm) ? "to reduce it, "
                                                                                     : "to remove it, ",
                       advice, NULL);
}

static void members_add(GArray *members, const struct audit_risk *risk)
{
    guint i = 0;
    while (i < members->len && g_array_index(members, struct member, i).worst->queue != risk->queue)
        i++;
    if (i == members->len)
        g_array_append_vals(members, &(struct member){.worst = risk}, 1);
    struct member *member = &g_array_index(members, struct member, i);
    if (before(risk)->value > before(member->worst)->value)
        member->worst = risk;
    member->harms |= 1u << risk->harm;
    member->failures |= 1u << (risk->trial->failure - standard_failures);
}

static void paragraphs_add(GArray *paragraphs, const struct audit *audit, const struct audit_risk *risk)
{
    g_autofree char *advice = advice_text(audit, risk);
    guint i = 0;
    while (i < paragraphs->len && !g_str_equal(g_array_index(paragraphs, struct paragraph, i).advice, advice))
        i++;
    if (i == paragraphs->len)
        g_array_append_vals(paragraphs,
                            &(struct paragraph){g_strdup(advice), risk, risk,
                                                .members = g_array_new(FALSE, FALSE, sizeof(struct member))},
                            1);
    struct paragraph *paragraph = &g_array_index(paragraphs, struct paragraph, i);
    if (before(risk)->value > before(paragraph->worst)->value)
        paragraph->worst = risk;
    if (after(risk)->value > after(paragraph->worst_after)->value)
        paragraph->worst_after = risk;
    for (enum harm harm = 0; risk->remedied != NULL && harm < HARMS; harm++)
        if (audit_is_risk(audit, risk->remedied, risk->queue, harm) &&
            !audit_is_risk(audit, risk->trial, risk->queue, harm))
            paragraph->new_harms |= 1u << harm;
    members_add(paragraph->members, risk);
}

static void failures_print(unsigned failures)
{
    for (unsigned rest = failures; rest != 0; rest &= rest - 1)
        printf("%s%s", rest != failures ? ", " : "", standard_failures[__builtin_ctz(rest)].name);
}

static void real_settings_print(const struct scenario *scenario, const GPtrArray *sets)
{
    g_autoptr(GHashTable) said = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < sets->len; i++) {
        const char *set = sets->pdata[i], *value = strrchr(set, '=') + 1;
        g_autofree char *path = g_strndup(set, (gsize)(value - set - 1));
        char *text = strstr(value, "replication: quorum") != NULL
                         ? profile_setting_text(scenario, "queues.any.replication", "quorum")
                         : profile_setting_text(scenario, path, value);
        if (text != NULL && g_hash_table_add(said, text))
            printf("\n      %s: %s", scenario->profile->title, text);
    }
}

static void remedy_print(const struct audit *audit, const struct paragraph *paragraph)
{
    const struct audit_risk *risk = paragraph->worst;
    g_autofree char *left = figure_text(after(paragraph->worst_after), risk->harm);
    g_autoptr(GPtrArray) sets = g_ptr_array_new();
    printf(" (then %s", left);
    for (unsigned rest = paragraph->new_harms; rest != 0; rest &= rest - 1)
        printf("%s%s", rest == paragraph->new_harms ? "; new risk: " : ", ", harm_titles[__builtin_ctz(rest)]);
    printf(")\n     ");
    if (paragraph->members->len > 1)
        printf(" for %s:", queue_name(audit, risk->queue));
    setup_changes(risk->remedied->setup, risk->queue, sets);
    for (guint i = 0; i < sets->len; i++) {
        g_autofree char *quoted = text_shell_quoted(sets->pdata[i]);
        printf(" --set %s", quoted);
    }
    real_settings_print(audit->scenario, sets);
}

/* One line for the queues with the same harms and failures as member `first`, unless an earlier line has them. */
static void members_print(const struct audit *audit, const GArray *members, guint first)
{
    struct member all = g_array_index(members, struct member, first);
    g_autoptr(GString) names = g_string_new(NULL);
    guint count = 0, shown = audit->all ? G_MAXUINT : NAMES_SHOWN_MAX;
    for (guint i = 0; i < members->len; i++) {
        const struct member *member = &g_array_index(members, struct member, i);
        if (member->failures != all.failures || member->harms != all.harms)
            continue;
        if (i < first)
            return;
        if (before(member->worst)->value > before(all.worst)->value)
            all.worst = member->worst;
        if (count++ < shown)
            g_string_append_printf(names, "%s%s", count > 1 ? ", " : "", queue_name(audit, member->worst->queue));
    }
    if (count > shown)
        g_string_append_printf(names, " and %u more", count - shown);
    g_autofree char *most = figure_text(before(all.worst), all.worst->harm);
    bool several = count > 1 || __builtin_popcount(all.failures) > 1;
    printf("  %s: %s%s in %s (", __builtin_popcount(all.harms) > 1 ? "outage" : harm_titles[all.worst->harm],
           several && *most != '>' ? "up to " : "", most, names->str);
    failures_print(all.failures);
    printf(")\n");
}

static void paragraph_print(const struct audit *audit, const struct paragraph *paragraph)
{
    for (guint i = 0; i < paragraph->members->len; i++)
        members_print(audit, paragraph->members, i);
    printf("    %s", paragraph->advice);
    if (paragraph->worst->remedied != NULL)
        remedy_print(audit, paragraph);
    printf("\n");
}

static void risks_print(const struct audit *audit)
{
    printf("\nrisks, with simulated remedies (an outage counts above %g s)\n", audit->tolerated_s);
    for (enum harm harm = 0; harm < HARMS; harm++) {
        g_autoptr(GArray) paragraphs = g_array_new(FALSE, FALSE, sizeof(struct paragraph));
        g_array_set_clear_func(paragraphs, paragraph_clear);
        for (guint i = 0; i < audit->risks->len; i++) {
            const struct audit_risk *risk = &g_array_index(audit->risks, struct audit_risk, i);
            if ((harm_is_outage(risk->harm) ? HARM_PUBLISH_OUTAGE : risk->harm) == harm)
                paragraphs_add(paragraphs, audit, risk);
        }
        for (guint i = 0; i < paragraphs->len; i++)
            paragraph_print(audit, &g_array_index(paragraphs, struct paragraph, i));
    }
    if (audit->risks->len == 0)
        printf("  none\n");
}

/* ---- the rest ---- */

static void head_print(const struct audit *audit)
{
    const struct scenario *scenario = audit->scenario;
    g_autoptr(GPtrArray) cases = audit_cases(audit);
    guint losing = 0;
    printf("audit: %s\n%s, %u node%s; each figure is the worst of all nodes and %" G_GUINT64_FORMAT " seed%s\n\n",
           scenario->name, scenario->profile != NULL ? scenario->profile->name : "no profile", scenario->node_count,
           scenario->node_count == 1 ? "" : "s", audit->request->seeds.runs,
           audit->request->seeds.runs == 1 ? "" : "s");
    for (guint i = 0; i < cases->len; i++) {
        const struct audit_case *one = cases->pdata[i];
        if (one->problem != NULL)
            printf("%s: %s\n",
                   one->status == EXIT_VACUOUS    ? "VACUOUS"
                   : one->status == EXIT_VIOLATED ? "VIOLATED"
                                                  : "BUG",
                   one->problem);
    }
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        losing += audit_worst(audit, queue).figures[HARM_LOST].value > 0;
    if (losing > 0)
        printf("%u of %u queue%s lost messages.", losing, scenario->queue_count, scenario->queue_count == 1 ? "" : "s");
    else
        printf("No queue lost a message in these runs.");
    printf(" The notes list the limits of this audit.\n\n");
}

static const char *evidence_of(const struct audit *audit, guint failure)
{
    return ((const struct trial *)audit->trials->pdata[failure])->cases[0].evidence;
}

/* Begins after the trial without a failure. */
static void legend_print(const struct audit *audit)
{
    printf("\nfailures\n");
    for (guint i = 1; i < audit->failures; i++) {
        const struct trial *trial = audit->trials->pdata[i];
        printf("  %-*s  %s\n", FAILURE_WIDTH, trial->failure->name, trial->failure->description);
    }
    printf("\nevidence\n");
    for (guint i = 1, done = 0; i < audit->failures; i++) {
        unsigned alike = 0;
        for (guint other = 1; other < audit->failures; other++)
            if (g_strcmp0(evidence_of(audit, i), evidence_of(audit, other)) == 0)
                alike |= 1u << (((const struct trial *)audit->trials->pdata[other])->failure - standard_failures);
        if ((alike & done) != 0 || evidence_of(audit, i) == NULL)
            continue;
        done |= alike;
        printf("  ");
        failures_print(alike);
        printf(":\n    %s\n", evidence_of(audit, i));
    }
}

void audit_print(const struct audit *audit, const char *directory)
{
    head_print(audit);
    table_print(audit);
    risks_print(audit);
    legend_print(audit);
    printf("\nnotes\n");
    for (guint i = 0; i < audit->notes->len; i++)
        printf("  %s\n", (const char *)audit->notes->pdata[i]);
    printf("\n");
    if (audit->risks->len == 0)
        return;
    const struct audit_figure *worst = before(&g_array_index(audit->risks, struct audit_risk, 0));
    g_autofree char *path = g_build_filename(directory, worst->source->file, NULL), *quoted = text_shell_quoted(path);
    printf("worst    crashq run %s --seed %" G_GUINT64_FORMAT "\n", quoted, worst->seed);
}
