/* The functions of the core, file by file, and the step that they work on. Private to this folder.
 *
 * A step handles its input, then continues the work that earlier steps left (broker_step.c). It stops when it has moved
 * `step_work` messages or when its outputs run out, and requests INPUT_CONTINUE if work remains. Functions with
 * "backlog" in their comment do such work. */
#ifndef CRASHQ_BROKER_CORE_H
#define CRASHQ_BROKER_CORE_H

#include "models/base/bits.h"
#include "models/broker/broker_block.h"

#define STEP_TOUCHED_MAX OUTPUTS_MAX

struct step {
    struct node *node;
    const struct broker_input *in;
    struct outputs out;
    uint32_t work;  /* number of messages that this step may still move */
    uint32_t picks; /* number of choices that it may still make */
    bool compacts;  /* records are left that the log must write again */
    uint32_t touched_count;
    uint16_t touched[STEP_TOUCHED_MAX]; /* queues whose length changed */
};

/* The most outputs at the end of a step, in addition to one for each touched queue: close, fsync, arm, trim, continue.
 * In a cluster also the timers of elections, shipping and connecting, and an fsync that cannot wait. */
#define STEP_TAIL_OUTPUTS 6
#define STEP_TAIL_CLUSTER_OUTPUTS 6

/* output.c */
struct broker_output *step_output(struct step *step, enum output_kind kind);
void step_send(struct step *step, uint16_t slot, const struct frame *frame);
struct observation *step_observe(struct step *step, enum observation_kind kind, const struct entry *entry);
void step_touch(struct step *step, uint16_t queue); /* its length will be reported at the end of the step */
/* Reserves the work for one message, with up to `outputs` outputs. False: the next step must do it. */
bool step_afford(struct step *step, uint32_t outputs);

/* recover.c */
void recv_boot(struct step *step);
void recover_continue(struct step *step);

/* publish.c, consume.c */
void recv_publish(struct step *step, uint16_t slot, const struct frame *frame);
void publish_backlog(struct step *step); /* backlog: messages for several queues */
/* A message enters a queue that this node leads. It takes over the reference to the content. `sender`: 1 + the node
 * that forwarded it, or 0. ret_waits: the conditions of its confirm. */
void publish_enter(struct step *step, struct content_ref content, uint16_t queue, uint8_t sender,
                   struct batch *ret_waits);
void recv_consume(struct step *step, uint16_t slot, const struct frame *frame);
void recv_ack(struct step *step, uint16_t slot, const struct frame *frame);
bool ack_settle(struct step *step, struct channel_ref channel, const struct frame *frame); /* false: unknown tag */

/* connection.c */
void connection_opened(struct step *step, uint16_t slot);
void connection_lost(struct step *step, uint16_t slot);
void connection_blocked(struct step *step, uint16_t slot);
void connection_writable(struct step *step, uint16_t slot);
void connection_close(struct step *step, uint16_t slot);
/* Sends NOT_LEADER and closes the connection. `tag`: of the refused publish; 0: it was a CONSUME, or wants no
 * confirm. */
void connection_refuse(struct step *step, uint16_t slot, uint16_t queue, uint64_t tag);
/* Sends a frame now, or in its order as soon as the send window has room. */
void connection_send(struct step *step, uint16_t slot, const struct frame *frame);
void connection_flush(struct step *step);   /* backlog: unsent frames */
void connection_discard(struct step *step); /* backlog: memory of lost connections */
bool connections_flush(const struct node *node);

/* channel.c */
/* Finds a channel of an open connection, or begins it. False: there are too many. */
bool channel_find(struct node *node, uint16_t slot, uint16_t number, struct channel_ref *ret_channel);
/* Adds a consumer, without its settings. False: the number is in use on the connection, or there are too many. */
bool channel_consume(struct node *node, struct channel_ref ref, uint16_t number, struct consumer_ref *ret_consumer);
/* Whether a message with this delivery tag can be settled now. */
bool channel_holds(const struct node *node, struct channel_ref ref, uint64_t tag);
void channel_release(struct node *node, struct channel_ref ref); /* ends one of its `uses` */
void channel_settled(struct node *node, struct channel_ref ref); /* it left the list of settling channels */
void channel_close(struct node *node, uint16_t slot, struct channel_ref ref);
void channels_close(struct node *node, uint16_t slot);
void channels_refresh(struct node *node, uint16_t slot); /* whether its consumers can take messages */

