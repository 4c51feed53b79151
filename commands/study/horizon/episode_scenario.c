/* Turns a sampled sequence of failures and repairs (an episode) into an ordinary scenario, so that the estimate of
 * long-term availability can simulate it. The quiet gaps between these events are shortened, to save time.
 *
 * A new cluster has its leaders and clients on the first nodes, but an old one has them where earlier failures left
 * them. That decides whom a failure hits. So the warm-up has some short failures, which are drawn by their rates. */
#include "commands/study/horizon/internal.h"

#include <math.h>

#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/value.h"

#define START_S 1       /* for the clients to connect */
#define BUSY_STRETCH 8  /* the backlog of busy consumers comes slowly, or only now and then */
#define RESERVE_AMPLE 8 /* messages within the deadline: about exp(-8) of the waits are then too long */
#define CALM_MIXINGS 4  /* an episode without a failure averages over several independent states */

static const struct place nowhere;

static double earlier_rate(const struct design *design, guint source)
{
    const struct scenario_fault *fault = &design->scenario->faults[source];
    bool crashes_one = fault->renews && (fault_effects(fault) & FAULT_CRASHES) != 0 &&
                       __builtin_popcountll(design->model.sources[source].units) == 1;
    return crashes_one ? 1 / design->model.sources[source].mtbf_s : 0;
}

static void earlier_generate(struct script *script, struct stream *stream)
{
    const struct scenario *scenario = script->design->scenario;
    bool has_leaders = false;
    double rate = 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        has_leaders |= scenario->queues[i].replication == REPLICATION_PASSIVE && scenario->node_count > 1;
    for (guint i = 0; i < scenario->fault_count; i++)
        rate += earlier_rate(script->design, i);
    while (has_leaders && rate > 0 && script->earlier_count < scenario->node_count) {
        double left = stream_uniform(stream) * rate;
        guint source = 0;
        while (source + 1 < scenario->fault_count && (left -= earlier_rate(script->design, source)) > 0)
            source++;
        script->earlier[script->earlier_count++] = source;
    }
}

/* A rolling restart that waits for its replicas chooses its own times, so nothing is cut while it is planned. */
static bool is_paced(const struct script *script, double time_s)
{
    for (guint i = 0; i < script->episode->count; i++) {
        const struct episode_failure *failure = &script->episode->failures[i];
        if (script->design->scenario->faults[failure->source].wait && (failure - failure->turn)->at_s <= time_s &&
            time_s < failure->until_s)
            return true;
    }
    return false;
}

static double busy_stretch(const struct scenario *scenario, double reserve)
{
    return reserve * in_seconds(scenario->deadline_ns) < RESERVE_AMPLE ? BUSY_STRETCH : 1;
}

static double earlier_length_s(const struct script *script)
{
    return script->design->model.settle_s / 8;
}

/* Long enough to recover from the earlier failures and to reach the steady state. Its random part spans whole cycles of
 * the periodic work, so that each phase is equally likely. */
static double first_gap_s(const struct script *script, double reserve, struct stream *stream)
{
    const struct design *design = script->design;
    double settle_s = design->model.settle_s, random_s = settle_s / 2;
    double backlog = script->earlier_count * earlier_length_s(script) * design->rate;
    double recovery_s = backlog > 0 && reserve > 0 ? settle_s / 4 + backlog / reserve : 0;
    if (design->cycle_s > 0)
        random_s = design->cycle_s * ceil(random_s / design->cycle_s);
    return settle_s / 4 + recovery_s + design->delay_s + design->mixing_s + design->cycle_s +
           random_s * stream_uniform(stream);
}

/* The lengths are random, so that failures and repairs meet heartbeats and back-offs in each phase. */
void script_begin(struct script *script, const struct design *design, const struct episode *episode, double stretch)
{
    struct stream stream;
    stream_seed(&stream, episode->seed, DRAW_FAULT, 0);
    *script = (struct script){.design = design, .episode = episode};
    script->gaps = MAX(1, episode_moments(episode, script->moments_s)) + 1;
    if (episode->count > 0)
        earlier_generate(script, &stream);
    double settle_s = design->model.settle_s, healthy = consumers_reserve(design->scenario, episode, INFINITY);
    if (episode->count == 0)
        stretch *= busy_stretch(design->scenario, healthy);
    script->real_s[0] = script->real_s[script->gaps - 1] = INFINITY;
    script->kept_s[0] = first_gap_s(script, healthy, &stream);
    script->kept_s[script->gaps - 1] = settle_s * stretch + design->delay_s;
    if (episode->count == 0)
        script->kept_s[1] += CALM_MIXINGS * (design->mixing_s + design->cycle_s);
    for (guint gap = 1; gap + 1 < script->gaps; gap++) {
        double usual_s = settle_s * stretch * (1 + stream_uniform(&stream) / 2);
        double reserve = consumers_reserve(design->scenario, episode, script->moments_s[gap - 1]);
        script->overloaded[gap] = reserve < 0;
        usual_s *= reserve < healthy ? busy_stretch(design->scenario, reserve) : 1;
        script->real_s[gap] = script->moments_s[gap] - script->moments_s[gap - 1];
        script->kept_s[gap] =
            fmin(script->real_s[gap], is_paced(script, script->moments_s[gap - 1]) ? INFINITY : usual_s);
    }
}

static double earlier_begin_s(const struct script *script, guint number)
{
    const struct scenario *scenario = script->design->scenario;
    double step_s = 2 * earlier_length_s(script) + in_seconds(variate_mean(&scenario->boot_time));
    return in_seconds(scenario->warm_up_ns) + START_S + number * step_s;
}

double script_cut_s(const struct script *script, guint gap)
{
    return isfinite(script->real_s[gap]) ? script->real_s[gap] - script->kept_s[gap] : 0;
}

