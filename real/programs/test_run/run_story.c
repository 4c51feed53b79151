/* Builds the short timeline (story) that `crashq test` prints with a finding. It merges the faults of one run, the
 * program's actions as the broker saw them, and the program's own output.
 *
 * Messages are only counted, and stack frames and debug lines are left out. A line that repeats an earlier one, apart
 * from its numbers, is counted there until the next fault. The member `story` of the JSON is a list of {time, source,
 * text}; the sources are fault, broker, ledger, output and end. */
#include "real/programs/test_run/internal.h"

#include <fcntl.h>
#include <unistd.h>

#include "analysis/story/story.h"
#include "analysis/text/measure_names.h"
#include "analysis/text/numbers.h"
#include "models/base/units.h"
#include "models/contract/observed_clients.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/world/event.h"

#define READ_BYTES 65536
#define LINE_BYTES_MAX 2000
#define SHOWN_LETTERS_MAX 140
#define LEVEL_BYTES 60 /* of a line of a log, in which its level stands */
#define OUTPUT_BYTES_MAX (256U << 10)
#define HEX_ID_BYTES 8 /* a word of so many hexadecimal letters is an id */
#define ENTRIES_MAX 5000
#define WRITERS_MAX 64   /* with an incomplete line */
#define BROKER_REPEATS 2 /* such a line is shown so often; the second one may be the recovery */

enum source { OF_FAULT, OF_BROKER, OF_LEDGER, OF_OUTPUT, SOURCES };
enum count { SENT, CONFIRMS, NACKS, RETURNED, RECEIVED, ACKNOWLEDGED, REJECTED, WANTED, DONE, COUNTS };

/* How many lines of a source are shown: before the first fault, after it, and at the end. */
static const struct {
    const char *name;
    guint before, after, last;
} sources[SOURCES] = {{"fault", 0, 8, 4}, {"broker", 3, 9, 4}, {"ledger", 2, 6, 2}, {"output", 2, 4, 7}};

struct entry {
    int64_t time_ns, until_ns;
    enum source source;
    char *text; /* NULL: it counts messages */
    uint64_t repeats;
    uint64_t traffic[COUNTS];
};

/* Python writes the words of one print() one by one, so each thread has its own line in each stream. */
struct writer {
    int32_t process, thread;
    uint32_t stream, part;
    GString *line;
    bool in_escape; /* a sequence for the terminal, such as a colour */
};

struct run_story {
    int output;
    off_t read_bytes, freed_bytes;
    bool has_events; /* it gets the output from the supervisor, and not from the file */
    GArray *writers; /* with an incomplete line, the oldest first */
    GString *kept;   /* the output */
    char *last;      /* the last line that it could show */
    GArray *entries;
    GHashTable *shapes; /* a line without its numbers -> the number of its entries << 16 | the index of the last one */
    guint counting;     /* 1 + the entry that counts messages; 0: none */
    int64_t injected_ns;
    struct guest_input input;
    const struct scenario_program *program; /* or NULL */
    uint8_t parts[GUEST_WIRES];             /* by wire */
    uint32_t ended;                         /* the parts without their main process */
    uint32_t part;                          /* that the last input or frame concerned */
};

static void entry_clear(gpointer entry)
{
    g_free(((struct entry *)entry)->text);
}

static void writer_clear(gpointer writer)
{
    g_string_free(((struct writer *)writer)->line, TRUE);
}

struct run_story *run_story_new(int output)
{
    struct run_story *story = g_new0(struct run_story, 1);
    story->output = output;
    story->writers = g_array_new(FALSE, FALSE, sizeof(struct writer));
    g_array_set_clear_func(story->writers, writer_clear);
    story->kept = g_string_new(NULL);
    story->entries = g_array_new(FALSE, FALSE, sizeof(struct entry));
    g_array_set_clear_func(story->entries, entry_clear);
    story->shapes = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    story->injected_ns = NS_NEVER;
    return story;
}

