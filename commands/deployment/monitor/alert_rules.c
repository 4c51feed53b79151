/* Loads the user's Prometheus rules for `crashq alerts` and `audit`, from rule files and PrometheusRule resources. An
 * obstacle is a reason why crashq cannot test a rule.
 *
 * A rule that reads a series which crashq lacks would look silent, or with absent() would fire. So each rule whose
 * result says nothing about a real cluster has an obstacle. */
#include "commands/deployment/monitor/monitor.h"

#include <string.h>

#include "commands/deployment/monitor/metric.h"
#include "models/base/digest.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum { CHAIN_MAX = 8 }; /* rules that read each other's series */

static void rule_free(void *element)
{
    struct alert_rule *rule = element;
    g_free(rule->file);
    g_free(rule->name);
    g_free(rule->expression);
    g_ptr_array_unref(rule->labels);
    promql_clear(&rule->reads);
    g_free(rule->obstacle);
    g_free(rule);
}

GPtrArray *alert_rules_new(void)
{
    return g_ptr_array_new_with_free_func(rule_free);
}

/* ---- reading ---- */

/* NULL: it is missing, or of another kind. */
static const struct tree_node *member(const struct tree_node *map, const char *key, enum tree_kind kind)
{
    const struct tree_node *value = map != NULL && map->kind == TREE_MAP ? tree_get(map, key) : NULL;
    return value != NULL && value->kind == kind && !tree_null(value) ? value : NULL;
}

/* NULL: it is missing or empty, or a problem was added. */
static const struct tree_node *optional(const struct tree_node *map, const char *key, enum tree_kind kind,
                                        struct problems *problems)
{
    static const char *const kinds[] = {[TREE_TEXT] = "a text", [TREE_LIST] = "a list", [TREE_MAP] = "a mapping"};
    const struct tree_node *value = tree_get(map, key);
    if (value != NULL && value->kind != kind && !tree_null(value))
        problem_add(problems, value->at, "'%s' must be %s", key, kinds[kind]);
    return member(map, key, kind);
}

static int64_t duration_read(const struct tree_node *map, const char *key, struct problems *problems)
{
    const struct tree_node *value = optional(map, key, TREE_TEXT, problems);
    int64_t length_ns = 0;
    if (value != NULL && !promql_duration(value->text, &length_ns))
        problem_add(problems, value->at, "'%s' must be a time, such as 30s or 1h30m", key);
    return length_ns;
}

static void labels_read(GPtrArray *labels, const struct tree_node *map, const struct tree_node *replacing)
{
    for (guint i = 0; map != NULL && i < map->items->len; i += 2) {
        const struct tree_node *name = map->items->pdata[i], *value = map->items->pdata[i + 1];
        if (value->kind != TREE_TEXT || (replacing != NULL && tree_get(replacing, name->text) != NULL))
            continue;
        g_ptr_array_add(labels, g_utf8_make_valid(name->text, -1));
        g_ptr_array_add(labels, g_utf8_make_valid(value->text, -1));
    }
}

/* A misspelt `for` would make a rule fire sooner than in Prometheus, which refuses the file. */
static void keys_check(const struct tree_node *entry, struct problems *problems)
{
    static const char *const known[] = {"alert",           "record", "expr",        "for",
                                        "keep_firing_for", "labels", "annotations", NULL};
    for (guint i = 0; i < entry->items->len; i += 2) {
        const struct tree_node *key = entry->items->pdata[i];
        g_autofree char *shown = problem_shown(key->text);
        if (!g_strv_contains(known, key->text))
            problem_add(problems, key->at, "a rule has no key '%s': use alert or record, expr, for and labels", shown);
    }
}

