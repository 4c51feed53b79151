/* Runs the stages of a scenario on a real broker: boot, declare the queues, apply load and faults, and drain. They
 * run in the driver, the first process of the sandbox, whose memory and children end with it. */

#include <signal.h>

#include "models/base/draw.h"
#include "real/brokers/cluster/internal.h"
#include "real/supervisor/supervisor.h"

#define TICK_NS (5 * NS_PER_MS)         /* in real time */
#define DRAIN_TICK_NS (100 * NS_PER_MS) /* in virtual time */
#define CALM_NS NS_PER_S                /* without an event, before the drain ends early */
#define PHASES_NS (15 * NS_PER_S)       /* a consumer of Kafka sends heartbeats every 3 s, and commits every 5 s */
#define DELAY_MIN_NS NS_PER_MS          /* a scenario with less latency means a local network */

struct run {
    struct cluster cluster;
    struct schedule *schedule;
    struct tally *tally;
    uint64_t read;      /* events of the log that the tally has */
    int64_t stirred_ns; /* the last time at which the run was not calm */
};

static bool run_failed(const struct run *run)
{
    return run->cluster.log->failure[0] != '\0';
}

/* The time after the first finding of a workload is better spent on another seed. */
static bool run_is_cut(const struct run *run)
{
    return run_failed(run) || (run->cluster.log->has_workload && run->cluster.log->finding.violated);
}

static bool run_is_over(const struct run *run)
{
    return run_is_cut(run) || (run->cluster.user_program != NULL && user_program_has_exited(run->cluster.user_program));
}

static bool nodes_await(struct run *run)
{
    for (int64_t since_ns = live_clock_ns(); !cluster_serves(&run->cluster);)
        if (!cluster_has_patience(&run->cluster, since_ns))
            return false;
    return true;
}

static bool clients_await(struct run *run)
{
    struct cluster *cluster = &run->cluster;
    int64_t since_ns = live_clock_ns();
    for (uint32_t actor = cluster->scenario->node_count; actor < cluster->plan->shape->actor_count; actor++)
        cluster->members[actor].wanted = true;
    for (uint32_t actor = cluster->scenario->node_count; actor < cluster->plan->shape->actor_count; actor++)
        while (!cluster->log->ready[actor] && cluster->plan->shape->actors[actor].lane == 0)
            if (!cluster_has_patience(&run->cluster, since_ns))
                return live_fail(cluster->log, "%s was not ready within %d s", cluster->plan->shape->actors[actor].name,
                                 CLUSTER_PATIENCE_S);
    return true;
}

/* The timers of brokers and clients run from their start on. Without this wait, a fault at a given time would meet the
 * same phase of them in each run. */
static bool phase_await(struct run *run)
{
    const struct live_plan *plan = run->cluster.plan;
    uint64_t bits =
        draw_keyed(plan->seed, DRAW_FAULT, plan->is_virtual ? 0 : g_str_hash(run->cluster.scenario->name), 0);
    for (int64_t until_ns = live_clock_ns() + (int64_t)draw_below(bits, PHASES_NS); live_clock_ns() < until_ns;)
        if (!cluster_has_patience(&run->cluster, until_ns))
            return false;
    return true;
}

/* The node whose last lines may explain a failed boot: the first one that does not serve, or else the first of all. */
static void culprit_find(const struct run *run)
{
    const struct cluster *cluster = &run->cluster;
    for (uint32_t node = cluster->scenario->node_count; !run_failed(run) && node-- > 0;)
        if (!cluster->members[node].serves || (node == 0 && cluster->log->culprit == 0))
            cluster->log->culprit = 1 + node;
}

