/* Keeps the virtual hosts, queues, exchanges and bindings of the AMQP server of `crashq serve`. It maps their names
 * to the numbers that the simulated nodes use. */
#include "real/programs/amqp/directory.h"

#include <stdlib.h>
#include <string.h>

#include "real/programs/amqp/limits.h"

#define ENTRY_BYTES 512U /* an estimate for an exchange or a binding, without its words */

static guint binding_hash(const void *key)
{
    const struct named_binding *binding = key;
    guint hash = binding->from->target.number * 10007 + binding->to->number;
    for (guint i = 0; i < binding->words->len; i++)
        hash = hash * 1000003 + g_array_index(binding->words, uint32_t, i);
    return hash;
}

static gboolean binding_equal(const void *one, const void *other)
{
    const struct named_binding *a = one, *b = other;
    return a->from == b->from && a->to == b->to && a->words->len == b->words->len &&
           (a->words->len == 0 || memcmp(a->words->data, b->words->data, a->words->len * sizeof(uint32_t)) == 0);
}

static void binding_free(void *entry)
{
    struct named_binding *binding = entry;
    g_free(binding->key);
    g_array_unref(binding->words);
    g_hash_table_unref(binding->variants);
    g_free(binding);
}

static void queue_free(void *entry)
{
    struct named_queue *queue = entry;
    g_free(queue->target.name);
    g_free((char *)queue->wish.name);
    g_free(queue->dead_exchange);
    g_free(queue->dead_key);
    g_bytes_unref(queue->arguments);
    g_free(queue);
}

static void exchange_free(void *entry)
{
    struct named_exchange *exchange = entry;
    g_free(exchange->target.name);
    g_free(exchange->alternate);
    g_free(exchange);
}

static void host_clear(void *entry)
{
    struct virtual_host *host = entry;
    g_hash_table_unref(host->queues);
    g_hash_table_unref(host->exchanges);
    g_free(host->name);
}

void virtual_host_release(struct virtual_host *host)
{
    g_rc_box_release_full(host, host_clear);
}

static void host_drop(void *host)
{
    virtual_host_release(host);
}

void directory_init(struct directory *directory, const struct gateway_hooks *hooks, void *host, amqp_pool_t *pool)
{
    *directory = (struct directory){
        .hooks = hooks,
        .host = host,
        .pool = pool,
        .hosts = g_ptr_array_new_with_free_func(host_drop),
        .numbered = g_ptr_array_new(),
        .bindings = g_hash_table_new_full(binding_hash, binding_equal, binding_free, NULL),
    };
    words_init(&directory->words);
}

void directory_clear(struct directory *directory)
{
    g_hash_table_unref(directory->bindings);
    g_ptr_array_unref(directory->hosts);
    g_strfreev(directory->first_hosts);
    g_ptr_array_unref(directory->numbered);
    words_clear(&directory->words);
}

struct virtual_host *directory_host(const struct directory *directory, const char *name)
{
    for (guint i = 0; i < directory->hosts->len; i++)
        if (g_str_equal(((struct virtual_host *)directory->hosts->pdata[i])->name, name))
            return directory->hosts->pdata[i];
    return NULL;
}

struct virtual_host *directory_place(const struct directory *directory, const char *label, const char **ret_name)
{
    char **hosts = directory->first_hosts;
    const char *host = hosts[0];
    CHECK(host != NULL);
    *ret_name = label;
    for (char **each = hosts; hosts[1] != NULL && *each != NULL; each++) {
        size_t length = strlen(*each);
        if (g_str_has_prefix(label, *each) && label[length] == ':' && label[length + 1] != '\0' &&
            label + length >= *ret_name) {
            host = *each;
            *ret_name = label + length + 1;
        }
    }
    return directory_host(directory, host);
}

struct named_queue *directory_queue(const struct virtual_host *host, const char *name)
{
    return g_hash_table_lookup(host->queues, name);
}

struct named_queue *directory_queue_at(const struct directory *directory, uint32_t number)
{
    return number < directory->numbered->len ? directory->numbered->pdata[number] : NULL;
}

struct named_exchange *directory_exchange(const struct virtual_host *host, const char *name)
{
    return g_hash_table_lookup(host->exchanges, name);
}

static bool has_room(const struct directory *directory)
{
    return directory->bytes + directory->words.bytes < DEFINITION_BYTES_MAX &&
           directory->words.next < EXCHANGES_MAX / 2;
}

static bool declare(const struct directory *directory, struct declaration declaration)
{
    return directory->hooks->declare(directory->host, &declaration);
}

/* ---- bindings ---- */

