#include "commands/brokers/live/program.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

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

char *program_beside(const char *program, const char *relative)
{
    g_autofree char *real = realpath(program, NULL);
    g_autofree char *directory = g_path_get_dirname(real != NULL ? real : program);
    return g_canonicalize_filename(relative, directory);
}

static pid_t program_spawn(const char *const *argv, char **environment, int input, int output)
{
    g_autofree char *found = argv[0][0] == '/' ? NULL : program_find(NULL, argv[0]);
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    sigset_t all;
    pid_t pid = 0;
    sigfillset(&all);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigdefault(&attributes, &all); /* a shell lets its background jobs ignore SIGINT */
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&files, output, STDERR_FILENO);
    int error = input < 0 || output < 0 ? EBADF
                                        : posix_spawn(&pid, found != NULL ? found : argv[0], &files, &attributes,
                                                      (char *const *)argv, environment);
    posix_spawn_file_actions_destroy(&files);
    posix_spawnattr_destroy(&attributes);
    errno = error;
    return error == 0 ? pid : 0;
}

pid_t program_start(const char *const *argv, char **environment, const char *log)
{
    int input = open("/dev/null", O_RDONLY | O_CLOEXEC);
    int output = open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    pid_t pid = program_spawn(argv, environment, input, output);
    close(input);
    close(output);
    return pid;
}

static bool program_wait(pid_t pid, int patience_ms)
{
    gint64 until_us = g_get_monotonic_time() + patience_ms * G_TIME_SPAN_MILLISECOND;
    int status = -1;
    while (waitpid(pid, &status, WNOHANG) == 0) {
        if (g_get_monotonic_time() > until_us)
            kill(pid, SIGKILL);
        g_usleep(G_TIME_SPAN_MILLISECOND);
    }
    return status == 0;
}

bool program_run(const char *const *argv, const char *input, int patience_ms, char **ret_output)
{
    int in = memfd_create("input", MFD_CLOEXEC), out = memfd_create("output", MFD_CLOEXEC);
    pid_t pid = pwrite(in, input, strlen(input), 0) >= 0 ? program_spawn(argv, environ, in, out) : 0;
    GString *output = g_string_new(pid == 0 ? g_strerror(errno) : "");
    bool succeeded = pid != 0 && program_wait(pid, patience_ms);
    char bytes[4096];
    for (ssize_t length; (length = pread(out, bytes, sizeof bytes, (off_t)output->len)) > 0;)
        g_string_append_len(output, bytes, length);
    close(in);
    close(out);
    *ret_output = g_strstrip(g_string_free(output, FALSE));
    return succeeded;
}
