/* The runner hands over the records in the order of their tasks, and performs only those that it has not stored. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "commands/study/folder/folder.h"
#include "commands/study/runner/runner.h"

/* A record is "SEED.PART". */
struct notes {
    GString *accepted;
    GAsyncQueue *later;  /* not NULL: the first task waits until the last one has begun */
    guint64 tasks;       /* ... of so many */
    const char *last;    /* the record after which the work ends */
    const char *stopped; /* the record whose task is stopped */
};

static void *note_perform(void *context, const struct task *task)
{
    struct notes *notes = context;
    if (notes->later != NULL && task->number == 0)
        g_async_queue_pop(notes->later);
    else if (notes->later != NULL && task->number == notes->tasks - 1)
        g_async_queue_push(notes->later, notes);
    g_autofree char *record = g_strdup_printf("%u.%u", (guint)task->seed, task->part);
    return g_strcmp0(record, notes->stopped) == 0 ? NULL : g_steal_pointer(&record);
}

static char *note_write(G_GNUC_UNUSED void *context, G_GNUC_UNUSED const struct task *task, const void *record)
{
    return g_strdup(record);
}

static void *note_read(G_GNUC_UNUSED void *context, G_GNUC_UNUSED const struct task *task, const char *text)
{
    return g_strconcat("stored-", text, NULL);
}

static bool note_accept(void *context, G_GNUC_UNUSED const struct task *task, void *data)
{
    struct notes *notes = context;
    g_autofree char *record = data;
    g_string_append_printf(notes->accepted, "%s ", record);
    return g_strcmp0(record, notes->last) != 0;
}

/* Runs the seeds from 7 on, each with two parts. */
static void assert_accepts(struct runner *runner, struct notes notes, guint64 certain, const char *wanted)
{
    notes.accepted = g_string_new(NULL);
    runner_run(runner, &(struct work){.context = &notes,
                                      .tasks = notes.tasks,
                                      .seed = 7,
                                      .parts = 2,
                                      .perform = note_perform,
                                      .write = note_write,
                                      .read = note_read,
                                      .accept = note_accept,
                                      .free = g_free,
                                      .certain = certain});
    assert_string_equal(notes.accepted->str, wanted);
    g_string_free(notes.accepted, TRUE);
}

static void records_wait_for_a_slow_first_task(G_GNUC_UNUSED void **state)
{
    g_autoptr(GAsyncQueue) later = g_async_queue_new();
    struct runner runner = runner_new(2, true);
    assert_accepts(&runner, (struct notes){.tasks = 5, .later = later}, 0, "7.0 7.1 8.0 8.1 9.0 ");
}

static void finished_records_after_the_last_one_do_not_count(G_GNUC_UNUSED void **state)
{
    g_autoptr(GAsyncQueue) later = g_async_queue_new();
    struct runner runner = runner_new(2, true);
    assert_accepts(&runner, (struct notes){.tasks = 5, .later = later, .last = "7.1"}, 0, "7.0 7.1 ");
}

static void a_stopped_task_ends_the_work(G_GNUC_UNUSED void **state)
{
    struct runner runner = runner_new(1, true);
    assert_accepts(&runner, (struct notes){.tasks = 5, .stopped = "8.0"}, 0, "7.0 7.1 ");
    assert_int_equal(runner.performed, 3);
}

static void only_certain_and_stored_tasks_count_after_the_deadline(G_GNUC_UNUSED void **state)
{
    g_autofree char *directory = g_dir_make_tmp(NULL, NULL);
    const struct output_options resuming = {.resume = true, .quiet = true};
    for (guint64 command = 0; command < 2; command++) {
        struct runner runner = runner_new(2, true);
        runner.deadline_us = g_get_monotonic_time();
        assert_int_equal(runner_open(&runner, directory, "notes", &resuming), EXIT_HELD);
        assert_accepts(&runner, (struct notes){.tasks = 9}, command == 0 ? 3 : 1,
                       command == 0 ? "7.0 7.1 8.0 " : "stored-7.0 stored-7.1 stored-8.0 ");
        runner_close(&runner, false);
    }
    result_remove_tree(directory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(records_wait_for_a_slow_first_task),
        cmocka_unit_test(finished_records_after_the_last_one_do_not_count),
        cmocka_unit_test(a_stopped_task_ends_the_work),
        cmocka_unit_test(only_certain_and_stored_tasks_count_after_the_deadline),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
