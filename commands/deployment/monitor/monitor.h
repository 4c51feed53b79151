/* Declares the monitoring functions: Prometheus metrics of simulated nodes (`crashq serve`, `export`), tests of alert
 * rules (`crashq alerts`, `audit`), and checks for Nagios and Zabbix (`crashq probe`). */
#ifndef CRASHQ_DEPLOYMENT_MONITOR_H
#define CRASHQ_DEPLOYMENT_MONITOR_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "commands/cli/cli.h"
#include "commands/deployment/monitor/metric.h"
#include "commands/lab/http/http.h"
#include "sim/scenario/yaml/problem.h"
#include "sim/world/world.h"

/* ---- promql.c ---- */

#define PROMQL_NS_MAX (INT64_C(1) << 58) /* nine years; longer times count as this one */

struct promql_matcher {
    char *label, *value; /* the value without quotes and escapes */
    bool negated, is_pattern;
};

struct promql_selector {
    char *name;       /* of the metric; empty: only the matchers select */
    char *text;       /* name and matchers, as written */
    GArray *matchers; /* struct promql_matcher */
};

struct promql {
    GArray *selectors;   /* struct promql_selector */
    int64_t lookback_ns; /* no sample that it reads is older, apart from the latest one of an instant selector */
    bool reads_calendar; /* its result depends on the date or the time of day */
};

/* Accepts any text. */
struct promql promql_scan(const char *query);
void promql_clear(struct promql *promql);
/* Reads a time such as "1h30m", or a number of seconds. False: it is none. */
bool promql_duration(const char *text, int64_t *ret_ns);
bool promql_matches(const struct promql_matcher *matcher, const char *value);

/* ---- alert_rules.c ---- */

struct alert_rule {
    char *file;
    guint line;
    char *name, *expression;
    bool records;      /* it records the series `name`, and is no alert */
    GPtrArray *labels; /* char*: names and values in turn */
    int64_t for_ns;    /* the time for which its expression must hold */
    int64_t keep_ns;   /* `keep_firing_for` */
    int64_t every_ns;  /* `interval` of its group; 0: it has none */
    struct promql reads;
    int64_t lookback_ns; /* with that of the recorded series that it reads */
    char *obstacle;      /* such as "crashq has no series node_load1"; NULL: none */
    bool invalid;        /* promtool refuses it */
};

/* An empty array of struct alert_rule. */
GPtrArray *alert_rules_new(void);
/* Adds the rules of a text. Its other documents are left out. */
void alert_rules_read(GPtrArray *rules, const char *text, struct problems *problems);
/* After the last file: sets the obstacles that the texts of the rules show. */
void alert_rules_link(GPtrArray *rules);
/* All of this for a list of files that ends with NULL. NULL: an error was printed. */
GPtrArray *alert_rules_load(const char *const *files);

/* Takes ownership of the text, and keeps an earlier obstacle. Then call alert_rules_spread(). */
void alert_rule_obstruct(struct alert_rule *rule, char *obstacle);
/* Gives an obstacle to each rule that reads the series of a rule with one. */
void alert_rules_spread(GPtrArray *rules);
/* Whether a rule records this series. */
bool alert_rules_record(const GPtrArray *rules, const char *name);
/* False: the rule selects queues by their labels, and not this one. */
bool alert_rule_covers(const struct alert_rule *rule, const char *host, const char *queue);
/* A number that is equal for two queues which no selector of the rules tells apart. */
guint64 alert_rules_queue_mark(const GPtrArray *rules, const char *host, const char *queue);

/* ---- node_metrics.c ---- */

struct meter;
struct meter *meter_new(const struct world_shape *shape);
void meter_free(struct meter *meter);
const struct world_shape *meter_shape(const struct meter *meter);
/* The uptime of nodes ends at *now_ns, which is borrowed, instead of the last action. When the run begins, they have
 * been up for `age_ns`. */
void meter_use_clock(struct meter *meter, const int64_t *now_ns, int64_t age_ns);
/* The labels of a queue, instead of "/" and its name in the scenario. */
void meter_name_queue(struct meter *meter, uint32_t queue, const char *host, const char *name);

/* The listeners `applied` and `sink` of a simulator, with the meter as their context. It keeps the pointer `world`. */
void meter_applied(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                   const struct world_effects *effects);
void meter_recorded(void *context, const struct history_event *event);

enum http_reach meter_reach(const struct meter *meter, uint32_t node);

/* Bits: the paths of RabbitMQ's plugin. */
enum meter_page { METER_PER_OBJECT = 1, METER_DETAILED = 2 };
/* Of a node that answers. */
void meter_read(const struct meter *meter, uint32_t node, unsigned pages, metric_sink sink, void *context);

/* ---- series.c ---- */

#define SERIES_VALUES_MAX 10000000u

struct series {
    int64_t every_ns; /* whole milliseconds */
    guint scrapes;    /* the first one is at time 0 */
    guint64 width;    /* values of all tracks at one time */
    GTree *tracks;
    char *labels;  /* of all targets */
    char *cluster; /* the label rabbitmq_cluster, as the user names it; or NULL */
};

/* The parser of --label NAME=VALUE, which can be repeated. */
option_parser option_label;
#define OPTION_LABEL(member)                                                                                           \
    {"label", "NAME=VALUE", "a label that your rules select, such as job=mq or namespace=prod; can be repeated",       \
     REPEATED(option_label, member)}

