/* Passes each reported event (observation) to the checks of optional queue features, such as TTLs, length limits and
 * dead letters. These features are called rules. The file also calls the checks for a real client program (the guest);
 * rules.h lists them all. */
#include "models/oracle/kafka/timing.h"
#include "models/oracle/policies/shadow_queue.h"

uint64_t rules_bytes(const struct oracle_config *config)
{
    uint64_t queue = sizeof(struct claim) + config->nodes * sizeof(struct shadow_queue);
    return sizeof(struct rules) +
           config->shadows * (config->nodes * sizeof(struct rules_node) + config->queues * queue);
}

struct marks oracle_marks(const struct oracle *oracle)
{
    struct marks marks = oracle->rules_table == 0 ? (struct marks){0} : rules_state(oracle)->marks;
    if (oracle->timing_table != 0)
        marks_join(&marks, timing_of(oracle)->marks);
    return marks;
}

void rules_judge(struct judgement *judgement, enum property property, bool holds, const struct mismatch *mismatch)
{
    struct message subject = judgement->seen->message;
    subject.route = judgement->seen->queue;
    judge_exercise(judgement, property);
    if (!holds)
        judge_breach(judgement, property, &subject, mismatch);
}

/* ---- views ---- */

static uint64_t view_key(const struct message *message)
{
    return (uint64_t)message->producer << 17 | (uint64_t)message->route << 1 | (message->sequence >= ONE_DEATH);
}

struct client_view *spare_view(const struct oracle *oracle, const struct message *message)
{
    uint32_t view = omap_get(&oracle->arena, &rules_state(oracle)->views, view_key(message));
    return view == 0 ? NULL : client_view(oracle, view);
}

struct client_view *spare_view_make(struct oracle *oracle, const struct message *message)
{
    struct client_view *view = spare_view(oracle, message);
    if (view != NULL)
        return view;
    if (oracle->views == views_max(&oracle->config) ||
        !omap_put(&oracle->arena, &rules_state(oracle)->views, view_key(message), oracle->views)) {
        oracle->full = 1;
        return NULL;
    }
    view = client_view(oracle, oracle->views++);
    view->config = (struct oracle_client){.kind = ORACLE_PRODUCER,
                                          .links = 1,
                                          .queue = message->route,
                                          .further = message->producer - oracle->config.nodes};
    return view;
}

/* ---- reviews ---- */

bool rules_overdue(const struct judgement *judgement, uint8_t *reviews, bool open)
{
    *reviews = open ? (uint8_t)(*reviews % REVIEWS + !(judgement->seen->flags & REVIEW_LAST)) : 0;
    return *reviews == REVIEWS;
}

bool review_is_calm(const struct judgement *judgement)
{
    return !((judgement->seen->flags | judgement->oracle->excuses) & (REVIEW_DISTURBED | REVIEW_BUSY | REVIEW_PARTIAL));
}

uint32_t review_leader(const struct judgement *judgement, uint16_t queue)
{
    const struct oracle *oracle = judgement->oracle;
    if (!review_is_calm(judgement) || !audit_judges(oracle, queue, PROPERTY_SERVES) ||
        !(audit_queue(oracle, queue)->found & FOUND_SERVED))
        return NODES_MAX;
    return liveness_leader(oracle, queue, nodes_with_a_log(oracle, review_decode(judgement->seen).working));
}

/* A rule that never had to act has held, too. */
static void promises_exercise(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    struct property_set promised = oracle->config.promised;
    for (uint16_t queue = 0; queue < oracle->config.queues; queue++)
        properties_join(&promised, queue_state(oracle, queue)->config.promised);
    for (promised = properties_and(promised, PROPERTIES_OF_RULES); properties_any(promised);)
        judge_exercise(judgement, properties_take(&promised));
}

/* ---- removals ---- */

static bool removal_is_declared(const struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct queue_rules *rules = judged_rules(judgement, judgement->seen->queue);
    bool passes_on = queue_state(oracle, judgement->seen->queue)->config.passes_on;
    switch (judgement->seen->reason) {
    case REMOVAL_EXPIRED:
        return !passes_on && (rules->has_ttl || rules->message_ttls || oracle->config.guests);
    case REMOVAL_OVERFLOW:
        return rules->has_max_length || rules->has_max_bytes;
    case REMOVAL_PURGED:
        return oracle->config.guests;
    case REMOVAL_PASSED_ON:
        return passes_on;
    default: /* only the answer of a consumer counts as a rejection */
        return false;
    }
}

/* A producer that misses the answer sends the message again, behind later ones. */
static void publish_refused(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    struct client_view *producer = message_producer(oracle, &judgement->seen->message);
    if (producer == NULL || !queue_state(oracle, judgement->seen->queue)->config.limited)
        return;
    oracle->full |=
        !seqset_add(&oracle->arena, &producer->sent, SENT_IN_VAIN + judgement->seen->message.sequence, NULL);
    if (!oracle->config.audits)
        return;
    const struct client_view *sender = message_sender(oracle, &judgement->seen->message);
    for (uint32_t i = 0; i <= sender->config.further_count; i++)
        audit_client(oracle, view_of_queue(oracle, sender, i))->served = 1;
}

static void removals_step(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    if (seen->kind == OBSERVE_DROPPED && removal_is_declared(judgement)) {
        fifo_exhausted(judgement);
        durability_exhausted(judgement);
    } else if (seen->kind == OBSERVE_DIED) {
        fifo_exhausted(judgement);
        if (seen->reason == REMOVAL_EXHAUSTED)
            delivery_limit_failed(judgement);
    } else if (seen->kind == OBSERVE_REFUSED) {
        publish_refused(judgement);
    }
}

/* ---- the step ---- */

static void step_around(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    if (oracle->config.shadows)
        shadows_step(judgement);
    if (oracle->config.audits)
        timeouts_step(judgement);
    alarms_step(judgement);
    removals_step(judgement);
    dead_letters_step(judgement);
    rules_mark(judgement, MARK_LEADER_FALLS_BACK, seen->kind == OBSERVE_AT_RISK && risk_decode(seen) == RISK_GROWS);
    if (seen->kind == OBSERVE_REVIEW || seen->kind == OBSERVE_QUIET)
        promises_exercise(judgement);
    if (seen->kind == OBSERVE_REVIEW && oracle->config.audits) {
        dead_letters_review(judgement);
        rules_state(oracle)->calm_ns = review_is_calm(judgement) ? judgement->circumstances->now_ns : 0;
    }
    bool adds = oracle->config.shadows && (seen->kind == OBSERVE_APPENDED || seen->kind == OBSERVE_RECOVERED);
    bool is_new = adds && message_live(oracle, &seen->message) == NULL;
    judge_observation(judgement);
    if (adds)
        shadows_add(judgement, is_new);
}

bool oracle_step_ruled(struct oracle *oracle, const struct circumstances *circumstances, const struct observation *seen,
                       struct verdict *ret_verdict)
{
    struct observation own = *seen;
    struct judgement judgement = {
        .oracle = oracle, .seen = &own, .verdict = ret_verdict, .circumstances = circumstances};
    verdict_clear(ret_verdict);
    own.message.sequence += message_deaths(&own.message) * ONE_DEATH;
    if (!oracle->config.guests || !real_clients_step(&judgement))
        step_around(&judgement);
    ret_verdict->message.sequence %= ONE_DEATH;
    ret_verdict->violation.sequence %= ONE_DEATH;
    return !oracle->full;
}
