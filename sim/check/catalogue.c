#include "sim/check/catalogue.h"

#include <string.h>

#include "models/base/check.h"
#include "models/base/host.h"
#include "sim/check/packing.h"

enum variant { VARIANT_PICK, VARIANT_CUT, VARIANT_CRASH };
#define VARIANT_NONE UINT32_MAX /* looked up before: no such action exists */

void catalogue_init(struct catalogue *catalogue, const struct world_shape *shape, struct memory *memory)
{
    *catalogue = (struct catalogue){.shape = shape, .memory = memory};
    pthread_mutexattr_t recursive;
    CHECK(pthread_mutexattr_init(&recursive) == 0);
    CHECK(pthread_mutexattr_settype(&recursive, PTHREAD_MUTEX_RECURSIVE) == 0);
    CHECK(pthread_mutex_init(&catalogue->lock, &recursive) == 0);
    pthread_mutexattr_destroy(&recursive);
    steady_init(&catalogue->known, memory, sizeof(struct known_action), INTERN_IDS_MAX);
    intern_init(&catalogue->actions, memory, 0);
    intern_init(&catalogue->inputs, memory, 0);
    pairs_init(&catalogue->variants, memory);
    memory_pool_init(&catalogue->pool, memory);
    catalogue->effects = part_effects_new(shape);
}

void catalogue_clear(struct catalogue *catalogue)
{
    intern_clear(&catalogue->actions);
    intern_clear(&catalogue->inputs);
    pairs_clear(&catalogue->variants);
    memory_pool_clear(&catalogue->pool);
    steady_clear(&catalogue->known);
    pthread_mutex_destroy(&catalogue->lock);
    part_effects_free(catalogue->effects);
    *catalogue = (struct catalogue){0};
}

uint32_t catalogue_input(struct catalogue *catalogue, const struct part_input *input)
{
    bool is_new;
    pthread_mutex_lock(&catalogue->lock);
    uint32_t number = intern_put(&catalogue->inputs, 0, input, sizeof *input, &is_new);
    pthread_mutex_unlock(&catalogue->lock);
    return number;
}

const struct part_input *catalogue_input_at(const struct catalogue *catalogue, uint32_t input)
{
    return intern_bytes(&catalogue->inputs, input, NULL);
}

static struct known_action catalogue_describe(struct catalogue *catalogue, const struct action *action)
{
    struct part_input *first = catalogue->effects->inputs;
    uint32_t count = action_inputs(catalogue->shape, action, first);
    CHECK(count > 0);
    struct known_input *inputs = memory_pool_allocate(&catalogue->pool, count * sizeof *inputs);
    for (uint32_t i = 0; i < count; i++)
        inputs[i] = (struct known_input){.part = first[i].part, .input = catalogue_input(catalogue, &first[i])};
    return (struct known_action){
        .action = action,
        .inputs = inputs,
        .input_count = count,
        .actor = action_actor(catalogue->shape, action),
        .node = action_node(catalogue->shape, action),
    };
}

uint32_t catalogue_action(struct catalogue *catalogue, const struct action *action)
{
    bool is_new;
    pthread_mutex_lock(&catalogue->lock);
    uint32_t number = intern_put(&catalogue->actions, 0, action, sizeof *action, &is_new);
    if (is_new) {
        struct known_action known = catalogue_describe(catalogue, intern_bytes(&catalogue->actions, number, NULL));
        steady_reserve(&catalogue->known, number);
        memcpy(steady_at(&catalogue->known, number - 1), &known, sizeof known);
    }
    pthread_mutex_unlock(&catalogue->lock);
    return number;
}

static uint32_t variant_keep(struct catalogue *catalogue, enum variant kind, uint32_t action, uint32_t what,
                             const struct action *varied)
{
    uint32_t number = varied != NULL ? catalogue_action(catalogue, varied) : VARIANT_NONE;
    pthread_mutex_lock(&catalogue->lock);
    if (pairs_get(&catalogue->variants, kind, action, what) == 0) /* another thread may have added it meanwhile */
        pairs_put(&catalogue->variants, kind, action, what, number);
    pthread_mutex_unlock(&catalogue->lock);
    return number;
}