/* `labels` are those of --label, or NULL. */
struct series series_begin(int64_t every_ns, const char *const *labels);
void series_end(struct series *series);
/* Scrapes all nodes once more. False: there are now more than SERIES_VALUES_MAX values. */
bool series_scrape(struct series *series, const struct meter *meter);

/* The run begins `epoch_s` after 1970. */
void series_write_open_metrics(const struct series *series, FILE *to, gint64 epoch_s);
/* The items of `input_series` in a test of promtool. Unlike OpenMetrics, they tell when a series has ended. */
void series_put_inputs(const struct series *series, GString *text);

/* ---- alerts.c ----
 * Lets promtool evaluate alert rules on the series of a run. */

struct alert {
    guint rule; /* its position */
    char *name;
    char *subject; /* its node and queue, or empty */
    char *queue;   /* NULL: it has no such label */
    int64_t fired_ns;
};

/* Marks the rules that promtool refuses. Returns the exit status, after it has printed an error. */
int alerts_check(GPtrArray *rules);

struct evaluation {
    const struct series *series;
    const GPtrArray *rules; /* after alerts_check() */
    guint first;            /* alerts that fire at this scrape count as if they began then; earlier ones do not count */
    bool all;               /* also evaluate the rules with an obstacle, and fail if promtool cannot evaluate one */
    bool finds_series;      /* a selector without a series is an obstacle */

    GArray *alerts;       /* struct alert: one for each time that one begins to fire, the earliest first */
    GPtrArray *obstacles; /* by rule: a new one, or NULL */
};

/* Sets the last two members. Returns the exit status, after it has printed an error. Any thread may call it. */
int alerts_evaluate(struct evaluation *evaluation);
/* Gives the new obstacles to their rules, and to those that depend on them. */
void evaluation_mark(const struct evaluation *evaluation, GPtrArray *rules);
void evaluation_clear(struct evaluation *evaluation);

/* ---- exposition.c ---- */

struct exposed {
    char *name;
    GPtrArray *labels; /* char*: names and values in turn */
    double value;
};

/* Each struct exposed of a text. NULL: line *ret_line, from 1, is no sample. */
GPtrArray *exposition_read(const char *text, gsize length, guint *ret_line);
/* Reads a sample, which needs no name, and moves *at behind its value. NULL: there is none. */
struct exposed *exposed_read(const char **at);
void exposed_free(void *exposed);
const char *exposed_label(const struct exposed *sample, const char *name); /* NULL: it has none */

/* ---- metrics_ports.c ---- */

struct metrics_ports;
/* `address` is numeric. The nodes get `first_port` and the following ones; 0: free ports. `meter` is borrowed. */
struct metrics_ports *metrics_ports_open(const struct meter *meter, const char *address, uint16_t first_port,
                                         GError **error);
void metrics_ports_close(struct metrics_ports *ports);
void metrics_ports_drive(struct metrics_ports *ports); /* see http_port_drive(); `ports` can be NULL */
uint16_t metrics_ports_number(const struct metrics_ports *ports, uint32_t node);

/* ---- scrape.c ---- */

struct scrape {
    const char *target; /* borrowed */
    GPtrArray *samples; /* struct exposed; NULL: no answer, or `problem` */
    char *problem;      /* the answer had no metrics, such as "answers with HTTP status 404" */
    gint64 time_us;     /* of the answer, monotonic */
};

/* A target is HOST:PORT, or a URL with http://. */
bool scrape_target_is_valid(const char *target);
/* A struct scrape for each of these valid targets. */
GArray *scrape_all(const GPtrArray *targets, gint64 timeout_ns);

/* ---- probe.c ---- */

enum probe_status { PROBE_OK, PROBE_WARNING, PROBE_CRITICAL, PROBE_UNKNOWN }; /* the exit statuses of a plugin */

struct probe {
    const struct probe_measure *measure;
    const char *queue;     /* NULL: all */
    const GArray *scrapes; /* struct scrape */
    const GArray *earlier; /* of the same targets, for a rate */
};

struct probe_measure {
    const char *name;
    const char *unit; /* of performance data */
    const char *text;
    double (*value)(const struct probe *probe);
    enum metric metric; /* without it, there is no value */
    bool is_rate, of_queues;
    const char *critical; /* the default threshold; NULL: none */
};
extern const struct probe_measure probe_measures[]; /* the first one is the default; ends with a NULL name */

/* PROBE_OK: *ret_value is valid. Otherwise *ret_reason says why there is no value, and the caller frees it. */
enum probe_status probe_value(const struct probe *probe, double *ret_value, char **ret_reason);
/* The targets that did not answer, separated by commas. The caller frees them. */
char *probe_silent(const struct probe *probe);
/* The sorted names of all queues. They belong to the scrapes. */
GPtrArray *probe_queues(const struct probe *probe);

/* ---- threshold.c ---- */

struct threshold {
    double low, high; /* both belong to the range */
    bool inside;
};

/* An empty text never alerts. False: it is no range. */
bool threshold_read(const char *text, struct threshold *ret_threshold);
bool threshold_alerts(const struct threshold *threshold, double value);

#endif