double script_tail_s(const struct script *script, guint gap)
{
    return fmin(script->kept_s[gap] / 3, script->design->model.settle_s);
}

double script_gap_end_s(const struct script *script, guint gap)
{
    double end_s = earlier_begin_s(script, script->earlier_count);
    for (guint i = 0; i <= gap; i++)
        end_s += script->kept_s[i];
    return round(end_s * 1000) / 1000; /* as in the scenario */
}

static double script_time_s(const struct script *script, double moment_s)
{
    guint gap = 0;
    while (script->moments_s[gap] < moment_s)
        gap++;
    return script_gap_end_s(script, gap);
}

/* ---- the scenario ---- */

static void text_take(struct tree_node *map, const char *key, char *text)
{
    tree_put(map, key, tree_text(text, nowhere));
    g_free(text);
}

static void time_put(struct tree_node *map, const char *key, double time_s)
{
    text_take(map, key, duration_text(MAX(1, llround(time_s * 1000)) * NS_PER_MS));
}

/* NULL: it is a role. */
static char *member_text(const struct scenario *scenario, const struct scenario_selector *member)
{
    if (member->kind == SELECT_PRODUCER)
        return g_strdup_printf("producer %s %u", scenario->producers[member->client].name, member->member);
    if (member->kind == SELECT_CONSUMER)
        return g_strdup_printf("consumer %s %u", scenario->consumers[member->client].name, member->member);
    return member->kind == SELECT_NODES ? g_strdup(scenario->nodes[__builtin_ctzll(member->nodes)].name) : NULL;
}

static struct tree_node *part_target(const struct scenario *scenario, const struct scenario_fault *part)
{
    const struct tree_node *written = tree_get(tree_get(fault_written(scenario, part->entry), "failures"), "of");
    bool link = part->kind->scope == FAULT_OF_LINK;
    g_autofree char *target = part->together ? NULL : member_text(scenario, &part->target);
    if (target == NULL)
        return link && g_strcmp0(written->text, "all") == 0 ? tree_text("all <-> all", nowhere) : tree_copy(written);
    g_autofree char *other = link ? member_text(scenario, &part->other) : NULL;
    g_autofree char *text = g_strjoin(part->one_way ? " -> " : " <-> ", target, other, NULL);
    return tree_text(text, nowhere);
}

static struct tree_node *failure_node(const struct script *script, const struct episode_failure *failure)
{
    static const char *const schedule[] = {"name", "every", "from", "until", NULL};
    const struct scenario *scenario = script->design->scenario;
    const struct scenario_fault *fault = &scenario->faults[failure->source];
    const GPtrArray *written = fault_written(scenario, fault->entry)->items;
    struct tree_node *map = tree_collection(TREE_MAP, nowhere);
    double at_s = script_time_s(script, failure->at_s);
    time_put(map, "at", at_s);
    if (fault->renews) {
        tree_put(map, fault->kind->keys[0].name, part_target(scenario, fault));
    } else if (fault->kind->in_turn && !fault->wait) {
        text_take(map, fault->kind->ways[fault->how]->keys[0].name,
                  g_strdup(scenario->nodes[__builtin_ctzll(failure->units)].name));
    } else {
        for (guint i = 0; i < written->len; i += 2) {
            const struct tree_node *key = written->pdata[i];
            if (!g_strv_contains(schedule, key->text))
                tree_put(map, key->text, tree_copy(written->pdata[i + 1]));
        }
    }
    if (fault->ends)
        time_put(map, fault->kind->ends_with, script_time_s(script, failure->until_s) - at_s);
    if (failure->wipe)
        text_take(map, "disk", g_strdup("wipe"));
    return map;
}

/* A kill moves leaders and clients as a power loss does, without the wait for its detection. */
static struct tree_node *earlier_node(const struct script *script, guint number)
{
    const struct scenario *scenario = script->design->scenario;
    const struct scenario_fault *fault = &scenario->faults[script->earlier[number]];
    struct tree_node *map = tree_collection(TREE_MAP, nowhere);
    text_take(map, "name", g_strdup_printf("earlier%u", number + 1));
    time_put(map, "at", earlier_begin_s(script, number));
    tree_put(map, fault->kind == &fault_stop ? "stop" : "kill", part_target(scenario, fault));
    time_put(map, "restart", earlier_length_s(script));
    return map;
}

struct tree_node *script_tree(const struct script *script, bool whole)
{
    const struct scenario *scenario = script->design->scenario;
    struct tree_node *tree = tree_copy(scenario->tree), *faults = tree_collection(TREE_LIST, nowhere);
    for (guint i = 0; i < script->earlier_count; i++)
        g_ptr_array_add(faults->items, earlier_node(script, i));
    for (guint i = 0; whole && i < script->episode->count; i++) {
        const struct episode_failure *failure = &script->episode->failures[i];
        if (failure->turn == 0 || !scenario->faults[failure->source].wait)
            g_ptr_array_add(faults->items, failure_node(script, failure));
    }
    tree_put(tree, "faults", faults);
    tree_remove(tree, "horizon");
    tree_remove(tree, "expect");
    tree_remove(tree, "figures");
    text_take(tree, "seed", g_strdup_printf("%" G_GUINT64_FORMAT, script->episode->seed));
    time_put(tree, "warm-up", script_gap_end_s(script, 0) - script_tail_s(script, 0) / 8);
    time_put(tree, "duration", script_gap_end_s(script, whole ? script->gaps - 1 : 0));
    return tree;
}

struct scenario *script_scenario(const struct script *script, bool whole)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct tree_node *tree = script_tree(script, whole);
    struct scenario *scenario = scenario_load_bare(script->design->scenario->file, tree, NULL, &problems);
    tree_free(tree);
    return scenario;
}
