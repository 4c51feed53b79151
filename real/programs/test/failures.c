/* Lists the standard failures that `crashq test` tries first, such as a killed broker node. Each row that applies to
 * the program under test becomes a plan: the faults of one run. */
#include "real/programs/test/internal.h"

#include "analysis/result/json.h"
#include "commands/deployment/audit/audit.h"
#include "models/base/units.h"
#include "real/programs/serve/serve.h"

#define STREAM_NS (40 * NS_PER_S)
#define RECONNECT_STEPS 8 /* round trips from a new connection to the first delivery */
#define STEP_LATENCY_NS (10 * NS_PER_MS)
#define SOAK_S 600
#define SHORT_SOAK_S 360
#define SOAK_EVENTS_MAX 20000
#define WATCHED_NS (15 * NS_PER_S)
#define OVERLAP_KEYS "overlap: 5s"

/* The moment of the program from which the delay of a fault counts. */
enum cue { AT_USUAL, AT_ANSWERED, AT_WORKING, AT_ACKNOWLEDGED, AT_IDLE, AT_BUFFERED, AT_REJECTED, AT_RETURN };

/* The part of the program that a fault of AIM_PROGRAM hits. */
enum whom { WHOLE, WORKER, COPY, SENDER, SEPARATE_SENDER /* or else nothing */ };

enum need {
    NEEDS_NOTHING,
    NEEDS_NODES,
    NEEDS_LEADER,
    NEEDS_WORK,
    NEEDS_WANTS,
    NEEDS_OWN_WORK,
    NEEDS_FAULTS,
    NEEDS_ALARMS,
    NEEDS_ACKS,
    NEEDS_STREAM,
    NEEDS_REJECTS,
    NEEDS_MANDATORY,
    NEEDS_SILENCE,
    NEEDS_IDLENESS,
    NEEDS_BUFFER,
    NEEDS_ROLES,
    NEEDS_COPIES,
    NEEDS_COPY_AT_WORK,
    NEEDS_REAL_JOBS,
    NEEDS_VIRTUAL_TIME,
    NEEDS_SERVICE,
    NEEDS_PICKUP,
    NEEDS_STEPS,
};

struct fault_row {
    const char *action;
    enum aim aim;
    int length_s;
    enum cue cue;
    int after_ms;
    enum whom whom;
    uint32_t steps;
    const char *keys;
};