static void rule_read(GPtrArray *rules, const struct tree_node *group, const struct tree_node *entry,
                      struct problems *problems)
{
    const struct tree_node *alert = member(entry, "alert", TREE_TEXT), *record = member(entry, "record", TREE_TEXT);
    const struct tree_node *expression = member(entry, "expr", TREE_TEXT);
    if ((alert == NULL) == (record == NULL) || expression == NULL) {
        problem_add(problems, entry->at, "a rule needs 'expr', and either 'alert' or 'record'");
        return;
    }
    keys_check(entry, problems);
    struct alert_rule *rule = g_new(struct alert_rule, 1);
    *rule = (struct alert_rule){.file = g_strdup(problems->file),
                                .line = entry->at.line,
                                .name = g_utf8_make_valid(alert != NULL ? alert->text : record->text, -1),
                                .expression = g_utf8_make_valid(expression->text, -1),
                                .records = record != NULL,
                                .labels = g_ptr_array_new_with_free_func(g_free),
                                .for_ns = duration_read(entry, "for", problems),
                                .keep_ns = duration_read(entry, "keep_firing_for", problems),
                                .every_ns = duration_read(group, "interval", problems)};
    const struct tree_node *labels = optional(entry, "labels", TREE_MAP, problems);
    labels_read(rule->labels, member(group, "labels", TREE_MAP), labels);
    labels_read(rule->labels, labels, NULL);
    rule->reads = promql_scan(rule->expression);
    rule->lookback_ns = rule->reads.lookback_ns;
    g_ptr_array_add(rules, rule);
}

static void groups_read(GPtrArray *rules, const struct tree_node *holder, struct problems *problems)
{
    const struct tree_node *groups = holder != NULL ? optional(holder, "groups", TREE_LIST, problems) : NULL;
    for (guint i = 0; groups != NULL && i < groups->items->len; i++) {
        const struct tree_node *group = groups->items->pdata[i];
        if (group->kind != TREE_MAP || tree_get(group, "rules") == NULL) {
            problem_add(problems, group->at, "a group needs 'name' and 'rules'");
            continue;
        }
        const struct tree_node *entries = optional(group, "rules", TREE_LIST, problems);
        for (guint at = 0; entries != NULL && at < entries->items->len; at++)
            rule_read(rules, group, entries->items->pdata[at], problems);
    }
}

static void resource_read(GPtrArray *rules, const struct tree_node *resource, struct problems *problems)
{
    const struct tree_node *kind = member(resource, "kind", TREE_TEXT);
    if (kind == NULL && resource->kind == TREE_MAP && tree_get(resource, "spec") == NULL)
        groups_read(rules, resource, problems);
    else if (kind == NULL || g_str_equal(kind->text, "PrometheusRule")) /* the items of a list can lack their kind */
        groups_read(rules, member(resource, "spec", TREE_MAP), problems);
}

void alert_rules_read(GPtrArray *rules, const char *text, struct problems *problems)
{
    g_autoptr(GPtrArray) documents = g_ptr_array_new_with_free_func((GDestroyNotify)tree_free);
    guint before = rules->len;
    tree_read_documents(text, documents, problems);
    for (guint i = 0; i < documents->len; i++) {
        const struct tree_node *items = member(documents->pdata[i], "items", TREE_LIST);
        for (guint at = 0; items != NULL && at < items->items->len; at++)
            resource_read(rules, items->items->pdata[at], problems);
        resource_read(rules, documents->pdata[i], problems);
    }
    if (rules->len == before && !problems_any(problems))
        problem_add(problems, (struct place){0},
                    "the file has no usable rules: it needs 'groups', or a resource of the kind PrometheusRule");
}

GPtrArray *alert_rules_load(const char *const *files)
{
    g_autoptr(GPtrArray) rules = alert_rules_new();
    for (; *files != NULL; files++) {
        g_autoptr(GError) error = NULL;
        g_autofree char *text = text_file_read(*files, NULL, &error);
        if (text == NULL) {
            cli_say(stderr, "crashq: %s: %s\n", *files, error->message);
            return NULL;
        }
        struct problems problems;
        problems_init(&problems, *files);
        alert_rules_read(rules, text, &problems);
        g_autoptr(GPtrArray) list = problems_list(&problems);
        problems_clear(&problems);
        cli_problems_print(list);
        if (list->len > 0)
            return NULL;
    }
    alert_rules_link(rules);
    return g_steal_pointer(&rules);
}

/* ---- obstacles ---- */

static const struct promql_selector *selector_at(const struct alert_rule *rule, guint index)
{
    return &g_array_index(rule->reads.selectors, struct promql_selector, index);
}

void alert_rule_obstruct(struct alert_rule *rule, char *obstacle)
{
    if (rule->obstacle == NULL)
        rule->obstacle = obstacle;
    else
        g_free(obstacle);
}

