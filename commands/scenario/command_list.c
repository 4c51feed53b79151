/* crashq list: the keys and words that scenarios can use. */
#include <stdio.h>
#include <string.h>

#include "analysis/figure/door.h"
#include "analysis/story/door.h"
#include "commands/cli/door.h"
#include "models/base/marks.h"
#include "models/oracle/oracle.h"
#include "sim/scenario/distribution.h"
#include "sim/scenario/keys.h"
#include "sim/scenario/measure.h"
#include "sim/scenario/profile.h"
#include "sim/scenario/value.h"

struct list_options {
    GPtrArray *files;
};

static void list_properties(void)
{
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        printf("  %-21s %s\n", property_name((enum property)property), property_description((enum property)property));
}

static void list_rows(const char *const rows[][2], size_t count)
{
    for (size_t i = 0; i < count; i++)
        printf("  %-34s %s\n", rows[i][0], rows[i][1]);
}

/* "kill: S", "cut: A <-> B" */
static char *fault_syntax(const struct fault_kind *kind)
{
    static const char *const of_scope[] = {[FAULT_OF_ACTORS] = "S",
                                           [FAULT_OF_LINK] = "A <-> B",
                                           [FAULT_OF_GROUPS] = "[[A], [B, C]]",
                                           [FAULT_OF_BORDER] = "S"};
    const char *target = kind->targets == FAULT_CONSUMERS   ? "consumer C"
                         : kind->targets == FAULT_PRODUCERS ? "producer P"
                         : kind->part != NULL               ? "{...}"
                                                            : of_scope[kind->scope];
    return g_strdup_printf("%s: %s", kind->keys[0].name, target);
}

static void list_faults(void)
{
    for (size_t i = 0; fault_kinds[i] != NULL; i++) {
        g_autofree char *syntax = fault_syntax(fault_kinds[i]);
        printf("  %-26s %s\n", syntax, fault_kinds[i]->keys[0].line);
        for (const struct key *key = fault_kinds[i]->keys + 1; key->name != NULL; key++) {
            g_autofree char *name = g_strconcat(key->place == IN_WEIGHTS ? "weights." : "", key->name, NULL);
            printf("    %-24s %s%s%s\n", name, key->line, key->fallback != NULL ? "; default " : "",
                   key->fallback != NULL ? key->fallback : "");
        }
        if (fault_kinds[i]->ends_with == NULL)
            continue;
        g_autofree char *length = duration_text(fault_kinds[i]->lasts_ns);
        const char *line = key_find(IN_FAULT, fault_kinds[i]->ends_with)->line;
        printf("    %-24s %s; default %s\n", fault_kinds[i]->ends_with, line,
               fault_kinds[i]->lasts_ns > 0 ? length : "until the drain");
    }
    static const char *const targets[][2] = {
        {"n1, [n1, n2], all", "nodes by their names, or all nodes"},
        {"random, 2 random", "nodes drawn at random when the fault strikes"},
        {"leader of Q, followers of Q", "nodes by their role in a replicated queue; also: 2 random followers of Q"},
        {"replicas of Q, minority of Q", "nodes that hold the queue; also: majority of Q, 2 random replicas of Q"},
        {"producer P [I], consumer C [I]", "clients: a whole group, or number I of it (also: P.I)"},
    };
    printf("\ntargets (S)\n");
    list_rows(targets, G_N_ELEMENTS(targets));
}

static void list_distributions(void)
{
    printf("  %-34s %s\n", "5ms", "constant");
    for (const struct distribution_form *form = distribution_forms; form->name != NULL; form++)
        printf("  %-34s %s\n", form->example, form->line);
}

static void list_plots(void)
{
    for (size_t i = 0; figure_kinds[i].name != NULL; i++)
        printf("  %-34s %s\n", figure_kinds[i].name, figure_kinds[i].line);
}

static void list_marks(void)
{
    for (size_t i = 0; i < MARK_COUNT; i++)
        printf("  %-34s %s\n", mark_rows[i].name, mark_rows[i].help);
}

static void list_events(void)
{
    static const char *const actors[] = {[0] = "-",
                                         [FAULT_NODES] = "nodes",
                                         [FAULT_PRODUCERS] = "producers",
                                         [FAULT_CONSUMERS] = "consumers",
                                         [FAULT_NODES | FAULT_CONSUMERS] = "nodes, consumers",
                                         [FAULT_NODES | FAULT_PRODUCERS | FAULT_CONSUMERS] = "nodes, clients"};
    for (enum event_kind kind = 0; kind < EVENT_KINDS; kind++)
        printf("  %-17s %-17s %s\n", event_rows[kind].name, actors[event_rows[kind].triggers], event_rows[kind].line);
    printf("\na fault can wait for an event: {when: {event: elected, of: n2}, kill: n1}. The second column lists the "
           "possible\nvalues of 'of'; -: no fault can wait for it\n");
}

