/* Reads the targets of faults: selectors, links (`a <-> b`, `a -> b`) and the groups of a partition. A selector is
 * split at its spaces and compared with the known forms. The name of a queue needs double quotes if it contains an
 * arrow, or begins or ends with a space. */
#include <string.h>

#include "models/base/bits.h"
#include "models/contract/contract.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/sections/load_jobs.h"
#include "sim/scenario/sections/load_zones.h"
#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/yaml/value.h"

/* Whether the rest of a selector is the name of a queue: after `ROLE of`, or after `queue` in a trigger. */
static bool queue_follows(const GPtrArray *words)
{
    return words->len > 0 && g_str_equal(words->pdata[words->len - 1], words->len == 1 ? "queue" : "of");
}

/* Whether the next word is a name, which keeps its case. A single word can be the name of a node. */
static bool name_follows(const GPtrArray *words, bool last)
{
    if (words->len == 0)
        return last;
    return queue_follows(words) ||
           g_strv_contains((const char *[]){"producer", "consumer", "zone", "dependency", NULL}, words->pdata[0]);
}

char **selector_words(const char *text)
{
    GPtrArray *words = g_ptr_array_new();
    for (const char *at = text + strspn(text, " "); *at; at += strspn(at, " ")) {
        const char *close = *at == '"' ? strchr(at + 1, '"') : NULL;
        size_t length = queue_follows(words) ? strlen(at) : strcspn(at, " ");
        while (at[length - 1] == ' ')
            length--;
        if (close)
            g_ptr_array_add(words, g_strndup(at + 1, (size_t)(close - at - 1)));
        else if (name_follows(words, at[length + strspn(at + length, " ")] == '\0'))
            g_ptr_array_add(words, g_strndup(at, length));
        else
            g_ptr_array_add(words, g_ascii_strdown(at, (gssize)length));
        at = close ? close + 1 : at + length;
    }
    g_ptr_array_add(words, NULL);
    return (char **)g_ptr_array_free(words, FALSE);
}

static bool words_are(char **words, const char *pattern)
{
    g_auto(GStrv) expected = g_strsplit(pattern, " ", -1);
    guint i = 0;
    for (; words[i] && expected[i]; i++)
        if (!g_str_equal(expected[i], "_") && !g_str_equal(expected[i], words[i]))
            return false;
    return !words[i] && !expected[i];
}

/* Reports `problem`, takes ownership of it and returns false. */
static bool refused(struct loading *loading, struct place at, char *problem)
{
    problem_take(&loading->problems, at, problem);
    return false;
}

/* ---- nodes and clients by name ---- */

#define PROGRAM "program"
#define PROGRAM_ONLY_SERVED "'" PROGRAM "' is the real program, which only 'crashq serve FILE -- COMMAND' has"

static bool node_read(struct loading *loading, const char *name, struct place at, struct scenario_selector *ret)
{
    const struct scenario *scenario = loading->scenario;
    uint32_t index = scenario_node_find(scenario, name);
    if (index != UINT32_MAX) {
        ret->kind = SELECT_NODES;
        ret->nodes |= UINT64_C(1) << index;
        return true;
    }
    struct nearest nearest = {.text = name};
    for (uint32_t i = 0; i < scenario->node_count; i++)
        nearest_offer(&nearest, scenario->nodes[i].name);
    g_autofree char *shown = problem_shown(name);
    const char *kind = zone_find(scenario, name) != UINT32_MAX ? "zone" : NULL;
    if (dependency_find(scenario, name) != UINT32_MAX)
        kind = "dependency";
    if (kind) {
        g_autofree char *target = g_strconcat(kind, " ", name, NULL);
        problem_add(&loading->problems, at, "there is no node '%s'; for the %s, write '%s'", shown, kind, target);
        problem_edit(&loading->problems, at, name, target);
        return false;
    }
    if (g_str_equal(name, PROGRAM))
        problem_add(&loading->problems, at, PROGRAM_ONLY_SERVED);
    else if (nearest.best)
        problem_misspelt(&loading->problems, at, "there is no node", name, nearest.best);
    else
        problem_add(&loading->problems, at, "there is no node '%s'", shown);
    return false;
}

