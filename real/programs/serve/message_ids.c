/* Extracts ids from the messages of the program under test. They show which publishes are retries, and link a
 * message to the program's own work log (the ledger).
 *
 * An id can be the message-id, the correlation-id, a header, a field of a JSON body, a short body, or its last word.
 * Only digests are kept, and only in memory, because a short text could be guessed from one. */
#include "real/programs/serve/serve.h"

#include <json-c/json.h>
#include <string.h>

#include "models/base/digest.h"
#include "sim/world/guest_input.h"

#define CANDIDATES_MAX 24   /* of a message */
#define KEPT_MAX (8U << 20) /* of all messages, 16 bytes each */
#define PLACES_MAX 1024U
#define ADDRESSES_MAX 65536U
#define JSON_LEVELS 3         /* of objects that are searched */
#define JSON_HEAD_BYTES 1024U /* of a body, unless the scenario names the field. Parsing all would slow the broker */
#define NAME_BYTES 128

/* The lower, the more likely it is the id. Between these lie the usual names. */
enum rank { RANK_CONFIGURED, RANK_MESSAGE_ID, RANK_USUAL, RANK_SUFFIX = 20, RANK_CORRELATION, RANK_ANY };

struct candidate {
    uint64_t place, value; /* digests */
    unsigned rank;
};

struct candidates {
    const char *field;
    unsigned count;
    struct candidate list[CANDIDATES_MAX];
};

struct kept {
    uint64_t value;
    uint32_t sequence;
    uint16_t producer, place;
};

struct message_ids {
    const char *field;
    struct json_tokener *tokener;
    GHashTable *first_alike; /* digest of a publish -> sequence */
    GHashTable *addresses;   /* digest -> number */
    GHashTable *places;      /* digest -> 1 + number */
    uint8_t ranks[PLACES_MAX];
    GArray *kept; /* those of a message follow each other; NULL: none are kept */
    bool overflows;
};

struct message_ids *message_ids_new(const char *field)
{
    struct message_ids *ids = g_new0(struct message_ids, 1);
    ids->field = field;
    ids->tokener = json_tokener_new();
    ids->first_alike = g_hash_table_new(NULL, NULL);
    ids->addresses = g_hash_table_new(NULL, NULL);
    ids->places = g_hash_table_new(NULL, NULL);
    return ids;
}

void message_ids_free(struct message_ids *ids)
{
    json_tokener_free(ids->tokener);
    g_hash_table_unref(ids->first_alike);
    g_hash_table_unref(ids->addresses);
    g_hash_table_unref(ids->places);
    g_clear_pointer(&ids->kept, g_array_unref);
    g_free(ids);
}

void message_ids_keep(struct message_ids *ids)
{
    if (ids->kept == NULL)
        ids->kept = g_array_new(FALSE, FALSE, sizeof(struct kept));
}

uint64_t message_id_digest(const void *text, size_t bytes)
{
    return digest_bytes(bytes > 0 ? text : "", bytes, 0).low;
}

/* ---- the candidates of a message ---- */

/* By the last part of a path, without its case and its punctuation: x-message-id equals messageId. */
static unsigned name_rank(const char *path)
{
    static const char *const usual[] = {
        "messageid", "msgid", "idempotencykey", "deduplicationid", "deduplicationheader", "eventid",
        "uuid",      "id",    "jobid",          "taskid"};
    const char *dot = strrchr(path, '.'), *name = dot != NULL ? dot + 1 : path;
    char plain[NAME_BYTES], *end = plain;
    for (const char *at = g_ascii_strncasecmp(name, "x-", 2) == 0 ? name + 2 : name; *at != '\0'; at++)
        if (g_ascii_isalnum(*at))
            *end++ = g_ascii_tolower(*at);
    *end = '\0';
    for (unsigned i = 0; i < G_N_ELEMENTS(usual); i++)
        if (g_str_equal(plain, usual[i]))
            return RANK_USUAL + i;
    bool of_tools = strstr(plain, "trace") != NULL || strstr(plain, "span") != NULL || g_str_has_prefix(name, "__");
    if (of_tools || !g_str_has_suffix(plain, "id"))
        return RANK_ANY;
    return g_str_equal(plain, "correlationid") ? RANK_CORRELATION : RANK_SUFFIX;
}

