/* Keeps an undo log for each file that a traced program writes. A simulated power loss uses it to take back unsynced
 * writes. */
#include "real/supervisor/disks/disk_files.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "models/base/units.h"

#define PAGE_BYTES 4096 /* Linux writes back whole pages */

struct undo {
    struct moment moment;
    struct extent extent;
    int64_t size; /* of the file before the change */
    size_t count; /* of the old bytes: the part of the extent within that size */
    uint8_t bytes[];
};

struct page {
    int64_t offset;
    uint8_t bytes[PAGE_BYTES];
};

struct disk_file *disk_file_open(int directory, const char *path)
{
    struct disk_file file = {.descriptor = openat(directory, path, O_RDWR | O_CLOEXEC)};
    file.is_changed = file.is_resized = true; /* its past is unknown */
    return file.descriptor >= 0 && fstat(file.descriptor, &file.status) == 0 ? g_memdup2(&file, sizeof file) : NULL;
}

void disk_file_free(struct disk_file *file)
{
    close(file->descriptor);
    g_queue_clear_full(&file->undos, g_free);
    g_clear_pointer(&file->image, g_hash_table_unref);
    g_free(file);
}

static int64_t file_size(const struct disk_file *file)
{
    return lseek(file->descriptor, 0, SEEK_END);
}

static void file_date(const struct disk_file *file)
{
    futimens(file->descriptor, (struct timespec[]){file->status.st_mtim, file->status.st_mtim});
}

/* The first part of `within` that is no hole; it is empty if there is none. */
static struct extent data_find(const struct disk_file *file, struct extent within)
{
    int64_t from = within.from < within.to ? lseek(file->descriptor, within.from, SEEK_DATA) : -1;
    int64_t to = from < 0 ? -1 : lseek(file->descriptor, from, SEEK_HOLE);
    return (struct extent){from, MIN(to, within.to)};
}

#define EACH_DATA(data, file, within)                                                                                  \
    for (struct extent data = data_find(file, within); (data).from < (data).to;                                        \
         (data) = data_find(file, (struct extent){(data).to, (within).to}))

