/* Mounts the private file systems of the program under test (the command), when isolation.c creates its namespaces. A
 * run gets an empty /dev/shm, and overlays: the command reads the files below them, and its changes go to memory that
 * ends with the run. Paths that must stay shared are opened before, and bound to their old place afterwards. */
#include "real/supervisor/sandbox/mounts.h"

#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <mntent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#define OWN_FILES "/proc/self/fd"
#define COMMON "/tmp"

static bool is_below(const char *path, const char *folder)
{
    return g_str_has_prefix(path, folder) && (path[strlen(folder)] == '/' || g_str_equal(folder, "/"));
}

static bool memory_mount(const char *path, const char *options)
{
    return mount("tmpfs", path, "tmpfs", MS_NOSUID | MS_NODEV, options) == 0;
}

/* ---- overlays ---- */

static bool has_mounts_below(const char *folder)
{
    FILE *table = setmntent("/proc/self/mounts", "r");
    bool found = table == NULL;
    for (const struct mntent *entry; !found && (entry = getmntent(table)) != NULL;)
        found = is_below(entry->mnt_dir, folder);
    if (table != NULL)
        endmntent(table);
    return found;
}

/* An overlay would hide the mounts below its folder. It notes a replaced folder in an extended attribute, which tmpfs
 * offers to users from Linux 6.6. */
static bool overlay_mount(const char *folder, const char *name)
{
    g_autofree char *upper = g_build_filename(MOUNTS_MEMORY, name, NULL), *work = g_strconcat(upper, "-work", NULL);
    struct stat status;
    if (has_mounts_below(folder) || stat(folder, &status) != 0 || mkdir(upper, 0700) != 0 || mkdir(work, 0700) != 0 ||
        chmod(upper, status.st_mode & ALLPERMS) != 0)
        return false;
    bool trusted = setxattr(work, "trusted.trial", "", 0, 0) == 0;
    if (!trusted && setxattr(work, "user.trial", "", 0, 0) != 0)
        return false;
    (void)!chown(upper, status.st_uid, status.st_gid);
    int lower = open(folder, O_PATH | O_CLOEXEC); /* its name may have commas */
    g_autofree char *options = g_strdup_printf("lowerdir=" OWN_FILES "/%d,upperdir=%s,workdir=%s%s", lower, upper, work,
                                               trusted ? "" : ",userxattr");
    bool mounted = mount("overlay", folder, "overlay", 0, options) == 0;
    close(lower);
    return mounted;
}

/* ---- shared paths ---- */

/* Another process may have removed or replaced the path by now, which is no error. */
static bool path_bind(int source, const char *path)
{
    g_autofree char *link = g_strdup_printf(OWN_FILES "/%d", source);
    return mount(link, path, NULL, MS_BIND | MS_REC, NULL) == 0 || errno == ENOENT || errno == ENOTDIR ||
           errno == ESTALE;
}

/* Returns the regular files that the process has open: path -> a descriptor of this mount namespace. */
static GHashTable *open_files_find(void)
{
    GHashTable *files = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GDir) descriptors = g_dir_open(OWN_FILES, 0, NULL);
    for (const char *name; descriptors != NULL && (name = g_dir_read_name(descriptors)) != NULL;) {
        g_autofree char *link = g_build_filename(OWN_FILES, name, NULL), *path = g_file_read_link(link, NULL);
        if (path == NULL || *path != '/' || !g_file_test(path, G_FILE_TEST_IS_REGULAR) ||
            g_hash_table_contains(files, path))
            continue;
        int source = open(path, O_PATH | O_CLOEXEC);
        g_hash_table_insert(files, g_steal_pointer(&path), GINT_TO_POINTER(source));
    }
    return files;
}

static bool open_file_share(const char *path, int source)
{
    struct stat before, now;
    if (fstat(source, &before) != 0)
        return true;
    g_autofree char *folder = g_path_get_dirname(path);
    if (is_below(path, MOUNTS_MEMORY)) {
        g_mkdir_with_parents(folder, ACCESSPERMS);
        mknod(path, S_IFREG, 0);
    }
    /* A file below an overlay can show its old device, but its folder cannot. */
    bool shared = stat(folder, &now) != 0 || now.st_dev == before.st_dev || path_bind(source, path);
    close(source);
    return shared;
}

/* The ledger is one of these files. If the command wrote to a private copy, its jobs would seem lost. */
static bool open_files_share(GHashTable *files)
{
    GHashTableIter iterator;
    g_hash_table_iter_init(&iterator, files);
    for (gpointer path, source; g_hash_table_iter_next(&iterator, &path, &source);)
        if (!open_file_share(path, GPOINTER_TO_INT(source)))
            return false;
    return true;
}

/* The folders in /tmp stay shared, because the caller may expect results there. False: one is hidden. */
static bool common_files_hide(void)
{
    int common = open(COMMON, O_PATH | O_CLOEXEC);
    g_autoptr(GDir) entries = g_dir_open(COMMON, 0, NULL);
    bool covered = entries != NULL && overlay_mount(COMMON, "common");
    bool shared = true;
    for (const char *name; covered && shared && (name = g_dir_read_name(entries)) != NULL;) {
        g_autofree char *path = g_build_filename(COMMON, name, NULL);
        int source = openat(common, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (source < 0)
            continue;
        if (faccessat(common, name, X_OK, 0) == 0)
            shared = path_bind(source, path);
        close(source);
    }
    close(common);
    return shared;
}

/* A JVM ignores TMPDIR, and keeps a file with the name of its process id in /tmp. Parallel runs have the same ids. */
static void java_files_hide(void)
{
    g_autofree char *path = g_strconcat(COMMON "/hsperfdata_", g_get_user_name(), NULL),
                    *java = g_find_program_in_path("java");
    struct stat status;
    if (java != NULL || g_getenv("JAVA_HOME") != NULL)
        mkdir(path, 0755);
    if (lstat(path, &status) == 0 && S_ISDIR(status.st_mode) && status.st_uid == geteuid())
        memory_mount(path, "mode=755");
}

static bool writes_discard(const char *working)
{
    bool in_common = g_str_equal(working, COMMON) || is_below(working, COMMON);
    return overlay_mount(COMMON, "common") && (in_common || overlay_mount(working, "working")) && chdir(working) == 0;
}

/* The first tmpfs takes the changes of the overlays, and the second one hides it. */
bool mounts_renew(bool discards_writes)
{
    char working[PATH_MAX] = "";
    (void)!getcwd(working, sizeof working);
    if (mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) != 0 ||
        mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) != 0)
        return false;
    g_autoptr(GHashTable) open_files = open_files_find();
    if (!memory_mount(MOUNTS_MEMORY, NULL))
        return false;
    if (discards_writes && !writes_discard(working)) {
        errno = EOPNOTSUPP;
        return false;
    }
    if (!discards_writes && !g_str_equal(working, COMMON) && !common_files_hide())
        return false;
    java_files_hide();
    if (!memory_mount(MOUNTS_MEMORY, NULL) || mkdir(MOUNTS_TEMPORARY, 0) != 0 ||
        chmod(MOUNTS_TEMPORARY, S_ISVTX | ACCESSPERMS) != 0)
        return false;
    return open_files_share(open_files);
}
