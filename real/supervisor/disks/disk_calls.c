/* Intercepts the system calls that change or sync files, so that a simulated power loss can undo unsynced changes.
 * It applies only to processes on simulated machines (hosts.h). */
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include "real/supervisor/disks/disks.h"

#define OPEN_WRITES (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)
#define TRANSFER_BYTES_MAX 0x7ffff000 /* of one call in Linux */
#define WORKING (-1)                  /* in place of the argument with a directory */

/* ---- from arguments to files ---- */

struct place {
    struct disk *disk; /* NULL: it is on none */
    char path[PATH_MAX];
    struct stat status; /* without a mode: nothing has this name */
};

/* Takes a descriptor of the tracer. `name` is in this directory; NULL stands for the file of the descriptor. */
static void place_find(const struct tree *tree, int descriptor, const char *name, struct place *ret_place)
{
    char link[32], path[PATH_MAX] = "";
    g_snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    bool found = descriptor >= 0 && readlink(link, path, sizeof path - 1) > 0;
    g_snprintf(ret_place->path, PATH_MAX, "%s/%s", path + 1, name != NULL ? name : "");
    ret_place->disk = NULL;
    for (uint32_t host = 0; found && host < HOSTS_MAX; host++)
        if (tree->hosts[host].disk != NULL && g_str_has_prefix(ret_place->path, tree->hosts[host].disk->directory))
            ret_place->disk = tree->hosts[host].disk;
    if (fstatat(descriptor, name != NULL ? name : "", &ret_place->status, AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW) != 0)
        ret_place->status = (struct stat){0};
    if (descriptor >= 0)
        close(descriptor);
    if (ret_place->disk != NULL)
        disk_advance(tree, ret_place->disk);
}

/* The path in an argument, as the tracer can open it. `directory` is the argument to which it is relative. */
static char *path_read(const struct thread *thread, int directory, int argument)
{
    enum { PIECE_BYTES = 256 }; /* no aligned piece crosses the end of a page */
    char path[PATH_MAX + PIECE_BYTES] = "";
    uint64_t address = thread->call.argument[argument];
    for (size_t done = 0, count; done < PATH_MAX - 1 && strlen(path) == done; done += count)
        if (!memory_read(thread->id, address + done, path + done, count = PIECE_BYTES - (address + done) % PIECE_BYTES))
            break;
    for (size_t length = strlen(path); length > 1 && path[length - 1] == '/';)
        path[--length] = '\0';
    int base = directory == WORKING ? AT_FDCWD : (int)thread->call.argument[directory];
    if (*path != '/' && base != AT_FDCWD)
        return g_strdup_printf("/proc/%d/fd/%d/%s", thread->id, base, path);
    return g_strdup_printf("/proc/%d/%s/%s", thread->id, *path == '/' ? "root" : "cwd", path);
}

static void place_of_name(const struct tree *tree, const char *path, struct place *ret_place)
{
    g_autofree char *parent = g_path_get_dirname(path);
    place_find(tree, open(parent, O_PATH | O_DIRECTORY | O_CLOEXEC), strrchr(path, '/') + 1, ret_place);
}

/* A regular file, with its disk; or neither. */
struct target {
    struct disk *disk;
    struct disk_file *file;
};

/* A confined node has its own mounts, and a power loss cannot restore a hard link across mounts. So a file is opened
 * through the disk's root, unless it has lost its name. */
static struct disk_file *place_open(const struct place *place, int directory, const char *path)
{
    g_autofree char *name = g_strndup(place->path, strlen(place->path) - (g_str_has_suffix(place->path, "/") ? 1 : 0));
    struct stat status;
    bool is_named = fstatat(place->disk->root, name, &status, 0) == 0 && status.st_ino == place->status.st_ino;
    return is_named ? disk_file_open(place->disk->root, name) : disk_file_open(directory, path);
}