bool alert_rules_record(const GPtrArray *rules, const char *name)
{
    for (guint i = 0; i < rules->len; i++) {
        const struct alert_rule *rule = rules->pdata[i];
        if (rule->records && g_str_equal(rule->name, name))
            return true;
    }
    return false;
}

static bool rule_reads(const struct alert_rule *rule, const struct alert_rule *source)
{
    for (guint i = 0; source->records && i < rule->reads.selectors->len; i++)
        if (g_str_equal(selector_at(rule, i)->name, source->name))
            return true;
    return false;
}

/* Passes obstacles and lookbacks on by one step. False: nothing has changed. */
static bool rules_step(GPtrArray *rules, bool last)
{
    bool changed = false;
    for (guint i = 0; i < rules->len; i++) {
        struct alert_rule *rule = rules->pdata[i];
        for (guint from = 0; rule->obstacle == NULL && from < rules->len; from++) {
            const struct alert_rule *source = rules->pdata[from];
            if (!rule_reads(rule, source))
                continue;
            int64_t lookback_ns = MIN(rule->reads.lookback_ns + source->lookback_ns, PROMQL_NS_MAX);
            bool grows = lookback_ns > rule->lookback_ns;
            rule->lookback_ns = grows && last ? PROMQL_NS_MAX : MAX(rule->lookback_ns, lookback_ns);
            if (source->obstacle != NULL)
                rule->obstacle = g_strdup_printf("it reads %s, and %s", source->name, source->obstacle);
            changed |= grows || source->obstacle != NULL;
        }
    }
    return changed;
}

/* Rules can read each other in a circle, which looks back without an end. */
void alert_rules_spread(GPtrArray *rules)
{
    for (guint step = 0; rules_step(rules, step >= CHAIN_MAX); step++)
        ;
}

void alert_rules_link(GPtrArray *rules)
{
    for (guint i = 0; i < rules->len; i++) {
        struct alert_rule *rule = rules->pdata[i];
        for (guint at = 0; at < rule->reads.selectors->len; at++) {
            const char *name = selector_at(rule, at)->name;
            if (*name == '\0')
                alert_rule_obstruct(rule, g_strdup("one of its selectors names no metric"));
            else if (g_str_has_prefix(name, "ALERTS") && !alert_rules_record(rules, name))
                alert_rule_obstruct(rule, g_strdup("it depends on other alerts"));
            else if (!metric_exists(name) && !alert_rules_record(rules, name))
                alert_rule_obstruct(rule, g_strdup_printf("crashq has no series %s", name));
        }
        if (rule->reads.reads_calendar)
            alert_rule_obstruct(rule, g_strdup("it depends on the date or the time of day"));
    }
    alert_rules_spread(rules);
}

/* ---- queues ---- */

enum selection { SELECTS_ANY, SELECTS_THIS, SELECTS_OTHERS };

static enum selection selection_of(const struct promql_selector *selector, const char *host, const char *queue)
{
    enum selection selection = SELECTS_ANY;
    for (guint i = 0; i < selector->matchers->len; i++) {
        const struct promql_matcher *matcher = &g_array_index(selector->matchers, struct promql_matcher, i);
        const char *value = g_str_equal(matcher->label, "queue")   ? queue
                            : g_str_equal(matcher->label, "vhost") ? host
                                                                   : NULL;
        if (value != NULL && !promql_matches(matcher, value))
            return SELECTS_OTHERS;
        selection = value != NULL ? SELECTS_THIS : selection;
    }
    return selection;
}

bool alert_rule_covers(const struct alert_rule *rule, const char *host, const char *queue)
{
    unsigned found = 0;
    for (guint i = 0; i < rule->reads.selectors->len; i++)
        found |= 1u << selection_of(selector_at(rule, i), host, queue);
    return (found >> SELECTS_THIS & 1) != 0 || (found >> SELECTS_OTHERS & 1) == 0;
}

guint64 alert_rules_queue_mark(const GPtrArray *rules, const char *host, const char *queue)
{
    g_autoptr(GString) selections = g_string_new(NULL);
    for (guint i = 0; i < rules->len; i++) {
        const struct alert_rule *rule = rules->pdata[i];
        for (guint at = 0; rule->obstacle == NULL && at < rule->reads.selectors->len; at++)
            g_string_append_printf(selections, "%u", selection_of(selector_at(rule, at), host, queue));
    }
    return digest_bytes(selections->str, selections->len, 0).low;
}