static bool zone_read(struct loading *loading, const char *name, struct place at, struct scenario_selector *ret)
{
    uint32_t zone = zone_named(loading, name, at);
    if (zone == UINT32_MAX)
        return false;
    *ret = (struct scenario_selector){
        .kind = SELECT_NODES, .nodes = zone_nodes(loading->scenario, zone), .zone = (uint8_t)(zone + 1)};
    return true;
}

static bool random_read(struct loading *loading, const char *number, struct place at, struct scenario_selector *ret)
{
    uint64_t count = 1;
    char *problem = number ? value_count(number, &count) : NULL;
    if (!problem && (count < 1 || count > loading->scenario->node_count))
        problem = g_strdup_printf("cannot choose '%s random' nodes: the cluster has %u node%s", number,
                                  loading->scenario->node_count, loading->scenario->node_count == 1 ? "" : "s");
    if (problem)
        return refused(loading, at, problem);
    *ret = (struct scenario_selector){.kind = SELECT_RANDOM_NODES, .count = (uint32_t)count};
    return true;
}

static uint32_t group_find(const struct scenario *scenario, bool producer, const char *name)
{
    return producer ? scenario_producer_find(scenario, name) : scenario_consumer_find(scenario, name);
}

/* Reads `producer P` (all clients of the group), `producer P 2` or `producer P.2` (the second one), and the same for
 * consumers. Reports and traces name a client `P.2`. */
static bool client_read(struct loading *loading, char **words, struct place at, struct scenario_selector *ret)
{
    const struct scenario *scenario = loading->scenario;
    bool producer = g_str_equal(words[0], "producer");
    const char *number = words[2], *dot = strrchr(words[1], '.');
    uint32_t group = group_find(scenario, producer, words[1]);
    uint64_t member = 0;
    g_autofree char *shown = problem_shown(words[1]);
    if (group == UINT32_MAX && number == NULL && dot != NULL) {
        g_autofree char *name = g_strndup(words[1], (gsize)(dot - words[1]));
        group = group_find(scenario, producer, name);
        number = dot + 1;
    }
    if (group == UINT32_MAX) {
        problem_add(&loading->problems, at, "there is no %s '%s'", words[0], shown);
        return false;
    }
    uint32_t count = producer ? scenario->producers[group].count : scenario->consumers[group].count;
    char *problem = number ? value_count(number, &member) : NULL;
    if (!problem && number && (member < 1 || member > count))
        problem = g_strdup_printf("the clients of %s '%s' have the numbers 1 to %u", words[0], shown, count);
    if (problem)
        return refused(loading, at, problem);
    *ret = (struct scenario_selector){
        .kind = producer ? SELECT_PRODUCER : SELECT_CONSUMER, .client = group, .member = (uint32_t)member};
    ret->program = loading->served && producer && g_str_equal(scenario->producers[group].name, PROGRAM);
    return true;
}

static bool words_name_role(char **words)
{
    return words_are(words, "role _") || words_are(words, "role _ _");
}

/* Reads `role R` (all copies of a command of the program) or `role R 2`. */
static bool program_role_read(struct loading *loading, char **words, struct place at, struct scenario_selector *ret)
{
    const struct scenario_program *program = &loading->scenario->program;
    g_autofree char *shown = problem_shown(words[1]);
    uint32_t role = 0;
    guint64 copy = 0;
    while (role < program->role_count && g_ascii_strcasecmp(program->roles[role].name, words[1]) != 0)
        role++;
    if (role == program->role_count)
        return refused(loading, at, g_strdup_printf("there is no role '%s' in program.roles", shown));
    uint32_t copies = program->roles[role].copies;
    if (words[2] != NULL && !g_ascii_string_to_unsigned(words[2], 10, 1, MAX(copies, 1), &copy, NULL))
        return refused(loading, at, g_strdup_printf("the copies of '%s' have the numbers 1 to %u", shown, copies));
    if (!loading->served)
        return refused(loading, at, g_strdup(PROGRAM_ONLY_SERVED));
    if (!client_read(loading, (char *[]){(char[]){"producer"}, (char[]){PROGRAM}, NULL}, at, ret))
        return false;
    ret->role = (uint8_t)(role + 1);
    ret->copy = (uint8_t)copy;
    return true;
}

/* ---- replicas of a queue: [all | [N] [random]] ROLE of Q ---- */

