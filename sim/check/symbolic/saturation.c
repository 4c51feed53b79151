/* Closes a set under the free actions by saturation: the lower levels reach their fixed point before a level fires
 * its own actions. Closed sets are much smaller diagrams than the layers of a breadth-first search.
 *
 * Each value of the level gets a row. A value is ranked after the values that lead to it, so most rows fire once. */
#include "sim/check/symbolic/symbolic.h"

#define COLLECT_WORDS (UINT32_C(1) << 29) /* collect a heap of this size even if memory is plentiful */

static struct value_note *note_of(const struct symbolic *search, uint32_t value)
{
    return (struct value_note *)(void *)search->notes.items + value;
}

static struct saturation_row *row_of(struct symbolic *search, uint32_t value)
{
    struct saturation_row *rows = (void *)search->rows.items;
    struct value_note *note = note_of(search, value);
    if (note->row >= search->row_count || rows[note->row].value != value) {
        note->row = search->row_count++;
        steady_cover(&search->rows, note->row);
        rows[note->row] = (struct saturation_row){.value = value};
    }
    return &rows[note->row];
}

/* `source` is the value that has fired, or 0. */
static void row_extend(struct symbolic *search, struct min_heap *queue, struct arc arc, uint32_t source)
{
    struct saturation_row *row = row_of(search, arc.value);
    struct value_note *note = note_of(search, arc.value);
    if (source != 0 && source != arc.value && note->rank <= note_of(search, source)->rank)
        note->rank = note_of(search, source)->rank + 1;
    if (row->pending == SET_EMPTY)
        min_heap_put(queue, source == arc.value ? 0 : note->rank, note->row);
    row->pending = diagram_union(&search->store, row->pending, arc.child);
    search->queue_count = queue->base + queue->count;
}

static uint32_t rows_set(struct symbolic *search, uint32_t first_row)
{
    const struct saturation_row *rows = (void *)search->rows.items;
    uint32_t first = search->move_count, base = search->store.top;
    for (uint32_t i = first_row; i < search->row_count; i++)
        image_push(search, (struct move){WORK_DONE, rows[i].value, rows[i].reached});
    image_group(search, first);
    return search->store.top > base ? diagram_stack(&search->store)[--search->store.top].child : SET_EMPTY;
}

void saturation_publish(struct symbolic *search)
{
    if (search->row_count > 0)
        search->phase->reached = rows_set(search, 0);
}

/* Runs between two rows of the top level, when only the rows and the phases refer to sets. */
static void garbage_collect(struct symbolic *search)
{
    struct diagrams *store = &search->store;
    bool due = store->used > COLLECT_WORDS || search->explorer->options->collects_often ||
               !memory_fits(&search->explorer->memory, store->used * sizeof(uint32_t) / 2);
    if (!due || store->used / 2 < search->kept)
        return;
    diagrams_collect_begin(store);
    for (uint32_t i = 0; i < search->row_count; i++) {
        struct saturation_row *row = steady_at(&search->rows, i);
        row->reached = diagram_keep(store, row->reached);
        row->pending = diagram_keep(store, row->pending);
    }
    for (uint32_t i = 0; i < search->phases.count; i++) {
        struct phase *phase = steady_at(&search->phases, i);
        phase->entries = diagram_keep(store, phase->entries);
        phase->pending = diagram_keep(store, phase->pending);
        phase->reached = diagram_keep(store, phase->reached);
        phase->idle = diagram_keep(store, phase->idle);
    }
    diagrams_collect_end(store);
    search->kept = search->counted = store->used;
}

static uint32_t saturate(struct symbolic *search, uint32_t level, uint32_t set, uint32_t first_row);

static void row_fire(struct symbolic *search, uint32_t level, struct min_heap *queue, struct saturation_row *row)
{
    struct diagrams *store = &search->store;
    struct diagram *pending = diagram_at(store, row->pending);
    if (row->pending != SET_END && pending->closure == 0)
        pending->closure = saturate(search, level + 1, row->pending, search->row_count);
    uint32_t before = row->reached, first = search->move_count;
    uint32_t closed = row->pending == SET_END ? SET_END : pending->closure;
    row->reached = diagram_union(store, before, closed);
    row->pending = SET_EMPTY;
    if (row->reached != before)
        image_fire(search, level, (struct arc){row->value, closed}, SELECT_FREE,
                   level == LEVEL_TOP ? WANT_ALL : WANT_STAYING);
    for (uint32_t i = first; i < search->move_count; i++) {
        const struct move *move = steady_at(&search->moves, i);
        if (move->work == WORK_DONE)
            row_extend(search, queue, (struct arc){move->value, move->child}, row->value);
        else
            symbolic_receive(search, move->work, diagram_prepend(store, move->value, move->child), 0);
    }
    search->move_count = first;
}

/* The rows from `first_row` on hold states that are already closed. The result includes them. */
static uint32_t saturate(struct symbolic *search, uint32_t level, uint32_t set, uint32_t first_row)
{
    struct diagrams *store = &search->store;
    struct min_heap queue = {.array = &search->queues, .base = search->queue_count};
    for (uint32_t i = 0; i < diagram_at(store, set)->count; i++)
        row_extend(search, &queue, diagram_at(store, set)->arcs[i], 0);
    while (queue.count > 0) {
        row_fire(search, level, &queue, steady_at(&search->rows, min_heap_take(&queue)));
        if (level == LEVEL_TOP && store->used / 5 * 4 > search->counted)
            symbolic_count(search);
        if (level == LEVEL_TOP)
            garbage_collect(search);
    }
    uint32_t closed = rows_set(search, first_row);
    search->row_count = first_row;
    search->queue_count = queue.base;
    return diagram_at(store, closed)->closure = closed;
}

void saturation_run(struct symbolic *search)
{
    struct phase *phase = search->phase;
    const struct diagram *reached = diagram_at(&search->store, phase->reached);
    uint32_t fresh = diagram_minus(&search->store, phase->pending, phase->reached);
    for (uint32_t i = 0; i < reached->count; i++)
        row_of(search, reached->arcs[i].value)->reached = reached->arcs[i].child;
    phase->pending = SET_EMPTY;
    phase->reached = saturate(search, LEVEL_TOP, fresh, 0);
}
