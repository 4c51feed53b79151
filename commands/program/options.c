/* The options of the command line: one table for all commands. Each command names the options that it accepts. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "commands/cli/door.h"
#include "commands/program/describe.h"
#include "sim/scenario/keys.h"
#include "sim/scenario/load.h"
#include "sim/scenario/text_file.h"
#include "sim/scenario/value.h"

#define RUNS_FOR_PRECISION 1000u /* the default of --runs with --precision */
#define JOBS_MAX 1024u

/* Help of an option. A row for one command precedes the row for all others. */
static const char *const option_help[][4] = {
    {"runs", "N", "run each variant with N seeds (at least 2), starting at --seed", "compare"},
    {"only", "NAME,NAME,...", "compare these variants, in this order; 'base' is the scenario without a variant",
     "compare"},
    {"runs", "N", "search N seeds, starting at --seed (default: 1000)", "hunt"},
    {"minimize", "MEASURE", "find the lowest value of this measure; 'crashq list measures' lists them", "tune"},
    {"maximize", "MEASURE", "find the highest value of this measure", "tune"},
    {"vary", "PATH=A,B,...", "try each of these values; several --vary give all combinations", "tune"},
    {"runs", "N", "give the best candidates N seeds, and the winner N fresh ones (default: 30)", "tune"},
    {"swarm", NULL, "draw a whole scenario from each seed; FILE is optional, and its keys stay fixed", "hunt"},
    {"first", NULL, "stop at the first seed that breaks a property or an expectation, and do not reduce it", "hunt"},
    {"for", "TIME", "search for this long, such as 60s, or until --runs seeds are done", "hunt"},
    {"only", "NAME,NAME,...", "only events of these nodes and clients", "trace"},
    {"json", NULL, "print the problems as a JSON array with one object per file", "validate"},
    {"kind", "KIND", "the kind of figure; 'crashq list plots' lists them (default: depends on the results)", "plot"},
    {"measure", "PATH,...", "draw these measures; 'crashq list measures' lists them", "plot"},
    {"only", "NAME,NAME,...", "draw only these variants", "plot"},
    {"where", "PATH=VALUE,...", "of a sweep, draw only the combinations with these values; can be repeated", "plot"},
    {"along", "PATH", "the parameter of a sweep on the x axis (default: the one with the most values)", "plot"},
    {"panels", "PATH,...", "a panel for each value of these parameters of a sweep; the others become lines", "plot"},
    {"against", "PATH=VALUE", "draw the paired differences to this value of a sweep, or to a variant", "plot"},
    {"output", "FILE", "FILE.html, FILE.md or FILE.xml (default: standard output); short form: -o FILE", "report"},
    {"as", "FORMAT", "html, markdown or junit (default: by the name of the file)", "report"},
    {"as", "FORMAT", "openmetrics (default)", "export"},
    {"output", "FILE", "the file to write (default: standard output); short form: -o FILE", "export"},
    {"every", "TIME", "time between two samples (default: 1s, or more for a run of over an hour)", "export"},
    {"epoch", "DATE", "the run begins at this time (default: 2026-01-01T00:00:00Z)", "export"},
    {"every", "TIME", "Prometheus's scrape_interval and evaluation_interval (default: 15s)", "alerts"},
    {"measure", "NAME", "one of the measures above (default: down)", "probe"},
    {"queue", "NAME", "only this queue (default: the sum of all)", "probe"},
    {"warning", "RANGE", "warn outside this range, such as 10, 1: or 10:20; short form: -w RANGE", "probe"},
    {"critical", "RANGE", "the same for the status CRITICAL; short form: -c RANGE", "probe"},
    {"timeout", "TIME", "wait this long for an answer (default: 2s); short form: -t SECONDS", "probe"},
    {"for", "TIME", "measure a rate for this long (default: 1s)", "probe"},
    {"as", "FORMAT", "nagios (default); for Zabbix: value (only the number) or discovery (the queues)", "probe"},
    {"width", "LENGTH", "width of the figure, such as 88mm or 3.5in", "plot"},
    {"font", "LENGTH", "size of the text, such as 8pt; it does not depend on the width", "plot"},
    {"data", NULL, "also write the numbers to FILE.csv, and the gnuplot script to FILE.gp", "plot"},
    {"config", "FILE", "also read the settings of this rabbitmq.conf"},
    {"runs", "N", "run each case with N seeds, starting at --seed", "audit"},
    {"all", NULL, "print a row for each queue and failure, also with many queues", "audit"},
    {"broker", "NAME", "rabbitmq or nats", "live"},
    {"broker-dir", "DIR", "the broker is installed below DIR (default: on PATH)", "live"},
    {"against", "RESULT", "start no broker, and compare with an earlier result or its measured.json", "live"},
    {"runs", "N", "measure N times, each with a new cluster and the next seed", "live"},
    {"jobs", "N", "use N cores for the prediction (default: all)", "live"},
    {"port", "N", "the AMQP port of the first node (default: 5672); the others follow. 0: free ports", "serve"},
    {"metrics-port", "N", "serve /metrics for Prometheus on this port and the following ones. 0: free ports", "serve"},
    {"listen", "ADDRESS", "instead of loopback; needs your own password in the variable CRASHQ_PASSWORD", "serve"},
    {"quiet", NULL, "print no faults, and the result only if something failed", "serve"},
    {"port", "N", "the first port of the server (default: the variable CRASHQ_SERVER, or 5672)", "fault"},
    {"quiet", NULL, "print only errors", "fault"},
    {"seed", "N", "seed of all random values: a number, or a commit hash of 7 to 40 hexadecimal digits"},
    {"runs", "N", "run N seeds, starting at --seed"},
    {"set", "PATH=VALUE", "override a key, as in --set queues.orders.fsync=never; can be repeated"},
    {"vary", "PATH=A,B,...", "run with each of these values; several --vary give all combinations"},
    {"precision", "SHARE", "add seeds, up to --runs (1000), until the intervals of measures in 'expect' are within 5%"},
    {"only", "NAME", "use this variant of the scenario"},
    {"jobs", "N", "use N cores (default: all); the results do not depend on it"},
    {"shard", "I/N", "run only part I of N, from 1/N to N/N; 'crashq merge' joins the parts"},
    {"on", "slurm", "run the shards as a Slurm job array, each on --jobs cores (default: 1), and merge them"},
    {"shards", "N", "with --on: divide the runs into N shards"},
    {"out", "DIR", "write the results to DIR, which must not exist unless --force is given"},
    {"memory", "SIZE", "use at most this much memory, such as 4GB (default: three quarters of the free memory)"},
    {"states", "N", "stop after N states; the same as --set check.states=N"},
    {"around", "TIME", "everything that happened within 100 ms of this time"},
    {"all", NULL, "every event, also those of all messages"},
    {"as", "FORMAT", "text (default), jsonl (an object per event), svg (a diagram) or perfetto (for ui.perfetto.dev)"},
    {"output", "FILE", "the figure to write: FILE.svg, FILE.png or FILE.pdf; short form: -o FILE"},
    {"json", NULL, "print the result as JSON instead of the table"},
    {"quiet", NULL, "print no progress"},
    {"explain", NULL, "print the scenario with all defaults, and run nothing"},
    {"show-faults", NULL, "print the faults of this seed as a list with fixed times and targets, and write no result"},
    {"verify-determinism", NULL, "run twice in separate processes and compare all events; print and write no result"},
    {"resume", NULL, "continue from the seeds that this command has finished, up to --runs seeds in all"},
    {"force", NULL, "replace the results in an existing directory"},
};

