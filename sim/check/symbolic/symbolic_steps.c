/* Performs tasks on the parts of a single level, with the memoised steps of the explicit search. It must produce the
 * same transitions as expand.c, which test_symbolic.c verifies. */
#include "models/base/check.h"
#include "sim/check/symbolic/symbolic.h"

struct cursor {
    struct symbolic *search;
    const uint32_t *contents;
    struct tasks tasks;
    uint32_t level, at; /* at: the current task */
};

static void perform(struct cursor cursor);

/* PUSHED can cause BLOCKED, but that only sets a flag for its connection. step_follow() stops if it does more. */
static struct task task_of(const struct symbolic *search, struct known_input input, uint32_t cut)
{
    uint8_t kind = catalogue_input_at(&search->explorer->catalogue, input.input)->kind;
    bool silent = kind == PART_NONE /* a bundle */ || kind == PART_MONITOR_OBSERVE || kind == PART_BUDGET_SPEND ||
                  kind == PART_DISK_APPEND || kind == PART_DISK_FSYNC || kind == PART_CONNECTION_PUSH ||
                  kind == PART_CONNECTION_PUSHED || kind == PART_CONNECTION_OPEN || kind == PART_CONNECTION_CLOSE ||
                  kind == PART_CONNECTION_END_DIES;
    return (struct task){silent ? TASK_SILENT : TASK_STEP, (uint8_t)input.part, silent ? 0 : (uint16_t)cut, input.input,
                         0};
}

/* Replaces the current task, and continues. */
static void perform_instead(struct cursor cursor, const struct task *effects, uint32_t count)
{
    struct task next[cursor.tasks.count + count];
    uint32_t later = cursor.tasks.count - cursor.at - 1;
    memcpy(next, cursor.tasks.list, cursor.at * sizeof *next);
    for (uint32_t i = 0; i < count; i++)
        next[cursor.at + i] = effects[i];
    memcpy(next + cursor.at + count, cursor.tasks.list + cursor.at + 1, later * sizeof *next);
    cursor.tasks = (struct tasks){next, cursor.at + count + later};
    perform(cursor);
}

/* The same, after the task has changed its part. */
static void perform_changed(struct cursor cursor, uint32_t content, const struct task *effects, uint32_t count)
{
    uint32_t contents[SYMBOLIC_PARTS_MAX], part = cursor.tasks.list[cursor.at].part;
    cursor.contents = memcpy(contents, cursor.contents, cursor.search->level_size[cursor.level] * sizeof *contents);
    contents[cursor.search->place_of[part]] = levels_content(cursor.search, part, content);
    perform_instead(cursor, effects, count);
}

/* A pending cut passes to the first effect on its node. Without such an effect, there is no step to cut. */
static void step_follow(struct cursor cursor, const struct memo_step *step, uint32_t cut)
{
    struct task task = cursor.tasks.list[cursor.at], effects[step->effect_count + 1];
    if (task.kind == TASK_SILENT && step->effect_count > 0 &&
        catalogue_input_at(&cursor.search->explorer->catalogue, task.input)->kind != PART_CONNECTION_PUSHED)
        symbolic_stop(cursor.search, UNSUPPORTED_STEP);
    for (uint32_t i = 0; i < step->effect_count; i++) {
        effects[i] = task_of(cursor.search, step->effects[i], step->effects[i].part + 1 == cut ? cut : 0);
        effects[i].kind = task.kind == TASK_SILENT ? TASK_SILENT : effects[i].kind;
        cut -= effects[i].cut;
    }
    properties_join(&cursor.search->exercised, step->exercised);
    if (cut == 0)
        perform_changed(cursor, step->content, effects, step->effect_count);
}

