/* Searches for the fewest faults that cause one harm in one design. Each search runs only if the one before it has
 * found nothing. Their limits are numbers of states and walks, so that every machine prints the same table. */
#include "analysis/text/judgement.h"
#include "commands/lab/check/design_table.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"

/* A message can overtake another only while the consumer is busy with a third. */
const struct harm_row harm_rows[HARM_ROWS] = {
    [ROW_LOST] = {"lost", "expect={lost: 0}", "messages.lost_total", PROPERTY_DURABILITY, "2", "1"},
    [ROW_DUPLICATED] = {"duplicated", "expect={duplicated: 0}", "messages.duplicated", PROPERTY_NO_DUPLICATE, "2", "1"},
    [ROW_WITHOUT_DEDUPE] = {"without-dedupe", "expect={duplicated: 0}", "messages.duplicated", PROPERTY_NO_DUPLICATE,
                            "2", "1"},
    [ROW_REORDERED] = {"reordered", "check.properties=[fifo]", "messages.reordered", PROPERTY_FIFO, "3", "3"},
};

enum search_kind {
    ONE_FAULT,   /* with as many actions out of order as fit */
    MORE_FAULTS, /* in the usual order, and with as few messages as possible */
    WALKS,       /* they can show that some number of faults is enough, but not that it is needed */
};

struct cell_search {
    const struct scenario *base, *design;
    guint row;
    struct design_cell *cell;
    uint32_t faults; /* the most that its present search tries */
};

static void default_put(struct tree_node *map, const char *key, const char *text)
{
    if (tree_get(map, key) == NULL)
        tree_put(map, key, tree_text(text, map->at));
}

/* The scenario's own bounds take precedence, except that the rounds begin with fewer faults. */
static void bounds_put(struct tree_node *check, const struct cell_search *search, enum search_kind kind)
{
    const struct harm_row *row = &harm_rows[search->row];
    g_autofree char *faults = g_strdup_printf("%u", search->faults);
    tree_remove(check, "properties");
    tree_remove(check, "from");
    default_put(check, "for", "1h"); /* the other limits end a search long before */
    default_put(check, "messages", kind == MORE_FAULTS ? row->messages_least : row->messages);
    if (kind == WALKS) {
        tree_put(check, "states", tree_text("1", check->at));
        default_put(check, "walks", "1000");
        return;
    }
    tree_remove(check, "faults");
    default_put(check, "states", kind == ONE_FAULT ? "500000" : "4000000");
    if (kind == MORE_FAULTS) {
        default_put(check, "faults", faults);
        default_put(check, "reorderings", "0");
    }
}

/* The design as a scenario of its own, without the file's faults and expectations. NULL: see *ret_problem. */
static struct scenario *cell_scenario(const struct cell_search *search, enum search_kind kind, char **ret_problem)
{
    struct tree_node *root = scenario_written_tree(search->base->source, search->design);
    tree_put(root, "name", tree_text(search->design->name, root->at));
    tree_remove(root, "faults");
    tree_remove(root, "expect");
    tree_remove(root, "generated");
    bounds_put(tree_open(root, "check"), search, kind);
    for (guint i = 0; search->row == ROW_WITHOUT_DEDUPE && i < tree_count(tree_get(root, "consumers")); i++) {
        tree_remove(tree_entry(root, "consumers", i), "dedupe");
        default_put(tree_open(tree_entry(root, "consumers", i), "dedupe"), "window", "0");
    }
    g_autofree char *text = tree_yaml(root);
    g_autoptr(GPtrArray) problems = NULL;
    tree_free(root);
    const char *const sets[] = {harm_rows[search->row].set, NULL};
    struct scenario *scenario = scenario_load_bytes(search->design->file, text, strlen(text), sets, &problems);
    if (scenario == NULL)
        *ret_problem = g_strdup(((const struct scenario_problem *)problems->pdata[0])->message);
    return scenario;
}

/* Notes the last round with at most so many faults. */
static void rounds_note(struct design_cell *cell, const struct checked *checked, uint32_t faults)
{
    const struct check_result *result = &checked->result;
    struct cleared_bounds cleared = {faults, checked->scenario->check.messages, CHECK_UNLIMITED};
    if (result->verdict != CHECK_COMPLETE) {
        cleared.faults = MIN(checked_faults_covered(checked), faults);
        cleared.reorderings = 0;
        for (uint32_t i = 0; i < result->round_count; i++)
            if (result->rounds[i].faults == cleared.faults)
                cleared.reorderings = result->rounds[i].reorderings;
    }
    cell->cleared_count = faults > 1 ? 2 : 1;
    cell->cleared[cell->cleared_count - 1] = cleared;
}

/* Returns why the search says nothing, or NULL. Free it with g_free(). */
static char *search_run(const struct cell_search *search, enum search_kind kind, const struct search_wishes *wishes)
{
    char *problem = NULL;
    struct scenario *scenario = cell_scenario(search, kind, &problem);
    if (scenario == NULL)
        return problem;
    g_autoptr(checked_t) checked = checked_new(scenario);
    problem = cli_interrupted() ? g_strdup("the search was interrupted") : checked_obstacle(checked);
    if (problem != NULL)
        return problem;
    checked_search(checked, wishes);
    search->cell->walks = checked->result.walks;
    if (checked->result.verdict == CHECK_VIOLATION) {
        search->cell->failed = g_steal_pointer(&checked);
        return NULL;
    }
    g_autoptr(GArray) judged = checked_judgements(checked);
    if (judgements_untested(judged) == NULL && kind != WALKS)
        rounds_note(search->cell, checked, search->faults);
    return g_strdup(judgements_untested(judged));
}

static uint32_t faults_cleared(const struct design_cell *cell)
{
    return cell->cleared[cell->cleared_count - 1].faults;
}

/* A second fault multiplies the states by about a hundred, so by default only the row of losses gets it. */
static void cell_search(struct cell_search *search, struct search_wishes wishes)
{
    struct design_cell *cell = search->cell;
    uint32_t limit = search->design->check.faults, most = search->row == ROW_LOST ? 2 : 1;
    if (limit < CHECK_IN_ROUNDS)
        most = limit;
    cell->exists = true;
    search->faults = wishes.faults = 1;
    wishes.reorderings = MIN(search->design->check.reorderings, 2);
    cell->untested = search_run(search, ONE_FAULT, &wishes);
    wishes.reorderings = 0;
    while (cell_has_none(cell) && search->faults < most && faults_cleared(cell) == search->faults) {
        wishes.faults = ++search->faults;
        g_free(search_run(search, MORE_FAULTS, &wishes));
    }
    wishes.only_rounds = false;
    if (cell_has_none(cell) && faults_cleared(cell) < limit)
        g_free(search_run(search, WALKS, &wishes));
}

static bool deduplicates(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].dedupe_window > 0)
            return true;
    return false;
}

void column_search(struct design_column *column, const struct scenario *base, struct search_wishes wishes)
{
    wishes.only_rounds = true;
    wishes.prints_rounds = false;
    for (guint row = 0; row < HARM_ROWS; row++)
        if (row != ROW_WITHOUT_DEDUPE || deduplicates(column->scenario))
            cell_search(&(struct cell_search){base, column->scenario, row, &column->cells[row], 0}, wishes);
}