static struct extent pages_around(struct extent extent)
{
    return (struct extent){extent.from / PAGE_BYTES * PAGE_BYTES,
                           (MIN(extent.to, FILE_END - PAGE_BYTES) + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES};
}

/* ---- changes ---- */

/* A store through a mapping can be as old as the last comparison. All changes of a mapped file get that time, so that
 * the times rise. */
static struct undo *undo_add(struct disk_file *file, struct extent extent, struct moment now)
{
    int64_t size = file_size(file), within = MIN(extent.to, size) - extent.from;
    size_t count = (size_t)MAX(within, 0);
    struct undo *undo = g_malloc(sizeof *undo + count);
    *undo = (struct undo){{now.number, file->image != NULL ? file->compared_ns : now.time_ns}, extent, size, count};
    if (count > 0)
        (void)!pread(file->descriptor, undo->bytes, count, extent.from);
    g_queue_push_tail(&file->undos, undo);
    file->undo_bytes += sizeof *undo + count;
    return undo;
}

static void undo_free(struct disk_file *file, struct undo *undo)
{
    file->undo_bytes -= sizeof *undo + undo->count;
    g_free(undo);
}

/* Without `now`, the differences are known changes. */
static void image_update(struct disk_file *file, struct extent extent, const struct moment *now)
{
    static const struct page zeros;
    struct extent pages = pages_around(extent);
    EACH_DATA(data, file, pages)
    {
        for (int64_t at = pages_around(data).from; at < data.to; at += PAGE_BYTES) {
            struct page present = {.offset = at};
            const struct page *known = g_hash_table_lookup(file->image, &at);
            const uint8_t *old = known != NULL ? known->bytes : zeros.bytes;
            if (pread(file->descriptor, present.bytes, PAGE_BYTES, at) < 0 ||
                memcmp(present.bytes, old, PAGE_BYTES) == 0)
                continue;
            if (now != NULL) {
                struct undo *undo = undo_add(file, (struct extent){at, at + PAGE_BYTES}, *now);
                memcpy(undo->bytes, old, undo->count);
            }
            g_hash_table_add(file->image, g_memdup2(&present, sizeof present));
        }
    }
}

void disk_file_compare(struct disk_file *file, struct extent extent, struct moment now)
{
    if (file->image == NULL)
        return;
    image_update(file, extent, &now);
    if (extent.from == 0 && extent.to == FILE_END)
        file->compared_ns = now.time_ns;
}

void disk_file_map(struct disk_file *file, struct moment now)
{
    if (file->image != NULL)
        return;
    file->image = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    file->compared_ns = now.time_ns;
    image_update(file, EVERYWHERE, NULL);
}

/* The image can learn of the write together with later stores in its pages. So the undo has these pages whole. */
void disk_file_write(struct disk_file *file, struct extent written, struct moment now)
{
    file->is_changed = true;
    file->is_resized = file->is_resized || lseek(file->descriptor, written.from, SEEK_HOLE) < written.to;
    disk_file_compare(file, written, now);
    undo_add(file, file->image != NULL ? pages_around(written) : written, now);
}

void disk_file_resize(struct disk_file *file, struct extent cleared, struct moment now)
{
    file->is_changed = file->is_resized = true;
    disk_file_compare(file, EVERYWHERE, now);
    undo_add(file, (struct extent){0, 0}, now);
    EACH_DATA(data, file, cleared)
    {
        undo_add(file, data, now);
    }
}

void disk_file_changed(struct disk_file *file, struct extent changed, int64_t date_ns)
{
    if (file->image != NULL && changed.to == FILE_END) {
        g_hash_table_remove_all(file->image);
        changed.from = 0;
    }
    if (file->image != NULL)
        image_update(file, changed, NULL);
    file->status.st_mtim = (struct timespec){date_ns / NS_PER_S, date_ns % NS_PER_S};
    file_date(file);
}

void disk_file_keep(struct disk_file *file, uint64_t number, int64_t time_ns)
{
    for (const struct undo *undo; (undo = g_queue_peek_head(&file->undos)) != NULL &&
                                  (undo->moment.number <= number || undo->moment.time_ns <= time_ns);)
        undo_free(file, g_queue_pop_head(&file->undos));
}

static bool undo_is_within(const struct undo *undo, struct extent pages)
{
    return undo->extent.from >= pages.from && undo->extent.to <= pages.to;
}

void disk_file_keep_pages(struct disk_file *file, uint64_t number, struct extent extent)
{
    struct extent pages = pages_around(extent);
    bool are_apart = extent.to != FILE_END;
    int64_t size = are_apart ? file_size(file) : 0;
    for (const GList *link = file->undos.head; link != NULL && are_apart; link = link->next) {
        const struct undo *undo = link->data;
        are_apart = undo->size == size && undo->extent.from < undo->extent.to &&
                    (undo_is_within(undo, pages) || undo->extent.to <= pages.from || undo->extent.from >= pages.to);
    }
    if (!are_apart)
        disk_file_keep(file, number, INT64_MIN);
    for (GList *link = file->undos.head, *next; link != NULL && are_apart; link = next) {
        struct undo *undo = link->data;
        next = link->next;
        if (undo->moment.number <= number && undo_is_within(undo, pages)) {
            g_queue_delete_link(&file->undos, link);
            undo_free(file, undo);
        }
    }
}

/* ---- the loss of power ---- */

/* Takes back the last change, except for its first `kept` bytes. */
static void last_undo(struct disk_file *file, int64_t kept)
{
    struct undo *undo = g_queue_pop_tail(&file->undos);
    int64_t from = undo->extent.from + kept;
    (void)!ftruncate(file->descriptor, kept > 0 ? MAX(undo->size, from) : undo->size);
    if ((size_t)kept < undo->count)
        (void)!pwrite(file->descriptor, undo->bytes + kept, undo->count - (size_t)kept, from);
    undo_free(file, undo);
    file_date(file);
}

void disk_file_undo(struct disk_file *file, uint64_t number)
{
    for (const struct undo *undo; (undo = g_queue_peek_tail(&file->undos)) != NULL && undo->moment.number >= number;)
        last_undo(file, 0);
}

/* ext4 can store the new size before the new data, and the file then ends with zeros. */
static void last_tear(struct disk_file *file, struct stream *draws)
{
    enum { LOST, SHORT, ZEROED, WAYS };
    uint64_t way = draw_below(stream_next(draws), WAYS);
    struct extent written = ((const struct undo *)g_queue_peek_tail(&file->undos))->extent;
    int64_t size = file_size(file);
    written.to = CLAMP(size, written.from, written.to);
    struct extent pages = pages_around(written);
    uint64_t whole = draw_below(stream_next(draws), (uint64_t)(pages.to - pages.from) / PAGE_BYTES);
    last_undo(file, way == LOST || whole == 0 ? 0 : pages.from + (int64_t)whole * PAGE_BYTES - written.from);
    if (way == ZEROED && ftruncate(file->descriptor, size) == 0)
        file_date(file);
}

void disk_file_tear(struct disk_file *file, struct stream *draws)
{
    uint64_t lost = file->undos.length == 0 ? 0 : draw_below(stream_next(draws), file->undos.length + 1);
    for (uint64_t i = 1; i < lost; i++)
        last_undo(file, 0);
    if (lost > 0)
        last_tear(file, draws);
    disk_file_keep(file, CHANGES_ALL, 0);
    g_clear_pointer(&file->image, g_hash_table_unref);
    file->flushes_at_close = false;
}

/* A file without names can get no new one, so a copy replaces it. */
void disk_file_link(struct disk_file *file, int directory, const char *path)
{
    g_autofree char *own = g_strdup_printf("/proc/self/fd/%d", file->descriptor);
    if (linkat(AT_FDCWD, own, directory, path, AT_SYMLINK_FOLLOW) == 0)
        return;
    int copy = openat(directory, path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, file->status.st_mode & ALLPERMS);
    if (copy < 0)
        return;
    struct extent all = {0, file_size(file)};
    (void)!ftruncate(copy, all.to);
    EACH_DATA(data, file, all)
    {
        for (off_t from = data.from, to = from; from < data.to;)
            if (copy_file_range(file->descriptor, &from, copy, &to, (size_t)(data.to - from), 0) <= 0)
                break;
    }
    close(file->descriptor);
    file->descriptor = copy;
    file_date(file);
    fstat(copy, &file->status);
}