void run_story_free(struct run_story *story)
{
    g_array_unref(story->writers);
    g_free(story->last);
    g_string_free(story->kept, TRUE);
    g_array_unref(story->entries);
    g_hash_table_unref(story->shapes);
    g_free(story);
}

static struct entry *entry_at(const struct run_story *story, guint index)
{
    return &g_array_index(story->entries, struct entry, index);
}

/* Words with a digit are ids, counts and times. The broker's lines name nodes that way, so they lose only numbers and
 * the names that the broker has invented. */
static char *shape_of(const char *text, enum source source)
{
    GString *shape = g_string_new(sources[source].name);
    for (const char *at = text; *at != '\0';) {
        bool invented = g_str_has_prefix(at, "amq.gen-");
        size_t length = invented ? strcspn(at, " '") : MAX(strspn(at, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS), 1);
        bool varies = source == OF_OUTPUT
                          ? strcspn(at, G_CSET_DIGITS) < length || strspn(at, "abcdef") >= MAX(length, HEX_ID_BYTES)
                          : g_ascii_isdigit(*at);
        if (!varies && !invented)
            g_string_append_len(shape, at, (gssize)length);
        at += length;
    }
    return g_string_free(shape, FALSE);
}

/* A full story makes room in its middle. */
static void entry_add(struct run_story *story, int64_t time_ns, enum source source, const char *text)
{
    if (story->entries->len >= ENTRIES_MAX) {
        g_array_remove_range(story->entries, ENTRIES_MAX / 2, ENTRIES_MAX / 4);
        g_hash_table_remove_all(story->shapes);
        story->counting = 0;
    }
    char *shape = shape_of(text, source);
    guint known = GPOINTER_TO_UINT(g_hash_table_lookup(story->shapes, shape)), shown = known >> 16;
    if (shown >= (source == OF_OUTPUT ? 1 : BROKER_REPEATS)) {
        entry_at(story, known & UINT16_MAX)->repeats++;
        entry_at(story, known & UINT16_MAX)->until_ns = time_ns;
        g_free(shape);
        return;
    }
    g_hash_table_insert(story->shapes, shape, GUINT_TO_POINTER((shown + 1) << 16 | story->entries->len));
    g_array_append_vals(story->entries, &(struct entry){.time_ns = time_ns, .source = source, .text = g_strdup(text)},
                        1);
    if (story->counting != 0 && source != OF_OUTPUT && entry_at(story, story->counting - 1)->source == OF_BROKER)
        story->counting = 0;
}

/* ---- the broker ---- */

void run_story_noted(struct run_story *story, int64_t time_ns, const char *text, bool of_fault)
{
    entry_add(story, time_ns, of_fault ? OF_FAULT : OF_BROKER, text);
}

static G_GNUC_PRINTF(3, 4) void broker_report(struct run_story *story, int64_t time_ns, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    entry_add(story, time_ns, OF_BROKER, text);
}

void run_story_cast(struct run_story *story, const struct scenario_program *program)
{
    story->program = program;
}

void run_story_acted(struct run_story *story, int64_t time_ns, uint32_t part, const char *deed, const char *object)
{
    g_autofree char *name = story->program != NULL ? role_part_name(story->program, part) : NULL;
    broker_report(story, time_ns, "%s %s%s%s", name != NULL ? name : "the program", deed, object != NULL ? " " : "",
                  object != NULL ? object : "");
}

/* The history marks the confirm of a returned message as negative, but the program gets a positive one. */
static enum count count_of(const struct observation *seen)
{
    bool negative = (seen->flags & FRAME_NEGATIVE) != 0;
    return seen->kind == OBSERVE_SENT        ? SENT
           : seen->kind == OBSERVE_DELIVERED ? RECEIVED
           : seen->kind == OBSERVE_ACKED     ? (negative ? REJECTED : ACKNOWLEDGED)
           : seen->kind == OBSERVE_ANSWERED  ? (negative && seen->queue != UINT16_MAX ? NACKS : CONFIRMS)
           : seen->kind == OBSERVE_RETURNED  ? RETURNED
                                             : COUNTS;
}

