/* Rewrites the tree of a scenario for `scale` (scale.h), key by key as scale_rules.c says.
 *
 * It divides whichever is more numerous: identical queues, or the workers of a queue. In the second case it keeps fewer
 * producers if they still spread evenly over the nodes. Otherwise each producer sends less, and so does every producer
 * of a log, whose batches per partition then stay as they were.
 *
 * A problem is either a setting that no factor can scale, or a misfit of this factor. After a misfit, the other factors
 * are tried in the same way, so that the error can name one that works. Invalid values are left to the loader. */
#include "sim/scenario/variants/scale.h"

#include <math.h>

#include "sim/scenario/csv/rate_file.h"
#include "sim/scenario/keys/scale_rules.h"
#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/yaml/distribution.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/value.h"

/* The fewest parts on each broker. Each queue recovers after its own random waits, and the slowest of n takes n/(n+1)
 * as long as the slowest of many. The partitions of a broker recover together. */
enum { QUEUES_MIN = 6, PARTITIONS_MIN = 2, PRODUCERS_MIN = 2 };

struct attempt { /* with one factor */
    struct problems *problems;
    uint32_t factor;
    struct place at; /* of `scale` */
    uint64_t brokers;
    struct tree_node *root, *changes;
    uint64_t common; /* the greatest common divisor of the parts; every factor that works divides it */
    char *misfit;    /* the first one */
    struct place misfit_at;
};

static const char *const client_sections[] = {"producers", "consumers"};

static uint64_t count_under(const struct tree_node *map, const char *key)
{
    const struct tree_node *node = tree_get(map, key);
    return node == NULL ? 1 : node->text != NULL ? MAX(g_ascii_strtoull(node->text, NULL, 10), 1) : node->items->len;
}

static const char *name_at(const struct tree_node *map, guint index)
{
    return ((const struct tree_node *)map->items->pdata[2 * index])->text;
}

/* Takes the text. */
static void misfit_take(struct attempt *attempt, struct place at, char *text)
{
    g_autofree char *taken = text;
    if (attempt->misfit != NULL)
        return;
    attempt->misfit = g_steal_pointer(&taken);
    attempt->misfit_at = at;
}

static void setting_reject(const struct attempt *attempt, struct place at, const char *name, const char *reason)
{
    problem_add(attempt->problems, at, "'%s' cannot be scaled, because %s: remove it, or run without --scale", name,
                reason);
}

static void change_record(const struct attempt *attempt, const char *path, const char *from, const char *to)
{
    struct tree_node *pair = tree_collection(TREE_LIST, attempt->at);
    g_ptr_array_add(pair->items, tree_text(from, attempt->at));
    g_ptr_array_add(pair->items, tree_text(to, attempt->at));
    tree_put(attempt->changes, path, pair);
}

/* ---- values: each function returns the new text, or NULL if the value stays ---- */

static bool parts_spread(uint64_t parts, uint64_t brokers, unsigned least)
{
    return parts >= least * brokers && scale_is_even(parts, brokers);
}

/* Each broker needs `least` of the parts; 0: they are not on brokers. */
static uint64_t parts_divide(struct attempt *attempt, struct place at, const char *what, uint64_t parts, unsigned least)
{
    uint64_t kept = parts / attempt->factor;
    for (uint64_t other = parts, rest; other != 0; other = rest) {
        rest = attempt->common % other;
        attempt->common = other;
    }
    if (parts % attempt->factor != 0)
        misfit_take(attempt, at, g_strdup_printf("does not divide %s (%" G_GUINT64_FORMAT ")", what, parts));
    else if (least > 0 && !parts_spread(kept, attempt->brokers, least))
        misfit_take(attempt, at,
                    g_strdup_printf("reduces %s to %" G_GUINT64_FORMAT ", too few to give each broker an even share "
                                    "of at least %u",
                                    what, kept, least));
    return kept;
}