/* Branches on each random choice, and on each point at which the step can be cut. */
static void perform_step(struct cursor cursor, struct memo_query query, uint16_t *picks)
{
    struct symbolic *search = cursor.search;
    const struct world_shape *shape = search->explorer->shape;
    struct task task = cursor.tasks.list[cursor.at];
    uint32_t number = memo_find(&search->worker->stepper, &query, &(uint32_t){0});
    const struct memo_step *step = memo_at(&search->explorer->memo, number);
    if (step->truncated)
        symbolic_stop(search, explorer_bound_text(1u << step->truncated));
    if (trace_is_wanted(search, step)) {
        search->has_reports = true;
        perform_instead(cursor, &(struct task){TASK_REPORT, (uint8_t)shape_part_budget(shape), 0, number, 0}, 1);
    }
    if (step->term > search->explorer->memo.term_max) {
        search->omits_elections = true;
    } else if (step->kind == STEP_NEEDS_DISK) {
        task.kind = TASK_READ_DISK;
        task.part = (uint8_t)shape_part_disk(shape, task.part);
        perform_instead(cursor, &task, 1);
    } else if (step->kind == STEP_NEEDS_PICK) {
        CHECK(query.pick_count < PICKS_MAX && step->u.ways <= UINT16_MAX);
        uint16_t *pick = &picks[query.pick_count++];
        for (*pick = 0; *pick < step->u.ways; ++*pick)
            perform_step(cursor, query, picks);
    } else if (step->kind == STEP_DONE && task.cut == task.part + 1 && query.cut == 0) {
        for (uint64_t cuts = memo_cuts(&search->worker->stepper, &query, number); cuts != 0; cuts &= cuts - 1) {
            query.cut = (uint32_t)__builtin_ctzll(cuts);
            perform_step(cursor, query, picks);
        }
    } else if (step->kind == STEP_DONE) {
        step_follow(cursor, step, query.cut == 0 ? task.cut : 0);
    }
}

/* The guard comes first, so that no part gets an input that cannot happen. */
static void perform_offer(struct cursor cursor, const struct offer *offer, bool cut, uint32_t exhausted)
{
    const struct explorer *explorer = cursor.search->explorer;
    const struct known_action *known = catalogue_at(&explorer->catalogue, offer->action);
    struct task tasks[known->input_count + 2];
    uint32_t count = 0;
    if (offer->needs != OFFER_NEEDS_NOTHING)
        tasks[count++] = (struct task){TASK_GUARD, (uint8_t)offer->node, 0, offer->needs, 0};
    for (uint32_t i = 0; i < known->input_count; i++)
        tasks[count++] = task_of(cursor.search, known->inputs[i], cut ? known->actor + 1 : 0);
    if (cut)
        tasks[count++] =
            (struct task){TASK_CRASH, (uint8_t)shape_part_disk(explorer->shape, known->actor), 0, exhausted, 0};
    else if (slots_are_reused(cursor.search, offer->action))
        tasks[count++] = (struct task){TASK_REFUSE_AGAIN, (uint8_t)known->actor, 0, offer->action, 0};
    perform_instead(cursor, tasks, count);
}

static void perform_task(struct cursor cursor, struct task task)
{
    const struct explorer *explorer = cursor.search->explorer;
    uint32_t content = cursor.contents[cursor.search->place_of[task.part]];
    const struct offers *offers = contents_offers(&explorer->contents, content);
    if (task.kind == TASK_GUARD) {
        if (offers->up == (task.input == OFFER_NEEDS_UP))
            perform_instead(cursor, NULL, 0);
    } else if (task.kind == TASK_CRASH) {
        for (const struct offer *offer = offers->list + offers->faults; offer < offers->list + offers->count; offer++) {
            const struct action *crash = &catalogue_at(&explorer->catalogue, offer->action)->action;
            if (crash->kind == ACTION_CRASH && crash->argument == ACTION_IN_FLIGHT_DELIVERED &&
                (offer->budgets & task.input) == 0)
                perform_offer(cursor, offer, false, 0);
        }
    } else if (task.kind == TASK_READ_DISK) {
        uint8_t node = (uint8_t)(task.part - shape_part_disk(explorer->shape, 0));
        perform_instead(cursor, &(struct task){TASK_STEP, node, task.cut, task.input, content}, 1);
    } else if (task.kind == TASK_REFUSE_AGAIN) {
        perform_changed(cursor, slots_refuse_again(cursor.search, task.input, content, (uint32_t[2]){0}), NULL, 0);
    } else {
        uint16_t picks[PICKS_MAX] = {0};
        uint64_t edge = memo_edge(&explorer->memo, content, task.input);
        if ((edge & EDGE_PLAIN) == 0)
            perform_step(cursor, (struct memo_query){content, task.input, 0, task.disk, picks, 0}, picks);
        else if (task.cut == 0)
            perform_changed(cursor, (uint32_t)edge, NULL, 0);
    }
}

