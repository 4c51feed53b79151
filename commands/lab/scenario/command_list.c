/* crashq list: lists or searches the keys and words that scenarios can use. */
#include <string.h>

#include "analysis/figure/figure.h"
#include "analysis/report/report.h"
#include "commands/cli/cli.h"
#include "commands/lab/scenario/examples.h"
#include "commands/lab/scenario/key_type.h"
#include "models/base/marks.h"
#include "sim/scenario/measure.h"
#include "sim/scenario/profiles/profile_limits.h"
#include "sim/scenario/suggestions/key_search.h"
#include "sim/scenario/suggestions/term_suggestions.h"
#include "sim/scenario/yaml/distribution.h"
#include "sim/scenario/yaml/value.h"

enum { HITS_SHOWN = 6, EXAMPLES_SHOWN = 3 };

struct list_options {
    GPtrArray *files;
    bool all;
};

/* The tables have no heads, so that each indented line begins with a name. */
static struct page_table *list_table(struct report *report, const char *caption)
{
    return report_table(report, caption, "k:|t:");
}

static G_GNUC_PRINTF(3, 4) void entry_add(struct page_table *table, const char *name, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    cell_add(table, name);
    cell_take(table, g_strdup_vprintf(format, arguments));
    va_end(arguments);
}

static void list_properties(struct report *report)
{
    struct page_table *table = list_table(report, "");
    for (enum property property = 0; property < PROPERTY_COUNT; property++)
        entry_add(table, property_name(property), "%s", property_description(property));
}

/* "kill: S", "cut: A <-> B" */
static char *fault_syntax(const struct fault_kind *kind)
{
    static const char *const of_scope[] = {[FAULT_OF_ACTORS] = "S",
                                           [FAULT_OF_LINK] = "A <-> B",
                                           [FAULT_OF_GROUPS] = "[[A], [B, C]]",
                                           [FAULT_OF_BORDER] = "S"};
    if (kind->impairs)
        return g_strdup_printf("%s: %s", kind->keys[0].name, kind->keys[0].shape == KEY_SHARE ? "10%" : "200ms");
    const char *target = kind->targets == FAULT_CONSUMERS   ? "consumer C"
                         : kind->targets == FAULT_PRODUCERS ? "producer P"
                         : kind->part != NULL               ? "{...}"
                                                            : of_scope[kind->scope];
    return g_strdup_printf("%s: %s", kind->keys[0].name, target);
}

static void fault_add(struct page_table *table, const struct fault_kind *kind)
{
    g_autofree char *syntax = fault_syntax(kind);
    entry_add(table, syntax, "%s", kind->keys[0].line);
    for (const struct key *key = kind->keys + 1; key->name != NULL; key++) {
        g_autofree char *name = g_strconcat(key->place == IN_WEIGHTS ? "  weights." : "  ", key->name, NULL);
        entry_add(table, name, key->fallback != NULL ? "%s; default %s" : "%s", key->line, key->fallback);
    }
    if (kind->ends_with == NULL)
        return;
    g_autofree char *name = g_strconcat("  ", kind->ends_with, NULL), *length = duration_text(kind->lasts_ns);
    entry_add(table, name, "%s; default %s", key_find(IN_FAULT, kind->ends_with)->line,
              kind->lasts_ns > 0 ? length : "until the drain");
}

static void list_faults(struct report *report)
{
    struct page_table *table = list_table(report, "");
    for (size_t i = 0; fault_kinds[i] != NULL; i++)
        fault_add(table, fault_kinds[i]);
    table = list_table(report, "targets (S)");
    entry_add(table, "n1, [n1, n2], all", "nodes by their names, or all nodes");
    entry_add(table, "random, 2 random", "nodes chosen at random when the fault occurs");
    entry_add(table, "leader of Q, followers of Q",
              "nodes by their role in a replicated queue; also: 2 random followers of Q");
    entry_add(table, "replicas of Q, minority of Q",
              "nodes that hold the queue; also: majority of Q, 2 random replicas of Q");
    entry_add(table, "zone Z", "the nodes of a zone, and the clients there that the fault applies to");
    entry_add(table, "producer P [I], consumer C [I]", "clients: a whole group, or number I of it (also: P.I)");
    entry_add(table, "dependency D", "for kill, pause and slow-cpu: a service that jobs call");
    entry_add(table, "program, node of program",
              "in 'crashq serve': the real clients, and a node that they use; also: nodes of program");
    entry_add(table, "role R [I]",
              "for kill, stop, pause and disconnect: one command of that program, or its copy number I");
}