int directory_match(const amqp_table_t *arguments)
{
    static const char *const names[] = {"all", "any", "all-with-x", "any-with-x"};
    const amqp_field_value_t *match = field_named(arguments, "x-match");
    for (int i = 0; i < (int)G_N_ELEMENTS(names); i++)
        if (match == NULL || field_spells(match, names[i]))
            return i;
    return -1;
}

/* Returns the binding without its lists, and the digest of its arguments in the pool. The caller owns `words`. */
static struct named_binding binding_spell(struct directory *directory, struct named_exchange *from, struct target *to,
                                          amqp_bytes_t key, const amqp_table_t *arguments, bool keeps,
                                          const char **ret_variant)
{
    struct named_binding binding = {.from = from, .to = to, .words = g_array_new(FALSE, FALSE, sizeof(uint32_t))};
    amqp_table_t sorted = *arguments;
    field_remove(directory->pool, &sorted, "x-match");
    qsort(sorted.entries, (size_t)sorted.num_entries, sizeof *sorted.entries, amqp_table_entry_cmp);
    words_add_key(&directory->words, binding.words, key, keeps);
    if (from->type == EXCHANGE_HEADERS) {
        words_add(binding.words, WORD_MATCH + (uint32_t)directory_match(arguments));
        for (int i = 0; i < sorted.num_entries; i++)
            words_add_header(&directory->words, directory->pool, binding.words, &sorted.entries[i], keeps);
    }
    if (field_named(arguments, "x-match") != NULL)
        field_put(directory->pool, &sorted, "x-match", *field_named(arguments, "x-match"));
    amqp_bytes_t bytes =
        codec_value_bytes(directory->pool, &(amqp_field_value_t){AMQP_FIELD_KIND_TABLE, {.table = sorted}});
    g_autofree char *digest = g_compute_checksum_for_data(G_CHECKSUM_SHA256, bytes.bytes, bytes.len);
    *ret_variant = codec_text(directory->pool, amqp_cstring_bytes(digest));
    return binding;
}

static uint64_t variant_bytes(GBytes *arguments)
{
    return ENTRY_BYTES + g_bytes_get_size(arguments);
}

static bool binding_declare(const struct directory *directory, const struct named_binding *binding, bool deletes)
{
    const struct target *to = binding->to;
    struct address address = {.exchange = binding->from->target.number,
                              .count = binding->words->len,
                              .words = (uint32_t *)binding->words->data};
    return declare(directory, (struct declaration){.kind = to->is_exchange ? DECLARE_EXCHANGE_BINDING : DECLARE_BINDING,
                                                   .deletes = deletes,
                                                   .queue = to->is_exchange ? 0 : (uint16_t)to->number,
                                                   .other = to->is_exchange ? to->number : 0,
                                                   .address = address});
}

bool directory_bind(struct directory *directory, struct named_exchange *from, struct target *to, amqp_bytes_t key,
                    const amqp_table_t *arguments)
{
    if (!has_room(directory))
        return false;
    const char *variant;
    struct named_binding wanted = binding_spell(directory, from, to, key, arguments, true, &variant);
    struct named_binding *binding = g_hash_table_lookup(directory->bindings, &wanted);
    if (binding == NULL && binding_declare(directory, &wanted, false)) {
        binding = g_memdup2(&wanted, sizeof wanted);
        binding->key = g_strdup(codec_text(directory->pool, key));
        binding->variants = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_bytes_unref);
        binding->in_from.data = binding->in_to.data = binding;
        g_queue_push_tail_link(&from->leaving, &binding->in_from);
        g_queue_push_tail_link(&to->bindings, &binding->in_to);
        g_hash_table_add(directory->bindings, binding);
        directory->header_bindings += from->type == EXCHANGE_HEADERS;
    } else {
        words_release(&directory->words, (uint32_t *)wanted.words->data, wanted.words->len);
        g_array_unref(wanted.words);
    }
    if (binding != NULL && !g_hash_table_contains(binding->variants, variant)) {
        GBytes *kept = fields_keep(directory->pool, *arguments);
        g_hash_table_insert(binding->variants, g_strdup(variant), kept);
        directory->bytes += variant_bytes(kept);
    }
    return binding != NULL;
}

/* Adds its exchange to `doomed` if that must go too. A list avoids recursion along a chain of such exchanges. */
static void binding_forget(struct directory *directory, struct named_binding *binding, GQueue *doomed)
{
    struct named_exchange *from = binding->from;
    g_queue_unlink(&from->leaving, &binding->in_from);
    g_queue_unlink(&binding->to->bindings, &binding->in_to);
    words_release(&directory->words, (uint32_t *)binding->words->data, binding->words->len);
    g_autoptr(GList) variants = g_hash_table_get_values(binding->variants);
    for (const GList *at = variants; at != NULL; at = at->next)
        directory->bytes -= variant_bytes(at->data);
    directory->header_bindings -= from->type == EXCHANGE_HEADERS;
    g_hash_table_remove(directory->bindings, binding);
    if (from->auto_delete && from->leaving.length == 0)
        g_queue_push_tail(doomed, from);
}