/* content.c */
struct content_ref content_new(struct node *node, const struct message *message); /* with one reference */
struct content_ref content_share(struct node *node, struct content_ref ref);      /* adds a reference */
void content_release(struct node *node, struct content_ref ref);
struct message content_message(const struct node *node, struct content_ref ref);
/* The same for frames, records and reports about a message in a queue, which name this queue as its route. */
struct message entry_copy(const struct node *node, const struct entry *entry);

/* queue.c */
/* Creates an entry that is in no list yet. It takes over a reference to the content. */
struct entry_ref queue_enter(struct node *node, uint16_t queue, struct content_ref content, uint64_t place);
void queue_append(struct step *step, struct entry_ref ref); /* a message that was never delivered; it has the last place
                                                               */
/* To its place. `awaited`: see struct entry. Returns its observation; NULL: another node leads the queue. */
struct observation *queue_return(struct step *step, struct entry_ref ref, uint32_t awaited);
void queue_restore(struct step *step, struct entry_ref ref); /* the same, if it was only in the replica's map */
/* A consumer has had this message since before this node led the queue. False: it is not in the map of returned
 * messages. */
bool queue_claim(struct step *step, struct entry_ref ref);
/* Whether the next delivery of a returned message waits until the failure of the last one is safe. */
bool entry_awaits(const struct node *node, const struct entry *entry);
struct entry_ref queue_next(struct step *step, uint16_t queue);          /* takes the first ready message */
const struct entry *queue_head(const struct node *node, uint16_t queue); /* the message that queue_next() takes */
/* Removes a delivered message (SETTLED, DROPPED, EXHAUSTED), with a record if it has one. */
void queue_end(struct step *step, struct entry_ref ref, enum observation_kind why);
void queue_gather(struct node *node, uint16_t queue);          /* moves one ready message to the replica's map alone */
void queue_review_delivery(struct node *node, uint32_t queue); /* whether it can deliver (WORK_DELIVER) */
void entry_free(struct node *node, struct entry_ref ref);      /* it must be in no list or map */

/* dispatch.c */
void dispatch_join(struct node *node, struct consumer_ref ref, uint64_t hint); /* a new consumer; `hint` of CONSUME */
void dispatch_refresh(struct node *node, struct consumer_ref ref);             /* whether it can take a message now */
void dispatch_leave(struct node *node, struct consumer_ref ref);
void dispatch_backlog(struct step *step); /* backlog: deliveries */

/* failures.c */
void failures_set(struct node *node, struct entry *entry, uint32_t failures);
/* A delivery has failed: the message returns, or leaves the queue. */
void failures_return(struct step *step, struct entry_ref ref);
/* A replica learns how often the delivery of its message has failed. `index`: the operation that tells it; 0: none. */
void failures_follow(struct step *step, uint16_t queue, uint64_t place, uint32_t failures, uint64_t index);
/* The last of the consecutive places from `first` to `most` at which messages without a failure exist, behind `first`.
 * */
uint64_t failures_run_end(const struct node *node, uint16_t queue, uint64_t first, uint64_t most);

/* settle.c */
void settle_one(struct step *step, struct channel_ref ref, uint64_t tag, uint8_t flags);
void settle_up_to(struct step *step, struct channel_ref ref, uint64_t tag, uint8_t flags);
void settle_add(struct node *node, struct channel_ref ref); /* its jobs or the return of its messages must go on */
void settle_backlog(struct step *step);                     /* backlog: multiple acknowledgements, lost connections */

/* confirm.c */
/* Confirms publish `tag` when `waits` is fulfilled: its members record, queue and index. */
void confirm_owe(struct step *step, struct channel_ref ref, uint64_t tag, const struct batch *waits);
void confirm_reject(struct step *step, struct channel_ref ref, uint64_t tag);
/* Tells the primary of a queue that all operations up to `index` are safe, once the log is safe up to `position`. */
void confirm_acknowledge(struct step *step, uint16_t queue, uint64_t index, uint64_t position);
void confirm_forget(struct node *node); /* a connection with unconfirmed publishes is gone */
bool confirm_is_due(struct node *node);
void confirm_backlog(struct step *step);                                  /* backlog: confirms and acknowledgements */
bool batch_is_due(const struct node *node, struct batch_ref ref);         /* .at = 0: false */
bool batch_is_needed(const struct node *node, const struct batch *batch); /* its receiver is still there */

