/* Adds stories to the report of a run: tables of the events that led to a failure, or that concern one message. It
 * replays the run to get these events. For a real broker, it also quotes the log lines of the nodes. */
#include "commands/study/trace/trace.h"

#include <math.h>

#include "commands/study/experiment/experiment.h"
#include "models/base/units.h"

enum { STORY_HEAD = 30, STORY_TAIL = 30 };

struct telling {
    GArray *lines; /* struct trace_line */
    guint64 skipped;
    struct diagram *diagram; /* NULL: none is wished */
};

/* A long story keeps its beginning and its end. */
static void telling_event(void *context, const struct event *event)
{
    struct telling *telling = context;
    GArray *lines = telling->lines;
    struct trace_line line = {0};
    if (telling->diagram != NULL)
        diagram_event(telling->diagram, event);
    if (lines->len > 0 && trace_line_add(&g_array_index(lines, struct trace_line, lines->len - 1), event, NS_PER_MS))
        return;
    if (lines->len == STORY_HEAD + STORY_TAIL) {
        g_array_remove_index(lines, STORY_HEAD);
        telling->skipped++;
    }
    trace_line_add(&line, event, NS_PER_MS);
    g_array_append_val(lines, line);
}

static void telling_transfer(void *context, const struct transfer *transfer)
{
    diagram_transfer(((struct telling *)context)->diagram, transfer);
}

static bool is_of_producer(const struct world_shape *shape, const struct message *message)
{
    return message->sequence > 0 && message->producer >= shape->node_count && message->producer < shape->actor_count &&
           shape->actors[message->producer].kind == CLIENT_PRODUCER;
}

/* `seed` names the run for the reader. */
static struct page_table *table_add(const struct subject *subject, const struct world_shape *shape,
                                    const struct telling *telling, const struct message *message, const char *seed)
{
    bool named = is_of_producer(shape, message);
    g_autofree char *name = named ? message_name(shape, message) : g_strdup("the cluster");
    g_autofree char *caption = g_strdup_printf("Trace of %s%s in seed %s.", named ? "message " : "", name, seed);
    struct page_table *table = report_table(subject->report, caption, EXCERPT_COLUMNS);
    for (guint i = 0; i < telling->lines->len; i++) {
        const struct trace_line *line = &g_array_index(telling->lines, struct trace_line, i);
        if (i == STORY_HEAD && telling->skipped > 0) {
            cell_add(table, "…");
            cell_add(table, "");
            cell_take(table, g_strdup_printf("%" G_GUINT64_FORMAT " more lines; see 'crashq trace'", telling->skipped));
        }
        cell_take(table, g_strdup_printf(EVENT_MOMENT, (double)line->event.time_ns / (double)NS_PER_S));
        cell_take(table, trace_line_actors(line, shape));
        cell_take(table, trace_line_text(line, shape));
        row_mark(table, line->event.kind == EVENT_LOST || line->event.kind == EVENT_BROKEN);
    }
    return table;
}

void quotes_add(struct report *report, const struct trace_source *source, int64_t from_ns, int64_t to_ns)
{
    if (source->history == NULL)
        return;
    g_autoptr(GArray) quotes = real_history_quotes(source->history, source->shape, from_ns, to_ns);
    struct page_table *table =
        report_table(report, "Excerpts from the node logs; the full logs are in logs/.", "n:time|k:who|t:line");
    for (guint i = 0; i < quotes->len; i++) {
        const struct quote *quote = &g_array_index(quotes, struct quote, i);
        cell_take(table, g_strdup_printf(EVENT_MOMENT, (double)quote->time_ns / (double)NS_PER_S));
        cell_add(table, source->shape->actors[quote->node].name);
        cell_add(table, quote->text);
    }
}

