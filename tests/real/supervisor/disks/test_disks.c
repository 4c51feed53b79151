/* The disks of hosts. Each test runs this program as the driver of a tree, with the name of a subject.
 *
 * Requires: x86-64 ptrace namespaces */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <dirent.h>
#include <linux/aio_abi.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>

#include "models/base/units.h"
#include "real/supervisor/supervisor.h"
#include "tests/real/supervisor/disks/disk_histories.h"

#define NODE 0
#define HISTORIES 400
#define LOSSES 30
#define FSYNC_NS (100 * NS_PER_MS)
#define DATE_S 2000000000

/* ---- inside the tree ---- */

static void disk_empty(void)
{
    g_autofree char *directory = g_build_filename(notes, "disk", NULL);
    isolation_remove(directory, false);
    MUST(mkdir(directory, 0700) == 0 && chdir(directory) == 0);
}

/* The process stays, with its open files. */
static void node_run(void (*work)(void))
{
    int done[2];
    char byte = 0;
    MUST(pipe(done) == 0);
    if (fork() == 0) {
        host_enter(NODE);
        work();
        MUST(write(done[1], &byte, 1) == 1);
        pause();
    }
    close(done[1]);
    MUST(read(done[0], &byte, 1) == 1);
    close(done[0]);
}

static void power_lose(void)
{
    host_power(NODE, false);
    MUST(wait(NULL) > 0);
    host_power(NODE, true);
}

static int file_write(const char *name, int flags, const char *text)
{
    int file = open(name, O_RDWR | O_CREAT | flags, 0600);
    MUST(write(file, text, strlen(text)) == (ssize_t)strlen(text));
    return file;
}

/* In how many of the losses of power after `work` the file "log" has this text. It was "old" before. */
static int survivals(void (*work)(void), const char *text)
{
    int count = 0;
    for (int i = 0; i < LOSSES; i++) {
        g_autofree char *found = NULL;
        disk_empty();
        close(file_write("log", 0, "old"));
        node_run(work);
        power_lose();
        count += g_file_get_contents("log", &found, NULL, NULL) && g_str_equal(found, text);
    }
    return count;
}

static bool is_some(int count)
{
    return count > 0 && count < LOSSES;
}

static struct history *history;
static uint64_t history_seed;

static void history_work(void)
{
    history_write(history, history_seed);
}

