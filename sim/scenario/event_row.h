/* Defines a row of the table of event kinds (sim/world/event.h): the name of an event, its text in a trace, and whether
 * it can trigger a fault. The scenario loader and `crashq list events` read these rows. */
#ifndef CRASHQ_SCENARIO_EVENT_ROW_H
#define CRASHQ_SCENARIO_EVENT_ROW_H

#include <stdint.h>

enum event_subject { ABOUT_ACTOR, ABOUT_QUEUE, ABOUT_MESSAGE };

struct event_row {
    const char *name;
    uint8_t about;    /* enum event_subject */
    uint8_t triggers; /* enum fault_targets: a fault can wait until this happens to one of them; 0: it cannot */
    /* %m message, %q queue, %p peer, %v term, %n nodes, %b property, %f fault that caused it. The others can be empty:
     * %a "again", %e the exchange and the routing key, %i the queue of a message that enters several queues, %k "in
     * memory only", %o a message, %c the peer of a faulty link, %d what remains of the data of a crashed node, %l how
     * many messages are lost, and which nodes had them, %u that no queue takes the message, %w what becomes of the
     * connection */
    const char *text;
    const char *line; /* for `crashq list events` */
};

#endif