static void traffic_count(struct run_story *story, int64_t time_ns, enum count kind)
{
    if (kind == COUNTS)
        return;
    if (story->counting == 0) {
        struct entry counts = {.time_ns = time_ns, .source = kind >= WANTED ? OF_LEDGER : OF_BROKER};
        g_array_append_val(story->entries, counts);
        story->counting = story->entries->len;
    }
    entry_at(story, story->counting - 1)->traffic[kind]++;
    entry_at(story, story->counting - 1)->until_ns = time_ns;
}

void run_story_listed(struct run_story *story, int64_t time_ns, enum guest_sign sign)
{
    traffic_count(story, time_ns, sign == SIGN_WANT ? WANTED : DONE);
}

void run_story_injected(struct run_story *story, int64_t time_ns)
{
    story->injected_ns = MIN(story->injected_ns, time_ns);
    story->counting = 0;
    g_hash_table_remove_all(story->shapes);
}

static void guest_event_report(struct run_story *story, const struct scenario *scenario,
                               const struct history_event *event)
{
    const struct event *told = event->told;
    const char *queue = told->queue < scenario->queue_count ? scenario->queues[told->queue].name : "a queue";
    if (told->kind == EVENT_CANCELLED)
        broker_report(story, event->time_ns, "its consumer of %s gets basic.cancel", queue);
}

static void input_report(struct run_story *story, const struct stage *stage, const struct history_event *event)
{
    const struct guest *guest = stage->scenario->guest;
    struct guest_input *input = &story->input;
    CHECK(guest_input_read(guest->inputs + event->value, guest->input_bytes - event->value, input) > 0);
    if (input->kind == GUEST_SIGN && input->value == SIGN_LOGIN)
        story->parts[input->wire] = (uint8_t)process_table_part(stage->process_table, (uint32_t)input->alike);
    story->part = story->parts[input->wire];
    if (input->kind == GUEST_END && input->value == WIRE_END_ORDERLY)
        run_story_acted(story, event->time_ns, story->part, "closes a connection", NULL);
    else if (input->kind == GUEST_CANCEL)
        run_story_acted(story, event->time_ns, story->part, "cancels a consumer", NULL);
    else if (input->kind == GUEST_BLOCK && input->value != GUEST_NOT_BLOCKED)
        broker_report(story, event->time_ns, "its publishes are blocked");
}

void run_story_recorded(struct run_story *story, const struct stage *stage, const struct history_event *event)
{
    const struct scenario *scenario = stage->scenario;
    run_story_cast(story, &scenario->program);
    if (event->kind == HISTORY_FAULT_BEGINS) {
        run_story_injected(story, event->time_ns);
    } else if (event->kind == HISTORY_GUEST_EVENT) {
        guest_event_report(story, scenario, event);
    } else if (event->kind == HISTORY_GUEST_INPUT) {
        input_report(story, stage, event);
    } else if (event->kind == HISTORY_GUEST_HEARD) {
        story->part = story->parts[event->value];
    }
    if (event->kind != HISTORY_OBSERVED || event->observation->actor != stage->shape->guest)
        return;
    const struct observation *seen = event->observation;
    bool of_link = seen->kind == OBSERVE_OPENED || seen->kind == OBSERVE_LOST;
    bool of_connection =
        of_link && !link_decode(seen).is_of_subscription && connected_node(seen) < scenario->node_count;
    if (seen->kind == OBSERVE_OPENED && of_connection)
        run_story_acted(story, event->time_ns, story->part, "connects to", scenario->nodes[connected_node(seen)].name);
    else if (seen->kind == OBSERVE_OPENED && seen->queue < scenario->queue_count)
        run_story_acted(story, event->time_ns, story->part, "subscribes to", scenario->queues[seen->queue].name);
    else if (seen->kind == OBSERVE_LOST && of_connection && scenario->guest->end.how == GUEST_RUNS)
        run_story_acted(story, event->time_ns, story->part, "loses a connection to",
                        scenario->nodes[connected_node(seen)].name);
    else
        traffic_count(story, event->time_ns, count_of(seen));
}

