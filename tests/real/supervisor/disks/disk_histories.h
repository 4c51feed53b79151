/* Drawn histories of a few files, and the states in which ext4 can leave them after a loss of power. The writer notes
 * the names and the changed file after each step. The rules here share no code with the supervisor. */
#ifndef CRASHQ_TESTS_DISK_HISTORIES_H
#define CRASHQ_TESTS_DISK_HISTORIES_H

#include <sys/stat.h>
#include <sys/uio.h>

#include "models/base/draw.h"
#include "tests/real/supervisor/subject_tools.h"

#define STEPS 20
#define NAMES 4
#define FILE_BYTES 16000
#define PAGE 4096
#define NO_FILE 0 /* a file has the number of the step that made it, and the first step is empty */

static const char *const names[NAMES] = {"a", "b", "c", "folder/d"};

struct content {
    ssize_t size;
    uint8_t bytes[FILE_BYTES]; /* zeros after the size */
};

struct step {
    int named[NAMES], file;
    bool has_folder;
    bool writes, stores;   /* with a call, or through a mapping */
    bool flushes;          /* the earlier writes of the file survive with this step */
    bool syncs, syncs_all; /* the file or all files, and the journal */
    bool spares_journal;   /* ... except for that, because the file's inode does not need it */
    double time_s;
    struct content content;
};

struct history {
    int count;
    double end_s;
    struct step steps[STEPS];
};

struct writer {
    struct stream draws;
    struct step *step;
    int descriptors[STEPS];
    bool mapped[STEPS];
    ssize_t synced_size[STEPS]; /* at its last sync, if it has had that size since; otherwise -1 */
    bool is_clean[STEPS];       /* no step has concerned it since its last fsync */
};

static int drawn(struct writer *writer, int below)
{
    return (int)draw_below(stream_next(&writer->draws), (uint64_t)below);
}

static void content_read(int descriptor, struct content *ret_content)
{
    memset(ret_content, 0, sizeof *ret_content);
    ret_content->size = pread(descriptor, ret_content->bytes, FILE_BYTES, 0);
}

/* ---- the writer ---- */

static void bytes_write(struct writer *writer, const char *name, int descriptor, int size)
{
    uint8_t bytes[FILE_BYTES];
    int from = drawn(writer, 3) > 0 ? MIN(size, FILE_BYTES - 1) : drawn(writer, FILE_BYTES), way = drawn(writer, 12);
    struct iovec part = {bytes, 1 + (size_t)drawn(writer, MIN(FILE_BYTES - from, drawn(writer, 2) ? 6000 : 300))};
    memset(bytes, 1 + drawn(writer, 255), part.iov_len);
    writer->step->writes = true;
    writer->step->syncs = way < 2;
    if (writer->step->syncs && writer->mapped[writer->step->file]) /* such a write syncs only its own pages */
        MUST(fsync(descriptor) == 0);
    if (way == 0) {
        descriptor = open(name, O_WRONLY | O_DSYNC);
        MUST(pwrite(descriptor, bytes, part.iov_len, from) > 0);
    } else if (way < 4) {
        MUST(pwritev2(descriptor, &part, 1, from, way == 1 ? RWF_SYNC : 0) > 0);
    } else if (way < 8 && from == size) {
        MUST(write(open(name, O_WRONLY | O_APPEND), bytes, part.iov_len) > 0);
    } else {
        MUST(lseek(descriptor, from, SEEK_SET) == from && writev(descriptor, &part, 1) > 0);
    }
}