static bool boot_fail(const struct run *run)
{
    const struct cluster *cluster = &run->cluster;
    struct live_log *log = cluster->log;
    culprit_find(run);
    g_autofree char *reason = !run_failed(run) && cluster->plan->broker->unready != NULL
                                  ? cluster->plan->broker->unready(cluster, log->culprit - 1)
                                  : NULL;
    if (reason == NULL)
        return live_fail(log, "the nodes did not start within %d s", CLUSTER_PATIENCE_S);
    return live_fail(log, "%s was not ready within %d s: %s", cluster->scenario->nodes[log->culprit - 1].name,
                     CLUSTER_PATIENCE_S, reason);
}

static bool run_boot(struct run *run)
{
    struct cluster *cluster = &run->cluster;
    struct live_log *log = cluster->log;
    if (!lan_create(&cluster->lan, log, cluster->plan->shape->actor_count, log->is_virtual))
        return false;
    if (log->is_virtual) {
        cluster_disks_set(cluster);
    } else {
        log->machine.latency_ns = machine_latency_ns(&cluster->lan) + live_delay_ns(cluster->plan);
        log->machine.fsync_ns = machine_fsync_ns();
    }
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++)
        cluster->members[node].wanted = true;
    if (!nodes_await(run))
        return boot_fail(run);
    if (cluster->plan->broker->recipe != NULL)
        return !run_failed(run);
    log->stage = STAGE_DECLARE;
    for (int64_t since_ns = live_clock_ns();;) {
        g_autofree char *problem = cluster->plan->broker->declare(cluster);
        if (problem == NULL)
            return !log->by_library || (clients_await(run) && phase_await(run));
        if (!cluster_has_patience(&run->cluster, since_ns)) {
            culprit_find(run);
            return live_fail(log, "cannot declare the queues: %s", problem);
        }
    }
}

/* ---- load and drain ---- */

/* `last`: the clients are gone, so an unfinished event stays so. */
static void run_read(struct run *run, bool last)
{
    const struct live_log *log = run->cluster.log;
    for (struct history_event event; run->read < live_log_count(log); run->read++) {
        run->stirred_ns = live_now_ns(log);
        if (live_log_at(log, run->read, &event))
            tally_add(run->tally, event.observation);
        else if (!last)
            return;
    }
}

static void really_rest(struct live_log *log)
{
    live_log_prepare(log);
    int64_t due_ns = live_now_ns(log) + TICK_NS;
    g_usleep(TICK_NS / NS_PER_US);
    int64_t late_ns = live_now_ns(log) - due_ns;
    log->machine.late_max_ns = MAX(log->machine.late_max_ns, late_ns);
}

/* The signals that end a rest in virtual time. */
static sigset_t wakers(void)
{
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGCHLD);
    sigaddset(&signals, LIVE_WAKE_SIGNAL);
    return signals;
}

/* Each waking costs real time, so the driver sleeps until something is due. */
static void virtually_rest(const struct run *run, int64_t until_ns)
{
    const struct live_log *log = run->cluster.log;
    sigset_t signals = wakers();
    until_ns = MIN(until_ns, MIN(schedule_due_ns(run->schedule), cluster_due_ns(&run->cluster) - log->began_ns));
    int64_t wait_ns = until_ns - live_now_ns(log);
    if (wait_ns > 0)
        sigtimedwait(&signals, NULL, &(struct timespec){wait_ns / NS_PER_S, wait_ns % NS_PER_S});
}

static void run_tick(struct run *run, int64_t until_ns)
{
    struct live_log *log = run->cluster.log;
    struct user_program *user_program = run->cluster.user_program;
    if (user_program != NULL)
        user_program_look(user_program);
    schedule_advance(run->schedule);
    cluster_tend(&run->cluster);
    if (user_program != NULL) {
        int64_t due_ns = user_program_release(user_program) - log->began_ns;
        until_ns = MIN(until_ns, due_ns);
    } else {
        run_read(run, false);
        workload_tend(&run->cluster, schedule_due_ns(run->schedule));
    }
    if (run_is_cut(run))
        return;
    if (log->is_virtual)
        virtually_rest(run, until_ns);
    else
        really_rest(log);
    if (log->count >= log->capacity)
        live_fail(log, "the history is full after %" G_GUINT64_FORMAT " events: lower the rates or the duration",
                  log->capacity);
}

