/* Starts, watches and stops the processes of a run on a real broker. Each broker node and each client is one member
 * of the cluster. */
#include "real/brokers/cluster/cluster.h"

#include <errno.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "models/base/bits.h"
#include "real/brokers/cluster/internal.h"
#include "real/supervisor/supervisor.h"
#include "sim/world/parts/silent_reset.h"

#define PROBE_EVERY_NS (50 * NS_PER_MS)
#define ASK_EVERY_MIN_NS (200 * NS_PER_MS)
#define ASK_EVERY_MAX_NS (5 * NS_PER_S)
#define BOOT_SPREAD_NS (200 * NS_PER_MS)
#define STOP_PATIENCE_NS (60 * NS_PER_S)
#define RETRY_US (100 * G_TIME_SPAN_MILLISECOND)

char *cluster_home(uint32_t node)
{
    return g_strdup_printf(SANDBOX_HOME "/node%u", node + 1);
}

void cluster_disks_set(const struct cluster *cluster)
{
    const struct scenario *scenario = cluster->scenario;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        g_autofree char *home = cluster_home(node);
        struct host_disk disk = {
            .write = scenario->disk_append, .fsync = scenario->disk_fsync, .bytes_per_s = scenario->disk_bandwidth};
        g_strlcpy(disk.directory, home, sizeof disk.directory);
        host_disk_set(node, &disk);
    }
}

bool cluster_configure(const struct cluster *cluster, uint32_t node, const char *path, const char *text)
{
    if (node == 0 && cluster->log->starts[node] == 1)
        g_strlcat(cluster->log->config, text, sizeof cluster->log->config);
    return sandbox_write(cluster->log, path, text);
}

bool cluster_spawn(struct cluster *cluster, uint32_t node, const char *const *argv, char **environment)
{
    g_autofree char *log = g_strdup_printf(CLUSTER_LOG, node + 1), *home = cluster_home(node);
    struct confinement confinement = {cluster, home, .leads_group = true};
    g_autoptr(GError) error = NULL;
    struct stat output = {0};
    stat(log, &output);
    cluster->members[node].output_from = (size_t)output.st_size;
    lan_enter(&cluster->lan, node);
    cluster->members[node].pid = program_start(argv, environment, &confinement, log, &error);
    lan_enter(&cluster->lan, LAN_HUB);
    return error == NULL || live_fail(cluster->log, "cannot start %s: %s", argv[0], error->message);
}

void cluster_kept(const struct cluster *cluster, const struct message *message)
{
    live_log_observe(cluster->log,
                     &(struct observation){.kind = OBSERVE_RECOVERED, .queue = message->route, .message = *message});
}

void cluster_damaged(const struct cluster *cluster, const void *body, size_t bytes, uint32_t queue)
{
    g_autoptr(GArray) guesses = g_array_new(FALSE, FALSE, sizeof(struct message));
    live_body_guess(body, bytes, queue, guesses);
    for (guint i = 0; i < guesses->len; i++)
        live_log_observe(cluster->log, &(struct observation){.kind = OBSERVE_RECOVERED,
                                                             .flags = FRAME_NEGATIVE,
                                                             .queue = (uint16_t)queue,
                                                             .message = g_array_index(guesses, struct message, i)});
}

void cluster_passed(const struct cluster *cluster, const struct message *message)
{
    live_log_observe(cluster->log,
                     &(struct observation){.kind = OBSERVE_SETTLED, .queue = message->route, .message = *message});
}

/* Logs the message as it was before this death. */
void cluster_died(const struct cluster *cluster, const struct message *letter, const struct live_death *death)
{
    struct message message = {.producer = letter->producer, .sequence = letter->sequence, .route = death->queue};
    if (death->count > 0 && death->queue < cluster->scenario->queue_count)
        live_log_observe(
            cluster->log,
            &(struct observation){.kind = OBSERVE_DIED,
                                  .reason = death->reason,
                                  .queue = death->queue,
                                  .message = live_letter(message, (uint16_t)(death->count - 1), death->origin)});
}

static bool client_start(struct cluster *cluster, uint32_t actor)
{
    pid_t pid = fork();
    if (pid == 0) {
        program_signals_unblock();
        lan_enter(&cluster->lan, actor);
        (cluster->log->by_library ? cluster->plan->broker->client_run : live_client_run)(cluster, actor);
    }
    cluster->members[actor].pid = MAX(pid, 0);
    return pid > 0 || live_fail(cluster->log, "cannot start a client: %s", g_strerror(errno));
}