/* In a full list, it replaces the least likely one. */
static void candidate_add(struct candidates *all, uint64_t place, unsigned rank, const void *value, size_t bytes)
{
    unsigned at = all->count;
    for (unsigned i = 0; i < CANDIDATES_MAX && all->count == CANDIDATES_MAX; i++)
        at = all->list[i].rank > (at == CANDIDATES_MAX ? rank : all->list[at].rank) ? i : at;
    if (bytes == 0 || bytes > MESSAGE_ID_BYTES_MAX || at == CANDIDATES_MAX)
        return;
    all->list[at] = (struct candidate){place, message_id_digest(value, bytes), rank};
    all->count += at == all->count;
}

/* `name` has fewer than NAME_BYTES. */
static void named_add(struct candidates *all, bool of_body, const char *name, const void *value, size_t bytes)
{
    unsigned rank = all->field != NULL && g_str_equal(name, all->field) ? RANK_CONFIGURED : name_rank(name);
    candidate_add(all, digest_bytes(name, strlen(name), of_body).low, rank, value, bytes);
}

/* NOLINTNEXTLINE(misc-no-recursion): at most JSON_LEVELS deep */
static void fields_add(struct candidates *all, struct json_object *object, const char *before, unsigned level)
{
    struct json_object_iterator end = json_object_iter_end(object);
    for (struct json_object_iterator it = json_object_iter_begin(object); !json_object_iter_equal(&it, &end);
         json_object_iter_next(&it)) {
        struct json_object *value = json_object_iter_peek_value(&it);
        char path[NAME_BYTES];
        g_strlcpy(path, before, sizeof path);
        if (g_strlcat(path, json_object_iter_peek_name(&it), sizeof path) >= sizeof path - 1)
            continue;
        if (json_object_is_type(value, json_type_string) || json_object_is_type(value, json_type_int)) {
            const char *text = json_object_get_string(value);
            named_add(all, true, path, text, strlen(text));
        } else if (json_object_is_type(value, json_type_object) && level < JSON_LEVELS) {
            g_strlcat(path, ".", sizeof path);
            fields_add(all, value, path, level + 1);
        }
    }
}

/* Copies the members that end within the first JSON_HEAD_BYTES, and closes their brackets. Returns the length. */
static size_t head_copy(const char *body, char ret_head[2 * JSON_HEAD_BYTES])
{
    char closers[JSON_HEAD_BYTES];
    size_t depth = 0, length = 0, open = 0;
    bool quoted = false;
    for (size_t at = 0; at < JSON_HEAD_BYTES; at++) {
        if (quoted && body[at] == '\\') {
            at++;
        } else if (quoted || body[at] == '"') {
            quoted ^= body[at] == '"';
        } else if (body[at] == '{' || body[at] == '[') {
            closers[depth++] = body[at] == '{' ? '}' : ']';
        } else if (body[at] == '}' || body[at] == ']') {
            depth -= depth > 0;
        } else if (body[at] == ',') {
            length = at;
            open = depth;
        }
    }
    memcpy(ret_head, body, length);
    while (open > 0)
        ret_head[length++] = closers[--open];
    return length;
}

static void json_add(const struct message_ids *ids, struct candidates *all, const char *body, size_t bytes)
{
    char head[2 * JSON_HEAD_BYTES];
    if (bytes > (ids->field != NULL ? MESSAGE_JSON_BYTES_MAX : JSON_HEAD_BYTES)) {
        bytes = head_copy(body, head);
        body = head;
    }
    json_tokener_reset(ids->tokener);
    struct json_object *tree = json_tokener_parse_ex(ids->tokener, body, (int)bytes);
    if (json_object_is_type(tree, json_type_object))
        fields_add(all, tree, "", 1);
    json_object_put(tree);
}

static void body_add(const struct message_ids *ids, struct candidates *all, const char *body, size_t bytes)
{
    for (size_t skipped = 0; bytes > 0 && skipped < JSON_HEAD_BYTES && g_ascii_isspace(*body); skipped++, bytes--)
        body++;
    if (bytes > 0 && *body == '{') {
        json_add(ids, all, body, bytes);
    } else if (bytes > 0 && bytes <= MESSAGE_ID_BYTES_MAX && ids->kept != NULL) {
        while (bytes > 0 && g_ascii_isspace(body[bytes - 1]))
            bytes--;
        size_t word = bytes;
        while (word > 0 && !g_ascii_isspace(body[word - 1]))
            word--;
        candidate_add(all, 1, RANK_ANY, body, bytes);
        if (word > 0)
            candidate_add(all, 2, RANK_ANY, body + word, bytes - word);
    }
}