/* log.c */
/* `index`: the number of the operation; 0: the queue is not replicated, or the record repeats an earlier one. */
void log_append_message(struct step *step, struct entry_ref ref, uint64_t index);
void log_append_settle(struct step *step, struct entry_ref ref, uint64_t index);
void log_append_failure(struct step *step, const struct entry *entry, uint64_t index); /* unless it has no record */
void log_append_view(struct step *step, uint16_t queue);
void log_view_written(struct node *node, uint16_t queue); /* the last record of the log is its view */
void log_omit_message(struct step *step, uint16_t queue); /* a message entered a replica without a record */
void log_link(struct node *node, struct entry_ref ref);   /* its record is the newest one */
void log_unlink(struct node *node, struct entry_ref ref);
void log_compact(struct step *step); /* backlog: moves old records and trims the log if this is worthwhile */

/* fsync.c */
void fsync_want(struct log *log);        /* the last record must become safe */
void fsync_hurry(struct step *step);     /* ... without waiting for the interval */
void fsync_want_trim(struct step *step); /* ... before the log can be trimmed */
void fsync_timer(struct step *step);
void fsync_done(struct step *step, uint64_t position);
void fsync_start(struct step *step); /* at the end of a step, as the policy demands */

/* ---- replicated queues ---- */

/* peers.c: connections between nodes */
bool peer_is_slot(const struct node *node, uint16_t slot);
uint16_t peer_of(const struct node *node, uint16_t slot);
bool peer_is_open(const struct node *node, uint16_t peer);
uint16_t peer_open_mask(const struct node *node); /* including this node */
void peer_opened(struct step *step, uint16_t slot);
void peer_suspected(struct node *node, uint16_t slot); /* the failure detector gives the connection up */
void peer_forget(struct node *node, uint16_t slot);
void peer_sends(struct node *node, uint16_t queue, uint16_t peer);        /* there may be a frame for it */
void peers_send(struct node *node, uint16_t queue);                       /* ... for all connected nodes */
bool peer_awaits(const struct node *node, uint16_t queue, uint16_t peer); /* there is one */
bool peers_await_view(const struct node *node, uint16_t queue); /* a FRAME_RECORD can be sent now */
bool peers_wait(struct node *node);
void peers_flush(struct step *step); /* backlog: frames to other nodes */

/* recv_peer.c */
void recv_peer(struct step *step, uint16_t slot, const struct frame *frame);

/* replica.c: decisions about one queue after the other */
void replica_boot(struct step *step, uint16_t queue);                 /* unless it was done */
uint64_t replica_last_place(const struct node *node, uint16_t queue); /* of its messages */
void replica_changed(struct node *node, uint16_t queue);              /* it must be reviewed */
void replicas_review(struct step *step);                              /* backlog */
void replicas_syncing(struct node *node);                             /* an fsync begins */
void replicas_synced(struct node *node);                              /* an fsync is complete */
bool replica_awaits_sync(const struct node *node, uint16_t queue);
void replicas_election_timer(struct node *node, enum broker_timer timer); /* ELECTION, SUSPICION */
void replicas_timers(struct step *step); /* arms or cancels them at the end of a step */
void remote_notify(struct node *node, uint16_t queue, uint16_t peer, enum notice notice);
void remotes_notify(struct node *node, uint16_t queue, enum notice notice);
uint16_t queue_hint(const struct node *node, uint16_t queue); /* 1 + the node that serves it; 0: unknown */

/* role.c */
void role_take(struct step *step, uint16_t queue, enum broker_role role); /* the only function that changes a role */
void role_observe(struct step *step, uint16_t queue);
void role_propose(struct step *step, uint16_t queue); /* reports a proposed in-sync set */
bool role_leads(const struct replica *replica);       /* PRIMARY or ELECT */
void role_step_down(struct step *step, uint16_t queue);
void role_serve(struct node *node, uint16_t queue); /* the role or `paused` has changed */
void clients_review(struct node *node);             /* some of them must be closed, or can be served now */
bool role_works(const struct node *node, uint16_t queue);
bool role_is_busy(struct node *node);
void role_work(struct step *step); /* backlog: messages and clients after a change of role */