/* `queue` as in struct trace_filter. */
static void telling_add(const struct subject *subject, const struct trace_source *source, const struct message *message,
                        uint32_t queue, const char *seed)
{
    bool named = is_of_producer(source->shape, message), drawn = subject->wishes.figures;
    g_autoptr(GArray) lines = g_array_new(FALSE, FALSE, sizeof(struct trace_line));
    struct telling telling = {.lines = lines, .diagram = drawn ? diagram_new(source->shape, false) : NULL};
    struct trace_filter filter = {.scope = named ? TRACE_MESSAGE : TRACE_CLUSTER, .queue = queue};
    struct trace_listener listener = {
        .event = telling_event, .transfer = drawn ? telling_transfer : NULL, .context = &telling};
    if (named)
        filter.message = *message;
    g_free(trace_play(source, &filter, &listener));
    struct page_table *table = table_add(subject, source->shape, &telling, message, seed);
    if (drawn)
        table_take_diagram(table, telling.diagram);
    if (drawn && telling.skipped > 0) /* it would not fit on a page */
        g_string_truncate(table->diagram, 0);
    if (source->history != NULL && lines->len > 0 &&
        g_array_index(lines, struct trace_line, lines->len - 1).event.kind == EVENT_LOST)
        report_add(subject->report, BLOCK_TEXT,
                   "The last line has the time at which crashq read the queues and missed the message. "
                   "An expectation about losses names the time at which the message was due.");
    if (lines->len > 0)
        quotes_add(subject->report, source, g_array_index(lines, struct trace_line, 0).event.time_ns,
                   g_array_index(lines, struct trace_line, lines->len - 1).event.time_ns);
}

void story_add(const struct subject *subject, const struct trace_source *source, const struct message *message)
{
    telling_add(subject, source, message, 0, field_text(subject->result, "seed"));
}

/* False: the repetition has no such breach. */
static bool explanation_add(const struct subject *subject, const struct trace_source *source,
                            const struct sought_breach *breach, const char *seed)
{
    g_autoptr(GArray) events = breach_explain(source, breach);
    g_autoptr(GArray) lines = g_array_new(FALSE, FALSE, sizeof(struct trace_line));
    struct telling telling = {.lines = lines};
    if (events == NULL)
        return false;
    struct message message = breach->message;
    for (guint i = 0; i < events->len; i++) {
        const struct event *event = &g_array_index(events, struct event, i);
        telling_event(&telling, event);
        if (message.sequence == 0 && event->kind == EVENT_PUBLISHED)
            message = event->message;
    }
    struct page_table *table = table_add(subject, source->shape, &telling, &message, seed);
    if (subject->wishes.figures)
        breach_draw(table, source, breach, events);
    return true;
}

/* A command that has just made the run still has it. A folder has the history of one seed, and a report boots no
 * broker for the others. */
static struct real_history *history_get(const struct subject *subject, const struct trace_source *source,
                                        const char *seed)
{
    if (subject->directory == NULL) {
        struct run_result *result = real_run(source->shape, source->seed, REAL_MAY_CUT);
        struct real_history *history = result != NULL ? g_steal_pointer(&result->history) : NULL;
        run_result_free(result);
        return history;
    }
    if (field_is(subject->result, "seed", seed) && subject_has(subject, LIVE_HISTORY_FILE))
        return real_history_read(subject->directory, source->shape, subject->status);
    report_add(subject->report, BLOCK_TEXT, "The folder has no history of seed %s. Run that seed to get its trace.",
               seed);
    return NULL;
}

/* `failure` is an entry of `broken`, `breaches` or `expectations`, or a whole result. */
static void failure_story_add(const struct subject *subject, const struct scenario *scenario,
                              struct json_object *failure, const char *name)
{
    const char *seed = field_text(field(failure, "seed") != NULL ? failure : subject->result, "seed");
    struct trace_source source = {.shape = shape_new(scenario, SHAPE_RUN), .seed = g_ascii_strtoull(seed, NULL, 10)};
    double at = field_number(failure, field(failure, "time") != NULL ? "time" : "at");
    struct sought_breach breach = {.from_ns = at > 0 && at < 1e9 ? llround(at * (double)NS_PER_S) - NS_PER_US : 0};
    if (!message_parse(source.shape, name, &breach.message) || !is_of_producer(source.shape, &breach.message))
        breach.message = (struct message){0};
    while (breach.property < PROPERTY_COUNT && !field_is(failure, "property", property_name(breach.property)))
        breach.property++;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if (field_is(failure, "queue", scenario->queues[queue].name))
            breach.queue = queue + 1;
    if (scenario_is_real(scenario)) {
        struct real_history *history = history_get(subject, &source, seed);
        source.history = history;
        source.recorded = history != NULL ? history->events : NULL;
        if (history != NULL)
            telling_add(subject, &source, &breach.message, breach.queue, seed);
        real_history_free(history);
    } else if (breach.property == PROPERTY_COUNT || !explanation_add(subject, &source, &breach, seed)) {
        telling_add(subject, &source, &breach.message, breach.queue, seed);
    }
    shape_free(source.shape);
}