static void run_phase(const struct run *run, enum history_phase phase, enum live_stage stage)
{
    struct live_log *log = run->cluster.log;
    live_log_add(log, &(struct history_event){.time_ns = live_now_ns(log), .kind = HISTORY_PHASE, .value = phase});
    log->stage = (int)stage;
}

/* The scenario's times count from `began_ns`, of live_clock_ns(); NS_NEVER: from now. */
static void run_load(struct run *run, int64_t began_ns)
{
    struct cluster *cluster = &run->cluster;
    struct processor_time before = machine_processor_time();
    for (uint32_t actor = 0; actor < cluster->plan->shape->actor_count; actor++)
        cluster->members[actor].wanted = true;
    cluster->log->began_ns = began_ns != NS_NEVER ? began_ns : live_clock_ns();
    cluster->log->began_date_ns = g_get_real_time() * NS_PER_US;
    run_phase(run, PHASE_LOAD, STAGE_LOAD);
    cluster_tend(cluster);
    if (cluster->user_program == NULL)
        workload_begin(cluster);
    cluster->load_ns = cluster->scenario->duration_ns;
    while (!run_is_over(run) && live_now_ns(cluster->log) < cluster->load_ns)
        run_tick(run, cluster->load_ns);
    schedule_advance(run->schedule);
    struct processor_time after = machine_processor_time();
    cluster->log->machine.busy_share = (after.busy - before.busy) / MAX(after.all - before.all, 1);
}

/* Whether the clients would see nothing in the rest of the drain. */
static bool run_is_calm(struct run *run)
{
    const struct cluster *cluster = &run->cluster;
    const struct live_broker *broker = cluster->plan->broker;
    int64_t now_ns = live_now_ns(cluster->log);
    bool attempts = live_has_witness(cluster->scenario); /* no client sees that a message waits for its expiry */
    for (uint32_t actor = 0; actor < cluster->plan->shape->actor_count; actor++)
        attempts |= cluster->log->attempts[actor];
    if (attempts || !tally_is_done(run->tally) || !cluster_serves(cluster) ||
        schedule_due_ns(run->schedule) != NS_NEVER)
        run->stirred_ns = now_ns;
    if (now_ns < run->stirred_ns + CALM_NS)
        return false;
    run->stirred_ns = now_ns;
    for (uint32_t i = 0; broker->redelivers != NULL && i < cluster->scenario->consumer_count; i++)
        if (broker->redelivers(cluster, cluster->scenario->consumers[i].queue))
            return false;
    return true;
}

static void run_drain(struct run *run)
{
    struct cluster *cluster = &run->cluster;
    int64_t end_ns = ns_later(cluster->scenario->duration_ns, cluster->scenario->drain_ns);
    run_phase(run, PHASE_DRAIN, STAGE_DRAIN);
    if (cluster->scenario->heal)
        schedule_heal(run->schedule);
    do
        run_tick(run, MIN(end_ns, live_now_ns(cluster->log) + DRAIN_TICK_NS));
    while (!run_is_cut(run) && live_now_ns(cluster->log) < end_ns && !run_is_calm(run));
    /* All stop before the first one dies, or the others would receive its messages. */
    for (uint32_t actor = cluster->scenario->node_count; actor < cluster->plan->shape->actor_count; actor++)
        cluster_pause(cluster, actor, true);
    for (uint32_t actor = cluster->scenario->node_count; actor < cluster->plan->shape->actor_count; actor++) {
        cluster_end(cluster, actor, SIGKILL);
        for (; cluster->members[actor].pid != 0; g_usleep(G_TIME_SPAN_MILLISECOND))
            cluster_tend(cluster);
    }
    run_phase(run, PHASE_END, STAGE_COUNT_REST);
    run_read(run, true);
}

