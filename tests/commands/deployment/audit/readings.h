/* Tables of files, with the scenario that their import must give and the doubt that it must have. */
#ifndef CRASHQ_TESTS_READINGS_H
#define CRASHQ_TESTS_READINGS_H

#include "tests/commands/deployment/audit/audited.h"

#include "sim/scenario/yaml/yaml_tree.h"

enum { READING_FILES_MAX = 4 };

struct reading {
    const char *files[READING_FILES_MAX]; /* the first line of each is its name */
    const char *has, *lacks;              /* parts of the scenario on one line, or NULL */
    const char *caveat;                   /* a part of something unread; NULL: nothing is unread; "": not tested */
    const char *problem;                  /* a part of the first problem, with its place; NULL: there is none */
    const char *set;                      /* an argument of --set, or NULL */
};

static inline void reading_judge(const struct reading *reading, const struct imported *imported)
{
    g_autofree char *scenario = tree_inline(imported->tree);
    g_autoptr(GString) unread = g_string_new(NULL);
    for (guint i = 0; i < imported->unread->len; i++)
        g_string_append_printf(unread, "%s\n", (const char *)imported->unread->pdata[i]);
    if (reading->problem != NULL || (reading->has != NULL && strstr(scenario, reading->has) == NULL) ||
        (reading->lacks != NULL && strstr(scenario, reading->lacks) != NULL) ||
        (reading->caveat != NULL ? strstr(unread->str, reading->caveat) == NULL : unread->len > 0) ||
        strstr(imported->text, "hunter2") != NULL)
        fail_msg("%s\ngives %s\nunread: %s", reading->files[0], scenario, unread->str);
}

static inline void reading_check(const struct reading *reading)
{
    struct import_file files[READING_FILES_MAX];
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free), problems = NULL;
    for (guint i = 0; i < READING_FILES_MAX && reading->files[i] != NULL; i++) {
        size_t length = strcspn(reading->files[i], "\n");
        g_ptr_array_add(names, g_strndup(reading->files[i], length));
        files[i] = (struct import_file){names->pdata[i], reading->files[i] + length + 1, 0};
        files[i].length = strlen(files[i].bytes);
    }
    const char *sets[] = {reading->set, NULL};
    struct imported *imported =
        import_convert(&(struct import_request){.files = files, .file_count = names->len, .sets = sets}, &problems);
    if (imported != NULL) {
        reading_judge(reading, imported);
        imported_free(imported);
        return;
    }
    const struct scenario_problem *first = problems->pdata[0];
    g_autofree char *words = g_strdup_printf("%s:%u: %s", first->file, first->line, first->message);
    if (reading->problem == NULL || strstr(words, reading->problem) == NULL || strstr(words, "hunter2") != NULL)
        fail_msg("%s\nis refused: %s", reading->files[0], words);
}

#define READINGS_CHECK(...)                                                                                            \
    const struct reading readings[] = {__VA_ARGS__};                                                                   \
    for (size_t each = 0; each < G_N_ELEMENTS(readings); each++)                                                       \
    reading_check(&readings[each])

#define TOPIC(name, replicas, ids, configs)                                                                            \
    "Topic: " name "\tPartitionCount: 1\tReplicationFactor: " #replicas "\tConfigs: " configs "\n\tTopic: " name       \
    "\tPartition: 0\tLeader: 1\tReplicas: " ids "\tIsr: " ids "\n"
#define TOPICS(configs) "topics\n" TOPIC("t", 3, "1,2,3", configs) TOPIC("__consumer_offsets", 3, "1,2,3", "")

#endif