/* view.c: promises, views, in-sync sets */
bool view_older(const struct view *a, const struct view *b);
bool position_behind(const struct view *a, const struct view *b);
/* Whether these nodes are a majority of those that vote about the queue. */
bool voters_suffice(const struct node *node, uint16_t queue, uint32_t mask);
bool voters_ignored(const struct node *node, uint16_t queue);   /* PARTITION_IGNORE: it needs no votes */
void view_initial(struct node *node, uint16_t queue);           /* as configured */
void view_store(struct step *step, uint16_t queue);             /* the promise or view has changed */
bool view_is_recorded(const struct node *node, uint16_t queue); /* by a majority */
void view_promise(struct node *node, uint16_t queue, uint64_t epoch, uint16_t voted);
void view_learn(struct step *step, uint16_t queue, const struct view *view); /* another node has recorded it */
/* After a lost disk: a node reported its epochs and its position. */
void view_reported(struct step *step, uint16_t queue, uint16_t peer, const struct view *view);
void view_regained(struct step *step, uint16_t queue);
void view_received(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame); /* RECORD */
void view_recorded(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame); /* RECORDED */
void view_settle(struct step *step, uint16_t queue);         /* a primary: commits or proposes an in-sync set */
bool view_suffices(const struct node *node, uint16_t queue); /* ... enough replicas are in sync for publishes */
void view_replicated(struct node *node, uint16_t queue);     /* ... computes the operations that confirms can rely on */

/* elect.c */
bool elect_is_possible(const struct node *node, uint16_t queue); /* this node can become the primary */
void elect_stand(struct step *step, uint16_t queue);             /* becomes a candidate if it may */
void elect_asked(struct step *step, uint16_t queue, uint16_t peer, uint64_t epoch, const struct view *view);
void elect_answered(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame);
void elect_count(struct step *step, uint16_t queue);  /* a candidate: asks for votes, or wins */
void elect_finish(struct step *step, uint16_t queue); /* an elected node: becomes the primary when all is ready */

/* hand_over.c */
void recv_hand_over(struct step *step);
void hand_over(struct step *step, uint16_t queue); /* a primary that leaves: if a replica can take over */

/* history.c: the operations of a replicated queue */
const struct operation *operation_at(const struct node *node, uint16_t queue, uint64_t index); /* in the ring */
uint64_t history_first(const struct node *node, uint16_t queue); /* the oldest operation in the ring */
void history_append(struct node *node, uint16_t queue, const struct operation *operation);
struct operation history_remove_last(struct node *node, uint16_t queue); /* with its reference to the content */
void history_reset(struct node *node, uint16_t queue, uint64_t epoch, uint64_t index); /* only this position is known */
uint64_t history_epoch(const struct node *node, uint16_t queue, uint64_t index);       /* of an operation; 0: unknown */
/* The last position that a history with an operation (epoch, index) at its end can share with this one. epoch 0: none
 * is known. */
struct position history_common(const struct node *node, uint16_t queue, uint64_t epoch, uint64_t index);
/* The name of an operation in observations, see OBSERVE_APPENDED. 0: `index` is 0. */
uint64_t operation_name(const struct node *node, uint16_t queue, uint64_t index);
void history_observe(struct step *step, uint16_t queue, enum placed_by why); /* the position of the messages now */

/* primary.c: the primary makes operations and ships them */
uint64_t primary_next(const struct node *node, uint16_t queue); /* number of the next operation; 0: not replicated */
void primary_perform(struct step *step, const struct entry *entry, enum operation_kind kind, uint8_t sender);
void primary_begin(struct step *step, uint16_t queue); /* its epoch */
void primary_joined(struct node *node, uint16_t queue, uint16_t peer, const struct frame *frame);
void primary_restart(const struct node *node, uint16_t queue, uint16_t peer); /* it must report its position again */
void primary_acknowledged(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame);
bool primary_sends(const struct node *node, uint16_t queue, uint16_t peer); /* there is data for this node */
void primary_send(struct step *step, uint16_t queue, uint16_t peer, uint16_t slot);
struct frame operation_frame(const struct node *node, uint16_t queue, uint64_t index);
void primary_timer(struct step *step);
void primary_arm(struct step *step);

