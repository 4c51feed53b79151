/* Reads and writes the operations of a workload: as the list in broker.workload, in words, and as payloads. */
#include "real/brokers/workload/internal.h"

#include "sim/scenario/yaml/value.h"

#define KINDS "none|any|stream|keys|queue|transactions"
#define NAMES "create|create-queue|update|publish|set|delete|erase|purge|get|fetch|ack|nak|read"
#define OF(kind) (1U << VERB_##kind)
#define PUBLISHES (OF(PUBLISH) | OF(SET))
#define OF_ONE (PUBLISHES | OF(DELETE) | OF(ERASE) | OF(ACK) | OF(NAK))
#define CONFIGURES (OF(CREATE) | OF(UPDATE))
#define OF_QUEUES (OF(FETCH) | OF(ACK) | OF(NAK))
#define SIZE_MAX_BYTES 50000
#define AT(member) offsetof(struct stream_operation, member)

static const struct number_key {
    const char *name;
    size_t offset;
    uint32_t min, max;
    unsigned taken_by, needed_by; /* bit per enum stream_verb */
} number_keys[] = {
    {"id", AT(id), 1, WORKLOAD_RECORDS_MAX, OF_ONE | OF(PURGE), OF_ONE},
    {"subject", AT(subject), 1, SUBJECTS, PUBLISHES | OF(PURGE) | OF(GET), PUBLISHES | OF(GET)},
    {"size", AT(size), WORKLOAD_SIZE_MIN, SIZE_MAX_BYTES, PUBLISHES, PUBLISHES},
    {"after", AT(after), 1, WORKLOAD_RECORDS_MAX, OF(SET), 0},
    {"keep", AT(keep), 1, WORKLOAD_MESSAGES_MAX, OF(PURGE), 0},
    {"messages", AT(limits.messages), 1, INT32_MAX, CONFIGURES, 0},
    {"bytes", AT(limits.bytes), SIZE_MAX_BYTES + 1000, INT32_MAX, CONFIGURES, 0},
    {"history", AT(limits.history), 1, INT32_MAX, CONFIGURES, 0},
    {"replicas", AT(limits.replicas), 1, 5, OF(UPDATE), 0},
};

static uint32_t *number_in(struct stream_operation *operation, const struct number_key *key)
{
    return (uint32_t *)(void *)((char *)operation + key->offset);
}

const char *verb_name(enum stream_verb kind)
{
    g_autofree char *name = word_text(NAMES "|send|commit|abort|rewind", (uint8_t)kind);
    return g_intern_string(name);
}

/* ---- reading ---- */

static char *number_read(struct stream_operation *operation, const char *name, const char *text)
{
    for (const struct number_key *key = number_keys; key < number_keys + G_N_ELEMENTS(number_keys); key++) {
        guint64 number = 0;
        if (!g_str_equal(key->name, name) || (key->taken_by >> operation->kind & 1) == 0)
            continue;
        if (!g_ascii_string_to_unsigned(text, 10, key->min, key->max, &number, NULL))
            return g_strdup_printf("'%s' takes a whole number from %u to %u", name, key->min, key->max);
        *number_in(operation, key) = (uint32_t)number;
        return NULL;
    }
    return g_strdup_printf("'do: %s' has no key '%s': remove it", verb_name(operation->kind), name);
}

static char *operation_read(const struct tree_node *map, struct stream_operation *operation)
{
    const struct tree_node *verb = map->kind == TREE_MAP ? tree_get(map, "do") : NULL;
    uint8_t kind = 0;
    if (verb == NULL || verb->kind != TREE_TEXT)
        return g_strdup("write an operation such as {at: 1s, do: publish, id: 1, subject: 1, size: 100}");
    char *problem = value_word(verb->text, NAMES, &kind);
    operation->kind = kind;
    for (guint i = 0; problem == NULL && i < map->items->len; i += 2) {
        const struct tree_node *key = map->items->pdata[i], *value = map->items->pdata[i + 1];
        const char *text = value->kind == TREE_TEXT ? value->text : "";
        if (g_str_equal(key->text, "at"))
            problem = value_duration(text, &operation->at_ns);
        else if (value != verb)
            problem = number_read(operation, key->text, text);
    }
    for (size_t i = 0; problem == NULL && i < G_N_ELEMENTS(number_keys); i++)
        if ((number_keys[i].needed_by >> kind & 1) != 0 && *number_in(operation, &number_keys[i]) == 0)
            problem = g_strdup_printf("'do: %s' needs the key '%s'", verb->text, number_keys[i].name);
    return problem;
}

struct context { /* of the next operation */
    const struct stream_operation *create;
    bool has_sets, has_fetches, limits_bytes;
    const struct stream_operation **streams; /* by id: the creation of the stream that has got this message, or NULL */
};

