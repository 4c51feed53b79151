/* Lists the reasons that a report can give for lost messages (gaps), such as a missing fsync. Each has its sentence
 * and, if one is sure, the setting that prevents it. docs/reference/causes.md describes them. */
#include "analysis/text/loss_gaps.h"

#include <string.h>

const struct loss_gap_row loss_gaps[LOSS_GAPS] = {
    [GAP_TRANSIENT_QUEUE] = {"not-durable", "the queue keeps its messages only in memory", "durable: true",
                             "in a restart, because they are only in memory"},
    [GAP_TRANSIENT_MESSAGES] = {"not-persistent", "messages that are not persistent do not survive a restart",
                                "persistent: true", "in a restart, because they are not persistent"},
    [GAP_NO_FSYNC] = {"no-fsync", "the broker accepted messages before they were on its disk", "fsync: each",
                      "in a power loss, because confirms do not wait for an fsync"},
    [GAP_WIPED] = {"wiped", "every disk of the queue was wiped", NULL, "if all disks are lost"},
    [GAP_UNMIRRORED] = {"unmirrored", "the failover gave up messages that had not reached the standby site", NULL,
                        "in a failover, because the standby site lags"},
    [GAP_ONE_COPY] = {"one-copy", "each message is on only one replica ('write-to: first'), and that disk was wiped",
                      NULL, "if one disk is lost, because each message is on only one replica"},
    [GAP_EARLY_CONFIRM] = {"early-confirm", "the leader confirmed messages before its successor had them",
                           "confirm-after: all", "whenever the leader fails"},
    [GAP_TWO_LEADERS] = {"two-leaders", "two leaders accepted messages, and only one kept them", NULL,
                         "whenever there are two leaders"},
    [GAP_UNCLEAN] = {"unclean-election", "a replica that lacked messages became the leader", NULL,
                     "in an unclean election"},
    [GAP_DROPS] = {"unavailable-drop", "the broker confirms and drops publishes while the queue is down",
                   "unavailable: buffer", "while the queue is down"},
    [GAP_NO_CONFIRMS] = {"no-confirms", "a producer without confirms cannot tell what to send again", "confirms: true",
                         "because a producer has no confirms"},
    [GAP_NO_ROUTE] = {"no-route", "the broker drops messages that match no queue or binding", NULL,
                      "that match no queue"},
    [GAP_AUTO_ACK] = {"auto-ack", "the broker deletes a message before it is processed ('ack: auto')", "ack: manual",
                      "because of 'ack: auto'"},
    [GAP_ACK_FIRST] = {"ack-first", "a worker died after acknowledging a message that it had not finished",
                       "ack: manual", "because of 'ack: first'"},
    [GAP_EARLY_COMMIT] = {"early-commit", "a consumer committed offsets before it had processed their messages", NULL,
                          "because offsets are committed early"},
    [GAP_TTL] = {"ttl", "messages waited for longer than their TTL", NULL, "that outlive their TTL"},
    [GAP_LENGTH] = {"max-length", "the full queue dropped messages at its length limit", NULL,
                    "when the queue is full"},
    [GAP_RETENTION] = {"retention", "the log's 'retention' removed messages before they were processed", NULL,
                       "to the log's 'retention'"},
    [GAP_DELIVERY_LIMIT] = {"delivery-limit", "messages reached the 'delivery-limit' of their queue", NULL,
                            "at the 'delivery-limit'"},
    [GAP_DEAD_LETTER] = {"dead-letter", "messages disappeared after being dead-lettered", NULL, "as dead letters"},
    [GAP_UNKNOWN] = {"unknown", NULL, NULL, "because the settings give no guarantee"},
};

enum loss_gap loss_gap_named(const char *key)
{
    enum loss_gap gap = 0;
    while (gap < LOSS_GAPS && strcmp(loss_gaps[gap].key, key) != 0)
        gap++;
    return gap;
}