static void list_distributions(struct report *report)
{
    struct page_table *table = list_table(report, "");
    entry_add(table, "5ms", "constant");
    for (const struct distribution_form *form = distribution_forms; form->name != NULL; form++)
        entry_add(table, form->example, "%s", form->line);
}

static void list_plots(struct report *report)
{
    struct page_table *table = list_table(report, "");
    for (size_t i = 0; figure_kinds[i].name != NULL; i++)
        entry_add(table, figure_kinds[i].name, "%s", figure_kinds[i].line);
}

static void list_marks(struct report *report)
{
    struct page_table *table = list_table(report, "");
    for (size_t i = 0; i < MARK_COUNT; i++)
        entry_add(table, mark_rows[i].name, "%s", mark_rows[i].help);
}

static void list_events(struct report *report)
{
    static const char *const actors[] = {[0] = "-",
                                         [FAULT_NODES] = "nodes",
                                         [FAULT_PRODUCERS] = "producers",
                                         [FAULT_CONSUMERS] = "consumers",
                                         [FAULT_PROGRAM] = "program",
                                         [FAULT_NODES | FAULT_PRODUCERS | FAULT_CONSUMERS] = "nodes, clients"};
    struct page_table *table = report_table(report, "", "k:|k:|t:");
    for (enum event_kind kind = 0; kind < EVENT_KINDS; kind++) {
        cell_add(table, event_rows[kind].name);
        entry_add(table, actors[event_rows[kind].triggers], "%s", event_rows[kind].line);
    }
    report_add(report, BLOCK_TEXT, "a fault can wait for an event: {when: {event: elected, of: n2}, kill: n1}");
    report_add(report, BLOCK_TEXT,
                "the second column lists the possible values of 'of'; -: no fault can wait for it");
}

static void list_measures(struct report *report)
{
    static const char *const bare[] = {
        [BARE_EXACTLY] = "exactly", [BARE_AT_LEAST] = "at least", [BARE_AT_MOST] = "at most"};
    struct page_table *table = report_table(report, "", "k:|k:|t:");
    for (const struct measure_row *row = measure_rows; row->pattern != NULL; row++) {
        cell_add(table, row->pattern);
        entry_add(table, bare[row->bare], "%s", row->line);
    }
    report_add(
        report, BLOCK_TEXT,
        "the second column is the default comparison in 'expect': 'confirm.p99: 200ms' means at most 200 ms.");
    report_add(report, BLOCK_TEXT,
                "each queue has its own messages, outage, availability and latency: queues.orders.messages.lost");
    report_add(report, BLOCK_TEXT, "the expectation 'harm: none' covers all harm at once: see 'crashq list harms'");
    table = list_table(report, "short names in 'expect', also for a queue: queues.orders.lost");
    for (const struct measure_short *row = measure_shorts; row->name != NULL; row++) {
        const char *rest = g_str_has_suffix(row->name, ".") ? "X" : "";
        g_autofree char *name = g_strconcat(row->name, rest, NULL);
        entry_add(table, name, "%s%s", row->line != NULL ? row->line : row->path, rest);
    }
}

static void list_harms(struct report *report)
{
    struct page_table *table = list_table(report, "names in 'expect: {harm: {NAME: LIMIT}}', the worst first");
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++) {
        const struct harm_name *own = &harm_names()[harm_name_of_kind(kind)];
        g_autofree char *name = g_strconcat("  ", own->name, NULL);
        if (kind == harm_kinds || kind[-1].severity != kind->severity)
            entry_add(table, harm_names()[harm_name_of_severity(kind->severity)].name, "%s",
                      harm_is_time(kind) ? "the longest of these times:" : "the sum of these counts:");
        entry_add(table, name, "%s", own->line);
    }
    report_add(report, BLOCK_TEXT,
                "'harm: none' fails on each of them. 'harm: {duplicates: any, outage: 10s}' permits two.");
    report_add(report, BLOCK_TEXT, "delayed messages use the 'outage' limit unless they have their own.");
}