static const struct role {
    const char *word, *one, *many;
    uint8_t kind; /* enum scenario_selector_kind */
} roles[] = {
    {"leader", NULL, NULL, SELECT_PRIMARY},
    {"primary", NULL, NULL, SELECT_PRIMARY},
    {"followers", "follower", "followers", SELECT_BACKUPS},
    {"backups", "follower", "followers", SELECT_BACKUPS},
    {"replicas", "replica", "replicas", SELECT_REPLICAS},
};

static const struct role *role_find(const char *word)
{
    for (size_t i = 0; i < G_N_ELEMENTS(roles); i++)
        if (g_str_equal(roles[i].word, word))
            return &roles[i];
    return NULL;
}

/* Reads the words before a role. None or `all` selects all replicas with this role; `2`, `random` and `2 random` select
 * some at random. */
static char *some_read(const struct scenario_queue *queue, char **words, guint before, const struct role *role,
                       bool is_broker, uint32_t *ret_count)
{
    uint64_t count = 1, most = bits_count(queue->replicas) - (role->kind == SELECT_BACKUPS);
    bool random = before > 0 && g_str_equal(words[before - 1], "random");
    if (role->kind == SELECT_BACKUPS && queue->replication == REPLICATION_NONE)
        return g_strdup_printf("the queue has no followers, because it is not replicated%s",
                               is_broker ? "" : ": set 'replication', or .facts.fixed_queues in the model's row");
    if (before == 0 || (before == 1 && g_str_equal(words[0], "all")))
        return NULL;
    char *problem = before > random ? value_count(words[0], &count) : NULL;
    if (!problem && before - random > 1)
        problem = g_strdup_printf("write '%s of NAME' or '2 random %s of NAME'", role->many, role->many);
    if (!problem && (count < 1 || count > most))
        problem =
            g_strdup_printf("the queue has only %" G_GUINT64_FORMAT " %s", most, most == 1 ? role->one : role->many);
    if (!problem)
        *ret_count = (uint32_t)count;
    return problem;
}

/* Reads `minority of Q` or `majority of Q`: the largest minority or the smallest majority of the replicas, at
 * random. */
static bool part_read(struct loading *loading, const struct scenario_queue *queue, bool majority, struct place at,
                      struct scenario_selector *ret)
{
    uint32_t replicas = bits_count(queue->replicas);
    ret->kind = SELECT_REPLICAS;
    ret->count = majority ? replicas / 2 + 1 : (replicas - 1) / 2;
    return ret->count > 0 || refused(loading, at,
                                     g_strdup_printf("the queue has %u replica%s, so it has no minority", replicas,
                                                     replicas == 1 ? "" : "s"));
}

static bool replicas_read(struct loading *loading, char **words, struct place at, struct scenario_selector *ret)
{
    guint before = g_strv_length(words) - 3;
    const char *word = words[before];
    const struct role *role = role_find(word);
    bool part = g_str_equal(word, "minority") || g_str_equal(word, "majority");
    struct nearest nearest = {.text = word};
    for (size_t i = 0; i < G_N_ELEMENTS(roles); i++)
        nearest_offer(&nearest, roles[i].word);
    g_autofree char *shown = problem_shown(word);
    if (!role && !part && nearest.best) {
        problem_add(&loading->problems, at, "unknown selection '%s of', did you mean '%s'?", shown, nearest.best);
        problem_edit(&loading->problems, at, word, nearest.best);
        return false;
    }
    if (!role && !part)
        return refused(loading, at,
                       g_strdup_printf("unknown selection '%s of': write leader, followers, replicas, "
                                       "minority or majority of a queue",
                                       shown));
    if (before > 0 && (part || role->kind == SELECT_PRIMARY))
        return refused(loading, at,
                       g_strdup_printf("write '%s of NAME' without a number or another word before it", shown));
    uint32_t index = scenario_queue_named(loading, words[before + 2], at);
    if (index == UINT32_MAX)
        return false;
    const struct scenario_queue *queue = &loading->scenario->queues[index];
    *ret = (struct scenario_selector){.queue = index};
    if (part)
        return part_read(loading, queue, g_str_equal(word, "majority"), at, ret);
    ret->kind = role->kind;
    bool is_broker = loading->scenario->model == MODEL_BROKER;
    char *problem = role->kind == SELECT_PRIMARY ? NULL : some_read(queue, words, before, role, is_broker, &ret->count);
    return !problem || refused(loading, at, problem);
}

