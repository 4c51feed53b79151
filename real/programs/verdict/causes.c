/* Holds the texts that `crashq test` and `crashq serve` print for each mistake (cause) of the program under test, such
 * as a missing reconnect. They include the advice (remedy) and the settings of client libraries. */
#include "real/programs/verdict/causes.h"

#include <glib.h>

#define RECONNECT "reconnect"
#define NOT_DELIVERED_AGAIN "not delivered again"
#define AWAITS_NO_ANSWER "awaits no answer"
#define SUPERVISED " If a manager restarts your program, name it in program.roles."
#define LIBRARY " If your client library claims to do this, the bug is in the library."
#define REDELIVERY_TIMER " For a redelivery timer that is longer than this wait, raise program.patience."
#define OUTBOX                                                                                                         \
    "Accept work only after the broker responds. Or keep it on disk until the response arrives, and send the "         \
    "rest after each start."
#define ACCEPT_AFTER_CONFIRM "Accept work only after its confirm, or store it and send it until it is confirmed."
#define HANDLE_RETURNS                                                                                                 \
    "The broker confirms such a message too, so publish with 'mandatory', and declare the queue after a return."
#define AWAY_ONE "message arrived before its consumer was back at work, and was never done"
#define AWAY_MANY "messages arrived before their consumer was back at work, and were never done"
#define KILLED_ONE "message went missing in a restart"
#define KILLED_MANY "messages went missing in a restart"
#define TAKEN_ONE "message went missing when its consumer's connection failed"
#define TAKEN_MANY "messages went missing when their consumer's connection failed"
#define PERMIT_LOSS "If the broker may lose them, use --set \"program.may-lose='*'\"."
#define UNANSWERED_ONE "message was reported as sent without a response from the broker, and the program lost it"
#define UNANSWERED_MANY "messages were reported as sent without a response from the broker, and the program lost them"