/* follow.c: a replica follows the primary. False: the frame does not fit. */
void follow_begin(struct step *step, uint16_t queue);    /* it has a primary */
void follow_lost(struct node *node, uint16_t queue);     /* it has none any more */
void follow_withdraw(struct node *node, uint16_t queue); /* its acknowledgements are void */
void follow_joined(struct step *step, uint16_t queue);   /* JOIN was sent to the primary */
bool follow_shipped(struct step *step, uint16_t queue, const struct frame *frame);
bool follow_rewind(struct step *step, uint16_t queue, const struct frame *frame);
/* Takes over the reference to the content. `index`: the number of the operation; 0: it is none. */
bool follow_enter(struct step *step, uint16_t queue, struct content_ref content, uint64_t place, uint64_t index);
/* ... a message that was in a queue before */
bool follow_again(struct step *step, uint16_t queue, struct content_ref content, uint64_t place, uint32_t failures);
void follow_leave(struct step *step, uint16_t queue, struct entry_ref ref, uint64_t index, enum observation_kind why);
void follow_sweep(struct step *step); /* backlog */

/* forward.c: publishes to queues that another node leads */
bool forward_covers(const struct node *node, uint16_t queue); /* this node serves clients for another leader */
bool forward_takes(const struct node *node, uint16_t queue);  /* a publish must be forwarded, or wait behind others */
void forward_publish(struct step *step, struct channel_ref channel, uint16_t queue, const struct frame *frame);
void forward_forget(struct node *node, struct channel_ref channel); /* its client will send its publishes again */
void forward_joined(struct node *node, uint16_t queue);             /* JOIN was sent to the primary */
void forward_committed(struct node *node, uint16_t queue, uint16_t peer, const struct frame *frame);
void forward_followed(struct node *node, uint16_t queue, const struct operation *operation); /* it was performed */
void forward_undone(struct node *node, uint16_t queue);                                      /* the last operations */
void forward_reach(struct node *node, uint16_t queue);   /* its history may be complete now */
void forward_skipped(struct node *node, uint16_t queue); /* it does not know any more which publishes have entered */
bool forward_is_due(const struct node *node, uint16_t queue);
bool forward_work(struct step *step, uint16_t queue); /* backlog: answers. False: this step can do no more */
bool forward_received(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame);
void forward_replicated(struct node *node, uint16_t queue); /* a primary: more operations are confirmed */
bool forward_sends(const struct node *node, uint16_t queue, uint16_t peer); /* there is a frame for this node */
void forward_send(struct step *step, uint16_t queue, uint16_t peer, uint16_t slot);

/* relay.c: consumers of queues that another node leads */
bool relay_takes(const struct node *node, uint16_t slot, const struct frame *frame); /* a CONSUME must be relayed */
void relay_begin(struct step *step, uint16_t slot, uint64_t hint); /* the connection has a new consumer */
void relay_cancel(struct step *step, uint16_t slot);               /* tells the primary that the client is gone */
void relay_end(struct step *step, uint16_t slot);                  /* the connection of the client ends */
bool relay_is_due(const struct node *node, uint16_t slot);
void relay_work(struct step *step, uint16_t slot);   /* if it is due; at most two outputs */
void relays_lost(struct node *node, uint16_t queue); /* the primary is lost */
/* A client has settled a message of a queue that this node does not lead, or one that is gone. `tag`: of its
 * delivery. */
void relay_settled(struct step *step, const struct channel *channel, uint64_t tag, struct entry_ref ref, uint8_t flags);
void relay_reports(struct node *node, uint16_t queue); /* a new primary must learn which messages clients have */
bool relay_report_answers(struct step *step);          /* backlog: settled messages. False: this step can do no more */
void relay_report_ends(struct step *step);             /* backlog: all clients were reported */
void relay_await(struct node *node, uint16_t queue);   /* a new primary waits for the reports of the replicas */
void relay_heard(struct node *node, uint16_t queue, uint16_t peer); /* ... not for this one any more */
/* Ends the relays of another node to queues that this node does not lead any more. False: this step can do no more. */
bool relays_evict(struct step *step, uint16_t slot);
bool relay_received(struct step *step, uint16_t peer, const struct frame *frame); /* false: it does not fit */

/* copy.c */
/* This operation leaves the memory. Copies that do not need it go on; the others will begin again. */
void copies_pass(struct node *node, uint16_t queue, uint64_t index);
/* The next frame of a copy. False: nothing to send now. */
bool copy_next(const struct node *node, uint16_t queue, struct remote *remote, struct frame *ret_frame);
bool copy_received(struct step *step, uint16_t queue, const struct frame *frame); /* false: the frame does not fit */
bool copy_keep(struct node *node, uint16_t queue, uint64_t first, uint64_t last); /* these places exist */
bool copy_sweep(struct step *step, uint16_t queue);                               /* false: this step can do no more */

#endif
