/* The user's rules of Prometheus, from rule files and from resources of the kind PrometheusRule.
 *
 * A rule that reads a series which crashq lacks would look silent, or with absent() would fire. So each rule whose
 * result says nothing about a real cluster has an obstacle. */
#ifndef CRASHQ_MONITOR_ALERT_RULES_H
#define CRASHQ_MONITOR_ALERT_RULES_H

#include "commands/brokers/monitor/promql.h"
#include "sim/scenario/problem.h"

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

#endif