static void job_report(struct run_story *story, const struct program_verdict *verdict, uint32_t job, int64_t time_ns,
                       const char *event)
{
    if (job == 0 || job > verdict->work->len)
        return;
    g_autofree char *text = g_strdup_printf("%s: '%s'", event, (const char *)verdict->work->pdata[job - 1]);
    entry_add(story, time_ns, OF_LEDGER, text);
}

void run_story_judged(struct run_story *story, const struct program_verdict *verdict)
{
    const struct instance *first = &verdict->symptoms[SYMPTOM_ACKNOWLEDGED].first;
    const struct instance *twice = &verdict->symptoms[SYMPTOM_DONE_TWICE].first;
    const struct score *score = &verdict->score;
    g_autofree char *wanted = g_strdup_printf("the %s%s job is wanted", score->lost > 1 ? "first " : "",
                                              verdict->shape != NULL ? "lost" : "missing");
    if (score->is_known)
        job_report(story, verdict, score->first_lost, score->first_lost_ns, wanted);
    job_report(story, verdict, twice->work, twice->time_ns, "a job is done for the second time");
    if (first->cause != CAUSE_SKIPS_REDELIVERY)
        return;
    g_autofree char *name = message_name(verdict->shape, &first->message);
    broker_report(story, first->time_ns, "it acknowledges the redelivery of %s, but the work was never done", name);
}

/* ---- the output ---- */

/* The frames of a stack trace are indented. */
static bool line_tells(const char *text)
{
    const char *level = g_strstr_len(text, LEVEL_BYTES, "DEBUG");
    return *text != ' ' && level == NULL && text[strspn(text, " ^~-=*{}[]()")] != '\0';
}

static char *line_shortened(const char *text)
{
    GString *line = g_string_new(text);
    while (g_string_replace(line, "   ", "  ", 0) > 0)
        continue;
    if (g_utf8_strlen(line->str, -1) > SHOWN_LETTERS_MAX) {
        g_string_truncate(line, (gsize)(g_utf8_offset_to_pointer(line->str, SHOWN_LETTERS_MAX) - line->str));
        g_string_append(line, " ...");
    }
    return g_string_free(line, FALSE);
}

static void line_end(struct run_story *story, struct writer *writer, int64_t now_ns)
{
    writer->in_escape = false;
    if (writer->line->len == 0)
        return;
    g_autofree char *text = text_escaped(g_strchomp(writer->line->str), "");
    g_string_truncate(writer->line, 0);
    g_string_append_printf(story->kept, "%10.3f  %s\n", (double)now_ns / NS_PER_S, text);
    if (story->kept->len > (size_t)2 * OUTPUT_BYTES_MAX)
        g_string_erase(story->kept, 0, strchr(story->kept->str + OUTPUT_BYTES_MAX, '\n') + 1 - story->kept->str);
    if (!line_tells(text))
        return;
    g_free(story->last);
    g_autofree char *name = story->program != NULL ? role_part_name(story->program, writer->part) : NULL;
    g_autofree char *named = name != NULL ? g_strconcat(name, ": ", text, NULL) : NULL;
    story->last = line_shortened(named != NULL ? named : text);
    entry_add(story, now_ns, OF_OUTPUT, story->last);
}

static struct writer *writer_at(const struct run_story *story, guint index)
{
    return &g_array_index(story->writers, struct writer, index);
}

static void writer_end(struct run_story *story, guint index, int64_t now_ns)
{
    line_end(story, writer_at(story, index), now_ns);
    g_array_remove_index(story->writers, index);
}

