/* Checks that start within drawn runs, so that they meet the states of all features. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "commands/lab/replay/replay.h"
#include "commands/lab/search/internal.h"
#include "commands/lab/search/swarm/swarm.h"
#include "commands/study/trace/trace.h"
#include "models/base/bits.h"
#include "models/base/draw.h"
#include "models/base/host.h"
#include "models/base/units.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/world/blocks.h"

enum { PART_BYTES_MAX = 32768, EVENTS_MAX = 20000, START_MAX_MS = 8000 };

/* At these seeds, a step reads fields that seldom matter: log.synced, a producer's attempts, log.asked, had_leader. */
static const uint64_t rare_seeds[] = {74, 719, 677, 714};

/* NULL: a check cannot start within this run. */
static struct scenario *drawn_with_check(uint64_t seed)
{
    struct tree_node *fixed = tree_collection(TREE_MAP, (struct place){0});
    struct recipe recipe = recipe_of_seed(seed);
    struct scenario *drawn = swarm_generate(&(struct swarm){.fixed = fixed, .file = "drawn"}, &recipe);
    struct stream rng;
    stream_seed(&rng, seed, DRAW_PICK, 0);
    int64_t end_ms = MIN(drawn->duration_ns / 1000000, START_MAX_MS);
    struct tree_node *tree = tree_copy(drawn->source);
    g_autofree char *text = g_strdup_printf("{from: %ums, messages: 1, faults: 0, reorderings: 0, states: 1500}",
                                            (unsigned)draw_below(stream_next(&rng), (uint64_t)end_ms + 1));
    struct problems problems;
    problems_init(&problems, "drawn");
    tree_put(tree, "check", tree_read(text, strlen(text), (struct place){0}, &problems));
    problems_clear(&problems);
    tree_remove(tree, "expect");
    struct scenario *scenario = scenario_is_in_memory(drawn) ? NULL : tree_load("drawn", tree);
    tree_free(tree);
    tree_free(fixed);
    scenario_free(drawn);
    return scenario;
}

/* ---- the canonical form ---- */

/* Repeats steps of a run twice: from the state of the part, and from its canonical form. */
struct twins {
    struct step_watcher watcher;
    const struct world_shape *shape;
    struct world *world;
    GByteArray **before; /* by part: its block before the present step; empty: it was too large */
    uint8_t *blocks[2], *scratch;
    GHashTable *kinds; /* how often each kind of step has occurred in this run */
    uint64_t seed, compared;
};

static void part_keep(struct twins *twins, uint32_t part)
{
    uint64_t bytes;
    const uint8_t *block = world_part(twins->world, part, &bytes);
    g_byte_array_append(g_byte_array_set_size(twins->before[part], 0), block,
                        bytes <= PART_BYTES_MAX ? (guint)bytes : 0);
}

/* Most steps of a run are alike, so only the first ones of each kind are compared. */
static bool twins_begin(struct twins *twins, uint32_t part, uint64_t kind)
{
    gpointer key = GSIZE_TO_POINTER(digest_u64(kind, part));
    guint count = GPOINTER_TO_UINT(g_hash_table_lookup(twins->kinds, key)) + 1;
    g_hash_table_insert(twins->kinds, key, GUINT_TO_POINTER(count));
    if (twins->before[part]->len == 0 || (count & (count - 1)) != 0)
        return false;
    for (unsigned twin = 0; twin < 2; twin++)
        memcpy(twins->blocks[twin], twins->before[part]->data, twins->before[part]->len);
    part_compact(twins->shape, part, twins->blocks[1], twins->scratch);
    return true;
}

static void twins_end(struct twins *twins, uint32_t part, bool same_outputs)
{
    struct digest digests[2];
    for (unsigned twin = 0; twin < 2; twin++)
        digests[twin] = part_canonical_digest(twins->shape, part, twins->blocks[twin], twins->scratch);
    if (!same_outputs || !digest_equal(digests[0], digests[1]))
        fail_msg("seed %" G_GUINT64_FORMAT ": the canonical form of part %u has other %s after a step", twins->seed,
                 part, same_outputs ? "contents" : "outputs");
    for (unsigned twin = 0; twin < 2; twin++)
        memset(twins->blocks[twin], 0, part_used_bytes(twins->shape, part, twins->blocks[twin]));
    twins->compared++;
}

/* A check has no clock, so the lengths of timers do not count. The numbers in the observation of a client can be mere
 * reports, such as its count of attempts. */
static int core_step(const struct twins *twins, uint32_t actor, unsigned twin, struct broker_input in,
                     struct broker_output ret_outputs[OUTPUTS_MAX])
{
    struct tape tape;
    tape_draw(&tape, 1);
    in.tape = &tape;
    in.now_ns = in.wall_ns = 0;
    bool is_node = shape_is_node(twins->shape, actor);
    void *core = actor_core((struct actor *)(void *)twins->blocks[twin]);
    int count = is_node ? twins->shape->model->step(core, &in, ret_outputs) : client_step(core, &in, ret_outputs);
    for (struct broker_output *output = ret_outputs; output < ret_outputs + count; output++) {
        if (output->kind == OUTPUT_ARM)
            output->u.arm.min_ns = output->u.arm.max_ns = 0;
        if (output->kind == OUTPUT_OBSERVE && !is_node)
            output->u.observation.tag = output->u.observation.position = output->u.observation.value = 0;
    }
    return count;
}

