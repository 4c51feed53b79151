/* Loads the section `program` of a scenario, which describes a real client program under test. `ledger` has regular
 * expressions for the lines in which the program reports its wanted and finished work. `may-lose` names the queues that
 * may lose messages; the program can declare these itself, so their names are not checked. `roles` describes its
 * commands, but the scenario does not keep them: only `crashq test` reads them from the tree. */
#include "sim/scenario/loading.h"

static void pattern_check(struct loading *loading, const struct tree_node *word, const struct tree_node *value)
{
    if (!g_strv_contains((const char *const[]){"want", "refused", "done", "once", NULL}, word->text)) {
        problem_add(&loading->problems, word->at, "a ledger has the lines want, refused, done and once, but no '%s'",
                    word->text);
        return;
    }
    const char *text = bind_text(loading, value, word->text);
    g_autoptr(GError) error = NULL;
    g_autoptr(GRegex) regex = text != NULL ? g_regex_new(text, G_REGEX_RAW, 0, &error) : NULL;
    if (error != NULL)
        problem_add(&loading->problems, value->at, "the pattern of '%s' is not a regular expression: %s", word->text,
                    error->message);
    else if (regex != NULL && g_regex_get_capture_count(regex) == 0)
        problem_add(&loading->problems, value->at, "the pattern of '%s' needs a group for the id, as in 'got (\\S+)'",
                    word->text);
}

static void patterns_check(struct loading *loading, const struct tree_node *ledger)
{
    if (ledger == NULL || tree_null(ledger) || !bind_is_map(loading, ledger, "ledger"))
        return;
    for (guint i = 0; i < ledger->items->len; i += 2)
        pattern_check(loading, ledger->items->pdata[i], ledger->items->pdata[i + 1]);
}

static void command_check(struct loading *loading, const struct tree_node *command)
{
    const char *text = command != NULL ? bind_text(loading, command, "command") : NULL;
    g_autoptr(GError) error = NULL;
    if (text != NULL && !g_shell_parse_argv(text, NULL, NULL, &error))
        problem_add(&loading->problems, command->at, "'command' takes a line for the shell, but this one %s",
                    error->code == G_SHELL_ERROR_EMPTY_STRING ? "is empty" : "has an open quote");
}

static void roles_read(struct loading *loading, const struct tree_node *roles)
{
    struct scenario_program *program = &loading->scenario->program;
    uint32_t copies = 0;
    program->roles = g_new0(struct scenario_role, roles->items->len / 2);
    for (guint i = 0; i < roles->items->len && copies <= ROLE_COPIES_MAX; i += 2) {
        const struct tree_node *name = roles->items->pdata[i], *map = roles->items->pdata[i + 1];
        struct scenario_role *role = &program->roles[program->role_count++];
        role->name = g_strdup(name->text);
        bind_name_check(loading, name->at, "role", name->text);
        if (map->kind != TREE_MAP && !tree_null(map))
            problem_add(&loading->problems, map->at, "a role has keys, as in 'worker: {command: ./worker}'");
        bind_fields(loading, IN_ROLE, map, role);
        if ((copies += role->copies) > ROLE_COPIES_MAX)
            problem_add(&loading->problems, name->at, "all roles together have at most %d copies", ROLE_COPIES_MAX);
        if (map->kind != TREE_MAP)
            continue;
        command_check(loading, tree_get(map, "command"));
        if (tree_get(map, "signal") == NULL)
            role->signals_main = role->manager == MANAGER_KUBERNETES;
        if (role->name_per_pod && (role->manager != MANAGER_KUBERNETES || !role->signals_main))
            problem_add(&loading->problems, tree_get(map, "host-name")->at,
                        "only a container has its own host name: set 'manager: kubernetes', without 'signal: all'");
        if (tree_get(map, "on-exit") == NULL && role->manager != MANAGER_NONE)
            role->restart = role->manager == MANAGER_KUBERNETES ? RESTART_ALWAYS : RESTART_ON_FAILURE;
    }
}

/* A single text counts as a list of one. NULL: the key is missing. */
static char **texts_read(struct loading *loading, const struct tree_node *program, const char *key, const char *pattern)
{
    const struct tree_node *node = tree_get(program, key);
    if (node == NULL)
        return NULL;
    bool listed = node->kind == TREE_LIST;
    guint count = listed ? node->items->len : 1, kept = 0;
    char **texts = g_new0(char *, count + 1);
    for (guint i = 0; i < count; i++) {
        const struct tree_node *item = listed ? node->items->pdata[i] : node;
        const char *text = bind_text(loading, item, key);
        if (text != NULL && pattern != NULL && !g_regex_match_simple(pattern, text, G_REGEX_RAW, 0))
            problem_add(&loading->problems, item->at, "a finding has a name such as 'done_twice of worker'");
        else if (text != NULL)
            texts[kept++] = g_strdup(text);
    }
    return texts;
}

void load_program(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *program = tree_get(root, "program");
    if (program == NULL || program->kind != TREE_MAP)
        return;
    patterns_check(loading, tree_get(program, "ledger"));
    loading->scenario->program.may_lose = texts_read(loading, program, "may-lose", NULL);
    loading->scenario->program.accepted = texts_read(loading, program, "accept", "^\\S+( of \\S+)?$");
    if (tree_get(program, "roles") != NULL && tree_get(program, "roles")->kind == TREE_MAP)
        roles_read(loading, tree_get(program, "roles"));
}

const struct scenario_role *scenario_part_role(const struct scenario_program *program, uint32_t part)
{
    for (uint32_t role = 0; role < program->role_count && part > 0; part -= program->roles[role++].copies)
        if (part <= program->roles[role].copies)
            return &program->roles[role];
    return NULL;
}

uint32_t scenario_parts(const struct scenario_program *program, const struct scenario_selector *selector)
{
    uint32_t first = 1;
    if (selector->role == 0)
        return UINT32_MAX;
    for (uint32_t role = 1; role < selector->role; role++)
        first += program->roles[role - 1].copies;
    return selector->copy != 0 ? 1U << (first + selector->copy - 1)
                               : ((1U << program->roles[selector->role - 1].copies) - 1) << first;
}
