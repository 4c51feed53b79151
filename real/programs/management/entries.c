/* Adds a user or a permission to the accounts of `crashq serve` from a JSON object (an entry). The entry comes from
 * exported RabbitMQ definitions, or from the body of a management API request. */
#include "real/programs/management/management.h"

enum { TAGS_MAX = 32 };

const struct tree_node *entry_at(const struct tree_node *root, const char *key, guint index)
{
    const struct tree_node *list = root != NULL ? tree_get(root, key) : NULL;
    return list != NULL && list->kind == TREE_LIST && index < list->items->len ? list->items->pdata[index] : NULL;
}

/* A list, or a text with commas. NULL: they are invalid. */
static char **tags_read(const struct tree_node *entry)
{
    g_autoptr(GString) text = g_string_new(text_of(entry, "tags", ""));
    const struct tree_node *item;
    for (guint i = 0; (item = entry_at(entry, "tags", i)) != NULL; i++) {
        if (item->kind != TREE_TEXT)
            return NULL;
        g_string_append_printf(text, ",%s", item->text);
    }
    g_auto(GStrv) words = g_strsplit_set(text->str, ", ", -1);
    g_autoptr(GStrvBuilder) tags = g_strv_builder_new();
    for (guint i = 0, count = 0; words[i] != NULL; i++) {
        if (*words[i] == '\0')
            continue;
        if (++count > TAGS_MAX || !accounts_name_is_valid(words[i]))
            return NULL;
        g_strv_builder_add(tags, words[i]);
    }
    return g_strv_builder_end(tags);
}

const char *entry_put_user(struct accounts *accounts, const char *name, const struct tree_node *entry)
{
    const char *password = text_of(entry, "password", NULL), *hashed = text_of(entry, "password_hash", NULL);
    g_auto(GStrv) tags = tags_read(entry);
    if (!accounts_name_is_valid(name))
        return "a user needs a 'name' of 1 to 255 bytes of UTF-8";
    if (tags == NULL)
        return "'tags' must be at most 32 words";
    const struct user *old = accounts_user(accounts, name);
    struct password_hash hash = old != NULL ? old->hash : (struct password_hash){.algorithm = G_CHECKSUM_SHA256};
    const char *flaw = NULL;
    if (password != NULL)
        hash = password_hash_of(password);
    else if (hashed != NULL)
        flaw = password_hash_read(hashed, text_of(entry, "hashing_algorithm", "rabbit_password_hashing_sha256"), &hash);
    if (flaw == NULL && accounts_put_user(accounts, name, &hash, (const char *const *)tags) == NULL)
        return "crashq has no room for more users";
    return flaw;
}

const char *entry_put_permission(struct accounts *accounts, struct user *user, const char *host,
                                 const struct tree_node *entry)
{
    const char *patterns[RIGHTS];
    for (enum right right = 0; right < RIGHTS; right++) {
        patterns[right] = text_of(entry, right_names[right], NULL);
        if (patterns[right] == NULL)
            return "a permission needs 'configure', 'write' and 'read'";
    }
    return accounts_permit(accounts, user, host, patterns);
}