static void bindings_forget(struct directory *directory, GQueue *bindings, GQueue *doomed)
{
    while (bindings->length > 0)
        binding_forget(directory, g_queue_peek_head(bindings), doomed);
}

static void exchange_forget(struct directory *directory, struct named_exchange *exchange)
{
    words_release(&directory->words, (uint32_t[]){exchange->target.number, exchange->alternate_number}, 2);
    directory->bytes -= ENTRY_BYTES;
    g_hash_table_remove(exchange->target.host->exchanges, exchange->target.name);
}

static void doomed_delete(struct directory *directory, GQueue *doomed)
{
    for (struct named_exchange *exchange; (exchange = g_queue_pop_head(doomed)) != NULL;) {
        exchange->auto_delete = false;
        bindings_forget(directory, &exchange->leaving, doomed);
        bindings_forget(directory, &exchange->target.bindings, doomed);
        declare(directory, (struct declaration){
                               .kind = DECLARE_EXCHANGE, .deletes = true, .address.exchange = exchange->target.number});
        exchange_forget(directory, exchange);
    }
}

static struct named_binding *binding_find(struct directory *directory, struct named_exchange *from, struct target *to,
                                          amqp_bytes_t key, const amqp_table_t *arguments, const char **ret_variant)
{
    struct named_binding wanted = binding_spell(directory, from, to, key, arguments, false, ret_variant);
    struct named_binding *binding = g_hash_table_lookup(directory->bindings, &wanted);
    g_array_unref(wanted.words);
    return binding != NULL && g_hash_table_contains(binding->variants, *ret_variant) ? binding : NULL;
}

bool directory_binds(struct directory *directory, struct named_exchange *from, struct target *to, amqp_bytes_t key,
                     const amqp_table_t *arguments)
{
    const char *variant;
    return binding_find(directory, from, to, key, arguments, &variant) != NULL;
}

void directory_unbind(struct directory *directory, struct named_exchange *from, struct target *to, amqp_bytes_t key,
                      const amqp_table_t *arguments)
{
    const char *variant;
    struct named_binding *binding = binding_find(directory, from, to, key, arguments, &variant);
    CHECK(binding != NULL);
    directory->bytes -= variant_bytes(g_hash_table_lookup(binding->variants, variant));
    g_hash_table_remove(binding->variants, variant);
    if (g_hash_table_size(binding->variants) > 0)
        return;
    GQueue doomed = G_QUEUE_INIT;
    binding_declare(directory, binding, true);
    binding_forget(directory, binding, &doomed);
    doomed_delete(directory, &doomed);
}

/* ---- exchanges ---- */

/* The number of an exchange is the word of its name, so an alternate exchange can be named before it exists. Outside
 * the first virtual host, the word also has a NUL and the serial number of the host. */
static uint32_t exchange_word(struct directory *directory, const struct virtual_host *host, const char *name,
                              bool keeps)
{
    if (host->serial == 0)
        return words_number(&directory->words, amqp_cstring_bytes(name), keeps);
    size_t length = strlen(name) + 1;
    char *word = codec_allocate(directory->pool, length + sizeof host->serial);
    memcpy(mempcpy(word, name, length), &host->serial, sizeof host->serial);
    return words_number(&directory->words, (amqp_bytes_t){length + sizeof host->serial, word}, keeps);
}

uint32_t directory_exchange_number(struct directory *directory, const struct virtual_host *host, const char *name)
{
    return exchange_word(directory, host, name, false);
}

struct named_exchange *directory_add_exchange(struct directory *directory, const struct named_exchange *pattern)
{
    if (!has_room(directory))
        return NULL;
    struct named_exchange *exchange = g_memdup2(pattern, sizeof *pattern);
    exchange->target.name = g_strdup(pattern->target.name);
    exchange->target.number = exchange_word(directory, pattern->target.host, pattern->target.name, true);
    exchange->target.is_exchange = true;
    exchange->alternate = g_strdup(pattern->alternate);
    exchange->alternate_number = EXCHANGE_NONE;
    if (pattern->alternate != NULL)
        exchange->alternate_number = exchange_word(directory, pattern->target.host, pattern->alternate, true);
    g_hash_table_insert(exchange->target.host->exchanges, exchange->target.name, exchange);
    directory->bytes += ENTRY_BYTES;
    if (declare(directory, (struct declaration){.kind = DECLARE_EXCHANGE,
                                                .type = exchange->type,
                                                .other = exchange->alternate_number,
                                                .address.exchange = exchange->target.number}))
        return exchange;
    exchange_forget(directory, exchange);
    return NULL;
}

