/* Finds the timeout setting that prolonged the longest outage of a run. The search for the causes of outages
 * (cause_proof.c) and `crashq audit` use it to name the setting that a user could shorten.
 *
 * The suspects are the timeouts of the cluster, of the queue and of its clients, as the scenario has them after all
 * defaults. One whose wait is about as long as the outage comes first. A suspect is named only if a repetition in which
 * it is short, or off, removes a third of the outage. */
#include <math.h>
#include <string.h>

#include "analysis/measures/series/timeline.h"
#include "analysis/result/json.h"
#include "analysis/text/measure_names.h"
#include "analysis/text/severity.h"
#include "commands/study/explain/causes/cause_proof.h"
#include "commands/study/explain/explain.h"
#include "models/base/units.h"
#include "sim/scenario/keys/settings.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/profiles/setting_names.h"
#include "sim/scenario/sites.h"
#include "sim/scenario/yaml/value.h"

#define ALIKE 1.25 /* two waits within this factor can both have ended an outage */
#define OFF "0s"
enum { WAITS_MAX = 6 }; /* an outage that is this many times as long as a wait has another reason */

struct suspect {
    const struct setting *first;
    GPtrArray *paths; /* char*: groups of clients with the same value change together */
    char *shorter;
    double distance; /* the factor between its wait and the outage */
};

struct search {
    struct trials *trials;
    const struct scenario *scenario;
    const struct run_result *run;
    struct harm outage;
    GArray *suspects; /* struct suspect */
    GPtrArray *beats; /* arguments of --set for faster heartbeats, whose intervals some timeouts must exceed */
    GArray *occurrences;
    struct search *faster; /* of a run with a shorter outage, which the timeout must not explain; or NULL */
};

struct timeout_proof {
    guint64 seed;
    struct harm outage;
    int64_t remaining_ns;
    bool beats_faster;
    GPtrArray *paths;
    char *value, *shorter, *setting, *adds, *refusal;
    const char *software, *source;
};

/* ---- the suspects ---- */

static void suspect_clear(void *data)
{
    struct suspect *suspect = data;
    g_ptr_array_unref(suspect->paths);
    g_free(suspect->shorter);
}

/* Most timeouts are "never" by default. Only one that is usually on is suspected for being off. */
static bool is_turned_off(const struct key *key, const struct tree_node *node)
{
    return g_str_equal(node->text, "never") && !node->supplied && g_strcmp0(key->fallback, "never") != 0;
}

/* A detector waits for its timeout `misses` times. */
static void suspect_add(struct search *search, const struct setting *setting)
{
    const struct key *key = setting->key;
    const struct tree_node *node = setting->node, *misses = tree_get(setting->map, "misses");
    for (guint i = 0; key->place != IN_DETECTOR && i < search->suspects->len; i++) {
        const struct suspect *known = &g_array_index(search->suspects, struct suspect, i);
        if (known->first->key == key && g_str_equal(known->first->node->text, node->text)) {
            g_ptr_array_add(known->paths, g_strdup(setting->path));
            return;
        }
    }
    int64_t amount_ns = search->outage.amount, longest_ns = durations_longest_ns(node->text), divisor = 10;
    double wait = (double)longest_ns * (misses != NULL ? g_ascii_strtod(misses->text, NULL) : 1) / (double)amount_ns;
    if (wait * WAITS_MAX < 1 && !is_turned_off(key, node))
        return;
    while (longest_ns / divisor > amount_ns / 4)
        divisor *= 10;
    struct suspect suspect = {setting, g_ptr_array_new_with_free_func(g_free),
                              .distance = wait > 0 ? fmax(wait, 1 / wait) : ALIKE};
    suspect.shorter = longest_ns == 0 ? duration_text(MAX(amount_ns / NS_PER_S / 20, 1) * NS_PER_S)
                      : g_strcmp0(key->fallback, OFF) == 0
                          ? g_strdup(OFF)
                          : durations_scaled(node->text, 1 / (double)divisor, &longest_ns);
    g_ptr_array_add(suspect.paths, g_strdup(setting->path));
    g_array_append_val(search->suspects, suspect);
}

/* Whether it belongs to the cluster, the queue of the outage, or one of its clients. */
static bool is_involved(const struct search *search, const struct setting *setting)
{
    const struct scenario *scenario = search->scenario;
    uint32_t queue = search->outage.queue;
    bool found = g_str_equal(setting->section, "cluster") ||
                 (g_str_equal(setting->section, "queues") && g_str_equal(setting->entry, scenario->queues[queue].name));
    for (uint32_t i = 0; g_str_equal(setting->section, "producers") && i < scenario->producer_count; i++)
        found |= g_str_equal(setting->entry, scenario->producers[i].name) &&
                 scenario_producer_enters(&scenario->producers[i], queue);
    for (uint32_t i = 0; g_str_equal(setting->section, "consumers") && i < scenario->consumer_count; i++)
        found |= search->outage.kind == HARM_DELIVERY && scenario->consumers[i].queue == queue &&
                 g_str_equal(setting->entry, scenario->consumers[i].name);
    return found;
}

