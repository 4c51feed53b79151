/* Finds a broker adapter by name, and its installed server. */
#include "real/brokers/adapters/adapters.h"

#include "analysis/text/data_files.h"
#include "analysis/text/say.h"
#include "sim/scenario/broker_names.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/text_file.h"

const struct live_broker *const live_brokers[] = {&live_rabbitmq, &live_nats, &live_kafka, NULL};

const struct live_broker *live_broker_named(const char *name)
{
    const struct live_broker *const *broker = live_brokers;
    while (*broker != NULL && g_strcmp0((*broker)->name, name) != 0)
        broker++;
    return *broker;
}

/* NULL: an error was printed. */
static const struct live_broker *recipe_open(const char *name, int *ret_status)
{
    g_autofree char *shipped = g_strdup_printf(SHIPPED_RECIPE, name);
    g_autofree char *file = broker_is_shipped(name) ? shipped_path(shipped) : g_strdup(name);
    g_autoptr(GError) error = NULL;
    g_autoptr(GPtrArray) problems = NULL;
    gsize length = 0;
    *ret_status = EXIT_IO;
    if (file == NULL)
        return NULL;
    if (g_file_test(file, G_FILE_TEST_EXISTS) && !g_file_test(file, G_FILE_TEST_IS_REGULAR)) {
        cli_say(stderr, "%s: a recipe must be a regular file, because each run reads it\n", file);
        *ret_status = EXIT_USAGE;
        return NULL;
    }
    g_autofree char *text = text_file_read(file, &length, &error);
    if (text == NULL) {
        cli_say(stderr, "%s: %s\n", file, error->message);
        *ret_status = error->code == TEXT_FILE_UNREADABLE ? EXIT_IO : EXIT_USAGE;
        return NULL;
    }
    struct broker_recipe *recipe = broker_recipe_read(file, text, length, &problems);
    cli_problems_print(problems);
    *ret_status = recipe != NULL ? EXIT_HELD : EXIT_USAGE;
    return recipe != NULL ? broker_of_recipe(recipe, name) : NULL;
}

const struct live_broker *live_broker_open(const char *name, int *ret_status)
{
    static GMutex mutex;
    static GHashTable *known;
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&mutex);
    known = known != NULL ? known : g_hash_table_new(g_str_hash, g_str_equal);
    const struct live_broker *broker =
        broker_is_built_in(name) ? live_broker_named(name) : g_hash_table_lookup(known, name);
    *ret_status = EXIT_HELD;
    if (broker == NULL && (broker = recipe_open(name, ret_status)) != NULL)
        g_hash_table_insert(known, (char *)broker->name, (void *)broker);
    return broker;
}

bool live_installation_find(const struct live_broker *broker, const char *directory, struct installation *installation)
{
    if (broker->recipe != NULL ? broker_recipe_find(broker, directory, installation)
                               : broker->find(directory, installation))
        return true;
    if (directory != NULL && !g_file_test(directory, G_FILE_TEST_IS_DIR))
        cli_say(stderr, "crashq: there is no folder %s. Correct the path, or install %s there. ", directory,
                broker->title);
    else
        cli_say(stderr, "crashq: found no %s %s %s. ", broker->title, directory != NULL ? "below" : "on",
                directory != NULL ? directory : "PATH");
    g_auto(GStrv) lines = g_strsplit(broker->remedy, "\n", -1);
    for (char **line = lines; *line != NULL; line++)
        cli_say(stderr, "%s\n", *line);
    return false;
}