/* A producer with several links arms its retry timer for the oldest publish, but a check knows no ages. */
static bool compares_ages(const struct world_shape *shape, uint32_t actor, const struct broker_output *outputs,
                          uint32_t count)
{
    for (uint32_t i = 0; i < count && !shape_is_node(shape, actor); i++)
        if (outputs[i].kind == OUTPUT_ARM && outputs[i].timer == TIMER_RETRY)
            return bits_count(shape->client[actor - shape->node_count].replicas) > 1;
    return false;
}

static void actor_stepped(struct step_watcher *watcher, uint32_t actor, G_GNUC_UNUSED const void *core,
                          const struct broker_input *in, const struct broker_output *outputs, uint32_t count)
{
    struct twins *twins = (struct twins *)(void *)watcher;
    uint64_t kind = digest_u64(in->kind, in->kind == INPUT_FRAME ? in->frame.kind : in->timer);
    for (uint32_t i = 0; i < count; i++)
        kind = digest_u64(kind, (uint64_t)outputs[i].kind << 8 |
                                    (outputs[i].kind == OUTPUT_OBSERVE ? outputs[i].u.observation.kind : 0));
    if (in->kind != INPUT_BOOT && !compares_ages(twins->shape, actor, outputs, count) &&
        twins_begin(twins, actor, kind)) {
        struct broker_output one[OUTPUTS_MAX], other[OUTPUTS_MAX];
        int made = core_step(twins, actor, 0, *in, one);
        twins_end(twins, actor,
                  core_step(twins, actor, 1, *in, other) == made &&
                      memcmp(one, other, (size_t)made * sizeof *one) == 0);
    }
    part_keep(twins, actor);
}

static void action_applied(void *context, G_GNUC_UNUSED int64_t time_ns, G_GNUC_UNUSED const struct action *action,
                           const struct world *world, const struct world_effects *effects)
{
    struct twins *twins = context;
    uint32_t monitor = shape_part_monitor(twins->shape);
    uint64_t kind = 0;
    twins->world = (struct world *)(uintptr_t)world;
    world_use_watcher(twins->world, &twins->watcher);
    for (uint32_t i = 0; i < effects->observation_count; i++)
        kind = digest_u64(kind, effects->observations[i].kind);
    if (kind != 0 && twins_begin(twins, monitor, kind)) {
        bool same = true;
        for (uint32_t i = 0; i < effects->observation_count; i++) {
            struct verdict verdicts[2];
            for (unsigned twin = 0; twin < 2; twin++)
                assert_true(monitor_observe(&(struct part_context){.shape = twins->shape}, (void *)twins->blocks[twin],
                                            &effects->observations[i], &verdicts[twin]));
            same &= properties_equal(verdicts[0].breached, verdicts[1].breached);
        }
        twins_end(twins, monitor, same);
    }
    if (kind != 0)
        part_keep(twins, monitor);
}

static bool run_ends(G_GNUC_UNUSED void *context, G_GNUC_UNUSED struct repetition *repetition)
{
    return false;
}

static void twins_follow(struct twins *twins, const struct scenario *scenario)
{
    struct world_shape *shape = shape_new(scenario, SHAPE_START);
    uint64_t bytes = 0;
    twins->shape = shape;
    twins->before = g_new(GByteArray *, shape->part_count);
    for (uint32_t part = 0; part < shape->part_count; part++) {
        bytes = MAX(bytes, part_block_bytes(shape, part));
        twins->before[part] = g_byte_array_new();
    }
    uint8_t *memory = host_reserve(3 * bytes);
    twins->blocks[0] = memory;
    twins->blocks[1] = memory + bytes;
    twins->scratch = memory + 2 * bytes;
    g_hash_table_remove_all(twins->kinds);
    struct repetition repetition = {.applied = action_applied,
                                    .paused = run_ends,
                                    .context = twins,
                                    .until_ns = NS_NEVER,
                                    .events_max = EVENTS_MAX};
    g_free(repetition_run(&repetition, &(struct trace_source){shape, .seed = scenario->seed}));
    for (uint32_t part = 0; part < shape->part_count; part++)
        g_byte_array_unref(twins->before[part]);
    g_free(twins->before);
    host_release(memory, 3 * bytes);
    shape_free(shape);
}

static void a_step_of_the_canonical_form_equals_a_step_of_the_original(void **state)
{
    g_autoptr(GHashTable) kinds = g_hash_table_new(NULL, NULL);
    struct twins twins = {.watcher.stepped = actor_stepped, .kinds = kinds};
    for (uint64_t i = 0; i < G_N_ELEMENTS(rare_seeds) + 80; i++) {
        twins.seed = i < G_N_ELEMENTS(rare_seeds) ? rare_seeds[i] : i;
        struct scenario *scenario = drawn_with_check(twins.seed);
        if (scenario != NULL)
            twins_follow(&twins, scenario);
        scenario_free(scenario);
    }
    assert_true(twins.compared > 10000);
    (void)state;
}

/* ---- the search ---- */

static void a_check_within_a_run_raises_no_alarm(void **state)
{
    unsigned checked = 0;
    for (uint64_t seed = 1; seed <= 16 && checked <= 8; seed++) {
        struct scenario *scenario = drawn_with_check(seed);
        struct small_check *check = scenario != NULL ? small_check_run(scenario, SMALL_CHECK_STATES_MAX) : NULL;
        checked += check != NULL;
        if (check != NULL && check->cause != NULL)
            fail_msg("seed %" G_GUINT64_FORMAT ": %s", seed, check->cause);
        small_check_free(check);
        scenario_free(scenario);
    }
    assert_true(checked > 8);
    (void)state;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_step_of_the_canonical_form_equals_a_step_of_the_original),
        cmocka_unit_test(a_check_within_a_run_raises_no_alarm),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