static gboolean command_takes(const struct command *command, const char *option)
{
    g_auto(GStrv) options = g_strsplit(command->options, " ", -1);
    return g_strv_contains((const char *const *)options, option);
}

static const char *const *option_row(const struct command *command, const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(option_help); i++)
        if (strcmp(option_help[i][0], name) == 0 &&
            (option_help[i][3] == NULL || strcmp(option_help[i][3], command->name) == 0))
            return option_help[i];
    return NULL;
}

bool option_at(const struct command *command, size_t index, struct option_text *ret_option)
{
    for (size_t i = 0; i < G_N_ELEMENTS(option_help); i++) {
        const char *const *row = option_help[i];
        if (command_takes(command, row[0]) && option_row(command, row[0]) == row && index-- == 0) {
            *ret_option = (struct option_text){.name = row[0], .value = row[1], .line = row[2]};
            return true;
        }
    }
    return false;
}

void options_help(const struct command *command)
{
    printf("usage: crashq %s [options] %s\n\n%s\n\n", command->name, command->takes, command->about);
    struct option_text option;
    for (size_t i = 0; option_at(command, i, &option); i++) {
        g_autofree char *word = g_strconcat("--", option.name, option.value != NULL ? " " : "", option.value, NULL);
        printf("  %-22s %s\n", word, option.line);
    }
    printf("  %-22s %s\n", "--help", "print this help");
    if (strstr(command->takes, "FILE") != NULL)
        printf("  %-22s %s\n", "-", "as FILE: read the scenario from standard input");
}