static struct target target_of_place(const struct place *place, int directory, const char *path)
{
    if (place->disk == NULL || !S_ISREG(place->status.st_mode))
        return (struct target){0};
    struct disk_file *file = disk_file_find(place->disk, place->status.st_ino);
    if (file == NULL && (file = place_open(place, directory, path)) != NULL)
        g_ptr_array_add(place->disk->files, file);
    return (struct target){file != NULL ? place->disk : NULL, file};
}

static struct target target_of_path(const struct tree *tree, const char *path)
{
    struct place place;
    place_find(tree, open(path, O_PATH | O_CLOEXEC), NULL, &place);
    return target_of_place(&place, AT_FDCWD, path);
}

/* Most calls concern a known file on the thread's own disk. `status` is that of the descriptor in the argument. */
static struct target target_of_status(const struct tree *tree, const struct thread *thread, int argument,
                                      const struct stat *status)
{
    char path[sizeof((struct disk_file *)NULL)->writer];
    if (!S_ISREG(status->st_mode))
        return (struct target){0};
    g_snprintf(path, sizeof path, "/proc/%d/fd/%d", thread->process->id, (int)thread->call.argument[argument]);
    struct target target = {.disk = tree->hosts[thread->process->host].disk};
    if (target.disk != NULL) {
        disk_advance(tree, target.disk);
        target.file = disk_file_find(target.disk, status->st_ino);
    }
    if (target.file == NULL || target.file->status.st_dev != status->st_dev)
        target = target_of_path(tree, path);
    if (target.file != NULL)
        memcpy(target.file->writer, path, sizeof path);
    return target;
}

static struct target target_of_descriptor(const struct tree *tree, const struct thread *thread, int argument)
{
    struct stat status;
    close(descriptor_copy(thread->process, thread->call.argument[argument], &status));
    return target_of_status(tree, thread, argument, &status);
}

static bool is_visitor(const struct thread *thread, const struct disk *disk)
{
    return thread->process->host != disk->host;
}

static void touch(const struct tree *tree, const struct thread *thread, struct target target, struct extent extent)
{
    target.disk->touched.file = target.file;
    target.disk->touched.extent = extent;
    target.disk->touched.date_ns = clock_read_ns(tree, thread->process->host, CLOCK_REALTIME);
}

/* ---- contents ---- */

struct writing {
    struct target target;
    struct extent extent;
    bool syncs;
};

static int64_t vector_bytes(const struct thread *thread)
{
    struct iovec parts[UIO_MAXIOV];
    uint64_t count = MIN(thread->call.argument[2], UIO_MAXIOV), bytes = 0;
    if (!memory_read(thread->id, thread->call.argument[1], parts, count * sizeof *parts))
        return 0;
    for (uint64_t i = 0; i < count; i++)
        bytes += MIN(parts[i].iov_len, TRANSFER_BYTES_MAX);
    return (int64_t)bytes;
}

/* Programs ask for all bytes of the source with a huge count. */
static int64_t copied_bytes(const struct thread *thread, int source, int count)
{
    struct stat status;
    int copy = descriptor_copy(thread->process, thread->call.argument[source], &status);
    int64_t most = S_ISFIFO(status.st_mode) ? fcntl(copy, F_GETPIPE_SZ) : status.st_size;
    if (copy >= 0)
        close(copy);
    return (int64_t)MIN(thread->call.argument[count], (uint64_t)most);
}