static bool is_role(const char *word)
{
    static const char *const others[] = {"follower", "replica", "master", "minority", "majority", NULL};
    return role_find(word) || g_strv_contains(others, word);
}

bool selector_is_keyword(const char *word)
{
    g_autofree char *lower = g_ascii_strdown(word, -1);
    return is_role(lower) || g_str_equal(lower, "all") || g_str_equal(lower, "random") || g_str_equal(word, PROGRAM);
}

/* `leader` or `2 random followers` without a queue, unless a node has this name. */
static bool is_bare_role(const struct scenario *scenario, char **words, guint count)
{
    return count > 0 && scenario->queue_count > 0 && scenario_node_find(scenario, words[count - 1]) == UINT32_MAX &&
           is_role(words[count - 1]);
}

/* With one queue, the role is that of this queue. One `follower` or `replica` is a random one. */
static bool bare_role_read(struct loading *loading, char **words, guint count, struct place at,
                           struct scenario_selector *ret)
{
    const char *word = words[count - 1];
    bool one = g_str_equal(word, "follower") || g_str_equal(word, "replica");
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    for (guint i = 0; i + 1 < count; i++)
        g_strv_builder_add(builder, words[i]);
    if (one && count == 1)
        g_strv_builder_add(builder, "random");
    g_autofree char *role = g_strconcat(g_str_equal(word, "master") ? "leader" : word, one ? "s" : "", NULL);
    g_strv_builder_add(builder, role);
    g_strv_builder_add(builder, "of");
    g_strv_builder_add(builder, loading->scenario->queues[0].name);
    g_auto(GStrv) whole = g_strv_builder_end(builder);
    if (loading->scenario->queue_count == 1)
        return replicas_read(loading, whole, at, ret);
    g_autofree char *text = g_strjoinv(" ", whole), *shown = problem_shown(text);
    return refused(loading, at, g_strdup_printf("there are several queues, so name one: write '%s'", shown));
}

/* ---- any selector ---- */

/* `Leader` is a role, unless a node has this name. */
static void single_word_fold(const struct scenario *scenario, char *word)
{
    g_autofree char *lower = g_ascii_strdown(word, -1);
    bool known = g_str_equal(lower, "all") || g_str_equal(lower, "random") || is_bare_role(scenario, &lower, 1);
    if (known && scenario_node_find(scenario, word) == UINT32_MAX)
        memcpy(word, lower, strlen(lower) + 1);
}

bool selector_read(struct loading *loading, const char *text, struct place at, struct scenario_selector *ret)
{
    g_auto(GStrv) words = selector_words(text);
    guint count = g_strv_length(words);
    g_autofree char *shown = problem_shown(text);
    *ret = (struct scenario_selector){.kind = SELECT_ALL_NODES};
    if (count == 1)
        single_word_fold(loading->scenario, words[0]);
    if (words_are(words, "all"))
        return true;
    if (words_are(words, "zone _"))
        return zone_read(loading, words[1], at, ret);
    if (words_are(words, "random") || words_are(words, "_ random"))
        return random_read(loading, words[1] ? words[0] : NULL, at, ret);
    bool client = count > 0 && (g_str_equal(words[0], "producer") || g_str_equal(words[0], "consumer"));
    if (client && (count == 2 || count == 3))
        return client_read(loading, words, at, ret);
    if (words_name_role(words))
        return refused(loading, at,
                       g_strdup("only kill, stop, pause and disconnect can target a role: write '" PROGRAM "'"));
    if (words_are(words, "dependency _"))
        return refused(loading, at, g_strdup("only kill, pause and slow-cpu can target a dependency"));
    if (words_are(words, "node of " PROGRAM) || words_are(words, "nodes of " PROGRAM)) {
        ret->kind = g_str_equal(words[0], "node") ? SELECT_PROGRAM_NODE : SELECT_PROGRAM_NODES;
        return loading->served || refused(loading, at, g_strdup(PROGRAM_ONLY_SERVED));
    }
    if (count >= 3 && g_str_equal(words[count - 2], "of"))
        return replicas_read(loading, words, at, ret);
    if (is_bare_role(loading->scenario, words, count))
        return bare_role_read(loading, words, count, at, ret);
    /* The real clients of `crashq serve` also consume, so they need no 'producer' before their name. */
    if (words_are(words, PROGRAM) && scenario_producer_find(loading->scenario, words[0]) != UINT32_MAX)
        return client_read(loading, (char *[]){(char[]){"producer"}, words[0], NULL}, at, ret);
    if (count == 1)
        return node_read(loading, words[0], at, ret);
    return refused(loading, at,
                   g_strdup_printf("unknown target '%s': write a node, a list of nodes, all, random, 2 random, "
                                   "leader of QUEUE, 2 random followers of QUEUE, replicas of QUEUE, zone NAME, "
                                   "producer NAME or consumer NAME 1",
                                   shown));
}

