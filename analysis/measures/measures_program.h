/* Defines the rows `program.*` of the table of measures. They count the mistakes of a user's real client program under
 * `crashq serve`, such as a missing reconnect. real/programs/verdict supplies the values. In a name, "a|b" defines two
 * measures. */
#ifndef CRASHQ_MEASURES_PROGRAM_H
#define CRASHQ_MEASURES_PROGRAM_H

#define FINDING(names, line) {"program." names, MEASURE_COUNT, BARE_EXACTLY, "serve: " line, NULL}

#define PROGRAM_MEASURE_ROWS                                                                                           \
    FINDING("lost_without_confirms|lost_transient|lost_by_auto_ack", "messages that the program lost in these ways"),  \
        FINDING("nacked_not_sent_again|unconfirmed_not_sent_again", "lost messages that it did not send again"),       \
        FINDING("lost_after_confirm|lost_as_permitted|unroutable", "lost messages that do not fail it"),               \
        FINDING("discarded", "messages that it rejected without requeue, and without a dead letter"),                  \
        FINDING("consumers_never_returned|never_reconnected", "consumers and connections that it did not replace"),    \
        FINDING("stalled_consumers|stalled_publishers|stalled_pollers", "activities that did not resume"),             \
        FINDING("no_longer_routed|queue_not_found", "queues that a fault removed and that it did not replace"),        \
        FINDING("unconfirmed_but_arrived|repeated_after_confirm", "messages whose confirms it may have miscounted"),   \
        FINDING("unknown_delivery_tags|frames_out_of_order|closed_channel_writes", "its protocol errors"),             \
        FINDING("wanted_not_done|acknowledged_not_done|done_twice", "jobs in its job log"),                            \
        FINDING("delivered_twice|without_identity", "messages that it received again; that it cannot tell apart"),     \
        FINDING("ended_early|never_ended",                                                                             \
                "1 if the command ended before min-length; in spite of must-end, not at all"),                         \
        FINDING("process_died", "its processes that ended with an error, and were not started again"),                 \
        FINDING("removed_by_delivery_limit", "messages that it requeued during a fault until they were removed"),      \
        FINDING("returned_not_sent_again|lost_dead_letters", "returned messages and dead letters that are lost"),      \
        FINDING("lost_calls", "lost calls and replies, after which the caller went on"),                               \
        FINDING("slower_after_fault", "consumers that stay less than half as fast as before the faults"),              \
        FINDING("late_jobs", "logged jobs that waited too long despite a working broker"),                             \
        FINDING("endless_waits", "waits of 4 minutes for a confirm, on connections without heartbeats"),               \
        FINDING("leaking_processes", "its processes whose connections or subscriptions grow with each fault"),         \
        FINDING("dropped_settings", "settings, such as confirms, that it did not restore after a fault"),              \
        FINDING("untouched", "1 if faults occurred, but none affected the program"),                                   \
    {                                                                                                                  \
        "program.reconnect|resubscribe.max", MEASURE_SECONDS, BARE_AT_MOST,                                            \
            "serve: longest time from the failure of a connection to the next login; subscription", NULL               \
    }

#endif
