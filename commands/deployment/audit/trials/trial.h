/* A trial of `crashq audit` runs one standard failure against one configuration (setup.h), and keeps the worst values
 * of each queue. */
#ifndef CRASHQ_AUDIT_TRIAL_H
#define CRASHQ_AUDIT_TRIAL_H

#include "commands/cli/cli.h"
#include "commands/deployment/audit/audit.h"
#include "commands/deployment/audit/harm.h"
#include "commands/deployment/audit/trials/batch.h"
#include "commands/deployment/audit/trials/setup.h"

struct audit_case {
    struct trial *trial;
    char *file; /* "pause-n2-backlog.yaml" */
    uint32_t node;
    bool backlog;
    bool unsynced; /* no queue has an fsync; only the losses of those without one of their own count */
    bool memory;   /* of a mixed setup: all queues are in memory, and not in files; see case_shows() */
    char *evidence, *short_evidence;
    struct judgement problem; /* of its worst run; its text is NULL if no run had a problem */
    guint64 problem_seed;
};

struct audit_figure {
    double value;  /* NAN: not measured */
    bool at_least; /* an outage was cut short */
    const struct audit_case *source;
    guint64 seed;
};

struct cell {
    struct audit_figure figures[HARMS];
    double confirm_s; /* the median time until a confirm, in the slowest case without a backlog */
};

struct trial {
    const struct audit_failure *failure;
    const struct setup *setup;
    struct audit_case *cases;
    guint case_count;
    struct cell *cells; /* by queue */
    bool finished;
    bool sound; /* no case has a problem */
};

static inline bool queue_is_unsynced(const struct scenario *scenario, uint32_t queue)
{
    return scenario->queues[queue].fsync == FSYNC_NEVER || scenario->queues[queue].fsync == FSYNC_BACKGROUND;
}

/* cases.c */
struct trial *trial_new(const struct audit_failure *failure, const struct setup *setup);
/* A trial with one case: that of `like`, in another setup. It must show this harm of this queue. */
struct trial *trial_like(const struct audit_case *like, const struct setup *setup, uint32_t queue, enum harm harm);
/* False: the case has changed the storage of this queue, so its figures do not count. */
bool case_shows(const struct audit_case *one, uint32_t queue);
void trial_free(struct trial *trial);
/* The scenario of a case. The caller frees it. */
struct tree_node *audit_case_tree(const struct audit_case *one);

/* The cases of the unfinished trials. The caller frees its context with g_ptr_array_unref(). */
struct batch trials_batch(const GPtrArray *trials, const char *title);
/* Runs the unfinished trials with --runs seeds. `title` is for the progress. False: interrupted. */
bool trials_run(const GPtrArray *trials, struct batches *batches, const char *title);

#endif
