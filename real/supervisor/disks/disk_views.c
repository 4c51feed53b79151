/* Gives a traced program repeatable file dates, free space and order of directory entries. The real values would
 * depend on the machine and on real time. */
#include <dirent.h>
#include <fcntl.h>
#include <string.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <time.h>

#include "real/supervisor/disks/disks.h"

#define BLOCK_BYTES 4096
#define BLOCKS (UINT64_C(1) << 24) /* 64 GiB */

struct file_date {
    gint64 key;      /* from the device and the inode */
    int64_t real_ns; /* that the kernel has shown last; 0: the file was written since */
    int64_t date_ns;
};

static struct file_date *file_date_need(const struct tree *tree, dev_t device, ino_t inode)
{
    gint64 key = (gint64)((uint64_t)device << 44 ^ inode);
    struct file_date *file = g_hash_table_lookup(tree->file_dates, &key);
    if (file == NULL) {
        file = g_memdup2(&(struct file_date){.key = key, .real_ns = -1}, sizeof *file);
        g_hash_table_add(tree->file_dates, file);
    }
    return file;
}

void file_date_renew(const struct tree *tree, const struct stat *status)
{
    if (tree->options->alone)
        return;
    struct file_date *file = file_date_need(tree, status->st_dev, status->st_ino);
    file->real_ns = 0;
    file->date_ns = clock_read_ns(tree, HOST_HUB, CLOCK_REALTIME);
}

/* Replaces a date that the kernel has given during this run. In a tree that is alone, the files on a disk have their
 * virtual date already, and the others get that of the start. Otherwise a file has the date of its last write(), or
 * that of the first look after another change. Returns whether all dates of the file should show the result. */
static bool date_translate(const struct tree *tree, dev_t device, ino_t inode, struct timespec *modified)
{
    int64_t real_ns = CLAMP(modified->tv_sec, 0, UINT32_MAX) * NS_PER_S + modified->tv_nsec;
    if (real_ns < tree->real_date_ns || modified->tv_sec > time(NULL) + 1)
        return tree->options->alone;
    int64_t date_ns = clock_origin_ns(tree, CLOCK_REALTIME);
    if (!tree->options->alone) {
        struct file_date *file = file_date_need(tree, device, inode);
        if (file->real_ns != 0 && file->real_ns != real_ns)
            file->date_ns = clock_read_ns(tree, HOST_HUB, CLOCK_REALTIME);
        file->real_ns = real_ns;
        date_ns = file->date_ns;
    }
    *modified = (struct timespec){date_ns / NS_PER_S, date_ns % NS_PER_S};
    return true;
}

static void stat_returned(struct tree *tree, struct thread *thread, long result)
{
    struct stat status;
    uint64_t address = thread->call.argument[thread->call.number == SYS_newfstatat ? 2 : 1];
    if (result != 0 || !memory_read(thread->id, address, &status, sizeof status) ||
        !date_translate(tree, status.st_dev, status.st_ino, &status.st_mtim))
        return;
    status.st_atim = status.st_ctim = status.st_mtim;
    memory_write(thread->id, address, &status, sizeof status);
}

static void statx_returned(struct tree *tree, struct thread *thread, long result)
{
    struct statx status;
    if (result != 0 || !memory_read(thread->id, thread->call.argument[4], &status, sizeof status))
        return;
    struct timespec date = {status.stx_mtime.tv_sec, status.stx_mtime.tv_nsec};
    if (!date_translate(tree, makedev(status.stx_dev_major, status.stx_dev_minor), status.stx_ino, &date))
        return;
    status.stx_atime = status.stx_btime = status.stx_ctime = status.stx_mtime =
        (struct statx_timestamp){.tv_sec = date.tv_sec, .tv_nsec = (uint32_t)date.tv_nsec};
    memory_write(thread->id, thread->call.argument[4], &status, sizeof status);
}

enum step call_stat(struct tree *tree, struct thread *thread)
{
    for (uint32_t host = 0; host < HOSTS_MAX; host++)
        if (tree->hosts[host].disk != NULL)
            disk_advance(tree, tree->hosts[host].disk);
    thread->wait.returned = thread->call.number == SYS_statx ? statx_returned : stat_returned;
    return STEP_FREE;
}

/* Each file system looks like the caller's disk. The driver has none, and sees how full the real one is. */
static void statfs_returned(struct tree *tree, struct thread *thread, long result)
{
    const struct disk *disk = tree->hosts[thread->process->host].disk;
    struct statfs space;
    if (disk == NULL || result != 0 || !memory_read(thread->id, thread->call.argument[1], &space, sizeof space) ||
        space.f_blocks == 0)
        return;
    space.f_bsize = space.f_frsize = BLOCK_BYTES;
    space.f_blocks = space.f_bfree = space.f_files = space.f_ffree = BLOCKS;
    for (guint i = 0; i < disk->files->len; i++) {
        struct stat status;
        if (fstat(((const struct disk_file *)disk->files->pdata[i])->descriptor, &status) == 0 && status.st_nlink > 0)
            space.f_bfree -= MIN((uint64_t)(status.st_size + BLOCK_BYTES - 1) / BLOCK_BYTES, space.f_bfree);
    }
    space.f_bavail = space.f_bfree;
    memory_write(thread->id, thread->call.argument[1], &space, sizeof space);
}

enum step call_statfs(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.returned = statfs_returned;
    return STEP_FREE;
}

static int entries_compare(gconstpointer a, gconstpointer b)
{
    return strcmp((*(const struct dirent64 *const *)a)->d_name, (*(const struct dirent64 *const *)b)->d_name);
}

/* Sorts the entries of one call, which are several hundred in the usual buffer. */
static void getdents_returned(struct tree *tree, struct thread *thread, long result)
{
    (void)tree;
    size_t bytes = (size_t)MAX(result, 0), done = 0;
    g_autofree uint8_t *given = g_malloc(bytes + sizeof(struct dirent64)), *sorted = g_malloc(bytes);
    g_autoptr(GPtrArray) entries = g_ptr_array_new();
    if (bytes == 0 || !memory_read(thread->id, thread->call.argument[1], given, bytes))
        return;
    for (size_t at = 0; at < bytes; at += ((const struct dirent64 *)(void *)(given + at))->d_reclen)
        g_ptr_array_add(entries, given + at);
    g_ptr_array_sort(entries, entries_compare);
    for (guint i = 0; i < entries->len; i++) {
        const struct dirent64 *entry = entries->pdata[i];
        memcpy(sorted + done, entry, entry->d_reclen);
        done += entry->d_reclen;
    }
    memory_write(thread->id, thread->call.argument[1], sorted, bytes);
}

enum step call_getdents(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.returned = getdents_returned;
    return STEP_FREE;
}