void directory_delete_exchange(struct directory *directory, struct named_exchange *exchange)
{
    GQueue doomed = G_QUEUE_INIT;
    g_queue_push_tail(&doomed, exchange);
    doomed_delete(directory, &doomed);
}

/* ---- queues ---- */

struct named_queue *directory_add_queue(struct directory *directory, const struct named_queue *pattern)
{
    uint16_t number = (uint16_t)pattern->target.number;
    struct virtual_host *host = pattern->target.host;
    struct queue_wish wish = pattern->wish;
    if (wish.name == NULL && !g_str_equal(host->name, directory->first_hosts[0]))
        wish.name = codec_printf(directory->pool, "%s:%s", host->name, pattern->target.name);
    else if (wish.name == NULL)
        wish.name = pattern->target.name;
    if (!pattern->target.of_scenario && !directory->hooks->queue_new(directory->host, &wish, &number))
        return NULL;
    struct named_queue *queue = g_memdup2(pattern, sizeof *pattern);
    queue->target.name = g_strdup(pattern->target.name);
    queue->wish.name = g_strdup(wish.name);
    queue->target.number = number;
    queue->dead_exchange = g_strdup(pattern->dead_exchange);
    queue->dead_key = g_strdup(pattern->dead_key);
    g_hash_table_insert(host->queues, queue->target.name, queue);
    if (number >= directory->numbered->len)
        g_ptr_array_set_size(directory->numbered, number + 1);
    directory->numbered->pdata[number] = queue;
    if (directory_bind(directory, directory_exchange(host, ""), &queue->target, amqp_cstring_bytes(queue->target.name),
                       &amqp_empty_table))
        return queue;
    directory_delete_queue(directory, queue);
    return NULL;
}

void directory_delete_queue(struct directory *directory, struct named_queue *queue)
{
    GQueue doomed = G_QUEUE_INIT;
    CHECK(queue->consumers.length == 0);
    bindings_forget(directory, &queue->target.bindings, &doomed);
    declare(directory,
            (struct declaration){.kind = DECLARE_QUEUE, .deletes = true, .queue = (uint16_t)queue->target.number});
    directory->numbered->pdata[queue->target.number] = NULL;
    g_hash_table_remove(queue->target.host->queues, queue->target.name);
    doomed_delete(directory, &doomed);
}

/* ---- virtual hosts ---- */

struct virtual_host *directory_add_host(struct directory *directory, const char *name)
{
    if (directory->hosts->len == VIRTUAL_HOSTS_MAX || directory->next_serial == UINT32_MAX)
        return NULL;
    struct virtual_host *host = g_rc_box_new(struct virtual_host);
    *host = (struct virtual_host){.name = g_strdup(name),
                                  .serial = directory->next_serial++,
                                  .queues = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, queue_free),
                                  .exchanges = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, exchange_free)};
    g_ptr_array_add(directory->hosts, host);
    return host;
}

bool directory_add_standard_exchanges(struct directory *directory, struct virtual_host *host)
{
    static const struct {
        char *name;
        enum exchange_type type;
    } standard[] = {{"", EXCHANGE_DIRECT},         {"amq.direct", EXCHANGE_DIRECT},   {"amq.fanout", EXCHANGE_FANOUT},
                    {"amq.topic", EXCHANGE_TOPIC}, {"amq.headers", EXCHANGE_HEADERS}, {"amq.match", EXCHANGE_HEADERS}};
    for (size_t i = 0; i < G_N_ELEMENTS(standard); i++) {
        struct named_exchange pattern = {
            .target = {.host = host, .name = standard[i].name}, .type = standard[i].type, .durable = true};
        if (directory_exchange(host, standard[i].name) == NULL && directory_add_exchange(directory, &pattern) == NULL)
            return false;
    }
    return true;
}

/* Without `auto_delete`, the deletion of an exchange leaves the others in the list. */
void directory_delete_host(struct directory *directory, struct virtual_host *host)
{
    CHECK(g_hash_table_size(host->queues) == 0);
    g_autoptr(GList) exchanges = g_hash_table_get_values(host->exchanges);
    for (const GList *at = exchanges; at != NULL; at = at->next)
        ((struct named_exchange *)at->data)->auto_delete = false;
    for (const GList *at = exchanges; at != NULL; at = at->next)
        directory_delete_exchange(directory, at->data);
    g_ptr_array_remove(directory->hosts, host);
}