/* The model does not know the bytes of a header, or when a work queue removes a message. */
static const char *conflict_find(struct context *context, const struct stream_operation *operation)
{
    if (operation_creates(operation))
        *context = (struct context){.create = operation, .streams = context->streams};
    if (context->create == NULL)
        return "the first operation must be 'create' or 'create-queue'";
    const struct stream_limits *limits = &operation->limits;
    unsigned bit = 1U << operation->kind;
    bool of_streams = (bit & (OF(SET) | OF(DELETE) | OF(ERASE) | OF(PURGE) | OF(GET))) != 0 ||
                      (limits->messages | limits->bytes | limits->history) != 0;
    if (context->create->kind == VERB_CREATE_QUEUE && of_streams)
        return "a work queue takes only publish, fetch, ack, nak, read and an update of 'replicas'. Use 'create'";
    if (context->create->kind == VERB_CREATE && (bit & OF_QUEUES) != 0)
        return "only a work queue has a consumer. Use 'create-queue'";
    context->has_fetches |= operation->kind == VERB_FETCH;
    if ((bit & OF_QUEUES) != 0 && !context->has_fetches)
        return "only a delivered message can be settled. Add a 'fetch' before it";
    context->has_sets |= operation->kind == VERB_SET;
    context->limits_bytes |= limits->bytes != 0;
    if (context->has_sets && context->limits_bytes)
        return "a stream cannot have both 'set' and a limit of 'bytes'. Remove one";
    if (operation->id != 0 && operation->keep != 0)
        return "a purge takes 'id' or 'keep', not both";
    if (operation_publishes(operation) && context->streams[operation->id] != NULL)
        return "an earlier message has this 'id'. Choose another one";
    if (operation_target(operation) != 0 && context->streams[operation_target(operation)] != context->create)
        return "no operation since the last 'create' publishes this message. Correct the number";
    if (operation_publishes(operation))
        context->streams[operation->id] = context->create;
    return NULL;
}

char *workload_plan_read(struct workload_plan *plan, const struct tree_node *value, const struct tree_node **ret_at)
{
    uint8_t kind = WORKLOAD_NONE;
    *ret_at = value;
    if (value == NULL || value->kind != TREE_LIST) {
        g_autofree char *problem = value != NULL ? value_word(value->text ? value->text : "", KINDS, &kind) : NULL;
        plan->kind = kind;
        return problem != NULL ? g_strdup("it takes any, stream, keys, queue, transactions, none, a list of operations "
                                          "or {command: LINE}")
                               : NULL;
    }
    g_autofree const struct stream_operation **streams =
        g_new0(const struct stream_operation *, WORKLOAD_RECORDS_MAX + 1);
    struct context context = {.streams = streams};
    char *problem = NULL;
    plan->kind = value->items->len > 0 ? WORKLOAD_LISTED : WORKLOAD_NONE;
    plan->operations = g_array_set_size(g_array_new(FALSE, TRUE, sizeof(struct stream_operation)), value->items->len);
    for (guint i = 0; problem == NULL && i < value->items->len; i++) {
        struct stream_operation *operation = &g_array_index(plan->operations, struct stream_operation, i);
        *ret_at = value->items->pdata[i];
        problem = operation_read(*ret_at, operation);
        problem = problem != NULL ? problem : g_strdup(conflict_find(&context, operation));
        if (problem == NULL && operation->limits.replicas > plan->replicas)
            problem = g_strdup_printf("'replicas' can be at most %u, as many as the first queue has", plan->replicas);
        else if (problem == NULL && plan->keeps_replicas && operation->limits.replicas % plan->replicas != 0)
            problem = g_strdup("fewer replicas need not survive a damaged or wiped disk. Remove 'replicas'");
    }
    return problem;
}

void workload_plan_clear(struct workload_plan *plan)
{
    g_clear_pointer(&plan->operations, g_array_unref);
}

/* ---- writing ---- */

static void text_take(struct tree_node *map, const char *key, char *text)
{
    tree_put(map, key, tree_text(text, map->at));
    g_free(text);
}

struct tree_node *workload_listed(const struct workload_history *history)
{
    struct tree_node *list = tree_collection(TREE_LIST, (struct place){0});
    for (uint32_t i = 0; i < history->count; i++) {
        struct stream_operation operation = history->records[i].operation;
        if (history->records[i].is_own)
            continue;
        struct tree_node *map = tree_collection(TREE_MAP, list->at);
        text_take(map, "at", duration_text(operation.at_ns));
        text_take(map, "do", g_strdup(verb_name(operation.kind)));
        for (const struct number_key *key = number_keys; key < number_keys + G_N_ELEMENTS(number_keys); key++)
            if (*number_in(&operation, key) != 0 && (key->taken_by >> operation.kind & 1) != 0)
                text_take(map, key->name, g_strdup_printf("%u", *number_in(&operation, key)));
        g_ptr_array_add(list->items, map);
    }
    return list;
}