static void profiles_add(struct page_table *table, const struct profile *const *profiles)
{
    bool of_brokers = profiles == broker_profiles;
    for (; *profiles != NULL; profiles++) {
        g_autoptr(GString) designs = g_string_new(NULL);
        for (enum design design = 0; of_brokers && design < DESIGNS; design++)
            if (profile_has_design(*profiles, design))
                g_string_append_printf(designs, "%s%s", designs->len > 0 ? ", " : "; designs: ", design_names[design]);
        entry_add(table, (*profiles)->name, "%s %s%s", (*profiles)->title, (*profiles)->version, designs->str);
    }
}

static void list_profiles(struct report *report)
{
    profiles_add(list_table(report, "values of 'profile:', and the broker whose source they follow"), broker_profiles);
    profiles_add(list_table(report, "values of 'client:', and the library whose source they follow"), client_profiles);
    report_add(report, BLOCK_TEXT, "'crashq run FILE --explain' prints each value with its source.");
}

struct key_listing {
    struct report *report;
    bool all;  /* false: only the basic keys, without their tier and type */
    int place; /* of the last key that was added */
};

/* The keys of a place stand together, in a table under its name. */
static void key_add(struct key_listing *listing, const struct key *key)
{
    static const char *const tiers[] = {
        [TIER_BASIC] = "basic", [TIER_ADVANCED] = "advanced", [TIER_PROFILED] = "profiles"};
    if (!listing->all && key->tier != TIER_BASIC)
        return;
    if (key->place != listing->place)
        report_table(listing->report, key_place_name(key->place), listing->all ? "k:|k:|t:" : "k:|t:");
    listing->place = key->place;
    struct page_table *table = &report_last(listing->report)->table;
    cell_add(table, key->name);
    GString *text = g_string_new(NULL);
    if (listing->all) {
        g_autofree char *type = key_type_text(key);
        cell_add(table, tiers[key->tier]);
        g_string_printf(text, "[%s] ", type);
    }
    g_string_append_printf(text, key->fallback != NULL ? "%s (default %s)" : "%s", key->line, key->fallback);
    cell_take(table, g_string_free(text, FALSE));
}

/* Keys that only some faults have; each name once. */
static void fault_keys_add(struct key_listing *listing)
{
    for (size_t i = 0; fault_kinds[i] != NULL; i++)
        for (const struct key *key = fault_kinds[i]->keys; key->name != NULL; key++)
            if (key->place == IN_FAULT && key_find(IN_FAULT, key->name) == key)
                key_add(listing, key);
    for (size_t i = 0; fault_kinds[i] != NULL; i++) /* random faults have mappings of their own */
        for (const struct key *key = fault_kinds[i]->keys; key->name != NULL; key++)
            if (key->place != IN_FAULT)
                key_add(listing, key);
}

static void keys_add(struct report *report, bool all)
{
    struct key_listing listing = {report, all, .place = -1};
    for (const struct key *key = keys; key->name != NULL; key++) {
        key_add(&listing, key);
        if (key->place == IN_FAULT && key[1].place != IN_FAULT)
            fault_keys_add(&listing);
    }
}

static void list_keys(struct report *report)
{
    keys_add(report, false);
    report_add(report, BLOCK_TEXT,
               "these are the basic keys; 'crashq list WORD' searches all, and 'crashq list keys --all' prints them");
}

static void list_all_keys(struct report *report)
{
    keys_add(report, true);
    report_add(report, BLOCK_TEXT,
                "the second column is the tier; profiles: 'profile:' or 'client:' sets the key, and you seldom do");
}

static const struct list {
    const char *name;
    void (*add)(struct report *report);
    void (*add_all)(struct report *report); /* NULL: `add` leaves nothing out */
} lists[] = {{"faults", .add = list_faults},
             {"properties", .add = list_properties},
             {"measures", .add = list_measures},
             {"harms", .add = list_harms},
             {"distributions", .add = list_distributions},
             {"events", .add = list_events},
             {"marks", .add = list_marks},
             {"plots", .add = list_plots},
             {"profiles", .add = list_profiles},
             {"keys", .add = list_keys, .add_all = list_all_keys}};

static const char *topic_at(size_t index)
{
    return index < G_N_ELEMENTS(lists) ? lists[index].name : NULL;
}