/* The simplest ones come first. A row without a description is the failure of an audit with that name. */
static const struct failure_row {
    const char *name, *description;
    enum need need;
    struct fault_row faults[PLAN_FAULTS_MAX];
    bool one_type; /* the type of the queues does not matter, so they are quorum queues */
    bool under_load;
    const char *forbids;
} rows[] = {
    {.name = "none"},
    {SOAK_NAME, "nothing fails", NEEDS_SERVICE, .one_type = true},
    {"disconnect", "its connections are reset", .faults = {{.action = "disconnect"}}},
    {"second-reset", "its connections are reset, and again 3 s after it has reconnected",
     .faults = {{.action = "disconnect"}, {"disconnect", .cue = AT_RETURN, .after_ms = 3000}}, .one_type = true},
    {"busy-reset", "its connections are reset after 10 s of work, with a faster feed", NEEDS_STREAM,
     .faults = {{"disconnect", .after_ms = 10000}}, .one_type = true, .under_load = true},
    {"reset-at-work", "its connections are reset during a task", NEEDS_WORK,
     .faults = {{"disconnect", .cue = AT_WORKING}}, .one_type = true},
    {"half-open", "its connections are reset, but the broker does not see it",
     .faults = {{"disconnect", .keys = SEEN_BY_PROGRAM_KEYS}}, .one_type = true},
    {.name = "process-dies"},
    {.name = "machine-dies"},
    {.name = "pause"},
    {"partition", .need = NEEDS_NODES},
    {.name = "rolling-restart"},
    {.name = "power-loss"},
    {"idle-outage", "all nodes are killed for 10 s while it has no work", NEEDS_IDLENESS,
     .faults = {{"kill", AIM_ALL, 10, .cue = AT_IDLE}}, .one_type = true},
    {"broker-empty", "all nodes are killed, and return without their data after 5 s", NEEDS_REAL_JOBS,
     .faults = {{"kill", AIM_ALL, 5, AT_ACKNOWLEDGED, .keys = WIPE_KEYS}}},
    {"after-reject", "all nodes are killed for 5 s, soon after it has rejected a message", NEEDS_REJECTS,
     .faults = {{"kill", AIM_ALL, 5, AT_REJECTED, .after_ms = 100}}},
    {"long-outage", "all nodes are stopped for 5 minutes", .faults = {{"stop", AIM_ALL, .length_s = 300}},
     .one_type = true},
    {"no-confirm", "its node freezes for 5 minutes while it owes a confirm", NEEDS_SILENCE,
     .faults = {{"pause", AIM_NODE, .length_s = 300}}, .one_type = true, .forbids = "program.endless_waits"},
    {"silent-connection", "its connections go silent for good, while new ones work", NEEDS_VIRTUAL_TIME,
     .faults = {{"disconnect", .keys = SILENT_KEYS}}, .one_type = true},
    {"unbound", "its messages reach no queue for 3 s, and are returned", NEEDS_MANDATORY,
     .faults = {{"unbind", AIM_PROGRAM, .length_s = 3}}, .one_type = true},
    {"program-hangs", "the program freezes for 60 s", .faults = {{"pause", AIM_PROGRAM, 60, .cue = AT_ACKNOWLEDGED}}},
    {"alarm", .need = NEEDS_ALARMS},
    {"queue-node-dies", "the node of its queues is killed for 30 s, and the program is on another one", NEEDS_LEADER,
     .faults = {{"kill", AIM_HOME, .length_s = 30}}},
    /* A sender that reconnects at once would take all steps from the worker. */
    {"flapping", "its connections are reset, and again at each step of its reconnection",
     .faults = {{.action = "disconnect"},
                {"pause", AIM_PROGRAM, 15, .whom = SEPARATE_SENDER},
                {"disconnect", .cue = AT_RETURN, .steps = RECONNECT_STEPS}},
     .one_type = true},
    {"program-dies", "the program is killed, and restarts after 1 s",
     .faults = {{"kill", AIM_PROGRAM, 1, .cue = AT_ACKNOWLEDGED}}},
    {"dies-at-work", "its worker is killed during a task, and restarts after 1 s", NEEDS_WORK,
     .faults = {{"kill", AIM_PROGRAM, 1, .cue = AT_WORKING, .whom = WORKER}}},
    {"dies-before-ack", "the program is killed after the work, before its acknowledgement arrives", NEEDS_ACKS,
     .faults = {{"disconnect", .cue = AT_ACKNOWLEDGED}, {"kill", AIM_PROGRAM, 1, .cue = AT_ACKNOWLEDGED}},
     .one_type = true},
    {"program-stops", "the program gets SIGTERM, and restarts after 1 s",
     .faults = {{"stop", AIM_PROGRAM, 1, .cue = AT_WORKING}}},
    {"deployment", "gets SIGTERM alone, and restarts after 5 s", NEEDS_ROLES,
     .faults = {{"stop", AIM_PROGRAM, 5, .cue = AT_WORKING, .whom = WORKER}}, .one_type = true},
    {"sender-stops", "its sender gets SIGTERM just after a job, and restarts after 1 s", NEEDS_BUFFER,
     .faults = {{"stop", AIM_PROGRAM, 1, .cue = AT_BUFFERED, .whom = SENDER}}, .one_type = true},
    {"copy-dies", "is killed for 60 s, and the other copies go on", NEEDS_COPIES,
     .faults = {{"kill", AIM_PROGRAM, 60, .cue = AT_WORKING, .whom = COPY}}, .one_type = true},
    /* That outlasts the usual leases and session timeouts, but is no standstill for the verdict. */
    {"copy-freezes", "one copy of its worker freezes for 90 s during a task, and the others go on", NEEDS_COPY_AT_WORK,
     .faults = {{"pause", AIM_PROGRAM, .length_s = 90}}, .one_type = true},
    {"dies-at-pickup", "its worker is killed as the broker hands over a job, and restarts after 1 s", NEEDS_PICKUP,
     .faults = {{"kill", AIM_PROGRAM, .length_s = 1}}, .one_type = true},
    {"stops-at-pickup", "its worker gets SIGTERM as the broker hands over a job, and restarts after 1 s", NEEDS_PICKUP,
     .faults = {{"stop", AIM_PROGRAM, .length_s = 1}}, .one_type = true},
    {"reset-at-pickup", "only its worker's connections are reset as the broker hands over a job", NEEDS_PICKUP,
     .faults = {{.action = "disconnect"}}, .one_type = true},
    /* The program starts again when its node is back. */
    {"both-die", "its node loses power for 2 s, and the program is killed in between", NEEDS_WANTS,
     .faults = {{"power-off", AIM_NODE, .length_s = 2}, {"kill", AIM_PROGRAM, 15, .after_ms = 500}}},
    {"all-die", "all machines lose power during a task, including the program's", NEEDS_OWN_WORK,
     .faults = {{"power-off", AIM_ALL, 5, .cue = AT_WORKING}, {"kill", AIM_PROGRAM, 15, .cue = AT_WORKING}}},
    {"scenario", "the faults of the scenario", .need = NEEDS_FAULTS},
    {"every-step", "each of three faults at each step of one job", NEEDS_STEPS, .one_type = true},
    {EVERY_ROLE_NAME, "faults at each step of each role that touches one job", NEEDS_STEPS, .one_type = true},
};