static void bytes_store(struct writer *writer, int descriptor, int size)
{
    uint8_t *mapped = mmap(NULL, (size_t)size, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
    int from = drawn(writer, size);
    memset(mapped + from, 1 + drawn(writer, 255), 1 + (size_t)drawn(writer, size - from));
    writer->step->stores = writer->mapped[writer->step->file] = true;
    writer->step->syncs = drawn(writer, 3) == 0;
    MUST(msync(mapped, (size_t)size, writer->step->syncs ? MS_SYNC : MS_ASYNC) == 0);
}

static void name_change(struct writer *writer, int name)
{
    struct step *step = writer->step;
    int other = drawn(writer, NAMES), way = drawn(writer, 4), file = step->file;
    if (way == 0 && unlink(names[name]) == 0) {
        step->named[name] = NO_FILE;
    } else if (way == 1 && link(names[name], names[other]) == 0) {
        step->named[other] = file;
    } else if (way > 1 && rename(names[name], names[other]) == 0 && step->named[other] != file) {
        step->flushes = step->named[other] != NO_FILE;
        step->named[other] = file;
        step->named[name] = NO_FILE;
    }
}

static void file_change(struct writer *writer, int name)
{
    struct step *step = writer->step;
    int descriptor = writer->descriptors[step->file], size = (int)lseek(descriptor, 0, SEEK_END);
    int way = drawn(writer, 44);
    if (way < 20)
        bytes_write(writer, names[name], descriptor, size);
    else if (way < 28)
        name_change(writer, name);
    else if (way < 32 && size > 0)
        bytes_store(writer, descriptor, size);
    else if (way < 34)
        step->flushes = ftruncate(descriptor, drawn(writer, FILE_BYTES)) == 0;
    else if (way < 35)
        step->flushes = open(names[name], O_WRONLY | O_TRUNC) >= 0;
    else if (way < 36)
        step->flushes = fallocate(descriptor, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, PAGE, PAGE) == 0;
    else if (way < 43)
        step->syncs = (way < 39 ? fsync : fdatasync)(descriptor) == 0;
    else
        step->syncs_all = syncfs(descriptor) == 0;
    bool is_fsync = way >= 36 && way < 39, is_fdatasync = way >= 39 && way < 43;
    step->spares_journal =
        (is_fsync && writer->is_clean[step->file]) || (is_fdatasync && writer->synced_size[step->file] == size);
    writer->is_clean[step->file] =
        is_fsync || (is_fdatasync && !step->spares_journal) || (is_fdatasync && writer->is_clean[step->file]);
    if (is_fsync || is_fdatasync)
        writer->synced_size[step->file] = size;
    else if (lseek(descriptor, 0, SEEK_END) != size)
        writer->synced_size[step->file] = -1;
}

static void step_take(struct writer *writer, int number)
{
    struct step *step = writer->step;
    int name = drawn(writer, NAMES), way = drawn(writer, 24);
    step->file = step->named[name];
    if (way == 0)
        sleep((unsigned)(1 + drawn(writer, 25)));
    else if (way < 3 && (step->has_folder ? rmdir("folder") : mkdir("folder", 0700)) == 0)
        step->has_folder = !step->has_folder;
    else if (step->file != NO_FILE)
        file_change(writer, name);
    else if ((writer->descriptors[number] = open(names[name], O_RDWR | O_CREAT, 0600)) >= 0)
        step->file = step->named[name] = number;
    if (step->file != NO_FILE)
        content_read(writer->descriptors[step->file], &step->content);
    step->time_s = clock_s(CLOCK_MONOTONIC);
}

static void history_write(struct history *history, uint64_t seed)
{
    struct writer writer = {0};
    memset(writer.synced_size, -1, sizeof writer.synced_size);
    stream_seed(&writer.draws, seed, DRAW_PICK, 0);
    history->count = STEPS - drawn(&writer, STEPS / 2);
    for (int i = 1; i < history->count; i++) {
        writer.step = &history->steps[i];
        *writer.step = (struct step){.has_folder = writer.step[-1].has_folder};
        memcpy(writer.step->named, writer.step[-1].named, sizeof writer.step->named);
        step_take(&writer, i);
    }
    history->end_s = clock_s(CLOCK_MONOTONIC);
}

/* ---- the rules ---- */

enum fate { IMPOSSIBLE, TORN, OLDER, WHOLE };

/* The new bytes end at the border of a page. The size is the new one, or ends with them. */
static bool is_torn(const struct content *found, const struct content *old, const struct content *new)
{
    for (ssize_t border = 0; border < FILE_BYTES; border += PAGE)
        if (memcmp(found->bytes, new->bytes, (size_t)border) == 0 &&
            memcmp(found->bytes + border, old->bytes + border, (size_t)(FILE_BYTES - border)) == 0 &&
            (found->size == new->size || found->size == MAX(old->size, MIN(border, new->size))))
            return true;
    return false;
}

/* Stores reach the disk in no order, so each page can have another age. */
static bool is_mixed(const struct content *found, const struct step *first, const struct step *last, int file)
{
    for (size_t at = 0; at < FILE_BYTES; at += PAGE) {
        bool known = false;
        for (const struct step *step = first; step <= last; step++)
            known |= step->file == file &&
                     memcmp(found->bytes + at, step->content.bytes + at, MIN(PAGE, FILE_BYTES - at)) == 0;
        if (!known)
            return false;
    }
    return found->size >= first->content.size;
}

/* If the journal ends with the step `last`. */
static enum fate file_fate(const struct history *history, const struct step *last, int file,
                           const struct content *found)
{
    const struct step *safe = &history->steps[file], *newest = safe;
    bool mapped = false;
    for (const struct step *step = safe; step <= last; step++) {
        newest = step->file == file ? step : newest;
        mapped |= step->file == file && step->stores;
        if (step->syncs_all || step->time_s < history->end_s - 30.1 ||
            (step->file == file && (step->syncs || step->flushes)))
            safe = newest;
    }
    for (const struct step *step = &history->steps[history->count - 1]; step > last; step--)
        if (step->file == file && step->syncs)
            return memcmp(found, &step->content, sizeof *found) == 0 ? WHOLE : IMPOSSIBLE;
    if (memcmp(found, &newest->content, sizeof *found) == 0)
        return WHOLE;
    for (const struct step *step = safe, *before = safe; step <= last; step++) {
        if (step->file != file)
            continue;
        if (memcmp(found, &step->content, sizeof *found) == 0)
            return OLDER;
        if (step > safe && step->writes && is_torn(found, &before->content, &step->content))
            return TORN;
        before = step;
    }
    return mapped && is_mixed(found, safe, last, file) ? OLDER : IMPOSSIBLE;
}

struct remains {
    struct content contents[NAMES]; /* the size of a missing file is -1 */
    ino_t inodes[NAMES];
    bool has_folder;
};

static enum fate state_fate(const struct history *history, const struct step *last, const struct remains *remains)
{
    enum fate worst = remains->has_folder == last->has_folder ? WHOLE : IMPOSSIBLE;
    for (int name = 0; name < NAMES; name++) {
        for (int other = 0; other < NAMES; other++)
            if ((last->named[name] == last->named[other]) != (remains->inodes[name] == remains->inodes[other]))
                return IMPOSSIBLE;
        if ((last->named[name] == NO_FILE) != (remains->contents[name].size < 0))
            return IMPOSSIBLE;
        enum fate fate = last->named[name] == NO_FILE
                             ? WHOLE
                             : file_fate(history, last, last->named[name], &remains->contents[name]);
        worst = MIN(worst, fate);
    }
    return worst;
}

static void history_report(const struct history *history, const struct remains *remains)
{
    for (const struct step *step = history->steps + 1; step < history->steps + history->count; step++)
        fprintf(stderr, "%6.1f s: names %d %d %d %d, file %d of %zd bytes%s%s%s%s\n", step->time_s - history->end_s,
                step->named[0], step->named[1], step->named[2], step->named[3], step->file, step->content.size,
                step->writes ? ", writes" : "", step->stores ? ", stores" : "", step->flushes ? ", flushes" : "",
                step->syncs || step->syncs_all ? ", syncs" : "");
    for (int name = 0; name < NAMES; name++)
        fprintf(stderr, "%s has %zd bytes\n", names[name], remains->contents[name].size);
}

/* Counts the fate of the files in the working directory, and whether a change of the journal was lost. */
static void history_judge(const struct history *history, int *fates, int *journal_losses)
{
    static struct remains remains;
    remains.has_folder = access("folder", F_OK) == 0;
    for (int name = 0; name < NAMES; name++) {
        struct stat status = {0};
        int descriptor = open(names[name], O_RDONLY);
        content_read(descriptor, &remains.contents[name]);
        remains.inodes[name] = fstat(descriptor, &status) == 0 ? status.st_ino : 0;
        close(descriptor);
    }
    const struct step *end = &history->steps[history->count - 1], *last = end;
    enum fate fate;
    while ((fate = state_fate(history, last, &remains)) == IMPOSSIBLE && last > history->steps &&
           (!last->syncs || last->spares_journal) && !last->syncs_all &&
           (last->time_s > history->end_s - (last->writes || last->stores ? 30.1 : 5.1) ||
            memcmp(last->named, last[-1].named, sizeof last->named) == 0))
        last--;
    if (fate == IMPOSSIBLE)
        history_report(history, &remains);
    fates[fate]++;
    *journal_losses += last < end;
}

#endif