static gint nearer_first(gconstpointer a, gconstpointer b)
{
    const struct suspect *one = a, *other = b;
    return one->distance < other->distance ? -1 : one->distance > other->distance;
}

static void suspects_find(struct search *search, const GArray *settings)
{
    for (guint i = 0; i < settings->len; i++) {
        const struct setting *one = &g_array_index(settings, struct setting, i);
        const char *name = one->key->name;
        if (one->node == NULL || one->node->kind != TREE_TEXT)
            continue;
        bool beats = g_str_equal(name, one->key->place == IN_DETECTOR ? "timeout" : "heartbeat-interval");
        bool waiting = key_is_timeout(one->key);
        if (!(beats || waiting) || !is_involved(search, one))
            continue;
        g_autofree char *faster = durations_scaled(one->node->text, 0.1, &(int64_t){0});
        if (beats)
            g_ptr_array_add(search->beats, g_strconcat(one->path, "=", faster, NULL));
        if (waiting)
            suspect_add(search, one);
    }
    g_array_sort(search->suspects, nearer_first);
}

/* ---- the proof ---- */

/* The arguments of --set that make these suspects short, with faster heartbeats if the scenario needs them. */
static char **sets_for(const struct search *search, const struct suspect *suspects, guint count, bool *ret_beats_faster)
{
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < search->beats->len; i++)
        g_ptr_array_add(sets, g_strdup(search->beats->pdata[i]));
    for (const struct suspect *one = suspects; one < suspects + count; one++)
        for (guint i = 0; i < one->paths->len; i++)
            g_ptr_array_add(sets, g_strconcat(one->paths->pdata[i], "=", one->shorter, NULL));
    g_ptr_array_add(sets, NULL);
    char **alone = (char **)sets->pdata + search->beats->len;
    *ret_beats_faster = trials_scenario(search->trials, alone) == NULL;
    return g_strdupv(*ret_beats_faster ? (char **)sets->pdata : alone);
}

/* The drain repairs the faults, so such an outage can seem shorter than it is. */
static bool reaches_drain(const struct harm *outage, const struct scenario *scenario, const struct run_result *run)
{
    return scenario->heal && outage->start_ns < scenario->duration_ns &&
           harm_reach_in(outage, scenario, run).end_ns >= scenario->duration_ns;
}

static int64_t remaining_in(struct search *search, char **sets)
{
    struct trial_spec trial = {.like = search->run,
                               .sets = sets,
                               .faults = search->occurrences,
                               .until_ns = harm_settled_ns(&search->outage, search->scenario)};
    const struct run_result *result = trial_measure(search->trials, trial);
    const struct scenario *changed = trials_scenario(search->trials, sets);
    bool ended = result != NULL && !reaches_drain(&search->outage, changed, result);
    return ended ? harm_amount_in(&search->outage, changed, result) : AMOUNT_UNKNOWN;
}

/* Whether the outage, of which `left_ns` remain, is now about as short as the faster run's with the same change. */
static bool gap_closes(const struct search *search, char **sets, int64_t left_ns)
{
    int64_t faster_ns = search->faster->outage.amount, third_ns = (search->outage.amount - faster_ns) / 3;
    if (faster_ns > 0 && left_ns - faster_ns <= third_ns)
        faster_ns = remaining_in(search->faster, sets);
    return faster_ns != AMOUNT_UNKNOWN && left_ns - faster_ns <= third_ns;
}

/* How much of the outage remains if these suspects are short; all of it if they do not close the gap. AMOUNT_UNKNOWN:
 * the scenario forbids their values, or the repetition did not end. */
static int64_t remaining_with(struct search *search, const struct suspect *suspects, guint count)
{
    g_auto(GStrv) sets = sets_for(search, suspects, count, &(bool){false});
    int64_t left_ns = remaining_in(search, sets);
    if (search->faster != NULL && left_ns != AMOUNT_UNKNOWN && !gap_closes(search, sets, left_ns))
        left_ns = search->outage.amount;
    return left_ns;
}

/* A timeout is named only if a shorter value removes this much of the outage. */
static int64_t third_of(const struct harm *outage)
{
    return outage->amount / 3;
}