static void candidates_find(const struct message_ids *ids, const struct publication *publication,
                            struct candidates *ret_all)
{
    ret_all->field = ids->field;
    ret_all->count = 0;
    candidate_add(ret_all, 0, RANK_MESSAGE_ID, publication->id, publication->id_bytes);
    for (size_t i = 0; i < publication->label_count; i++) {
        const struct label *label = &publication->labels[i];
        char name[NAME_BYTES];
        if (label->name_bytes == 0 || label->name_bytes >= sizeof name)
            continue;
        memcpy(name, label->name, label->name_bytes);
        name[label->name_bytes] = '\0';
        named_add(ret_all, false, name, label->value, label->value_bytes);
    }
    body_add(ids, ret_all, publication->body, publication->body_bytes);
}

/* The most likely one with a rank in this range, or NULL. */
static const struct candidate *candidate_best(const struct candidates *all, unsigned lowest, unsigned highest)
{
    const struct candidate *best = NULL;
    for (const struct candidate *it = all->list; it < all->list + all->count; it++)
        if (it->rank >= lowest && it->rank <= highest && (best == NULL || it->rank < best->rank))
            best = it;
    return best;
}

static void candidates_keep(struct message_ids *ids, const struct message *message, const struct candidates *all)
{
    const struct candidate *configured = candidate_best(all, RANK_CONFIGURED, RANK_CONFIGURED);
    if (ids->kept == NULL)
        return;
    ids->overflows |= ids->kept->len + all->count > KEPT_MAX || message->sequence > UINT32_MAX;
    for (const struct candidate *it = all->list; it < all->list + all->count && !ids->overflows; it++) {
        guint place = GPOINTER_TO_UINT(g_hash_table_lookup(ids->places, GSIZE_TO_POINTER(it->place)));
        guint room = it->rank < RANK_ANY ? PLACES_MAX : PLACES_MAX / 2;
        if (place == 0 && g_hash_table_size(ids->places) < room) {
            place = g_hash_table_size(ids->places) + 1;
            g_hash_table_insert(ids->places, GSIZE_TO_POINTER(it->place), GUINT_TO_POINTER(place));
            ids->ranks[place - 1] = (uint8_t)it->rank;
        }
        struct kept kept = {it->value, (uint32_t)message->sequence, (uint16_t)message->producer, (uint16_t)(place - 1)};
        if (place != 0 && (configured == NULL || configured == it))
            g_array_append_val(ids->kept, kept);
    }
}

void message_ids_simulated(struct message_ids *ids, const struct message *message,
                           const struct publication *publication)
{
    struct candidates all;
    candidates_find(ids, publication, &all);
    candidates_keep(ids, message, &all);
}

/* ---- publishes that are alike ---- */

/* The first publish with this key; 0: it is this one. */
static uint64_t first_find(const struct message_ids *ids, uint64_t key, const struct message *message)
{
    uint64_t first = GPOINTER_TO_SIZE(g_hash_table_lookup(ids->first_alike, GSIZE_TO_POINTER(key)));
    if (first == 0)
        g_hash_table_insert(ids->first_alike, GSIZE_TO_POINTER(key), GSIZE_TO_POINTER(message->sequence));
    return first;
}

static uint32_t address_number(const struct message_ids *ids, uint64_t address)
{
    guint number = GPOINTER_TO_UINT(g_hash_table_lookup(ids->addresses, GSIZE_TO_POINTER(address)));
    if (number == 0 && g_hash_table_size(ids->addresses) < ADDRESSES_MAX) {
        number = g_hash_table_size(ids->addresses) + 1;
        g_hash_table_insert(ids->addresses, GSIZE_TO_POINTER(address), GUINT_TO_POINTER(number));
    }
    return number;
}

/* Some libraries give each attempt a new message-id, and some programs put its time into the body. So a publish whose
 * own id is new can still be similar to an earlier one. */