static struct writing writing_read(const struct tree *tree, const struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    long number = thread->call.number;
    bool copies = number == SYS_splice || number == SYS_copy_file_range;
    bool placed = number == SYS_pwrite64 || number == SYS_pwritev || number == SYS_pwritev2;
    struct stat status;
    int copy = descriptor_copy(thread->process, argument[copies ? 2 : 0], &status);
    struct writing writing = {.target = target_of_status(tree, thread, copies ? 2 : 0, &status)};
    if (writing.target.file == NULL) {
        close(copy);
        return writing;
    }
    int64_t from = placed ? (int64_t)argument[3] : -1;
    if (copies && argument[3] != 0)
        memory_read(thread->id, argument[3], &from, sizeof from);
    int64_t bytes = copies                                          ? copied_bytes(thread, 0, 4)
                    : number == SYS_sendfile                        ? copied_bytes(thread, 1, 3)
                    : number == SYS_write || number == SYS_pwrite64 ? (int64_t)MIN(argument[2], TRANSFER_BYTES_MAX)
                                                                    : vector_bytes(thread);
    int flags = fcntl(copy, F_GETFL);
    uint64_t options = number == SYS_pwritev2 ? argument[5] : 0;
    if ((flags & O_APPEND) != 0 || (options & RWF_APPEND) != 0)
        from = lseek(writing.target.file->descriptor, 0, SEEK_END);
    else if (from < 0)
        from = lseek(copy, 0, SEEK_CUR);
    close(copy);
    writing.extent = (struct extent){from, from + MIN(bytes, FILE_END - 1 - MAX(from, 0))};
    writing.syncs = (flags & O_DSYNC) != 0 || (options & (RWF_SYNC | RWF_DSYNC)) != 0;
    return writing;
}

static void write_note(const struct tree *tree, const struct thread *thread, const struct writing *writing)
{
    struct target target = writing->target;
    struct moment now = disk_change(tree, target.disk);
    if (writing->syncs || is_visitor(thread, target.disk)) {
        disk_file_compare(target.file, writing->extent, now);
        disk_commit(target.disk, target.file, CHANGES_ALL);
    } else {
        disk_file_write(target.file, writing->extent, now);
        if (target.file->flushes_at_close)
            disk_close_expect(target.disk, target.file, now);
    }
    touch(tree, thread, target, writing->extent);
}

static void synced_write_release(struct tree *tree, struct thread *thread, enum wake wake)
{
    (void)wake;
    struct writing writing = writing_read(tree, thread);
    if (writing.extent.from < writing.extent.to)
        write_note(tree, thread, &writing);
}

/* A write that syncs takes its time first, and is then durable at once. */
enum step call_file_write(struct tree *tree, struct thread *thread)
{
    struct writing writing = tree->options->alone ? writing_read(tree, thread) : (struct writing){0};
    struct disk *disk = writing.target.disk;
    if (writing.extent.from >= writing.extent.to)
        return STEP_FREE;
    disk_occupy(tree, disk, &disk->given.write, (uint64_t)(writing.extent.to - writing.extent.from));
    if (!writing.syncs || is_visitor(thread, disk)) {
        write_note(tree, thread, &writing);
        return STEP_FREE;
    }
    disk_sync(tree, thread, disk, (struct sync_scope){.journal = true});
    thread->wait.release = synced_write_release;
    return STEP_PARKS;
}

static enum step names_changed(const struct thread *thread, struct disk *disk)
{
    if (is_visitor(thread, disk))
        disk_commit(disk, NULL, CHANGES_ALL);
    return STEP_FREE;
}

static enum step resize_note(const struct tree *tree, const struct thread *thread, struct target target,
                             struct extent cleared)
{
    if (target.file == NULL || cleared.from < 0)
        return STEP_FREE;
    struct moment now = disk_change(tree, target.disk);
    disk_file_resize(target.file, cleared, now);
    disk_journal(target.disk, (struct entry){.kind = ENTRY_FLUSHES, .moment = now, .file = target.file});
    target.file->flushes_at_close |= cleared.from == 0 && cleared.to == FILE_END;
    touch(tree, thread, target, EVERYWHERE);
    return names_changed(thread, target.disk);
}

static enum step call_truncate(struct tree *tree, struct thread *thread)
{
    g_autofree char *path = thread->call.number == SYS_truncate ? path_read(thread, WORKING, 0) : NULL;
    return resize_note(tree, thread, path != NULL ? target_of_path(tree, path) : target_of_descriptor(tree, thread, 0),
                       (struct extent){(int64_t)thread->call.argument[1], FILE_END});
}

