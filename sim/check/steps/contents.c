/* Stores each distinct state (content) of a node, client, disk or connection once, and gives it a number. The model
 * checker can then store a state of the whole system as a short tuple of numbers (contents.h). */
#include "sim/check/steps/contents.h"

#include <string.h>

#include "models/base/check.h"
#include "models/base/host.h"

#define BODY_UNITS_MAX (UINT64_C(1) << 36)

void contents_init(struct contents *contents, struct catalogue *catalogue)
{
    const struct world_shape *shape = catalogue->shape;
    *contents = (struct contents){.shape = shape, .catalogue = catalogue, .memory = catalogue->memory};
    for (uint32_t part = 0; part < shape->part_count; part++) {
        uint64_t bytes = pieces_count(part_block_bytes(shape, part)) * PIECE_BYTES;
        contents->block_bytes = bytes > contents->block_bytes ? bytes : contents->block_bytes;
    }
    CHECK(contents->block_bytes <= UINT32_MAX);
    pieces_init(&contents->pieces, contents->memory);
    ids_init(&contents->numbers, contents->memory);
    steady_init(&contents->known, contents->memory, sizeof(struct content), CONTENT_INDEXES);
    steady_append(&contents->known, 1); /* no content has the index 0 */
    steady_init(&contents->bodies, contents->memory, sizeof(uint32_t), BODY_UNITS_MAX);
    intern_init(&contents->anchors, contents->memory);
    intern_init(&contents->offers, contents->memory);
    CHECK(pthread_mutex_init(&contents->lock, NULL) == 0);
}

void contents_clear(struct contents *contents)
{
    pieces_clear(&contents->pieces);
    ids_clear(&contents->numbers);
    steady_clear(&contents->known);
    steady_clear(&contents->bodies);
    intern_clear(&contents->anchors);
    intern_clear(&contents->offers);
    pthread_mutex_destroy(&contents->lock);
}

static size_t body_bytes(uint64_t length)
{
    return sizeof(struct content_body) + pieces_count(length) * sizeof(uint32_t);
}

void contents_writer_init(struct contents_writer *writer, struct contents *contents)
{
    *writer = (struct contents_writer){
        .contents = contents,
        .body = host_reserve(body_bytes(contents->block_bytes)),
        .scratch = host_reserve(contents->block_bytes),
    };
    offers_lister_init(&writer->lister, contents->catalogue, &contents->offers);
}

void contents_writer_clear(struct contents_writer *writer)
{
    offers_lister_clear(&writer->lister);
    host_release(writer->body, body_bytes(writer->contents->block_bytes));
    host_release(writer->scratch, writer->contents->block_bytes);
}

/* ---- bodies ---- */

/* Fills the buffer of the writer. */
static void body_write(struct contents_writer *writer, uint32_t part, const uint8_t *block, uint32_t before)
{
    struct contents *contents = writer->contents;
    uint64_t used = part_used_bytes(contents->shape, part, block);
    CHECK(used <= contents->block_bytes);
    writer->body->part = part;
    writer->body->length = (uint32_t)used;
    struct pieces_hint hint = {0};
    if (before != 0) {
        const struct content_body *similar = contents_at(contents, before)->body;
        hint = (struct pieces_hint){.ids = similar->pieces, .count = (uint32_t)pieces_count(similar->length)};
    }
    pieces_put(&contents->pieces, &writer->pieces, block, (uint32_t)pieces_count(used), hint, writer->body->pieces);
}

uint32_t contents_read(const struct contents *contents, uint32_t content, uint8_t *ret_block)
{
    const struct content_body *body = contents_at(contents, content)->body;
    pieces_read(&contents->pieces, body->pieces, (uint32_t)pieces_count(body->length), ret_block);
    return body->length;
}

