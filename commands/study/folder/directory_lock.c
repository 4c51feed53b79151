/* Locks a result directory, so that only one process writes into it. A process takes its own lock before it tests those
 * of the parent and the subdirectories, so at least one of two competing processes sees the other. */
#include "commands/study/folder/directory_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "commands/cli/cli.h"

#define ATTEMPTS 16 /* each failed one means that another process has just ended */

struct lock {
    char *path;
    int file;
    struct stat identity;
    guint created; /* the number of directories at the end of the path that did not exist */
};

/* Record locks belong to the process, and so does their list. */
static GSList *locks;

static gboolean file_is_same(const struct stat *a, const struct stat *b)
{
    return a->st_dev == b->st_dev && a->st_ino == b->st_ino;
}

static gboolean lock_is_in_place(const struct lock *lock)
{
    struct stat now;
    return stat(lock->path, &now) == 0 && file_is_same(&now, &lock->identity);
}

static void path_ascend(char **path)
{
    g_autofree char *child = *path;
    *path = g_path_get_dirname(child);
}

static void lock_free(void *data)
{
    struct lock *lock = data;
    if (lock->file >= 0) {
        if (lock_is_in_place(lock))
            unlink(lock->path);
        close(lock->file);
    }
    for (guint i = 0; i < lock->created; i++) {
        path_ascend(&lock->path);
        rmdir(lock->path);
    }
    g_free(lock->path);
    g_free(lock);
}

static void locks_release(void)
{
    g_clear_slist(&locks, lock_free);
}

gboolean directory_lock_is_ours(const char *directory)
{
    g_autofree char *path = g_build_filename(directory, DIRECTORY_LOCK_FILE, NULL);
    struct stat file;
    if (stat(path, &file) != 0)
        return FALSE;
    for (const GSList *at = locks; at != NULL; at = at->next)
        if (file_is_same(&file, &((const struct lock *)at->data)->identity))
            return TRUE;
    return FALSE;
}

gboolean directory_lock_is_taken(const char *directory)
{
    if (directory_lock_is_ours(directory)) /* closing any descriptor of the file would release the lock */
        return FALSE;
    g_autofree char *path = g_build_filename(directory, DIRECTORY_LOCK_FILE, NULL);
    int file = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (file < 0)
        return FALSE;
    struct flock range = {.l_type = F_WRLCK};
    gboolean taken = fcntl(file, F_GETLK, &range) == 0 && range.l_type != F_UNLCK;
    close(file);
    if (taken)
        cli_say(stderr,
                "crashq: another crashq (process %d) is writing into %s: wait for it, or choose another directory "
                "with --out\n",
                (int)range.l_pid, directory);
    return taken;
}

static gboolean relative_is_taken(const char *directory)
{
    g_autofree char *parent = realpath(directory, NULL);
    if (parent == NULL)
        return FALSE;
    path_ascend(&parent);
    gboolean taken = directory_lock_is_taken(parent);
    g_autoptr(GDir) children = g_dir_open(directory, 0, NULL);
    for (const char *name; !taken && children != NULL && (name = g_dir_read_name(children)) != NULL;) {
        g_autofree char *child = g_build_filename(directory, name, NULL);
        taken = directory_lock_is_taken(child);
    }
    return taken;
}

static guint directories_missing(const char *directory)
{
    g_autofree char *path = g_strdup(directory);
    guint missing = 0;
    for (; access(path, F_OK) != 0 && !g_str_equal(path, ".") && !g_str_equal(path, "/"); missing++)
        path_ascend(&path);
    return missing;
}

/* Returns 0 or an errno: EAGAIN if another process has the lock, ENOENT if it has just removed it. */
static int lock_try(struct lock *lock, const char *directory)
{
    if (g_mkdir_with_parents(directory, 0755) != 0)
        return errno;
    int file = open(lock->path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0666);
    if (file < 0)
        return errno;
    int error = fcntl(file, F_SETLK, &(struct flock){.l_type = F_WRLCK}) == 0 ? 0 : errno;
    gboolean taken = error == EACCES || error == EAGAIN;
    if (taken || fstat(file, &lock->identity) != 0 || !lock_is_in_place(lock)) {
        close(file);
        return taken ? EAGAIN : ENOENT;
    }
    if (error != 0) /* the file system has no locks */
        cli_say(stderr, "crashq: cannot lock %s: %s. Start no other command that writes into it\n", directory,
                g_strerror(error));
    lock->file = file;
    return 0;
}

static gboolean lock_take(struct lock *lock, const char *directory)
{
    int error = EAGAIN;
    for (int i = 0; i < ATTEMPTS && (error == EAGAIN || error == ENOENT); i++) {
        error = lock_try(lock, directory);
        if (error == EAGAIN && directory_lock_is_taken(directory))
            return FALSE;
    }
    if (error != 0)
        cli_say(stderr, "crashq: cannot write results into %s: %s\n", directory, g_strerror(error));
    return error == 0;
}

gboolean directory_lock(const char *directory)
{
    if (directory_lock_is_ours(directory))
        return TRUE;
    struct lock *lock = g_new(struct lock, 1);
    *lock = (struct lock){.path = g_build_filename(directory, DIRECTORY_LOCK_FILE, NULL),
                          .file = -1,
                          .created = directories_missing(directory)};
    if (locks == NULL)
        atexit(locks_release);
    locks = g_slist_prepend(locks, lock);
    if (lock_take(lock, directory) && !relative_is_taken(directory))
        return TRUE;
    locks = g_slist_remove(locks, lock);
    lock_free(lock);
    return FALSE;
}