static enum step call_fallocate(struct tree *tree, struct thread *thread)
{
    struct target target = target_of_descriptor(tree, thread, 0);
    int mode = (int)thread->call.argument[1] & ~FALLOC_FL_KEEP_SIZE;
    int64_t from = (int64_t)thread->call.argument[2], bytes = (int64_t)thread->call.argument[3];
    if (target.file == NULL || from < 0 || bytes <= 0 || bytes >= FILE_END - from)
        return STEP_FREE;
    target.disk->unswept_bytes += (uint64_t)bytes;
    if ((mode & (FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE)) != 0) /* as on many file systems */
        return call_answer(thread, -EOPNOTSUPP, STEP_FREE);
    return resize_note(tree, thread, target, (struct extent){from, mode == 0 ? from : from + bytes});
}

/* The tracer does not see mprotect, so it follows each mapping that may become writable. */
static enum step call_mmap(struct tree *tree, struct thread *thread)
{
    const uint64_t *argument = thread->call.argument;
    int copy = (argument[3] & MAP_ANONYMOUS) == 0 ? descriptor_copy(thread->process, argument[4], NULL) : -1;
    bool writes = copy >= 0 && (fcntl(copy, F_GETFL) & O_ACCMODE) == O_RDWR;
    if (copy >= 0)
        close(copy);
    struct target target = writes ? target_of_descriptor(tree, thread, 4) : (struct target){0};
    if (target.file != NULL && !is_visitor(thread, target.disk))
        disk_file_map(target.file, disk_change(tree, target.disk));
    return STEP_FREE;
}

/* ---- syncs: the real disk has no part in them ---- */

static enum step call_fsync(struct tree *tree, struct thread *thread)
{
    struct place place;
    place_find(tree, descriptor_copy(thread->process, thread->call.argument[0], NULL), NULL, &place);
    if (!S_ISREG(place.status.st_mode) && !S_ISDIR(place.status.st_mode))
        return STEP_FREE;
    if (place.disk == NULL)
        return call_answer(thread, 0, STEP_FREE);
    struct disk_file *file = disk_file_find(place.disk, place.status.st_ino);
    bool commits = true;
    if (file != NULL) {
        bool is_full = thread->call.number == SYS_fsync;
        disk_file_compare(file, EVERYWHERE, disk_change(tree, place.disk));
        commits = file->image != NULL || file->is_resized || (is_full && file->is_changed);
        file->is_changed = file->is_changed && !commits;
        file->is_resized = false;
    }
    return disk_sync(tree, thread, place.disk, (struct sync_scope){file, EVERYWHERE, .journal = commits});
}

static enum step call_sync(struct tree *tree, struct thread *thread)
{
    struct disk *disk = tree->hosts[thread->process->host].disk;
    if (disk == NULL)
        return call_answer(thread, 0, STEP_FREE);
    disk_advance(tree, disk);
    return disk_sync(tree, thread, disk, (struct sync_scope){.whole = true});
}

/* The range can cover several mappings. All files but the last one are synced at once. */
static enum step call_msync(struct tree *tree, struct thread *thread)
{
    struct disk *disk = tree->hosts[thread->process->host].disk;
    g_autofree char *path = g_strdup_printf("/proc/%d/maps", thread->id), *maps = NULL;
    if (disk == NULL || !g_file_get_contents(path, &maps, NULL, NULL))
        return STEP_FREE;
    disk_advance(tree, disk);
    uint64_t from = thread->call.argument[0], to = from + thread->call.argument[1];
    struct sync_scope last = {.journal = true};
    for (char *line = maps, *rest; (rest = strchr(line, '\n')) != NULL; line = rest + 1) {
        uint64_t start = g_ascii_strtoull(line, &line, 16), end = g_ascii_strtoull(line + 1, &line, 16);
        if (end <= from || start >= to || line[4] != 's')
            continue;
        uint64_t offset = g_ascii_strtoull(line + 5, &line, 16);
        struct disk_file *file = disk_file_find(disk, g_ascii_strtoull(strchr(line + 1, ' '), NULL, 10));
        if (file == NULL)
            continue;
        if (last.file != NULL)
            disk_commit(disk, last.file, CHANGES_ALL);
        last.file = file;
        last.extent.from = (int64_t)(offset + MAX(from, start) - start);
        last.extent.to = (int64_t)(offset + MIN(to, end) - start);
        disk_file_compare(file, last.extent, disk_change(tree, disk));
    }
    return last.file == NULL ? STEP_FREE : disk_sync(tree, thread, disk, last);
}