static void option_unknown(const struct command *command, const char *word)
{
    struct nearest nearest = {.text = word};
    g_auto(GStrv) options = g_strsplit(command->options, " ", -1);
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; options[i] != NULL; i++) {
        g_ptr_array_add(names, g_strconcat("--", options[i], NULL));
        nearest_offer(&nearest, names->pdata[i]);
    }
    if (nearest.best != NULL)
        cli_say(stderr, "crashq: 'crashq %s' has no option '%s', did you mean '%s'?\n", command->name, word,
                nearest.best);
    else
        cli_say(stderr, "crashq: 'crashq %s' has no option '%s'; see 'crashq %s --help'\n", command->name, word,
                command->name);
}

static gboolean parse_number(const char *option, const char *text, guint64 least, guint64 most, guint64 *ret_number)
{
    if (g_ascii_string_to_unsigned(text, 10, least, most, ret_number, NULL))
        return TRUE;
    cli_say(stderr, "crashq: --%s takes a whole number from %" G_GUINT64_FORMAT " to %" G_GUINT64_FORMAT ", not '%s'\n",
            option, least, most, text);
    return FALSE;
}

static gboolean parse_size(const char *option, const char *text, guint64 *ret_bytes)
{
    g_autofree char *problem = value_size(text, ret_bytes);
    if (problem == NULL && *ret_bytes > 0)
        return TRUE;
    cli_say(stderr, "crashq: --%s takes a size above 0, such as 500MB or 4GB, not '%s'\n", option, text);
    return FALSE;
}

static gboolean parse_duration(const char *option, const char *text, gint64 *ret_ns)
{
    g_autofree char *problem = value_duration(text, ret_ns);
    if (problem == NULL && *ret_ns > 0)
        return TRUE;
    cli_say(stderr, "crashq: --%s takes a duration above 0, such as 60s or 10m, not '%s'\n", option, text);
    return FALSE;
}

/* Plugins of Nagios take seconds without a unit. */
static gboolean parse_timeout(const char *text, gint64 *ret_ns)
{
    g_autofree char *whole = g_strconcat(text, text[strspn(text, G_CSET_DIGITS ".")] == '\0' ? "s" : "", NULL);
    return parse_duration("timeout", whole, ret_ns);
}

/* A commit hash counts with its first 7 digits, so that a short one is the same seed. Decimal digits are a number. */
static gboolean parse_seed(const char *text, guint64 *ret_seed)
{
    enum { HASH_MIN = 7, HASH_MAX = 40 };
    size_t length = strlen(text);
    gboolean digits = length > 0 && strspn(text, G_CSET_DIGITS) == length;
    if (!digits && length >= HASH_MIN && length <= HASH_MAX && strspn(text, G_CSET_DIGITS "abcdefABCDEF") == length) {
        g_autofree char *head = g_strndup(text, HASH_MIN);
        *ret_seed = g_ascii_strtoull(head, NULL, 16);
        return TRUE;
    }
    if (g_ascii_string_to_unsigned(text, 10, 0, G_MAXUINT64, ret_seed, NULL))
        return TRUE;
    cli_say(stderr,
            "crashq: --seed takes a whole number from 0 to %" G_GUINT64_FORMAT
            " or a commit hash of %d to %d hexadecimal digits, not '%s'%s\n",
            G_MAXUINT64, HASH_MIN, HASH_MAX, text, digits ? ", which is too large" : "");
    return FALSE;
}

static gboolean parse_shard(const char *text, struct options *options)
{
    g_auto(GStrv) parts = g_strsplit(text, "/", 2);
    guint64 number, count;
    if (g_strv_length(parts) == 2 && g_ascii_string_to_unsigned(parts[1], 10, 1, SHARDS_MAX, &count, NULL) &&
        g_ascii_string_to_unsigned(parts[0], 10, 1, count, &number, NULL)) {
        options->shard = (guint)number;
        options->shard_count = (guint)count;
        return TRUE;
    }
    cli_say(stderr, "crashq: --shard takes I/N with I from 1 to N and N up to %u, such as 1/4, not '%s'\n", SHARDS_MAX,
            text);
    return FALSE;
}

static gboolean parse_scheduler(const char *text)
{
    if (strcmp(text, "slurm") == 0)
        return TRUE;
    cli_say(stderr, "crashq: --on takes 'slurm', not '%s'. With other schedulers, use --shard\n", text);
    return FALSE;
}

static gboolean parse_precision(const char *text, double *ret_share)
{
    uint32_t ppm = 0;
    g_autofree char *problem = value_share(text, &ppm);
    *ret_share = (double)ppm / 1e6;
    if (problem == NULL && ppm > 0)
        return TRUE;
    cli_say(stderr, "crashq: --precision takes a share above 0, such as 5%%, not '%s'\n", text);
    return FALSE;
}