/* ---- the rest: only the broker knows whether a message without a consumer is kept or lost ---- */

/* Whether all replicas have lost their disks, and the broker denies that the queue exists. */
static bool queue_is_gone(const struct cluster *cluster, uint32_t queue, const char *problem)
{
    const struct scenario *scenario = cluster->scenario;
    const char *absent = cluster->plan->broker->absent;
    uint64_t replicas =
        queue < scenario->queue_count ? scenario->queues[queue].replicas : nodes_below(scenario->node_count);
    return (replicas & cluster->wiped) == replicas && absent != NULL && strstr(problem, absent) != NULL;
}

/* After a node has ended by itself, the others may need an election. In real time, that is not worth minutes. */
static bool cluster_may_answer(const struct cluster *cluster)
{
    bool serves = false;
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++)
        serves |= cluster->members[node].serves;
    return cluster->log->death.node == 0 || (serves && cluster->plan->is_virtual);
}

/* Only the last answer counts, because a node that has just started may not know its queues yet. */
static bool queue_list(struct run *run, uint32_t queue)
{
    const struct cluster *cluster = &run->cluster;
    for (int64_t since_ns = live_clock_ns();;) {
        g_autofree char *problem = cluster->plan->broker->list(cluster, queue);
        if (problem == NULL)
            return true;
        if (cluster_may_answer(cluster) && cluster_has_patience(&run->cluster, since_ns))
            continue;
        if (cluster->log->death.node == 0 && queue_is_gone(cluster, queue, problem)) {
            cluster->log->gone |= queue < 64 ? UINT64_C(1) << queue : 0;
            return true;
        }
        return live_inconclusive(
            cluster->log, "lost and kept messages are unknown, because %s could not be read at the end: %s",
            queue < cluster->scenario->queue_count ? cluster->scenario->queues[queue].name : "the witness", problem);
    }
}

static bool cluster_returns(struct run *run)
{
    struct cluster *cluster = &run->cluster;
    schedule_heal(run->schedule);
    for (uint32_t node = 0; node < cluster->scenario->node_count;
         node++) /* it may not know that its clients are dead */
        lan_reset(&cluster->lan, node, cluster->plan->broker->port);
    return nodes_await(run) || inspect_boots(cluster);
}

static bool cluster_recover(struct run *run)
{
    return cluster_returns(run) ||
           live_inconclusive(run->cluster.log,
                             "lost and kept messages are unknown, because a node did not start again");
}

/* Dead letters still move, so this ends only when all queues and the witness were empty in one pass. */
static bool run_count_witnessed(struct run *run)
{
    const struct cluster *cluster = &run->cluster;
    for (uint64_t before = 0; before != cluster->log->count;) {
        before = cluster->log->count;
        for (uint32_t queue = 0; queue <= cluster->scenario->queue_count; queue++)
            if (!queue_list(run, queue))
                return false;
    }
    run_read(run, true);
    return !tally_is_doubtful(run->tally, cluster->shaken) ||
           live_inconclusive(
               cluster->log,
               "confirmed messages are missing, and it is unknown whether a fault or a queue policy removed "
               "them. Repeat the run without 'ttl', length limits and 'dead-letter'");
}

static bool run_count_rest(struct run *run)
{
    bool recovered = false;
    if (run->cluster.wiped != 0 && run->cluster.scenario->node_count == 1) {
        run->cluster.log->gone = UINT64_MAX;
        return true;
    }
    if (live_has_witness(run->cluster.scenario))
        return cluster_recover(run) && run_count_witnessed(run);
    for (uint32_t queue = 0; queue < run->cluster.scenario->queue_count; queue++) {
        if (run->tally->queues[queue].open == 0)
            continue;
        recovered = recovered || cluster_recover(run);
        if (!recovered || !queue_list(run, queue))
            return false;
    }
    return true;
}