/* For a call that the model cannot take back. */
static enum step call_commits(struct tree *tree, struct thread *thread)
{
    struct disk *disk = tree->hosts[thread->process->host].disk;
    if (disk != NULL) {
        disk_advance(tree, disk);
        disk_commit(disk, NULL, CHANGES_ALL);
    }
    return STEP_FREE;
}

/* For such a call that can also write. */
static enum step call_writes_back(struct tree *tree, struct thread *thread)
{
    if (on_host_disk_sync(tree, thread, thread->process->host, NULL) == 0)
        tree->hosts[thread->process->host].disk->touched.unseen = true;
    return STEP_FREE;
}

static enum step call_chmod(struct tree *tree, struct thread *thread)
{
    bool is_relative = thread->call.number == SYS_fchmodat;
    g_autofree char *path =
        thread->call.number != SYS_fchmod ? path_read(thread, is_relative ? 0 : WORKING, is_relative) : NULL;
    struct target target = path != NULL ? target_of_path(tree, path) : target_of_descriptor(tree, thread, 0);
    struct stat status;
    if (target.file == NULL || fstat(target.file->descriptor, &status) != 0)
        return call_commits(tree, thread);
    target.file->is_changed = true;
    disk_journal(target.disk, (struct entry){ENTRY_MODE, disk_change(tree, target.disk), .file = target.file,
                                             .mode = status.st_mode & ALLPERMS});
    return names_changed(thread, target.disk);
}

/* New timestamps commit nothing until the file's next fsync. A power loss does not restore the old ones. */
static enum step call_utimensat(struct tree *tree, struct thread *thread)
{
    g_autofree char *path = thread->call.argument[1] != 0 ? path_read(thread, 0, 1) : NULL;
    struct target target = path != NULL ? target_of_path(tree, path) : target_of_descriptor(tree, thread, 0);
    if (target.file != NULL)
        target.file->is_changed = true;
    return STEP_FREE;
}

/* ---- names ---- */

static enum step name_make(struct tree *tree, struct thread *thread, const char *path, bool is_new_file)
{
    struct place place;
    place_of_name(tree, path, &place);
    if (place.disk == NULL || place.status.st_mode != 0)
        return STEP_FREE;
    disk_journal(place.disk, (struct entry){ENTRY_MADE, disk_change(tree, place.disk), .path = g_strdup(place.path)});
    if (is_new_file)
        place.disk->touched.path = g_strdup(place.path);
    for (guint i = 0; !is_new_file && i < place.disk->files->len; i++) /* one of them gets a link */
        ((struct disk_file *)place.disk->files->pdata[i])->is_changed = true;
    place.disk->touched.date_ns = clock_read_ns(tree, thread->process->host, CLOCK_REALTIME);
    return names_changed(thread, place.disk);
}

/* A file that is opened again has probably been closed. */
static enum step name_open(struct tree *tree, struct thread *thread, const char *path, uint64_t flags)
{
    if (access(path, F_OK) != 0)
        return (flags & O_CREAT) != 0 ? name_make(tree, thread, path, true) : STEP_FREE;
    struct target target = (flags & O_EXCL) == 0 ? target_of_path(tree, path) : (struct target){0};
    if (target.file != NULL && target.file->flushes_at_close)
        disk_close_note(target.disk, target.file);
    return (flags & O_TRUNC) != 0 ? resize_note(tree, thread, target, EVERYWHERE) : STEP_FREE;
}

