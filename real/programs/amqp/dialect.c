/* Chooses the limits and error codes (the dialect) with which `crashq serve` imitates one version of RabbitMQ. The
 * differences were read in RabbitMQ 3.10.8, 3.13.7, 4.2.5 and 4.3.5: FRAME-MIN-SIZE in amqp-rabbitmq-0.9.1.json,
 * max_message_size in deps/rabbit/Makefile, check_type in rabbit_exchange.erl, check_resource_access in
 * rabbit_access_control.erl, and the attributes rabbit_deprecated_feature. */
#include "real/programs/amqp/dialect.h"

#include "real/programs/amqp/state.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/yaml/tree.h"

/* The default of `client-detector` suits simulated clients, and is too short for a program in a debugger. */
static bool chooses_heartbeat(const struct scenario *scenario)
{
    static const char *const path[] = {"cluster", "client-detector", "timeout"};
    const struct tree_node *node = scenario->tree;
    for (size_t i = 0; node != NULL && i < G_N_ELEMENTS(path); i++)
        node = tree_get(node, path[i]);
    return scenario->client_detector.kind == DETECTOR_HEARTBEAT &&
           (scenario->profile != NULL || (node != NULL && node->at.line != 0));
}

struct dialect dialect_of(const struct scenario *scenario)
{
    const struct profile *profile = scenario->profile;
    struct dialect dialect = {.version = profile_rabbitmq_4_2.version,
                              .heartbeat_s = HEARTBEAT_S,
                              .heartbeat_misses = 2,
                              .frame_bytes_min = FRAME_BYTES_MIN,
                              .body_bytes_max = BODY_BYTES_MAX,
                              .unknown_type_error = AMQP_PRECONDITION_FAILED,
                              .names_right = true};
    if (chooses_heartbeat(scenario)) {
        int64_t timeout_s = (scenario->client_detector.timeout_ns + SECOND_NS - 1) / SECOND_NS;
        dialect.heartbeat_s = (uint16_t)MIN(timeout_s, UINT16_MAX);
        dialect.heartbeat_misses = scenario->client_detector.misses;
    }
    if (profile == NULL || !g_str_equal(profile->title, profile_rabbitmq_4_2.title))
        return dialect;
    dialect.version = profile->version;
    if (profile->from[0] >= 4)
        dialect.frame_bytes_min = 2 * FRAME_BYTES_MIN;
    else
        dialect.body_bytes_max = 128 * MEBIBYTE;
    if (profile == &profile_rabbitmq_3_10) {
        dialect.unknown_type_error = AMQP_COMMAND_INVALID;
        dialect.names_right = false;
    }
    dialect.denies_deprecated = profile == &profile_rabbitmq_4_3;
    return dialect;
}
