/* Simulates the disk of traced processes: its file system journal, its speed, and the loss of unsynced data in a
 * power failure. See disks.h. */
#include "real/supervisor/disks/disks.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "models/base/intmath.h"

#define COMMIT_NS (5 * NS_PER_S)      /* the option `commit` of ext4 */
#define WRITE_BACK_NS (30 * NS_PER_S) /* vm.dirty_expire_centisecs, as in the simulator */
#define UNDO_BYTES_MAX (64U << 20)    /* for one file; Linux also writes back early if many pages are dirty */
#define SWEEP_BYTES (32U << 20)       /* writes take no time, so they also cause sweeps */
#define USUAL_PPM 1000000

struct sync {
    pid_t thread;
    struct sync_scope scope;
    uint64_t number; /* of the last change before it */
    int64_t due_ns;
};

struct moment disk_change(const struct tree *tree, struct disk *disk)
{
    return (struct moment){++disk->changes, tree->now_ns};
}

/* Files in use move to the end. */
struct disk_file *disk_file_find(const struct disk *disk, ino_t inode)
{
    for (guint i = disk->files->len; i-- > 0;) {
        struct disk_file *file = disk->files->pdata[i];
        if (file->status.st_ino != inode)
            continue;
        g_ptr_array_add(disk->files, g_ptr_array_steal_index(disk->files, i));
        return file;
    }
    return NULL;
}

/* ---- the journal ---- */

void disk_journal(struct disk *disk, struct entry entry)
{
    if (entry.file != NULL)
        entry.file->holds++;
    g_queue_push_tail(&disk->journal, g_memdup2(&entry, sizeof entry));
}

static void entry_free(struct entry *entry)
{
    if (entry->file != NULL)
        entry->file->holds--;
    g_free(entry->path);
    g_free(entry->target);
    g_free(entry);
}

static void journal_commit(struct disk *disk, uint64_t number, int64_t time_ns)
{
    for (struct entry *entry; (entry = g_queue_peek_head(&disk->journal)) != NULL &&
                              (entry->moment.number <= number || entry->moment.time_ns <= time_ns);) {
        if (entry->kind == ENTRY_FLUSHES)
            disk_file_keep(entry->file, entry->moment.number, INT64_MIN);
        if (entry->kind == ENTRY_CLOSES)
            entry->file->closes_with = entry->moment.number;
        entry_free(g_queue_pop_head(&disk->journal));
    }
}

void disk_commit(struct disk *disk, struct disk_file *file, uint64_t number)
{
    journal_commit(disk, number, INT64_MIN);
    if (file != NULL)
        disk_file_keep(file, number, INT64_MIN);
}

/* A series of writes needs only one entry. */
void disk_close_expect(struct disk *disk, struct disk_file *file, struct moment now)
{
    struct entry *last = g_queue_peek_tail(&disk->journal);
    if (last != NULL && last->kind == ENTRY_CLOSES && last->file == file && disk->syncs.length == 0)
        last->moment.number = now.number;
    else
        disk_journal(disk, (struct entry){ENTRY_CLOSES, now, .file = file});
}

/* The stores through a mapping have no entries. */
void disk_close_note(struct disk *disk, struct disk_file *file)
{
    for (const GList *link = disk->journal.head; link != NULL; link = link->next) {
        struct entry *entry = link->data;
        if (entry->kind == ENTRY_CLOSES && entry->file == file)
            entry->kind = ENTRY_FLUSHES;
    }
    if (file->image != NULL)
        disk_commit(disk, file, CHANGES_ALL);
    disk_file_keep(file, file->closes_with, INT64_MIN);
    file->flushes_at_close = false;
}

static void whole_commit(struct disk *disk, uint64_t number)
{
    disk_commit(disk, NULL, number);
    for (guint i = 0; i < disk->files->len; i++)
        disk_commit(disk, disk->files->pdata[i], number);
}

static void entry_undo(const struct disk *disk, const struct entry *entry)
{
    if (entry->kind == ENTRY_MADE && unlinkat(disk->root, entry->path, 0) != 0)
        unlinkat(disk->root, entry->path, AT_REMOVEDIR);
    else if (entry->kind == ENTRY_MOVED)
        renameat2(disk->root, entry->target, disk->root, entry->path, RENAME_NOREPLACE);
    else if (entry->kind == ENTRY_REMOVED && entry->file != NULL)
        disk_file_link(entry->file, disk->root, entry->path);
    else if (entry->kind == ENTRY_REMOVED)
        mkdirat(disk->root, entry->path, entry->mode);
    else if (entry->kind == ENTRY_MODE)
        fchmod(entry->file->descriptor, entry->mode);
}

