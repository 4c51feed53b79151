/* The lines of a program of --model: the first one is its declaration, and each further one a reply. An accepted action
 * stays within the cluster and the declaration, and its value can be sent back. */
#include <string.h>

#include "commands/lab/protocol/lines.h"
#include "models/base/check.h"
#include "sim/world/shape/shape.h"

#define NODES 3

static void action_check(const struct exchange_terms *terms, const struct program_action *action)
{
    CHECK(action->kind < PROGRAM_ACTION_KINDS && action->members < 1u << NODES);
    CHECK(action->node < NODES || (action->kind == PROGRAM_ROLE && action->node == PROGRAM_NO_LEADER));
    CHECK(action->min_ns >= 0 && action->min_ns <= action->max_ns);
    CHECK(action->kind != PROGRAM_FAIL || strchr(action->failure, '\n') == NULL);
    if (action->kind == PROGRAM_SET_TIMER || action->kind == PROGRAM_CANCEL_TIMER)
        CHECK(terms->declared->model.timers[action->name].name != NULL);
    if (action->kind != PROGRAM_SEND)
        return;
    g_autoptr(GString) event = g_string_new(NULL);
    event_write(event, terms,
                &(struct program_event){.kind = PROGRAM_MESSAGE, .name = action->name, .value = action->value});
    CHECK(terms->declared->program.messages[action->name] != NULL && strchr(event->str, '\n') == NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autoptr(GString) text = g_string_new_len((const char *)data, (gssize)size);
    struct declared declared = {0};
    struct values values;
    static const struct world_shape no_actors;
    const struct exchange_terms terms = {&declared, &(struct program_setup){.shape = &no_actors, .nodes = NODES},
                                         &values};
    g_autofree char *problem = NULL;
    values_init(&values);
    for (char *line = text->str, *end; problem == NULL && line < text->str + size; line = end + 1) {
        end = memchr(line, '\n', (size_t)(text->str + size - line));
        end = end != NULL ? end : text->str + size;
        *end = '\0';
        struct reply_line read = {0};
        problem = line == text->str ? declaration_read(line, (size_t)(end - line), &declared)
                                    : reply_read(line, (size_t)(end - line), 1, &terms, &read);
        for (uint32_t i = 0; problem == NULL && read.reply != NULL && i < read.reply->count; i++)
            action_check(&terms, &read.reply->actions[i]);
        g_free(read.reply);
        g_free(read.state);
    }
    values_clear(&values);
    declaration_clear(&declared);
    return 0;
}
