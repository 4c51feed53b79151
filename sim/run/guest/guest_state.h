/* Declares the state and helpers with which the simulator carries the traffic of the real client program of
 * `crashq serve` (the guest). A wire is one simulated connection of this program. Private to wires*.c. */
#ifndef CRASHQ_RUN_GUEST_STATE_H
#define CRASHQ_RUN_GUEST_STATE_H

#include "models/base/list.h"
#include "models/base/omap.h"
#include "sim/run/guest/guest_connections.h"
#include "sim/run/real_time.h"

enum { TO_CLIENT, TO_NODE }; /* as the ends of other connections */

enum packet_kind { PACKET_FRAME, PACKET_OPEN, PACKET_END, PACKET_TOUCH, PACKET_INPUT };

struct wire_packet {
    uint32_t next;
    uint32_t kind;  /* enum packet_kind */
    uint32_t input; /* a publish, or INPUT: where it stands in the inputs */
    uint32_t loss;  /* END, to the client: enum wire_loss */
    struct frame frame;
};
#define PACKET_UNITS (sizeof(struct wire_packet) / UNIT_BYTES)

struct wire_way {
    struct list packets;
    uint32_t count;
    uint32_t arrived; /* so many of them have crossed the network, and wait at a cut or for a slow client */
    uint8_t retries;  /* 0: no retransmission is pending */
};

enum node_end { NODE_END_GONE, NODE_END_AWAITED, NODE_END_OPEN };

/* It is free when the client has ended it, and the node's end is gone. */
struct wire {
    uint32_t generation;
    uint16_t node;
    uint8_t node_end;   /* enum node_end */
    bool client;        /* from GUEST_OPEN to GUEST_END */
    bool ending;        /* the news of its end is on the way to the client */
    bool lost;          /* ... has arrived */
    uint8_t seen_by;    /* enum scenario_seen_by: of a reset that has hit it */
    uint8_t role, copy; /* of its process, as in a selector: the bytes of the value of GUEST_OPEN */
    bool held, blocked;
    bool replaced;     /* it has failed, and the guest has opened another one for it */
    uint32_t used_at;  /* where its opening or its last frame stands in the inputs */
    int64_t gone_ns;   /* of the node's end */
    int64_t reset_ns;  /* see `seen_by` */
    int64_t silent_ns; /* see GUEST_SILENCE; 0: it is not silent */
    int64_t block_ns;  /* the time of the last change of `block` */
    uint32_t block;    /* enum guest_block */
    uint32_t queue;    /* 1 + the first queue of its last publish; 0: none */
    struct wire_way way[2];
    struct list serving; /* packets that wait for the node's process */
    uint32_t serving_count;
    /* guest_observations.c; by channel and number */
    struct omap publishes;  /* without an answer -> 1 + where it stands in the inputs */
    struct omap deliveries; /* without an acknowledgement -> packet */
    struct omap consumers;  /* -> packet with its CONSUME, or with the channel's last GET */
};

struct wires {
    struct arena arena;
    struct wire_listener listener;
    struct guest_step step;
    struct guest_input next;     /* valid if next_bytes > 0 */
    struct guest_input recalled; /* see wires_recall() */
    uint32_t next_at, next_bytes;
    int64_t input_ns;            /* of the last input */
    int64_t cut_ns;              /* valid with cut_queue: the time at which that connection stopped working */
    uint32_t cut_queue;          /* `queue` of a publisher that has lost its connection and has no new one; 0: none */
    node_set recovered;          /* bit per node */
    uint32_t wire_count;         /* no wire from this number on was ever opened */
    uint32_t unreplaced;         /* wires that the guest has lost and closed, without opening new ones */
    uint32_t ending;             /* 1 + the fault that waits for GUEST_DOWN; 0: none */
    bool kept_down;              /* a `kill` or `stop` of the guest is active */
    struct list news[NODES_MAX]; /* inputs that a node has not taken yet */
    struct wire wire[GUEST_WIRES];
};

/* guest_connections.c */
uint32_t wire_packet_new(struct wires *wires, const struct wire_packet *content);
struct wire_packet wire_packet_take(struct wires *wires, uint32_t at); /* frees it */
void wire_send(struct simulator *sim, struct wire *wire, unsigned way, const struct wire_packet *content);
void wire_flow(struct simulator *sim, struct wire *wire, unsigned way); /* passes on the packets that have arrived */
void wire_task(struct simulator *sim, const struct wire *wire, enum wire_task task);
void wire_release(struct wires *wires, struct wire *wire); /* if it is free */
/* Begins a step of a node, and performs it. */
struct part_input *wires_step_begin(struct wires *wires, uint32_t node, enum part_input_kind kind);
void wires_step(struct simulator *sim, uint32_t actor);

/* guest_inputs.c */
const struct guest_input *wires_recall(struct simulator *sim, uint32_t at); /* valid until the next call */
void wires_step_routed(struct simulator *sim, const struct guest_input *input);
struct due wires_news_token(const struct simulator *sim, uint32_t node);
void wires_send_news(struct simulator *sim, uint32_t node);

/* guest_faults.c */
void wire_notify(struct simulator *sim, const struct wire *wire, enum event_kind kind, uint16_t queue);
void wire_notify_opened(struct simulator *sim, const struct wire *wire);
void guest_down(struct simulator *sim, bool killed); /* GUEST_DOWN */

/* guest_observations.c: the observations of the guest */
void guest_opened(struct simulator *sim, const struct wire *wire);
void guest_blocked(struct simulator *sim, struct wire *wire, uint32_t block);
void guest_published(struct simulator *sim, struct wire *wire, const struct guest_input *input, uint32_t at);
void guest_sent(struct simulator *sim, struct wire *wire, const struct frame *frame);
void guest_received(struct simulator *sim, struct wire *wire, const struct frame *frame);
void guest_left(struct simulator *sim, struct wire *wire, bool forced);
void guest_deleted(struct simulator *sim, uint16_t queue);

#endif