/* Whether an earlier failure has the same message. In a simulation, a broken property has another kind of story. */
static bool story_is_told(struct json_object *result, guint index, bool is_real)
{
    struct json_object *own = field_item(result, "expectations", index), *broken;
    for (guint i = 0; is_real && (broken = field_item(result, "broken", i)) != NULL; i++)
        if (field_is(broken, "violation", "true") && field_is(broken, "seed", field_text(own, "seed")) &&
            field_is(broken, "message", field_text(field_item(own, "messages", 0), "")))
            return true;
    for (guint i = 0; i < index; i++) {
        struct json_object *other = field_item(result, "expectations", i);
        if (field_is(other, "seed", field_text(own, "seed")) &&
            field_is(field_item(other, "messages", 0), "", field_text(field_item(own, "messages", 0), "")))
            return true;
    }
    return false;
}

bool failure_stories_add(const struct subject *subject, const struct scenario *scenario, const char *of)
{
    struct json_object *failure;
    bool loss_told = false;
    for (guint i = 0; (failure = field_item(subject->result, "broken", i)) != NULL; i++) {
        if (!field_is(failure, "violation", "true") || field(failure, "in_runs") == NULL)
            continue;
        report_add(subject->report, BLOCK_SECTION, "How %s broke%s", field_text(failure, "property"), of);
        if (i > 0) /* the conclusion has that of the first one */
            mismatch_add(subject->report, failure);
        failure_story_add(subject, scenario, failure, field_text(failure, "message"));
        loss_told = loss_told || field_is(failure, "property", property_name(PROPERTY_DURABILITY));
    }
    for (guint i = 0; (failure = field_item(subject->result, "expectations", i)) != NULL; i++) {
        bool of_loss = i < scenario->expectation_count && g_str_equal(scenario->expectations[i].path, "messages.lost");
        if (field_count(failure, "messages") == 0 || field(failure, "seed") == NULL)
            continue;
        loss_told = loss_told || of_loss;
        if (story_is_told(subject->result, i, scenario_is_real(scenario)))
            continue;
        if (of_loss)
            report_add(subject->report, BLOCK_SECTION, "The first lost message%s", of);
        else
            report_add(subject->report, BLOCK_SECTION, "Why '%s' failed%s", field_text(failure, "text"), of);
        failure_story_add(subject, scenario, failure, field_text(field_item(failure, "messages", 0), ""));
    }
    if (field(subject->result, "program.first_lost") != NULL) {
        report_add(subject->report, BLOCK_SECTION, "The first message that the program lost");
        failure_story_add(subject, scenario, subject->result, field_text(subject->result, "program.first_lost"));
    }
    return loss_told;
}

void excerpts_simulate(const struct subject *subject, const struct scenario *scenario)
{
    if (failure_stories_add(subject, scenario, "") || field(subject->result, "first_lost.lost") == NULL)
        return;
    report_add(subject->report, BLOCK_SECTION, "The first lost message")->detail = true;
    failure_story_add(subject, scenario, NULL, field_text(subject->result, "first_lost.lost"));
}

static void failures_replay(const struct subject *subject, const char *of)
{
    failure_stories_add(subject, subject->wishes.scenario, of);
}

const struct replayer failure_replayer = {.run = failures_replay};

static void replay_story_add(const struct subject *subject, const char *of)
{
    struct json_object *breach;
    for (guint i = 0; (breach = field_item(subject->result, "breaches", i)) != NULL; i++) {
        if (!field_is(breach, "violation", "true"))
            continue;
        report_add(subject->report, BLOCK_SECTION, "How %s broke%s", field_text(breach, "property"), of);
        failure_story_add(subject, subject->wishes.scenario, breach, field_text(breach, "message"));
    }
}

const struct replayer replay_replayer = {.run = replay_story_add};