bool failure_is_standard(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (g_str_equal(rows[i].name, name))
            return true;
    return false;
}

char *failures_text(void)
{
    GString *text = g_string_new(rows[0].name);
    for (size_t i = 1; i < G_N_ELEMENTS(rows); i++)
        g_string_append_printf(text, ", %s", rows[i].name);
    return g_string_free(text, FALSE);
}

/* Whether a row that hits the roles in turn has a plan for this one. */
static bool role_suits(enum need need, const struct test_setup *setup, const struct traits *traits, uint32_t role)
{
    const struct scenario_program *program = &setup->scenario->program;
    if ((traits->workers >> role & 1) == 0)
        return false;
    if (need == NEEDS_COPIES)
        return program->roles[role - 1].copies > 1;
    return program->role_count > 1 || program->roles[role - 1].name_per_pod;
}

/* Whether the role that has finished the chosen job of the run without faults has several copies. */
static bool job_has_copies(const struct test_setup *setup, const struct traits *traits)
{
    uint32_t part = (uint32_t)field_number(traits->answer, "job.part");
    return role_part_target(&setup->scenario->program, part).copy != 0;
}

/* Whether the run without faults shows that there are jobs left after a fault, which comes in its first third. */
static bool sender_goes_on(const struct traits *traits)
{
    int64_t until_ns = traits->length_ns > 0 ? STREAM_NS : MIN(STREAM_NS, traits->seen_ns / 3 * 2);
    return field_number(traits->answer, "survey.wanted") >= in_seconds(until_ns);
}