static void node_start(struct cluster *cluster, uint32_t node)
{
    g_autofree char *home = cluster_home(node);
    g_mkdir_with_parents(home, 0700);
    damage_expose(cluster, node);
    cluster->members[node].boots_ns = 0;
    cluster->members[node].computed_ns = cluster->plan->is_virtual ? host_computed_ns(node) : 0;
    cluster->log->starts[node]++;
    workload_node_starts(cluster, node);
    cluster->members[node].wanted = cluster->plan->broker->start(cluster, node, home);
}

/* Real machines never boot at the same instant. In virtual time they would, and two servers that dial each other at
 * once can then both close their connection as the duplicate. */
static int64_t boot_offset_ns(struct cluster *cluster, uint32_t node)
{
    for (uint32_t other = 0; other < cluster->scenario->node_count; other++)
        if (other != node && cluster->members[other].wanted && !cluster->members[other].serves)
            return (int64_t)draw_below(stream_next(&cluster->boots), BOOT_SPREAD_NS);
    return 0;
}

/* Computation takes little virtual time, so a restarted node first waits for the rest of the scenario's boot time. Its
 * last boot tells how much it will compute. */
static void member_start(struct cluster *cluster, uint32_t actor)
{
    struct member *member = &cluster->members[actor];
    bool reboots = member->started_ns != 0;
    if (member->started_ns != 0 && cluster->plan->shape->actors[actor].lane == 0)
        live_log_observe(cluster->log, &(struct observation){.kind = OBSERVE_STARTED, .actor = (uint16_t)actor});
    cluster_pause(cluster, actor, false);
    *member = (struct member){.started_ns = live_clock_ns(), .due_ns = member->due_ns};
    if (cluster->plan->shape->actors[actor].lane > 0)
        return; /* the process of the first lane has all partitions */
    if (actor >= cluster->scenario->node_count) {
        member->wanted =
            cluster->user_program != NULL ? user_program_start(cluster->user_program) : client_start(cluster, actor);
        return;
    }
    int64_t wait_ns = cluster->plan->is_virtual ? boot_offset_ns(cluster, actor) : 0;
    if (cluster->plan->is_virtual && reboots) {
        host_power(actor, true);
        int64_t boot_ns = variate_at(&cluster->scenario->boot_time, stream_next(&cluster->boots));
        wait_ns = ns_later(wait_ns, MAX(boot_ns - cluster->boot_work_ns[actor], 0));
    }
    member->wanted = true;
    member->boots_ns = ns_later(member->started_ns, wait_ns);
    if (wait_ns == 0)
        node_start(cluster, actor);
}