static uint32_t catalogue_with_pick(struct catalogue *catalogue, uint32_t action, uint16_t pick)
{
    uint32_t number = pairs_get(&catalogue->variants, VARIANT_PICK, action, pick);
    if (number != 0)
        return number;
    struct action varied = *catalogue_at(catalogue, action)->action;
    CHECK(varied.pick_count < PICKS_MAX);
    varied.picks[varied.pick_count++] = pick;
    return variant_keep(catalogue, VARIANT_PICK, action, pick, &varied);
}

uint32_t catalogue_with_picks(struct catalogue *catalogue, uint32_t action, const uint16_t *picks, uint32_t pick_count)
{
    for (uint32_t i = 0; i < pick_count; i++)
        action = catalogue_with_pick(catalogue, action, picks[i]);
    return action;
}

static uint32_t catalogue_with_cut(struct catalogue *catalogue, uint32_t action, uint32_t cut)
{
    uint32_t number = pairs_get(&catalogue->variants, VARIANT_CUT, action, cut);
    if (number != 0)
        return number;
    struct action varied = *catalogue_at(catalogue, action)->action;
    CHECK(varied.cut == 0 && cut >= 1 && cut < OUTPUTS_MAX);
    varied.cut = (uint16_t)cut;
    return variant_keep(catalogue, VARIANT_CUT, action, cut, &varied);
}

uint32_t catalogue_with_crash(struct catalogue *catalogue, uint32_t action, uint32_t cut, uint32_t crash)
{
    action = catalogue_with_cut(catalogue, action, cut);
    uint32_t number = pairs_get(&catalogue->variants, VARIANT_CRASH, action, crash);
    if (number == 0) {
        const struct action *wanted = catalogue_at(catalogue, crash)->action;
        struct action varied = *catalogue_at(catalogue, action)->action;
        varied.power = wanted->power;
        varied.torn = wanted->torn;
        varied.kept = wanted->kept;
        struct action follows = action_crash_of_cut(catalogue->shape, &varied);
        bool expressible = memcmp(&follows, wanted, sizeof follows) == 0;
        number = variant_keep(catalogue, VARIANT_CRASH, action, crash, expressible ? &varied : NULL);
    }
    return number == VARIANT_NONE ? 0 : number;
}

/* ---- contents of parts ---- */

static void contents_make_room(struct contents *contents, uint32_t count)
{
    size_t item = sizeof *contents->offered;
    contents->offered = memory_grow(contents->memory, contents->offered, contents->offered_room * item, count * item);
    item = sizeof *contents->sorted;
    contents->sorted = memory_grow(contents->memory, contents->sorted, contents->offered_room * item, count * item);
    contents->offered_room = count;
}

void contents_init(struct contents *contents, struct catalogue *catalogue)
{
    const struct world_shape *shape = catalogue->shape;
    *contents = (struct contents){.shape = shape, .catalogue = catalogue, .memory = catalogue->memory};
    /* The budget part is read in place by a function that expects a whole block, so the unused bytes after it must be
     * zero. */
    intern_init(&contents->intern, contents->memory, part_block_bytes(shape, shape_part_budget(shape)));
    intern_init(&contents->anchors, contents->memory, 0);
    intern_init(&contents->offers, contents->memory, 0);
    contents->patterns = memory_allocate(contents->memory, shape->part_count * sizeof *contents->patterns);
    for (uint32_t part = 0; part < shape->part_count; part++) {
        uint64_t bytes = part_block_bytes(shape, part);
        if (bytes > contents->scratch_bytes)
            contents->scratch_bytes = bytes;
    }
    contents->scratch = host_reserve(contents->scratch_bytes);
    contents->packed = host_reserve(packing_room(contents->scratch_bytes));
    contents_make_room(contents, 16);
    steady_init(&contents->bodies, contents->memory, sizeof(struct content_body), INTERN_IDS_MAX);
    steady_init(&contents->known, contents->memory, sizeof(struct content), INTERN_IDS_MAX);
    steady_init(&contents->orders, contents->memory, sizeof(uint8_t), INTERN_IDS_MAX);
}

