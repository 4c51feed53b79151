/* Loads the AMQP headers of messages and the arguments of bindings from a scenario. It also tests whether they match,
 * so that routes.c can route messages through a headers exchange. */
#include <string.h>

#include "sim/scenario/loading.h"
#include "sim/scenario/yaml/value.h"

static void match_read(struct loading *loading, const struct tree_node *node, struct scenario_headers *headers)
{
    const char *text = bind_text(loading, node, "x-match");
    uint8_t match = 0;
    char *problem = text ? value_word(text, "all|any|all-with-x|any-with-x", &match) : NULL;
    if (problem)
        problem_take(&loading->problems, node->at, problem);
    headers->any = match % 2 == 1;
    headers->with_x = match >= 2;
}

void headers_read(struct loading *loading, const struct tree_node *node, bool of_binding, struct scenario_headers *ret)
{
    const char *key = of_binding ? "arguments" : "headers";
    if (!node || !bind_is_map(loading, node, key))
        return;
    if (node->items->len / 2 > SCENARIO_HEADERS_MAX) {
        problem_add(&loading->problems, node->at, "'%s' can have at most %d entries", key, SCENARIO_HEADERS_MAX);
        return;
    }
    ret->list = g_new(struct scenario_header, node->items->len / 2);
    for (guint i = 0; i < node->items->len; i += 2) {
        const struct tree_node *name = node->items->pdata[i], *value = node->items->pdata[i + 1];
        if (of_binding && g_str_equal(name->text, "x-match")) {
            match_read(loading, value, ret);
            continue;
        }
        bool any = of_binding && g_strcmp0(value->text, "null") == 0; /* stored scenarios have it in quotes */
        const char *text = any ? NULL : bind_text(loading, value, name->text);
        ret->list[ret->count++] = (struct scenario_header){g_strdup(name->text), g_strdup(text)};
    }
}

void headers_clear(struct scenario_headers *headers)
{
    for (uint32_t i = 0; i < headers->count; i++) {
        g_free(headers->list[i].name);
        g_free(headers->list[i].value);
    }
    g_free(headers->list);
}

static bool headers_have(const struct scenario_headers *headers, const struct scenario_header *wanted)
{
    for (uint32_t i = 0; i < headers->count; i++)
        if (g_str_equal(headers->list[i].name, wanted->name))
            return !wanted->value || g_strcmp0(headers->list[i].value, wanted->value) == 0;
    return false;
}

bool headers_satisfy(const struct scenario_headers *of_message, const struct scenario_headers *of_binding)
{
    for (uint32_t i = 0; i < of_binding->count; i++) {
        const struct scenario_header *wanted = &of_binding->list[i];
        bool counts = of_binding->with_x || !g_str_has_prefix(wanted->name, "x-");
        if (counts && headers_have(of_message, wanted) == of_binding->any)
            return of_binding->any;
    }
    return !of_binding->any;
}
