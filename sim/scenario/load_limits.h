/* Defines size limits of a scenario. The loader enforces them, and `crashq import` respects them when it converts the
 * configuration of a real broker. docs/reference/limits.md lists the main ones. */
#ifndef CRASHQ_SCENARIO_LOAD_LIMITS_H
#define CRASHQ_SCENARIO_LOAD_LIMITS_H

enum {
    EXCHANGES_MAX = 50000,
    BINDINGS_MAX = 200000,
    CLIENTS_MAX = 10000,
    BROKER_NAME_MAX_BYTES = 255, /* of queues, exchanges and routing keys: short strings of AMQP 0-9-1 */
};

#endif