static const struct list *list_find(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(lists); i++)
        if (strcmp(name, lists[i].name) == 0)
            return &lists[i];
    return NULL;
}

/* Explains why there is nothing to print. */
static int words_refuse(const char *words)
{
    g_autoptr(GString) names = g_string_new(NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(lists); i++)
        g_string_append_printf(names, "%s%s", i == 0 ? "" : i + 1 < G_N_ELEMENTS(lists) ? ", " : " or ", lists[i].name);
    if (*words == '\0')
        cli_say(stderr, "crashq: list needs a word to search for, or a topic: %s\n", names->str);
    else
        cli_say(stderr, "crashq: nothing mentions '%s'. Try another word, or a topic: %s\n", words, names->str);
    return EXIT_USAGE;
}

static int words_search(const char *words, bool all)
{
    g_autoptr(GPtrArray) hits = key_search(words, KEY_PLACES, all ? G_MAXUINT : HITS_SHOWN + 1);
    g_autofree char *examples = examples_search(words, all ? G_MAXUINT : EXAMPLES_SHOWN);
    g_autofree char *dashed = g_strdelimit(g_strdup(words), " ", '-');
    const char *advice = other_key_advice(KEY_PLACES, dashed);
    struct nearest topic = {.text = words};
    for (size_t i = 0; i < G_N_ELEMENTS(lists); i++)
        nearest_offer(&topic, lists[i].name);
    if (examples == NULL)
        return EXIT_IO;
    bool is_one_word = strchr(words, ' ') == NULL; /* a part of it is no hit */
    if (is_one_word && hits->len > 0 && !((const struct key_hit *)hits->pdata[0])->has_all_words && *words != '\0')
        g_ptr_array_set_size(hits, 0);
    if (hits->len == 0 && *examples == '\0' && advice == NULL && topic.best == NULL)
        return words_refuse(words);
    bool has_more = !all && hits->len > HITS_SHOWN;
    g_ptr_array_set_size(hits, (gint)hits->len - has_more);
    g_autofree char *text = key_hits_text(hits);
    if (advice != NULL)
        cli_print_line("%s: %s", words, advice);
    cli_print(text); /* a report would wrap the lines to paste */
    if (*examples != '\0')
        cli_print("  examples\n");
    cli_print(examples);
    if (has_more)
        cli_print_line("--all prints more hits.");
    if (topic.best != NULL)
        cli_print_line("For the whole topic: crashq list %s", topic.best);
    return EXIT_HELD;
}

static int list_main(const void *parsed)
{
    const struct list_options *options = parsed;
    g_autoptr(GString) words = g_string_new(NULL);
    bool only_topics = options->files->len > 0;
    for (guint i = 0; i < options->files->len; i++) {
        g_string_append_printf(words, "%s%s", i > 0 ? " " : "", (const char *)options->files->pdata[i]);
        only_topics &= list_find(options->files->pdata[i]) != NULL;
    }
    if (words->len == 0 && !options->all)
        return words_refuse("");
    if (!only_topics)
        return words_search(words->str, options->all);
    struct report *report = report_new();
    for (guint i = 0; i < options->files->len; i++) {
        const struct list *list = list_find(options->files->pdata[i]);
        (options->all && list->add_all != NULL ? list->add_all : list->add)(report);
    }
    report_print(report);
    return EXIT_HELD;
}

static const char about[] =
    "Searches the keys, faults, measures and examples for your words, such as retry, burst or visibility timeout.\n"
    "Each hit has lines to paste, with the names that 'crashq init' uses. A line replaces a key of the same name.\n"
    "\n"
    "With a topic, it describes each entry, one per line. The topics are keys, faults, measures, harms, properties,\n"
    "events, marks (coverage points for hunts), distributions, plots and profiles (real brokers and clients).";

#define OPTIONS struct list_options
static const struct option_row rows[] = {
    {ARGUMENTS("WORD...|TOPIC...", files), .word_at = topic_at},
    {"all", NULL, "print every hit, or every key with its tier instead of only the basic ones", FLAG(all)},
};

const struct command command_list = {
    .name = "list",
    .line = "search the keys, faults, measures and examples, or list a topic",
    .about = about,
    OPTION_TABLE(rows),
    .run = list_main,
};
