/* crashq describe: prints one of the descriptions of describe.h. */
#include "commands/cli/door.h"
#include "commands/program/describe.h"

static const struct topic {
    const char *name;
    void (*print)(void);
} topics[] = {{"man", describe_man}, {"completion", describe_completion}, {"schema", describe_schema}};

const char *describe_topic_at(size_t index)
{
    return index < G_N_ELEMENTS(topics) ? topics[index].name : NULL;
}

static void keys_collect(const struct key *table, enum key_place place, GPtrArray *found)
{
    for (const struct key *key = table; key->name != NULL; key++)
        if (key_find(place, key->name) == key)
            g_ptr_array_add(found, (gpointer)key);
}

GPtrArray *describe_keys(enum key_place place)
{
    GPtrArray *found = g_ptr_array_new();
    keys_collect(keys_of(place), place, found);
    for (size_t i = 0; place == IN_FAULT && fault_kinds[i] != NULL; i++)
        keys_collect(fault_kinds[i]->keys, place, found);
    return found;
}

int command_describe(int argc, char **argv)
{
    struct options options;
    if (!options_parse(&options, "describe", argc, argv))
        return EXIT_USAGE;
    const struct topic *topic = NULL;
    for (size_t i = 0; options.files->len == 1 && i < G_N_ELEMENTS(topics); i++)
        if (g_str_equal(options.files->pdata[0], topics[i].name))
            topic = &topics[i];
    options_clear(&options);
    if (topic == NULL) {
        fprintf(stderr, "crashq: describe needs one topic: man, completion or schema\n");
        return EXIT_USAGE;
    }
    topic->print();
    return EXIT_HELD;
}
