/* Checks the mounts of a Docker Compose service for `crashq import`. It warns about mounted configuration files that
 * were not imported, and about messages that would not outlive the container. Of several mounts above a directory, the
 * deepest one has its files. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "sim/scenario/yaml/text_file.h"

#define KEEPS_DISK "; the scenario keeps the disk"

struct mount {
    char *source, *target; /* the target ends with a slash */
    bool lasts;
    char *volume; /* the same for all spellings of a source */
};

static void mount_clear(void *mount)
{
    g_free(((struct mount *)mount)->source);
    g_free(((struct mount *)mount)->target);
    g_free(((struct mount *)mount)->volume);
}

static char *directory_new(const char *path)
{
    g_autofree char *plain = g_canonicalize_filename(path, "/");
    return g_strconcat(plain, g_str_equal(plain, "/") ? "" : "/", NULL);
}

/* `declared`: the volumes of the file. A volume without a name is not found again after 'docker compose down'. */
static struct mount mount_of(const struct tree_node *entry, const struct tree_node *declared)
{
    g_autofree char *line = compose_interpolated(text_at(entry, "", ""));
    g_auto(GStrv) parts = g_regex_split_simple("(?<!^[A-Za-z]):|:(?![\\\\/].*:/)", line, G_REGEX_RAW, 0);
    bool is_pair = parts[0] != NULL && parts[1] != NULL;
    const char *source = text_at(entry, "source", is_pair ? parts[0] : "");
    const char *target = text_at(entry, "target", is_pair ? parts[1] : *line != '\0' ? line : source);
    const struct tree_node *volume = declared != NULL ? tree_get(declared, source) : NULL;
    const char *type = text_at(volume, "driver_opts.type", text_at(entry, "type", ""));
    bool is_read_only = text_matches(line, "[:,]ro(,|\\z)") || g_str_equal(text_at(entry, "read_only", ""), "true");
    const char *real = text_at(volume, "driver_opts.device", text_at(volume, "name", source));
    g_autofree char *path = g_build_filename(real, text_at(entry, "volume.subpath", ""), NULL);
    return (struct mount){g_strdup(source), directory_new(target),
                          *source != '\0' && !is_temporary(source) && !is_read_only && !g_str_equal(type, "tmpfs"),
                          g_canonicalize_filename(path, *path == '.' ? "/project" : "/volumes")};
}

static void passing_add(GArray *mounts, const char *target)
{
    g_autofree char *path = g_strndup(target, strcspn(target, ":"));
    struct mount mount = {g_strdup(""), directory_new(path), false, NULL};
    if (*path != '\0')
        g_array_append_val(mounts, mount);
    else
        mount_clear(&mount);
}

/* ---- settings ---- */

/* A directory is given with a file of settings in it, or in its conf.d. */
static bool is_given(const struct import *import, const char *name, bool is_directory)
{
    g_autofree char *escaped = g_regex_escape_string(name, -1);
    g_autofree char *pattern =
        g_strconcat("/", escaped, is_directory ? "/(conf\\.d/)?[^/]+\\.(conf|ini|properties)\\z" : "\\z", NULL);
    for (guint i = 0; i < import->documents->len; i++) {
        const struct document *document = import->documents->pdata[i];
        g_autofree char *path = g_canonicalize_filename(document->name, NULL);
        if (text_matches(path, pattern))
            return true;
    }
    return false;
}

/* Returns whether the mount has settings. */
static bool settings_note(struct import *import, const struct mount *mount, struct place at)
{
    bool is_directory = text_matches(mount->target, "/(conf\\.d|config|etc/(rabbitmq|lavinmq|nats|kafka))/\\z");
    if ((!is_directory && !text_matches(mount->target, "\\.(conf|config|json|ini|properties)/\\z")) ||
        text_matches(mount->target, "jaas|log4j|jmx|client|ssl|cert"))
        return false;
    g_autofree char *name = g_path_get_basename(*mount->source != '\0' ? mount->source : mount->target);
    if (!is_given(import, name, is_directory))
        notes_add(import->gaps, at,
                  is_directory ? "a node mounts a directory of settings, so add the files in it to the command"
                               : "a node mounts settings or definitions, so add them to the command",
                  is_directory ? "mount" : "file", name, NULL);
    else if (is_directory)
        notes_add(import->notes, at, "the given files count as all settings of their directory", "mount", name, NULL);
    return true;
}

/* `kind` is configs or secrets. An entry's source is only a name, for which the top level can define a file. */
static bool files_note(struct import *import, const struct container *container, const char *kind)
{
    const struct tree_node *defined = map_at(container->file, kind), *entry;
    bool configures = false;
    for (guint i = 0; (entry = item_at(list_at(container->service, kind), i)) != NULL; i++) {
        const char *name = text_at(entry, "source", text_at(entry, "", ""));
        struct mount mount = {g_strdup(text_at(defined != NULL ? tree_get(defined, name) : NULL, "file", name)),
                              directory_new(text_at(entry, "target", name)), false, NULL};
        configures |= settings_note(import, &mount, entry->at);
        mount_clear(&mount);
    }
    return configures;
}