static char *count_divide(struct attempt *attempt, const struct key *key, const struct tree_node *value,
                          const char *path)
{
    uint64_t count;
    g_autofree char *invalid = value_count(value->text, &count);
    if (invalid != NULL)
        return NULL;
    unsigned least = key->place == IN_QUEUE ? PARTITIONS_MIN : 0;
    return g_strdup_printf("%" G_GUINT64_FORMAT, parts_divide(attempt, value->at, path, count, least));
}

static char *rate_divide(const struct attempt *attempt, const char *text)
{
    enum { MORE_DIGITS = 9 };
    struct decimal number;
    const char *unit = text;
    if (!decimal_scan(&unit, &number))
        return NULL;
    g_autofree char *rate =
        decimal_text((uint64_t)llround((double)number.digits * 1e9 / attempt->factor), number.scale + MORE_DIGITS);
    return g_strconcat(rate, unit, NULL);
}

static char *limit_divide(struct attempt *attempt, const struct key *key, const struct tree_node *value,
                          const char *path)
{
    uint64_t limit;
    g_autofree char *invalid = (key->shape == KEY_COUNT  ? value_count
                                : key->shape == KEY_SIZE ? value_size
                                                         : value_bandwidth)(value->text, &limit);
    if (invalid != NULL || limit == 0)
        return NULL;
    uint64_t kept = (limit + attempt->factor / 2) / attempt->factor;
    bool too_few = key->shape == KEY_COUNT && kept < SCALE_POOL_MIN;
    if (too_few || fabs((double)kept * attempt->factor / (double)limit - 1) > SCALE_ERROR)
        misfit_take(attempt, value->at, g_strdup_printf("is too large for %s (%s)", path, value->text));
    if (key->shape == KEY_COUNT)
        return g_strdup_printf("%" G_GUINT64_FORMAT, kept);
    g_autofree char *size = size_text(kept);
    return g_strconcat(size, key->shape == KEY_BANDWIDTH ? "/s" : "", NULL);
}

static char *time_stretch(const struct attempt *attempt, const char *text)
{
    struct variate time;
    g_autofree char *file = NULL, *invalid = distribution_read(text, &time, &file);
    if (invalid != NULL || MAX(time.a, time.b) == 0)
        return NULL;
    int64_t most_ns = DURATION_MAX_NS / attempt->factor;
    g_autofree char *first = duration_text(MIN(time.a, most_ns) * attempt->factor);
    if (time.kind == VARIATE_CONSTANT)
        return g_steal_pointer(&first);
    const struct distribution_form *form = distribution_forms;
    while (form->kind != time.kind)
        form++;
    if (form->second == NULL)
        return g_strdup_printf("%s(%s)", form->name, first);
    g_autofree char *second =
        form->shape ? decimal_text((uint64_t)time.c_ppm, 6) : duration_text(MIN(time.b, most_ns) * attempt->factor);
    return g_strdup_printf("%s(%s%s%s %s %s)", form->name, form->first, *form->first != '\0' ? " " : "", first,
                           form->second, second);
}

static void text_scale(struct attempt *attempt, enum scale_action action, const struct key *key,
                       struct tree_node *value, const char *path)
{
    bool is_rate = key->shape == KEY_OWN && action == SCALE_DIVIDE;
    if (is_rate ? rate_names_file(value->text) : g_str_has_prefix(value->text, "empirical(")) {
        setting_reject(attempt, value->at, key->name, "its values are in a file");
        return;
    }
    g_autofree char *text = action == SCALE_STRETCH ? time_stretch(attempt, value->text)
                            : action == SCALE_PARTS ? count_divide(attempt, key, value, path)
                            : is_rate               ? rate_divide(attempt, value->text)
                                                    : limit_divide(attempt, key, value, path);
    if (text == NULL || g_str_equal(text, value->text))
        return;
    change_record(attempt, path, value->text, text);
    g_free(value->text);
    *value = (struct tree_node){.kind = TREE_TEXT, .at = attempt->at, .text = g_steal_pointer(&text)};
}