static void list_measures(void)
{
    static const char *const bare[] = {
        [BARE_EXACTLY] = "exactly", [BARE_AT_LEAST] = "at least", [BARE_AT_MOST] = "at most"};
    int width = 0;
    for (const struct measure_row *row = measure_rows; row->pattern != NULL; row++)
        width = MAX(width, (int)strlen(row->pattern));
    for (const struct measure_row *row = measure_rows; row->pattern != NULL; row++)
        printf("  %-*s  %-8s  %s\n", width, row->pattern, bare[row->bare], row->line);
    printf("\nthe second column is the comparison of a value without one: 'confirm.p99: 200ms' means at most 200 ms.\n"
           "\neach queue has the measures of messages, availability and latency, too: queues.orders.messages.lost\n"
           "\nshort names in 'expect', also for a queue: queues.orders.lost\n");
    for (const struct measure_short *row = measure_shorts; row->name != NULL; row++) {
        bool beginning = g_str_has_suffix(row->name, ".");
        g_autofree char *name = g_strconcat(row->name, beginning ? "X" : NULL, NULL);
        printf("  %-14s %s%s%s%s\n", name, row->path, beginning ? "X" : "", row->line != NULL ? ": " : "",
               row->line != NULL ? row->line : "");
    }
}

static void list_profiles_of(const char *heading, const struct profile *const *profiles)
{
    printf("%-20s read in the source of\n", heading);
    for (; *profiles != NULL; profiles++)
        printf("  %-18s %s %s\n", (*profiles)->name, (*profiles)->title, (*profiles)->version);
    printf("\n");
}

static void list_profiles(void)
{
    list_profiles_of("profile:", broker_profiles);
    list_profiles_of("client:", client_profiles);
    printf("'crashq run FILE --explain' prints each value with its source.\n");
}

static void list_key(const struct key *key)
{
    g_autofree char *fallback = key->fallback != NULL ? g_strdup_printf(" (default %s)", key->fallback) : g_strdup("");
    printf("  %-22s %s%s\n", key->name, key->line, fallback);
}

/* Keys that only some faults have; each name once. */
static void list_fault_keys(void)
{
    for (size_t i = 0; fault_kinds[i] != NULL; i++)
        for (const struct key *key = fault_kinds[i]->keys; key->name != NULL; key++)
            if (key->place == IN_FAULT && key_find(IN_FAULT, key->name) == key)
                list_key(key);
    for (size_t i = 0; fault_kinds[i] != NULL; i++) /* random faults have mappings of their own */
        for (const struct key *key = fault_kinds[i]->keys; key->name != NULL; key++) {
            if (key->place == IN_FAULT)
                continue;
            if (key->place != key[-1].place)
                printf("\n%s\n", key_place_name((enum key_place)key->place));
            list_key(key);
        }
}

/* The keys of a place stand together, under its name. */
static void list_keys(void)
{
    int place = -1;
    for (const struct key *key = keys; key->name != NULL; key++) {
        if (place == IN_FAULT && key->place != place)
            list_fault_keys();
        if (key->place != place)
            printf("%s%s\n", place < 0 ? "" : "\n", key_place_name((enum key_place)key->place));
        place = key->place;
        list_key(key);
    }
}

static const struct list {
    const char *name;
    void (*print)(void);
} lists[] = {{"faults", list_faults},
             {"properties", list_properties},
             {"measures", list_measures},
             {"distributions", list_distributions},
             {"events", list_events},
             {"marks", list_marks},
             {"plots", list_plots},
             {"profiles", list_profiles},
             {"keys", list_keys}};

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

static void list_unknown(const char *what)
{
    struct nearest nearest = {.text = what};
    fprintf(stderr, "crashq: list ");
    for (size_t list = 0; list < G_N_ELEMENTS(lists); list++) {
        nearest_offer(&nearest, lists[list].name);
        fprintf(stderr, "%s%s", list == 0 ? "" : list + 1 < G_N_ELEMENTS(lists) ? ", " : " or ", lists[list].name);
    }
    cli_say(stderr, "; there is no topic '%s'%s%s%s\n", what, nearest.best != NULL ? ", did you mean '" : "",
            nearest.best != NULL ? nearest.best : "", nearest.best != NULL ? "'?" : "");
}

static int list_main(const void *parsed)
{
    const struct list_options *options = parsed;
    int status = options->files->len > 0 ? EXIT_HELD : EXIT_USAGE;
    if (options->files->len == 0)
        fprintf(stderr, "crashq: list needs a topic: keys, faults, measures, properties, events, marks, distributions, "
                        "profiles or plots\n");
    for (guint i = 0; i < options->files->len; i++)
        if (list_find(options->files->pdata[i]) == NULL) {
            list_unknown(options->files->pdata[i]);
            status = EXIT_USAGE;
        }
    for (guint i = 0; status == EXIT_HELD && i < options->files->len; i++)
        list_find(options->files->pdata[i])->print();
    return status;
}

static const char about[] =
    "Explains the entries of a topic, one per line. Topics: keys, faults, measures, properties, events,\n"
    "marks (rare situations that a hunt looks for), distributions, plots, profiles (real brokers and clients).";

#define OPTIONS struct list_options
static const struct option_row rows[] = {
    {ARGUMENTS("TOPIC...", files), .word_at = topic_at},
};

const struct command command_list = {
    .name = "list",
    .line = "explain keys, faults, measures, properties, events, marks, distributions or plots",
    .about = about,
    OPTION_TABLE(rows),
    .run = list_main,
};
