/* Finds the Kubernetes resources in an input file of `crashq import`, also in the lists that `kubectl get` prints. It
 * passes the resources of one cluster to their readers in read_operator.c and read_strimzi.c. */
#include <string.h>

#include "commands/deployment/import/internal.h"

static void resources_collect(GPtrArray *resources, const struct tree_node *node)
{
    const struct tree_node *items = node->kind == TREE_LIST ? node : list_at(node, "items");
    if (items == NULL)
        g_ptr_array_add(resources, (void *)node);
    for (guint i = 0; item_at(items, i) != NULL; i++)
        resources_collect(resources, item_at(items, i));
}

static GPtrArray *resources_of(const struct document *document)
{
    GPtrArray *resources = g_ptr_array_new();
    for (guint i = 0; i < document->roots->len; i++)
        resources_collect(resources, document->roots->pdata[i]);
    return resources;
}

static bool is_of_group(const struct tree_node *resource, const struct resource_table *table)
{
    const char *api = text_at(resource, "apiVersion", "");
    return g_str_has_prefix(api, table->group) && api[strlen(table->group)] == '/';
}

static const struct resource_row *row_of(const struct tree_node *resource, const struct resource_table *table)
{
    for (const struct resource_row *row = table->rows; is_of_group(resource, table) && row->kind != NULL; row++)
        if (g_str_equal(row->kind, text_at(resource, "kind", "")))
            return row;
    return NULL;
}

bool resources_any(const struct document *document, const struct resource_table *table)
{
    g_autoptr(GPtrArray) resources = resources_of(document);
    for (guint i = 0; i < resources->len; i++) {
        const struct resource_row *row = row_of(resources->pdata[i], table);
        if (row != NULL && row->read != NULL)
            return true;
    }
    return false;
}

/* A name that is missing on either side matches. */
static bool name_matches(struct tree_node *chosen, const char *key, const char *name)
{
    return name == NULL || g_str_equal(text_at(chosen, key, name), name);
}

static bool cluster_accepts(struct import *import, const struct tree_node *resource, const struct resource_table *table)
{
    const char *space = text_at(resource, "metadata.namespace", NULL);
    const char *name = g_str_equal(text_at(resource, "kind", ""), table->cluster_kind)
                           ? text_at(resource, "metadata.name", NULL)
                           : table->cluster_of(resource, &space);
    struct tree_node *chosen = collection_in(import->deployment, "cluster", TREE_MAP);
    if (!name_matches(chosen, "name", name) || !name_matches(chosen, "namespace", space)) {
        g_autofree char *other = g_strconcat(space != NULL ? space : "", space != NULL ? "/" : "", name, NULL);
        notes_add(import->gaps, resource->at, "a scenario has one cluster, so the resources of others are left out",
                  "cluster", other, NULL);
        return false;
    }
    if (name != NULL)
        put_text(chosen, "name", name);
    if (space != NULL)
        put_text(chosen, "namespace", space);
    return true;
}

/* `kubectl get` shows whether the operator has applied the resource. */
static bool is_refused_by_operator(const struct tree_node *resource)
{
    const struct tree_node *condition;
    for (guint i = 0; (condition = item_at(list_at(resource, "status.conditions"), i)) != NULL; i++)
        if (g_str_equal(text_at(condition, "type", ""), "Ready"))
            return g_str_equal(text_at(condition, "status", ""), "False");
    return false;
}

void resources_read(struct import *import, const struct document *document, const struct resource_table *table)
{
    g_autoptr(GPtrArray) resources = resources_of(document);
    for (guint i = 0; i < resources->len; i++) {
        const struct tree_node *resource = resources->pdata[i];
        const struct resource_row *row = row_of(resource, table);
        const char *kind = text_at(resource, "kind", "?"), *name = text_at(resource, "metadata.name", "?");
        if (row == NULL && is_of_group(resource, table)) {
            notes_add(import->gaps, resource->at, "not simulated", "resource", name, kind);
        } else if (row == NULL || row->read == NULL) {
            notes_add(import->notes, resource->at, "not imported", "kind", kind, NULL);
        } else if (cluster_accepts(import, resource, table)) {
            row->read(import, resource);
            keys_note(import, keys_of_resource, "field", resource);
            keys_note(import, table->keys, "field", map_at(resource, "spec"));
            if (is_refused_by_operator(resource))
                notes_add(import->gaps, resource->at,
                          "the operator reports that it is not ready, so the broker may differ", "resource", name,
                          NULL);
        }
    }
}