/* Whether this content has the body in the buffer of the writer. */
static bool body_matches(const void *wanted, uint32_t content)
{
    const struct contents_writer *writer = wanted;
    const struct content_body *body = contents_at(writer->contents, content)->body;
    return body->length == writer->body->length && memcmp(body, writer->body, body_bytes(body->length)) == 0;
}

static const struct content_body *body_keep(struct contents_writer *writer)
{
    struct steady *bodies = &writer->contents->bodies;
    size_t bytes = body_bytes(writer->body->length);
    void *kept = steady_at(bodies, stretch_room(&writer->bodies, bodies, bytes / sizeof(uint32_t)));
    writer->bodies.next += bytes / sizeof(uint32_t);
    return memcpy(kept, writer->body, bytes);
}

/* ---- new contents ---- */

static uint32_t anchors_put(struct contents *contents, uint32_t part, const uint8_t *block)
{
    struct part_anchor found[ANCHORS_MAX];
    int count = part_anchors(contents->shape, part, block, found);
    CHECK(count >= 0 && count <= ANCHORS_MAX);
    return intern_put(&contents->anchors, found, (size_t)count * sizeof *found);
}

static struct digest digest_of(const struct contents_writer *writer, uint32_t part, const uint8_t *block)
{
    return digest_at(part_canonical_digest(writer->contents->shape, part, block, writer->scratch), part);
}

void contents_add_fingerprint(struct contents_writer *writer, uint32_t content, uint8_t *block)
{
    struct contents *contents = writer->contents;
    struct content *known = contents_at(contents, content);
    uint32_t used = contents_read(contents, content, block), anchors = anchors_put(contents, known->body->part, block);
    struct digest digest = digest_of(writer, known->body->part, block);
    memset(block, 0, used);
    pthread_mutex_lock(&contents->lock);
    if (known->anchors == 0) {
        known->digest = digest;
        known->anchors = anchors;
    }
    pthread_mutex_unlock(&contents->lock);
}

static uint32_t number_of(uint32_t index, const struct offers *offers)
{
    uint32_t order = offers->unordered > 0 ? CONTENT_ORDER_NONE - (uint32_t)offers->list[0].order : 0;
    return order << CONTENT_ORDER_SHIFT | (offers->faults > offers->unordered ? CONTENT_UNORDERED : 0) | index;
}

/* Stores the block, whose body is in the buffer. No other thread knows the number yet. */
static uint32_t content_create(struct contents_writer *writer, uint32_t part, const uint8_t *block)
{
    struct contents *contents = writer->contents;
    uint32_t index = (uint32_t)stretch_room(&writer->known, &contents->known, 1);
    writer->known.next++;
    struct content *content = contents_at(contents, index);
    content->body = body_keep(writer);
    content->offers = offers_put(&writer->lister, part, block);
    if (!writer->walks) {
        content->digest = digest_of(writer, part, block);
        atomic_init(&content->anchors, anchors_put(contents, part, block));
    }
    return number_of(index, contents_offers(contents, index));
}

void contents_prepare(struct contents_writer *writer, uint32_t part, const uint8_t *block, uint32_t before)
{
    body_write(writer, part, block, before);
    writer->unchanged = before != 0 && body_matches(writer, before) ? before : 0;
    if (writer->unchanged != 0)
        return;
    writer->hash = ids_hash(writer->body, body_bytes(writer->body->length));
    ids_prefetch(&writer->contents->numbers, writer->hash);
}

uint32_t contents_put(struct contents_writer *writer, const uint8_t *block)
{
    struct contents *contents = writer->contents;
    uint32_t hash = writer->hash, part = writer->body->part;
    if (writer->unchanged != 0)
        return writer->unchanged;
    uint32_t number = ids_find(&contents->numbers, hash, body_matches, writer);
    if (number != 0)
        return number;
    number = content_create(writer, part, block);
    writer->created++;
    return ids_add(&contents->numbers, hash, number, number % CONTENT_INDEXES, body_matches, writer);
}
