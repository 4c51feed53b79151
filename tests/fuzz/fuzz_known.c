/* A list of known defects. A valid list can be matched, and is still valid after --known has written it on one line. */
#include "models/base/check.h"
#include "real/brokers/workload/workload.h"
#include "sim/scenario/yaml/yaml_tree.h"

static struct tree_node *valid_list(const char *text, size_t size)
{
    struct problems problems;
    problems_init(&problems, "fuzz.yaml");
    struct tree_node *list = tree_read(text, size, (struct place){.line = 1, .column = 1}, &problems);
    if (list != NULL)
        known_check(list, &problems);
    if (problems_any(&problems))
        g_clear_pointer(&list, tree_free);
    problems_clear(&problems);
    return list;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct workload_history history;
    struct tree_node *list = valid_list(size > 0 ? (const char *)data : "", size);
    if (list == NULL)
        return 0;
    g_autofree char *line = tree_inline(list);
    struct tree_node *again = valid_list(line, strlen(line));
    CHECK(again != NULL);
    const struct real_finding finding = {.property = PROPERTY_RECOVERY, .seen = "n1 has ended"};
    const struct known_evidence evidence = {&finding, .nodes = 1, .log = "panic: index out of range \xff\n"};
    CHECK(known_excuses(&(struct known_defects){list, true}, &evidence, &history) ==
          known_excuses(&(struct known_defects){again, true}, &evidence, &history));
    tree_free(again);
    tree_free(list);
    return 0;
}
