/* Counts the records that a partition of a Kafka-style log lost after all consumer groups had processed them. A branch
 * is the series of records that one leader appended. A new leader with a shorter log erases the end of a branch. */
#include "analysis/measures/messages/erased_records.h"

struct branch {
    uint64_t term;
    uint64_t first;   /* offset */
    uint64_t trimmed; /* retention has removed its offsets below this one */
    uint32_t parent;  /* 1 + its number; 0: none */
    struct intervals finished;
};

static struct branch *branch_at(const struct erasures *erasures, uint32_t branch)
{
    return &g_array_index(erasures->branches, struct branch, branch - 1);
}

uint32_t erasures_newest(const struct erasures *erasures)
{
    return erasures->branches != NULL ? erasures->branches->len : 0;
}

uint32_t erasures_owner(const struct erasures *erasures, uint64_t offset)
{
    uint32_t number = erasures_newest(erasures);
    while (number != 0 && branch_at(erasures, number)->first > offset)
        number = branch_at(erasures, number)->parent;
    return number;
}

void erasures_branch(struct erasures *erasures, uint64_t term, uint64_t last_term, uint64_t end)
{
    uint32_t newest = erasures_newest(erasures), parent = newest;
    while (parent != 0 && last_term != 0 && branch_at(erasures, parent)->term != last_term)
        parent--;
    parent = parent != 0 ? parent : newest;
    while (parent != 0 && branch_at(erasures, parent)->first >= end)
        parent = branch_at(erasures, parent)->parent;
    if (erasures->branches == NULL)
        erasures->branches = g_array_new(FALSE, FALSE, sizeof(struct branch));
    g_array_append_vals(erasures->branches, &(struct branch){.term = term, .first = end, .parent = parent}, 1);
}

/* An ancestor that was trimmed up to its child is gone, and so are its own ancestors. */
void erasures_trim(struct erasures *erasures, uint64_t start)
{
    for (uint32_t number = erasures_newest(erasures); number != 0;) {
        struct branch *branch = branch_at(erasures, number);
        if (branch->trimmed >= start)
            return;
        branch->trimmed = start;
        start = MIN(start, branch->first);
        number = branch->parent;
    }
}

void erasures_finish(struct erasures *erasures, uint32_t branch, uint64_t offset)
{
    if (branch != 0)
        intervals_add(&branch_at(erasures, branch)->finished, offset);
}

static uint64_t finished_from(const struct branch *branch, uint64_t offset)
{
    uint64_t count = 0;
    for (guint i = 0; branch->finished.list != NULL && i < branch->finished.list->len; i++) {
        const struct span *span = &g_array_index(branch->finished.list, struct span, i);
        count += span->last >= offset ? span->last + 1 - MAX(span->first, offset) : 0;
    }
    return count;
}

uint64_t erasures_count(const struct erasures *erasures)
{
    uint64_t count = 0, end = UINT64_MAX;
    for (uint32_t number = erasures_newest(erasures), ancestor = number; number != 0; number--) {
        const struct branch *branch = branch_at(erasures, number);
        count += finished_from(branch, MAX(branch->trimmed, number == ancestor ? end : 0));
        if (number == ancestor) {
            end = branch->first;
            ancestor = branch->parent;
        }
    }
    return count;
}

void erasures_clear(struct erasures *erasures)
{
    for (uint32_t number = erasures_newest(erasures); number != 0; number--)
        intervals_clear(&branch_at(erasures, number)->finished);
    g_clear_pointer(&erasures->branches, g_array_unref);
}
