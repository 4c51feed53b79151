/* Simulates the disk of a machine (host) of traced processes, so that a test can cut the power of a real broker. A disk
 * is a directory, and behaves in a power loss as ext4 does with its default options.
 *
 * A state that Linux cannot produce would be a false alarm against a program. So the model follows these rules:
 *
 *   - Synced changes survive: after fsync, fdatasync, msync, sync or syncfs, and with O_SYNC, O_DSYNC or RWF_SYNC.
 *   - Data that is 30 s old survives. Of the younger writes, each file keeps its first ones, and perhaps some pages of
 *     the next, or its size with zeros.
 *   - Changes of names and sizes go to a journal, and survive in their order. The journal is committed after 5 s, and
 *     by the fsync of a directory or of a changed file. An fdatasync commits it only for a new size or new blocks. No
 *     unsynced write survives that came after a lost entry.
 *   - A file keeps its earlier writes if it has replaced another one by a rename, or was truncated to nothing and then
 *     closed (auto_da_alloc), as soon as that entry survives. A file with a new name can be empty.
 *
 * Linux may write any change to the disk at any time. So a rare change that the model cannot take back is simply
 * durable at once, and so is each change by a process of another host, such as the driver.
 *
 * All entries are made before their system call, which may fail. Taking back a failed call changes nothing. */
#ifndef CRASHQ_SUPERVISOR_DISKS_H
#define CRASHQ_SUPERVISOR_DISKS_H

#include "real/supervisor/disks/disk_files.h"
#include "real/supervisor/handlers.h"

enum entry_kind {
    ENTRY_MADE,    /* `path` is new */
    ENTRY_REMOVED, /* `path` named `file`, or else a directory */
    ENTRY_MOVED,   /* from `path` to `target` */
    ENTRY_FLUSHES, /* the earlier changes of `file` survive if this entry does */
    ENTRY_CLOSES,  /* the same, if `file` turns out to be closed. The tracer does not see when that happens */
    ENTRY_MODE,    /* `file` had `mode` */
};

struct entry {
    enum entry_kind kind;
    struct moment moment;
    char *path, *target;
    struct disk_file *file;
    mode_t mode; /* also of a removed directory */
};

struct disk {
    uint32_t host;
    struct host_disk given;
    int root;        /* of the driver's mounts. Paths are relative to it, and have no links */
    char *directory; /* with a slash at its end */
    GPtrArray *files;
    GQueue journal, syncs; /* the oldest first */
    struct stream draws;
    uint64_t changes;
    long unreported; /* fsyncs; see host_disk_watch() */
    int signal;      /* 0: none */
    int64_t factor_ppm, busy_until_ns, swept_ns;
    uint64_t unswept_bytes;
    struct { /* by the last call; the tracer completes it at the next one */
        struct disk_file *file;
        struct extent extent;
        char *path;
        int64_t date_ns;
        bool unseen; /* it may have written anywhere, and that is durable */
    } touched;
};

/* ---- disks.c ---- */

/* Before each use of a disk. */
void disk_advance(const struct tree *tree, struct disk *disk);
struct moment disk_change(const struct tree *tree, struct disk *disk);
/* NULL: the disk has had no change of this inode. */
struct disk_file *disk_file_find(const struct disk *disk, ino_t inode);
/* Takes the strings of the entry. */
void disk_journal(struct disk *disk, struct entry entry);
/* The journal up to this change has reached the disk, and so have those changes of `file`, which can be NULL. */
void disk_commit(struct disk *disk, struct disk_file *file, uint64_t number);
/* As in the simulator, a disk does one thing at a time, and only an fsync waits for it. */
void disk_occupy(const struct tree *tree, struct disk *disk, const struct variate *latency, uint64_t bytes);

struct sync_scope {
    struct disk_file *file; /* or NULL */
    struct extent extent;   /* of the file */
    bool journal, whole;    /* disk */
};

/* Parks the thread for an fsync. */
enum step disk_sync(struct tree *tree, struct thread *thread, struct disk *disk, struct sync_scope scope);
/* After a write to a file that was truncated to nothing, and when it has been closed. */
void disk_close_expect(struct disk *disk, struct disk_file *file, struct moment now);
void disk_close_note(struct disk *disk, struct disk_file *file);

/* ---- disk_views.c ---- */

handler call_statfs, call_getdents;

#endif