static gboolean parse_length(const char *option, const char *text, double *ret_inches)
{
    static const struct {
        const char *name;
        double per_inch, least, most;
    } units[] = {{"mm", 25.4, 1, 1000}, {"cm", 2.54, 0.1, 100}, {"in", 1, 0.04, 40}, {"pt", 72, 3, 2880}};
    char *end;
    double length = g_ascii_strtod(text, &end);
    for (size_t i = 0; i < G_N_ELEMENTS(units); i++)
        if (end != text && strcmp(end, units[i].name) == 0 && length >= units[i].least && length <= units[i].most) {
            *ret_inches = length / units[i].per_inch;
            return TRUE;
        }
    cli_say(stderr, "crashq: --%s takes a length such as 88mm, 3.5in or 8pt, not '%s'\n", option, text);
    return FALSE;
}

/* The member for an option whose value is any text; NULL: it is another option. */
static char **option_text_member(struct options *options, const char *name)
{
    const struct {
        const char *name;
        char **member;
    } texts[] = {{"along", &options->along},     {"panels", &options->panels},
                 {"port", &options->port}, {"metrics-port", &options->metrics_port}, {"listen", &options->listen},
                 {"out", &options->out},         {"only", &options->only},     {"around", &options->around},
                 {"epoch", &options->epoch},     {"queue", &options->queue},
                 {"warning", &options->warning}, {"critical", &options->critical},
                 {"minimize", &options->minimize}, {"maximize", &options->maximize},
                 {"as", &options->as},           {"kind", &options->kind},     {"measure", &options->measure},
                 {"output", &options->figure},   {"broker", &options->broker}, {"broker-dir", &options->broker_dir},
                 {"against", &options->against}, {"config", &options->config}};
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++)
        if (strcmp(name, texts[i].name) == 0)
            return texts[i].member;
    return NULL;
}

static gboolean option_take(struct options *options, const char *name, const char *value)
{
    guint64 number = 0;
    char **text = option_text_member(options, name);
    if (strcmp(name, "seed") == 0)
        return options->seed_given = parse_seed(value, &options->seed);
    if (strcmp(name, "runs") == 0)
        return options->runs_given = parse_number(name, value, 1, RUNS_MAX, &options->runs);
    if (strcmp(name, "for") == 0)
        return parse_duration(name, value, &options->for_ns);
    if (strcmp(name, "every") == 0)
        return parse_duration(name, value, &options->every_ns);
    if (strcmp(name, "timeout") == 0)
        return parse_timeout(value, &options->timeout_ns);
    if (strcmp(name, "shard") == 0)
        return parse_shard(value, options);
    if (strcmp(name, "on") == 0)
        return options->slurm = parse_scheduler(value);
    if (strcmp(name, "precision") == 0)
        return parse_precision(value, &options->precision);
    if (strcmp(name, "memory") == 0)
        return parse_size(name, value, &options->memory);
    if (strcmp(name, "width") == 0)
        return parse_length(name, value, &options->width_in);
    if (strcmp(name, "font") == 0)
        return parse_length(name, value, &options->font_in);
    if (strcmp(name, "jobs") == 0) {
        if (!parse_number(name, value, 1, JOBS_MAX, &number))
            return FALSE;
        options->jobs = (guint)number;
    } else if (strcmp(name, "shards") == 0) {
        if (!parse_number(name, value, 1, SHARDS_MAX, &number))
            return FALSE;
        options->shards = (guint)number;
    } else if (strcmp(name, "set") == 0) {
        g_ptr_array_insert(options->sets, (gint)options->sets->len - 1, g_strdup(value));
    } else if (strcmp(name, "where") == 0) {
        g_ptr_array_add(options->wheres, g_strdup(value));
    } else if (strcmp(name, "states") == 0) {
        if (!parse_number(name, value, 1, G_MAXUINT64, &number))
            return FALSE;
        g_ptr_array_insert(options->sets, (gint)options->sets->len - 1, g_strconcat("check.states=", value, NULL));
    } else if (strcmp(name, "vary") == 0) {
        g_ptr_array_insert(options->sets, (gint)options->sets->len - 1, g_strconcat(SCENARIO_VARY, value, NULL));
    } else if (text != NULL) {
        g_free(*text);
        *text = g_strdup(value);
    } else if (strcmp(name, "all") == 0) {
        options->all = TRUE;
    } else if (strcmp(name, "data") == 0) {
        options->data = TRUE;
    } else if (strcmp(name, "json") == 0) {
        options->json = TRUE;
    } else if (strcmp(name, "quiet") == 0) {
        options->quiet = TRUE;
    } else if (strcmp(name, "explain") == 0) {
        options->explain = TRUE;
    } else if (strcmp(name, "show-faults") == 0) {
        options->show_faults = TRUE;
    } else if (strcmp(name, "verify-determinism") == 0) {
        options->verify_determinism = TRUE;
    } else if (strcmp(name, "force") == 0) {
        options->force = TRUE;
    } else if (strcmp(name, "resume") == 0) {
        options->resume = TRUE;
    } else if (strcmp(name, "swarm") == 0) {
        options->swarm = TRUE;
    } else if (strcmp(name, "first") == 0) {
        options->first = TRUE;
    }
    return TRUE;
}

