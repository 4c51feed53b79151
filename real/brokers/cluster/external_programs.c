/* Finds and starts external programs for `crashq live`, such as a broker's server and tools. A child lives in the
 * network namespace that its parent is in at that moment. */
#include "real/brokers/cluster/internal.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "analysis/launch/launch.h"

char *program_find(const char *directory, const char *name)
{
    static const char *const places[] = {".", "bin", "sbin", "usr/bin", "usr/sbin"};
    g_autofree char *on_path = directory == NULL ? g_find_program_in_path(name) : NULL;
    if (on_path != NULL)
        return g_canonicalize_filename(on_path, NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(places); i++) {
        g_autofree char *path = g_build_filename(directory != NULL ? directory : "/", places[i], name, NULL);
        if (g_file_test(path, G_FILE_TEST_IS_REGULAR) && access(path, X_OK) == 0)
            return g_canonicalize_filename(path, NULL);
    }
    return NULL;
}

char *program_relative_path(const char *program, const char *relative)
{
    g_autofree char *real = realpath(program, NULL);
    g_autofree char *directory = g_path_get_dirname(real != NULL ? real : program);
    return g_canonicalize_filename(relative, directory);
}

void program_signals_unblock(void)
{
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

/* A shell lets its background jobs ignore SIGINT. */
void program_signals_reset(G_GNUC_UNUSED void *context)
{
    program_signals_unblock();
    for (int number = 1; number < NSIG; number++)
        signal(number, SIG_DFL);
}

void program_group_found(void *context)
{
    program_signals_reset(context);
    setpgid(0, 0);
}

pid_t program_start(const char *const *argv, char **environment, struct confinement *confinement, const char *log,
                    GError **error)
{
    g_autofree char *found = argv[0][0] == '/' ? NULL : program_find(NULL, argv[0]);
    int output = open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (output < 0) {
        g_set_error_literal(error, G_SPAWN_ERROR, G_SPAWN_ERROR_FAILED, g_strerror(errno));
        return 0;
    }
    struct launch launch = {
        .words = argv, .file = found, .environment = environment, .prepare = confinement_enter, .context = confinement};
    pid_t pid = launch_start(&launch, (int[]){-1, output, output, -1}, error);
    close(output);
    return pid;
}

static bool output_collect(struct launch launch, char **ret_output)
{
    g_autofree char *found = launch.words[0][0] == '/' ? NULL : program_find(NULL, launch.words[0]);
    g_autoptr(GError) error = NULL;
    g_autoptr(GString) output = g_string_new(NULL);
    launch.file = found;
    int status = launch_run(&launch, output, NULL, &error);
    *ret_output = g_strstrip(g_strdup(error != NULL ? error->message : output->str));
    return status == 0;
}

bool program_run(const char *const *argv, const char *input, int patience_ms, char **ret_output)
{
    struct launch launch = {
        .words = argv, .prepare = program_signals_reset, .input = input, .patience_ms = patience_ms};
    return output_collect(launch, ret_output);
}

bool program_run_confined(const char *const *argv, struct confinement *confinement, const char *input, int patience_ms,
                          char **ret_output)
{
    struct launch launch = {.words = argv,
                            .prepare = confinement_enter,
                            .context = confinement,
                            .input = input,
                            .patience_ms = patience_ms};
    return output_collect(launch, ret_output);
}
