/* The model of one stream of JetStream without faults: each operation has one effect and one answer. The order of the
 * limits and the bytes of a message are those of server/filestore.go in NATS 2.15.3. */
#include "real/brokers/workload/internal.h"

#define FRAMING_BYTES 30 /* of a stored message without headers */

struct step {
    struct stream_model *model;
    const struct stream_operation *operation;
    bool tears; /* a removed message may still be there */
};

struct model_entry *model_find(struct stream_model *model, uint64_t sequence)
{
    for (uint32_t i = 0; i < model->count; i++)
        if (model->entries[i].sequence == sequence)
            return &model->entries[i];
    return NULL;
}

void model_sweep(struct stream_model *model)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < model->count; i++)
        if (model->entries[i].id != 0)
            model->entries[kept++] = model->entries[i];
    memset(model->entries + kept, 0, (model->count - kept) * sizeof *model->entries);
    model->count = kept;
}

/* The subject 0 stands for all. */
static bool entry_is_on(const struct model_entry *entry, uint32_t subject)
{
    return entry->id != 0 && entry->state != ENTRY_HALF_REMOVED && (subject == 0 || entry->subject == subject);
}

static void entry_remove(const struct step *step, struct model_entry *entry)
{
    if (step->tears)
        entry->state = ENTRY_HALF_REMOVED;
    else
        entry->id = 0;
}

/* Keeps the newest messages of a subject that fit both limits, and all behind a sequence. Returns the removals. */
static uint32_t oldest_remove(const struct step *step, uint32_t subject, uint64_t messages_max, uint64_t bytes_max,
                              uint64_t through)
{
    uint64_t name_bytes = (uint64_t)g_snprintf(NULL, 0, JETSTREAM_NAME ".1", step->operation->stream);
    uint64_t messages = 0, bytes = 0;
    uint32_t removed = 0;
    for (uint32_t i = step->model->count; i-- > 0;) {
        struct model_entry *entry = &step->model->entries[i];
        if (!entry_is_on(entry, subject))
            continue;
        messages++;
        bytes += FRAMING_BYTES + name_bytes + entry->size;
        if ((messages > messages_max || bytes > bytes_max) && entry->sequence <= through) {
            entry_remove(step, entry);
            removed++;
        }
    }
    return removed;
}

static uint64_t or_endless(uint64_t limit)
{
    return limit != 0 ? limit : UINT64_MAX;
}

static void totals_limit(const struct step *step)
{
    const struct stream_limits *limits = &step->model->limits;
    oldest_remove(step, 0, or_endless(limits->messages), or_endless(limits->bytes), UINT64_MAX);
}

static void history_limit(const struct step *step)
{
    for (uint32_t subject = 1; subject <= OWN_SUBJECT && step->model->limits.history != 0; subject++)
        oldest_remove(step, subject, step->model->limits.history, UINT64_MAX, UINT64_MAX);
}

static struct stored_message last_on(const struct stream_model *model, uint32_t subject)
{
    for (uint32_t i = model->count; i-- > 0;)
        if (entry_is_on(&model->entries[i], subject))
            return (struct stored_message){model->entries[i].sequence, model->entries[i].id};
    return (struct stored_message){0};
}

static void message_store(const struct step *step, bool interrupted, struct workload_answer *answer)
{
    const struct stream_operation *operation = step->operation;
    struct stream_model *model = step->model;
    if (operation->kind == VERB_SET && last_on(model, operation->subject).sequence != operation->sequence) {
        answer->kind = ANSWER_REFUSED;
        return;
    }
    answer->number = ++model->last;
    model->entries[model->count++] = (struct model_entry){
        model->last, operation->id, operation->size, operation->subject, interrupted ? ENTRY_HALF_WRITTEN : ENTRY_HELD};
    history_limit(step);
    totals_limit(step);
}

/* A broker that answers a later change has finished the earlier ones. */
static void halves_finish(struct stream_model *model)
{
    for (struct model_entry *entry = model->entries; entry < model->entries + model->count; entry++)
        if (entry->state == ENTRY_HALF_REMOVED)
            entry->id = 0;
        else if (entry->state == ENTRY_HALF_WRITTEN)
            entry->state = ENTRY_HELD;
    model_sweep(model);
}

static void messages_list(const struct stream_model *model, struct workload_answer *answer)
{
    answer->number = model->last;
    for (const struct model_entry *entry = model->entries; entry < model->entries + model->count; entry++)
        if (entry_is_on(entry, 0))
            answer->messages[answer->count++] = (struct stored_message){entry->sequence, entry->id};
}

bool model_apply(struct stream_model *model, const struct stream_operation *operation, bool interrupted,
                 struct workload_answer *ret_answer)
{
    const struct step step = {model, operation, .tears = interrupted && !operation_publishes(operation)};
    if (!interrupted && operation->kind != VERB_READ)
        halves_finish(model);
    if (operation_publishes(operation) && model->count == WORKLOAD_MESSAGES_MAX)
        return false;
    struct model_entry *named = model_find(model, operation->sequence);
    *ret_answer = (struct workload_answer){.kind = ANSWER_DONE};
    switch (operation->kind) {
    case VERB_PUBLISH:
    case VERB_SET:
        message_store(&step, interrupted, ret_answer);
        break;
    case VERB_UPDATE:
        model->limits = operation->limits;
        totals_limit(&step);
        history_limit(&step);
        break;
    case VERB_DELETE:
    case VERB_ERASE:
        if (named != NULL)
            entry_remove(&step, named);
        else
            ret_answer->kind = ANSWER_REFUSED;
        break;
    case VERB_PURGE:
        ret_answer->number =
            oldest_remove(&step, operation->subject, operation->keep, UINT64_MAX, or_endless(operation->sequence));
        break;
    case VERB_GET:
        ret_answer->messages[0] = last_on(model, operation->subject);
        ret_answer->count = ret_answer->messages[0].id != 0;
        break;
    case VERB_ACK:
        if (named != NULL && named->state != ENTRY_ACKED)
            named->state = interrupted ? ENTRY_ACK_SENT : ENTRY_ACKED;
        break;
    case VERB_READ:
        messages_list(model, ret_answer);
        break;
    default:
        break;
    }
    model_sweep(model);
    return true;
}
