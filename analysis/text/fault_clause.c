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
    {"partition", "the partition ", "began", NULL},
    {"degrade", "", "was degraded", "were degraded"},
    {"slow-cpu", "", "slowed down", NULL},
    {"slow-disk", "the disk of ", "slowed down", NULL},
    {"full-disk", "the disk of ", "filled up", NULL},
    {"disk-error", "the disk of ", "failed", NULL},
    {"corrupt", "the disk of ", "was damaged", NULL},
    {"clock-jump", "the clock of ", "jumped", NULL},
    {"clock-drift", "the clock of ", "began to drift", NULL},
    {"alarm", "", "raised a memory alarm", NULL},
    {"overload", "the rate of ", "changed", NULL},
};

char *fault_clause(const char *action, const char *targets)
{
    for (size_t i = 0; i < G_N_ELEMENTS(verbs) && *targets != '\0'; i++) {
        bool several = strchr(targets, ',') != NULL && verbs[i].several != NULL;
        if (g_str_equal(action, verbs[i].action))
            return g_strconcat(verbs[i].before, targets, " ", several ? verbs[i].several : verbs[i].one, NULL);
    }
    return NULL;
}
