/* The key cluster.verify: the shadow of a client, under random inputs. */
#include "sim/run/verify/verify_client.h"
#include "tests/models/client/traffic.h"

#define STEPS 1500

struct watched {
    struct host *host;
    struct shadow shadow;
    struct broker_input in;
    /* It changes the outputs that the shadow sees, and returns whether it has done so. */
    bool (*falsify)(struct broker_output *output);
    unsigned falsified;
    uint64_t omitted;
};

static void shadow_sees(void *context)
{
    struct watched *watched = context;
    struct host *host = watched->host;
    for (int i = 0; i < host->count && watched->falsify != NULL; i++)
        watched->falsified += watched->falsify(&host->outputs[i]);
    watched->omitted |= shadow_step(&watched->shadow, &host->config, (const struct arena *)host->client, &watched->in,
                                    host->outputs, (uint32_t)host->count);
}

/* The sentence that fails; NULL: none. */
static const char *first_failure(struct watched *watched, uint64_t seed, unsigned links)
{
    struct client_config config = traffic_config_linked(seed, links);
    struct host_failure failure = {0};
    struct traffic traffic;
    traffic_begin(&traffic, seed);
    watched->host = host_new(config, 1000);
    watched->in = (struct broker_input){.kind = INPUT_BOOT};
    for (unsigned step = 0; step < STEPS && host_try(shadow_sees, watched, &failure); step++)
        watched->in = traffic_step(&traffic, watched->host);
    shadow_free(&watched->shadow);
    host_free(watched->host);
    return watched->omitted != 0 ? "a producer omits no message" : failure.fact;
}

static void the_shadow_accepts_each_step_of_each_kind_of_client(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < 360; seed++) {
        const char *fact = first_failure(&(struct watched){0}, seed, seed < 240 ? 1 : 3);
        if (fact != NULL)
            fail_msg("seed %u: %s", (unsigned)seed, fact);
    }
}

static bool forget(struct broker_output *output, bool chosen)
{
    output->kind = chosen ? OUTPUT_NONE : output->kind;
    return chosen;
}

static bool forget_frames(struct broker_output *output)
{
    return forget(output, output->kind == OUTPUT_SEND);
}

static bool forget_retry_timers(struct broker_output *output)
{
    return forget(output, output->kind == OUTPUT_ARM && output->timer == TIMER_RETRY);
}

static bool forget_deadlines(struct broker_output *output)
{
    return forget(output, output->kind == OUTPUT_ARM && output->timer == TIMER_DEADLINE);
}

static bool forget_completions(struct broker_output *output)
{
    return forget(output, output->kind == OUTPUT_OBSERVE && output->u.observation.kind == OBSERVE_COMPLETED);
}

static bool wait_longer(struct broker_output *output)
{
    bool chosen = output->kind == OUTPUT_ARM && output->timer >= TIMER_RECONNECT;
    output->u.arm.min_ns += chosen;
    return chosen;
}

static bool connect_elsewhere(struct broker_output *output)
{
    output->connection ^= output->kind == OUTPUT_OPEN ? 2 : 0;
    return output->kind == OUTPUT_OPEN;
}

static void the_shadow_notices_a_client_that_leaves_its_settings(void **state)
{
    (void)state;
    bool (*const falsifications[])(struct broker_output *) = {
        forget_frames, forget_retry_timers, forget_deadlines, forget_completions, wait_longer, connect_elsewhere};
    for (size_t i = 0; i < sizeof falsifications / sizeof *falsifications; i++) {
        unsigned noticed = 0;
        for (uint64_t seed = 0; seed < 60; seed++) {
            struct watched watched = {.falsify = falsifications[i]};
            bool fails = first_failure(&watched, seed, 1) != NULL;
            assert_int_equal(fails, watched.falsified > 0);
            noticed += fails;
        }
        assert_true(noticed > 0);
    }
}

static bool skip_a_message(struct broker_output *output)
{
    bool chosen = output->kind == OUTPUT_SEND && output->u.frame.kind == FRAME_PUBLISH;
    output->u.frame.message.sequence += chosen;
    return chosen;
}

static void a_message_that_is_skipped_is_an_omission(void **state)
{
    (void)state;
    unsigned omissions = 0;
    for (uint64_t seed = 0; seed < 60; seed++) {
        struct watched watched = {.falsify = skip_a_message};
        first_failure(&watched, seed, 1);
        assert_int_equal(watched.omitted != 0, watched.falsified > 0);
        omissions += watched.omitted != 0;
    }
    assert_true(omissions > 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_shadow_accepts_each_step_of_each_kind_of_client),
        cmocka_unit_test(the_shadow_notices_a_client_that_leaves_its_settings),
        cmocka_unit_test(a_message_that_is_skipped_is_an_omission),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