/* Reads one option. Its value may be the next argument. */
static gboolean option_read(struct options *options, const struct command *command, char **argv, int argc, int *at)
{
    char *equals = strchr(argv[*at], '=');
    g_autofree char *name = equals == NULL ? g_strdup(argv[*at]) : g_strndup(argv[*at], (gsize)(equals - argv[*at]));
    static const char *const shorts[][2] = {
        {"-o", "--output"}, {"-w", "--warning"}, {"-c", "--critical"}, {"-t", "--timeout"}};
    for (size_t i = 0; i < G_N_ELEMENTS(shorts); i++)
        if (strcmp(name, shorts[i][0]) == 0 && (i == 0 || command_takes(command, shorts[i][1] + 2))) {
            g_free(name);
            name = g_strdup(shorts[i][1]);
        }
    if (strncmp(name, "--", 2) != 0 || !command_takes(command, name + 2)) {
        option_unknown(command, name);
        return FALSE;
    }
    const char *argument = option_row(command, name + 2)[1];
    const char *value = equals == NULL ? NULL : equals + 1;
    if (argument != NULL && value == NULL && *at + 1 < argc)
        value = argv[++*at];
    if (argument != NULL && value == NULL) {
        cli_say(stderr, "crashq: %s needs a value: %s %s\n", name, name, argument);
        return FALSE;
    }
    if (argument == NULL && value != NULL) {
        cli_say(stderr, "crashq: %s takes no value\n", name);
        return FALSE;
    }
    return option_take(options, name + 2, value);
}

static gboolean arguments_read(struct options *options, const struct command *command, int argc, char **argv)
{
    gboolean words = FALSE; /* after "--" */
    for (int i = 0; i < argc; i++) {
        if (!words && strcmp(argv[i], "--") == 0) {
            words = TRUE;
        } else if (words || argv[i][0] != '-' || argv[i][1] == '\0') {
            g_ptr_array_add(options->files, g_strdup(argv[i]));
        } else if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-h") == 0) {
            options_help(command);
            options_clear(options);
            exit(cli_finish(EXIT_HELD));
        } else if (!option_read(options, command, argv, argc, &i)) {
            return FALSE;
        }
    }
    if (options->runs == 0)
        options->runs = options->precision > 0 ? RUNS_FOR_PRECISION : 1;
    if (options->seed > G_MAXUINT64 - (options->runs - 1)) {
        fprintf(stderr, "crashq: --seed plus --runs exceeds the largest seed, %" G_GUINT64_FORMAT "\n", G_MAXUINT64);
        return FALSE;
    }
    return TRUE;
}

gboolean options_parse(struct options *options, const char *command, int argc, char **argv)
{
    *options = (struct options){.runs = strcmp(command, "hunt") == 0 ? 1000 : 0};
    options->files = g_ptr_array_new_with_free_func(g_free);
    options->wheres = g_ptr_array_new_with_free_func(g_free);
    options->sets = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(options->sets, NULL);
    if (arguments_read(options, command_find(command), argc, argv))
        return TRUE;
    options_clear(options);
    return FALSE;
}

void options_clear(struct options *options)
{
    g_ptr_array_unref(options->files);
    g_ptr_array_unref(options->sets);
    g_free(options->out);
    g_free(options->port);
    g_free(options->metrics_port);
    g_free(options->listen);
    g_free(options->config);
    g_free(options->minimize);
    g_free(options->maximize);
    g_free(options->kind);
    g_free(options->epoch);
    g_free(options->queue);
    g_free(options->warning);
    g_free(options->critical);
    g_free(options->figure);
    g_free(options->measure);
    g_free(options->along);
    g_free(options->panels);
    g_ptr_array_unref(options->wheres);
    g_free(options->only);
    g_free(options->around);
    g_free(options->as);
    g_free(options->broker);
    g_free(options->broker_dir);
    g_free(options->against);
}
