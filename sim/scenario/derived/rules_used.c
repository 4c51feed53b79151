/* Lists the optional broker features (rules) that a scenario uses, such as TTLs or dead letters, as a bit mask, and
 * names them for messages. */
#include "sim/scenario/loading.h"
#include "sim/scenario/profiles/profile_limits.h"

unsigned rules_of_queue(const struct scenario_queue *queue)
{
    const struct queue_rules *rules = &queue->rules;
    return (rules->has_ttl || rules->message_ttls ? RULE_TTL : 0) |
           (rules->has_max_length || rules->has_max_bytes ? RULE_LENGTH : 0) |
           (rules->dead_letters != DEAD_LETTERS_NONE ? RULE_DEAD_LETTERS : 0) |
           (rules->dead_letters == DEAD_LETTERS_AT_LEAST_ONCE ? RULE_AT_LEAST_ONCE : 0) |
           (rules->max_priority > 0 ? RULE_PRIORITIES : 0) | (rules->fair_priorities ? RULE_FAIR_PRIORITIES : 0) |
           (rules->single_active ? RULE_SINGLE_ACTIVE : 0) |
           (rules->consumer_priorities ? RULE_CONSUMER_PRIORITIES : 0);
}

unsigned rules_of_cluster(const struct scenario *scenario)
{
    unsigned rules = scenario->has_alarms ? RULE_ALARMS : 0;
    for (uint32_t i = 0; i < scenario->exchange_count; i++)
        rules |= scenario->exchanges[i].type == EXCHANGE_HEADERS ? RULE_HEADERS : 0;
    return rules;
}

const char *rule_name(unsigned rules)
{
    static const char *const names[] = {"TTLs",
                                        "length limits",
                                        "dead letters",
                                        "at-least-once dead letters",
                                        "strict priorities",
                                        "fair priorities",
                                        "single active consumers",
                                        "consumer priorities",
                                        "headers exchanges",
                                        "alarms that block publishers"};
    return names[__builtin_ctz(rules)];
}
