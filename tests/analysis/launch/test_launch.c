/* The launcher gives a child its input, its descriptors and its place, and brings back its outputs and its status. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "analysis/launch/launch.h"

#define SHELL(script) ((const char *[]){"sh", "-c", script, NULL})

static void the_outputs_are_apart_or_joined(void **state)
{
    (void)state;
    g_autoptr(GString) output = g_string_new(NULL), messages = g_string_new(NULL), both = g_string_new(NULL);
    struct launch launch = {.words = SHELL("echo a; echo b >&2; echo c; exit 3")};
    assert_int_equal(launch_run(&launch, output, messages, NULL), W_EXITCODE(3, 0));
    assert_string_equal(output->str, "a\nc\n");
    assert_string_equal(messages->str, "b\n");
    launch_run(&launch, both, NULL, NULL);
    assert_string_equal(both->str, "a\nb\nc\n");
}

static void more_bytes_than_a_pipe_holds_block_neither_process(void **state)
{
    (void)state;
    g_autoptr(GString) output = g_string_new(NULL), messages = g_string_new(NULL);
    g_autofree char *input = g_strnfill(1000000, 'x');
    struct launch launch = {.words = SHELL("cat /dev/stdin >&2; cat /dev/stdin"), .input = input};
    assert_int_equal(launch_run(&launch, output, messages, NULL), 0);
    assert_int_equal(output->len, 1000000);
    assert_int_equal(messages->len, 1000000);
}

static void a_child_has_its_directory_and_environment_and_no_other_descriptor(void **state)
{
    (void)state;
    g_autoptr(GString) output = g_string_new(NULL);
    assert_int_equal(dup2(STDERR_FILENO, 77), 77);
    struct launch launch = {.words = SHELL("echo $PWD $WORD; test ! -e /proc/$$/fd/77"),
                            .directory = "/",
                            .environment = (char *[]){"WORD=given", NULL}};
    assert_int_equal(launch_run(&launch, output, NULL, NULL), 0);
    assert_string_equal(output->str, "/ given\n");
    close(77);
}

static void session_begin(G_GNUC_UNUSED void *context)
{
    setsid();
}

static void a_prepared_child_answers_on_its_fourth_descriptor(void **state)
{
    (void)state;
    int ends[2];
    char answer[8] = "";
    assert_int_equal(pipe(ends), 0);
    struct launch launch = {.words = SHELL("printf yes >&3"), .prepare = session_begin};
    pid_t child = launch_start(&launch, (int[]){-1, -1, -1, ends[1]}, NULL);
    close(ends[1]);
    assert_int_equal(read(ends[0], answer, sizeof answer), 3);
    assert_int_equal(getsid(child), child);
    assert_int_equal(launch_wait(child), 0);
    close(ends[0]);
}

static void a_child_that_exceeds_the_patience_is_killed(void **state)
{
    (void)state;
    g_autoptr(GString) output = g_string_new(NULL);
    struct launch launch = {.words = (const char *[]){"sleep", "20", NULL}, .patience_ms = 1};
    assert_int_equal(launch_run(&launch, output, NULL, NULL), W_EXITCODE(0, SIGKILL));
}

static void the_status_arrives_although_children_were_ignored(void **state)
{
    (void)state;
    g_autoptr(GString) output = g_string_new(NULL);
    signal(SIGCHLD, SIG_IGN);
    assert_int_equal(launch_run(&(struct launch){.words = SHELL("exit 5")}, output, NULL, NULL), W_EXITCODE(5, 0));
}

static void a_missing_program_is_an_error(void **state)
{
    (void)state;
    g_autoptr(GString) output = g_string_new(NULL);
    g_autoptr(GError) error = NULL;
    assert_int_equal(launch_run(&(struct launch){.words = SHELL("true"), .file = "/none"}, output, NULL, &error), -1);
    assert_true(g_error_matches(error, G_SPAWN_ERROR, G_SPAWN_ERROR_NOENT));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_outputs_are_apart_or_joined),
        cmocka_unit_test(more_bytes_than_a_pipe_holds_block_neither_process),
        cmocka_unit_test(a_child_has_its_directory_and_environment_and_no_other_descriptor),
        cmocka_unit_test(a_prepared_child_answers_on_its_fourth_descriptor),
        cmocka_unit_test(a_child_that_exceeds_the_patience_is_killed),
        cmocka_unit_test(the_status_arrives_although_children_were_ignored),
        cmocka_unit_test(a_missing_program_is_an_error),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