bool selector_bind(struct loading *loading, const struct tree_node *node, const char *name,
                   struct scenario_selector *ret)
{
    if (node->kind != TREE_LIST) {
        const char *text = bind_text(loading, node, name);
        return text && selector_read(loading, text, node->at, ret);
    }
    *ret = (struct scenario_selector){.kind = SELECT_NODES};
    bool fine = node->items->len > 0;
    if (!fine)
        problem_add(&loading->problems, node->at, "'%s' needs at least one node", name);
    for (guint i = 0; i < node->items->len; i++) {
        const struct tree_node *item = g_ptr_array_index(node->items, i);
        const char *text = bind_text(loading, item, name);
        g_autofree char *shown = problem_shown(text ? text : "");
        if (text && strchr(text, ' '))
            fine =
                refused(loading, item->at,
                        g_strdup_printf("a list can only contain names of nodes: write '%s' without brackets", shown));
        else
            fine = text && node_read(loading, text, item->at, ret) && fine;
    }
    return fine;
}

/* ---- links ---- */

const char *arrow_find(const char *text)
{
    bool quoted = false;
    for (; *text; text++) {
        if (*text == '"')
            quoted = !quoted;
        if (!quoted && (g_str_has_prefix(text, "<->") || g_str_has_prefix(text, "->")))
            return text;
    }
    return NULL;
}

static const char *link_wrong(const struct scenario *scenario, const struct scenario_selector *a,
                              const struct scenario_selector *b)
{
    bool clients = selector_is_client(a) && selector_is_client(b);
    bool nodes = !selector_is_client(a) && !selector_is_client(b);
    bool named = a->kind == SELECT_NODES && b->kind == SELECT_NODES;
    if (clients)
        return "a link connects two nodes, or a node and a client";
    if (a->zone != 0 || b->zone != 0)
        return a->zone == b->zone ? "both ends of this link are the same zone" : NULL;
    if (nodes && scenario->node_count == 1)
        return "a link between nodes needs two nodes, but the cluster has only one";
    return named && a->nodes == b->nodes ? "both ends of this link are the same node" : NULL;
}

/* An end is a selector, or a list of nodes such as [n1, n2]. */
static bool link_end_read(struct loading *loading, const char *text, struct place at, struct scenario_selector *ret)
{
    if (text[0] != '[' || !g_str_has_suffix(text, "]"))
        return selector_read(loading, text, at, ret);
    g_autofree char *inside = g_strndup(text + 1, strlen(text) - 2);
    g_auto(GStrv) names = g_strsplit(inside, ",", -1);
    struct tree_node *list = tree_collection(TREE_LIST, at);
    for (char **name = names; *name; name++)
        g_ptr_array_add(list->items, tree_text(g_strstrip(*name), at));
    bool fine = selector_bind(loading, list, "link", ret);
    tree_free(list);
    return fine;
}

static void link_read(struct loading *loading, const struct tree_node *node, struct scenario_fault *fault)
{
    if (node->kind == TREE_LIST) {
        problem_add(&loading->problems, node->at, "a list is not a link: write a <-> b, or a -> b for one direction");
        return;
    }
    const char *text = bind_text(loading, node, fault->kind->keys[0].name);
    if (!text)
        return;
    const char *arrow = arrow_find(text);
    if (!arrow) {
        g_autofree char *shown = problem_shown(text);
        problem_add(&loading->problems, node->at, "'%s' is not a link: write a <-> b, or a -> b for one direction",
                    shown);
        return;
    }
    fault->one_way = arrow[0] == '-';
    g_autofree char *one = g_strstrip(g_strndup(text, (size_t)(arrow - text)));
    g_autofree char *other = g_strstrip(g_strdup(arrow + (fault->one_way ? 2 : 3)));
    bool fine = link_end_read(loading, one, node->at, &fault->target);
    fine = link_end_read(loading, other, node->at, &fault->other) && fine;
    const char *wrong = fine ? link_wrong(loading->scenario, &fault->target, &fault->other) : NULL;
    if (wrong)
        problem_add(&loading->problems, node->at, "%s", wrong);
}