struct likeness message_ids_publish(struct message_ids *ids, const struct message *message,
                                    const struct publication *publication)
{
    struct candidates all;
    candidates_find(ids, publication, &all);
    candidates_keep(ids, message, &all);
    const struct candidate *own = candidate_best(&all, RANK_CONFIGURED, RANK_MESSAGE_ID);
    const struct candidate *guess = candidate_best(&all, RANK_USUAL, RANK_CORRELATION);
    uint64_t address = digest_bytes(publication->virtual_host, strlen(publication->virtual_host), 0).low;
    address = digest_bytes(publication->exchange, strlen(publication->exchange), address).low;
    address = digest_bytes(publication->routing_key, strlen(publication->routing_key), address).low;
    struct likeness likeness = {
        .address = address_number(ids, address),
        .traits = (own != NULL ? PUBLISH_NAMED : 0U) | (*publication->exchange == '\0' ? PUBLISH_DIRECT : 0U) |
                  (publication->guarded ? PUBLISH_GUARDED : 0U) | (publication->is_call ? PUBLISH_CALL : 0U) |
                  (publication->is_reply ? PUBLISH_REPLY : 0U)};
    if (own != NULL)
        likeness.alike = first_find(ids, digest_u64(own->value, address), message);
    if (likeness.alike != 0 || (own != NULL && own->rank == RANK_CONFIGURED))
        return likeness;
    const char *body = publication->body_bytes > 0 ? publication->body : "";
    uint64_t content = digest_bytes(body, publication->body_bytes, address).low;
    if (own == NULL) /* equal bodies can have different ids in a header */
        likeness.alike = first_find(ids, digest_u64(content, guess != NULL ? guess->value : 0), message);
    bool exact = likeness.alike != 0;
    if (!exact)
        likeness.alike = first_find(ids, content, message);
    if (likeness.alike == 0 && guess != NULL)
        likeness.alike = first_find(ids, digest_u64(guess->value ^ guess->place, address), message);
    likeness.traits |= likeness.alike != 0 && !exact ? PUBLISH_SIMILAR : 0U;
    return likeness;
}

/* ---- the ids of the ledger ---- */

struct score {
    uint32_t values, known; /* different known ones */
};

/* A place without a usual name can have a known value by chance, so it must have many. */
static bool place_fits(const struct message_ids *ids, const struct score *scores, guint place, guint known)
{
    const struct score *score = &scores[place];
    return score->known > 0 && (ids->ranks[place] < RANK_SUFFIX || 2 * score->known >= MIN(known, score->values));
}

static guint places_score(const struct message_ids *ids, GHashTable *known, struct score *ret_scores)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);
    guint best = PLACES_MAX;
    for (guint i = 0; i < ids->kept->len; i++) {
        const struct kept *kept = &g_array_index(ids->kept, struct kept, i);
        ret_scores[kept->place].values++;
        ret_scores[kept->place].known += g_hash_table_contains(known, GSIZE_TO_POINTER(kept->value)) &&
                                         g_hash_table_add(seen, GSIZE_TO_POINTER(digest_u64(kept->value, kept->place)));
    }
    for (guint place = 0; place < PLACES_MAX; place++) {
        if (!place_fits(ids, ret_scores, place, g_hash_table_size(known)))
            ret_scores[place].known = 0;
        else if (best == PLACES_MAX || ret_scores[place].known > ret_scores[best].known ||
                 (ret_scores[place].known == ret_scores[best].known && ids->ranks[place] < ids->ranks[best]))
            best = place;
    }
    return best;
}

bool message_ids_match(const struct message_ids *ids, GHashTable *known,
                       void (*visit)(void *context, const struct message *message, uint64_t digest), void *context)
{
    struct score scores[PLACES_MAX] = {0};
    guint best = ids->kept != NULL ? places_score(ids, known, scores) : PLACES_MAX;
    for (guint next = 0; best < PLACES_MAX && next < ids->kept->len;) {
        const struct kept *first = &g_array_index(ids->kept, struct kept, next), *chosen = NULL;
        int chosen_merit = 0;
        for (; next < ids->kept->len; next++) {
            const struct kept *kept = &g_array_index(ids->kept, struct kept, next);
            if (kept->sequence != first->sequence || kept->producer != first->producer)
                break;
            bool is_known = g_hash_table_contains(known, GSIZE_TO_POINTER(kept->value));
            bool is_usual = ids->ranks[kept->place] < RANK_SUFFIX && scores[kept->place].known > 0;
            int merit = kept->place == best ? (is_known ? 3 : 1) : is_known && is_usual ? 2 : 0;
            chosen = merit > chosen_merit ? kept : chosen;
            chosen_merit = MAX(chosen_merit, merit);
        }
        if (chosen != NULL)
            visit(context, &(struct message){.producer = chosen->producer, .sequence = chosen->sequence},
                  chosen->value);
    }
    return !ids->overflows;
}
