/* A scenario activates only the behaviours of real brokers that it uses, and the scheduler sees only their hooks. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "sim/run/simulator_state.h"
#include "sim/scenario/load.h"

#define WEB "producers: {web: {queue: q, rate: 1/s}}"
#define QUORUM "cluster: {nodes: 3}, queues: {q: {replication: quorum}}, consumers: {worker: {queue: q}}, " WEB
#define KAFKA "profile: kafka-4, cluster: {nodes: 3}, queues: {q: {replication: passive}}, "

static const struct {
    const char *keys, *active;
} cases[] = {
    {QUORUM, ""},
    {"profile: rabbitmq-4.2, " QUORUM, "leader_call "},
    {"profile: nats-jetstream, " QUORUM, "ack_wait election_timers consumer_election "},
    {"profile: nats-jetstream, queues: {q: {consumer-type: push}}, consumers: {worker: {queue: q, ack: auto}}, " WEB,
     "ack_wait silent_workers "},
    {KAFKA WEB, "controller empty_fetches sessions metadata "},
    {KAFKA "producers: {web: {queue: q, rate: 1/s, acks: 0}}",
     "controller empty_fetches sessions metadata send_buffer "},
    {"profile: rabbitmq-3.10, cluster: {nodes: 3, partition-handling: pause-minority}, "
     "queues: {q: {replication: passive}}, faults: [{at: 1s, cut: n2 <-> n3}], " WEB,
     "ring minority "},
};

/* The names of the rows that have a state. Their hooks `stepped` must stand in sim->hooks, in the same order. */
static char *active_names(const struct simulator *sim)
{
    GString *names = g_string_new(NULL);
    const struct hooks *next = sim->hooks;
#define ROW(name, state, kind) {#name, sim->name},
    const struct {
        const char *name;
        const void *state;
    } rows[] = {BEHAVIOURS(ROW)};
    for (unsigned kind = 0; kind < BEHAVIOUR_COUNT; kind++) {
        if (rows[kind].state == NULL)
            continue;
        g_string_append_printf(names, "%s ", rows[kind].name);
        if (behaviours[kind]->on.stepped != NULL)
            assert_true(next++->stepped == behaviours[kind]->on.stepped);
    }
    assert_true(next->stepped == NULL);
    return g_string_free(names, FALSE);
}

static void only_the_rows_of_the_scenario_are_active(void **state)
{
    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autofree char *yaml = g_strdup_printf("{duration: 2s, %s}", cases[i].keys);
        g_autoptr(GPtrArray) problems = NULL;
        struct scenario *scenario = scenario_load_bytes("behaviours", yaml, strlen(yaml), NULL, &problems);
        if (scenario == NULL)
            fail_msg("%s: %s", yaml, ((const struct scenario_problem *)problems->pdata[0])->message);
        struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
        struct simulator *sim = simulator_new(shape, &(struct simulator_options){.seed = 1});
        g_autofree char *active = active_names(sim);
        assert_string_equal(active, cases[i].active);
        simulator_free(sim);
        shape_free(shape);
        scenario_free(scenario);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(only_the_rows_of_the_scenario_are_active)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