/* Returns its index. */
static guint writer_need(struct run_story *story, const struct tracer_event *event)
{
    for (guint i = 0; i < story->writers->len; i++)
        if (writer_at(story, i)->thread == event->thread && writer_at(story, i)->stream == event->value)
            return i;
    if (story->writers->len == WRITERS_MAX)
        writer_end(story, 0, event->time_ns);
    struct writer writer = {.process = event->process,
                            .thread = event->thread,
                            .stream = event->value,
                            .part = event->part,
                            .line = g_string_new(NULL)};
    return g_array_append_val(story->writers, writer)->len - 1;
}

static void output_take(struct run_story *story, const struct tracer_event *event, const char *bytes)
{
    guint index = writer_need(story, event);
    struct writer *writer = writer_at(story, index);
    story->read_bytes += event->bytes;
    for (const char *at = bytes; at < bytes + event->bytes; at++) {
        if (*at == '\n' || *at == '\r')
            line_end(story, writer, event->time_ns);
        else if (writer->in_escape || *at == '\033')
            writer->in_escape = !g_ascii_isalpha(*at);
        else if (writer->line->len < LINE_BYTES_MAX)
            g_string_append_c(writer->line, *at == '\t' || *at == '\0' ? ' ' : *at);
    }
    if (writer->line->len == 0 && !writer->in_escape)
        g_array_remove_index(story->writers, index);
}

void run_story_hear(struct run_story *story, const struct tracer_event *event, const char *bytes)
{
    story->has_events = true;
    if (event->kind == TRACER_EVENT_OUTPUT)
        output_take(story, event, bytes);
    if (event->is_main && event->kind == TRACER_EVENT_EXECUTED && (story->ended >> event->part & 1) != 0)
        run_story_acted(story, event->time_ns, event->part, "starts again", NULL);
    if (event->is_main)
        story->ended = (story->ended & ~((uint32_t)(event->kind == TRACER_EVENT_EXECUTED) << event->part)) |
                       (uint32_t)(event->kind == TRACER_EVENT_ENDED) << event->part;
    for (guint i = 0; event->kind == TRACER_EVENT_ENDED && i < story->writers->len;) {
        if (writer_at(story, i)->process == event->process)
            writer_end(story, i, event->time_ns);
        else
            i++;
    }
}

void run_story_listen(struct run_story *story, int64_t now_ns)
{
    char bytes[READ_BYTES];
    for (ssize_t count = READ_BYTES; count == READ_BYTES && !story->has_events;) {
        count = pread(story->output, bytes, sizeof bytes, story->read_bytes);
        if (count > 0)
            output_take(story, &(struct tracer_event){.time_ns = now_ns, .bytes = (uint32_t)count}, bytes);
    }
    if (story->read_bytes - story->freed_bytes > (off_t)2 * OUTPUT_BYTES_MAX) {
        story->freed_bytes = story->read_bytes - OUTPUT_BYTES_MAX;
        fallocate(story->output, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, story->freed_bytes);
    }
}

const char *run_story_output(const struct run_story *story)
{
    return story->kept->str;
}

/* ---- the selection ---- */

static char *entry_words(const struct entry *entry)
{
    static const char *const words[COUNTS][3] = {{"publishes ", " message", " messages"},
                                                 {"gets ", " confirm", " confirms"},
                                                 {"gets ", " nack", " nacks"},
                                                 {"gets ", " message back", " messages back"},
                                                 {"receives ", " message", " messages"},
                                                 {"acknowledges ", "", ""},
                                                 {"rejects ", "", ""},
                                                 {"", " job is wanted", " jobs are wanted"},
                                                 {"", " job is done", " jobs are done"}};
    GString *text = g_string_new(entry->text);
    g_autoptr(GPtrArray) parts = g_ptr_array_new_with_free_func(g_free);
    for (enum count kind = 0; kind < COUNTS; kind++)
        if (entry->traffic[kind] > 0)
            g_ptr_array_add(parts, g_strdup_printf("%s%" G_GUINT64_FORMAT "%s", words[kind][0], entry->traffic[kind],
                                                   words[kind][entry->traffic[kind] == 1 ? 1 : 2]));
    g_autofree char *list = list_words(parts);
    if (entry->text == NULL)
        g_string_printf(text, "%s%s", entry->source == OF_BROKER ? "it " : "", list);
    if (entry->repeats > 0)
        g_string_append_printf(text, " (and %" G_GUINT64_FORMAT " like it until " MOMENT ")", entry->repeats,
                               (double)entry->until_ns / NS_PER_S);
    else if (entry->until_ns - entry->time_ns >= NS_PER_MS)
        g_string_append_printf(text, " (until " MOMENT ")", (double)entry->until_ns / NS_PER_S);
    return g_string_free(text, FALSE);
}

