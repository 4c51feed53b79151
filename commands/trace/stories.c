#include "commands/trace/stories.h"

#include "models/base/units.h"

enum { STORY_HEAD = 30, STORY_TAIL = 30, BREACH_LINES = 16 };

struct telling {
    struct trace_filter filter;
    enum property property; /* whose breach the story is about; PROPERTY_COUNT: none */
    GArray *lines;          /* struct trace_line */
    guint64 skipped;
    bool ended;
};

/* The story of the cluster before a breach has only its last lines, and no other breaches. */
static bool telling_is_of_breach(const struct telling *telling)
{
    return telling->property != PROPERTY_COUNT && telling->filter.scope == TRACE_CLUSTER;
}

/* Any other long story keeps its beginning and its end. */
static void telling_event(void *context, const struct event *event)
{
    struct telling *telling = context;
    GArray *lines = telling->lines;
    struct trace_line line = {0};
    if (telling_is_of_breach(telling)) {
        bool breaks = event->kind == EVENT_BROKEN && event->value == telling->property;
        if (telling->ended || (event->kind == EVENT_BROKEN && !breaks) ||
            (event->kind == EVENT_LOST && telling->property != PROPERTY_DURABILITY))
            return;
        telling->ended = breaks;
    }
    if (lines->len > 0 && trace_line_add(&g_array_index(lines, struct trace_line, lines->len - 1), event, NS_PER_MS))
        return;
    if (telling_is_of_breach(telling) && lines->len == BREACH_LINES) {
        g_array_remove_index(lines, 0);
    } else if (lines->len == STORY_HEAD + STORY_TAIL) {
        g_array_remove_index(lines, STORY_HEAD);
        telling->skipped++;
    }
    trace_line_add(&line, event, NS_PER_MS);
    g_array_append_val(lines, line);
}

/* `seed` names the run for the reader. */
static void telling_add(const struct subject *subject, const struct trace_source *source, const struct message *message,
                        struct telling telling, const char *seed)
{
    const struct world_shape *shape = source->shape;
    bool named = message->sequence > 0 && message->producer >= shape->node_count &&
                 message->producer < shape->actor_count && shape->actors[message->producer].kind == CLIENT_PRODUCER;
    g_autoptr(GArray) lines = telling.lines = g_array_new(FALSE, FALSE, sizeof(struct trace_line));
    telling.filter.scope = named ? TRACE_MESSAGE : TRACE_CLUSTER;
    if (named)
        telling.filter.message = *message;
    g_free(trace_play(source, &telling.filter, &(struct trace_listener){.event = telling_event, .context = &telling}));
    g_autofree char *name = named ? message_name(shape, message) : g_strdup("the cluster");
    g_autofree char *caption = g_strdup_printf("The story of %s%s in seed %s.", named ? "message " : "", name, seed);
    struct page_table *table = chapter_table(subject->chapter, caption, "n:time|k:who|t:event");
    for (guint i = 0; i < lines->len; i++) {
        const struct trace_line *line = &g_array_index(lines, struct trace_line, i);
        if (i == STORY_HEAD && telling.skipped > 0) {
            cell_add(table, "…");
            cell_add(table, "");
            cell_take(table, g_strdup_printf("%" G_GUINT64_FORMAT " more lines; see 'crashq trace'", telling.skipped));
        }
        cell_take(table, g_strdup_printf(EVENT_MOMENT, (double)line->event.time_ns / (double)NS_PER_S));
        cell_take(table, trace_line_actors(line, shape));
        cell_take(table, trace_line_text(line, shape));
        row_mark(table, line->event.kind == EVENT_LOST || line->event.kind == EVENT_BROKEN);
    }
}

void story_add(const struct subject *subject, const struct trace_source *source, const struct message *message)
{
    telling_add(subject, source, message, (struct telling){.property = PROPERTY_COUNT},
                field_text(subject->result, "seed"));
}

/* `failure` is an entry of `broken` or of `expectations`, or a whole result. */
static void failure_story_add(const struct subject *subject, const struct scenario *scenario,
                              struct json_object *failure, const char *name)
{
    struct trace_source source = {.shape = shape_new(scenario, SHAPE_RUN),
                                  .seed = g_ascii_strtoull(field_text(failure, "seed"), NULL, 10)};
    struct telling telling = {0};
    struct message message = {0};
    if (!message_parse(source.shape, name, &message))
        message = (struct message){0};
    while (telling.property < PROPERTY_COUNT && !field_is(failure, "property", property_name(telling.property)))
        telling.property++;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if (field_is(failure, "queue", scenario->queues[queue].name))
            telling.filter.queue = queue + 1;
    telling_add(subject, &source, &message, telling, field_text(failure, "seed"));
    shape_free(source.shape);
}

bool failure_stories_add(const struct subject *subject, const struct scenario *scenario, const char *of)
{
    struct json_object *failure;
    bool loss_told = false;
    for (guint i = 0; (failure = field_item(subject->result, "broken", i)) != NULL; i++) {
        if (!field_is(failure, "violation", "true") || field(failure, "in_runs") == NULL)
            continue;
        chapter_add(subject->chapter, BLOCK_SECTION, "How %s broke%s", field_text(failure, "property"), of);
        failure_story_add(subject, scenario, failure, field_text(failure, "message"));
        loss_told = loss_told || field_is(failure, "property", property_name(PROPERTY_DURABILITY));
    }
    for (guint i = 0; (failure = field_item(subject->result, "expectations", i)) != NULL; i++) {
        bool of_loss = i < scenario->expectation_count && g_str_equal(scenario->expectations[i].path, "messages.lost");
        if (field_count(failure, "messages") == 0 || field(failure, "seed") == NULL)
            continue;
        if (of_loss)
            chapter_add(subject->chapter, BLOCK_SECTION, "The first lost message%s", of);
        else
            chapter_add(subject->chapter, BLOCK_SECTION, "Why '%s' failed%s", field_text(failure, "text"), of);
        failure_story_add(subject, scenario, failure, field_text(field_item(failure, "messages", 0), ""));
        loss_told = loss_told || of_loss;
    }
    if (field(subject->result, "program.first_lost") != NULL) {
        chapter_add(subject->chapter, BLOCK_SECTION, "The first message that the program lost");
        failure_story_add(subject, scenario, subject->result, field_text(subject->result, "program.first_lost"));
    }
    return loss_told;
}

static void failures_retell(const struct subject *subject, const char *of)
{
    failure_stories_add(subject, subject->wishes.scenario, of);
}

const struct reteller failure_reteller = {.run = failures_retell};