static void run_inspect(struct run *run)
{
    const struct live_log *log = run->cluster.log;
    bool is_worth_it = log->has_workload || (run->cluster.shaken && run->cluster.scenario->heal);
    if (log->is_virtual && is_worth_it && !run_is_cut(run) && cluster_returns(run))
        inspect_replicas(&run->cluster);
}

static void run_stages(struct run *run)
{
    struct live_log *log = run->cluster.log;
    /* Replicas can be compared only while they have messages, and no rule of their queue removes any. */
    bool inspects_first = run->cluster.plan->broker->list_takes && !live_has_witness(run->cluster.scenario);
    run->tally = tally_new(run->cluster.plan->shape);
    run->schedule = schedule_new(&run->cluster);
    run_load(run, NS_NEVER);
    run_drain(run);
    if (run->cluster.plan->broker->latency_from_confirms && !log->is_virtual)
        log->machine.latency_ns = MAX(log->machine.latency_ns, machine_trip_ns(log, run->cluster.plan->shape));
    if (inspects_first)
        run_inspect(run);
    log->uncounted = run_is_cut(run) || !run_count_rest(run) || log->count > log->capacity;
    if (log->has_workload)
        workload_finish(&run->cluster, !run_is_cut(run) && cluster_recover(run));
    if (!inspects_first)
        run_inspect(run);
    if (!run_is_cut(run))
        damage_note_untested(&run->cluster);
    if (log->count > log->capacity)
        live_inconclusive(log, "the queues have kept too many messages to list them");
}

/* A later scenario needs a cluster that is whole again. */
static void run_program(struct run *run)
{
    struct cluster *cluster = &run->cluster;
    struct live_log *log = cluster->log;
    const struct live_plan *first = cluster->plan;
    struct live_plan plan = *first;
    cluster->user_program = user_program_new(cluster);
    cluster->plan = &plan;
    for (char **text = plan.program->scenarios;
         *text != NULL && !run_is_over(run) && cluster_serves(cluster) && log->death.node == 0; text++) {
        plan.shape = live_program_shape(log->spec.file, *text);
        cluster->scenario = plan.shape->scenario;
        log->count = 0;
        int64_t began_ns = user_program_begin(cluster->user_program);
        run->schedule = schedule_new(cluster);
        run_load(run, began_ns);
        int64_t end_ns = ns_later(cluster->load_ns, cluster->scenario->drain_ns);
        if (cluster->scenario->heal && !run_is_over(run))
            schedule_heal(run->schedule);
        while (!run_is_over(run) && live_now_ns(log) < end_ns)
            run_tick(run, end_ns);
        if (!run_failed(run))
            user_program_finish(cluster->user_program);
    }
    cluster->plan = first;
}

void live_run(const struct live_plan *plan, struct live_log *log)
{
    g_autofree struct run *run = g_new0(struct run, 1);
    sigset_t signals = wakers();
    sigprocmask(SIG_BLOCK, &signals, NULL);
    run->cluster.plan = plan;
    run->cluster.scenario = plan->shape->scenario;
    run->cluster.log = log;
    stream_seed(&run->cluster.boots, plan->seed, DRAW_BOOT, 0);
    log->by_library = plan->broker->client_run != NULL && plan->program == NULL;
    log->is_virtual = plan->is_virtual;
    log->seed = plan->seed;
    if (!run_boot(run))
        return;
    for (uint32_t node = 0; log->is_virtual && node < run->cluster.scenario->node_count; node++)
        host_disk_sync(node); /* as in a cluster that has run for a while */
    (plan->program != NULL ? run_program : run_stages)(run);
    if (!run_failed(run))
        log->stage = STAGE_DONE;
}

int64_t live_delay_ns(const struct live_plan *plan)
{
    int64_t median_ns = variate_at(&plan->shape->scenario->latency, UINT64_MAX / 2);
    return plan->is_virtual || (plan->delays && median_ns >= DELAY_MIN_NS) ? median_ns : 0;
}