const struct cause_row cause_rows[CAUSES] = {
    [CAUSE_UNCAUGHT] = {.remedy = "Catch this error, and repeat the step when the connection is back. Connect again "
                                  "unless the client library does." SUPERVISED},
    [CAUSE_FATAL] = {.remedy =
                         "The runtime or the kernel ended the process, so an error handler cannot help. Look for the "
                         "cause, such as a deadlock or an invalid pointer, in the stack traces of its output."},
    [CAUSE_UNEXPLAINED_EXIT] = {.remedy = "The run does not show whether the program or the broker is at fault. Read "
                                          "the program's last output." SUPERVISED},
    [CAUSE_CLEAN_SIGNAL] = {.remedy =
                                "systemd treats this signal as a clean exit, so Restart=on-failure does not restart "
                                "the service. Exit with an error, or use Restart=always and 'on-exit: restart'."},
    [CAUSE_START_LIMIT] = {.remedy = "By default, systemd gives up after five starts within 10 s. Reconnect within the "
                                     "program, or pause before exiting."},
    [CAUSE_DIES_OF_OUTAGE] = {.remedy = "It gives up during the outage. Let it try without a limit." SUPERVISED},
    [CAUSE_QUITS] =
        {.mistake = RECONNECT,
         "It treats a lost connection as the end of its work. Reconnect in a loop, without a limit on the attempts."},
    [CAUSE_NEVER_DIALS] = {.mistake = RECONNECT,
                           "It does not connect again after it has lost its connection. Do so in a loop, "
                           "and then resume the work." LIBRARY},
    [CAUSE_SECOND_LOSS] = {.mistake = RECONNECT,
                           "It reconnected after an earlier loss, but not after this one." LIBRARY},
    [CAUSE_GIVES_UP] = {.mistake = RECONNECT,
                        "It gives up during an outage of this length. Let it try without a limit."},
    [CAUSE_HANGS_UP] = {.mistake = RECONNECT,
                        "It closed its connection, and did not open another. Connect again in a loop, also after "
                        "basic.cancel or a closed channel, and keep trying if an attempt fails."},
    [CAUSE_DEAF] = {.mistake = "no heartbeats",
                    "It still waits on a connection that the broker has forgotten. Turn on "
                    "heartbeats, pings or a timeout for reading, and connect again when they fail." LIBRARY},
    [CAUSE_RECONNECT_LOOP] =
        {.mistake = "reconnect loop",
         "It keeps reconnecting, and the broker responds, but it finishes no work. Find out why it "
         "drops each new connection.",
         "process has done no work since the fault",
         "processes have done no work since the fault"},
    [CAUSE_NOT_SUBSCRIBED] = {.mistake = "resubscribe",
                              "It connects again, but does not subscribe again. Declare and subscribe "
                              "on each new connection, and not only at the start." LIBRARY},
    [CAUSE_CANCELLED] = {.mistake = "cancel",
                         "Its connection stayed open, and the broker sent basic.cancel. Handle that, and "
                         "subscribe again until it succeeds."},
    [CAUSE_CHANNEL_CLOSED] = {.mistake = "closed channel",
                              "Its connection stayed open, and an error closed its channel. Open a "
                              "new channel, and repeat its declarations and subscriptions."},
    [CAUSE_NOT_FOUND] = {.mistake = "not found",
                         "Error 404 means that the queue is gone or its node is down. Open a new "
                         "channel, declare the queue, and try again."},
    [CAUSE_LOCKED] = {.mistake = "locked",
                      "Error 405 means that the old connection still owns the exclusive queue. Let the "
                      "broker name the queue, or try again until it has noticed the loss."},
    [CAUSE_REQUEUES] = {.mistake = "requeues",
                        "It gets deliveries, but each one returns to the queue. Repair the cause of the "
                        "error, such as a closed channel for its output, before you requeue."},
    [CAUSE_STOPS_WORKING] = {.remedy = "It keeps its connection, but does no more work.",
                             "consumer has stopped working",
                             "consumers have stopped working"},
    [CAUSE_BACK_BUT_IDLE] =
        {.mistake = "resubscribe",
         "It connects again, but does no more work. A new connection needs its subscriptions again." LIBRARY,
         "consumer has done no work since the fault",
         "consumers have done no work since the fault"},
    [CAUSE_KEEPS_FAILING] = {.mistake = "keeps failing",
                             "It has a connection, but still reports this error.",
                             "process has stopped working",
                             "processes have stopped working"},
    [CAUSE_STANDSTILL] = {.remedy = "The work went on by itself later. To permit such a pause, set program.max-delay.",
                          "pause of all work lasted minutes",
                          "pauses of all work lasted minutes"},
    [CAUSE_NEEDS_TRAFFIC] =
        {.mistake = "needs traffic",
         "Let the worker look for unfinished jobs on a timer, also while its queue is empty." LIBRARY,
         "job stayed unfinished while its queue was quiet",
         "jobs stayed unfinished while their queue was quiet"},
    [CAUSE_NEEDS_SETUP] = {.mistake = "resubscribe",
                           "Create its streams, tables, groups and subscriptions again when they are missing, and not "
                           "only at the start. Or exit, and let the role's 'manager' restart it.",
                           "process stopped working for good when the broker lost its data",
                           "processes stopped working for good when the broker lost its data"},
    [CAUSE_STAYS_LATE] = {.mistake = "stays late",
                          "A timer seems to wake the worker, instead of the broker. Subscribe or listen again on each "
                          "new connection, and reset any backoff. To permit such delays, set program.max-delay.",
                          "fault left a delay that never returned to normal",
                          "faults left a delay that never returned to normal"},
    [CAUSE_TAKES_FOR_POISON] =
        {.remedy = "A redelivery only means that an earlier attempt did not finish. Process it again, and "
                   "leave real poison to a delivery limit with a dead-letter exchange.",
         "unfinished message was delivered again, rejected without requeue, and is gone",
         "unfinished messages were delivered again, rejected without requeue, and are gone"},
    [CAUSE_LETTER_UNROUTED] = {.remedy = "Its dead-letter exchange leads to no queue. Declare both, and bind the queue "
                                         "with the routing key of the dead letters."},
    [CAUSE_WAITS_ON_OLD] = {.remedy =
                                "It connects again, but its publisher stays with the old connection. Fail each wait "
                                "for an answer when its connection ends, and publish on the new one." LIBRARY},
    [CAUSE_WAITS_FOR_ANSWER] = {.remedy =
                                    "It keeps its connection, but sends no more. Put a timeout on each wait for an "
                                    "answer, and go on after an error."},
    [CAUSE_NO_CONFIRMS] = {.remedy = "Turn publisher confirms on, and send each message again until it is confirmed.",
                           .setting = SETTING_CONFIRMS},
    [CAUSE_RESENDS_SOME] = {.remedy =
                                "It sends some messages again, but not all. Keep each one until its own confirm has "
                                "come, and send all others again after a reconnection."},
    [CAUSE_NO_OUTBOX] = {.mistake = "no outbox",
                         "Its process was ended before the confirm, and had the message only in memory. " OUTBOX},
    [CAUSE_NOT_PERSISTENT] = {.mistake = "not persistent",
                              "Its queue is durable, but its messages are not: publish them with "
                              "delivery-mode 2.",
                              .setting = SETTING_PERSISTENT},
    [CAUSE_NOT_DURABLE] = {.mistake = "not durable",
                           "Its messages are persistent, but their queue is not: declare it as durable."},
    [CAUSE_SHARED_CHANNEL] = {.mistake = "shared channel",
                              "Its threads share a channel, so their frames and confirms get mixed. "
                              "Give each thread its own connection and channel."},
    [CAUSE_UNPUBLISHED] = {.remedy = "The broker received no message for it. " ACCEPT_AFTER_CONFIRM},
    [CAUSE_UNCONFIRMED] = {.remedy = "Its message was never confirmed. " ACCEPT_AFTER_CONFIRM},
    [CAUSE_NEVER_ROUTED] = {.mistake = "unroutable",
                            "Its message was unroutable, because no queue was bound to its address. " HANDLE_RETURNS},
    [CAUSE_ROUTE_DELETED] = {.mistake = "unroutable",
                             "Its queue or binding had been deleted, so its message was unroutable. " HANDLE_RETURNS},
    [CAUSE_QUEUE_DELETED] = {.mistake = "queue deleted", "Its message was in a queue when that queue was deleted."},
    [CAUSE_AUTO_ACK] = {.mistake = NOT_DELIVERED_AGAIN,
                        "Turn automatic acknowledgements off, and acknowledge each message after its work.",
                        .setting = SETTING_MANUAL_ACK},
    [CAUSE_EARLY_ACK] = {.mistake = NOT_DELIVERED_AGAIN,
                         "Acknowledge a message only when its work is done: not before it, and "
                         "not after an error."},
    [CAUSE_ACK_BEFORE_OUTPUT] = {.mistake = NOT_DELIVERED_AGAIN,
                                 "It published the result, and acknowledged its input before that result was safe. "
                                 "Acknowledge only after the confirm of the result, and not if it was returned."},
    [CAUSE_SKIPS_REDELIVERY] =
        {.mistake = "skips a redelivery",
         "It skipped a redelivery whose work was never done. If it marks ids as seen, store the mark together with the "
         "effect of the work, and not before it. The flag 'redelivered' does not mean that the work is done.",
         "redelivery was acknowledged, but its work was never done",
         "redeliveries were acknowledged, but their work was never done"},
    [CAUSE_DROPS_CONFIRMS] = {.mistake = "drops confirms",
                              "It published with confirms before the fault, and only its new channel lacks them. Turn "
                              "them on for each new channel, and not only at the start.",
                              .setting = SETTING_CONFIRMS},
    [CAUSE_DROPS_MANUAL_ACK] = {.mistake = "drops manual acknowledgements",
                                "It acknowledged by itself before the fault, and only its new subscription has "
                                "automatic acknowledgements. Turn them off for each subscription.",
                                .setting = SETTING_MANUAL_ACK},
    [CAUSE_DROPS_PERSISTENCE] = {.mistake = "drops persistence",
                                 "Its messages were persistent before the fault, and only those on its new channel are "
                                 "not. Publish with delivery-mode 2 after a reconnection, too.",
                                 .setting = SETTING_PERSISTENT},
    [CAUSE_DROPS_PREFETCH] = {.mistake = "drops prefetch",
                              "It had a prefetch count before the fault, and only its new channel "
                              "lacks one. Send basic.qos on each new channel, before it subscribes."},
    [CAUSE_NO_ANSWER_AWAITED] = {.mistake = AWAITS_NO_ANSWER,
                                 "A call that returns has only filled a buffer. Publish in a mode that the broker "
                                 "acknowledges, wait for that answer, and send the message again after an error.",
                                 UNANSWERED_ONE,
                                 UNANSWERED_MANY},
    [CAUSE_ERROR_IGNORED] = {.mistake = AWAITS_NO_ANSWER,
                             "Send each message again until the broker acknowledges it.",
                             UNANSWERED_ONE,
                             UNANSWERED_MANY},
    [CAUSE_KEPT_IN_MEMORY] = {.mistake = AWAITS_NO_ANSWER,
                              "The message was only in its memory when it ended. " OUTBOX
                              " Flush the client before an exit.",
                              UNANSWERED_ONE,
                              UNANSWERED_MANY},
    [CAUSE_SUBSCRIBER_AWAY] =
        {.mistake = "not durable",
         "The broker kept no job for the worker during its absence. A worker needs a subscription "
         "that outlasts it, under the same name at each start.",
         AWAY_ONE,
         AWAY_MANY},
    [CAUSE_AWAY_OR_FORGOTTEN] =
        {.mistake = "not durable",
         "The broker had no subscription for it after a node failure. If the failure 'deployment' passes, the broker "
         "forgot the subscription: check its persistence settings.",
         AWAY_ONE,
         AWAY_MANY},
    [CAUSE_AWAY_OR_UNANSWERED] = {.mistake = AWAITS_NO_ANSWER,
                                  "The run does not show which role lost it. Publish in a mode that the broker "
                                  "acknowledges, and test again.",
                                  "message got no response from the broker, and was lost when its worker was gone",
                                  "messages got no response from the broker, and were lost when their worker was gone"},
    [CAUSE_IDS_BEGIN_AGAIN] = {.mistake = "ids begin again",
                               "Only the sender was restarted, and the broker answered it. Its new messages must not "
                               "count as duplicates: make their ids unique across starts.",
                               "message was sent after a restart of its sender, and was never done",
                               "messages were sent after a restart of their sender, and were never done"},
    [CAUSE_ANY_ROLE] = {.remedy = "The run does not show which role lost it.",
                        "job went missing",
                        "jobs went missing",
                        .may_return = true},
    [CAUSE_SKIPPED] = {.mistake = "skipped",
                       "The broker answered the sender, which the fault only delayed. Unless that response was an "
                       "error, its reader passed over the job. Reading on from the last id skips a row that commits "
                       "late: select unfinished jobs by their state instead.",
                       "job was skipped, and later ones were done",
                       "jobs were skipped, and later ones were done"},
    [CAUSE_ON_ITS_WAY] = {.mistake = NOT_DELIVERED_AGAIN,
                          "The broker had answered the sender." REDELIVERY_TIMER,
                          TAKEN_ONE,
                          TAKEN_MANY,
                          .may_return = true},
    [CAUSE_TAKEN] =
        {.mistake = NOT_DELIVERED_AGAIN,
         "The broker had answered the sender, and it kept the next job for the worker. So the worker took "
         "this job, and did not finish it. If your code acknowledges only after the work, the fault is in its "
         "library." REDELIVERY_TIMER,
         TAKEN_ONE,
         TAKEN_MANY,
         .may_return = true},
    [CAUSE_IGNORES_SIGTERM] = {.mistake = "ignores SIGTERM",
                               "The worker kept taking jobs after SIGTERM, until SIGKILL ended it during a job. Let it "
                               "finish its job and exit. If a shell starts it, use 'exec', so that it gets the signal.",
                               KILLED_ONE,
                               KILLED_MANY,
                               .may_return = true},
    [CAUSE_KILLED_AT_WORK] =
        {.mistake = NOT_DELIVERED_AGAIN,
         "The broker had answered the sender, so the process that ended had the job. A job must survive "
         "a restart until it is finished, or safely passed on." REDELIVERY_TIMER,
         KILLED_ONE,
         KILLED_MANY,
         .may_return = true},
    [CAUSE_UNREPORTED] = {.remedy = "The worker may have been killed after doing the job but before logging it. Write "
                                    "'done' for each job that the worker skips as known, and test again.",
                          "job has no line 'once' after a restart",
                          "jobs have no line 'once' after a restart"},
    [CAUSE_EARLY_COMMIT] = {.mistake = NOT_DELIVERED_AGAIN,
                            "The worker resumed after this record, so it commits too early. Store an offset only after "
                            "processing its record.",
                            KILLED_ONE,
                            KILLED_MANY},
    [CAUSE_NOT_STORED] = {.mistake = "not stored",
                          "Ask the broker to keep them: replicated and durable storage, persistent messages, and an "
                          "acknowledgement by all replicas. Check that the response is not an error.",
                          "message got a response from the broker, and was lost in a node failure",
                          "messages got a response from the broker, and were lost in a node failure"},
    [CAUSE_BROKER] = {.remedy = PERMIT_LOSS,
                      "message got a response from the broker, and was lost in a node failure",
                      "messages got a response from the broker, and were lost in a node failure"},
    [CAUSE_EITHER] =
        {.remedy =
             "Write 'want' only after the broker's response, which shows that the message has arrived. " PERMIT_LOSS,
         "message was lost in a node failure",
         "messages were lost in a node failure"},
    [CAUSE_DISCONNECTED] = {.remedy = "The broker closed a connection at that time, although no fault was active. Look "
                                      "in its log for the reason, such as a missed keepalive.",
                            "job was lost",
                            "jobs were lost"},
    [CAUSE_DROPPED] =
        {.remedy = "No fault was active, so the program or the broker drops such messages. Write 'refused ID' for work "
                   "that the program declines.",
         "requested job was never done",
         "requested jobs were never done"},
};