/* A node that ends during the scenario is a finding, and the run goes on without it. */
static void end_report(const struct cluster *cluster, uint32_t actor, int status)
{
    struct live_log *log = cluster->log;
    bool is_node = actor < cluster->scenario->node_count;
    g_autofree char *text = g_strdup_printf("%s ended by itself, with %s %d", cluster->plan->shape->actors[actor].name,
                                            WIFEXITED(status) ? "status" : "signal",
                                            WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
    if (!is_node || log->stage < STAGE_LOAD) {
        log->culprit = log->failure[0] == '\0' ? 1 + actor : log->culprit;
        live_fail(log, "%s", text);
        return;
    }
    inspect_end(cluster, actor, status, text);
    if (log->death.node != 0)
        return;
    log->death = (struct live_death_note){.node = 1 + actor, .time_ns = live_now_ns(log)};
    g_strlcpy(log->death.text, text, sizeof log->death.text);
}

static void member_ended(struct cluster *cluster, uint32_t actor, int status, const struct rusage *used)
{
    struct member *member = &cluster->members[actor];
    g_autofree char *home = cluster_home(actor);
    bool client = actor >= cluster->scenario->node_count;
    if (!client && member->ended_ns == 0)
        kill(-member->pid, SIGKILL); /* the rest of a node that has ended by itself */
    member->pid = 0;
    member->serves = false;
    cluster->wiped |= member->wipes && !client ? node_bit(actor) : 0;
    if (member->wipes)
        isolation_remove(home, true);
    if (client)
        cluster->log->machine.clients_cpu_s += (double)(used->ru_utime.tv_sec + used->ru_stime.tv_sec) +
                                               (double)(used->ru_utime.tv_usec + used->ru_stime.tv_usec) / 1e6;
    if (member->ended_ns != 0)
        return;
    member->wanted = false;
    end_report(cluster, actor, status);
}

/* The probe of a recipe starts programs, so it becomes rare if a start takes long. */
static int64_t probe_due_ns(const struct cluster *cluster, const struct member *member)
{
    if (cluster->plan->broker->unready == NULL)
        return member->probed_ns + PROBE_EVERY_NS;
    int64_t every_ns = CLAMP((member->probed_ns - member->started_ns) / 4, ASK_EVERY_MIN_NS, ASK_EVERY_MAX_NS);
    return member->paused ? NS_NEVER : MAX(member->probed_ns, member->started_ns) + every_ns;
}

static bool node_is_ready(const struct cluster *cluster, uint32_t node)
{
    const struct live_broker *broker = cluster->plan->broker;
    if (broker->unready == NULL)
        return lan_accepts(&cluster->lan, node, broker->port);
    g_autofree char *reason = broker->unready(cluster, node);
    return reason == NULL;
}

static void node_probe(struct cluster *cluster, uint32_t node, int64_t now_ns)
{
    struct member *member = &cluster->members[node];
    struct live_machine *machine = &cluster->log->machine;
    if (member->serves || now_ns < probe_due_ns(cluster, member))
        return;
    member->probed_ns = now_ns;
    member->serves = node_is_ready(cluster, node);
    if (member->serves && cluster->plan->is_virtual)
        cluster->boot_work_ns[node] = host_computed_ns(node) - member->computed_ns;
    if (!member->serves || cluster->log->stage < STAGE_LOAD)
        return;
    if (cluster->user_program != NULL) {
        user_program_serves_notify(node);
        return;
    }
    int64_t boot_ns = now_ns - member->started_ns;
    if (cluster->plan->broker->waited_ns != NULL)
        boot_ns = MAX(boot_ns - cluster->plan->broker->waited_ns(node), 1);
    else if (member->due_ns != 0) /* the old process may have been slow to stop */
        boot_ns = now_ns - member->due_ns;
    machine->boot_min_ns = machine->boot_max_ns == 0 ? boot_ns : MIN(machine->boot_min_ns, boot_ns);
    machine->boot_max_ns = MAX(machine->boot_max_ns, boot_ns);
}

static void node_alarm(struct cluster *cluster, uint32_t node)
{
    struct member *member = &cluster->members[node];
    if (!member->serves || member->paused || (member->limited && member->alarms == cluster->alarms[node]))
        return;
    member->limited = true;
    member->alarms = cluster->alarms[node];
    g_autofree char *problem = cluster->plan->broker->alarm(cluster, node, member->alarms);
    if (problem != NULL)
        live_fail(cluster->log, "cannot set the alarms of %s: %s", cluster->scenario->nodes[node].name, problem);
}

/* The server can be the child of a script, so a node is a process group. */
static void member_signal(const struct cluster *cluster, uint32_t actor, int number)
{
    pid_t pid = cluster->members[actor].pid;
    if (pid != 0 &&
        (cluster->user_program == NULL || actor < cluster->scenario->node_count)) /* user_program.c signals a program */
        kill(actor < cluster->scenario->node_count ? -pid : pid, number);
}

void cluster_tend(struct cluster *cluster)
{
    uint32_t actors = cluster->plan->shape->actor_count;
    struct rusage used;
    int status;
    for (pid_t pid; (pid = wait4(-1, &status, WNOHANG, &used)) > 0;) {
        if (pid == cluster->workload && cluster->log->spec.has_command)
            workload_command_ended(cluster, status);
        for (uint32_t actor = 0; actor < actors; actor++)
            if (cluster->members[actor].pid == pid)
                member_ended(cluster, actor, status, &used);
    }
    int64_t now_ns = live_clock_ns();
    for (uint32_t actor = 0; actor < actors; actor++) {
        const struct member *member = &cluster->members[actor];
        if (member->boots_ns != 0 && now_ns >= member->boots_ns)
            node_start(cluster, actor);
        else if (member->pid == 0 && member->wanted && member->boots_ns == 0)
            member_start(cluster, actor);
        else if (member->pid != 0 && member->ended_ns != 0 && now_ns > member->ended_ns + STOP_PATIENCE_NS)
            member_signal(cluster, actor, SIGKILL);
        else if (member->pid != 0 && member->ended_ns == 0 && actor < cluster->scenario->node_count)
            node_probe(cluster, actor, now_ns);
    }
    for (uint32_t node = 0; cluster->scenario->has_alarms && node < cluster->scenario->node_count; node++)
        node_alarm(cluster, node);
    quota_tend(cluster);
}

int64_t cluster_due_ns(const struct cluster *cluster)
{
    int64_t due_ns = quota_due_ns(cluster);
    for (uint32_t actor = 0; actor < cluster->plan->shape->actor_count; actor++) {
        const struct member *member = &cluster->members[actor];
        if (member->boots_ns != 0)
            due_ns = MIN(due_ns, member->boots_ns);
        else if (member->pid != 0 && member->ended_ns != 0)
            due_ns = MIN(due_ns, member->ended_ns + STOP_PATIENCE_NS + 1);
        else if (member->pid != 0 && !member->serves && actor < cluster->scenario->node_count)
            due_ns = MIN(due_ns, probe_due_ns(cluster, member));
    }
    return due_ns;
}

void cluster_end(struct cluster *cluster, uint32_t actor, int number)
{
    struct member *member = &cluster->members[actor];
    member->wanted = member->serves = false;
    member->ended_ns = live_clock_ns();
    member->due_ns = 0;
    member_signal(cluster, actor, number);
}

/* The test of a program is about the program, so its broker loses no data that it has written. */
void cluster_power_off(struct cluster *cluster, uint32_t node)
{
    if (cluster->user_program != NULL)
        host_disk_sync(node);
    if (cluster->plan->is_virtual) {
        host_power(node, false);
    } else { /* or the kernel would send the rest after the restart */
        cluster_pause(cluster, node, true);
        lan_forget(&cluster->lan, node);
    }
    cluster_end(cluster, node, SIGKILL);
}

void cluster_pause(struct cluster *cluster, uint32_t actor, bool paused)
{
    struct member *member = &cluster->members[actor];
    if (cluster->plan->is_virtual && member->paused != paused)
        host_pause(actor, paused);
    else if (member->paused != paused)
        member_signal(cluster, actor, paused ? SIGSTOP : SIGCONT);
    member->paused = paused;
}

bool cluster_has_patience(struct cluster *cluster, int64_t since_ns)
{
    g_usleep(RETRY_US);
    cluster_tend(cluster);
    return cluster->log->failure[0] == '\0' && live_clock_ns() < since_ns + CLUSTER_PATIENCE_S * NS_PER_S;
}

bool cluster_serves(const struct cluster *cluster)
{
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++)
        if (cluster->members[node].wanted && !cluster->members[node].serves)
            return false;
    return true;
}