/* ---- partitions ---- */

static bool client_is_named(const struct scenario_fault *fault, const struct scenario_selector *client)
{
    for (uint32_t i = 0; i < fault->group_count; i++)
        for (uint32_t j = 0; j < fault->groups[i].count; j++) {
            const struct scenario_selector *other = &fault->groups[i].members[j];
            bool same = other->kind == client->kind && other->client == client->client;
            if (same && (other->member == client->member || other->member == 0 || client->member == 0))
                return true;
        }
    return false;
}

static bool nodes_are_named(const struct scenario_fault *fault, uint64_t nodes)
{
    for (uint32_t i = 0; i < fault->group_count; i++)
        for (uint32_t j = 0; j < fault->groups[i].count; j++)
            if (fault->groups[i].members[j].kind == SELECT_NODES && (fault->groups[i].members[j].nodes & nodes) != 0)
                return true;
    return false;
}

static void member_add(struct scenario_group *group, const struct scenario_selector *selector)
{
    for (uint32_t i = 0; i < group->count; i++)
        if (selector->kind == SELECT_NODES && group->members[i].kind == SELECT_NODES && selector->zone == 0 &&
            group->members[i].zone == 0) {
            group->members[i].nodes |= selector->nodes;
            return;
        }
    group->members = g_renew(struct scenario_selector, group->members, group->count + 1);
    group->members[group->count++] = *selector;
}

static void member_read(struct loading *loading, const struct tree_node *node, const struct scenario_fault *fault,
                        struct scenario_group *group)
{
    struct scenario_selector selector;
    const char *text = bind_text(loading, node, "partition");
    if (!text || !selector_read(loading, text, node->at, &selector))
        return;
    g_autofree char *shown = problem_shown(text);
    bool named = selector_is_client(&selector)
                     ? client_is_named(fault, &selector)
                     : selector.kind == SELECT_NODES && nodes_are_named(fault, selector.nodes);
    if (named)
        problem_add(&loading->problems, node->at, "'%s' is in two groups", shown);
    else if (selector_is_random(&selector))
        problem_add(&loading->problems, node->at,
                    "a group cannot be random: write names of nodes, or leader, followers or replicas of a queue");
    else
        member_add(group, &selector);
}

static void group_read(struct loading *loading, const struct tree_node *node, struct scenario_fault *fault)
{
    struct scenario_group group = {0};
    if (node->kind != TREE_LIST)
        member_read(loading, node, fault, &group);
    for (guint i = 0; node->kind == TREE_LIST && i < node->items->len && !problems_full(&loading->problems); i++)
        member_read(loading, g_ptr_array_index(node->items, i), fault, &group);
    if (node->kind == TREE_LIST && node->items->len == 0)
        problem_add(&loading->problems, node->at, "a group needs at least one node or client");
    fault->groups = g_renew(struct scenario_group, fault->groups, fault->group_count + 1);
    fault->groups[fault->group_count++] = group;
}

enum { SIDES_MAX = NODES_MAX };

static void groups_read(struct loading *loading, const struct tree_node *node, struct scenario_fault *fault)
{
    bool list = node->kind == TREE_LIST && node->items->len >= 2;
    if (!list || node->items->len > SIDES_MAX) {
        problem_add(&loading->problems, node->at, "a partition has 2 to %d groups, such as [[n1], [n2, n3]]",
                    SIDES_MAX);
        return;
    }
    for (guint i = 0; i < node->items->len && !problems_full(&loading->problems); i++)
        group_read(loading, g_ptr_array_index(node->items, i), fault);
}

/* ---- any fault ---- */

