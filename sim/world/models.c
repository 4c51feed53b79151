#include "sim/world/models.h"

#include "models/broker/broker.h"
#include "models/journal/journal.h"
#include "sim/scenario/scenario.h"

/* A row can end after its functions. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

const struct model models[] = {
    [MODEL_BROKER] = {broker_block_bytes, broker_log_slack_bytes, broker_init, broker_step, broker_anchors,
                      broker_canonical, broker_queue_view, broker_was_full,
                      {.histories = true, .audited = true, .election_times = true, .real_brokers = true,
                       .takes_suspicions = true}},
    [MODEL_JOURNAL] = {journal_block_bytes, journal_log_slack_bytes, journal_init, journal_step, journal_anchors,
                       journal_canonical, journal_queue_view, journal_was_full,
                       {.keeps_messages = true, .fixed_queues = true, .raft_logs = true, .journal_marks = true}},
};