static bool is_relief(const struct search *search, int64_t left_ns)
{
    return left_ns != AMOUNT_UNKNOWN && search->outage.amount - left_ns >= third_of(&search->outage);
}

/* One repetition can clear all these suspects. Otherwise it halves them, and prefers the nearer half. */
static const struct suspect *culprit_bisect(struct search *search, const struct suspect *suspects, guint count,
                                            int64_t *ret_left_ns)
{
    int64_t left_ns = count > 0 ? remaining_with(search, suspects, count) : AMOUNT_UNKNOWN;
    while (count > 1 && (left_ns == AMOUNT_UNKNOWN || is_relief(search, left_ns))) {
        guint half = count / 2;
        left_ns = remaining_with(search, suspects, half);
        if (is_relief(search, left_ns)) {
            count = half;
            continue;
        }
        suspects += half;
        count -= half;
        left_ns = count == 1 ? remaining_with(search, suspects, 1) : AMOUNT_UNKNOWN;
    }
    *ret_left_ns = left_ns;
    return is_relief(search, left_ns) ? suspects : NULL;
}

/* NULL: no suspect is proved. Most often it is the nearest one, so that is tried alone, and so is one that is alike. */
static const struct suspect *culprit_find(struct search *search, int64_t *ret_left_ns)
{
    const struct suspect *suspects = (const struct suspect *)(void *)search->suspects->data, *culprit = NULL;
    guint count = search->suspects->len, tried = 0;
    for (; tried < MIN(count, 2) && suspects[tried].distance <= ALIKE * suspects[0].distance; tried++) {
        int64_t left_ns = remaining_with(search, &suspects[tried], 1);
        if (is_relief(search, left_ns) && (culprit == NULL || left_ns < *ret_left_ns)) {
            culprit = &suspects[tried];
            *ret_left_ns = left_ns;
        }
    }
    return culprit != NULL || count == 0 ? culprit
                                         : culprit_bisect(search, suspects + tried, count - tried, ret_left_ns);
}

/* Whether one fault kept all nodes of the queue down for most of the outage, so that no timeout can have mattered. */
static bool queue_was_down(const struct search *search)
{
    const struct harm *outage = &search->outage;
    const GArray *spans = search->run->measures->fault_spans;
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        node_set others = queue_all_replicas(&search->scenario->queues[outage->queue]);
        for (uint32_t target = 0; target < MIN(span->target_count, SPAN_TARGETS); target++)
            others &= span->targets[target].actor < NODES_MAX ? ~node_bit(span->targets[target].actor) : others;
        int64_t down_ns = MIN(span->end_ns, outage->end_ns) - MAX(span->begin_ns, outage->start_ns);
        if (others == 0 && (fault_effects(&search->scenario->faults[span->fault]) & FAULT_CRASHES) != 0 &&
            outage->amount - down_ns < third_of(outage))
            return true;
    }
    return false;
}

static struct harm longest_outage(const struct scenario *scenario, const struct run_result *run, unsigned sides)
{
    g_autoptr(GArray) harms = harms_of(scenario, run);
    struct harm longest = {0};
    for (guint i = 0; i < harms->len; i++) {
        const struct harm *harm = &g_array_index(harms, struct harm, i);
        unsigned side = harm->kind == HARM_DELIVERY ? OF_DELIVERY : OF_PUBLISHING;
        longest = harm_is_period(harm) && (sides & side) != 0 && harm->amount > longest.amount ? *harm : longest;
    }
    return longest;
}

/* The harms that are new or much larger with the changed scenario; NULL: none. The repetitions of the search stop after
 * the outage, so this takes a whole one. */
static char *harms_added(const struct search *search, char **sets)
{
    struct trial_spec whole = {
        .like = search->run, .sets = sets, .required = true, .faults = search->occurrences, .until_ns = NS_NEVER};
    const struct run_result *result = trial_measure(search->trials, whole);
    const struct scenario *changed = trials_scenario(search->trials, sets);
    g_autoptr(GPtrArray) phrases = g_ptr_array_new_with_free_func(g_free);
    const struct harm_kind *shortened =
        harm_kind_named(search->outage.kind == HARM_DELIVERY ? "delivery_outage" : "publish_outage");
    for (size_t kind = 0; result != NULL && kind < HARM_KINDS; kind++) {
        double before = fmax(0, run_harm(search->scenario, search->run, kind)), after = run_harm(changed, result, kind);
        if (!(after > ALIKE * before))
            continue;
        g_autofree char *amount = harm_amount_words(&harm_kinds[kind], after);
        g_autofree char *former = harm_amount_words(&harm_kinds[kind], before);
        const char *noun = &harm_kinds[kind] == shortened ? "a longer outage at another time" : harm_kinds[kind].noun;
        g_ptr_array_add(phrases, g_strdup_printf("%s (%s instead of %s)", noun, amount, former));
    }
    return phrases->len > 0 ? list_words(phrases) : NULL;
}