void contents_clear(struct contents *contents)
{
    struct memory *memory = contents->memory;
    intern_clear(&contents->intern);
    intern_clear(&contents->anchors);
    intern_clear(&contents->offers);
    for (uint32_t part = 0; part < contents->shape->part_count; part++)
        if (contents->patterns[part] != NULL)
            host_release(contents->patterns[part], part_block_bytes(contents->shape, part));
    memory_free(memory, contents->patterns, contents->shape->part_count * sizeof *contents->patterns);
    host_release(contents->packed, packing_room(contents->scratch_bytes));
    memory_free(memory, contents->sorted, contents->offered_room * sizeof *contents->sorted);
    steady_clear(&contents->bodies);
    steady_clear(&contents->known);
    steady_clear(&contents->orders);
    host_release(contents->scratch, contents->scratch_bytes);
    memory_free(memory, contents->offered, contents->offered_room * sizeof *contents->offered);
    *contents = (struct contents){0};
}

static uint32_t contents_list_offers(struct contents *contents, uint32_t part, const uint8_t *block)
{
    uint32_t count = part_offers(contents->shape, part, block, contents->offered, contents->offered_room);
    if (count <= contents->offered_room)
        return count;
    contents_make_room(contents, count);
    return part_offers(contents->shape, part, block, contents->offered, contents->offered_room);
}

static void content_compute_offers(struct contents *contents, struct content *content, uint32_t part,
                                   const uint8_t *block)
{
    const struct world_shape *shape = contents->shape;
    uint32_t count = contents_list_offers(contents, part, block);
    struct offer *offers = memset(contents->sorted, 0, count * sizeof *offers);
    const uint8_t *actor_block = part < shape->actor_count ? block : NULL;
    uint32_t placed = 0;
    for (uint32_t order = 0; order <= ORDER_FAULT; order++) /* sorts them, and keeps the order within a class */
        for (uint32_t i = 0; i < count; i++) {
            const struct action *action = &contents->offered[i];
            if (action_order(shape, action) != order)
                continue;
            struct offer *offer = &offers[placed++];
            offer->action = catalogue_action(contents->catalogue, action);
            offer->order = (uint8_t)order;
            offer->progress = action_is_progress(shape, action, actor_block);
            if (action->kind == ACTION_TIMER && shape_timer_is_timeout(shape, action->actor, action->argument))
                offer->timeout = 1 + action->early;
            offer->budgets = (uint16_t)action_budgets(shape, action);
            offer->frames = action->kind == ACTION_DELIVER ? (uint16_t)part_frames(block, action->end) : 0;
            uint32_t node = action_node(shape, action);
            if (node == UINT32_MAX)
                continue;
            offer->needs = action->kind == ACTION_REFUSE ? OFFER_NEEDS_DOWN : OFFER_NEEDS_UP;
            offer->node = (uint16_t)node;
        }
    CHECK(placed == count);
    while (content->unordered < count && offers[content->unordered].order <= ORDER_TIMER)
        content->unordered++;
    content->faults = content->unordered;
    while (content->faults < count && offers[content->faults].order < ORDER_FAULT)
        content->faults++;
    bool is_new;
    uint32_t list = intern_put(&contents->offers, 0, offers, count * sizeof *offers, &is_new);
    content->offers = intern_bytes(&contents->offers, list, NULL);
    content->offer_count = count;
    content->order = count > 0 ? offers[0].order : UINT8_MAX;
}

