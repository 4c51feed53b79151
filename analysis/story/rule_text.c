/* Expands placeholders in the text templates of trace events, as words or JSON. For example, %x becomes the reason for
 * the removal of a message: ", because its TTL is over". rule_text.h describes the placeholders (items). */
#include "analysis/story/rule_text.h"

struct reason {
    const char *name, *text;
};

/* NULL: the event has none. */
static const struct reason *reason_of(const struct event *event, char item)
{
    static const struct reason removals[] = {
        [REMOVAL_REJECTED] = {"rejected", ", because a consumer rejected it"},
        [REMOVAL_EXPIRED] = {"ttl", ", because its TTL is over"},
        [REMOVAL_OVERFLOW] = {"max_length", ", because the queue is full"},
        [REMOVAL_EXHAUSTED] = {"exhausted", ", because its delivery failed too often"},
        [REMOVAL_PURGED] = {"purged", ", because the queue is purged"},
        [REMOVAL_PASSED_ON] = {"passed_on", " for good, because its dead letter is confirmed"},
    };
    static const struct reason dead_ends[] = {
        [DEAD_END_NO_ROUTE] = {"no_route", "no binding matches it"},
        [DEAD_END_CYCLE] = {"cycle", "it would return to a queue in which it has died (a cycle)"},
        [DEAD_END_UNAVAILABLE] = {"unavailable", "its next queue is unavailable"},
    };
    static const struct reason alarms[] = {{"memory", "memory"}, {"disk", "disk"}};
    static const struct reason expulsions[] = {
        [EXPELLED_LEFT] = {"left", ": it has left"},
        [EXPELLED_SILENT] = {"silent", ": its session-timeout is over"},
        [EXPELLED_OVERDUE] = {"overdue", ": it has not joined the rebalance within the poll-timeout"},
    };
    uint64_t value = event->value & ~REMOVED_STAYS;
    if (item == 'h')
        return &expulsions[value];
    if (item == 'x')
        return value - 1 < G_N_ELEMENTS(removals) ? &removals[value - 1] : NULL;
    if (item == 'y')
        return value < G_N_ELEMENTS(dead_ends) ? &dead_ends[value] : NULL;
    return item == 'z' ? &alarms[value == ALARM_DISK] : NULL;
}

void rule_put_item(GString *text, const struct event *event, char item)
{
    const struct reason *reason = reason_of(event, item);
    if (reason != NULL)
        g_string_append(text, reason->text);
    if (item == 'x' && (event->value & REMOVED_STAYS) != 0)
        g_string_append(text, ", but keeps a copy");
    if (item == 'j' && event->message.priority > 0)
        g_string_append_printf(text, " with priority %u", event->message.priority);
    if (item == 'j' && message_deaths(&event->message) > 0)
        g_string_append_printf(text, " as a dead letter (death %u)", event->message.deaths);
}

void rule_json_item(struct json *json, const struct event *event, char item)
{
    const struct reason *reason = reason_of(event, item);
    if (reason != NULL)
        json_string(json, "reason", reason->name);
    if (item == 'x' && (event->value & REMOVED_STAYS) != 0)
        json_bool(json, "kept", TRUE);
    if (item == 'j' && event->message.priority > 0)
        json_unsigned(json, "priority", event->message.priority);
    if (item == 'j' && message_deaths(&event->message) > 0)
        json_unsigned(json, "deaths", event->message.deaths);
}