/* False: the model cannot bring it back. */
static bool removal_note(const struct place *place, struct moment now)
{
    struct entry entry = {ENTRY_REMOVED, now, .file = target_of_place(place, place->disk->root, place->path).file,
                          .mode = place->status.st_mode & ALLPERMS};
    if (entry.file == NULL && !S_ISDIR(place->status.st_mode))
        return place->status.st_mode == 0;
    entry.path = g_strdup(place->path);
    if (entry.file != NULL)
        entry.file->is_changed = true;
    disk_journal(place->disk, entry);
    return true;
}

static enum step name_remove(struct tree *tree, struct thread *thread, const char *path)
{
    struct place place;
    place_of_name(tree, path, &place);
    if (place.disk != NULL && (is_visitor(thread, place.disk) || !removal_note(&place, disk_change(tree, place.disk))))
        disk_commit(place.disk, NULL, CHANGES_ALL);
    return STEP_FREE;
}

/* The entries of a rename have one number, so they survive together. */
static enum step name_move(struct tree *tree, struct thread *thread, const char *source, const char *target)
{
    struct place from, to;
    place_of_name(tree, source, &from);
    place_of_name(tree, target, &to);
    struct disk *disk = from.disk != NULL ? from.disk : to.disk;
    if (disk == NULL || from.status.st_mode == 0)
        return STEP_FREE;
    struct moment now = disk_change(tree, disk);
    bool exchanges = thread->call.number == SYS_renameat2 && (thread->call.argument[4] & RENAME_EXCHANGE) != 0;
    bool noted = from.disk == to.disk && !exchanges && removal_note(&to, now);
    if (noted)
        disk_journal(disk, (struct entry){ENTRY_MOVED, now, .path = g_strdup(from.path), .target = g_strdup(to.path)});
    struct disk_file *file = to.status.st_mode != 0 ? target_of_place(&from, disk->root, from.path).file : NULL;
    if (file != NULL) {
        disk_file_compare(file, EVERYWHERE, now);
        disk_journal(disk, (struct entry){ENTRY_FLUSHES, now, .file = file});
    }
    struct disk_file *moved = disk_file_find(disk, from.status.st_ino);
    if (moved != NULL)
        moved->is_changed = true;
    if (!noted)
        disk_commit(disk, NULL, CHANGES_ALL);
    return names_changed(thread, disk);
}

/* ---- the table ---- */

enum naming_kind { NAME_MAKE, NAME_LINK, NAME_OPEN, NAME_CREATE, NAME_REMOVE, NAME_MOVE };