static void content_compute_fingerprint(struct contents *contents, struct content *content, uint32_t part,
                                        const uint8_t *block)
{
    struct part_anchor found[ANCHORS_MAX];
    int count = part_anchors(contents->shape, part, block, found);
    CHECK(count >= 0 && count <= ANCHORS_MAX);
    bool is_new;
    uint32_t anchors = intern_put(&contents->anchors, 0, found, (size_t)count * sizeof *found, &is_new);
    struct digest canonical = part_canonical_digest(contents->shape, part, block, contents->scratch);
    content->fingerprint = (struct part_fingerprint){
        .digest = digest_at(canonical, part),
        .anchor_count = count,
        .anchors = intern_bytes(&contents->anchors, anchors, NULL),
    };
}

/* Sets the view of the disk. `block` is temporary, so the view must point into the stored copy. */
static void content_compute_view(struct content_body *content, const uint8_t *block)
{
    struct disk_view *view = &content->view;
    part_disk_view(block, view);
    uint64_t offset = view->end > view->start ? (uint64_t)(view->bytes - block) : 0;
    CHECK(offset + (view->end - view->start) <= content->length);
    view->bytes = (const uint8_t *)content->stored + offset;
}

#define PACKED_LEAST_BYTES 256
#define SALT_PACKED (UINT32_C(1) << 31)

static bool part_is_disk(const struct world_shape *shape, uint32_t part)
{
    return part >= shape_part_disk(shape, 0) && part < shape_part_connection(shape, 0);
}

/* Nodes read their disks in place. */
static bool content_is_packed(const struct world_shape *shape, uint32_t part, uint64_t used)
{
    return used >= PACKED_LEAST_BYTES && used % sizeof(uint32_t) == 0 && !part_is_disk(shape, part);
}

static uint32_t contents_store(struct contents *contents, uint32_t part, const uint8_t *block, uint64_t used,
                               bool *ret_new)
{
    if (!content_is_packed(contents->shape, part, used))
        return intern_put(&contents->intern, part, block, used, ret_new);
    if (contents->patterns[part] == NULL)
        contents->patterns[part] = memcpy(host_reserve(part_block_bytes(contents->shape, part)), block, used);
    size_t bytes = packing_write(block, used, contents->patterns[part], contents->packed);
    return intern_put(&contents->intern, part | SALT_PACKED, contents->packed, bytes, ret_new);
}

void contents_read(const struct contents *contents, uint32_t content, uint8_t *ret_block)
{
    const struct content_body *body = contents_body(contents, content);
    if (content_is_packed(contents->shape, body->part, body->length))
        packing_read(body->stored, contents->patterns[body->part], ret_block);
    else
        memcpy(ret_block, body->stored, body->length);
}

uint32_t contents_put(struct contents *contents, uint32_t part, const uint8_t *block)
{
    const struct world_shape *shape = contents->shape;
    uint64_t used = part_used_bytes(shape, part, block);
    CHECK(used <= contents->scratch_bytes);
    bool is_new;
    uint32_t number = contents_store(contents, part, block, used, &is_new);
    if (!is_new)
        return number;

    struct content_body body = {
        .part = part, .length = (uint32_t)used, .stored = intern_bytes(&contents->intern, number, NULL)};
    struct content content = {0};
    content.up = part < shape->actor_count && part_actor_up(block);
    if (part == shape_part_budget(shape)) {
        content.exhausted = (uint16_t)budgets_exhausted(shape, block);
        content.faultless = !budgets_allow_fault(shape, block);
    }
    if (part_is_disk(shape, part))
        content_compute_view(&body, block);
    content_compute_offers(contents, &content, part, block);
    content_compute_fingerprint(contents, &content, part, block);
    steady_reserve(&contents->bodies, number);
    memcpy(steady_at(&contents->bodies, number - 1), &body, sizeof body);
    steady_reserve(&contents->known, number);
    memcpy(steady_at(&contents->known, number - 1), &content, sizeof content);
    steady_reserve(&contents->orders, number);
    memcpy(steady_at(&contents->orders, number - 1), &content.order, sizeof content.order);
    return number;
}