static struct timeout_proof *proof_new(const struct search *search, const struct suspect *culprit, int64_t left_ns)
{
    const struct scenario *scenario = search->scenario;
    const struct tree_node *node = culprit->first->node;
    const char *path = culprit->first->path;
    struct timeout_proof proof = {.seed = search->run->seed,
                                  .outage = search->outage,
                                  .remaining_ns = left_ns,
                                  .paths = g_ptr_array_ref(culprit->paths),
                                  .value = g_strdup(node->text),
                                  .shorter = g_strdup(culprit->shorter)};
    g_auto(GStrv) sets = sets_for(search, culprit, 1, &proof.beats_faster);
    proof.adds = harms_added(search, sets);
    g_autofree char *refusal = profile_setting_refusal(scenario, path, proof.value);
    proof.setting = refusal == NULL ? profile_setting_text(scenario, path, proof.value) : NULL;
    proof.refusal = profile_setting_refusal(scenario, path, proof.shorter);
    if (proof.setting != NULL) {
        proof.software = scenario->profile->title;
    } else if (node->row != NULL) {
        proof.software = node->profile->title;
        proof.source = node->row->source;
    }
    return g_memdup2(&proof, sizeof proof);
}

struct timeout_proof *timeout_prove(struct trials *trials, const struct run_result *run,
                                    const struct run_result *faster, unsigned sides)
{
    struct scenario scenario = *trials->scenario;
    struct search search = {trials, &scenario, run, .outage = longest_outage(&scenario, run, sides)};
    struct search other = {trials, &scenario, faster, .outage.amount = TIMEOUT_LONG_NS - 1};
    if (faster != NULL)
        other.outage = longest_outage(&scenario, faster, sides);
    guint spans = run->measures->fault_spans->len;
    if (search.outage.amount <= other.outage.amount || spans == 0 || spans >= SPANS_MAX || queue_was_down(&search))
        return NULL;
    scenario.tree = (struct tree_node *)(guintptr)trials_tree(trials); /* it names the client libraries */
    G_GNUC_UNUSED g_autoptr(GArray) own = search.occurrences = occurrences_of(&scenario, run->measures);
    G_GNUC_UNUSED g_autoptr(GArray) others = other.occurrences =
        faster != NULL ? occurrences_of(&scenario, faster->measures) : NULL;
    g_autoptr(GArray) suspects = search.suspects = g_array_new(FALSE, FALSE, sizeof(struct suspect));
    G_GNUC_UNUSED g_autoptr(GPtrArray) beats = search.beats = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GArray) settings = settings_of(scenario.tree);
    g_array_set_clear_func(suspects, suspect_clear);
    search.faster = faster != NULL ? &other : NULL;
    suspects_find(&search, settings);
    int64_t left_ns = 0;
    const struct suspect *culprit = culprit_find(&search, &left_ns);
    return culprit != NULL ? proof_new(&search, culprit, left_ns) : NULL;
}

void timeout_proof_free(struct timeout_proof *proof)
{
    if (proof == NULL)
        return;
    g_ptr_array_unref(proof->paths);
    g_free(proof->value);
    g_free(proof->shorter);
    g_free(proof->setting);
    g_free(proof->adds);
    g_free(proof->refusal);
    g_free(proof);
}

void timeout_json(struct json *json, const struct scenario *scenario, const struct timeout_proof *proof)
{
    if (proof == NULL)
        return;
    json_open(json, "timeout", '{');
    json_unsigned(json, "seed", proof->seed);
    json_string(json, "of", proof->outage.kind == HARM_DELIVERY ? "delivery" : "publish");
    json_string(json, "queue", scenario->queues[proof->outage.queue].name);
    json_number(json, "start", in_seconds(proof->outage.start_ns));
    json_number(json, "amount", in_seconds(proof->outage.amount));
    json_string(json, "key", proof->paths->pdata[0]);
    if (proof->paths->len > 1)
        json_texts(json, "keys", proof->paths);
    json_string(json, "value", proof->value);
    json_string(json, "tried", proof->shorter);
    json_bool(json, "faster_heartbeats", proof->beats_faster);
    json_number(json, "remaining", in_seconds(proof->remaining_ns));
    json_string(json, "adds", proof->adds);
    json_string(json, "software", proof->software);
    json_string(json, "setting", proof->setting);
    json_string(json, "source", proof->source);
    if (proof->refusal != NULL)
        json_string(json, "refusal", proof->refusal);
    json_close(json, '}');
}