/* ---- the course of time ---- */

/* Finds the stores through mappings, writes old changes back, and frees the space of deleted files. */
static void disk_sweep(const struct tree *tree, struct disk *disk)
{
    journal_commit(disk, 0, tree->now_ns - COMMIT_NS);
    disk->swept_ns = tree->now_ns;
    disk->unswept_bytes = 0;
    for (guint i = disk->files->len; i-- > 0;) {
        struct disk_file *file = disk->files->pdata[i];
        struct stat status;
        disk_file_compare(file, EVERYWHERE, disk_change(tree, disk));
        disk_file_keep(file, 0, tree->now_ns - WRITE_BACK_NS);
        if (file->holds == 0 && fstat(file->descriptor, &status) == 0 && status.st_nlink == 0)
            disk_file_free(g_ptr_array_steal_index(disk->files, i));
    }
}

static void touch_complete(struct disk *disk)
{
    struct disk_file *file = g_steal_pointer(&disk->touched.file);
    g_autofree char *path = g_steal_pointer(&disk->touched.path);
    if (file != NULL)
        disk_file_changed(file, disk->touched.extent, disk->touched.date_ns);
    if (file != NULL && file->undo_bytes > UNDO_BYTES_MAX)
        disk_commit(disk, file, CHANGES_ALL);
    struct timespec date = {disk->touched.date_ns / NS_PER_S, disk->touched.date_ns % NS_PER_S};
    if (path != NULL)
        utimensat(disk->root, path, (struct timespec[]){date, date}, AT_SYMLINK_NOFOLLOW);
}

static void sync_free(struct sync *sync)
{
    if (sync->scope.file != NULL)
        sync->scope.file->holds--;
    g_free(sync);
}

void disk_advance(const struct tree *tree, struct disk *disk)
{
    touch_complete(disk);
    if (disk->touched.unseen) { /* in a mapped file, it would look like a store that can be lost */
        disk->touched.unseen = false;
        disk_sweep(tree, disk);
        whole_commit(disk, CHANGES_ALL);
    }
    for (const struct sync *sync; (sync = g_queue_peek_head(&disk->syncs)) != NULL && sync->due_ns <= tree->now_ns;) {
        if (sync->scope.whole)
            whole_commit(disk, sync->number);
        if (sync->scope.journal)
            disk_commit(disk, NULL, sync->number);
        if (sync->scope.file != NULL)
            disk_file_keep_pages(sync->scope.file, sync->number, sync->scope.extent);
        sync_free(g_queue_pop_head(&disk->syncs));
    }
    if (tree->now_ns >= disk->swept_ns + COMMIT_NS || disk->unswept_bytes > SWEEP_BYTES)
        disk_sweep(tree, disk);
}

void disk_occupy(const struct tree *tree, struct disk *disk, const struct variate *latency, uint64_t bytes)
{
    int64_t takes_ns = variate_at(latency, stream_next(&disk->draws));
    disk->unswept_bytes += bytes;
    if (disk->given.bytes_per_s > 0)
        takes_ns = ns_later(takes_ns, intmath_mul_div((int64_t)bytes, NS_PER_S, (int64_t)disk->given.bytes_per_s));
    disk->busy_until_ns =
        ns_later(MAX(disk->busy_until_ns, tree->now_ns), intmath_mul_div(takes_ns, disk->factor_ppm, USUAL_PPM));
}

static void sync_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    (void)tree, (void)wake;
    machine_call_answer(thread->id, 0);
}

enum step disk_sync(struct tree *tree, struct thread *thread, struct disk *disk, struct sync_scope scope)
{
    if (scope.whole)
        disk_sweep(tree, disk);
    if (scope.file != NULL)
        scope.file->holds++;
    disk_occupy(tree, disk, &disk->given.fsync, 0);
    struct sync sync = {thread->id, scope, disk->changes, disk->busy_until_ns};
    g_queue_push_tail(&disk->syncs, g_memdup2(&sync, sizeof sync));
    disk->unreported++;
    if (disk->signal != 0 && tree->command != 0)
        tree->signalled |= kill(tree->command, disk->signal) == 0;
    disk->signal = 0;
    thread->wait.until_ns = sync.due_ns;
    thread->wait.release = sync_release;
    thread->wait.masks = true; /* no signal interrupts it */
    thread->wait.mask = UINT64_MAX;
    return STEP_PARKS;
}

/* ---- the loss of power ---- */