static void histories(void)
{
    int fates[WHOLE + 1] = {0}, journal_losses = 0;
    history = mmap(NULL, sizeof *history, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    for (history_seed = 0; history_seed < HISTORIES && fates[IMPOSSIBLE] == 0; history_seed++) {
        disk_empty();
        node_run(history_work);
        power_lose();
        history_judge(history, fates, &journal_losses);
    }
    if (fates[IMPOSSIBLE] > 0)
        fprintf(stderr, "ext4 cannot leave the state of history %d\n", (int)history_seed - 1);
    MUST(fates[IMPOSSIBLE] == 0);
    MUST(MIN(fates[TORN], fates[OLDER]) > HISTORIES / 50 && MIN(fates[WHOLE], journal_losses) > HISTORIES / 10);
}

static void append_and_wait_29_s(void)
{
    file_write("log", O_APPEND, "+");
    sleep(29);
}

static void append_and_wait_30_s(void)
{
    append_and_wait_29_s();
    sleep(1);
}

static void append_and_be_synced(void)
{
    file_write("log", O_APPEND, "+");
    host_disk_sync(NODE);
}

static void store(void)
{
    *(char *)mmap(NULL, 1, PROT_WRITE, MAP_SHARED, open("log", O_RDWR), 0) = 'O';
}

static void store_and_wait_30_s(void)
{
    store();
    sleep(30);
}

static void write_back(void)
{
    MUST(is_some(survivals(append_and_wait_29_s, "old+")) && is_some(survivals(store, "Old")));
    MUST(survivals(append_and_wait_30_s, "old+") == LOSSES && survivals(store_and_wait_30_s, "Old") == LOSSES);
    MUST(survivals(append_and_be_synced, "old+") == LOSSES);
}

static void replace_by_rename(void)
{
    close(file_write("next", 0, "new"));
    MUST(rename("next", "log") == 0);
}

static void replace_by_rename_and_sync_the_folder(void)
{
    replace_by_rename();
    MUST(fsync(open(".", O_RDONLY)) == 0);
}

static void truncate_and_stay_open(void)
{
    file_write("log", O_TRUNC, "new");
    sleep(5);
}

static void truncate_and_close(void)
{
    close(file_write("log", O_TRUNC, "new"));
    sleep(5);
}

static void delete_and_rename(void)
{
    MUST(unlink("log") == 0);
    replace_by_rename_and_sync_the_folder();
}

static void replacements(void)
{
    MUST(is_some(survivals(replace_by_rename, "old")) && survivals(replace_by_rename, "") == 0);
    MUST(survivals(replace_by_rename_and_sync_the_folder, "new") == LOSSES);
    MUST(survivals(truncate_and_close, "new") == LOSSES && is_some(survivals(truncate_and_stay_open, "")));
    MUST(is_some(survivals(delete_and_rename, "")));
}

/* The cases from here to mappings() were measured on ext4. */
static void rewrite_after_a_commit(void)
{
    int file = file_write("log", O_TRUNC, "");
    MUST(fsync(file_write("other", 0, "x")) == 0 && write(file, "new", 3) == 3);
    close(file);
}

static void rewrite_and_commit(void)
{
    rewrite_after_a_commit();
    MUST(fsync(file_write("other", O_APPEND, "x")) == 0);
}

static void rewrite_and_open_again(void)
{
    close(file_write("log", O_TRUNC, "new"));
    file_write("log", 0, "");
}

static void rewrites(void)
{
    MUST(is_some(survivals(rewrite_after_a_commit, "")) && survivals(rewrite_and_commit, "new") == LOSSES);
    MUST(is_some(survivals(rewrite_and_open_again, "old")));
}

static enum {
    CLEAN_FSYNC,
    OVERWRITE_FDATASYNC,
    OWN_FDATASYNC,
    CHMOD,
    UTIMENSAT,
    OWN_FSYNC,
    FUTIMENS_FSYNC,
    APPEND_FDATASYNC,
    SEQUELS
} sequel;

static void rename_and_go_on(void)
{
    int other = file_write("other", 0, "x"), next = file_write("next", 0, "new");
    MUST(fsync(other) == 0 && fsync(next) == 0 && rename("next", "log") == 0);
    if (sequel == OVERWRITE_FDATASYNC || sequel == APPEND_FDATASYNC)
        MUST(pwrite(other, "y", 1, sequel == APPEND_FDATASYNC) == 1 && fdatasync(other) == 0);
    else if (sequel == UTIMENSAT)
        MUST(utimensat(AT_FDCWD, "log", NULL, 0) == 0);
    else if (sequel == FUTIMENS_FSYNC)
        MUST(futimens(other, NULL) == 0 && fsync(other) == 0);
    else if (sequel == CHMOD)
        MUST(chmod("log", 0644) == 0);
    else
        MUST((sequel == OWN_FDATASYNC ? fdatasync : fsync)(sequel == CLEAN_FSYNC ? other : next) == 0);
}

static void commits(void)
{
    for (sequel = 0; sequel < SEQUELS; sequel++) {
        int count = survivals(rename_and_go_on, "new");
        MUST(sequel < OWN_FSYNC ? is_some(count) : count == LOSSES);
    }
}

static void store_after_mprotect(void)
{
    char *mapped = mmap(NULL, 1, PROT_READ, MAP_SHARED, open("log", O_RDWR), 0);
    MUST(mprotect(mapped, 1, PROT_WRITE) == 0);
    *mapped = 'O';
}

static void msync_another_page(void)
{
    int file = open("log", O_RDWR);
    MUST(pwrite(file, "x", 1, PAGE) == 1 && fsync(file) == 0);
    char *mapped = mmap(NULL, PAGE + 1, PROT_WRITE, MAP_SHARED, file, 0);
    mapped[PAGE] = 'y';
    MUST(write(file, "new", 3) == 3 && msync(mapped + PAGE, 1, MS_SYNC) == 0);
}

static void write_a_mapped_file_asynchronously(void)
{
    aio_context_t context = 0;
    struct iocb order = {.aio_lio_opcode = IOCB_CMD_PWRITE,
                         .aio_fildes = (uint32_t)open("log", O_RDWR),
                         .aio_buf = (uintptr_t)"new",
                         .aio_nbytes = 3,
                         .aio_rw_flags = RWF_DSYNC};
    MUST(mmap(NULL, 1, PROT_WRITE, MAP_SHARED, (int)order.aio_fildes, 0) != MAP_FAILED);
    MUST(syscall(SYS_io_setup, 1, &context) == 0 && syscall(SYS_io_submit, context, 1, &(struct iocb *){&order}) == 1);
    MUST(syscall(SYS_io_getevents, context, 1, 1, &(struct io_event){0}, NULL) == 1);
}

static void mappings(void)
{
    char byte = 0;
    MUST(is_some(survivals(store_after_mprotect, "old")) && is_some(survivals(msync_another_page, "old")));
    MUST(pread(open("log", O_RDONLY), &byte, 1, PAGE) == 1 && byte == 'y');
    MUST(survivals(write_a_mapped_file_asynchronously, "new") == LOSSES);
}

static void *log_sync(void *unused)
{
    MUST(fsync(file_write("log", O_APPEND, "+")) == 0);
    return unused;
}

static void begin_an_fsync(void)
{
    thread_start(log_sync, NULL);
    usleep(50000);
}

static void syncs_work(void)
{
    took(0);
    signal_catch(SIGALRM);
    ualarm(1000, 0);
    log_sync(NULL);
    TOOK(0.1);
    file_write("log", O_SYNC, "-");
    TOOK(0.1);
    begin_an_fsync();
    TOOK(0.05);
    log_sync(NULL);
    TOOK(0.15);
    host_disk_slow(NODE, 10000000);
    log_sync(NULL);
    TOOK(1);
    pthread_t other = thread_start(log_sync, NULL);
    usleep(500000);
    host_disk_slow(NODE, 1000000);
    pthread_join(other, NULL);
    TOOK(0.55);
}

static void syncs(void)
{
    MUST(is_some(survivals(begin_an_fsync, "old+")));
    mark_s = clock_s(CLOCK_MONOTONIC);
    node_run(syncs_work);
}

#define HUGE_BYTES (INT64_C(1) << 38)

static void sparse_work(void)
{
    int file = file_write("index", 0, "");
    MUST(ftruncate(file, HUGE_BYTES) == 0);
    char *mapped = mmap(NULL, HUGE_BYTES, PROT_WRITE, MAP_SHARED | MAP_NORESERVE, file, 0);
    for (int i = 1; i <= 100; i++) {
        mapped[HUGE_BYTES / 2] = (char)i;
        MUST(msync(mapped, HUGE_BYTES, MS_SYNC) == 0);
    }
    MUST(ftruncate(file, 0) == 0 && unlink("index") == 0);
}

static void sparse(void)
{
    int whole = 0;
    for (int i = 0; i < 10; i++) {
        char byte = 0;
        disk_empty();
        node_run(sparse_work);
        power_lose();
        whole += pread(open("index", O_RDONLY), &byte, 1, HUGE_BYTES / 2) == 1 && byte == 100;
    }
    MUST(whole > 0);
}

static void views_work(void)
{
    struct stat status;
    struct statx extended;
    struct statvfs before, after;
    sleep(100);
    int file = file_write("m", 0, "");
    MUST(stat("m", &status) == 0 && status.st_mtime == DATE_S + 100 && status.st_ctime == DATE_S + 100);
    sleep(100);
    MUST(statvfs(".", &before) == 0 && write(file, "x", 1) == 1 && statvfs(".", &after) == 0);
    MUST(statx(file, "", AT_EMPTY_PATH, STATX_ALL, &extended) == 0 && extended.stx_mtime.tv_sec == DATE_S + 200);
    MUST(stat("..", &status) == 0 && status.st_mtime == DATE_S);
    MUST(before.f_bavail * before.f_frsize == UINT64_C(64) << 30 && after.f_bavail == before.f_bavail - 1);
    for (const char *name = "zaqbyc"; *name != '\0'; name++)
        file_write((char[]){*name, '\0'}, 0, "");
    DIR *folder = opendir(".");
    for (const char *name = "..abcmqyz"; *name != '\0'; name++)
        MUST(readdir(folder)->d_name[0] == *name);
}

static void views(void)
{
    node_run(views_work);
}

static const struct subject {
    const char *sentence;
    void (*run)(void);
} subjects[] = {
    {"a_power_loss_leaves_only_states_of_ext4_and_all_synced_data", histories},
    {"data_is_written_back_after_30_s", write_back},
    {"a_replaced_file_is_old_or_new_but_a_new_name_can_be_empty", replacements},
    {"a_rewritten_file_can_be_empty_until_the_journal_has_its_close", rewrites},
    {"a_sync_commits_a_rename_only_if_its_inode_needs_the_journal", commits},
    {"a_mapping_loses_only_unsynced_pages", mappings},
    {"an_fsync_takes_the_time_of_the_disk_and_blocks_only_its_thread", syncs},
    {"holes_cost_nothing", sparse},
    {"dates_space_and_order_do_not_depend_on_the_machine", views},
};

static int subject_drive(const char *sentence, const char *folder)
{
    struct host_disk disk = {.fsync = {VARIATE_EMPIRICAL, .count = 1, .table = (int64_t[]){FSYNC_NS}}};
    g_snprintf(disk.directory, sizeof disk.directory, "%s/disk", notes = folder);
    host_disk_set(NODE, &disk);
    disk_empty();
    for (size_t i = 0; i < G_N_ELEMENTS(subjects); i++)
        if (g_str_equal(subjects[i].sentence, sentence))
            subjects[i].run();
    _exit(0);
}

/* ---- outside ---- */

static struct isolation isolation;

static void limit_note(void *limits, const char *reason)
{
    g_string_append(limits, reason);
}

static void subject_passes(void **state)
{
    const struct subject *subject = *state;
    g_autofree char *obstacle = supervisor_obstacle(), *self = g_file_read_link("/proc/self/exe", NULL);
    if (obstacle != NULL)
        fail_msg("this test needs virtual time: %s", obstacle);
    g_autofree char *made = g_dir_make_tmp(NULL, NULL), *folder = realpath(made, NULL);
    g_autoptr(GString) limits = g_string_new("");
    struct supervisor *supervisor = supervisor_new(
        &(struct supervisor_options){.command = (char *[]){self, (char *)subject->sentence, folder, NULL},
                                     .environment = environ,
                                     .isolation = &isolation,
                                     .seed = 1,
                                     .date_s = DATE_S,
                                     .alone = true,
                                     .limited = limit_note,
                                     .context = limits});
    const struct supervisor_state *now = supervisor_state(supervisor);
    assert_int_equal(supervisor_start(supervisor), 0);
    while (!now->exited && !now->lost && now->now_ns < 1000000 * NS_PER_S)
        supervisor_wait(supervisor, now->now_ns + 100 * NS_PER_S);
    int status = now->exited ? now->status : -1;
    supervisor_free(supervisor);
    isolation_remove(folder, false);
    assert_int_equal(status, 0);
    assert_string_equal(limits->str, "");
}

int main(int count, char **arguments)
{
    struct CMUnitTest tests[G_N_ELEMENTS(subjects)];
    if (count == 3)
        return subject_drive(arguments[1], arguments[2]);
    for (size_t i = 0; i < G_N_ELEMENTS(subjects); i++)
        tests[i] = (struct CMUnitTest){subjects[i].sentence, subject_passes, .initial_state = (void *)&subjects[i]};
    if (!isolation_enter(&isolation, false))
        return 1;
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    isolation_end(&isolation);
    return failed;
}