static const struct disk_call {
    uint32_t number;
    handler *begin; /* NULL: it has a path */
    enum naming_kind naming;
    int directory, path;   /* arguments. The flags of an open and the target of a rename follow them */
    uint32_t tested, bits; /* with bits, the call stops only if this argument has one of them */
} calls[] = {
    {SYS_pwrite64, .begin = call_file_write},
    {SYS_pwritev, .begin = call_file_write},
    {SYS_pwritev2, .begin = call_file_write},
    {SYS_copy_file_range, .begin = call_file_write},
    {SYS_truncate, .begin = call_truncate},
    {SYS_ftruncate, .begin = call_truncate},
    {SYS_fallocate, .begin = call_fallocate},
    {SYS_mmap, .begin = call_mmap, .tested = 3, .bits = MAP_SHARED},
    {SYS_fsync, .begin = call_fsync},
    {SYS_fdatasync, .begin = call_fsync},
    {SYS_msync, .begin = call_msync, .tested = 2, .bits = MS_SYNC},
    {SYS_sync, .begin = call_sync},
    {SYS_syncfs, .begin = call_sync},
    {SYS_fchmod, .begin = call_chmod},
    {SYS_fchmodat, .begin = call_chmod},
    {SYS_utimensat, .begin = call_utimensat},
    {SYS_openat2, .begin = call_writes_back},
    {SYS_io_submit, .begin = call_writes_back},
    {SYS_statfs, .begin = call_statfs},
    {SYS_fstatfs, .begin = call_statfs},
    {SYS_getdents64, .begin = call_getdents},
    {SYS_openat, .naming = NAME_OPEN, 0, 1, .tested = 2, .bits = OPEN_WRITES},
    {SYS_mkdirat, .naming = NAME_MAKE, 0, 1},
    {SYS_mknodat, .naming = NAME_MAKE, 0, 1},
    {SYS_symlinkat, .naming = NAME_MAKE, 1, 2},
    {SYS_linkat, .naming = NAME_LINK, 2, 3},
    {SYS_unlinkat, .naming = NAME_REMOVE, 0, 1},
    {SYS_renameat2, .naming = NAME_MOVE, 0, 1},
#if MACHINE_SUPPORTED /* newer processors lack these */
    {SYS_chmod, .begin = call_chmod},
    {SYS_open, .naming = NAME_OPEN, WORKING, 0, .tested = 1, .bits = OPEN_WRITES},
    {SYS_creat, .naming = NAME_CREATE, WORKING, 0},
    {SYS_mkdir, .naming = NAME_MAKE, WORKING, 0},
    {SYS_mknod, .naming = NAME_MAKE, WORKING, 0},
    {SYS_symlink, .naming = NAME_MAKE, WORKING, 1},
    {SYS_link, .naming = NAME_LINK, WORKING, 1},
    {SYS_unlink, .naming = NAME_REMOVE, WORKING, 0},
    {SYS_rmdir, .naming = NAME_REMOVE, WORKING, 0},
    {SYS_rename, .naming = NAME_MOVE, WORKING, 0},
    {SYS_renameat, .naming = NAME_MOVE, 0, 1},
#endif
};

static enum step naming_begin(struct tree *tree, struct thread *thread, const struct disk_call *call)
{
    g_autofree char *path = path_read(thread, call->directory, call->path), *target = NULL;
    switch (call->naming) {
    case NAME_OPEN:
        return name_open(tree, thread, path, thread->call.argument[call->path + 1]);
    case NAME_CREATE:
        return name_open(tree, thread, path, O_CREAT | O_TRUNC);
    case NAME_REMOVE:
        return name_remove(tree, thread, path);
    case NAME_MOVE:
        target = call->directory == WORKING ? path_read(thread, WORKING, 1) : path_read(thread, 2, 3);
        return name_move(tree, thread, path, target);
    default:
        return name_make(tree, thread, path, call->naming == NAME_MAKE);
    }
}

enum step disk_call_begin(struct tree *tree, struct thread *thread)
{
    for (const struct disk_call *call = calls; tree->options->alone && call < calls + G_N_ELEMENTS(calls); call++)
        if (call->number == thread->call.number)
            return call->begin != NULL ? call->begin(tree, thread) : naming_begin(tree, thread, call);
    return STEP_FREE; /* a filter of the program's own has stopped it */
}

bool disk_calls_trap(void)
{
    struct sock_filter code[5 * G_N_ELEMENTS(calls) + 5] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, MACHINE_ARCHITECTURE, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
    };
    const struct sock_filter allow = code[2], stop = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE);
    struct sock_filter *next = code + 4;
    for (const struct disk_call *call = calls; call < calls + G_N_ELEMENTS(calls); call++) {
        *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call->number, 0, call->bits != 0 ? 4 : 1);
        if (call->bits != 0) {
            uint32_t offset = offsetof(struct seccomp_data, args) + call->tested * (uint32_t)sizeof(uint64_t);
            *next++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset);
            *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, call->bits, 1, 0);
            *next++ = allow;
        }
        *next++ = stop;
    }
    *next++ = allow;
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){(unsigned short)(next - code), code}) == 0;
}