/* Without lines `want`, nothing says that a killed program still owed its unconfirmed message. */
static const char *need_unmet(enum need need, const struct test_setup *setup, const struct traits *traits)
{
    switch (need) {
    case NEEDS_NODES:
        return setup->scenario->node_count > 1 ? NULL : "several nodes";
    case NEEDS_LEADER:
        return field_is(traits->answer, "survey.leader", "false") ? "a queue or a cluster with a leader"
                                                                  : need_unmet(NEEDS_NODES, setup, traits);
    case NEEDS_WORK:
        return traits->works ? NULL : "a consumer that takes time before it acknowledges a message";
    case NEEDS_WANTS:
        return traits->wants && g_str_equal(traits->usual.event, "published")
                   ? NULL
                   : "a publisher that writes 'want' to the ledger";
    case NEEDS_OWN_WORK: /* with a real broker, an early acknowledgement would look like a loss of the broker */
        return setup->broker != NULL                            ? "crashq's own broker"
               : need_unmet(NEEDS_WANTS, setup, traits) != NULL ? need_unmet(NEEDS_WANTS, setup, traits)
                                                                : need_unmet(NEEDS_WORK, setup, traits);
    case NEEDS_FAULTS:
        return setup->scenario->fault_count > 0 ? NULL : "a scenario with faults";
    case NEEDS_ALARMS:
        return audit_failure_applies(&(struct audit_failure){.nature = NATURE_ALARM}, setup->scenario)
                   ? NULL
                   : "a broker with alarms";
    case NEEDS_ACKS:
        return g_str_equal(traits->acknowledged.event, "acknowledged") ? NULL : "a consumer that acknowledges";
    case NEEDS_STREAM:
        return g_str_equal(traits->acknowledged.event, "acknowledged") &&
                       (traits->length_ns == 0 || traits->length_ns >= STREAM_NS)
                   ? NULL
                   : "a consumer that works for 40 s";
    case NEEDS_REJECTS:
        return traits->rejected.event != NULL ? NULL : "a consumer that rejects messages";
    case NEEDS_MANDATORY:
        return field_is(traits->answer, "survey.guarded", "true") ? NULL
                                                                  : "a publisher that chooses the flag 'mandatory'";
    case NEEDS_SILENCE:
        return field_is(traits->answer, "survey.unwatched", "true")
                   ? NULL
                   : "a publisher with confirms and without heartbeats";
    case NEEDS_IDLENESS:
        return traits->idle.event != NULL ? NULL : "a consumer that waits for messages";
    case NEEDS_BUFFER: /* --only must still work after the fix */
        return traits->buffered.event != NULL || setup->only->len > 0 ? NULL : "a sender that collects messages";
    case NEEDS_ROLES:
    case NEEDS_COPIES:
        for (uint32_t role = 1; role <= setup->scenario->program.role_count; role++)
            if (role_suits(need, setup, traits, role))
                return NULL;
        return need == NEEDS_ROLES
                   ? "a worker and another command"
                   : "two copies of a worker (repeat its command with --and, or set its role's 'copies')";
    case NEEDS_COPY_AT_WORK:
        if (need_unmet(NEEDS_PICKUP, setup, traits) != NULL)
            return need_unmet(NEEDS_PICKUP, setup, traits);
        return job_has_copies(setup, traits)
                   ? NULL
                   : "two copies of a worker (repeat its command with --and, or set its role's 'copies')";
    case NEEDS_REAL_JOBS: /* crashq's own broker never forgets a durable queue */
        if (g_strcmp0(setup->scenario->broker.name, "kafka") == 0 && setup->only->len == 0)
            return "--only with Kafka, because it can stall a correct consumer";
        if (setup->broker == NULL || field(traits->answer, "scorecard") == NULL)
            return "--broker, and a ledger with both 'want' and 'done'";
        return sender_goes_on(traits) ? NULL : "a sender that keeps sending for a minute";
    case NEEDS_VIRTUAL_TIME:
        return traits->is_real ? "virtual time" : NULL;
    case NEEDS_SERVICE:
        return traits->length_ns > 0 ? "a program that keeps running" : need_unmet(NEEDS_VIRTUAL_TIME, setup, traits);
    case NEEDS_STEPS:
        if (setup->broker != NULL && field(traits->answer, "scorecard") == NULL)
            return "a ledger with both 'want' and 'done'";
        G_GNUC_FALLTHROUGH;
    case NEEDS_PICKUP:
        return field(traits->answer, "job") == NULL
                   ? "a worker that writes 'done' to the ledger, or acknowledges AMQP messages without TLS"
                   : need_unmet(NEEDS_VIRTUAL_TIME, setup, traits);
    case NEEDS_NOTHING:
        break;
    }
    return NULL;
}

static struct moment cue_moment(enum cue cue, const struct traits *traits)
{
    const struct moment moments[] = {[AT_USUAL] = traits->usual,
                                     [AT_ANSWERED] = traits->answered,
                                     [AT_WORKING] = traits->works ? traits->working : traits->acknowledged,
                                     [AT_ACKNOWLEDGED] = traits->acknowledged,
                                     [AT_IDLE] = traits->idle,
                                     [AT_BUFFERED] = traits->buffered.event != NULL ? traits->buffered : traits->usual,
                                     [AT_REJECTED] = traits->rejected,
                                     [AT_RETURN] = {.event = "reconnected", .nth = 1}};
    return moments[cue];
}

