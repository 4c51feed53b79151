/* Corrupts the data files of a real broker node, for the fault `corrupt` of `crashq live`. A record is a message whose
 * body is in one of the node's files. As in the simulator, a running node works from its memory, so the damage appears
 * when it next starts. With `file`, the file and the place are drawn only then, because files come and go. */
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "real/brokers/cluster/internal.h"

#define BLOCK_BYTES 512

struct damage {
    uint32_t node;
    enum damage_kind kind;
    char *path;
    off_t from, file_bytes; /* of the body; of the file at the time of the fault */
    uint8_t head[LIVE_BODY_MIN];
    uint64_t bit;        /* in the body; with a pattern, it draws the file and the place */
    const char *pattern; /* of the fault's `file`, or NULL */
};

struct search {
    const struct cluster *cluster;
    bool wants_last;
    const char *pattern;
    size_t home_bytes; /* of the paths, with the slash */
    struct stream draws;
    uint64_t bodies; /* or files that match */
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

/* The files at the top of a node's directory are those of crashq. */
static void name_search(struct search *search, const char *path, const struct stat *status)
{
    const char *name = path + search->home_bytes;
    if (status->st_size == 0 || strchr(name, '/') == NULL || !g_pattern_match_simple(search->pattern, name) ||
        draw_below(stream_next(&search->draws), ++search->bodies) > 0)
        return;
    g_free(search->chosen.path);
    uint64_t bit = draw_below(stream_next(&search->draws), 8 * (uint64_t)status->st_size);
    search->chosen = (struct damage){
        .path = g_strdup(path), .from = (off_t)(bit / 8), .file_bytes = status->st_size, .bit = bit % 8};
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
            (search->pattern != NULL ? name_search : file_search)(search, path, &status);
    }
}

static void node_search(struct search *search, uint32_t node, uint64_t key)
{
    g_autofree char *home = cluster_home(node);
    search->home_bytes = strlen(home) + 1;
    stream_seed(&search->draws, key, DRAW_IMAGE, node);
    folder_search(search, home);
}

bool damage_hide(struct cluster *cluster, uint32_t node, const struct scenario_fault *fault, uint64_t key)
{
    const struct tree_node *file =
        tree_get(tree_get(cluster->scenario->tree, "faults")->items->pdata[fault->entry], "file");
    struct search search = {
        .cluster = cluster, .wants_last = fault->hits_last, .pattern = file != NULL ? file->text : NULL};
    node_search(&search, node, key);
    if (search.bodies == 0 && file == NULL)
        return false;
    cluster->has_damage = true;
    search.chosen.node = node;
    search.chosen.kind =
        fault->damage > 0 ? fault->damage - 1U : (uint32_t)draw_below(stream_next(&search.draws), DAMAGE_END + 1);
    search.chosen.pattern = search.pattern;
    search.chosen.bit = file != NULL ? key : search.chosen.bit;
    cluster->damages = g_slist_append(cluster->damages, g_memdup2(&search.chosen, sizeof search.chosen));
    return true;
}

static void file_choose(const struct cluster *cluster, struct damage *damage)
{
    struct search search = {.cluster = cluster, .pattern = damage->pattern};
    node_search(&search, damage->node, damage->bit);
    g_free(damage->path);
    search.chosen.node = damage->node;
    search.chosen.kind = damage->kind;
    search.chosen.pattern = damage->pattern;
    *damage = search.chosen;
}

/* A run without a finding has no report, but a trace quotes this line. */
static void output_report(uint32_t node, const char *words)
{
    g_autofree char *path = g_strdup_printf(CLUSTER_LOG, node + 1);
    g_autoptr(GDateTime) now = g_date_time_new_now_utc();
    g_autofree char *date = g_date_time_format(now, "%F %T.%f");
    FILE *output = fopen(path, "ae");
    if (output == NULL)
        return;
    fprintf(output, "%s (crashq corrupts %s)\n", date, words);
    fclose(output);
}

static void damage_note(struct cluster *cluster, const struct damage *damage, bool is_cut)
{
    static const char *const kinds[] = {[DAMAGE_BIT] = "a flipped bit in",
                                        [DAMAGE_BLOCK] = "512 zeros from",
                                        [DAMAGE_END] = "zeros up to its former end, from"};
    g_autofree char *words =
        g_strdup_printf("%s: %s byte %" G_GINT64_FORMAT, damage->path + strlen(SANDBOX_HOME "/"),
                        is_cut ? "truncated at" : kinds[damage->kind],
                        (int64_t)damage->from + (damage->kind == DAMAGE_BIT ? (int64_t)damage->bit / 8 : 0));
    g_autofree char *line = g_strdup_printf("%8.3f s  %s\n", (double)live_now_ns(cluster->log) / 1e9, words);
    g_strlcat(cluster->log->damages, line, sizeof cluster->log->damages);
    output_report(damage->node, words);
    cluster->met_damage |= 1U << damage->node;
}

/* If the file has grown since the fault, its lost end is zeros. False: the node has removed the record. */
static bool file_damage(int file, const struct damage *damage)
{
    uint8_t bytes[LIVE_BODY_MIN];
    off_t size = lseek(file, 0, SEEK_END), at = damage->from + (off_t)(damage->bit / 8);
    if (damage->pattern == NULL && (pread(file, bytes, sizeof bytes, damage->from) != sizeof bytes ||
                                    memcmp(bytes, damage->head, sizeof bytes) != 0))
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
        if (damage->pattern != NULL)
            file_choose(cluster, damage);
        int file = damage->path != NULL ? open(damage->path, O_RDWR | O_CLOEXEC) : -1;
        if (file >= 0 && file_damage(file, damage))
            damage_note(cluster, damage, damage->kind == DAMAGE_END && lseek(file, 0, SEEK_END) == damage->from);
        if (file >= 0)
            close(file);
        g_free(damage->path);
        g_free(damage);
        *link = g_slist_delete_link(*link, *link);
    }
}

void damage_note_untested(const struct cluster *cluster)
{
    if (cluster->has_damage && cluster->met_damage == 0)
        live_inconclusive(cluster->log,
                          "no node started with its damaged files. Add a 'kill' with 'restart' soon after "
                          "'corrupt', and let its 'file' match one");
}