/* ---- messages ---- */

/* Of two mounts on one directory, the first one counts. */
static const struct mount *holder_of(const GArray *mounts, const char *directory)
{
    g_autofree char *path = directory_new(directory);
    const struct mount *holder = NULL;
    for (guint i = 0; i < mounts->len; i++) {
        const struct mount *mount = &g_array_index(mounts, struct mount, i);
        if (g_str_has_prefix(path, mount->target) && (holder == NULL || strlen(mount->target) > strlen(holder->target)))
            holder = mount;
    }
    return holder;
}

/* The deployment keeps the service that has its messages on each volume of the file. */
static void sharing_note(struct import *import, const struct container *container, const struct mount *holder)
{
    struct tree_node *users = collection_in(import->deployment, "volume-users", TREE_MAP);
    const char *count = text_at(container->service, "deploy.replicas", text_at(container->service, "scale", "1"));
    if (g_str_equal(count, "0"))
        return;
    if (!g_str_equal(count, "1") || !g_str_equal(text_of(users, holder->volume, container->name), container->name))
        notes_add(import->gaps, container->service->at,
                  "several nodes keep their messages on one volume, but the scenario gives each its own disk", "volume",
                  holder->source, NULL);
    put_text(users, holder->volume, container->name);
}

static void directory_note(struct import *import, const GArray *mounts, const struct container *container,
                           const char *directory)
{
    enum { SHOWN_MAX = 100 };
    const char *host = text_at(container->service, "hostname", "");
    bool by_host = text_matches(directory, "[@-]\\z"), is_nats = import->broker == BROKER_NATS;
    /* NATS adds a directory of its own (jetstream.go in 2.14.5), and its images begin in the root. */
    const char *start = *directory != '/' && is_nats ? text_at(container->service, "working_dir", "/") : "";
    g_autofree char *path = g_strconcat(start, *start != '\0' && !g_str_has_suffix(start, "/") ? "/" : "", directory,
                                        by_host ? host : "", is_nats ? "/jetstream" : "", NULL);
    bool is_nameless = by_host && *host == '\0';
    const struct mount *holder = *path == '/' ? holder_of(mounts, path) : NULL;
    if (holder != NULL && holder->lasts && !is_nameless) {
        sharing_note(import, container, holder);
        return;
    }
    g_autofree char *whole = text_escaped(path, ""),
                    *shown = g_utf8_substring(whole, 0, MIN(g_utf8_strlen(whole, -1), SHOWN_MAX));
    g_autofree char *reason =
        g_strdup_printf("%s (%s)" KEEPS_DISK,
                        *path != '/'  ? "the directory of its messages is unknown"
                        : is_nameless ? "without 'hostname', a new container begins in a new directory"
                                      : "no volume holds the directory of its messages",
                        shown);
    notes_add(import->gaps, container->service->at, reason, "service", container->name, NULL);
}

void mounts_note(struct import *import, const struct container *container)
{
    const struct tree_node *service = container->service, *tmpfs = node_at(service, "tmpfs"), *entry;
    g_autoptr(GArray) mounts = g_array_new(FALSE, FALSE, sizeof(struct mount));
    g_array_set_clear_func(mounts, mount_clear);
    bool configures = false, any_lasts = false;
    passing_add(mounts, text_at(tmpfs, "", ""));
    for (guint i = 0; item_at(tmpfs, i) != NULL; i++)
        passing_add(mounts, text_at(item_at(tmpfs, i), "", ""));
    for (guint i = 0; (entry = item_at(list_at(service, "volumes"), i)) != NULL; i++) {
        struct mount mount = mount_of(entry, map_at(container->file, "volumes"));
        bool has_settings = settings_note(import, &mount, entry->at);
        configures |= has_settings;
        any_lasts |= mount.lasts && !has_settings;
        g_array_append_val(mounts, mount);
    }
    configures |= files_note(import, container, "configs");
    configures |= files_note(import, container, "secrets");
    passing_add(mounts, image_volume(container->image));
    if (!any_lasts) {
        notes_add(import->gaps, service->at,
                  "without a volume that lasts, a new container begins without messages" KEEPS_DISK, "service",
                  container->name, NULL);
    } else if (configures && import->broker == BROKER_KAFKA) {
        notes_add(import->gaps, service->at,
                  "its image decides whether mounted settings or variables count, so its directory and its replicas "
                  "are a guess",
                  "service", container->name, NULL);
    } else {
        g_auto(GStrv) each = g_strsplit(container->directories != NULL ? container->directories : "", ",", -1);
        if (each[0] == NULL)
            notes_add(import->gaps, service->at, "the directory of its messages is unknown" KEEPS_DISK, "service",
                      container->name, NULL);
        for (char **directory = each; *directory != NULL; directory++)
            directory_note(import, mounts, container, g_strstrip(*directory));
    }
}
