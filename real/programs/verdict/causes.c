/* Holds the texts that `crashq test` and `crashq serve` print for each mistake (cause) of the program under test, such
 * as a missing reconnect. They include the advice (remedy) and the settings of client libraries. */
#include "real/programs/verdict/causes.h"

#include <glib.h>

#define RECONNECT "reconnect"
#define NOT_DELIVERED_AGAIN "not delivered again"
#define AWAITS_NO_ANSWER "awaits no answer"
#define SUPERVISED " If a supervisor restarts your program, put that loop into the command."
#define REDELIVERY_TIMER                                                                                               \
    "If the redelivery timer of the broker is longer than this wait, use --set program.patience=TIME."
#define OTHER_NAME "its session or consumer has another name after each start"
#define NO_REDELIVERY "it never claims its pending messages, or a delivery limit forbids a second delivery"
#define OUTBOX                                                                                                         \
    "Accept work only after the answer of the broker. Or keep it on disk until that answer has come, and send the "    \
    "rest after each start."
#define RESUME_PLACE "after its last acknowledged message, and not at the newest one"
#define STOPPED_ONE "process has stopped working"
#define STOPPED_MANY "processes have stopped working"
#define KILLED_ONE "message was not done after the program was ended and started again"
#define KILLED_MANY "messages were not done after the program was ended and started again"
#define PERMIT_LOSS "If the broker may lose them, use --set \"program.may-lose='*'\"."
#define UNANSWERED_ONE "message was reported as sent without an answer of the broker, and the program lost it"
#define UNANSWERED_MANY "messages were reported as sent without an answer of the broker, and the program lost them"

