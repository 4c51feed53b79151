/* Declares the undo log of a file that a traced program writes. A simulated power loss (disks.c) uses it to take back
 * unsynced writes. The real file is the page cache: programs read and write it as usual. Before each change, the tracer
 * saves the old bytes, and it keeps them until the change has reached the disk. So the cost follows the changed bytes.
 *
 * Stores through a shared mapping make no system call. A mapped file therefore has an image of its pages with data,
 * and a comparison finds the changes. Holes cost nothing. */
#ifndef CRASHQ_SUPERVISOR_DISK_FILES_H
#define CRASHQ_SUPERVISOR_DISK_FILES_H

#include <glib.h>
#include <stdbool.h>
#include <sys/stat.h>

#include "models/base/draw.h"

#define FILE_END INT64_MAX
#define EVERYWHERE ((struct extent){0, FILE_END})
#define CHANGES_ALL UINT64_MAX

struct extent {
    int64_t from, to;
};

/* Changes of one disk have rising numbers. */
struct moment {
    uint64_t number;
    int64_t time_ns;
};

struct disk_file {
    int descriptor; /* the tracer's own, which also keeps a deleted file */
    struct stat status;
    GQueue undos; /* the oldest first */
    size_t undo_bytes;
    GHashTable *image; /* NULL: no process has mapped it */
    int64_t compared_ns;
    uint32_t holds;        /* entries of the journal and running fsyncs */
    bool flushes_at_close; /* it was truncated to nothing */
    uint64_t closes_with;  /* ... and its changes up to this number are durable if it has been closed */
    bool is_changed;       /* since its last fsync, so the next one commits the journal */
    bool is_resized;       /* the same for an fdatasync: it has a new size or new blocks */
    char writer[40];       /* the descriptor of its last change, as a path in /proc */
};

/* NULL: the tracer cannot write to it. */
struct disk_file *disk_file_open(int directory, const char *path);
void disk_file_free(struct disk_file *file);

/* Before a write. */
void disk_file_write(struct disk_file *file, struct extent written, struct moment now);
/* Before a change of the size, or of the blocks in `cleared`. A power loss never tears it. */
void disk_file_resize(struct disk_file *file, struct extent cleared, struct moment now);
/* After both. `changed.to` is FILE_END after a resize. */
void disk_file_changed(struct disk_file *file, struct extent changed, int64_t date_ns);
void disk_file_map(struct disk_file *file, struct moment now);
/* Finds the stores through mappings. */
void disk_file_compare(struct disk_file *file, struct extent extent, struct moment now);

/* The changes up to this number, and those up to this time, have reached the disk. */
void disk_file_keep(struct disk_file *file, uint64_t number, int64_t time_ns);
/* The same for the changes of these pages. Others survive too, unless they only replace bytes of other pages. */
void disk_file_keep_pages(struct disk_file *file, uint64_t number, struct extent extent);
/* Takes back the changes from this number on. */
void disk_file_undo(struct disk_file *file, uint64_t number);
/* Keeps a drawn number of the other changes, and perhaps a piece of the next one. All mappings have ended. */
void disk_file_tear(struct disk_file *file, struct stream *draws);
/* Gives it a name again. */
void disk_file_link(struct disk_file *file, int directory, const char *path);

#endif