/* ---- keys ---- */

static void map_scale(struct attempt *attempt, enum key_place place, struct tree_node *map, const char *path,
                      unsigned conditions);

/* A worker stays as busy as before, and so does its publisher. */
static void inner_scale(struct attempt *attempt, const struct key *key, struct tree_node *value, const char *path,
                        unsigned conditions)
{
    if (key->place == IN_CONSUMER && key->inner == IN_PRODUCER)
        conditions &= ~(unsigned)(IF_FEWER_PRODUCERS | IF_SLOWER_PRODUCERS);
    for (guint i = 0; value->kind == TREE_LIST && i < value->items->len; i++)
        map_scale(attempt, key->inner, value->items->pdata[i], path, conditions);
    if (key->shape != KEY_NAMED)
        map_scale(attempt, key->inner, value, path, conditions);
    for (guint i = 0; key->shape == KEY_NAMED && value->kind == TREE_MAP && i < value->items->len / 2; i++) {
        struct tree_node *entry = value->items->pdata[2 * i + 1];
        const struct tree_node *queue =
            key->inner == IN_QUEUE ? entry
                                   : tree_get(tree_get(attempt->root, "queues"), stored_tree_text(entry, "queue"));
        g_autofree char *inner = g_strconcat(path, ".", name_at(value, i), NULL);
        bool is_log = g_str_equal(stored_tree_text(queue, "kind"), "log");
        map_scale(attempt, key->inner, entry, inner, conditions | (is_log ? IF_LOG : IF_NO_LOG));
    }
}

static void value_scale(struct attempt *attempt, const struct key *key, struct tree_node *value, const char *above,
                        unsigned conditions)
{
    const struct scale_rule *rule = scale_rule_find(key->place, key->name);
    g_autofree char *path = g_strconcat(above, *above != '\0' ? "." : "", key->name, NULL);
    enum scale_action action = rule == NULL                            ? SCALE_REJECT
                               : (rule->conditions & ~conditions) == 0 ? rule->action
                                                                       : SCALE_KEEP;
    if (action == SCALE_REJECT && (key->fallback == NULL || g_strcmp0(value->text, key->fallback) != 0))
        setting_reject(attempt, value->at, key->name, rule != NULL ? rule->reason : "crashq has no rule for it");
    if (action == SCALE_KEEP && key->inner != IN_SCENARIO)
        inner_scale(attempt, key, value, path, conditions);
    if (action != SCALE_PARTS && action != SCALE_DIVIDE && action != SCALE_STRETCH)
        return;
    if (value->kind == TREE_TEXT)
        text_scale(attempt, action, key, value, path);
    for (guint i = 0; value->kind == TREE_MAP && i < value->items->len / 2; i++) { /* a rate curve */
        struct tree_node *rate = value->items->pdata[2 * i + 1];
        g_autofree char *point = g_strconcat(path, ".", name_at(value, i), NULL);
        if (rate->kind == TREE_TEXT)
            text_scale(attempt, action, key, rate, point);
    }
}

/* A default is written only if it changes. */
static void map_scale(struct attempt *attempt, enum key_place place, struct tree_node *map, const char *path,
                      unsigned conditions)
{
    if (map->kind != TREE_MAP)
        return;
    for (guint i = 0; i < map->items->len / 2; i++) {
        const struct key *key = key_find(place, name_at(map, i));
        if (key != NULL)
            value_scale(attempt, key, map->items->pdata[2 * i + 1], path, conditions);
    }
    for (const struct key *key = keys_of(place); key->name != NULL; key++) {
        bool has_default = !key->optional && (key->fallback != NULL || key->shape == KEY_MAP);
        if (key->place != place || !has_default || tree_get(map, key->name) != NULL || !key_belongs(key, map))
            continue;
        guint before = attempt->changes->items->len;
        struct tree_node *value =
            key->shape == KEY_MAP ? tree_collection(TREE_MAP, map->at) : tree_text(key->fallback, map->at);
        value_scale(attempt, key, value, path, conditions);
        if (attempt->changes->items->len > before)
            tree_put(map, key->name, g_steal_pointer(&value));
        tree_free(value);
    }
}