/* Performs the level's next task. If it has to wait for another level, records an outcome. */
static void perform(struct cursor cursor)
{
    struct symbolic *search = cursor.search;
    for (cursor.at = 0; cursor.at < cursor.tasks.count; cursor.at++) {
        struct task task = cursor.tasks.list[cursor.at];
        if (search->level_of[task.part] == cursor.level) {
            perform_task(cursor, task);
            return;
        }
        if (task.kind != TASK_SILENT)
            break;
    }
    struct level_outcome *outcome = steady_at(&search->outcomes, steady_append(&search->outcomes, 1));
    outcome->work = work_put(search, cursor.tasks);
    outcome->value = levels_value(search, cursor.level, cursor.contents);
}

static void perform_selected(struct cursor cursor, uint32_t content, uint32_t selection)
{
    const struct explorer *explorer = cursor.search->explorer;
    const struct offers *offers = contents_offers(&explorer->contents, content);
    bool faults = (selection & SELECT_FAULTS) != 0;
    cursor.tasks = (struct tasks){&(struct task){0}, 1}; /* a placeholder for the action */
    for (const struct offer *offer = offers->list; offer < offers->list + offers->count; offer++) {
        if (offer->order < ORDER_TIMER && (offer->budgets != 0 || offer->timeout != 0))
            symbolic_stop(cursor.search, UNSUPPORTED_STEP); /* a level alone could not tell whether it is idle */
        uint32_t untimed = offer->budgets != 0 || faults ? SELECT_PAID : SELECT_FREE;
        uint32_t own = offer->timeout == 0 ? untimed : offer->timeout == 1 ? SELECT_IDLE : SELECT_BUSY;
        if (own != (selection & SELECT_BUSY) || (offer->budgets & selection) != 0)
            continue;
        if ((offer->order == ORDER_FAULT) == faults)
            perform_offer(cursor, offer, false, 0);
        else if ((selection & SELECT_CUTS) != 0 &&
                 catalogue_at(&explorer->catalogue, offer->action)->actor < explorer->shape->node_count)
            perform_offer(cursor, offer, true, selection & SELECT_EXHAUSTED);
    }
}

const struct level_outcome *steps_outcomes(struct symbolic *search, uint32_t level, uint32_t value, uint32_t work)
{
    uint32_t known = pairs_get(&search->outcome_of, 0, value, work);
    if (known != 0)
        return steady_at(&search->outcomes, known - 1);
    symbolic_poll(search);
    struct cursor cursor = {.search = search, .level = level, .contents = intern_item(&search->values, value)};
    uint32_t first = (uint32_t)search->outcomes.count;
    if ((work & SELECT_FREE) != 0) {
        for (uint32_t i = 0; i < search->level_size[level]; i++)
            perform_selected(cursor, cursor.contents[i], work);
    } else {
        cursor.tasks = work_tasks(search, work);
        perform(cursor);
    }
    steady_append(&search->outcomes, 1);
    pairs_put(&search->outcome_of, 0, value, work, first + 1);
    return steady_at(&search->outcomes, first);
}