void selector_check(struct loading *loading, struct place at, const char *name, uint8_t targets,
                    const struct scenario_selector *selector)
{
    static const char *const names[] = {"nodes", "producers (producer P)", "consumers (consumer C)",
                                        "the '" PROGRAM "' of 'crashq serve'"};
    uint8_t selected = selector->program                   ? FAULT_PROGRAM | FAULT_PRODUCERS | FAULT_CONSUMERS
                       : selector->zone != 0               ? FAULT_NODES | FAULT_PRODUCERS | FAULT_CONSUMERS
                       : selector->kind == SELECT_PRODUCER ? FAULT_PRODUCERS
                       : selector->kind == SELECT_CONSUMER ? FAULT_CONSUMERS
                                                           : FAULT_NODES;
    if (targets & selected)
        return;
    if (selected == FAULT_PRODUCERS && targets == FAULT_PROGRAM &&
        g_str_equal(loading->scenario->producers[selector->client].name, PROGRAM)) {
        problem_add(&loading->problems, at, PROGRAM_ONLY_SERVED);
        return;
    }
    g_autoptr(GString) may = g_string_new(NULL);
    if (targets != FAULT_PROGRAM)
        targets &= (uint8_t)~FAULT_PROGRAM;
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++)
        if (targets >> i & 1)
            g_string_append_printf(may, "%s%s", may->len > 0 ? " and " : "", names[i]);
    problem_add(&loading->problems, at, "'%s' applies only to %s%s", name, may->str,
                g_str_equal(name, "power-off") ? "; for a client, use 'kill' or 'isolate'" : "");
}

static void target_check(struct loading *loading, const struct tree_node *node, const struct scenario_fault *fault)
{
    const char *action = fault->kind->keys[0].name;
    const struct scenario *scenario = loading->scenario;
    for (uint32_t i = 0; fault->kind->slows == FAULT_SPEEDS_ARRIVALS && i < scenario->producer_count; i++)
        if (scenario->producers[i].arrivals > ARRIVALS_PERIODIC && scenario->producers[i].stage == 0 &&
            fault_hits_group(scenario, fault, true, i))
            problem_add(&loading->problems, node->at, "'%s' needs a producer with 'rate' or 'every'", action);
    if (fault_crashes_producer(fault) && g_str_equal(scenario->producers[fault->target.client].name, PROGRAM))
        problem_add(&loading->problems, node->at, PROGRAM_ONLY_SERVED);
    if (!fault_hits_any_node(fault) && !fault_hits_any_client(scenario, fault))
        problem_add(&loading->problems, node->at, "zone %s contains nothing that '%s' applies to: choose another zone",
                    scenario->zones->names[fault->target.zone - 1], action);
    selector_check(loading, node->at, action, fault->kind->targets, &fault->target);
}

static void dependency_target_read(struct loading *loading, const char *name, struct place at,
                                   struct scenario_fault *fault)
{
    uint32_t index = dependency_named(loading, name, at);
    if (index == UINT32_MAX)
        return;
    fault->target = (struct scenario_selector){.kind = SELECT_DEPENDENCY, .client = index, .member = 1};
    fault->kind = fault->kind->of_dependency;
}

void fault_target_read(struct loading *loading, const struct tree_node *node, struct scenario_fault *fault)
{
    g_auto(GStrv) words = selector_words(node->kind == TREE_TEXT ? node->text : "");
    bool signals = (fault->kind->targets & FAULT_PROGRAM) != 0 && fault->kind->targets != FAULT_PROGRAM;
    if (words_name_role(words) && (signals || fault->kind->effects == FAULT_DISCONNECTS))
        program_role_read(loading, words, node->at, &fault->target);
    else if (words_are(words, "dependency _") && fault->kind->of_dependency != NULL)
        dependency_target_read(loading, words[1], node->at, fault);
    else if (fault->kind->impairs && (node->kind != TREE_TEXT || arrow_find(node->text) == NULL))
        fault->any_peer = selector_bind(loading, node, "of", &fault->target);
    else if (fault->kind->scope == FAULT_OF_LINK)
        link_read(loading, node, fault);
    else if (fault->kind->scope == FAULT_OF_GROUPS)
        groups_read(loading, node, fault);
    else if (selector_bind(loading, node, fault->kind->keys[0].name, &fault->target))
        target_check(loading, node, fault);
}