/* The failures of all nodes test the messages that the broker has confirmed. */
static void audit_take(struct plan *plan, const struct traits *traits, uint32_t nodes)
{
    const struct audit_failure *failure = audit_failures;
    while (!g_str_equal(failure->name, plan->name))
        failure++;
    bool in_turn = failure->reach == REACH_IN_TURN, of_all = in_turn || failure->reach == REACH_CLUSTER;
    plan->description = failure->description;
    if (failure->reach == REACH_NOTHING)
        return;
    plan->faults[plan->count++] =
        (struct planned_fault){.action = failure->action,
                               .aim = of_all                          ? AIM_ALL
                                      : failure->reach == REACH_SPLIT ? AIM_SPLIT
                                                                      : AIM_NODE,
                               .length_ns = failure->length_s * NS_PER_S * (in_turn ? nodes : 1),
                               .keys = in_turn ? failure->keys : NULL,
                               .moment = cue_moment(of_all ? AT_ANSWERED : AT_USUAL, traits)};
}

/* Slow links keep the steps of a reconnection apart. A busy program would fall behind on them. */
static int64_t steps_latency_ns(const struct test_setup *setup, const struct traits *traits)
{
    bool affords = traits->rate * 2 * in_seconds(STEP_LATENCY_NS) < 0.5;
    return affords && variate_mean(&setup->scenario->latency) < STEP_LATENCY_NS ? STEP_LATENCY_NS : 0;
}

/* With a real broker, ten minutes would add over a third to the cost of all standard failures. */
static void soak_plan(struct plan *plan, const struct test_setup *setup, const struct traits *traits)
{
    int longest_s = setup->broker != NULL && setup->only->len == 0 ? SHORT_SOAK_S : SOAK_S;
    int length_s = CLAMP((int)(SOAK_EVENTS_MAX / MAX(traits->rate, 1)), 1, longest_s);
    g_autofree char *description = g_strdup_printf("%s for %d s", plan->description, length_s);
    plan->soak_ns = length_s * NS_PER_S;
    plan->description = g_intern_string(description);
}

static struct plan plan_of(const struct failure_row *row, const struct test_setup *setup, const struct traits *traits)
{
    struct plan plan = {.name = row->name,
                        .description = row->description,
                        .seed = setup->seed,
                        .fast = row->under_load && plan_may_be_fast(traits),
                        .watched_ns = row->under_load || row->need == NEEDS_REAL_JOBS ? WATCHED_NS : 0,
                        .forbids = row->forbids,
                        .of_file = row->need == NEEDS_FAULTS,
                        .apart = row->faults[0].aim == AIM_HOME};
    for (const struct fault_row *fault = row->faults; fault < row->faults + PLAN_FAULTS_MAX && fault->action != NULL;
         fault++) {
        uint32_t roles = fault->whom >= SENDER ? traits->senders : traits->workers;
        bool is_single = fault->whom != WHOLE && bits_count(roles) == 1 && setup->scenario->program.role_count > 1;
        if (fault->whom == SEPARATE_SENDER && !is_single)
            continue;
        plan.faults[plan.count] = (struct planned_fault){.action = fault->action,
                                                         .aim = fault->aim,
                                                         .length_ns = fault->length_s * NS_PER_S,
                                                         .keys = fault->keys,
                                                         .moment = cue_moment(fault->cue, traits),
                                                         .role = is_single ? (uint32_t)__builtin_ctz(roles) : 0,
                                                         .steps = fault->steps};
        plan.faults[plan.count++].moment.after_ns += fault->after_ms * NS_PER_MS;
        plan.latency_ns = fault->steps > 0 ? steps_latency_ns(setup, traits) : 0;
    }
    if (row->need == NEEDS_LEADER && setup->broker != NULL)
        plan.description = "the leader of its messages is killed for 30 s";
    if (row->under_load && setup->broker != NULL)
        plan.description = "its connections are reset after 10 s of work";
    if (row->need == NEEDS_SERVICE)
        soak_plan(&plan, setup, traits);
    if (row->description == NULL)
        audit_take(&plan, traits, setup->scenario->node_count);
    return plan;
}

bool plans_vary_queues(const struct test_setup *setup, const struct traits *traits)
{
    return traits->queues->len > 0 && setup->queues == NULL && setup->scenario->node_count > 1;
}

/* A test has one table of steps, and the larger one wins. */
static bool row_is_chosen(const struct failure_row *row, const struct test_setup *setup)
{
    if (row->need == NEEDS_STEPS && g_ptr_array_find_with_equal_func(setup->only, EVERY_ROLE_NAME, g_str_equal, NULL))
        return g_str_equal(row->name, EVERY_ROLE_NAME);
    return (setup->only->len == 0 && row->need != NEEDS_STEPS) ||
           g_ptr_array_find_with_equal_func(setup->only, row->name, g_str_equal, NULL);
}