uint32_t workload_unanswered(const struct workload_history *history, char **ret_first)
{
    uint32_t count = 0;
    *ret_first = NULL;
    for (const struct workload_record *record = history->records; record < history->records + history->count; record++)
        if (!record->is_own && record->answer <= ANSWER_UNSENT && count++ == 0)
            *ret_first = workload_record_text(record);
    return count;
}

static void limits_append(GString *text, const struct stream_limits *limits)
{
    const char *const names[] = {"max_msgs", "max_bytes", "max_msgs_per_subject", "num_replicas"};
    const uint32_t values[] = {limits->messages, limits->bytes, limits->history, limits->replicas};
    for (size_t i = 0, told = 0; i < G_N_ELEMENTS(names); i++)
        if (values[i] != 0)
            g_string_append_printf(text, "%s %s %u", told++ > 0 ? "," : " with", names[i], values[i]);
}

char *operation_text(const struct stream_operation *operation)
{
    GString *text = g_string_new(operation_creates(operation) ? "create" : verb_name(operation->kind));
    unsigned bit = 1U << operation->kind;
    if (operation_creates(operation) || (bit & (OF(UPDATE) | OF(READ))) != 0)
        g_string_append_printf(text, " the %s " JETSTREAM_NAME, bit == OF(CREATE_QUEUE) ? "work queue" : "stream",
                               operation->stream);
    const struct stream_limits *limits = &operation->limits;
    if (bit == OF(UPDATE) && (limits->messages | limits->bytes | limits->history) == 0)
        g_string_append(text, " to no limits");
    limits_append(text, limits);
    if (operation->id != 0)
        g_string_append_printf(text, "%s message %u", bit == OF(PURGE) ? " up to and with" : "", operation->id);
    else if (bit == OF(PURGE))
        g_string_append_printf(text, operation->keep != 0 ? " all but %u" : " all", operation->keep);
    if (operation->size != 0)
        g_string_append_printf(text, " of %u bytes", operation->size);
    if (operation->subject != 0)
        g_string_append_printf(text, " on subject %u", operation->subject);
    if (bit == OF(SET))
        g_string_append_printf(text, operation->after != 0 ? " after message %u" : " as its first", operation->after);
    return g_string_free(text, FALSE);
}

char *workload_record_text(const struct workload_record *record)
{
    static const char *const answers[] = {"no answer", "not sent", "refused", "done"};
    if (record->operation.kind >= VERBS)
        return transaction_record_text(record, answers[record->answer]);
    g_autofree char *text = operation_text(&record->operation);
    unsigned bit = 1U << record->operation.kind;
    bool gets = (bit & (OF(GET) | OF(FETCH))) != 0;
    if (record->answer != ANSWER_DONE && record->problem[0] != '\0')
        return g_strdup_printf("%s: %s with \"%s\"", text, record->answer == ANSWER_REFUSED ? "refused" : "failed",
                               record->problem);
    if (operation_creates(&record->operation) && record->operation.stream > 1)
        return g_strdup_printf("%s, in place of " JETSTREAM_NAME ": %s", text, record->operation.stream - 1,
                               answers[record->answer]);
    if (record->answer != ANSWER_DONE || (!gets && (bit & (PUBLISHES | OF(PURGE))) == 0))
        return g_strdup_printf("%s: %s", text, answers[record->answer]);
    if (gets && (record->number == 0 || record->number == WORKLOAD_DAMAGED))
        return g_strdup_printf("%s: %s", text, record->number == 0 ? "no message" : "a damaged message");
    return g_strdup_printf("%s: %s %" G_GUINT64_FORMAT, text,
                           gets               ? "message"
                           : bit == OF(PURGE) ? "removed"
                                              : "sequence",
                           record->number);
}

/* ---- payloads ---- */

char *workload_body(uint32_t id, uint32_t size)
{
    g_autofree char *head = g_strdup_printf("%u/%u", id, size);
    g_autofree char *dots = g_strnfill(size - MIN(strlen(head), size), '.');
    return g_strconcat(head, dots, NULL);
}

uint32_t workload_body_id(const void *body, size_t bytes)
{
    if (bytes < WORKLOAD_SIZE_MIN)
        return WORKLOAD_DAMAGED;
    g_autofree char *head = g_strndup(body, WORKLOAD_SIZE_MIN);
    uint32_t id = (uint32_t)g_ascii_strtoull(head, NULL, 10);
    g_autofree char *intact = workload_body(id, (uint32_t)bytes);
    return id != 0 && memcmp(body, intact, bytes) == 0 ? id : WORKLOAD_DAMAGED;
}