/* Bit per replica that serves and is not paused. */
static node_set replicas_running(const struct cluster *cluster, const struct scenario_queue *queue)
{
    node_set running = 0;
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++)
        running |= (node_set)(cluster->members[node].serves && !cluster->members[node].paused) << node;
    return running & queue->replicas;
}

static uint32_t node_leading(const struct cluster *cluster)
{
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++)
        if (cluster->members[node].serves && !cluster->members[node].paused &&
            cluster->plan->broker->leads(cluster, node))
            return node;
    return LIVE_NO_NODE;
}

uint32_t cluster_leader(const struct cluster *cluster, uint32_t queue)
{
    if (cluster->plan->broker->leads != NULL)
        return node_leading(cluster);
    const struct scenario_queue *declared = &cluster->scenario->queues[queue];
    uint32_t votes[LIVE_NODES_MAX] = {0};
    node_set running = replicas_running(cluster, declared);
    uint32_t voters = bits_count(declared->quorum ? declared->replicas : running);
    for (uint32_t node = 0; node < cluster->scenario->node_count; node++) {
        if (declared->replication != REPLICATION_PASSIVE && (declared->replicas >> node & 1) != 0 &&
            cluster->members[node].serves)
            return node;
        if ((running >> node & 1) == 0)
            continue;
        uint32_t named = cluster->plan->broker->leader(cluster, node, queue);
        if (named < cluster->scenario->node_count && cluster->members[named].serves && ++votes[named] > voters / 2)
            return named;
    }
    return LIVE_NO_NODE;
}

bool cluster_is_in_sync(const struct cluster *cluster)
{
    bool in_sync = cluster_serves(cluster);
    if (cluster->plan->broker->in_sync == NULL)
        return in_sync;
    for (uint32_t queue = 0; in_sync && queue < cluster->scenario->queue_count; queue++) {
        const struct scenario_queue *declared = &cluster->scenario->queues[queue];
        if (declared->replication != REPLICATION_PASSIVE)
            continue;
        uint32_t leader =
            replicas_running(cluster, declared) == declared->replicas ? cluster_leader(cluster, queue) : LIVE_NO_NODE;
        in_sync = leader != LIVE_NO_NODE && cluster->plan->broker->in_sync(cluster, leader, queue);
    }
    return in_sync;
}

bool cluster_disconnect(struct cluster *cluster, uint32_t actor, const struct scenario_fault *fault)
{
    if (fault->target.role != 0)
        return host_reset_parts(actor, scenario_parts(&cluster->scenario->program, &fault->target));
    if (fault->seen_by == SEEN_BY_BROKER_ONLY)
        return host_silence(actor);
    if (fault->seen_by == SEEN_BY_BOTH)
        return lan_reset(&cluster->lan, actor, 0);
    return host_reset_side(actor, fault->seen_by == SEEN_BY_BROKER, SEEN_BY_PROGRAM_NS);
}
