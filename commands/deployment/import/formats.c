/* Detects the format of an input file of `crashq import`, or explains why the file is refused. Each supported format
 * has a row here, and a file read_NAME.c. The formats that crashq only knows by name have a row in
 * unsupported_formats.c. */
#include "commands/deployment/import/import.h"

#include "commands/deployment/import/document.h"
#include "commands/deployment/import/internal.h"
#include "sim/scenario/keys/keys.h"

/* clang-format off */
const struct import_format *const import_formats[] = {
    &format_lavinmq,
    &format_definitions,
    &format_operator,
    &format_strimzi,
    &format_api_queues,
    &format_nats,
    &format_kafka_describe,
    &format_nats_conf,
    &format_compose,
    &format_spring,
    &format_helm,
    &format_rabbitmq_conf,
    &format_kafka_properties,
    NULL,
};
/* clang-format on */

static bool has_only_scenario_keys(const struct tree_node *root)
{
    for (guint i = 0; i < root->items->len; i += 2)
        if (key_find(IN_SCENARIO, ((const struct tree_node *)root->items->pdata[i])->text) == NULL)
            return false;
    return root->items->len > 0;
}

/* Definitions have their queues and exchanges in lists, and a scenario has them in mappings. */
static bool is_scenario(const struct document *document)
{
    const struct tree_node *root = document_root(document);
    if (root == NULL)
        return document->roots->len == 0 && document_matches(document, "^(producers|faults|duration):");
    if (root->kind != TREE_MAP)
        return false;
    if (tree_get(root, "producers") != NULL || map_at(root, "queues") != NULL)
        return true;
    return has_only_scenario_keys(root) && list_at(root, "queues") == NULL && list_at(root, "exchanges") == NULL &&
           !has_any(item_at(list_at(root, "bindings"), 0), "source") && list_at(root, "consumers") == NULL &&
           list_at(root, "dependencies") == NULL;
}

const struct import_format *format_find(const struct document *document, unsigned *ret_brokers)
{
    for (const struct import_format *const *format = import_formats; *format != NULL; format++)
        if ((*ret_brokers = (*format)->recognize(document)) != 0)
            return *format;
    return NULL;
}

static bool is_damaged(const struct document *document)
{
    for (const struct import_format *const *format = import_formats; *format != NULL; format++)
        if (problems_any(&document->problems) && (*format)->signs != NULL &&
            document_matches(document, (*format)->signs))
            return true;
    return false;
}

static char *titles_new(void)
{
    GString *titles = g_string_new(NULL);
    for (const struct import_format *const *format = import_formats; *format != NULL; format++)
        g_string_append_printf(titles, "%s%s", titles->len > 0 ? "; " : "", (*format)->title);
    return g_string_free(titles, FALSE);
}

void format_refuse(const struct document *document, struct problems *problems)
{
    struct place first = document_place(document, 1);
    bool damaged = is_damaged(document);
    const struct refusal *refusal = refusal_find(document, damaged);
    g_autofree char *titles = titles_new();
    if (is_scenario(document))
        problem_add(problems, first, "this is a scenario, not a broker file: give it alone to 'crashq audit'");
    else if (refusal != NULL)
        problem_add(problems, first, "this is %s, which crashq does not read: %s", refusal->title, refusal->remedy);
    else if (damaged || (problems_any(&document->problems) && document->is_json))
        document_problems_copy(document, problems);
    else
        problem_add(problems, first,
                    "the file has no definitions of a broker: export them with 'rabbitmqctl export_definitions FILE'. "
                    "crashq reads %s",
                    titles);
}

enum file_kind file_kind_of(const struct import_file *file)
{
    struct document *document = document_new(file, 0);
    unsigned brokers;
    enum file_kind kind = FILE_OTHER;
    if (is_scenario(document))
        kind = FILE_OTHER;
    else if (format_find(document, &brokers) != NULL || is_damaged(document) || refusal_find(document, false) != NULL)
        kind = FILE_OF_BROKER;
    else if (document_matches(document, "\\A\\s*(\\[|[{]\\s*\")") || g_str_has_suffix(file->name, ".json"))
        kind = FILE_OTHER_JSON;
    document_free(document);
    return kind;
}