static bool writer_is_open(const struct disk_file *file)
{
    struct stat link, target;
    return lstat(file->writer, &link) == 0 && (link.st_mode & S_IWUSR) != 0 && stat(file->writer, &target) == 0 &&
           target.st_ino == file->status.st_ino;
}

void disk_lose_power(const struct tree *tree, struct disk *disk)
{
    disk_advance(tree, disk);
    disk_sweep(tree, disk);
    g_queue_clear_full(&disk->syncs, (GDestroyNotify)sync_free);
    disk->busy_until_ns = 0;
    for (guint i = 0; i < disk->files->len; i++) {
        struct disk_file *file = disk->files->pdata[i];
        if (file->flushes_at_close && !writer_is_open(file))
            disk_close_note(disk, file);
    }
    const struct entry *first_lost =
        g_queue_peek_nth(&disk->journal, (guint)draw_below(stream_next(&disk->draws), disk->journal.length + 1));
    uint64_t lost = first_lost != NULL ? first_lost->moment.number : CHANGES_ALL;
    disk_commit(disk, NULL, lost - 1);
    for (guint i = 0; i < disk->files->len; i++) {
        struct disk_file *file = disk->files->pdata[i];
        disk_file_undo(file, lost);
        disk_file_tear(file, &disk->draws);
    }
    for (struct entry *entry; (entry = g_queue_pop_tail(&disk->journal)) != NULL; entry_free(entry))
        entry_undo(disk, entry);
}

/* ---- orders ---- */

/* A table is in the memory of the driver. */
static bool variate_fetch(const struct thread *thread, struct variate *variate)
{
    uint64_t address = (uintptr_t)variate->table;
    int64_t *table = g_new(int64_t, variate->count);
    variate->table = table;
    return variate->kind != VARIATE_EMPIRICAL ||
           memory_read(thread->id, address, table, variate->count * sizeof *table);
}

long on_host_disk_set(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    struct host_disk given;
    if (host == HOST_HUB || tree->hosts[host].disk != NULL ||
        !memory_read(thread->id, (uint64_t)values[0], &given, sizeof given) || given.directory[0] != '/' ||
        !variate_fetch(thread, &given.write) || !variate_fetch(thread, &given.fsync))
        return -EINVAL;
    g_autofree char *root = g_strdup_printf("/proc/%d/root", thread->id);
    struct disk *disk = tree->hosts[host].disk = g_new(struct disk, 1);
    *disk = (struct disk){.host = host,
                          .given = given,
                          .root = open(root, O_PATH | O_CLOEXEC),
                          .directory = g_strdup_printf("%.*s/", HOST_PATH_BYTES - 1, given.directory + 1),
                          .files = g_ptr_array_new(),
                          .factor_ppm = USUAL_PPM};
    stream_seed(&disk->draws, tree->options->seed, DRAW_FSYNC, host);
    return 0;
}

long on_host_disk_sync(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread, (void)values;
    struct disk *disk = tree->hosts[host].disk;
    if (disk == NULL)
        return -EINVAL;
    disk_advance(tree, disk);
    disk_sweep(tree, disk);
    whole_commit(disk, CHANGES_ALL);
    return 0;
}

static int64_t due_at_speed(const struct tree *tree, const struct disk *disk, int64_t due_ns, int64_t factor_ppm)
{
    return ns_later(tree->now_ns, intmath_mul_div(MAX(due_ns - tree->now_ns, 0), factor_ppm, disk->factor_ppm));
}

/* The rest of the present work continues at the new speed. */
long on_host_disk_watch(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread;
    struct disk *disk = tree->hosts[host].disk;
    if (disk == NULL)
        return -EINVAL;
    long count = disk->unreported;
    disk->unreported = 0;
    disk->signal = (int)values[0];
    return count;
}

long on_host_disk_slow(struct tree *tree, struct thread *thread, uint32_t host, const int64_t *values)
{
    (void)thread;
    struct disk *disk = tree->hosts[host].disk;
    if (disk == NULL || values[0] <= 0)
        return -EINVAL;
    disk_advance(tree, disk);
    for (const GList *link = disk->syncs.head; link != NULL; link = link->next) {
        struct sync *sync = link->data;
        struct thread *waiting = thread_find(tree, sync->thread);
        sync->due_ns = due_at_speed(tree, disk, sync->due_ns, values[0]);
        if (waiting != NULL)
            waiting->wait.until_ns = sync->due_ns;
    }
    disk->busy_until_ns = due_at_speed(tree, disk, disk->busy_until_ns, values[0]);
    disk->factor_ppm = values[0];
    return 0;
}