/* Each row was read in the source of this version, and tests/real/programs/clients/findings runs it. */
static const struct {
    const char *product, *library;
    const char *settings[SETTINGS];
} clients[] = {
    {"Pika Python Client Library",
     "pika 1.5",
     {NULL, "channel.confirm_delivery()", "pika.BasicProperties(delivery_mode=2)", "auto_ack=False"}},
    {"py-amqp", "kombu 5.7", {NULL, "transport_options={'confirm_publish': True}", "delivery_mode=2", "no_ack=False"}},
    {"aiormq",
     "aio-pika 10.2",
     {NULL, "publisher_confirms=True", "delivery_mode=aio_pika.DeliveryMode.PERSISTENT", "no_ack=False"}},
    {"amqplib", "amqplib 2.4", {NULL, "connection.createConfirmChannel()", "{persistent: true}", "{noAck: false}"}},
    {"AMQP 0.9.1 Client",
     "amqp091-go 1.17",
     {NULL, "channel.Confirm(false)", "DeliveryMode: amqp.Persistent", "autoAck = false"}},
    {"Bunny", "Bunny 2.19", {NULL, "channel.confirm_select", "persistent: true", "manual_ack: true"}},
};

char *client_advice(const char *product, enum client_setting setting)
{
    for (size_t i = 0; i < G_N_ELEMENTS(clients) && setting != SETTING_NONE; i++)
        if (g_strcmp0(product, clients[i].product) == 0)
            return g_strdup_printf("In %s, that is %s.", clients[i].library, clients[i].settings[setting]);
    return NULL;
}
