/* Writes into result.json which faults, number of nodes, load and duration all compared configurations (variants)
 * share, so that the report can state them once. */
#include <math.h>

#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "analysis/result/scorecard/scorecard.h"
#include "analysis/text/measure_names.h"
#include "commands/lab/run/internal.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/yaml_tree.h"

/* A report counts equal words as occurrences, so a repeating fault that looks like another one gets its period. */
static void periods_append(GStrv words, const struct tree_node *faults)
{
    g_auto(GStrv) plain = g_strdupv(words);
    for (guint i = 0; words[i] != NULL; i++) {
        const struct tree_node *every = stored_tree_member(faults->items->pdata[i], "every");
        guint alike = 0;
        for (char **other = plain; *other != NULL; other++)
            alike += g_str_equal(*other, words[i]);
        if (every == NULL || alike == 1)
            continue;
        g_autofree char *period = every->kind == TREE_TEXT ? g_strdup(every->text) : tree_inline(every);
        g_free(words[i]);
        words[i] = g_strconcat(plain[i], " every ", period, NULL);
    }
}

/* "kill leader" or "delay 200ms of n3" for each fault. NULL: one has no such name. */
static GStrv faults_words(const struct scenario *scenario)
{
    const struct tree_node *faults = tree_get(scenario->tree, "faults");
    GStrv words = g_new0(char *, scenario->fault_count + 1);
    for (guint i = 0; faults != NULL && faults->kind == TREE_LIST && i < MIN(faults->items->len, scenario->fault_count);
         i++) {
        const char *action = scenario->faults[i].kind->keys[0].name;
        const struct tree_node *target = stored_tree_member(faults->items->pdata[i], action);
        if (target == NULL) { /* `chaos` stands for several faults */
            g_strfreev(words);
            return NULL;
        }
        const struct tree_node *of =
            fault_hits_every_link(&scenario->faults[i]) ? NULL : stored_tree_member(faults->items->pdata[i], "of");
        g_autofree char *text = tree_inline(target), *links = of != NULL ? tree_inline(of) : NULL;
        words[i] = g_strjoin(" ", action, text, links != NULL ? "of" : NULL, links, NULL);
    }
    if (faults != NULL)
        periods_append(words, faults);
    return words;
}

void shared_faults_json(struct json *json, const GPtrArray *variants)
{
    g_auto(GStrv) first = faults_words(variants->pdata[0]);
    for (guint i = 0; i < variants->len; i++) {
        g_auto(GStrv) own = faults_words(variants->pdata[i]);
        if (own == NULL || !g_strv_equal((const char *const *)first, (const char *const *)own))
            return;
    }
    json_open(json, "shared_faults", '[');
    for (char **fault = first; *fault != NULL; fault++)
        json_string(json, NULL, *fault);
    json_close(json, ']');
}

enum setup_part { SETUP_NODES, SETUP_LOAD, SETUP_DURATION, SETUP_PARTS };

/* NULL: it is not known. */
static char *setup_words(const struct experiment *experiment, enum setup_part part)
{
    const struct scenario *scenario = experiment->scenario;
    if (part == SETUP_NODES)
        return g_strdup_printf("%u node%s", scenario->node_count, plural_ending(scenario->node_count));
    if (part == SETUP_DURATION) {
        g_autofree char *time = value_words(MEASURE_SECONDS, in_seconds(scenario->duration_ns));
        return g_strconcat(time, " per run", NULL);
    }
    double offered = estimate_interval(experiment, "throughput.offered").centre;
    g_autofree char *rate = rate_words(NAN, offered, "messages");
    return offered > 0 ? g_strconcat("about ", rate, NULL) : NULL;
}

void shared_setup_json(struct json *json, const GPtrArray *experiments)
{
    json_open(json, "shared_setup", '[');
    for (enum setup_part part = 0; part < SETUP_PARTS; part++) {
        g_autofree char *first = setup_words(experiments->pdata[0], part);
        bool shared = first != NULL;
        for (guint i = 1; i < experiments->len && shared; i++) {
            g_autofree char *own = setup_words(experiments->pdata[i], part);
            shared = g_strcmp0(first, own) == 0;
        }
        if (shared)
            json_string(json, NULL, first);
    }
    json_close(json, ']');
}
