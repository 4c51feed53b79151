/* Numbers lists of tasks, and decides which tasks a level runs next. Only silent tasks can be overtaken, so each part
 * gets its inputs in the same order as in world_apply(). */
#include "sim/check/symbolic/symbolic.h"

struct tasks work_tasks(const struct symbolic *search, uint32_t work)
{
    size_t bytes = work == WORK_DONE ? 0 : intern_key_bytes(&search->works, work);
    return (struct tasks){intern_item(&search->works, work), (uint32_t)(bytes / sizeof(struct task))};
}

uint32_t work_put(struct symbolic *search, struct tasks tasks)
{
    return tasks.count == 0 ? WORK_DONE : intern_put(&search->works, tasks.list, tasks.count * sizeof *tasks.list);
}

static uint32_t work_join(struct symbolic *search, uint32_t first, uint32_t second)
{
    if (first == WORK_DONE || second == WORK_DONE)
        return first | second;
    uint32_t known = pairs_get(&search->joined, 0, first, second);
    if (known != 0)
        return known;
    struct tasks head = work_tasks(search, first), tail = work_tasks(search, second);
    struct task both[head.count + tail.count];
    memcpy(both, head.list, head.count * sizeof *both);
    memcpy(both + head.count, tail.list, tail.count * sizeof *both);
    uint32_t work = work_put(search, (struct tasks){both, head.count + tail.count});
    return pairs_put(&search->joined, 0, first, second, work);
}

static enum plan_place task_place(const struct symbolic *search, uint32_t level, struct task task)
{
    uint32_t own = search->level_of[task.part];
    return own == level ? PLAN_HERE : own > level ? PLAN_BELOW : PLAN_ABOVE;
}

static uint32_t plan_make(struct symbolic *search, uint32_t level, uint32_t work)
{
    enum { NOW, BEFORE, AFTER, GROUPS };
    struct tasks tasks = work_tasks(search, work);
    struct task groups[GROUPS][tasks.count + 1];
    uint32_t counts[GROUPS] = {0}, ready = 0, number = (uint32_t)steady_append(&search->plans, 1);
    struct plan *plan = steady_at(&search->plans, number);
    plan->place = PLAN_ABOVE;
    for (; ready < tasks.count && (ready == 0 || tasks.list[ready - 1].kind == TASK_SILENT); ready++)
        if (task_place(search, level, tasks.list[ready]) < plan->place)
            plan->place = task_place(search, level, tasks.list[ready]);
    for (uint32_t i = 0; i < tasks.count; i++) {
        enum plan_place place = task_place(search, level, tasks.list[i]);
        unsigned group = i < ready && tasks.list[i].kind == TASK_SILENT ? BEFORE : AFTER;
        group = i < ready && place == plan->place ? NOW : group;
        groups[group][counts[group]++] = tasks.list[i];
        plan->leaves |= place == PLAN_ABOVE;
    }
    plan->settles = !plan->leaves && tasks.list[ready - 1].kind == TASK_SILENT;
    plan->now = work_put(search, (struct tasks){groups[NOW], counts[NOW]});
    plan->before = work_put(search, (struct tasks){groups[BEFORE], counts[BEFORE]});
    plan->after = work_put(search, (struct tasks){groups[AFTER], counts[AFTER]});
    plan->rest = work_join(search, plan->before, plan->after);
    return pairs_put(&search->plan_of, 0, work, level, number + 1);
}

const struct plan *work_plan(struct symbolic *search, uint32_t level, uint32_t work)
{
    uint32_t known = pairs_get(&search->plan_of, 0, work, level);
    return steady_at(&search->plans, (known != 0 ? known : plan_make(search, level, work)) - 1);
}

uint32_t work_resume(struct symbolic *search, const struct plan *plan, uint32_t returned)
{
    if (returned == WORK_DONE)
        return plan->rest;
    return work_join(search, work_join(search, plan->before, returned), plan->after);
}