static void line_json(struct json *json, int64_t time_ns, const char *source, const char *text)
{
    json_open(json, NULL, '{');
    json_decimal(json, "time", time_ns, 9);
    json_string(json, "source", source);
    json_string(json, "text", text);
    json_close(json, '}');
}

/* A fault is told at the end of its turn, so it can follow its own effects in the list. */
static gint entry_compare(gconstpointer one, gconstpointer other)
{
    const struct entry *a = one, *b = other;
    return a->time_ns != b->time_ns
               ? (a->time_ns > b->time_ns) - (a->time_ns < b->time_ns)
               : (a->source != OF_FAULT && a->text != NULL) - (b->source != OF_FAULT && b->text != NULL);
}

/* They usually name the error, even if they repeat an earlier line. */
static void last_words_add(struct run_story *story, int64_t now_ns)
{
    guint at = story->entries->len;
    while (at > 0 && entry_at(story, at - 1)->source != OF_OUTPUT)
        at--;
    g_hash_table_remove_all(story->shapes);
    if (at > 0 && story->last != NULL && !g_str_equal(entry_at(story, at - 1)->text, story->last))
        entry_add(story, now_ns, OF_OUTPUT, story->last);
}

void run_story_json(struct json *json, struct run_story *story, const struct guest_end *end)
{
    if (end->how == GUEST_EXITED) /* otherwise the rest answers the signal that has ended the run */
        run_story_listen(story, end->time_ns);
    while (story->writers->len > 0)
        writer_end(story, 0, end->time_ns);
    if (end->status != 0)
        last_words_add(story, end->time_ns);
    g_array_sort(story->entries, entry_compare);
    int64_t injected_ns = story->injected_ns == NS_NEVER ? 0 : story->injected_ns;
    guint early[SOURCES] = {0}, all[SOURCES] = {0}, passed[SOURCES] = {0}, left_out[SOURCES] = {0};
    for (guint i = 0; i < story->entries->len; i++) {
        all[entry_at(story, i)->source]++;
        early[entry_at(story, i)->source] += entry_at(story, i)->time_ns < injected_ns;
    }
    json_open(json, "story", '[');
    for (guint i = 0; i < story->entries->len; i++) {
        const struct entry *entry = entry_at(story, i);
        enum source source = entry->source;
        guint place = passed[source]++, middle = early[source] + sources[source].after;
        if (place + sources[source].before < early[source])
            continue;
        bool in_middle = place >= middle && place + sources[source].last < all[source] &&
                         all[source] > middle + sources[source].last + 1;
        if (in_middle && left_out[source]++ > 0)
            continue;
        g_autofree char *text = in_middle
                                    ? g_strdup_printf("... %u more lines", all[source] - middle - sources[source].last)
                                    : entry_words(entry);
        line_json(json, entry->time_ns, sources[source].name, text);
    }
    g_autofree char *ending = end->how == GUEST_EXITED ? g_strdup_printf("the command ends with status %u", end->status)
                                                       : g_strdup("the command still runs, and crashq ends the run");
    line_json(json, end->time_ns, "end", ending);
    json_close(json, ']');
}
