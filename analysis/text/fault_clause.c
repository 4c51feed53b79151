/* Words a fault as a clause for reports and figures, such as "n1 lost power", from a table with a verb for each
 * kind. */
#include "analysis/text/fault_clause.h"

#include <glib.h>
#include <stdbool.h>

static const struct {
    const char *action, *before, *one, *several; /* the words around its targets; several NULL: as for one */
} verbs[] = {
    {"kill", "", "was killed", "were killed"},
    {"power-off", "", "lost power", NULL},
    {"stop", "", "was stopped", "were stopped"},
    {"rolling-restart", "", "was restarted", "were restarted"},
    {"pause", "", "froze", NULL},
    {"stall", "", "stalled", NULL},
    {"disconnect", "", "was disconnected", "were disconnected"},
    {"isolate", "", "was cut off", "were cut off"},
    {"cut", "", "was cut", "were cut"},
    {"degrade", "", "was degraded", "were degraded"},
    {"delay", "", "slowed down", NULL},
    {"packet-loss", "", "began to lose packets", NULL},
    {"slow-cpu", "", "slowed down", NULL},
    {"slow-disk", "the disk of ", "slowed down", NULL},
    {"full-disk", "the disk of ", "filled up", NULL},
    {"disk-error", "the disk of ", "failed", NULL},
    {"corrupt", "the disk of ", "was damaged", NULL},
    {"clock-jump", "the clock of ", "jumped", NULL},
    {"clock-drift", "the clock of ", "began to drift", NULL},
    {"alarm", "", "raised a memory alarm", NULL},
    {"promote", "", "was promoted", "were promoted"},
    {"overload", "the rate of ", "changed", NULL},
};

/* Turns "n1, n2, n3" into "n1, n2 and n3", and says that "n1 <-> n2" is a link. */
static char *targets_words(const char *targets)
{
    const char *last = g_strrstr(targets, ", ");
    const char *noun = strstr(targets, "-> ") == NULL ? "" : last != NULL ? "the links " : "the link ";
    if (last == NULL || strstr(last, " and ") != NULL)
        return g_strconcat(noun, targets, NULL);
    return g_strdup_printf("%s%.*s and %s", noun, (int)(last - targets), targets, last + strlen(", "));
}

static char *partition_clause(const char *targets)
{
    g_auto(GStrv) sides = g_strsplit(targets, " | ", -1);
    if (g_strv_length(sides) > 2)
        return g_strconcat("the network split into ", targets, NULL);
    g_autofree char *one = targets_words(sides[0]);
    if (sides[1] == NULL)
        return g_strconcat("a partition cut ", one, NULL);
    g_autofree char *other = targets_words(sides[1]);
    return g_strdup_printf("a partition separated %s from %s", one, other);
}

bool fault_action_has_amount(const char *action)
{
    return g_str_equal(action, "delay") || g_str_equal(action, "packet-loss");
}

char *fault_clause(const char *action, const char *targets)
{
    if (*targets == '\0')
        return g_str_equal(action, "rolling-restart") ? g_strdup("a rolling restart began") : NULL;
    if (g_str_equal(action, "partition"))
        return partition_clause(targets);
    g_autofree char *subject = targets_words(targets);
    bool names_links = strstr(targets, "-> ") != NULL || g_str_has_prefix(targets, "all links");
    const char *links = fault_action_has_amount(action) && !names_links ? "the links of " : "";
    bool plural =
        strchr(targets, ',') != NULL || g_str_has_prefix(targets, "all ") || g_str_has_prefix(targets, "both ");
    for (size_t i = 0; i < G_N_ELEMENTS(verbs); i++) {
        const char *verb = plural && verbs[i].several != NULL ? verbs[i].several : verbs[i].one;
        if (g_str_equal(action, verbs[i].action))
            return g_strconcat(verbs[i].before, links, subject, " ", verb, NULL);
    }
    return NULL;
}
