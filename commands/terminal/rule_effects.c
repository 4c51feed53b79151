#include "analysis/report/rule_effects.h"

#include <stddef.h>

#define WAS(noun, rest) .one = noun " was " rest, .several = noun "s were " rest

const struct effect rule_effects[] = {
    {"messages.removed.ttl", WAS("message", "removed by a TTL")},
    {"messages.removed.max_length", WAS("message", "dropped by a length limit")},
    {"messages.overflowed", WAS("message", "refused by a full queue")},
    {"messages.removed.rejected", WAS("message", "rejected by a consumer without requeue")},
    {"messages.removed.purged", WAS("message", "purged")},
    {"messages.dead_lettered", WAS("message", "dead-lettered")},
    {"messages.dead_letters_received", WAS("dead letter", "received")},
    {"messages.removed.cycle", WAS("dead letter", "dropped to end a cycle")},
    {"messages.dead_letters_lost", WAS("dead letter", "lost")},
    {"messages.dead_letters_kept", WAS("dead letter", "still waiting at the end")},
    {"messages.timed_out", WAS("message", "held beyond the consumer timeout")},
    {"active_changes", WAS("active consumer", "replaced by another one")},
    {"consumers_cancelled", WAS("consumer", "cancelled by the broker")},
    {"alarms.memory", WAS("memory alarm", "raised"), "alarms.blocked", "; alarms blocked publishers for"},
    {"alarms.disk", WAS("disk alarm", "raised"), "alarms.blocked", "; alarms blocked publishers for"},
    {"availability.fall_back.count", WAS("fall-back", "made to asynchronous confirms"),
     "availability.fall_back.at_risk", "; confirmed messages were at risk for"},
    {.count = NULL},
};