/* The clients that remain stand for many, so a fault on one of them would hit too many. */
static void faults_check(const struct attempt *attempt, bool fewer_queues)
{
    const struct tree_node *faults = tree_get(attempt->root, "faults");
    const char *one = fewer_queues ? "\\b(consumer|producer) " : "\\b(consumer|producer) +[\\w-]+[ .]+\\d";
    for (guint i = 0; faults != NULL && faults->kind == TREE_LIST && i < faults->items->len; i++) {
        struct tree_node *fault = tree_copy(faults->items->pdata[i]);
        if (fault->kind == TREE_MAP)
            tree_remove(fault, "name");
        g_autofree char *text = tree_inline(fault);
        if (g_regex_match_simple(one, text, G_REGEX_CASELESS, 0))
            problem_add(attempt->problems, fault->at,
                        "a fault on %s cannot be scaled, because it would hit a larger share of the system: choose "
                        "another target, or run without --scale",
                        fewer_queues ? "the clients of one queue" : "one client");
        tree_free(fault);
    }
}

/* ---- the parts ---- */

/* Groups the queues that have the same settings and the same clients. Returns lists of their names, in file order. */
static GPtrArray *queue_classes(const struct tree_node *root)
{
    g_autoptr(GHashTable) clients = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, g_free);
    g_autoptr(GHashTable) known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    GPtrArray *classes = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    const struct tree_node *entry;
    for (size_t section = 0; section < G_N_ELEMENTS(client_sections); section++)
        for (guint i = 0; (entry = tree_entry(root, client_sections[section], i)) != NULL; i++) {
            const char *queue = stored_tree_text(entry, "queue");
            struct tree_node *settings = tree_copy(entry);
            if (settings->kind == TREE_MAP)
                tree_remove(settings, "queue");
            g_autofree char *text = tree_inline(settings);
            g_hash_table_insert(clients, (char *)(uintptr_t)queue,
                                g_strconcat(client_sections[section], text, g_hash_table_lookup(clients, queue), NULL));
            tree_free(settings);
        }
    for (guint i = 0; (entry = tree_entry(root, "queues", i)) != NULL; i++) {
        const char *name = name_at(tree_get(root, "queues"), i);
        g_autofree char *own = tree_inline(entry), *all = g_strconcat(own, g_hash_table_lookup(clients, name), NULL);
        if (!g_hash_table_contains(known, all)) {
            g_ptr_array_add(classes, g_ptr_array_new());
            g_hash_table_insert(known, g_strdup(all), classes->pdata[classes->len - 1]);
        }
        g_ptr_array_add(g_hash_table_lookup(known, all), (char *)(uintptr_t)name);
    }
    return classes;
}

static void section_keep(const struct attempt *attempt, const char *section, GHashTable *left_out)
{
    const struct tree_node *all = tree_get(attempt->root, section), *entry;
    if (tree_entry(attempt->root, section, 0) == NULL)
        return;
    struct tree_node *kept = tree_collection(TREE_MAP, all->at);
    for (guint i = 0; (entry = tree_entry(attempt->root, section, i)) != NULL; i++) {
        const char *queue = g_str_equal(section, "queues") ? name_at(all, i) : stored_tree_text(entry, "queue");
        if (g_hash_table_contains(left_out, queue))
            continue;
        g_ptr_array_add(kept->items, tree_copy(all->items->pdata[2 * i]));
        g_ptr_array_add(kept->items, tree_copy(entry));
    }
    g_autofree char *from = g_strdup_printf("%u", all->items->len / 2),
                    *to = g_strdup_printf("%u", kept->items->len / 2);
    change_record(attempt, section, from, to);
    tree_put(attempt->root, section, kept);
}

