/* The files of an isolated run, for the present user and, as root, for one without privileges. Each case runs in a
 * process of its own, because a process cannot leave its namespaces.
 *
 * Requires: namespaces overlays */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <glib.h>
#include <grp.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "real/supervisor/supervisor.h"

#define NOBODY 65534
#define FAILED 1
#define NO_OVERLAYS 2

/* Scripts find the working directory in $WORK, a name directly in /tmp in $COMMON, and a file that the host has open in
 * $OPEN. The first file of $WORK is `old`. */
struct trial {
    const char *parent, *open_in; /* of $WORK and $OPEN; NULL: the latter is in $WORK */
    bool discards_writes;
    const char *inside, *afterwards;
};

static int status_of(pid_t id)
{
    int status = 0;
    return waitpid(id, &status, 0) == id && WIFEXITED(status) ? WEXITSTATUS(status) : FAILED;
}

static bool script_passes(const struct isolation *isolation, const char *script)
{
    pid_t id = isolation_fork(isolation);
    if (id == 0)
        _exit(execlp("sh", "sh", "-ec", script, NULL));
    return status_of(id) == 0;
}

/* The same operations as those of the product, by other programs. */
static bool machine_has_overlays(void)
{
    return script_passes(NULL, "exec 2>/dev/null; [ $(findmnt -rn -o TARGET | grep -c ^/tmp/) = 0 ]; "
                               "unshare -rmnpif --mount-proc sh -ec 'mount -t tmpfs tmpfs /dev/shm; cd /dev/shm; "
                               "mkdir -p u w m l/folder/old; "
                               "mount -t overlay -o lowerdir=l,upperdir=u,workdir=w,userxattr overlay m; "
                               "rm -r m/folder; mkdir m/folder'");
}

static int trial_run(const struct trial *trial)
{
    g_autofree char *work = g_strdup_printf("%s/a,b-%08x", trial->parent, g_random_int());
    g_autofree char *plain = g_strdelimit(g_path_get_basename(work), ",", '-');
    g_autofree char *common = g_strconcat("/tmp/", plain, NULL);
    g_autofree char *shared = g_strconcat(trial->open_in != NULL ? trial->open_in : work, "/open-", plain, NULL);
    struct isolation isolation = {.discards_writes = trial->discards_writes};
    g_setenv("WORK", work, TRUE);
    g_setenv("COMMON", common, TRUE);
    g_setenv("OPEN", shared, TRUE);
    if (mkdir(work, 0700) != 0 || chdir(work) != 0 ||
        !script_passes(NULL, "echo old >old; mkdir folder; touch folder/file; echo old >$COMMON") ||
        open(shared, O_RDONLY | O_CREAT | O_CLOEXEC, 0600) < 0)
        return FAILED;
    int status = NO_OVERLAYS;
    if (machine_has_overlays())
        status = isolation_enter(&isolation, false) && isolation.own_files == trial->discards_writes &&
                         script_passes(&isolation, trial->inside) && script_passes(NULL, trial->afterwards)
                     ? 0
                     : FAILED;
    isolation_end(&isolation);
    script_passes(NULL, "rm -rf $WORK $COMMON $COMMON.new $OPEN");
    return status;
}

static void trial_passes(struct trial trial)
{
    for (int drops = 0; drops <= (geteuid() == 0); drops++) {
        pid_t id = fork();
        if (id == 0 && drops &&
            (setgroups(0, NULL) != 0 || setgid(NOBODY) != 0 || setuid(NOBODY) != 0 || prctl(PR_SET_DUMPABLE, 1) != 0))
            _exit(NO_OVERLAYS);
        if (id == 0)
            _exit(trial_run(&trial));
        int status = status_of(id);
        if (status == NO_OVERLAYS)
            fail_msg("this machine gives the user %d no overlays", drops ? NOBODY : (int)geteuid());
        assert_int_equal(status, 0);
    }
}

#define WRITES_ALL                                                                                                     \
    "grep -q old old; grep -q old $COMMON; echo new >old; echo new >$COMMON; touch new $WORK/absolute $COMMON.new; "   \
    "rm -r folder; mkdir folder; echo line >>$OPEN"
#define COMMON_IS_UNCHANGED "grep -q old $COMMON; [ ! -e $COMMON.new ]; grep -q line $OPEN; "

static void only_the_files_directly_in_tmp_are_private_by_default(void **state)
{
    (void)state;
    trial_passes((struct trial){"/tmp", "/tmp", false, WRITES_ALL,
                                COMMON_IS_UNCHANGED "grep -q new old; [ -e new ]; [ -e absolute ]"});
}

static void discarded_writes_reach_only_the_open_files_of_the_host(void **state)
{
    (void)state;
    static const char *const places[][2] = {{"/tmp", "/tmp"}, {"/tmp", NULL}, {"/var/tmp", NULL}, {"/tmp", "/dev/shm"}};
    for (size_t i = 0; i < G_N_ELEMENTS(places); i++)
        trial_passes((struct trial){places[i][0], places[i][1], true, WRITES_ALL,
                                    COMMON_IS_UNCHANGED
                                    "grep -q old old; [ ! -e new ]; [ ! -e absolute ]; [ -e folder/file ]"});
}

static void a_directory_with_mounts_below_it_stays_shared_and_says_so(void **state)
{
    (void)state;
    struct isolation isolation = {.discards_writes = true};
    pid_t id = fork();
    if (id == 0) {
        bool runs =
            chdir("/") == 0 && isolation_enter(&isolation, true) && script_passes(&isolation, "[ -d proc/self ]");
        isolation_end(&isolation);
        _exit(runs && !isolation.own_files ? 0 : FAILED);
    }
    assert_int_equal(status_of(id), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_the_files_directly_in_tmp_are_private_by_default),
        cmocka_unit_test(discarded_writes_reach_only_the_open_files_of_the_host),
        cmocka_unit_test(a_directory_with_mounts_below_it_stays_shared_and_says_so),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
