/* Corrupts the data files of a real broker node, for the fault `corrupt` of `crashq live`. A record is a message whose
 * body is in one of the node's files. As in the simulator, a running node works from its memory, so the damage appears
 * when it next starts. */
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "real/brokers/live/internal.h"

#define BLOCK_BYTES 512

struct damage {
    uint32_t node;
    enum damage_kind kind;
    char *path;
    off_t from, file_bytes; /* of the body; of the file at the time of the fault */
    uint8_t head[LIVE_BODY_MIN];
    uint64_t bit; /* in the body */
};

struct search {
    const struct cluster *cluster;
    bool wants_last;
    struct stream draws;
    uint64_t bodies;
    int64_t newest_ns;
    struct damage chosen;
};

/* The last record is the last one of the newest file. */
static void file_search(struct search *search, const char *path, const struct stat *status)
{
    int64_t date_ns = status->st_mtim.tv_sec * NS_PER_S + status->st_mtim.tv_nsec;
    g_autofree char *bytes = NULL;
    gsize size = 0;
    if ((search->wants_last && date_ns < search->newest_ns) || !g_file_get_contents(path, &bytes, &size, NULL))
        return;
    for (size_t at = 0; at < size; at++) {
        size_t length = live_body_at(bytes + at, size - at, search->cluster->plan->shape);
        if (length == 0 || (draw_below(stream_next(&search->draws), ++search->bodies) > 0 && !search->wants_last))
            continue;
        search->newest_ns = date_ns;
        g_free(search->chosen.path);
        search->chosen = (struct damage){.path = g_strdup(path),
                                         .from = (off_t)at,
                                         .file_bytes = (off_t)size,
                                         .bit = draw_below(stream_next(&search->draws), 8 * length)};
        memcpy(search->chosen.head, bytes + at, LIVE_BODY_MIN);
    }
}

static void folder_search(struct search *search, const char *folder)
{
    g_autoptr(GDir) entries = g_dir_open(folder, 0, NULL);
    for (const char *name; entries != NULL && (name = g_dir_read_name(entries)) != NULL;) {
        g_autofree char *path = g_build_filename(folder, name, NULL);
        struct stat status = {0};
        lstat(path, &status);
        if (S_ISDIR(status.st_mode))
            folder_search(search, path);
        else if (S_ISREG(status.st_mode))
            file_search(search, path, &status);
    }
}

bool damage_hide(struct cluster *cluster, uint32_t node, const struct scenario_fault *fault, uint64_t key)
{
    g_autofree char *home = cluster_home(node);
    struct search search = {.cluster = cluster, .wants_last = fault->hits_last};
    stream_seed(&search.draws, key, DRAW_IMAGE, node);
    folder_search(&search, home);
    if (search.bodies == 0)
        return false;
    cluster->has_damage = true;
    search.chosen.node = node;
    search.chosen.kind =
        fault->damage > 0 ? fault->damage - 1U : (uint32_t)draw_below(stream_next(&search.draws), DAMAGE_END + 1);
    cluster->damages = g_slist_append(cluster->damages, g_memdup2(&search.chosen, sizeof search.chosen));
    return true;
}

/* If the file has grown since the fault, its lost end is zeros. False: the node has removed the record. */
static bool file_damage(int file, const struct damage *damage)
{
    uint8_t bytes[LIVE_BODY_MIN];
    off_t size = lseek(file, 0, SEEK_END), at = damage->from + (off_t)(damage->bit / 8);
    if (pread(file, bytes, sizeof bytes, damage->from) != sizeof bytes ||
        memcmp(bytes, damage->head, sizeof bytes) != 0)
        return false;
    if (damage->kind == DAMAGE_BIT)
        return pread(file, bytes, 1, at) == 1 &&
               pwrite(file, &(uint8_t){(uint8_t)(bytes[0] ^ 1U << damage->bit % 8)}, 1, at) == 1;
    if (damage->kind == DAMAGE_END && size <= damage->file_bytes)
        return ftruncate(file, damage->from) == 0;
    off_t to = damage->kind == DAMAGE_END ? damage->file_bytes : damage->from + BLOCK_BYTES;
    return fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, damage->from, to - damage->from) == 0;
}

void damage_expose(struct cluster *cluster, uint32_t node)
{
    for (GSList **link = &cluster->damages; *link != NULL;) {
        struct damage *damage = (*link)->data;
        if (damage->node != node) {
            link = &(*link)->next;
            continue;
        }
        int file = open(damage->path, O_RDWR | O_CLOEXEC);
        if (file >= 0) {
            cluster->met_damage |= (uint32_t)file_damage(file, damage) << node;
            close(file);
        }
        g_free(damage->path);
        g_free(damage);
        *link = g_slist_delete_link(*link, *link);
    }
}

void damage_doubt(const struct cluster *cluster)
{
    if (cluster->has_damage && cluster->met_damage == 0)
        live_doubt(cluster->log,
                   "no node started with its damaged files. Add a 'kill' with 'restart' soon after 'corrupt'");
}
