/* The stage: a running simulator, and the conversion of the guest's deeds into its inputs (sim/world/guest_input.h).
 * An input gets the time of the last stage_advance(), and takes effect in the next one.
 *
 * The cluster has one table of exchanges and bindings. A message is routed when its client publishes it, so that the
 * measures know its queues even if it never reaches a node. The stage has no oracle; the repetition of the run has. */
#ifndef CRASHQ_SERVE_STAGE_H
#define CRASHQ_SERVE_STAGE_H

#include <glib.h>

#include "commands/programs/amqp/door.h"
#include "commands/programs/serve/message_ids.h"
#include "commands/programs/serve/watcher.h"
#include "sim/run/paced.h"

struct stage {
    struct scenario *scenario; /* borrowed; see analysis/result/served.h */
    struct world_shape *shape;
    struct simulator *sim; /* the owner makes it from `shape`, and stage_free() frees it */
    enum simulator_status status;
    int64_t now_ns, input_ns;
    struct supervisor *supervisor; /* of the program; NULL: the clock is real */
    const struct watcher *watcher; /* or NULL */
    uint64_t messages;
    struct topology *topology;
    struct message_ids *ids;
    uint64_t changes;        /* of the topology */
    uint64_t *routed_at;     /* by actor: `changes` when the producer's last message was routed */
    const GPtrArray *bodies; /* borrowed; see bodies_load(). NULL: none */
    struct guest_input input;
};

struct stage *stage_new(struct scenario *scenario);
void stage_free(struct stage *stage);

void stage_advance(struct stage *stage, int64_t now_ns);
/* Gives a line to the user, or to the watcher. */
void stage_say(const struct stage *stage, int64_t time_ns, const char *text, bool of_fault);

/* An input without a frame. For GUEST_OPEN, `value` is the node. */
void stage_input(struct stage *stage, enum guest_input_kind kind, uint32_t wire, uint32_t value);
/* GUEST_OPEN with its SIGN_LOGIN. */
void stage_log_in(struct stage *stage, uint32_t wire, uint32_t node, uint32_t process, uint32_t heartbeat_s);
void stage_log_in_management(struct stage *stage, uint32_t wire, uint32_t node);
/* `number` is its process or work, and `frame` has its other members. */
void stage_sign(struct stage *stage, enum guest_sign sign, uint32_t wire, uint64_t number, struct frame frame);

/* Whether this is a new message of a simulated producer, and bindings have changed since its last one. The caller must
 * then give its queues to served_add_route(), before the simulator continues. */
bool stage_reroutes(struct stage *stage, const struct history_event *event);

/* The hooks of the gateway. */
void stage_send(struct stage *stage, uint32_t wire, const struct frame *frame);
void stage_publish(struct stage *stage, uint32_t wire, struct frame *frame, const struct publication *publication);
uint32_t stage_route(const struct stage *stage, const struct address *address, uint16_t *ret_queues);
void stage_queue_defaults(const struct stage *stage, struct queue_wish *wish); /* those of the profile, and the node */
bool stage_queue_new(struct stage *stage, const struct queue_wish *wish, uint16_t *ret_queue);
bool stage_declare(struct stage *stage, const struct declaration *declaration);

#endif