char *failures_problem(const struct test_setup *setup, const struct traits *traits)
{
    for (const struct failure_row *row = rows; row < rows + G_N_ELEMENTS(rows) && !traits->halts; row++)
        if (setup->only->len > 0 && row_is_chosen(row, setup) && need_unmet(row->need, setup, traits) != NULL)
            return g_strdup_printf("the failure '%s' needs %s", row->name, need_unmet(row->need, setup, traits));
    return NULL;
}

void failures_omitted_json(struct json *json, const struct test_setup *setup, const struct traits *traits)
{
    json_open(json, "omitted", '[');
    for (const struct failure_row *row = rows; row < rows + G_N_ELEMENTS(rows) && !traits->halts; row++) {
        bool is_chosen = row_is_chosen(row, setup);
        bool is_standard = is_chosen && setup->only->len == 0 && row->need != NEEDS_FAULTS;
        bool is_omitted = g_str_equal(row->name, EVERY_ROLE_NAME)
                              ? !is_chosen
                              : is_standard && need_unmet(row->need, setup, traits) != NULL;
        if (!is_omitted)
            continue;
        json_open(json, NULL, '{');
        json_string(json, "name", row->name);
        json_string(json, "needs", need_unmet(row->need, setup, traits));
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void role_plan_add(GArray *plans, struct plan plan, const struct test_setup *setup, uint32_t role, uint32_t copy)
{
    struct scenario_selector target = {.role = (uint8_t)role, .copy = (uint8_t)copy};
    g_autofree char *name = role_target_name(&setup->scenario->program, &target),
                    *text = g_strjoin(" ", name, plan.description, NULL);
    plan.description = g_intern_string(text);
    plan.faults[0].role = role;
    plan.faults[0].copy = copy;
    g_array_append_val(plans, plan);
}

/* One plan for each worker. Either of two copies can have the task of the moment, so each gets its plan. A Deployment
 * also gets a rollout. That cannot replace the plain SIGTERM, because the new pod may take all the tasks. */
static void roles_add(GArray *plans, struct plan plan, enum need need, const struct test_setup *setup,
                      const struct traits *traits)
{
    const struct scenario_program *program = &setup->scenario->program;
    struct plan rollout = plan;
    rollout.description = "gets a new pod, and the old one gets SIGTERM 5 s later";
    rollout.faults[0].keys = OVERLAP_KEYS;
    for (uint32_t role = 1; role <= program->role_count; role++) {
        if (!role_suits(need, setup, traits, role))
            continue;
        if (need == NEEDS_COPIES) {
            role_plan_add(plans, plan, setup, role, 1);
            role_plan_add(plans, plan, setup, role, 2);
            continue;
        }
        role_plan_add(plans, plan, setup, role, 0);
        if (program->roles[role - 1].name_per_pod)
            role_plan_add(plans, rollout, setup, role, 0);
    }
}

GArray *plans_standard(struct test_setup *setup, const struct traits *traits)
{
    GArray *plans = g_array_new(FALSE, FALSE, sizeof(struct plan));
    if (traits->halts)
        return g_array_append_vals(plans, (struct plan[]){plan_of(&rows[0], setup, traits)}, 1);
    for (const struct failure_row *row = rows; row < rows + G_N_ELEMENTS(rows); row++) {
        if (!row_is_chosen(row, setup) || need_unmet(row->need, setup, traits) != NULL)
            continue;
        struct plan plan = plan_of(row, setup, traits);
        if (!row->one_type && plans_vary_queues(setup, traits))
            g_array_append_val(plans, plan);
        plan.quorum = plans_vary_queues(setup, traits);
        if (row->need == NEEDS_PICKUP)
            plan_aim(&plan, setup, field(traits->answer, "job.pickup"));
        if (row->need == NEEDS_COPY_AT_WORK)
            plan_aim(&plan, setup, field(traits->answer, "job.work"));
        if (row->need == NEEDS_ROLES || row->need == NEEDS_COPIES)
            roles_add(plans, plan, row->need, setup, traits);
        else if (row->need == NEEDS_STEPS)
            cells_add(plans, plan, setup, traits);
        else
            g_array_append_val(plans, plan);
    }
    return plans;
}