static void queues_leave_out(struct attempt *attempt, const GPtrArray *classes)
{
    g_autoptr(GHashTable) left_out = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < classes->len; i++) {
        const GPtrArray *names = classes->pdata[i];
        g_autofree char *first = problem_shown(names->pdata[0]);
        g_autofree char *what = g_strdup_printf("the number of queues like '%s'", first);
        struct place at = tree_key(tree_get(attempt->root, "queues"), names->pdata[0])->at;
        for (uint64_t n = parts_divide(attempt, at, what, names->len, QUEUES_MIN); n < names->len; n++)
            g_hash_table_add(left_out, names->pdata[n]);
    }
    section_keep(attempt, "queues", left_out);
    for (size_t i = 0; i < G_N_ELEMENTS(client_sections); i++)
        section_keep(attempt, client_sections[i], left_out);
}

/* Returns bits of enum scale_condition. */
static unsigned parts_choose(const struct attempt *attempt, const GPtrArray *classes)
{
    uint64_t queues = 0, workers = 1;
    bool fewer_producers = true;
    const struct tree_node *entry;
    for (guint i = 0; i < classes->len; i++)
        queues = MAX(queues, ((const GPtrArray *)classes->pdata[i])->len);
    for (guint i = 0; (entry = tree_entry(attempt->root, "consumers", i)) != NULL; i++)
        workers = MAX(workers, count_under(entry, "count"));
    for (guint i = 0; (entry = tree_entry(attempt->root, "queues", i)) != NULL; i++)
        fewer_producers &= !g_str_equal(stored_tree_text(entry, "kind"), "log");
    for (guint i = 0; (entry = tree_entry(attempt->root, "producers", i)) != NULL; i++) {
        uint64_t count = count_under(entry, "count");
        fewer_producers &=
            count % attempt->factor == 0 && parts_spread(count / attempt->factor, attempt->brokers, PRODUCERS_MIN);
    }
    return queues > workers ? IF_FEWER_QUEUES
                            : IF_SMALLER_QUEUES | (fewer_producers ? IF_FEWER_PRODUCERS : IF_SLOWER_PRODUCERS);
}

/* ---- attempts ---- */

/* The caller sets the first three members, and frees `root` and `misfit`. False: the new tree is no valid scenario. */
static bool attempt_make(struct attempt *attempt, const struct tree_node *full, const GPtrArray *classes)
{
    attempt->root = tree_copy(full);
    attempt->changes = tree_collection(TREE_MAP, attempt->at);
    attempt->brokers = MAX(count_under(tree_get(full, "cluster"), "nodes"), 1);
    unsigned conditions = parts_choose(attempt, classes);
    if (conditions == IF_FEWER_QUEUES)
        queues_leave_out(attempt, classes);
    map_scale(attempt, IN_SCENARIO, attempt->root, "", conditions);
    faults_check(attempt, conditions == IF_FEWER_QUEUES);

    struct tree_node *record = tree_collection(TREE_MAP, attempt->at);
    g_autofree char *factor = g_strdup_printf("%u", attempt->factor);
    tree_put(record, "factor", tree_text(factor, attempt->at));
    tree_put(record, "changes", attempt->changes);
    tree_put(attempt->root, "scale", record);
    if (attempt->misfit != NULL)
        return false;
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scaled =
        scenario_load_bare(attempt->problems->file, attempt->root, attempt->problems->sets, &problems);
    if (scaled == NULL)
        return false;
    attempt->misfit = scale_misfit(scaled, attempt->root, &attempt->misfit_at);
    scenario_free(scaled);
    return true;
}

static bool factor_works(const struct attempt *failed, uint32_t factor, const struct tree_node *full,
                         const GPtrArray *classes)
{
    if (failed->common % factor != 0)
        return false;
    struct problems problems;
    problems_init(&problems, failed->problems->file);
    struct attempt attempt = {&problems, factor, .at = failed->at};
    attempt.problems->sets = failed->problems->sets;
    bool works = attempt_make(&attempt, full, classes) && attempt.misfit == NULL && !problems_any(&problems);
    tree_free(attempt.root);
    g_free(attempt.misfit);
    problems_clear(&problems);
    return works;
}

