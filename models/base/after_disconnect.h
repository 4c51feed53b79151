/* Settings of a simulated consumer: the work that it still finishes after it has lost its connection, and its reaction
 * when the broker cancels its subscription. */
#ifndef CRASHQ_AFTER_DISCONNECT_H
#define CRASHQ_AFTER_DISCONNECT_H

enum after_disconnect {
    AFTER_DISCONNECT_INTERRUPT, /* none: the running task ends without effect */
    AFTER_DISCONNECT_ABANDON,   /* the running task */
    AFTER_DISCONNECT_CONTINUE,  /* the running task and all prefetched messages */
    AFTER_DISCONNECT_GIVE_UP,   /* the running task, and it never subscribes again */
};

enum after_cancel {
    AFTER_CANCEL_RESUBSCRIBE, /* on the same connection */
    AFTER_CANCEL_RECONNECT,
    AFTER_CANCEL_IGNORE, /* it subscribes again only if its connection breaks */
};

#endif