const struct cause_row cause_rows[CAUSES] = {
    [CAUSE_UNCAUGHT] = {.remedy = "Catch this error, and repeat the step when the connection is back. Connect again "
                                  "unless the client library does." SUPERVISED},
    [CAUSE_DIES_OF_OUTAGE] = {.remedy =
                                  "It outlives the loss of its connection, but gives up during the outage. Remove "
                                  "the limit on its attempts or on their time." SUPERVISED},
    [CAUSE_QUITS] = {.mistake = RECONNECT,
                     "It takes the loss of its connection for the end of its work. Connect again in a "
                     "loop, without a limit on the attempts."},
    [CAUSE_NEVER_DIALS] = {.mistake = RECONNECT,
                           "It does not connect again after it has lost its connection. Do so in a loop, "
                           "and then subscribe and send again."},
    [CAUSE_SECOND_LOSS] = {.mistake = RECONNECT,
                           "It reconnected after an earlier loss, but not after this one. Watch each new connection "
                           "for errors, also while it is set up, and reset the count of attempts after a success."},
    [CAUSE_GIVES_UP] = {.mistake = RECONNECT,
                        "It does not return after an outage of this length. Remove the limit on its "
                        "attempts or on their time, and go on after an attempt that fails."},
    [CAUSE_ONE_NODE] = {.mistake = "one node",
                        "It dials only a node that is down. Give it the addresses of all nodes."},
    [CAUSE_DEAF] = {.mistake = "no heartbeats",
                    "It still waits on a connection that the broker has forgotten. Turn on "
                    "heartbeats, pings or a timeout for reading, and connect again when they fail."},
    [CAUSE_NOT_SUBSCRIBED] = {.mistake = "resubscribe",
                              "It connects again, but does not subscribe again. Declare and subscribe "
                              "on each new connection, and not only at the start."},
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
    [CAUSE_STOPS_WORKING] =
        {.remedy = "It keeps its connection, but does no more work. Go on after an error or a timeout in the "
                   "loop that fetches messages, and subscribe again if the broker has ended the subscription.",
         "consumer has stopped working",
         "consumers have stopped working"},
    [CAUSE_BACK_BUT_IDLE] =
        {.mistake = "resubscribe",
         "It connects again, but does no more work. Most likely it does not subscribe again: declare and subscribe on "
         "each new connection. Otherwise it waits at a node that no longer leads, or its loop has ended."},
    [CAUSE_KEEPS_FAILING] =
        {.mistake = "keeps failing",
         "It has a connection, but still reports an error. Most likely it repeats a step that needs something from "
         "before the fault: declare, subscribe or connect again after this error.",
         STOPPED_ONE,
         STOPPED_MANY},
    [CAUSE_OLD_LEADER] =
        {.mistake = "keeps failing",
         "It has a connection, but still reports an error. Most likely that node no longer leads: ask for the leader "
         "again after each error, and not only at the start. Otherwise, declare and subscribe again after this error.",
         STOPPED_ONE,
         STOPPED_MANY},
    [CAUSE_TAKES_FOR_POISON] =
        {.remedy = "A redelivery only means that an earlier attempt did not finish. Process it again, and "
                   "leave real poison to a delivery limit with a dead-letter exchange.",
         "unfinished message was delivered again, rejected without requeue, and is gone",
         "unfinished messages were delivered again, rejected without requeue, and are gone"},
    [CAUSE_LETTER_UNROUTED] = {.remedy = "Its dead-letter exchange leads to no queue. Declare both, and bind the queue "
                                         "with the routing key of the dead letters."},
    [CAUSE_WAITS_ON_OLD] = {.remedy =
                                "It connects again, but its publisher stays with the old connection. Fail each wait "
                                "for an answer when its connection ends, and publish on the new one."},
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
    [CAUSE_ERROR_IGNORED] = {.remedy =
                                 "It usually waits for the answer, but goes on after an error or a timeout. Send the "
                                 "message again until the broker acknowledges it.",
                             UNANSWERED_ONE,
                             UNANSWERED_MANY},
    [CAUSE_KEPT_IN_MEMORY] = {.mistake = AWAITS_NO_ANSWER,
                              "The message was only in its memory when it ended. " OUTBOX
                              " Flush the client before an exit.",
                              UNANSWERED_ONE,
                              UNANSWERED_MANY},
    [CAUSE_SUBSCRIBER_AWAY] = {.mistake = "not durable",
                               "Most likely its subscription does not outlast its connection: use a queue, a stream "
                               "with a named consumer or a persistent session. If it has one, check that it does not "
                               "expire during an absence, that its name is the same at each start, that the broker "
                               "stores it, and that it goes on " RESUME_PLACE ".",
                               "message arrived before its consumer was back at work, and was never done",
                               "messages arrived before their consumer was back at work, and were never done"},
    [CAUSE_IDS_BEGIN_AGAIN] = {.mistake = "ids begin again",
                               "The broker answered, and the worker was connected. Most likely the ids or sequence "
                               "numbers of the sender begin again at each start, so new messages count as duplicates: "
                               "make them unique across starts. Otherwise the worker must go on " RESUME_PLACE ".",
                               "message was sent after a restart of the program, and was never done",
                               "messages were sent after a restart of the program, and were never done"},
    [CAUSE_RESUMES_LATE] = {.mistake = "not durable",
                            "The broker answered, and the worker was connected. Most likely its subscription ended "
                            "with the fault, and it subscribes again later. Use one that outlasts any absence, and go "
                            "on " RESUME_PLACE ".",
                            "message was sent after the fault was over, and was never done",
                            "messages were sent after the fault was over, and were never done"},
    [CAUSE_ON_ITS_WAY] = {.mistake = NOT_DELIVERED_AGAIN,
                          "Possible causes: the broker takes a delivery for done, as with automatic acknowledgements "
                          "or a session that ends with its connection; " NO_REDELIVERY ". " REDELIVERY_TIMER,
                          "message was lost on its way to the consumer, when its connection had failed",
                          "messages were lost on their way to the consumer, when its connection had failed"},
    [CAUSE_KILLED_AT_WORK] =
        {.mistake = NOT_DELIVERED_AGAIN,
         "Possible causes: it acknowledges, commits or removes a message before the work; " OTHER_NAME
         "; " NO_REDELIVERY ". " REDELIVERY_TIMER,
         KILLED_ONE,
         KILLED_MANY},
    [CAUSE_ANSWERED_EARLY] =
        {.mistake = NOT_DELIVERED_AGAIN,
         "The worker sent bytes between the delivery and its end, so most likely it acknowledges or commits before the "
         "work: do so after it, and not automatically. Other causes: " OTHER_NAME "; " NO_REDELIVERY
         ". " REDELIVERY_TIMER,
         KILLED_ONE,
         KILLED_MANY},
    [CAUSE_NOT_REDELIVERED] = {.mistake = NOT_DELIVERED_AGAIN,
                               "The worker sent nothing between the delivery and its end, not even an acknowledgement. "
                               "Possible causes: " NO_REDELIVERY "; " OTHER_NAME
                               "; the delivery itself removes the message, as a pop or a mode without acknowledgements "
                               "does. " REDELIVERY_TIMER,
                               KILLED_ONE,
                               KILLED_MANY},
    [CAUSE_NOT_STORED] = {.mistake = "not stored",
                          "Ask the broker to keep them: replicated and durable storage, persistent messages, and an "
                          "acknowledgement by all replicas. Check that the answer is no error.",
                          "message had an answer of the broker, and was lost in the failure of a node",
                          "messages had an answer of the broker, and were lost in the failure of a node"},
    [CAUSE_BROKER] =
        {.remedy = "Either the program has not asked the broker to keep them, with a persistent session, durable "
                   "storage and a wait for replicas, or the broker cannot. " PERMIT_LOSS,
         "message had an answer of the broker, and was lost in the failure of a node",
         "messages had an answer of the broker, and were lost in the failure of a node"},
    [CAUSE_EITHER] =
        {.remedy =
             "Write 'want' only after the answer of the broker, which shows that the message has arrived. " PERMIT_LOSS,
         "message was lost in the failure of a node",
         "messages were lost in the failure of a node"},
    [CAUSE_DROPPED] =
        {.remedy = "No fault was active, so the program drops such messages itself. Write 'refused ID' for work "
                   "that it declines.",
         "piece of wanted work was never done",
         "pieces of wanted work were never done"},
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