/* It offers the next smaller factor that works, or else the next larger one. */
static void misfit_report(const struct attempt *failed, const struct tree_node *full, const GPtrArray *classes)
{
    uint32_t other = failed->factor - 1;
    while (other > 1 && !factor_works(failed, other, full, classes))
        other--;
    for (uint32_t larger = failed->factor + 1; other == 1 && larger <= MIN(failed->common, SCALE_MAX); larger++)
        other = factor_works(failed, larger, full, classes) ? larger : 1;
    bool has_topics =
        scale_omits_queues(failed->root) && g_str_equal(stored_tree_text(tree_entry(full, "queues", 0), "kind"), "log");
    g_autofree char *remedy =
        other > 1 ? g_strdup_printf("use --scale %u", other)
                  : g_strconcat("no other factor works either, so ",
                                has_topics ? "write the topics as one with all their partitions, or " : "",
                                "run without --scale", NULL);
    problem_add(failed->problems, failed->misfit_at, "a scale of %u %s: %s", failed->factor, failed->misfit, remedy);
}

/* 0: the text is no factor. */
static uint32_t factor_read(const char *text)
{
    guint64 factor = 0;
    return g_ascii_string_to_unsigned(text, 10, 1, SCALE_MAX, &factor, NULL) ? (uint32_t)factor : 0;
}

uint32_t scale_factor(const struct tree_node *root)
{
    return MAX(factor_read(stored_tree_text(tree_get(root, "scale"), "factor")), 1);
}

static bool record_is_valid(const struct tree_node *root)
{
    const struct tree_node *record = tree_get(root, "scale"), *changes = tree_get(record, "changes");
    bool valid = scale_factor(root) > 1 && changes != NULL && changes->kind == TREE_MAP && record->items->len == 4;
    for (guint i = 1; valid && i < changes->items->len; i += 2) {
        const struct tree_node *pair = changes->items->pdata[i];
        valid = pair->kind == TREE_LIST && pair->items->len == 2;
    }
    return valid;
}

static bool is_valid_unscaled(const struct problems *problems, const struct tree_node *root)
{
    struct tree_node *full = tree_copy(root);
    g_autoptr(GPtrArray) found = NULL;
    tree_put(full, "scale", tree_text("1", root->at));
    struct scenario *scenario = scenario_load_bare(problems->file, full, problems->sets, &found);
    bool valid = scenario != NULL;
    g_clear_pointer(&scenario, scenario_free);
    tree_free(full);
    return valid;
}

struct tree_node *scale_apply(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *node = tree_get(root, "scale");
    if (node == NULL || record_is_valid(root))
        return NULL;
    struct problems *problems = &loading->problems;
    struct attempt attempt = {problems, factor_read(stored_tree_text(root, "scale")), .at = node->at};
    if (attempt.factor == 0)
        problem_add(problems, node->at, "'scale' must be a whole number from 1 to %d", SCALE_MAX);
    if (attempt.factor <= 1)
        return NULL;
    g_autoptr(GPtrArray) classes = queue_classes(root);
    guint before = problems->items->len;
    bool valid = attempt_make(&attempt, root, classes), rejected = problems->items->len > before;
    if (!rejected && attempt.misfit != NULL)
        misfit_report(&attempt, root, classes);
    else if (!rejected && !valid && is_valid_unscaled(problems, root))
        problem_add(problems, node->at,
                    "the other problems concern the scaled system, which keeps only the first "
                    "queues, partitions and clients");
    if (rejected || attempt.misfit != NULL)
        g_clear_pointer(&attempt.root, tree_free);
    g_free(attempt.misfit);
    return attempt.root;
}
