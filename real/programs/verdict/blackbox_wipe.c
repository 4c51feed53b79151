/* Judges the standard failure broker-empty, in which all nodes return without their data.
 *
 * The jobs are gone then, and so are any marks of finished ones, so no loss, duplicate or delay counts. The program
 * passes if it finishes new jobs, and fails if it does not, or if one of its processes dies for good. The run shows
 * neither if the program had no more jobs, or if it may depend on a setup step that nothing runs again.
 *
 * A sender that rejects all jobs can be as silent as one that has none left. So failures.c plans this run only if the
 * sender goes on in the run without faults. */
#include "real/programs/verdict/blackbox.h"

#define ACCEPTED_MIN 3 /* a sender may log a job or two before it blocks */

bool wipe_is_only_fault(const struct program_verdict *verdict)
{
    const struct scenario *scenario = verdict->scenario;
    const uint64_t *lines = verdict->ledger.by_word;
    bool has_jobs = lines[SIGN_WANT] > 0 && lines[SIGN_DONE] + lines[SIGN_ONCE] > 0;
    bool is_standard = scenario->fault_count == 1 && g_str_equal(scenario->faults[0].name, EMPTY_BROKER_FAULT);
    return has_jobs && is_standard && scenario->faults[0].wipe && verdict->outages->len == 1 &&
           (uint32_t)__builtin_popcountll(outage_at(verdict, 0)->nodes) == scenario->node_count;
}

/* The jobs that were wanted after the nodes had returned. */
struct new_jobs {
    int64_t done_ns; /* the last time at which one was finished; 0: never */
    guint waiting;   /* those that the worker has not passed */
    int64_t first_waiting_ns, last_waiting_ns;
};

/* Also sets the totals of the ledger. A new job that the worker has passed is shown as lost, but fails nothing. */
static struct new_jobs new_jobs_find(struct program_verdict *verdict, int64_t returned_ns)
{
    struct new_jobs jobs = {0};
    for (guint number = verdict->jobs->len; number-- > 1;) {
        struct job *job = job_at(verdict, number);
        bool is_new = job->is_wanted && job->wanted_ns >= returned_ns;
        verdict->ledger.wanted += job->is_wanted;
        verdict->ledger.done += job->done > 0;
        if (is_new && job->done > 0)
            jobs.done_ns = MAX(jobs.done_ns, job->done_ns);
        job->waits = is_new && jobs.done_ns == 0;
        job->is_lost = is_new && job->done == 0 && !job->waits &&
                       ns_later(job->wanted_ns, patience_ns(verdict)) <= verdict->end->time_ns;
        if (!job->waits)
            continue;
        jobs.first_waiting_ns = job->wanted_ns;
        jobs.last_waiting_ns = MAX(jobs.last_waiting_ns, job->wanted_ns);
        jobs.waiting++;
    }
    return jobs;
}

static bool process_has_finished_job(const struct blackbox *blackbox, uint32_t process)
{
    for (guint i = 0; i < blackbox->sightings->len; i++) {
        const struct blackbox_event *seen = blackbox_event_at(blackbox, i);
        if (seen->kind == SEEN_LINE && seen->flags >= SIGN_DONE && seen->process == process)
            return true;
    }
    return false;
}

/* A process that has used the broker and ended before the wipe, is no worker, and is not run again. NULL: none. */
static const struct served_process *setup_step_find(const struct blackbox *blackbox, int64_t wiped_ns)
{
    for (guint i = 0; i < blackbox->calls->len; i++) {
        const struct call *call = call_at(blackbox, i);
        const struct served_process *step = process_record(blackbox->verdict, call->process);
        if (call->received_ns != 0 && step->ended_ns < wiped_ns && !process_has_finished_job(blackbox, call->process) &&
            process_record(blackbox->verdict, process_successor(blackbox, call->process))->started_ns < wiped_ns)
            return step;
    }
    return NULL;
}

/* The last job of a sender that the wipe has interrupted, and that has not ended with success since. NULL: none. */
static const struct tracked_job *interrupted_job_find(const struct blackbox *blackbox, int64_t wiped_ns)
{
    const struct program_verdict *verdict = blackbox->verdict;
    for (guint number = verdict->jobs->len; number-- > 1;) {
        const struct tracked_job *tracked = tracked_job_at(blackbox, number);
        if (!tracked->job.is_wanted || tracked->job.wanted_ns + patience_ns(verdict) < wiped_ns)
            continue;
        const struct served_process *sender = process_record(verdict, process_successor(blackbox, tracked->sender));
        if (sender->ended_ns == NS_NEVER || sender->status != 0)
            return tracked;
    }
    return NULL;
}

/* Work during the patience proves little: a client can finish a job before it finds that its state is stale. A worker
 * that still finishes old jobs from its memory gets more time. */
void wipe_judge(const struct blackbox *blackbox)
{
    struct program_verdict *verdict = blackbox->verdict;
    const struct seen_fault *wipe = outage_at(verdict, 0);
    struct new_jobs jobs = new_jobs_find(verdict, wipe->ended_ns);
    int64_t due_ns = wipe->booting == 0 ? ns_later(wipe->served_ns, patience_ns(verdict)) : NS_NEVER;
    bool keeps_accepting = jobs.waiting >= ACCEPTED_MIN && jobs.last_waiting_ns > due_ns;
    jobs_judge(verdict);
    memset(verdict->symptoms, 0, sizeof verdict->symptoms);
    if (jobs.done_ns > (keeps_accepting ? due_ns : 0)) {
        processes_judge(verdict);
        return;
    }

    verdict->is_exit_permitted = true;
    const struct served_process *step = setup_step_find(blackbox, wipe->began_ns);
    if (step != NULL) {
        verdict->skip_reason = verdict_keep(
            verdict, g_strdup_printf("the work did not resume, but it may need the setup step '%s', which ran only "
                                     "before the broker lost its data",
                                     step->name != NULL ? step->name : "?"));
        return;
    }
    if (verdict->end->how == GUEST_EXITED)
        verdict_end_judge(verdict, true);
    if (verdict->symptoms[SYMPTOM_QUIT].count > 0)
        return;
    const struct tracked_job *interrupted = interrupted_job_find(blackbox, wipe->began_ns);
    if (!keeps_accepting && interrupted == NULL) {
        verdict->skip_reason = "the sender had ended, or had no more jobs, once the broker was empty";
        return;
    }
    processes_judge(verdict);
    due_ns = MAX(due_ns, MAX(jobs.first_waiting_ns, blackbox->worked_ns) + patience_ns(verdict));
    bool is_certain = due_ns <= verdict->end->time_ns && ledger_is_sound(&verdict->ledger);
    enum outcome_kind weight = is_certain ? OUTCOME_FAILED : OUTCOME_UNTESTED;
    if (keeps_accepting)
        progress_worker_stopped(blackbox, weight);
    else
        progress_sender_stopped(blackbox, interrupted, weight);
}
