/* Imports the files of a RabbitMQ or LavinMQ broker when `crashq serve` starts, and adds their queues, exchanges and
 * bindings (the definitions) to the scenario. */
#include "real/programs/serve/serve.h"

#include "sim/scenario/yaml/text_file.h"

bool definitions_are_in(const char *path)
{
    gsize length;
    g_autofree char *text = g_file_test(path, G_FILE_TEST_IS_REGULAR) ? text_file_read(path, &length, NULL) : NULL;
    return text != NULL && file_kind_of(&(struct import_file){path, text, length}) == FILE_OF_BROKER;
}

struct definitions *definitions_open(GPtrArray *paths, int *ret_status)
{
    struct import_input *input = import_input_open(&(struct input_options){.files = paths}, NULL, ret_status);
    if (input == NULL)
        return NULL;
    g_autoptr(GPtrArray) problems = NULL;
    struct definitions *definitions = g_new(struct definitions, 1);
    *definitions = (struct definitions){.input = input, .gathered = import_gather(&input->request, &problems)};
    definitions->root = definitions->gathered != NULL ? definitions->gathered->definitions : NULL;
    if (definitions->root != NULL)
        return definitions;
    if (definitions->gathered == NULL)
        cli_problems_print(problems);
    else
        cli_say(stderr,
                "crashq: %s describes %s, but a program can reach the simulated cluster only with AMQP 0-9-1. Try: "
                "crashq audit FILE\n",
                input->request.files->name, definitions->gathered->broker == BROKER_NATS ? "NATS" : "Kafka");
    definitions_close(definitions);
    *ret_status = EXIT_USAGE;
    return NULL;
}

void definitions_close(struct definitions *definitions)
{
    imported_free(definitions->gathered);
    import_input_close(definitions->input);
    g_free(definitions);
}

static void tree_fill(struct tree_node *own, const struct tree_node *imported)
{
    for (guint i = 0; own->kind == TREE_LIST && imported->kind == TREE_LIST && i < imported->items->len; i++)
        g_ptr_array_add(own->items, tree_copy(imported->items->pdata[i]));
    for (guint i = 0; own->kind == TREE_MAP && imported->kind == TREE_MAP && i < imported->items->len; i += 2) {
        const char *key = ((const struct tree_node *)imported->items->pdata[i])->text;
        struct tree_node *value = tree_get(own, key);
        if (value == NULL || tree_null(value))
            tree_put(own, key, tree_copy(imported->items->pdata[i + 1]));
        else
            tree_fill(value, imported->items->pdata[i + 1]);
    }
}

/* The profile and the number of nodes decide how policies apply. */
bool definitions_merge(const struct definitions *definitions, struct tree_node *scenario, const char *const *hosts,
                       bool quiet)
{
    const char *profile = text_of(scenario, "profile", NULL),
               *nodes = text_of(tree_get(scenario, "cluster"), "nodes", NULL);
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free), problems = NULL;
    if (profile != NULL)
        g_ptr_array_add(sets, g_strconcat("profile=", profile, NULL));
    if (nodes != NULL)
        g_ptr_array_add(sets, g_strconcat("cluster.nodes=", nodes, NULL));
    g_ptr_array_add(sets, NULL);
    struct import_request request = definitions->input->request;
    request.sets = (const char *const *)sets->pdata;
    request.hosts = hosts;
    struct imported *imported = import_convert(&request, &problems);
    if (imported == NULL || !quiet)
        cli_problems_print(imported != NULL ? imported->notes : problems);
    if (imported == NULL)
        return false;
    tree_remove(imported->tree, "name");
    tree_fill(scenario, imported->tree);
    imported_free(imported);
    return true;
}
